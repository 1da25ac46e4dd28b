#include "common/app/configuration.h"

#include <cstdlib>

#include "absl/strings/str_replace.h"
#include "common/endpoint/url.h"
#include "common/text/json_writer.h"
#include "common/text/key_variable.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/text/typed_value.h"

bool HasOwnVariables(const Exporter& exporter) {
  if (exporter.from_variables == nullptr) return false;
  auto is_given = [&](std::size_t index) { return !Listed(exporter.variables[index].first).empty(); };
  return is_given(0) || (exporter.second_variable_suffices && is_given(1));
}

bool IsSet(const std::string& variable) { return !VariableText(variable).empty(); }

std::string VariableText(const std::string& variable) {
  const char* value = std::getenv(variable.c_str());
  if (value == nullptr) return "";
  return std::string(NamesSecret(variable) ? value : BareValue(value));
}

std::vector<std::string> Listed(const std::string& variable) {
  std::vector<std::string> listed;
  const std::string value = VariableText(variable);
  for (std::string_view item : Split(value, ',')) {
    item = NamesSecret(variable) ? Trim(item) : BareValue(item);
    if (!item.empty()) listed.emplace_back(item);
  }
  return listed;
}

std::string Quoted(const std::string& text) { return JsonQuote(absl::StrReplaceAll(text, {{"$", "$$"}})); }

std::string QuotedList(const std::vector<std::string>& texts) {
  std::string items;
  for (auto& text : texts) items += (items.empty() ? "" : ", ") + Quoted(text);
  return "[" + items + "]";
}

std::string Given(const std::string& key, const std::string& variable, const std::string& or_else) {
  const std::string value = VariableText(variable);
  if (value.empty()) return or_else.empty() ? "" : key + ": " + Quoted(or_else);
  // A reference to the variable keeps a secret out of the text.
  return key + ": " + (value == std::getenv(variable.c_str()) ? "\"${" + variable + "}\"" : Quoted(value));
}

std::string GivenSecret(const std::string& key, const std::string& variable) {
  return IsSet(variable) ? Given(key, variable) : Given(key + "_file", variable + "_FILE");
}

std::string GivenKey(std::string_view key) { return Given(std::string(Split(key, '.').back()), VariableOfKey(key)); }

std::string GivenList(const std::string& key, const std::string& variable, const std::string& scheme) {
  std::vector<std::string> items;
  for (auto& item : Listed(variable)) items.push_back(Quoted(scheme.empty() ? item : WithScheme(item, scheme)));
  return items.empty() ? "" : ListOf(key, items);
}

std::string MapOf(const std::vector<std::string>& entries) {
  std::string joined;
  for (auto& entry : entries)
    if (!entry.empty()) joined += (joined.empty() ? "" : ", ") + entry;
  return "{" + joined + "}";
}

std::string MapOf(const std::string& key, const std::vector<std::string>& entries) {
  const std::string map = MapOf(entries);
  return map == "{}" ? "" : key + ": " + map;
}

std::string ListOf(const std::string& key, const std::vector<std::string>& items) {
  return key + ": [" + Join(items, ", ") + "]";
}

absl::StatusOr<Fields> OpenConfiguration(const Exporter& exporter, const std::string& file,
                                         const std::string& drop_in_yaml) {
  if (!file.empty()) return Fields::FromFile(file);
  if (!drop_in_yaml.empty()) return Fields::FromText("(environment)", drop_in_yaml);
  if (HasOwnVariables(exporter)) return Fields::FromText("(environment)", exporter.from_variables());
  const std::string what = exporter.variables.empty() ? "" : exporter.variables.front().first;
  // After `docker run -e NAME=$UNSET` it would be wrong to monitor the servers inside that container.
  if (std::getenv(what.c_str()) != nullptr)
    return absl::InvalidArgumentError(what + " is empty: it must name the servers to monitor");
  if (exporter.local) {
    Fields none = Fields::FromText("(no file)", "");
    for (auto& [name, meaning] : exporter.variables)
      if (IsSet(name) && !name.starts_with("PG"))  // libpq reads those itself.
        none.Warn("", name + " is ignored without " + what + ": monitoring the servers on this host");
    return none;
  }
  return absl::InvalidArgumentError("nothing to monitor: use --config.file=FILE, or set " + what);
}

std::string ConfigurationName(const Exporter& exporter, const std::string& file, const std::string& drop_in_yaml) {
  if (!file.empty()) return file;
  if (!drop_in_yaml.empty()) return "none, using the variables of " + std::string(exporter.replaces.value().name);
  return HasOwnVariables(exporter) ? "none, using environment variables" : "none, monitoring the servers on this host";
}
