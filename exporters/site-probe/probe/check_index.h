#pragma once
#include <map>
#include <string>

#include "common/scrape/probe_request.h"
#include "exporters/site-probe/config.h"

// Finds the check that a scrape job of blackbox_exporter means. It only looks up configured checks, so no request can
// make the exporter connect to a new address.
class CheckIndex : public ProbeIndex {
 public:
  // `name` is that of the check's target in /discovery.
  void Add(const std::string& name, const CheckOptions& check);
  // Logs the first refusal of each module.
  absl::StatusOr<std::string> Find(const ProbeRequest& request) const override;
  bool IsAmbiguous(const std::string& name) const override;

 private:
  struct Entry {
    std::string name, module, host_header;
    std::string kind;  // The key of its address: url, tcp, ping or dns.
    bool uses_tls;     // It is a TCP check with a handshake.
  };
  std::multimap<std::string, Entry> by_address_;
};
