#include "common/endpoint/fingerprint.h"

#include <algorithm>
#include <array>
#include <random>

#include "absl/strings/str_cat.h"
#include "common/endpoint/address_claims.h"
#include "common/endpoint/cidr.h"
#include "common/endpoint/machines.h"
#include "common/sha256.h"

namespace {

bool MeansAnotherHostElsewhere(const std::string& host) {
  constexpr std::array<std::string_view, 6> kLocalEndings = {
      ".localhost", ".localdomain", ".cluster.local", ".docker.internal", ".containers.internal", "pi.hole"};
  // A longer name under .local belongs to a company's own DNS.
  const bool is_multicast_name = host.ends_with(".local") && std::ranges::count(host, '.') == 1;
  const bool is_local_name =
      is_multicast_name || std::ranges::any_of(kLocalEndings, [&](auto ending) { return host.ends_with(ending); });
  const bool is_unspecified = host == "0.0.0.0" || host == "::";
  return is_local_name || is_unspecified || IsLoopbackIp(host) || IsLinkLocal(host) || LooksLikeContainer(host);
}

// The host name and the machine ID would not do, because cloned machines share them.
const std::string& ThisProcess() {
  static const std::string kId = [] {
    std::random_device random;
    return absl::StrCat("process ", random(), " ", random());
  }();
  return kId;
}

}  // namespace

std::string FingerprintOf(std::string_view host, std::string_view details) {
  const std::string normal = NormalHost(host);
  const bool is_local = MeansAnotherHostElsewhere(normal);
  // A name in DNS is kept, because it may select one of a machine's virtual hosts.
  const auto machine = is_local || ParseIpAddress(normal) ? FindMachine(normal) : std::nullopt;
  if (machine) return FingerprintOf(machine->name + "\n" + std::string(details));
  return FingerprintOf((is_local ? ThisProcess() : "") + normal + "\n" + std::string(details));
}

std::string FingerprintOf(std::string_view text) { return HexSha256(text).substr(0, 12); }
