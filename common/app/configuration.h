#pragma once
#include <string>
#include <vector>

#include "common/app/app.h"
#include "common/endpoint/machines.h"

// An exporter's configuration comes from --config.file, or else from environment variables, as is usual for a
// container. Without either, it monitors the servers on its own host.

// Opens the configuration. Fails if the exporter needs a file or variables and has neither. A drop-in passes what it
// has made of the usual exporter's variables.
absl::StatusOr<Fields> OpenConfiguration(const Exporter& exporter, const std::string& file,
                                         const std::string& drop_in_yaml = "");
// Returns the name of the configuration for the log.
std::string ConfigurationName(const Exporter& exporter, const std::string& file, const std::string& drop_in_yaml = "");
// Whether the exporter's own variables name its servers.
bool HasOwnVariables(const Exporter& exporter);

// Implements --check-config. It prints the errors of the configuration, or else its services, its machines and what
// was left out. With `connect` it also polls every target, including those that it discovers, and prints the result and
// the gaps in coverage. Returns the exit code: 1 if the file is invalid or a target fails, and otherwise 0.
int CheckConfig(const Exporter& exporter, const std::string& file, const std::string& drop_in_yaml, bool connect);

// The top-level keys that every exporter has. `machines` and `peers` may come from the file that `include` names.
struct SharedKeys {
  std::vector<DeclaredMachine> machines;
  std::vector<std::string> accepted_differences;
  Fields peers;
  std::vector<std::string> aliases;  // A sentence for each entry of `machines` that means another host than it says.
};

SharedKeys ReadSharedKeys(Fields& config);
// Puts them in force for the whole process, once the rest of the configuration is known to be valid.
void ApplySharedKeys(SharedKeys keys);

// The following functions build YAML for Exporter::from_variables. They omit variables that are unset or empty.
bool IsSet(const std::string& variable);
// Returns the value of a variable, or "" if it is unset.
std::string VariableText(const std::string& variable);
// Splits the value of a variable at commas.
std::vector<std::string> Listed(const std::string& variable);
// Quotes a text for YAML, so that a $ in it is not expanded.
std::string Quoted(const std::string& text);
std::string QuotedList(const std::vector<std::string>& texts);
// Returns `key: "${variable}"`, or `key: "or_else"`. GivenSecret() also accepts the name of a file in variable_FILE.
std::string Given(const std::string& key, const std::string& variable, const std::string& or_else = "");
std::string GivenSecret(const std::string& key, const std::string& variable);
// Returns `rto: "${SENTINEL_OBJECTIVES_RTO}"` for "objectives.rto", which must be one of Exporter::advised_keys.
std::string GivenKey(std::string_view key);
// Returns a list of URLs. An item without a scheme gets `scheme`, such as "http".
std::string GivenList(const std::string& key, const std::string& variable, const std::string& scheme = "");
// Returns `{a: 1, b: 2}` without the empty entries. With a key it returns `key: {...}`, or "" if no entry remains.
std::string MapOf(const std::vector<std::string>& entries);
std::string MapOf(const std::string& key, const std::vector<std::string>& entries);
// Returns `key: [a, b]` for items that are YAML already.
std::string ListOf(const std::string& key, const std::vector<std::string>& items);
