#include "exporters/backup-status/eyes/checksum_file.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/text/strings.h"

std::string ChecksumIn(std::string_view text, std::string_view name, std::size_t digits) {
  name.remove_prefix(name.rfind('/') + 1);  // npos + 1 is 0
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
    whose.remove_prefix(whose.rfind('/') + 1);
    if (whose.empty() || whose == name) return AsciiLower(line.substr(0, end));
  }
  return "";
}

absl::StatusOr<std::optional<WrittenChecksum>> FindChecksum(
    const std::string& name, const std::function<absl::StatusOr<std::string>(const std::string&)>& read_file) {
  const std::string folder = name.substr(0, name.rfind('/') + 1);
  struct Kind {
    std::string ending, list;
    Digest::Kind kind;
    std::size_t digits;
  };
  std::vector<std::pair<std::string, Kind>> places;
  for (const Kind& kind :
       {Kind{".sha256", "SHA256SUMS", Digest::kSha256, 64}, Kind{".sha512", "SHA512SUMS", Digest::kSha512, 128},
        Kind{".md5", "MD5SUMS", Digest::kMd5, 32}, Kind{".sha1", "SHA1SUMS", Digest::kSha1, 40}})
    for (const std::string& file : {name + kind.ending, name + kind.ending + "sum", folder + kind.list})
      places.emplace_back(file, kind);
  for (auto& [file, how] : places) {
    auto text = read_file(file);
    if (absl::IsNotFound(text.status())) continue;
    if (!text.ok()) return text.status();
    std::string hex = ChecksumIn(*text, name, how.digits);
    if (!hex.empty()) return WrittenChecksum{how.kind, hex};
    if (file != folder + how.list) return absl::DataLossError(file + ": holds no checksum of " + name);
  }
  return std::nullopt;
}
