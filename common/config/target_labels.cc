#include "common/config/target_labels.h"

#include <algorithm>

#include "common/text/strings.h"

namespace {

constexpr std::size_t kMaxTargetLabels = 32;
constexpr std::size_t kMaxTargetLabelBytes = 512;

}  // namespace

// Names that begin with two underscores would change how Prometheus scrapes the target.
bool IsTargetLabelName(const std::string& name) {
  if (name.empty() || name.starts_with("__") || (name[0] >= '0' && name[0] <= '9')) return false;
  return AsciiLower(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == name.npos;
}

void ReadTargetLabels(Fields& parent, const std::vector<std::string_view>& own, TargetLabels& labels,
                      bool for_prometheus) {
  Fields fields = parent.Map("labels");
  for (const std::string& name : fields.Keys()) {
    const std::string value = fields.String(name);
    if (for_prometheus && (name.starts_with("__") || name == "instance")) continue;
    std::erase_if(labels, [&](auto& label) { return label.first == name; });
    if (!IsTargetLabelName(name))
      fields.Error(name, "not the name of a label (like team)");
    else if (name == "instance" || std::ranges::count(own, name) > 0)
      fields.Error(name, "the exporter sets this label itself");
    else if (value.size() > kMaxTargetLabelBytes)
      fields.Error(name, "longer than 512 bytes");
    else if (labels.size() == kMaxTargetLabels)
      parent.Error("labels", "more than 32");
    else
      labels.emplace_back(name, value);
  }
}
