#include "exporters/backup-status/eyes/several_files.h"

#include <algorithm>

#include "exporters/backup-status/eyes/kinds.h"
#include "exporters/backup-status/listed_file.h"

namespace {

constexpr double kUploadedTogether = 1800, kWrittenTogether = 2700;

// Adds a part to its backup. The newest part determines the times.
void Join(BackupFile& whole, const BackupFile& part) {
  whole.bytes += part.bytes;
  ++whole.files;
  if (part.modified < whole.modified) return;
  whole.modified = part.modified;
  whole.start = part.start;
  whole.utc_start = part.utc_start;
  whole.is_dated_back = part.is_dated_back;
  whole.version = part.version;
}

// Returns the file that stands for the base backup in a folder with these signs, if there is one.
std::optional<BackupFile> BaseBackupAmong(const std::vector<BackupFile>& signs) {
  auto find = [&](std::string_view beginning) {
    return std::ranges::find_if(signs, [&](auto& file) { return BaseName(file.name).starts_with(beginning); });
  };
  for (std::string_view name : {"base.tar", "backup_label"})
    if (const auto sign = find(name); sign != signs.end() && LayoutOf(sign->name)) return *sign;
  // That file itself is lost. A manifest alone proves nothing, because other programs use the name too.
  const auto manifest = find("backup_manifest");
  if (manifest == signs.end() || signs.size() == 1) return std::nullopt;
  const auto wal = find("pg_wal.tar");
  BackupFile lost = *manifest;
  lost.name = std::string(FolderOf(lost.name)) +
              (wal == signs.end() ? "backup_label" : "base" + wal->name.substr(wal->name.rfind(".tar")));
  return lost;
}

// Whether these are the pieces of one file: all but the last have the same size, and they were written at about the
// same time. That excludes rotated and numbered backups.
bool AreOfOne(const std::map<std::string, BackupFile>& pieces) {
  const std::string& first = pieces.begin()->first;
  const bool begins = first.find_first_not_of(first[0]) == first.npos
                          ? first[0] == 'a' || first[0] == '0'
                          : first.find_first_not_of('0') == first.size() - 1 && first.back() == '1';
  if (pieces.size() < 2 || !begins) return false;
  const BackupFile* before = nullptr;
  for (auto& [ending, piece] : pieces) {
    const bool is_last = &piece == &pieces.rbegin()->second;
    const std::int64_t full = pieces.begin()->second.bytes;
    if (ending.size() != first.size() || piece.bytes > full || (piece.bytes < full && !is_last)) return false;
    if (before != nullptr &&
        (piece.modified < before->modified - kUploadedTogether || piece.modified > before->modified + kWrittenTogether))
      return false;
    before = &piece;
  }
  return true;
}

}  // namespace

std::string NextEnding(std::string ending) {
  for (auto letter = ending.rbegin(); letter != ending.rend(); ++letter) {
    const bool carries = *letter == 'z' || *letter == '9';
    *letter = !carries ? static_cast<char>(*letter + 1) : *letter == 'z' ? 'a' : '0';
    if (!carries) break;
  }
  return ending;
}

bool SeveralFiles::Take(const BackupFile& file) {
  if (IsSignOfBaseBackup(file.name)) {
    signs_[std::string(FolderOf(file.name))].push_back(file);
    return true;
  }
  if (IsPartOfDirectoryDump(file.name)) {
    const std::string name = std::string(FolderOf(file.name)) + "toc.dat";
    Join(folders_.try_emplace(name, BackupFile{.name = name, .files = 0}).first->second, file);
    return true;
  }
  const auto piece = PieceOf(file.name, true);
  if (!piece) return false;
  pieces_[file.name.substr(0, file.name.size() - piece->ending.size())].emplace(piece->ending, file);
  return true;
}

void SeveralFiles::AddBaseBackups(Listing& listing, const FileNames& names) const {
  std::map<std::string_view, BackupFile> backups;  // By folder.
  for (auto& [folder, signs] : signs_) {
    if (const auto backup = BaseBackupAmong(signs)) {
      backups.emplace(folder, *backup);
      continue;
    }
    for (const BackupFile& sign : signs)
      if (names.Find(sign.name)) listing.Add(sign);
  }
  // A pattern such as "%F/*" matches the other files of the backup too.
  std::erase_if(listing.files, [&](const BackupFile& file) {
    const auto backup = backups.find(FolderOf(file.name));
    if (backup == backups.end() || IsNamedLikeDump(file.name)) return false;
    return LayoutOf(backup->second.name)->Contains(BaseName(file.name));
  });
  for (auto& [folder, backup] : backups) listing.Add(backup);
}

void SeveralFiles::AddTo(Listing& listing, const FileNames& names) const {
  AddBaseBackups(listing, names);
  for (auto& [name, whole] : folders_) listing.Add(whole);
  for (auto& [name, pieces] : pieces_) {
    if (!AreOfOne(pieces)) {
      for (auto& [ending, piece] : pieces) listing.Add(piece);
      continue;
    }
    BackupFile whole{.name = pieces.begin()->second.name, .files = 0};
    for (auto& [ending, piece] : pieces) Join(whole, piece);
    listing.Add(whole);
  }
}
