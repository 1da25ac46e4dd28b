#pragma once
#include <algorithm>
#include <functional>
#include <string>
#include <string_view>

#include "absl/strings/ascii.h"
#include "common/text/json_writer.h"
#include "common/text/redact.h"
#include "common/utf8.h"

namespace sentinelctl {

// Returns the contents of the file SENTINEL_REPORT_DETAILS for a drill that has failed. The status page shows `reason`,
// so it must be in the drill's own words. sentinel-backup-run accepts only 4 KiB of printable ASCII.
inline std::string FailureDetails(std::string_view reason) {
  std::string text = Abbreviate(Redacted(reason), 1000);
  std::ranges::replace_if(text, std::not_fn(absl::ascii_isprint), '?');
  return JsonValue(JsonObject{{"public_reason", text}}).text();
}

}  // namespace sentinelctl
