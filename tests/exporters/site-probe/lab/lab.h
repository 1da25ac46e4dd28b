#pragma once
#include <string>
#include <utility>

#include "tests/support/program.h"
#include "tests/support/servers.h"

// Two sites behind a real DNS server (tests/lab/site), and site-probe-exporter, which watches them.
class SiteLab : public Servers {
 public:
  static SiteLab& The();
  std::string Config() const;  // The exporter configuration for the whole lab.
  // The address and port of a server of the lab.
  std::string Address(const std::string& server) const;

 private:
  SiteLab() : Servers("site") {}
};

// A server of the lab that is killed, hung or unready, until the end of the scope.
class SiteFault {
 public:
  SiteFault(std::string server, const std::string& state) : server_(std::move(server)) { Put(state); }
  ~SiteFault() { Put("normal"); }
  SiteFault(const SiteFault&) = delete;

 private:
  void Put(const std::string& state) const { SiteLab::The().Run("site", "fault", {server_, state}); }
  const std::string server_;
};

class SiteProgram : public Program {
 public:
  explicit SiteProgram(const std::string& yaml) : Program(EXPORTER, yaml, {.keeps_state = true}) {}
  void AwaitUp() const;  // Waits until the preferred site and the public name are up.
};
