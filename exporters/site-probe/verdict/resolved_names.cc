#include "exporters/site-probe/verdict/resolved_names.h"

#include <algorithm>
#include <utility>

#include "common/endpoint/fingerprint.h"
#include "common/system/state_files.h"

namespace {

constexpr std::size_t kMaxBytesOfNames = kMaxStateBytes / 8;

bool ChangesFingerprint(const std::string& name, const std::vector<std::string>& from,
                        const std::vector<std::string>& to) {
  return from != to && FingerprintOf(name, "", from) != FingerprintOf(name, "", to);
}

}  // namespace

void ResolvedNames::Configure(const SitesOptions& options) {
  auto before = std::exchange(addresses_, {});
  const auto keep = [&](const std::string& host) {
    if (!ParseIpAddress(host)) addresses_.try_emplace(host, std::move(before[host]));
  };
  for (auto& resolver : options.resolvers) keep(resolver.server.host);
  for (auto& check : options.checks) keep(HostResolvedFor(check, options.network));
  for (auto& site : options.sites)
    for (auto& check : site.checks) keep(HostResolvedFor(check, options.network));
}

bool ResolvedNames::Observe(ResolvedName resolved) {
  const auto known = addresses_.find(resolved.name);
  if (known == addresses_.end() || resolved.addresses.empty()) return false;
  std::ranges::sort(resolved.addresses);
  const bool has_changed = ChangesFingerprint(resolved.name, known->second, resolved.addresses);
  known->second = std::move(resolved.addresses);
  return has_changed;
}

std::vector<std::string> ResolvedNames::AddressesOf(const std::string& host) const {
  const auto known = addresses_.find(host);
  return known != addresses_.end() ? known->second : std::vector{host};
}

JsonValue ResolvedNames::Save() const {
  JsonObject saved;
  std::size_t bytes = 0;
  for (auto& [name, addresses] : addresses_) {
    if (!ChangesFingerprint(name, {}, addresses)) continue;
    JsonValue list = JsonArray(addresses.begin(), addresses.end());
    bytes += name.size() + list.text().size();
    if (bytes > kMaxBytesOfNames) break;
    saved.emplace_back(name, std::move(list));
  }
  return saved;
}

void ResolvedNames::Restore(JsonView saved) {
  for (auto& [name, list] : saved.Members()) {
    ResolvedName resolved{std::string(name)};
    for (JsonView item : list.Items())
      if (const auto address = item.String()) resolved.addresses.emplace_back(*address);
    Observe(std::move(resolved));
  }
}
