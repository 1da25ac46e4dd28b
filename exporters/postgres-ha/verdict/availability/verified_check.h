#pragma once
#include <string>

#include "common/json.h"

// Remembers, also across restarts, whether a check has ever succeeded with its present settings. Until it has, a
// rejection is more likely a mistake in the exporter's configuration than a fault.
class VerifiedCheck {
 public:
  void Configure(std::string settings) { configured_ = std::move(settings); }
  void Succeeded() {
    if (has_worked()) return;
    verified_ = configured_;
    ++revision_;
  }
  bool has_worked() const { return verified_ == configured_; }

  int revision() const { return revision_; }
  const std::string& Save() const { return verified_; }
  void Restore(JsonView saved) { verified_ = saved.String().value_or(""); }

 private:
  std::string configured_, verified_;
  int revision_ = 0;
};
