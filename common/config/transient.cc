#include "common/config/transient.h"

#include "common/text/strings.h"
#include "common/text/typed_value.h"

std::vector<std::string> ReadTransient(Fields& fields) {
  std::vector<std::string> patterns;
  for (const std::string& list : fields.Strings("transient"))
    for (const std::string_view item : Split(BareValue(list), ','))
      if (!BareValue(item).empty()) patterns.emplace_back(BareValue(item));
  return patterns;
}

std::string DataSummary(const std::vector<std::string>& declared, const std::vector<std::string>& transient) {
  const auto listed = [](const std::vector<std::string>& names) { return names.empty() ? "none" : Join(names, ", "); };
  return "  declared data: " + listed(declared) + "; transient: " + listed(transient);
}
