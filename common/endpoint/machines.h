#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/endpoint/cidr.h"

// Which addresses belong to one machine. The key `machines` is the same in every exporter and describes the world
// rather than a service, so the process has one list. All functions are thread-safe.

struct DeclaredMachine {
  std::string name;
  std::string site = {};                    // Empty if it is not given.
  std::vector<std::string> addresses = {};  // Its IP addresses, networks and further host names.
  std::string written_name = {};            // For people. MachineIndex keeps it here when it normalises the name.
};
using MachineList = std::vector<DeclaredMachine>;

// Finds the machines of one list. The machine that is named like `own_host` also has the address "localhost", and
// keeps the addresses that others have too: a container's name leads to the local container.
class MachineIndex {
 public:
  explicit MachineIndex(MachineList machines = {}, std::string_view own_host = "");

  // Returns the machine with this name or address, or else with the smallest network around it, or null.
  const DeclaredMachine* Find(std::string_view host) const;
  const DeclaredMachine* own() const { return own_ ? &machines_[*own_] : nullptr; }
  const MachineList& machines() const { return machines_; }  // Spelled as by NormalHost().

 private:
  MachineList machines_;
  std::optional<std::size_t> own_;
  std::map<std::string, std::size_t> by_host_;
  std::vector<std::pair<Cidr, std::size_t>> by_network_;  // The smallest comes first.
};

// Replaces the list of this process.
void DeclareMachines(MachineList machines, std::string_view own_host = "");
MachineList DeclaredMachines();

// Returns the addresses that identify no machine across exporters, because their lists give them to different ones.
std::set<std::string> AmbiguousAddresses(const std::vector<MachineList>& lists);

// Combines the lists of several exporters, without the ambiguous addresses.
MachineIndex CombineMachines(const std::vector<MachineList>& lists);

// Returns the machine that has this name or address.
std::optional<DeclaredMachine> FindMachine(std::string_view host);

// Returns one spelling for each host name or address. The usual loopback addresses become "localhost".
std::string NormalHost(std::string_view host);

// Returns the name of the declared machine, or else the normal host. Compare machines only by this name.
std::string MachineOf(std::string_view host);

// The name of the host that this program runs on, or "" if it is unknown.
std::string HostName();
