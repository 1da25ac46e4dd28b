#include "common/endpoint/machines.h"

#include <unistd.h>

#include <algorithm>

#include "common/guarded.h"
#include "common/text/strings.h"

namespace {

Guarded<MachineIndex>& ProcessMachines() {
  static auto* const machines = new Guarded<MachineIndex>;
  return *machines;
}

}  // namespace

std::string NormalHost(std::string_view host) {
  std::string name = AsciiLower(Trim(host, "[]"));
  if (name.ends_with('.')) name.pop_back();
  return name == "127.0.0.1" || name == "::1" ? "localhost" : name;
}

MachineIndex::MachineIndex(MachineList machines, std::string_view own_host) : machines_(std::move(machines)) {
  for (std::size_t i = 0; i < machines_.size(); ++i) {
    DeclaredMachine& machine = machines_[i];
    if (machine.written_name.empty()) machine.written_name = machine.name;
    machine.name = NormalHost(machine.name);
    for (std::string& address : machine.addresses) address = NormalHost(address);
    by_host_.emplace(machine.name, i);
  }
  for (std::size_t i = 0; i < machines_.size(); ++i)
    for (const std::string& address : machines_[i].addresses) by_host_.emplace(address, i);
  for (std::string_view name : {own_host.substr(0, own_host.find('.')), own_host})
    if (const auto found = by_host_.find(NormalHost(name)); found != by_host_.end()) own_ = found->second;
  if (own_) {
    by_host_.emplace("localhost", *own_);
    for (const std::string& address : machines_[*own_].addresses)
      if (std::size_t& owner = by_host_[address]; machines_[owner].name != address) owner = *own_;
  }
  for (auto& [host, owner] : by_host_)
    if (const auto network = ParseCidr(host)) by_network_.emplace_back(*network, owner);
  std::ranges::stable_sort(by_network_, std::greater(), [](auto& entry) { return entry.first.prefix_bits; });
}

const DeclaredMachine* MachineIndex::Find(std::string_view host) const {
  if (machines_.empty()) return nullptr;
  const std::string normal_host = NormalHost(host);
  if (const auto found = by_host_.find(normal_host); found != by_host_.end()) return &machines_[found->second];
  if (const auto address = ParseIpAddress(normal_host == "localhost" ? "127.0.0.1" : normal_host))
    for (auto& [network, owner] : by_network_)
      if (network.Contains(*address)) return &machines_[owner];
  return nullptr;
}

void DeclareMachines(MachineList machines, std::string_view own_host) {
  ProcessMachines().With([&](MachineIndex& index) { index = MachineIndex(std::move(machines), own_host); });
}

MachineList DeclaredMachines() {
  return ProcessMachines().With([](const MachineIndex& index) { return index.machines(); });
}

std::set<std::string> AmbiguousAddresses(const std::vector<MachineList>& lists) {
  std::map<std::string, std::set<std::string>> addresses_by_name;
  for (const MachineList& list : lists)
    for (const DeclaredMachine& machine : list)
      addresses_by_name[machine.name].insert(machine.addresses.begin(), machine.addresses.end());
  // Two lists may have different names for one machine. Only the names within one list are known to differ.
  std::set<std::string> ambiguous;
  for (const MachineList& list : lists) {
    std::set<std::string> taken;
    for (const DeclaredMachine& machine : list)
      for (const std::string& address : addresses_by_name[machine.name])
        if (!taken.insert(address).second) ambiguous.insert(address);
  }
  return ambiguous;
}

MachineIndex CombineMachines(const std::vector<MachineList>& lists) {
  const std::set<std::string> ambiguous = AmbiguousAddresses(lists);
  MachineList all;
  for (const MachineList& list : lists) all.insert(all.end(), list.begin(), list.end());
  for (DeclaredMachine& machine : all)
    std::erase_if(machine.addresses,
                  [&](auto& address) { return ambiguous.contains(address) || address == "localhost"; });
  return MachineIndex(std::move(all));
}

std::optional<DeclaredMachine> FindMachine(std::string_view host) {
  return ProcessMachines().With([&](const MachineIndex& index) {
    const DeclaredMachine* machine = index.Find(host);
    return machine != nullptr ? std::optional(*machine) : std::nullopt;
  });
}

std::string MachineOf(std::string_view host) {
  return ProcessMachines().With([&](const MachineIndex& index) {
    const DeclaredMachine* machine = index.Find(host);
    return machine != nullptr ? machine->name : NormalHost(host);
  });
}

std::string HostName() {
  char name[256] = "";
  return gethostname(name, sizeof name - 1) == 0 ? name : "";
}
