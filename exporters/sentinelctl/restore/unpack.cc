#include "exporters/sentinelctl/restore/unpack.h"

#include <archive.h>
#include <archive_entry.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <utility>

#include "common/dumps/names.h"
#include "common/dumps/signatures.h"
#include "exporters/sentinelctl/restore/messages.h"
#include "exporters/sentinelctl/restore/workspace.h"

namespace sentinelctl::restore {
namespace {

bool ReadsTar(archive* reader) { return (archive_format(reader) & ARCHIVE_FORMAT_BASE_MASK) == ARCHIVE_FORMAT_TAR; }

// Returns fewer bytes only at the end of the member.
absl::StatusOr<std::string> ReadMember(archive* reader, std::size_t bytes) {
  std::string data(bytes, '\0');
  std::size_t filled = 0;
  while (filled < bytes) {
    const la_ssize_t count = archive_read_data(reader, data.data() + filled, bytes - filled);
    if (count < 0) return ArchiveError(reader);
    if (count == 0) break;
    filled += count;
  }
  data.resize(filled);
  return data;
}

bool MayBeDump(const std::string& name, std::string_view head) {
  if (name.empty() || name.starts_with('.')) return false;
  if (IsNamedLikeDump(name) || IsPartOfDirectoryDump(name)) return true;
  const FileFormat format = FormatOf(head);
  if (format == FileFormat::kArchive) return head.starts_with("toc.dat");  // pg_dump's tar format
  if (CompressionOf(name, head) == Compression::kZlib) return false;       // Git stores each of its objects like this.
  const bool is_nested_archive = name.find(".tar") != name.npos || name.ends_with(".tgz");
  return IsDumpFormat(format) || (format == FileFormat::kCompressed && !is_nested_archive);
}

absl::Status CopyMember(archive* reader, const std::string& head, const std::filesystem::path& path) {
  std::error_code ignored;  // The file then cannot be written.
  std::filesystem::create_directory(path.parent_path(), ignored);
  std::ofstream file(path, std::ios::binary);
  for (absl::StatusOr<std::string> data = head; file; data = ReadMember(reader, 1 << 16)) {
    if (!data.ok()) return data.status();
    if (data->empty()) break;
    file << *data;
  }
  return file.flush() ? absl::OkStatus() : FileError("write", path);
}

// From version 17 on, the tar format stores a list of large objects as blobs_N.toc, but its table of contents calls it
// N.dat. pg_restore needs that name once the archive is unpacked.
void LinkListOfLargeObjects(const std::filesystem::path& path) {
  const std::optional<std::string> number = TextBetween(path.filename().string(), "blobs_", ".toc");
  std::error_code ignored;  // pg_restore then reports the missing file.
  if (number) std::filesystem::create_hard_link(path, path.parent_path() / (*number + ".dat"), ignored);
}

}  // namespace

absl::Status ArchiveError(archive* reader) {
  const char* reason = archive_error_string(reader);
  return absl::DataLossError(std::string("the archive is damaged or cut off: ") + (reason != nullptr ? reason : ""));
}

absl::StatusOr<archive_entry*> NextMember(archive* reader) {
  archive_entry* entry = nullptr;
  const int result = archive_read_next_header(reader, &entry);
  if (result == ARCHIVE_OK || result == ARCHIVE_WARN) return entry;
  if (result != ARCHIVE_EOF) return ArchiveError(reader);
  // libarchive accepts a tar archive that was cut off between two members. A complete one ends with two empty blocks.
  const la_int64_t end_bytes = archive_filter_bytes(reader, 0) - archive_read_header_position(reader);
  if (ReadsTar(reader) && std::cmp_less(end_bytes, 2 * kTarBlockBytes))
    return absl::DataLossError("the archive has no end: it was cut off");
  return nullptr;
}

absl::StatusOr<Unpacked> UnpackDumps(std::FILE* input, const std::string& folder) {
  const std::unique_ptr<archive, decltype(&archive_read_free)> reader(archive_read_new(), archive_read_free);
  archive_read_support_format_tar(reader.get());
  archive_read_support_format_zip_streamable(reader.get());
  if (archive_read_open_FILE(reader.get(), input) != ARCHIVE_OK) return ArchiveError(reader.get());

  Unpacked unpacked;
  std::map<std::string, std::size_t> folder_numbers;
  while (true) {
    const auto next = NextMember(reader.get());
    if (!next.ok()) return next.status();
    archive_entry* entry = *next;
    if (entry == nullptr) return unpacked;
    if (archive_entry_filetype(entry) != AE_IFREG || archive_entry_hardlink(entry) != nullptr) continue;

    // libarchive has no name for a member if the C locale cannot represent it.
    const char* stored_name = archive_entry_pathname(entry);
    const std::filesystem::path name =
        stored_name != nullptr ? stored_name : "member " + std::to_string(unpacked.members.size());
    const auto head = ReadMember(reader.get(), kFormatHeadBytes);
    if (!head.ok()) return head.status();
    unpacked.layout.AddFile(name.string());
    if (!MayBeDump(name.filename(), *head)) {
      if (WithoutCompression(name.string()).ends_with(".tar") || name.extension() == ".zip")
        unpacked.unopened.push_back(name);
      continue;
    }

    const std::size_t number = folder_numbers.try_emplace(name.parent_path(), folder_numbers.size()).first->second;
    const std::string path = folder + "/" + std::to_string(number) + "/" + name.filename().string();
    if (absl::Status copied = CopyMember(reader.get(), *head, path); !copied.ok()) return copied;
    LinkListOfLargeObjects(path);
    // A ZIP file stores local time without a zone.
    const double modified_at = ReadsTar(reader.get()) ? static_cast<double>(archive_entry_mtime(entry)) : 0;
    unpacked.members.push_back({name, path, modified_at});
  }
}

}  // namespace sentinelctl::restore
