#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// Which addresses belong to one machine. The key `machines` is the same in every exporter and describes the world
// rather than a service, so the process has one list. All functions are thread-safe.

struct DeclaredMachine {
  std::string name;
  std::string site = {};                    // Empty if it is not given.
  std::vector<std::string> addresses = {};  // Its IP addresses and further host names.
};

// Replaces the list. The machine that is named like `own_host` also has the address "localhost".
void DeclareMachines(std::vector<DeclaredMachine> machines, std::string_view own_host = "");

// Returns the machine that has this name or address.
std::optional<DeclaredMachine> FindMachine(std::string_view host);

// Returns one spelling for each host name or address. The usual loopback addresses become "localhost".
std::string NormalHost(std::string_view host);

// Returns the name of the declared machine, or else the normal host. Compare machines only by this name.
std::string MachineOf(std::string_view host);

// The name of the host that this program runs on, or "" if it is unknown.
std::string HostName();
