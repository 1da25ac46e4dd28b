#include "exporters/postgres-ha/server_parameters.h"

#include <algorithm>
#include <cstdlib>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "common/text/strings.h"

namespace {

constexpr std::pair<const char*, const char*> kParametersByVariable[] = {
    {"PGAPPNAME", "application_name"}, {"PGDATESTYLE", "datestyle"}, {"PGGEQO", "geqo"}, {"PGTZ", "timezone"}};

struct TakenVariables {
  std::string options;
  ServerParameters parameters;
};

TakenVariables& Taken() {
  static auto* const taken = new TakenVariables();
  return *taken;
}

std::string TakeVariable(const char* name) {
  const char* found = std::getenv(name);
  std::string value = found == nullptr ? "" : found;
  unsetenv(name);
  return value;
}

std::vector<std::string> WordsOfOptions(std::string_view text) {
  std::vector<std::string> words(1);
  bool is_escaped = false;
  for (const char c : text) {
    const bool is_literal = std::exchange(is_escaped, false);
    if (!is_literal && c == '\\')
      is_escaped = true;
    else if (!is_literal && absl::ascii_isspace(c))
      words.emplace_back();
    else
      words.back() += c;
  }
  std::erase(words, "");
  return words;
}

}  // namespace

bool IsParameterName(std::string_view text) {
  return !text.empty() &&
         std::ranges::all_of(text, [](char c) { return absl::ascii_isalnum(c) || c == '_' || c == '.'; });
}

ServerOptions ParseServerOptions(std::string_view text) {
  ServerOptions options;
  const std::vector<std::string> words = WordsOfOptions(text);
  for (std::size_t i = 0; i < words.size(); ++i) {
    const bool sets_parameter = words[i].starts_with("-c") || words[i].starts_with("--");
    const std::string assignment = words[i] == "-c" && i + 1 < words.size() ? words[++i]
                                   : sets_parameter                         ? words[i].substr(2)
                                                                            : "";
    const std::size_t equals = assignment.find('=');
    std::string name = AsciiLower(assignment.substr(0, equals));
    std::ranges::replace(name, '-', '_');
    if (equals != assignment.npos && IsParameterName(name))
      options.parameters[name] = assignment.substr(equals + 1);
    else
      options.has_other_words = true;
  }
  return options;
}

void TakeParameterVariables() {
  Taken() = {.options = TakeVariable("PGOPTIONS"), .parameters = {}};
  for (const auto& [variable, name] : kParametersByVariable)
    if (std::string value = TakeVariable(variable); !value.empty()) Taken().parameters[name] = std::move(value);
}

ServerOptions OptionsOfVariables(const std::string& options) {
  ServerOptions all = ParseServerOptions(options.empty() ? Taken().options : options);
  for (const auto& [name, value] : Taken().parameters) all.parameters[name] = value;
  return all;
}
