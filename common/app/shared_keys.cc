#include "common/app/configuration.h"

#include <algorithm>
#include <set>

#include "common/endpoint/address_claims.h"
#include "common/endpoint/host_port.h"
#include "common/forecast/differences.h"
#include "common/net/net.h"
#include "common/text/strings.h"
#include "common/text/typed_value.h"

namespace {

bool IsHostOrAddress(const std::string& given) {
  const std::string host = NormalHost(given);
  if (host.empty()) return false;
  return IsNumeric(host) || host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_") == host.npos;
}

struct MachineEntry {
  Fields fields;
  std::string given_name;  // It may have a port, which the machine's name lacks.
  DeclaredMachine machine;

  bool HasPort() const { return given_name != machine.name; }
};

MachineEntry ReadMachine(Fields fields) {
  const std::string name = fields.Required("name");
  DeclaredMachine machine{name, fields.String("site"), BareValues(fields.Strings("addresses"))};
  if (!name.empty() && !IsHostOrAddress(name)) {
    if (const auto server = ParseHostPort(name); server.ok() && IsHostOrAddress(server->host))
      machine.name = server->host;
    else
      fields.Error("name", "neither an address nor a host name: '" + name + "' (like db1)");
  }
  for (const std::string& address : machine.addresses)
    if (!IsHostOrAddress(address) && !ParseCidr(address))
      fields.Error("addresses", "not an address, a network or a host name: '" + address +
                                    "' (like 10.0.0.1, 172.18.0.0/16 or db1, without a port)");
  return {std::move(fields), name, std::move(machine)};
}

// An entry that is only an IP address means the machine that has this address. Several ports of one host mean one
// machine. Returns that machine's entry, or null.
const MachineEntry* EntryMeantBy(const MachineEntry& entry, const std::vector<MachineEntry>& all) {
  if (!entry.machine.addresses.empty()) return nullptr;
  const auto is_same = [&](const std::string& address) { return IsSameAddress(address, entry.machine.name); };
  for (const MachineEntry& other : all)
    if (IsNumeric(std::string(Trim(entry.machine.name, "[]"))) && std::ranges::any_of(other.machine.addresses, is_same))
      return &other;
  if (!entry.HasPort()) return nullptr;
  for (const MachineEntry& other : all) {
    const bool takes_precedence = !other.HasPort() || !other.machine.addresses.empty() || &other < &entry;
    if (takes_precedence && is_same(other.machine.name)) return &other;
  }
  return nullptr;
}

std::string AliasSentence(const MachineEntry& alias, const DeclaredMachine& machine) {
  const std::string& site = alias.machine.site;
  return alias.given_name + " means the machine " + machine.name +
         (site.empty() || site == machine.site ? "" : ", so its site " + site + " does not apply");
}

// Several machines may have the same container name or network, if one of them is the exporter's own. What earlier
// releases accepted in any case is only a warning, so that the exporter still starts.
// Returns the machines whose prefix length is part of a conflict.
std::set<std::size_t> CheckOverlaps(const MachineList& machines, std::vector<Fields>& entries) {
  const MachineIndex index(machines, HostName());
  std::set<std::size_t> in_conflict;
  for (const Overlap& overlap : OverlapsIn(machines)) {
    Fields& fields = entries.at(overlap.machine);
    const std::string_view key =
        overlap.address == NormalHost(machines.at(overlap.machine).name) ? "name" : "addresses";
    const std::string twice =
        "'" + overlap.address + "' is given twice, also for " + machines.at(overlap.other_machine).name;
    const bool is_shared = overlap.kind != Overlap::kRepeated && overlap.address == overlap.other_address;
    if (overlap.kind == Overlap::kRepeated || (is_shared && IsSameAddress(overlap.address, HostName())))
      fields.Error(key, twice);
    else if (is_shared && index.Find(overlap.address) != index.own())
      fields.Error(key, twice + ", and neither machine is named like this host, " + HostName());
    else if (overlap.kind == Overlap::kPrefixLength)
      fields.Error(key, ConflictText(machines, overlap));
    else if (overlap.kind == Overlap::kAmbiguous)
      fields.Warn(key, ConflictText(machines, overlap));
    const bool is_about_prefix = HasHostBits(overlap.address) || HasHostBits(overlap.other_address);
    if (is_about_prefix) in_conflict.insert({overlap.machine, overlap.other_machine});
  }
  return in_conflict;
}

// `ip address` shows a host's address with the length of its network, whose other hosts are not this machine. The
// address of a bridge does stand for the containers behind it.
void DropPrefixLengths(DeclaredMachine& machine, Fields& fields) {
  for (std::string& address : machine.addresses) {
    if (!HasHostBits(address)) continue;
    const std::string given = address;
    if (!LooksLikeContainer(address)) address.resize(address.find('/'));
    fields.Warn("addresses", "'" + given + "' is taken for " +
                                 (address == given ? "its whole network" : "one address") +
                                 ". Write an address without a prefix length, and a network by its first address.");
  }
}

MachineList ReadMachines(const std::vector<Fields>& list, std::vector<std::string>& aliases) {
  std::vector<MachineEntry> entries;
  std::set<std::string> names;
  for (Fields fields : list) {
    MachineEntry entry = ReadMachine(fields);
    if (!entry.given_name.empty() && fields.Once(names, "name", NormalHost(entry.given_name)))
      entries.push_back(std::move(entry));
  }
  MachineList machines;
  std::vector<Fields> kept;
  for (const MachineEntry& entry : entries) {
    const MachineEntry* meant = EntryMeantBy(entry, entries);
    if (meant != nullptr || entry.HasPort()) aliases.push_back(AliasSentence(entry, (meant ? *meant : entry).machine));
    if (meant != nullptr) continue;
    machines.push_back(entry.machine);
    kept.push_back(entry.fields);
  }
  const std::set<std::size_t> in_conflict = CheckOverlaps(machines, kept);
  for (std::size_t i = 0; i < machines.size(); ++i)
    if (!in_conflict.contains(i)) DropPrefixLengths(machines.at(i), kept.at(i));
  return machines;
}

}  // namespace

SharedKeys ReadSharedKeys(Fields& config) {
  Fields included = config.Include("include");
  const auto file_with = [&](std::string_view key) {
    if (config.Has(key) && included.Has(key)) config.Error(key, "is also given in the included file");
    return included.Has(key) ? included : config;
  };
  std::vector<std::string> aliases;
  MachineList machines = ReadMachines(file_with("machines").Maps("machines"), aliases);
  return {.machines = std::move(machines),
          .accepted_differences = config.Strings("accept_differences"),
          .peers = file_with("peers").Map("peers"),
          .aliases = std::move(aliases)};
}

void ApplySharedKeys(SharedKeys keys) {
  DeclareMachines(std::move(keys.machines), HostName());
  AcceptDifferences(std::move(keys.accepted_differences));
}
