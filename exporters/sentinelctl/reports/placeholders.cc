#include <cmath>

#include "absl/strings/str_format.h"

#include "common/text/strings.h"
#include "common/verdict/words.h"
#include "exporters/sentinelctl/reports/alerts.h"

namespace sentinelctl {
namespace {

std::string ValueText(double value, std::string_view action) {
  if (action.ends_with("humanizeDuration")) return RoundedInWords(value);
  if (action.ends_with("humanizePercentage")) return absl::StrFormat("%.4g%%", 100 * value);
  if (action.ends_with("humanize1024")) {
    std::string size = BytesInWords(value);
    size.pop_back();  // The summary supplies the "B".
    return size;
  }
  return value == std::round(value) ? absl::StrFormat("%.15g", value) : absl::StrFormat("%.4g", value);
}

}  // namespace

FilledText FillPlaceholders(std::string_view form, const Labels& labels, std::optional<double> value) {
  constexpr std::string_view kLabel = "$labels.";
  FilledText filled;
  while (true) {
    const std::size_t begin = form.find("{{");
    const std::size_t end = form.find("}}", begin);
    filled.text += form.substr(0, begin);
    if (end == form.npos) return filled;
    const std::string_view action = Trim(form.substr(begin + 2, end - begin - 2), " -");
    form.remove_prefix(end + 2);
    if (action.starts_with(kLabel)) {
      const std::string name(action.substr(kLabel.size(), action.find_first_of(" |") - kLabel.size()));
      filled.text += LabelOf(labels, name);
      filled.labels.insert(name);
    } else if (action.starts_with("$value")) {
      filled.text += value ? ValueText(*value, action) : "...";
      filled.has_value = true;
    } else {
      filled.is_whole = false;
      return filled;
    }
  }
}

}  // namespace sentinelctl
