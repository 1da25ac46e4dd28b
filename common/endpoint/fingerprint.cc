#include "common/endpoint/fingerprint.h"

#include <algorithm>
#include <array>
#include <random>
#include <set>

#include "absl/strings/str_cat.h"
#include "common/endpoint/address_claims.h"
#include "common/endpoint/cidr.h"
#include "common/endpoint/machines.h"
#include "common/sha256.h"

namespace {

// The host name and the machine ID would not do, because cloned machines share them.
const std::string& ThisProcess() {
  static const std::string kId = [] {
    std::random_device random;
    return absl::StrCat("process ", random(), " ", random());
  }();
  return kId;
}

// Returns what tells the servers behind a name from those that have this name in another network.
std::set<std::string> ServersBehind(const std::string& name, const std::vector<std::string>& resolved) {
  if (const auto machine = FindMachine(name)) return {machine->name};
  std::set<std::string> servers;
  for (const std::string& address : resolved) {
    if (const auto machine = FindMachine(address)) {
      servers.insert(machine->name);
    } else if (IsLocalHost(address)) {
      servers.insert(ThisProcess());
    } else if (IsPrivate(address)) {
      servers.insert(address);
    }
  }
  return servers;
}

}  // namespace

bool IsLocalHost(std::string_view host) {
  constexpr std::array<std::string_view, 6> kLocalEndings = {
      ".localhost", ".localdomain", ".cluster.local", ".docker.internal", ".containers.internal", "pi.hole"};
  const std::string normal = NormalHost(host);
  // A longer name under .local belongs to a company's own DNS.
  const bool is_multicast_name = normal.ends_with(".local") && std::ranges::count(normal, '.') == 1;
  const bool is_local_name =
      is_multicast_name || std::ranges::any_of(kLocalEndings, [&](auto ending) { return normal.ends_with(ending); });
  const bool is_unspecified = normal == "0.0.0.0" || normal == "::";
  const bool is_socket = normal.starts_with('/');
  return is_local_name || is_unspecified || is_socket || IsLoopbackIp(normal) || IsLinkLocal(normal) ||
         LooksLikeContainer(normal);
}

std::string FingerprintOf(std::string_view host, std::string_view details, const std::vector<std::string>& resolved) {
  const std::string normal = NormalHost(host);
  const bool is_local = IsLocalHost(normal);
  std::string text = normal + "\n" + std::string(details);
  if (is_local || ParseIpAddress(normal)) {
    if (const auto machine = FindMachine(normal)) return FingerprintOf(machine->name + "\n" + std::string(details));
    return FingerprintOf(is_local ? ThisProcess() + text : text);
  }
  // A name in DNS is kept, because it may select one of a machine's virtual hosts.
  for (const std::string& server : ServersBehind(normal, resolved)) absl::StrAppend(&text, "\n", server);
  return FingerprintOf(text);
}

std::string FingerprintOf(std::string_view text) { return HexSha256(text).substr(0, 12); }
