#pragma once
#include <cstdlib>
#include <map>
#include <string>
#include <utility>

// Sets environment variables, and unsets them when it is destroyed.
class ScopedVariables {
 public:
  using Values = std::map<std::string, std::string>;

  explicit ScopedVariables(Values values) : values_(std::move(values)) {
    for (auto& [name, value] : values_) setenv(name.c_str(), value.c_str(), 1);
  }
  ScopedVariables(const ScopedVariables&) = delete;
  ScopedVariables& operator=(const ScopedVariables&) = delete;
  ~ScopedVariables() {
    for (auto& [name, value] : values_) unsetenv(name.c_str());
  }

 private:
  const Values values_;
};
