// The failures of the basic set: a DNS server that hangs, and one that has stopped.
#include <signal.h>

#include "tests/exporters/pihole/lab/states.h"

namespace states_lab_test {

TEST_F(PiholeStatesLab, StoppedAndHungHaveTheirNamesAndNothingStaleRemains) {
  FakePihole fake(R"({"password": "secret"})");
  PiholeProgram program("piholes:\n" + EntryOf("pi", fake) + kPaces);
  Started(program);
  fake.Freeze();
  program.Await(20 * kSlower, "hung", [](const Page& p) { return Is(p, "pi", "hung"); });
  // Three intervals after its last answer what the API told is gone.
  program.Await(20 * kSlower, "no details", [](const Page& p) {
    return !p.Has("pihole_queries") && !p.Has("pihole_gravity_domains") && p.Is("pihole_dns_up", {}, 0);
  });
  fake.Thaw();
  program.Await(20 * kSlower, "well again", [](const Page& p) { return Is(p, "pi", "ok"); });
  fake.Stop();
  Page page = program.Await(20 * kSlower, "stopped", [](const Page& p) {
    return Is(p, "pi", "stopped") && ServiceUp(p, "all") == "0";  // An outage needs several failed polls.
  });
  EXPECT_TRUE(page.Is("pihole_filtering", {}, 0));
  fake.Start();
  program.Await(20 * kSlower, "started", [](const Page& p) { return Is(p, "pi", "ok"); });
}

// A real DNS server without an API: the probes alone.
TEST_F(PiholeStatesLab, WatchesARealServerByDnsAlone) {
  FakePihole placeholder;  // lends its port once it is gone
  const int port = placeholder.dns_port();
  placeholder.Stop();
  const std::vector<std::string> dnsmasq = {"/usr/sbin/dnsmasq",
                                            "--conf-file=/dev/null",
                                            "--keep-in-foreground",
                                            "--no-resolv",
                                            "--no-hosts",
                                            "--no-daemon",
                                            "--bind-interfaces",
                                            "--listen-address=127.0.0.1",
                                            "--pid-file=",
                                            "--user=root",
                                            "--port=" + std::to_string(port),
                                            "--host-record=google.com,192.0.2.1",
                                            "--host-record=pi.hole,127.0.0.1",
                                            "--address=/doubleclick.net/0.0.0.0",
                                            "--address=/doubleclick.net/::",
                                            "--local=/com/"};
  auto server = std::make_unique<Process>(dnsmasq);
  PiholeProgram program("piholes:\n  - {name: pi, dns: \"127.0.0.1:" + std::to_string(port) + "\"}\n" + kPaces);
  Page page = program.Await(15 * kSlower, "dnsmasq is well",
                            [](const Page& p) { return Is(p, "pi", "ok") && p.Has("pihole_dns_cache_hits_total"); });
  EXPECT_TRUE(page.Is("pihole_api_state", {{"pihole", "pi"}, {"state", "disabled"}}, 1));
  EXPECT_FALSE(page.Has("pihole_api_up"));
  server->Signal(SIGSTOP);
  program.Await(15 * kSlower, "frozen", [](const Page& p) { return Is(p, "pi", "dns_dead"); });
  server->Signal(SIGCONT);
  program.Await(15 * kSlower, "thawed", [](const Page& p) { return Is(p, "pi", "ok"); });
  server->Signal(SIGKILL);
  program.Await(15 * kSlower, "killed", [](const Page& p) { return Is(p, "pi", "stopped"); });
}

}  // namespace states_lab_test
