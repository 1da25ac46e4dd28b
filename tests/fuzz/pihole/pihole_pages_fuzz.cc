#include "exporters/pihole/groups.h"
#include "tests/exporters/pihole/replay.h"
#include "tests/fuzz/pages.h"

namespace {

using namespace std::chrono_literals;

// The bytes at the end of the input that make no whole change select one of these. Evidence about anything that it
// lacks is like that of an eye which a reload has removed.
const std::string kThree = R"(
objectives: {drift: 10s}
piholes:
  - {name: a, dns: 10.0.0.1, api: {url: "http://10.0.0.1"}}
  - {name: b, dns: 10.0.0.2, api: {url: "http://10.0.0.2"}, upstreams: [10.0.0.1, 10.0.0.8]}
  - {name: c, dns: 10.0.0.3, upstreams: [10.0.0.8]}
)";
const std::string kConfigurations[] = {kThree, kThree + "routes: {vip: 10.0.0.53}",
                                       "piholes: [{name: a, dns: pi.lan, api: {url: 'http://pi.lan'}}]"};

// What a Pi-hole or a route responds over DNS.
struct Resolver {
  void Change(Changes& changes) {
    for (auto& [probe, outcome] : outcomes) changes.VaryUpTo(outcome, ProbeOutcome::kLocalError);
    changes.Vary(outcomes, {Each(ProbeOutcome::kPassed), Each(ProbeOutcome::kTimeout), Each(ProbeOutcome::kBlocked),
                            Each(ProbeOutcome::kConnectionRefused), Each(ProbeOutcome::kLocalError)});
    changes.Vary(upstreams, {{}, {"10.0.0.8#53"}, {"10.0.0.2#53"}, {"127.0.0.1#5335", "10.0.0.1#53", "10.0.0.8#53"}});
    for (bool* flag : {&polled, &reachable, &late, &refuses_us, &upstream_resolves}) changes.Vary(*flag);
  }

  void Poll(FuzzedExporter<PiholesBoard>& exporter, double at) const {
    if (!polled) return;
    PiholeEvidence evidence = reachable ? Dns(at, name, outcomes) : Unsent(at, name);
    DnsLook& look = std::get<DnsLook>(evidence.seen);
    for (ProbeSeen& probe : look.probes) {
      probe.late = late;
      probe.refuses_us = refuses_us;
    }
    auto& counters = look.chaos.emplace().upstreams.emplace();
    const auto sent = static_cast<long long>(10 * at);
    for (auto& upstream : upstreams) counters.push_back({upstream, sent, upstream_resolves ? 0 : sent});
    exporter.Post(std::move(evidence));
    exporter.Post({{"upstream " + name, At(at), At(at)}, name, UpstreamLook{{"10.0.0.8", 53}, upstream_resolves}});
  }

  std::string name;
  Outcomes outcomes = Each(ProbeOutcome::kPassed);
  std::vector<std::string> upstreams = {"10.0.0.8#53"};
  bool polled = true;
  bool reachable = true;
  bool late = false;
  bool refuses_us = false;
  bool upstream_resolves = true;
};

// What a Pi-hole's API reports.
struct WebServer {
  void Change(Changes& changes) {
    changes.VaryUpTo(state, ApiState::kDisabled);
    changes.VaryUpTo(blocking, Blocking::kUnknown);
    changes.Vary(summary.gravity_domains, {9000, 10, 0, std::nullopt});
    changes.Vary(settings["dns.listeningMode"], {"LOCAL", "ALL", "SINGLE", ""});
    changes.Vary(settings["dns.rateLimit.count"], {"1000", "0", "10", "x"});
    changes.Vary(settings["dns.revServers"], {"[]", R"(["true,10.0.0.0/24,10.0.0.254,lan"])", R"(["true,", 1])"});
    changes.Vary(settings["misc.dnsmasq_lines"], {"[]", R"(["address=/lan/10.0.0.9", "cname="])", "{"});
    changes.Vary(entries, {{{"lists", {"ads"}}, {"dns_hosts", {"10.0.0.9 nas"}}}, {{"dns_hosts", {}}}, {}});
    changes.Vary(list_status, {"updated", "unknown"});
    using enum FtlWarning::Kind;
    changes.Vary(warning, {std::nullopt, kRateLimit, kIgnoredNetwork, kTooManyQueries, kLowSpace});
    for (bool* flag : {&summary.gravity_failed, &client.is_router, &client.refused, &default_group_on})
      changes.Vary(*flag);
  }

  void Poll(FuzzedExporter<PiholesBoard>& exporter, double at) const {
    if (state != ApiState::kOk) return exporter.Post(Api(at, name, state));
    MessagesAnswer messages;
    if (warning) messages.warnings = {{*warning, client.address, kOrigin + at, 30}};
    ApiSnapshot api;
    api.blocking = PartAt(at, BlockingAnswer{blocking, {}}, 15s);
    api.summary = PartAt(at, summary, 15s);
    api.settings = PartAt(at, settings, 5min);
    api.config = PartAt(at, FingerprintsOf(entries), 5min);
    api.lists = PartAt(at, std::vector{ListAnswer{"block", true, list_status, {}}}, 1min);
    api.messages = PartAt(at, messages, 1min);
    api.limited = PartAt(at, std::vector{client}, 15s);
    api.default_group = PartAt(at, default_group_on, 5min);
    api.paths["/api/lists"] = PartAt(at, !summary.gravity_failed, 1min);
    exporter.Post(ApiWith(at, name, api));
    exporter.Post({{"seat " + name, At(at), At(at)}, name, SeatLook{"http://10.0.0.1", "sid"}});
  }

  std::string name;
  ApiState state = ApiState::kOk;
  Blocking blocking = Blocking::kEnabled;
  QuerySummary summary = {};
  PiholeSettings settings = {};
  ItemTexts entries = {{"lists", {"ads"}}, {"dns_hosts", {}}};
  std::string list_status = "updated";
  std::optional<FtlWarning::Kind> warning = {};
  LimitedClient client = {"10.0.0.254", true, true};
  bool default_group_on = true;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
  FuzzedExporter<PiholesBoard> exporter(LoadPiholes, kConfigurations[size % 3]);
  std::vector<Resolver> resolvers = {{"a"}, {"b"}, {"c"}, {"vip"}};
  std::vector<WebServer> web_servers = {{"a"}, {"b"}};
  std::string holder = "a";
  bool has_duplicate = false;
  double at = 0;
  for (Changes changes(data, size); changes.Next(); exporter.EndStep(changes)) {
    for (Resolver& resolver : resolvers) resolver.Change(changes);
    for (WebServer& server : web_servers) server.Change(changes);
    changes.Vary(holder, {"a", "b", "c", ""});
    changes.Vary(has_duplicate);
    IdentityLook identity;
    identity.same.emplace_back(holder, "vip");
    if (has_duplicate) identity.same.emplace_back("a", "c");
    for (int i = 0; i < kPollsPerChange; ++i) {
      at += changes.interval_seconds();
      for (const Resolver& resolver : resolvers) resolver.Poll(exporter, at);
      for (const WebServer& server : web_servers) server.Poll(exporter, at);
      exporter.Post({{"identity", At(at), At(at)}, "", identity});
    }
  }
  return 0;
}
