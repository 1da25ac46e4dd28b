#include "common/app/configuration.h"

#include <set>

#include "common/forecast/differences.h"
#include "common/net/net.h"

namespace {

bool IsHostOrAddress(const std::string& given) {
  const std::string host = NormalHost(given);
  if (host.empty()) return false;
  return IsNumeric(host) || host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_") == host.npos;
}

DeclaredMachine ReadMachine(Fields& fields) {
  DeclaredMachine machine{fields.Required("name"), fields.String("site"), fields.Strings("addresses")};
  if (!machine.name.empty() && !IsHostOrAddress(machine.name))
    fields.Error("name", "neither an address nor a host name: '" + machine.name + "' (like db1, without a port)");
  for (const std::string& address : machine.addresses)
    if (!IsHostOrAddress(address) && !ParseCidr(address))
      fields.Error("addresses", "not an address, a network or a host name: '" + address +
                                    "' (like 10.0.0.1, 172.18.0.0/16 or db1, without a port)");
  return machine;
}

// Several machines may have the same container name or network, if one of them is the exporter's own.
MachineList ReadMachines(std::vector<Fields> entries) {
  MachineList machines;
  std::set<std::string> names;
  for (Fields& entry : entries) entry.Once(names, "name", NormalHost(machines.emplace_back(ReadMachine(entry)).name));
  const MachineIndex index(machines, HostName());
  for (std::size_t i = 0; i < machines.size(); ++i) {
    for (const std::string& address : machines[i].addresses) {
      const DeclaredMachine* owner = index.Find(address);
      if (owner == nullptr || owner->name == NormalHost(machines[i].name)) continue;
      const std::string twice = "'" + address + "' is given twice";
      if (names.contains(NormalHost(address)))
        entries[i].Error("addresses", twice);
      else if (owner != index.own())
        entries[i].Error("addresses", twice + ", and neither machine is named like this host, " + HostName());
    }
  }
  return machines;
}

}  // namespace

SharedKeys ReadSharedKeys(Fields& config) {
  Fields included = config.Include("include");
  const auto file_with = [&](std::string_view key) {
    if (config.Has(key) && included.Has(key)) config.Error(key, "is also given in the included file");
    return included.Has(key) ? included : config;
  };
  return {.machines = ReadMachines(file_with("machines").Maps("machines")),
          .accepted_differences = config.Strings("accept_differences"),
          .peers = file_with("peers").Map("peers")};
}

void ApplySharedKeys(SharedKeys keys) {
  DeclareMachines(std::move(keys.machines), HostName());
  AcceptDifferences(std::move(keys.accepted_differences));
}
