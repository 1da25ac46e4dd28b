#include "exporters/sentinelctl/restore/decode.h"

#include <fcntl.h>
#include <unistd.h>

#include "common/dumps/names.h"

namespace sentinelctl::restore {
namespace {

constexpr std::size_t kMaxFilters = 5;

std::vector<std::string> DecompressorFor(Compression compression) {
  switch (compression) {
    case Compression::kGzip:
      return {"gzip", "-dc"};
    case Compression::kZlib:
      return {"pigz", "-dc"};
    case Compression::kZstd:
      return {"zstd", "-dcq", "--long=31"};
    case Compression::kXz:
      return {"xz", "-dc"};
    case Compression::kLz4:
    case Compression::kLegacyLz4:
      return {"lz4", "-dcq"};
    case Compression::kBzip2:
      break;
  }
  return {"bzip2", "-dc"};
}

absl::Status AsNotFound(const absl::Status& error) {
  absl::Status not_found = absl::NotFoundError(error.message());
  error.ForEachPayload([&](auto key, auto& payload) { not_found.SetPayload(key, payload); });
  return not_found;
}

}  // namespace

std::optional<Command> DecryptCommand(const Options& options) {
  if (options.decrypt.empty()) return std::nullopt;
  return Command{.name = "--decrypt",
                 .words = {"/bin/sh", "-c", options.decrypt},
                 .environment = options.environment,
                 .directory = "",
                 .shows_errors = true};
}

Decoded DecodePartly(const Workspace& workspace, const std::optional<Command>& decrypt, const std::string& path) {
  FilteredFile contents{path};
  bool may_decrypt = decrypt && !IsNamedLikeSideFile(path);
  bool decrypts_on_trial = false;
  while (contents.filters.size() <= kMaxFilters) {
    auto stream = DumpStream::Open(contents);
    if (!stream.ok()) return {contents, FileFormat::kUnknown, stream.status()};
    std::string head;
    const absl::Status read = stream->ReadInto(head, kFormatHeadBytes);
    const FileFormat format = FormatOf(head);
    if (!read.ok()) return {contents, format, decrypts_on_trial ? AsNotFound(read) : read};
    decrypts_on_trial = may_decrypt && format == FileFormat::kUnknown;
    if (format == FileFormat::kCompressed) {
      std::vector<std::string> words = DecompressorFor(*CompressionOf(path, head));
      const auto program = FindProgram(words[0]);
      if (!program.ok()) return {contents, format, program.status()};
      words[0] = *program;
      contents.filters.push_back(workspace.sandbox.Confined(words, {}));
    } else if (decrypts_on_trial || (may_decrypt && format == FileFormat::kEncrypted)) {
      contents.filters.push_back(*decrypt);
      may_decrypt = false;
    } else {
      return {contents, format};
    }
  }
  return {contents, FileFormat::kCompressed,
          absl::DataLossError("it has more than " + std::to_string(kMaxFilters) + " layers of compression")};
}

absl::StatusOr<Decoded> Decode(const Workspace& workspace, const std::optional<Command>& decrypt,
                               const std::string& path) {
  Decoded decoded = DecodePartly(workspace, decrypt, path);
  if (!decoded.error.ok()) return decoded.error;
  return decoded;
}

absl::StatusOr<std::string> ReadHead(const FilteredFile& contents, std::size_t bytes) {
  auto stream = DumpStream::Open(contents);
  std::string head;
  const absl::Status read = stream.ok() ? stream->ReadInto(head, bytes) : stream.status();
  if (!read.ok()) return read;
  return head;
}

absl::Status CopyContents(const FilteredFile& contents, const std::string& path) {
  auto stream = DumpStream::Open(contents);
  if (!stream.ok()) return stream.status();
  unlink(path.c_str());
  const Descriptor file(open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0640));
  if (!file.open()) return FileError("write", path);
  char buffer[1 << 16];
  while (const std::size_t bytes = std::fread(buffer, 1, sizeof buffer, stream->file())) {
    for (std::size_t done = 0; done < bytes;) {
      const ssize_t written = write(file.fd(), buffer + done, bytes - done);
      if (written < 0) return FileError("write", path);
      done += written;
    }
  }
  return stream->Finish();
}

}  // namespace sentinelctl::restore
