#include "exporters/backup-status/verdict/known_files.h"

#include <algorithm>
#include <cmath>

#include "common/text/strings.h"
#include "common/utf8.h"
#include "exporters/backup-status/listed_file.h"

namespace {

// More than a listing holds. Otherwise newer files that were deleted could evict listed ones, which would then be read
// again and again.
constexpr std::size_t kMaxKnownFiles = Listing::kMaxFiles + 1000;

// A saved file is an array of seven fixed fields, pairs of a tag and a text, and an optional note. A tag is the part
// size of an ETag, or one of these.
constexpr int kFirstWalTag = -1;
constexpr int kLastWalTag = -2;
constexpr int kIdTag = -3;
constexpr int kParentTag = -4;
constexpr int kSystemIdTag = -5;
constexpr int kDataTimeTag = -6;
constexpr int kNeedsArchiveTag = -7;
constexpr int kEncryptedTag = -8;
constexpr int kStandbyCheckpointTag = -9;
constexpr int kDamageTag = -10;
constexpr int kWithoutDumpTag = -11;
constexpr int kDataBytesTag = -12;
constexpr int kNoDataTag = -13;
constexpr int kOnlyRolesTag = -14;

KnownFiles::Key KeyOf(const BackupFile& file) { return {std::llround(file.start * 1000), file.name}; }

// JSON holds only UTF-8. Any other name is stored as Latin-1, after this marker.
constexpr char kLatin1Marker = '\x01';

std::string EncodeName(const std::string& name) {
  if (IsUtf8(name)) return name;
  std::string text(1, kLatin1Marker);
  for (char c : name) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x80)
      text += c;
    else
      text += {static_cast<char>(0xC0 | byte >> 6), static_cast<char>(0x80 | (byte & 0x3F))};
  }
  return text;
}

std::string DecodeName(std::string_view text) {
  if (!text.starts_with(kLatin1Marker)) return std::string(text);
  std::string name;
  for (std::size_t i = 1; i < text.size(); ++i) {
    const auto byte = static_cast<unsigned char>(text[i]);
    const bool pair = byte >= 0x80 && i + 1 < text.size();
    name += pair ? static_cast<char>((byte & 0x03) << 6 | (text[i + 1] & 0x3F)) : text[i];
    i += pair;
  }
  return name;
}

JsonValue EncodeFile(const BackupFile& file, const Finding& finding) {
  JsonArray fields = {EncodeName(file.name),
                      file.version,
                      file.bytes,
                      std::llround(file.modified * 1000),
                      KeyOf(file).first,
                      FileStateName(finding.state),
                      finding.contents_bytes};
  for (auto& [part, etag] : finding.etags) fields.insert(fields.end(), {part, etag});
  auto add = [&](int tag, const std::string& text) {
    if (!text.empty()) fields.insert(fields.end(), {tag, EncodeName(text)});
  };
  add(kFirstWalTag, finding.first_wal);
  add(kLastWalTag, finding.last_wal);
  add(kIdTag, finding.id);
  add(kParentTag, finding.parent);
  if (finding.system_id != 0) add(kSystemIdTag, std::to_string(finding.system_id));
  if (finding.data_time) add(kDataTimeTag, std::to_string(std::llround(*finding.data_time)));
  if (const auto& at = finding.standby_checkpoint_at) add(kStandbyCheckpointTag, std::to_string(std::llround(*at)));
  if (finding.needs_archive) add(kNeedsArchiveTag, "1");
  if (finding.kind == FindingKind::kEncrypted) add(kEncryptedTag, "1");
  if (finding.kind == FindingKind::kWithoutDump) add(kWithoutDumpTag, "1");
  if (finding.data_bytes) add(kDataBytesTag, std::to_string(*finding.data_bytes));
  if (finding.kind == FindingKind::kOnlyRoles) add(kOnlyRolesTag, "1");
  if (finding.has_no_data) add(kNoDataTag, "1");
  add(kDamageTag, finding.damage);
  if (!finding.note.empty()) fields.push_back(finding.note);
  return JsonValue(fields);
}

// Releases up to 0.9.0 quoted the first line of such a file, which may hold a password or a row.
std::string WithoutQuotation(std::string_view note) {
  for (const std::string_view words : {"an error message: ", "text, not a dump: ", "text, and no dump: "})
    if (const std::size_t at = note.find(words); at != note.npos) note = note.substr(0, at + words.rfind(':'));
  return std::string(note);
}

void DecodeTagged(long long tag, std::string_view text, Finding& finding) {
  if (tag >= 0) finding.etags[tag] = text;
  if (tag == kFirstWalTag) finding.first_wal = DecodeName(text);
  if (tag == kLastWalTag) finding.last_wal = DecodeName(text);
  if (tag == kIdTag) finding.id = DecodeName(text);
  if (tag == kParentTag) finding.parent = DecodeName(text);
  if (tag == kSystemIdTag) finding.system_id = ParseExact<std::uint64_t>(text).value_or(0);
  if (tag == kDataTimeTag) finding.data_time = ParseExact<std::int64_t>(text);
  if (tag == kStandbyCheckpointTag) finding.standby_checkpoint_at = ParseExact<std::int64_t>(text);
  if (tag == kNeedsArchiveTag) finding.needs_archive = true;
  if (tag == kEncryptedTag) finding.kind = FindingKind::kEncrypted;
  if (tag == kWithoutDumpTag) finding.kind = FindingKind::kWithoutDump;
  if (tag == kDataBytesTag) finding.data_bytes = ParseExact<std::int64_t>(text);
  if (tag == kOnlyRolesTag) finding.kind = FindingKind::kOnlyRoles;
  if (tag == kNoDataTag) finding.has_no_data = true;
  if (tag == kDamageTag) finding.damage = DecodeName(text);
}

}  // namespace

void KnownFiles::Configure(const FileNames& names) {
  names_ = names;
  for (auto& [key, known] : files_) known.keys = KeysOf(names_, known.file.name);
}

bool KnownFiles::Add(const BackupFile& file, const Finding& finding) {
  const Known* old = Find(file);
  if (old != nullptr && old->finding == finding && !old->outdated) return false;
  // The same file may already be here with another start, if the time in its name was interpreted differently.
  const auto latest = latest_by_name_.find(file.name);
  const auto same = latest == latest_by_name_.end() ? files_.end() : files_.find(latest->second);
  if (same != files_.end() && same->second.file.version == file.version && !file.name.empty()) files_.erase(same);
  latest_by_name_[file.name] = KeyOf(file);
  Insert(file, finding, false);
  if (files_.size() > kMaxKnownFiles) {
    const auto evicted = files_.begin();
    const auto by_name = latest_by_name_.find(evicted->second.file.name);
    if (by_name != latest_by_name_.end() && by_name->second == evicted->first) latest_by_name_.erase(by_name);
    files_.erase(evicted);
  }
  return true;
}

const KnownFiles::Known* KnownFiles::Find(const BackupFile& file) const {
  auto known = files_.find(std::pair(std::llround(file.start * 1000), std::string_view(file.name)));
  if (known == files_.end()) return nullptr;
  const BackupFile& read = known->second.file;
  return read.bytes == file.bytes && read.version == file.version ? &known->second : nullptr;
}

void KnownFiles::Insert(const BackupFile& file, const Finding& finding, bool outdated) {
  const std::size_t saved_bytes = EncodeFile(file, finding).text().size() + 1;
  files_.insert_or_assign(KeyOf(file), Known{file, finding, KeysOf(names_, file.name), outdated, saved_bytes});
}

KnownFiles::Files::const_reverse_iterator KnownFiles::NewestUnsaved() const {
  std::size_t bytes = 0;
  return std::find_if(files_.rbegin(), files_.rend(), [&](auto& entry) {
    bytes += entry.second.saved_bytes;
    return bytes > kMaxSavedBytes;
  });
}

int KnownFiles::CountUnsaved(const Listing& listing) const {
  const auto newest = NewestUnsaved();
  if (newest == files_.rend()) return 0;
  auto is_unsaved = [&](const BackupFile& file) { return KeyOf(file) <= newest->first && Find(file) != nullptr; };
  return static_cast<int>(std::count_if(listing.files.begin(), listing.files.end(), is_unsaved));
}

JsonValue KnownFiles::Save() const {
  JsonArray list;
  const auto end = NewestUnsaved();
  for (auto known = files_.rbegin(); known != end; ++known)
    list.push_back(EncodeFile(known->second.file, known->second.finding));
  return list;
}

void KnownFiles::Restore(JsonView saved, long long reader_version) {
  for (JsonView item : saved.Items()) {
    auto fields = item.Items();
    if (fields.size() < 7 || files_.size() >= kMaxKnownFiles) continue;
    auto name = fields[0].String(), version = fields[1].String(), state = fields[5].String();
    auto bytes = fields[2].Integer(), contents = fields[6].Integer();
    auto modified = fields[3].Integer(), start = fields[4].Integer();
    if (!name || !version || !state || !bytes || !contents || !modified || !start) continue;
    auto known = std::find(kFileStates.begin(), kFileStates.end(), *state);
    if (known == kFileStates.end()) continue;
    BackupFile file{DecodeName(*name), *bytes, static_cast<double>(*modified) / 1000,
                    static_cast<double>(*start) / 1000, std::string(*version)};
    // Version 1 interpreted a date without a time as midnight, and releases up to 0.7.0 ignored a zone in the name.
    if (auto match = names_.Find(file.name); match && (reader_version < 2 || match->has_zone) && !file.name.empty())
      file = ListedFile(file.name, file.bytes, file.modified, file.version, *match);
    Finding finding{static_cast<FileState>(known - kFileStates.begin()), *contents};
    for (std::size_t i = 7; i + 1 < fields.size(); i += 2) {
      const auto tag = fields[i].Integer();
      const auto text = fields[i + 1].String();
      if (tag && text) DecodeTagged(*tag, *text, finding);
    }
    if (fields.size() % 2 == 0) finding.note = WithoutQuotation(fields.back().String().value_or(""));
    Key& latest = latest_by_name_[file.name];
    latest = std::max(latest, KeyOf(file));
    const bool outdated = reader_version < kReaderVersion && !file.name.empty();
    Insert(file, finding, outdated);
  }
  if (reader_version < 4) ForgetPartsOfBaseBackups();
}

// Before version 4, each file of a base backup counted by itself. They would now look like databases that are missing.
void KnownFiles::ForgetPartsOfBaseBackups() {
  std::map<std::string, Layout> layouts;  // By folder.
  for (auto& [key, known] : files_)
    if (const auto layout = LayoutOf(known.file.name); layout && !IsMetadataFile(known.file.name))
      layouts.emplace(layout->folder, *layout);
  std::erase_if(files_, [&](auto& entry) {
    const std::string& name = entry.second.file.name;
    const auto layout = layouts.find(std::string(FolderOf(name)));
    const bool is_part =
        layout != layouts.end() && !LayoutOf(name) && !IsNamedLikeDump(name) && layout->second.Contains(BaseName(name));
    if (is_part) latest_by_name_.erase(name);
    return is_part;
  });
}
