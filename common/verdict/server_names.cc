#include "common/verdict/server_names.h"

#include <algorithm>
#include <utility>

bool ServerName::IsUnresolvable(Instant now) const {
  return has_no_address && (!had_address || now - *had_address >= std::chrono::minutes(1));
}

bool ServerName::Lists(const std::string& address) const { return std::ranges::count(addresses, address) > 0; }

bool ServerName::IsAmbiguous(bool has_several_addresses, bool responded) const {
  return IsExpanded() || (!resolved && (has_several_addresses || (several_servers && responded)));
}

void ServerNames::Observe(const NameLook& look, Instant begin) {
  ServerName& name = names_[ToText(look.name)];
  name.lookup_fails = !look.addresses;
  name.has_no_address = !look.addresses || look.addresses->empty();
  if (!name.has_no_address) name.had_address = begin;
  // A name that has never had an address remains a server of its own, whose polls report that.
  if (!look.addresses || (look.addresses->empty() && !name.resolved)) return;
  const bool was_expanded = name.IsExpanded();
  const std::vector<std::string> before = std::exchange(name.addresses, *look.addresses);
  name.resolved = begin;
  name.several_servers = name.several_servers || look.several_servers;
  name.has_unidentified_server = look.has_unidentified_server;
  if (!name.IsExpanded() || (was_expanded && before == name.addresses)) return;
  ++revision_;
  for (auto& address : before) name.missing[address] = before.size();
  std::erase_if(name.missing,
                [&](auto& entry) { return name.Lists(entry.first) || name.addresses.size() >= entry.second; });
}

void ServerNames::KeepOnly(const std::vector<HostPort>& names) {
  const auto is_obsolete = [&](auto& entry) {
    return std::ranges::none_of(names, [&](auto& name) { return ToText(name) == entry.first; });
  };
  if (std::erase_if(names_, is_obsolete) > 0) ++revision_;
}

const ServerName& ServerNames::Of(const HostPort& name) const {
  static const ServerName kUnknown;
  const auto found = names_.find(ToText(name));
  return found == names_.end() ? kUnknown : found->second;
}

std::vector<HostPort> ServerNames::Expand(const HostPort& name) const {
  if (!Of(name).IsExpanded()) return {name};
  std::vector<HostPort> servers;
  for (auto& address : Of(name).addresses) servers.push_back({address, name.port});
  return servers;
}

bool ServerNames::MayHideServers() const {
  return std::ranges::any_of(names_,
                             [](auto& entry) { return entry.second.IsExpanded() && entry.second.lookup_fails; });
}

std::vector<std::string> ServerNames::Unresolvable(Instant now) const {
  std::vector<std::string> failing;
  for (auto& [text, name] : names_)
    if (name.several_servers && name.IsUnresolvable(now)) failing.push_back(text);
  return failing;
}

JsonValue ServerNames::Save() const {
  JsonArray saved;
  for (auto& [text, name] : names_)
    if (name.several_servers) saved.push_back(text);
  return saved;
}

void ServerNames::Restore(JsonView saved) {
  for (JsonView entry : saved.Items())
    if (const auto text = entry.String()) names_[std::string(*text)].several_servers = true;
}
