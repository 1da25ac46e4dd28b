// The WireGuard state file may contain any text. The parsed values must be in range.
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <string>

#include "exporters/site-probe/eyes/host_eyes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
  auto state = ParseWireguard(std::string(reinterpret_cast<const char*>(data), size));
  if (!state.ok()) return 0;
  for (auto& [key, peer] : state->peers)
    for (double number : {peer.handshake_unix_seconds, peer.received_bytes, peer.sent_bytes,
                          static_cast<double>(peer.keepalive_seconds)})
      if (!std::isfinite(number) || number < 0) std::abort();
  return 0;
}
