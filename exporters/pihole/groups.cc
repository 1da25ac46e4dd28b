#include "exporters/pihole/groups.h"

#include "common/app/configuration.h"
#include "common/app/installation.h"
#include "common/endpoint/cidr.h"
#include "common/endpoint/host_port.h"
#include "common/endpoint/url.h"
#include "common/scrape/probe_set.h"
#include "common/scrape/wiring.h"
#include "exporters/pihole/config.h"
#include "exporters/pihole/eyes/api_eye.h"
#include "exporters/pihole/eyes/dns_eye.h"
#include "exporters/pihole/eyes/topology_eyes.h"
#include "exporters/pihole/page/page.h"
#include "exporters/pihole/probe/prober.h"

namespace {

constexpr char kGroup[] = "piholes";
constexpr Duration kUpstreamDeadline = std::chrono::seconds(2);

// Also connects the probers of each Pi-hole with its API eye. A reload may replace either, and keeps the board.
class WiredBoard : public PiholesBoard {
 public:
  using PiholesBoard::PiholesBoard;

  std::shared_ptr<PollRequests> RequestsFor(const std::string& pihole) {
    return requests_.With([&](auto& by_pihole) {
      std::shared_ptr<PollRequests> requests = by_pihole[pihole].lock();
      if (!requests) requests = std::make_shared<PollRequests>();
      by_pihole[pihole] = requests;
      return requests;
    });
  }

 private:
  Guarded<std::map<std::string, std::weak_ptr<PollRequests>>> requests_;
};

using BoardPointer = std::shared_ptr<WiredBoard>;

constexpr TargetKind kDnsTarget{"pihole_dns", "DNS"};
constexpr TargetKind kUpstreamTarget{"pihole_upstream", "DNS"};
constexpr TargetKind kRouteTarget{"pihole_route", "route"};
constexpr TargetKind kIdentityTarget{"pihole_identity", "identity"};
constexpr TargetKind kApiTarget{"pihole_api", "API"};

// A forecast needs them only if the Pi-hole has a choice. A monitored Pi-hole is polled anyway, and a loopback address
// would lead to the exporter's own machine.
void AddUpstreams(const BoardPointer& board, const PiholesOptions& all, const PiholeOptions& pihole,
                  std::vector<Target>& targets) {
  if (pihole.upstreams.size() < 2) return;
  for (auto& upstream : pihole.upstreams) {
    const bool is_monitored = std::ranges::any_of(all.piholes, [&](auto& other) { return other.dns == upstream; });
    if (is_monitored || IsLoopbackIp(upstream.host)) continue;
    const std::string name = pihole.name + "/" + ToText(HostPort{upstream.host, upstream.port});
    AddTarget(targets, kUpstreamTarget, name, kUpstreamDeadline)
        .Make<UpstreamEye>(board, pihole.name, upstream, all.probes, all.intervals.dns);
  }
}

// Without routes, this only has to notice a shared address that is listed as a Pi-hole.
void AddIdentity(const BoardPointer& board, const PiholesOptions& all, std::vector<Target>& targets) {
  IdentityEye::Addresses addresses;
  for (auto* list : {&all.piholes, &all.routes})
    for (auto& entry : *list) addresses.emplace_back(entry.name, entry.dns);
  if (addresses.size() < 2 || all.intervals.chaos == Duration::zero()) return;
  const Duration interval = all.routes.empty() ? Duration(std::chrono::minutes(10)) : kHolderInterval;
  AddTarget(targets, kIdentityTarget, "all", IdentityEye::LookDeadline(addresses)).Make<IdentityEye>(board, addresses, interval);
}

std::vector<Target> TargetsOf(const BoardPointer& board) {
  const PiholesOptions all = board->With([](const Piholes& p) { return p.options(); });
  std::vector<Target> targets;
  for (auto& pihole : all.piholes) {
    AddTarget(targets, kDnsTarget, pihole.name, DnsLookDeadline(all.probes))
        .Make<DnsEye>(board, pihole.name, pihole.dns, all.probes, all.intervals.dns, all.intervals.chaos);
    AddUpstreams(board, all, pihole, targets);
    if (pihole.api.mode == ApiMode::kOff) continue;
    AddTarget(targets, kApiTarget, pihole.name, ApiPoll::LookDeadline(pihole.api))
        .Make<ApiEye>(board, pihole.name, pihole.api, ApiIntervals(all.intervals), all.drift, board->RequestsFor(pihole.name));
  }
  for (auto& route : all.routes)
    AddTarget(targets, kRouteTarget, route.name, DnsLookDeadline(all.probes))
        .Make<DnsEye>(board, route.name, route.dns, all.probes, all.intervals.dns, Duration::zero());
  AddIdentity(board, all, targets);
  return targets;
}

// All of these series come from the API.
std::vector<ProbeTarget> ProbesOf(const BoardPointer& board) {
  std::vector<ProbeTarget> probes;
  for (auto& pihole : board->With([](const Piholes& p) { return p.options().piholes; })) {
    if (pihole.api.mode == ApiMode::kOff) continue;
    const std::shared_ptr<PollRequests> requests = board->RequestsFor(pihole.name);
    probes.push_back({pihole.name, pihole.labels});
    probes.back().Make<PiholeProber>(board, pihole.name, HostOfUrl(pihole.api.url), pihole.api.top_lists, requests);
    if (!pihole.api.drop_in) continue;
    probes.push_back({std::string(kUsualPortOnly) + pihole.name});
    probes.back().Make<PiholeProber>(board, pihole.name, pihole.name, /*shows_top_lists=*/true, requests);
  }
  return probes;
}

std::vector<CoverageGap> CoverageGapsOf(const Piholes& piholes) {
  const PiholesOptions& options = piholes.options();
  std::vector<CoverageGap> gaps;
  for (auto& pihole : options.piholes)
    if (pihole.api.url.empty())
      gaps.push_back({"Without the API, the statistics, the settings and the age of the lists are unknown.",
                      {"api: {url: " + Quoted("http://" + Bracketed(pihole.dns.host)) + R"(, password: "${PIHOLE_PASSWORD}"})"},
                      {"piholes", pihole.name}});
  if (options.piholes.size() > 1 && options.routes.empty())
    gaps.push_back({"If clients use a shared address instead of the Pi-holes' own, its failure is not noticed.",
                    {"routes: {shared: SHARED-ADDRESS}"}});
  return gaps;
}

std::vector<std::string> SummaryOf(const PiholesOptions& options) {
  std::vector<std::string> lines;
  for (auto& pihole : options.piholes)
    lines.push_back("Pi-hole " + pihole.name + ": DNS " + ToText({pihole.dns.host, pihole.dns.port}) +
                    (pihole.api.mode == ApiMode::kOff ? "" : "; API " + HostPortOf(pihole.api.url)));
  for (auto& route : options.routes)
    lines.push_back("route " + route.name + ": DNS " + ToText({route.dns.host, route.dns.port}));
  return lines;
}

BoardPointer MakeBoard(const PiholesOptions& options) {
  const std::string installation = InstallationId().empty() ? RandomLetters() : InstallationId();
  return std::make_shared<WiredBoard>(Piholes(options, installation), PiholesRenderer());
}

}  // namespace

absl::StatusOr<std::vector<Group>> LoadPiholes(Fields& config, const std::vector<Group>& running) {
  auto options = ReadPiholes(config);
  if (!options.ok()) return options.status();
  const BoardPointer board = BoardFor(running, kGroup, *options, MakeBoard);
  Group group = GroupOf(kGroup, board, TargetsOf, ProbesOf, CoverageGapsOf);
  group.summary = SummaryOf(*options);
  return std::vector{group};
}
