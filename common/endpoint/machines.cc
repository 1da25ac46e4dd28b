#include "common/endpoint/machines.h"

#include <unistd.h>

#include <map>
#include <memory>

#include "common/guarded.h"
#include "common/text/strings.h"

namespace {

using MachinesByHost = std::map<std::string, std::shared_ptr<const DeclaredMachine>>;

Guarded<MachinesByHost>& DeclaredMachines() {
  static auto* const machines = new Guarded<MachinesByHost>;
  return *machines;
}

std::shared_ptr<const DeclaredMachine> MachineAt(const std::string& normal_host) {
  return DeclaredMachines().With([&](const MachinesByHost& machines) {
    const auto found = machines.find(normal_host);
    return found == machines.end() ? nullptr : found->second;
  });
}

}  // namespace

std::string NormalHost(std::string_view host) {
  std::string name = AsciiLower(Trim(host, "[]"));
  if (name.ends_with('.')) name.pop_back();
  return name == "127.0.0.1" || name == "::1" ? "localhost" : name;
}

void DeclareMachines(std::vector<DeclaredMachine> machines, std::string_view own_host) {
  MachinesByHost by_host;
  for (DeclaredMachine& machine : machines) {
    machine.name = NormalHost(machine.name);
    for (std::string& address : machine.addresses) address = NormalHost(address);
    const auto shared = std::make_shared<const DeclaredMachine>(machine);
    by_host[machine.name] = shared;
    for (const std::string& address : machine.addresses) by_host[address] = shared;
  }
  for (std::string_view name : {own_host, own_host.substr(0, own_host.find('.'))})
    if (const auto own = by_host.find(NormalHost(name)); own != by_host.end())
      by_host.emplace("localhost", own->second);
  DeclaredMachines().With([&](MachinesByHost& declared) { declared = std::move(by_host); });
}

std::optional<DeclaredMachine> FindMachine(std::string_view host) {
  const auto machine = MachineAt(NormalHost(host));
  return machine ? std::optional(*machine) : std::nullopt;
}

std::string MachineOf(std::string_view host) {
  const std::string normal_host = NormalHost(host);
  const auto machine = MachineAt(normal_host);
  return machine ? machine->name : normal_host;
}

std::string HostName() {
  char name[256] = "";
  return gethostname(name, sizeof name - 1) == 0 ? name : "";
}
