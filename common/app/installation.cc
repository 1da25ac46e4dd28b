#include "common/app/installation.h"

#include <fstream>

#include "common/endpoint/machines.h"
#include "common/guarded.h"
#include "common/sha256.h"

namespace {

Guarded<std::string> own_id;

}  // namespace

std::string InstallationIdOf(const std::string& machine, const std::string& address) {
  if (machine.empty() || address.ends_with(":0")) return "";
  const auto hash = Sha256(machine + '\0' + address);
  std::string letters;
  for (std::size_t i = 0; i < 16; ++i) letters += static_cast<char>('a' + hash[i] % 26);
  return letters;
}

std::string InstallationId() {
  return own_id.With([](std::string& id) { return id; });
}

void SetInstallationId(const std::string& address) {
  std::string machine;
  std::getline(std::ifstream("/etc/machine-id"), machine);
  // The file may be missing, or contain "uninitialized". A container has no ID, but keeps its name at a restart.
  if (machine.size() != 32) machine = HostName();
  own_id.With([&](std::string& id) { id = InstallationIdOf(machine, address); });
}
