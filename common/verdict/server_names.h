#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/deadline.h"
#include "common/endpoint/host_port.h"
#include "common/json.h"
#include "common/text/json_writer.h"

// A configured name may stand for several servers, as a headless Service does. Several addresses do not prove that,
// because one server may have them all. So a name stands for one server until two of its addresses have identified
// themselves as different ones. From then on it stands for whatever addresses it has, even one or none.

// One lookup of a configured name. NameEye posts it.
struct NameLook {
  HostPort name;
  std::optional<std::vector<std::string>> addresses = {};  // Absent if the resolver failed.
  bool several_servers = false;
  bool has_unidentified_server = false;  // It accepts connections, but rejects the exporter or does not respond.
};

// What is known about one name.
struct ServerName {
  std::vector<std::string> addresses = {};  // As of the last successful lookup.
  std::optional<Instant> resolved = {};     // When that began.
  bool lookup_fails = false;                // Servers may have come and gone since.
  bool has_no_address = false;              // The last lookup failed, or found none.
  std::optional<Instant> had_address = {};  // When the last lookup began that found one.
  bool several_servers = false;
  bool has_unidentified_server = false;
  // The addresses that have left without a replacement, each with the number of addresses that the name had with it.
  std::map<std::string, std::size_t> missing = {};

  // Whether its addresses are polled in place of the name.
  bool IsExpanded() const { return several_servers && resolved; }
  // Whether its lookups have found no address for a minute, or since the start.
  bool IsUnresolvable(Instant now) const;
  bool Lists(const std::string& address) const;
  // Whether a poll of the name itself has to be ignored, because it may have reached any of several servers.
  bool IsAmbiguous(bool has_several_addresses, bool responded) const;
};

class ServerNames {
 public:
  void Observe(const NameLook& look, Instant begin);
  // Forgets the names that are no longer configured.
  void KeepOnly(const std::vector<HostPort>& names);

  const ServerName& Of(const HostPort& name) const;
  // Returns the addresses of an expanded name, with its port. Any other name stands for itself.
  std::vector<HostPort> Expand(const HostPort& name) const;
  // Whether the lookup of an expanded name fails.
  bool MayHideServers() const;
  // The unresolvable names of several servers, as host:port.
  std::vector<std::string> Unresolvable(Instant now) const;
  int revision() const { return revision_; }  // Grows when the result of Expand() or Save() changes.

  // The names of several servers survive a restart, so that the labels stay the same even if only one server is left.
  JsonValue Save() const;
  void Restore(JsonView saved);

 private:
  std::map<std::string, ServerName> names_;  // By host:port.
  int revision_ = 0;
};
