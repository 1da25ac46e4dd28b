// A peer and a resolver that are far away.
#include <gtest/gtest.h>

#include "common/app/peers.h"
#include "tests/common/distant_loopback.h"
#include "tests/common/name_server.h"
#include "tests/support/peer.h"

namespace distance_test {

using namespace std::chrono_literals;

Target OnlyTargetOf(const std::string& text, Peers& peers) {
  Exporter exporter{};
  exporter.load = [](Fields& config, const std::vector<Group>&) {
    CHECK_THAT(config.Finish().ok());
    return std::vector<Group>();
  };
  Fields config = Fields::FromText("c.yml", text);
  return std::move(peers.Load(exporter, config, {}).value().at(0).targets().at(0));
}

Next Poll(const Target& target) { return target.collector->Look(Deadline::In(target.look_deadline)); }

// The test's link loses nothing, so the second response takes as long as a few retransmissions would.
DISTANT_TEST(DistantPeer, HasTimeForRetransmissions, 300ms) {
  Peer server([delay = 0ms](const Socket& s) mutable {
    ReadRequest(s);
    Deadline::In(std::exchange(delay, 2600ms)).Sleep();
    Send(s, "HTTP/1.1 401 X\r\nContent-Length: 0\r\n\r\n", Deadline::In(20s));
  });
  Peers peers;
  const Target peer =
      OnlyTargetOf("peers: {urls: ['" + kDistantAddress + ":" + std::to_string(server.port()) + "']}", peers);
  for (int i = 0; i < 2; ++i) CHECK_THAT(absl::IsPermissionDenied(Poll(peer).status));
}

// Names that do not exist are not cached, so each round takes as long as the first.
DISTANT_TEST(DistantResolver, CompletesARoundOfTheMachinesNames, 300ms) {
  NameServer resolver;
  resolver.mode = NameServer::Mode::kNoSuchName;
  std::ofstream("/etc/resolv.conf") << "nameserver " << kDistantAddress << "\nsearch .\n";
  std::string machines = "machines:\n";
  for (const std::string name : {"a", "b", "c", "d", "e", "f", "g", "h"})
    machines += "  - {name: " + name + ".example}\n";
  Peers peers;
  const Target names = OnlyTargetOf(machines, peers);
  const auto waits_for_next_round = [&] { return Poll(names).at > Clock::now() + 30s; };
  CHECK_THAT(waits_for_next_round() || waits_for_next_round());
}

}  // namespace distance_test
