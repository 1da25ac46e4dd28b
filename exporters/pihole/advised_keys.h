#pragma once
#include <string>
#include <string_view>
#include <vector>

// Builds a configuration from variables, with those for the keys that the status page and the runbooks name.

std::vector<std::string_view> PiholeAdvisedKeys();

// A variable has one value for all Pi-holes, or one for each, of which some may be empty. Any other number of commas
// belongs to the value, as in a password.
std::string ValueForPihole(const std::string& variable, std::size_t index, std::size_t piholes,
                           const std::string& or_else);

// Returns the scheme of a Pi-hole for which no variable names one. It is https if a CA is given.
std::string DefaultScheme(std::size_t index, std::size_t piholes);

// What the variables that name a Pi-hole say about it. Those of the advised keys take precedence.
struct NamedPihole {
  std::string name;
  std::string dns;
  std::string url;
  std::string timeout{};
  bool skips_verification = false;
  std::vector<std::string> api{};  // Further entries of `api`, as YAML.
};

std::string PiholeConfigurationOf(const std::vector<NamedPihole>& piholes);
