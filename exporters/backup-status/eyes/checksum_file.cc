#include "exporters/backup-status/eyes/checksum_file.h"

#include <algorithm>

#include "common/dumps/names.h"
#include "common/text/strings.h"

std::string ChecksumIn(std::string_view text, std::string_view name, std::size_t digits) {
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    while (!line.empty() && (line.back() == '\r' || line.back() == ' ')) line.remove_suffix(1);
    std::string_view whose;
    // SHA256 (name) = 0123..., as BSD and macOS write it, and OpenSSL without the spaces around the brackets.
    if (const std::size_t sum = line.rfind("= "), close = line.rfind(')', sum), open = line.find('(');
        sum != line.npos && open < close && close + 2 >= sum) {
      whose = line.substr(open + 1, close - open - 1);
      line.remove_prefix(sum + 2);
    }
    const std::size_t end = std::min(line.find_first_not_of("0123456789abcdefABCDEF"), line.size());
    if (end != digits) continue;
    if (whose.empty()) whose = line.substr(end);
    while (!whose.empty() && (whose[0] == ' ' || whose[0] == '*')) whose.remove_prefix(1);
    whose = BaseName(whose);
    if (whose.empty() || whose == BaseName(name)) return AsciiLower(line.substr(0, end));
  }
  return "";
}

absl::StatusOr<std::optional<WrittenChecksum>> FindChecksum(
    const std::string& name, const std::function<absl::StatusOr<std::string>(const std::string&)>& read_file) {
  const std::string folder(FolderOf(name));
  struct Kind {
    std::string ending, list;
    Digest::Kind kind;
    std::size_t digits;
  };
  const Kind kinds[] = {{".sha256", "SHA256SUMS", Digest::kSha256, 64},
                        {".sha512", "SHA512SUMS", Digest::kSha512, 128},
                        {".md5", "MD5SUMS", Digest::kMd5, 32},
                        {".sha1", "SHA1SUMS", Digest::kSha1, 40}};
  for (const auto& [ending, list, kind, digits] : kinds)
    for (const std::string& file : {name + ending, name + ending + "sum", folder + list}) {
      auto text = read_file(file);
      if (absl::IsNotFound(text.status())) continue;
      if (!text.ok()) return text.status();
      std::string hex = ChecksumIn(*text, name, digits);
      if (!hex.empty()) return WrittenChecksum{kind, hex};
      if (file != folder + list) return absl::DataLossError(file + ": holds no checksum of " + name);
    }
  return std::nullopt;
}
