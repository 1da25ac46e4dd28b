#include "common/app/drop_in.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "common/app/configuration.h"
#include "common/system/state_files.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/text/typed_value.h"

namespace {

bool MatchesSetting(std::string_view pattern, std::string_view name) {
  if (pattern.ends_with('*')) return name.starts_with(pattern.substr(0, pattern.size() - 1));
  return !pattern.empty() && pattern == name;
}

template <class Predicate>
const UsualSetting* FirstSetting(const UsualExporter& usual, Predicate predicate) {
  const auto found = std::ranges::find_if(usual.settings, predicate);
  return found == usual.settings.end() ? nullptr : &*found;
}

std::string IgnoredText(const UsualExporter& usual, const std::string& name, const UsualSetting& setting) {
  const std::string text = name + " of " + std::string(usual.name) + " is ignored";
  return setting.text.empty() ? text : text + ": " + std::string(setting.text);
}

// What is switched off needs no equivalent. A pattern may cover switches, but for another setting "0" or "f" is a
// value.
bool IsSwitchedOff(const UsualSetting& setting, std::string_view text) {
  const std::string value = AsciiLower(BareValue(text));
  const bool may_be_switch = setting.is_switch || setting.variable.ends_with('*') || setting.flag.ends_with('*');
  return value == "false" || (may_be_switch && (value == "f" || value == "0"));
}

// One word of a command line, such as --no-collector.locks or -port=9617.
struct UsualFlag {
  const UsualSetting* setting = nullptr;  // Null if the word is not a flag of the usual exporter.
  std::string name = {};                  // With its dashes.
  std::optional<std::string> value = {};
};

UsualFlag ReadUsualFlag(const UsualExporter& usual, const std::string& word) {
  const std::size_t equals = word.find('=');
  const std::string dashed = word.substr(0, equals);
  const std::size_t dashes = dashed.find_first_not_of('-');
  if (dashes != 1 && dashes != 2) return {};
  const std::string name = dashed.substr(dashes);
  // --web.listen-address is ours, too.
  const UsualSetting* setting = FirstSetting(usual, [&](const UsualSetting& s) {
    return s.use != UsualSetting::kListenAddress && s.use != UsualSetting::kMetricsPath && MatchesSetting(s.flag, name);
  });
  if (setting != nullptr && equals != word.npos) return {setting, dashed, word.substr(equals + 1)};
  if (setting != nullptr) return {setting, dashed, setting->is_switch ? std::optional("true") : std::nullopt};
  if (!name.starts_with("no-")) return {};
  const auto is_negated = [&](const UsualSetting& s) { return s.is_switch && MatchesSetting(s.flag, name.substr(3)); };
  return {FirstSetting(usual, is_negated), dashed, "false"};
}

// Kubernetes sets NAME_SERVICE_HOST, NAME_PORT=tcp://ADDRESS and NAME_PORT_9121_TCP_ADDR in every container, for each
// Service of its namespace.
bool IsInjected(const std::string& name) {
  const auto has = [&](std::string_view part) { return name.find(part) != name.npos; };
  if (name.ends_with("_SERVICE_HOST") || has("_SERVICE_PORT") || has("_PORT_")) return true;
  return name.ends_with("_PORT") && VariableText(name).find("://") != std::string::npos;
}

// Those that the user has set.
std::vector<std::string> SetVariables() {
  std::vector<std::string> names;
  for (char** entry = environ; *entry != nullptr; ++entry) names.emplace_back(Split(*entry, '=').front());
  std::erase_if(names, IsInjected);
  std::ranges::sort(names);
  return names;
}

bool IsOwnVariable(const Exporter& exporter, const std::string& name) {
  return std::ranges::any_of(exporter.variables, [&](const auto& variable) { return variable.first == name; });
}

// Whether the variables are those of a usual exporter that relies on its default address.
bool UsesDefaultServer(const Exporter& exporter) {
  const UsualExporter& usual = *exporter.replaces;
  // An address that is set but empty was meant to name another server.
  const auto is_address = [&](const std::string& name) {
    return name == UsualVariable(usual, UsualSetting::kServer) || name == exporter.variables.at(0).first ||
           (exporter.second_variable_suffices && name == exporter.variables.at(1).first);
  };
  const auto is_usual = [&](const std::string& name) {
    // Credentials alone are the exporter's own settings for its own default server.
    const bool is_shared = IsOwnVariable(exporter, name.substr(0, name.rfind("_FILE")));
    return !is_shared && IsSet(name) && FirstSetting(usual, [&](auto& s) { return MatchesSetting(s.variable, name); });
  };
  const std::vector<std::string> names = SetVariables();
  return usual.has_default_server && std::ranges::none_of(names, is_address) && std::ranges::any_of(names, is_usual);
}

// Returns why a variable of the usual exporter has no effect in a program that is not a drop-in, or "".
std::string WhyNotADropIn(const Exporter& exporter, const std::string& name, const UsualSetting& setting,
                          const std::string& config_file) {
  if (setting.IsProtection()) return "";
  const UsualExporter& usual = *exporter.replaces;
  const std::string consequence = ", so nothing is served on the port of " + std::string(usual.name);
  const bool names_server = setting.use == UsualSetting::kServer && IsSet(name);
  if (!config_file.empty()) {
    const bool is_used = ReadFileToString(config_file).value_or("").find(name + "}") != std::string::npos;
    return names_server && !is_used ? name + " is ignored beside --config.file" + consequence : "";
  }
  if (HasOwnVariables(exporter))
    return names_server ? name + " is ignored beside the exporter's own variables" + consequence : "";
  if (setting.use == UsualSetting::kServer) return name + " is empty" + consequence;
  // A name such as PORT or DEBUG may be meant for another program.
  const bool is_distinctive = name.find('_') != name.npos && IsSet(name);
  return is_distinctive
             ? name + " is ignored without " + std::string(UsualVariable(usual, UsualSetting::kServer)) + consequence
             : "";
}

}  // namespace

absl::StatusOr<SplitArguments> TakeUsualFlags(const Exporter& exporter, const std::vector<std::string>& arguments) {
  SplitArguments split;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    UsualFlag flag = exporter.replaces ? ReadUsualFlag(*exporter.replaces, arguments[i]) : UsualFlag();
    if (flag.setting == nullptr) {
      split.own.push_back(arguments[i]);
      continue;
    }
    const bool is_ignored = flag.setting->use == UsualSetting::kIgnored;
    // A pattern such as collector.* covers switches and flags with a value, and no exporter takes operands.
    const bool has_next = i + 1 < arguments.size() && !arguments[i + 1].starts_with('-');
    if (has_next && (!flag.value || (is_ignored && arguments[i] == flag.name))) flag.value = arguments[++i];
    split.usual_flags.push_back(flag.name);
    if (is_ignored) {
      if (!IsSwitchedOff(*flag.setting, flag.value.value_or("")))
        split.flag_warnings.push_back(IgnoredText(*exporter.replaces, flag.name, *flag.setting));
      continue;
    }
    const std::string variable(flag.setting->variable);
    if (!flag.value) return absl::InvalidArgumentError("flag " + flag.name + " needs a value");
    const bool is_secret =
        flag.setting->use == UsualSetting::kSecret || flag.setting->use == UsualSetting::kWebPassword;
    if ((is_secret && !flag.value->empty()) || HoldsCredentials(*flag.value))
      split.flag_warnings.push_back("flag " + flag.name + " has a secret, which every user can read on a command " +
                                    "line: set the variable " + variable + " instead");
    setenv(variable.c_str(), flag.value->c_str(), 1);
  }
  return split;
}

bool NamesUsualServer(const UsualExporter& usual) {
  return std::ranges::any_of(usual.settings, [](const UsualSetting& setting) {
    return setting.use == UsualSetting::kServer && !Listed(std::string(setting.variable)).empty();
  });
}

bool IsDropIn(const Exporter& exporter, const std::string& config_file, bool has_usual_flags) {
  if (!exporter.replaces || !config_file.empty() || HasOwnVariables(exporter)) return false;
  return has_usual_flags || UsesDefaultServer(exporter) || NamesUsualServer(*exporter.replaces);
}

bool IsMeantAsDropIn(const Exporter& exporter, const std::string& config_file) {
  const auto is_defined_server = [](const UsualSetting& setting) {
    return setting.use == UsualSetting::kServer && std::getenv(std::string(setting.variable).c_str()) != nullptr;
  };
  const bool has_usual_setting = exporter.replaces && FirstSetting(*exporter.replaces, is_defined_server) != nullptr;
  return IsDropIn(exporter, config_file, has_usual_setting);
}

void IgnoreUsualConfigFile(const Exporter& exporter, std::vector<Flag>& flags, SplitArguments& arguments) {
  std::string& file = std::ranges::find(flags, "config.file", &Flag::name)->value;
  if (file.empty() || !IsDropIn(exporter, "") || exporter.replaces->config_keys.empty()) return;
  Fields config = Fields::FromFile(file);
  const std::vector<std::string> keys = config.Keys();
  const auto is_usual = [&](const std::string& key) {
    return std::ranges::count(exporter.replaces->config_keys, key) > 0;
  };
  // A file that cannot be read has no keys either, and may be ours. The usual exporter starts without its own.
  const bool is_empty = file == "/dev/null" || (keys.empty() && config.Finish().ok());
  const bool has_usual_name = std::filesystem::path(file).stem() == exporter.replaces->name;
  const bool is_usual_file = keys.empty() ? is_empty || has_usual_name : std::ranges::all_of(keys, is_usual);
  if (!is_usual_file) return;
  const UsualSetting setting{.use = UsualSetting::kIgnored,
                             .text = "the series of the servers that a scrape names in ?target= will be missing"};
  arguments.flag_warnings.push_back(IgnoredText(*exporter.replaces, "--config.file", setting));
  file.clear();
}

std::vector<std::string> IgnoredVariables(const Exporter& exporter, const std::string& config_file,
                                          bool has_usual_flags) {
  if (!exporter.replaces) return {};
  const UsualExporter& usual = *exporter.replaces;
  const bool is_drop_in = IsDropIn(exporter, config_file, has_usual_flags);
  std::vector<std::string> sentences;
  for (const std::string& name : SetVariables()) {
    const UsualSetting* setting = FirstSetting(usual, [&](auto& s) { return MatchesSetting(s.variable, name); });
    if (setting != nullptr && IsSwitchedOff(*setting, VariableText(name))) continue;
    if (!is_drop_in) {
      if (setting != nullptr) sentences.push_back(WhyNotADropIn(exporter, name, *setting, config_file));
    } else if (setting != nullptr) {
      if (setting->use == UsualSetting::kIgnored && IsSet(name))
        sentences.push_back(IgnoredText(usual, name, *setting));
    } else if (IsOwnVariable(exporter, name) && IsSet(name) && !name.starts_with("PG")) {  // libpq reads those itself.
      sentences.push_back(name + " is ignored in a drop-in for " + std::string(usual.name));
    }
  }
  std::erase(sentences, "");
  return sentences;
}

std::string_view UsualVariable(const UsualExporter& usual, UsualSetting::Use use) {
  const UsualSetting* setting = FirstSetting(usual, [&](const UsualSetting& s) { return s.use == use; });
  return setting == nullptr ? "" : setting->variable;
}

std::string UsualValue(const UsualExporter& usual, UsualSetting::Use use) {
  return VariableText(std::string(UsualVariable(usual, use)));
}
