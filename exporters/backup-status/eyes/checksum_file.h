#pragma once
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "exporters/backup-status/eyes/digest.h"

// A checksum stored beside a backup in the format of sha256sum and its relatives, with or without --tag. It is in
// NAME.sha256, NAME.sha512, NAME.sha1 or NAME.md5, or in a list such as SHA256SUMS in the same folder.
struct WrittenChecksum {
  Digest::Kind kind;
  std::string hex;
};
// Returns nothing if there is no checksum, and an error if a checksum file cannot be read or parsed.
absl::StatusOr<std::optional<WrittenChecksum>> FindChecksum(
    const std::string& name, const std::function<absl::StatusOr<std::string>(const std::string&)>& read_file);

// Finds the checksum of `name` in the text of such a file. A checksum without a name applies to any file. Returns "" if
// there is none with that many digits.
std::string ChecksumIn(std::string_view text, std::string_view name, std::size_t digits);
