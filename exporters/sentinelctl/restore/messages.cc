#include "exporters/sentinelctl/restore/messages.h"

#include <cstdio>

#include "absl/strings/cord.h"
#include "common/text/redact.h"
#include "common/verdict/words.h"

namespace sentinelctl::restore {
namespace {

constexpr char kErrorOutputKey[] = "sentinel/error-output";

void PrintLine(std::FILE* stream, std::string_view line) {
  std::fprintf(stream, "%s\n", OneLine(line).c_str());
  std::fflush(stream);
}

}  // namespace

void PrintProgress(std::string_view message) { PrintLine(stdout, message); }

void PrintFailure(const absl::Status& failure) {
  if (const auto output = failure.GetPayload(kErrorOutputKey)) PrintLine(stderr, Redacted(std::string(*output)));
  PrintLine(stderr, "sentinel-restore-drill: " + Redacted(std::string(failure.message())));
}

absl::Status WithErrorOutput(absl::Status failure, const std::string& program, const std::string& line) {
  const std::string prefix = line.starts_with(program + ": ") ? "" : program + ": ";
  if (!line.empty()) failure.SetPayload(kErrorOutputKey, absl::Cord(prefix + line));
  return failure;
}

std::optional<std::string> TextBetween(std::string_view text, std::string_view before, std::string_view after) {
  const std::size_t begin = text.find(before);
  if (begin == text.npos) return std::nullopt;
  text.remove_prefix(begin + before.size());
  const std::size_t end = text.find(after);
  if (end == text.npos) return std::nullopt;
  return std::string(text.substr(0, end));
}

}  // namespace sentinelctl::restore
