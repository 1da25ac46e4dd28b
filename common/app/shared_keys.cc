#include "common/app/configuration.h"

#include <set>

#include "common/forecast/differences.h"
#include "common/net/net.h"

namespace {

bool IsHostOrAddress(const std::string& host) {
  return IsNumeric(host) || host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_") == host.npos;
}

DeclaredMachine ReadMachine(Fields& fields, std::set<std::string>& hosts) {
  DeclaredMachine machine{fields.Required("name"), fields.String("site"), fields.Strings("addresses")};
  const auto claim = [&](std::string_view key, const std::string& given) {
    const std::string host = NormalHost(given);
    if (host.empty() || !IsHostOrAddress(host))
      fields.Error(key, "neither an address nor a host name: '" + given + "' (like 10.0.0.1 or db1, without a port)");
    else if (!hosts.insert(host).second)
      fields.Error(key, "'" + given + "' is given twice");
  };
  if (!machine.name.empty()) claim("name", machine.name);
  for (const std::string& address : machine.addresses)
    if (NormalHost(address) != NormalHost(machine.name)) claim("addresses", address);
  return machine;
}

}  // namespace

SharedKeys ReadSharedKeys(Fields& config) {
  SharedKeys keys{{}, config.Strings("accept_differences")};
  std::set<std::string> hosts;
  for (Fields& machine : config.Maps("machines")) keys.machines.push_back(ReadMachine(machine, hosts));
  return keys;
}

void ApplySharedKeys(SharedKeys keys) {
  DeclareMachines(std::move(keys.machines), HostName());
  AcceptDifferences(std::move(keys.accepted_differences));
}
