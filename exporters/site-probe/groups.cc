#include "exporters/site-probe/groups.h"

#include <algorithm>

#include "common/net/ca_store.h"
#include "common/scrape/wiring.h"
#include "exporters/site-probe/eyes/check_eyes.h"
#include "exporters/site-probe/eyes/host_eyes.h"
#include "exporters/site-probe/eyes/shared_endpoint.h"
#include "exporters/site-probe/footprint.h"
#include "exporters/site-probe/page/page.h"
#include "exporters/site-probe/page/show_targets.h"
#include "exporters/site-probe/probe/check_index.h"
#include "exporters/site-probe/probe/prober.h"
#include "exporters/site-probe/verdict/verdict.h"

using namespace std::chrono_literals;

namespace {

constexpr char kGroup[] = "sites";
constexpr Duration kMargin = 200ms;

constexpr TargetKind kPublicTarget{"site_check"};
constexpr TargetKind kCheckTarget{.label = "site_check", .shares_threads = true};
constexpr TargetKind kClockTarget{.label = "site_clock", .shares_threads = true};
constexpr TargetKind kPathTarget{"site_path"};
constexpr TargetKind kAnchorTarget{"site_anchor"};
constexpr TargetKind kWireguardTarget{"site_wireguard"};

// A poll may try a second address.
Duration CheckDeadline(const CheckOptions& check) { return 2 * check.timeout + ReserveForDistance(check) + kMargin; }

void AddCheck(const std::shared_ptr<SitesBoard>& board, const std::string& name, const std::string& site,
              const CheckOptions& check, const NetworkPolicy& network,
              const std::shared_ptr<SharedEndpoint>& site_endpoint, std::vector<Target>& targets) {
  const auto failure = board->With([&](const Sites& sites) { return sites.OpenFailureOf(site, check.name); });
  AddTarget(targets, kCheckTarget, name, CheckDeadline(check))
      .Make<CheckEye>(board, site, check, network, site_endpoint, failure);
}

// Reads the clocks of servers that are polled anyway. Only certificates depend on the clock.
void AddClocks(const std::shared_ptr<SitesBoard>& board, const SitesOptions& all, std::vector<Target>& targets) {
  if (!std::get<HttpCheck>(all.path.what).url.starts_with("https://")) return;
  auto add = [&](const std::string& name, const CheckOptions& check) {
    AddTarget(targets, kClockTarget, name, all.path.timeout + kMargin)
        .Make<ClockEye>(board, name, std::get<HttpCheck>(check.what), all.network);
  };
  for (auto& site : all.sites) add(site.name, AtAddress(all.path, site.addresses.front()));
  for (auto& anchor : all.anchors)
    if (std::holds_alternative<HttpCheck>(anchor.what)) add("anchor " + anchor.name, AtAddress(anchor, HostOf(anchor)));
}

void AddSite(const std::shared_ptr<SitesBoard>& board, const SitesOptions& all, const SiteOptions& site,
             std::vector<Target>& targets) {
  std::shared_ptr<SharedEndpoint> first;
  for (auto& address : site.addresses) {
    const auto endpoint = SharedEndpointFor(AtAddress(all.path, address), all.network);
    const std::string name = site.name + " " + kPublicCheck + (first ? " " + address : "");
    AddTarget(targets, kPublicTarget, name, all.path.timeout + ReserveForDistance(all.path) + kMargin)
        .Make<PublicEye>(board, site.name, address, all.path.interval, endpoint);
    if (!first) first = endpoint;
  }
  first->ShareWithProviderCheck();
  for (auto& check : site.checks)
    if (check.name != kPublicCheck)
      AddCheck(board, site.name + " " + check.name, site.name, check, all.network, first, targets);
}

// On a small machine, reading the system's CAs takes so long that a check's first attempt would time out. The attempts
// report a file that cannot be read.
void PreloadCas(const std::vector<CheckOptions>& checks) {
  for (auto& check : checks)
    if (auto* http = std::get_if<HttpCheck>(&check.what); http != nullptr && http->url.starts_with("https:"))
      CaStore(http->tls.ca_file).IgnoreError();
}

std::vector<Target> TargetsOf(const std::shared_ptr<SitesBoard>& board) {
  const SitesOptions all = board->With([](const Sites& sites) { return sites.options(); });
  std::vector<Target> targets;
  for (auto& site : all.sites) AddSite(board, all, site, targets);
  for (auto& check : all.checks) {
    // The placeholder for the site is only needed if a site's check already has this name.
    const bool is_taken = std::ranges::any_of(targets, [&](const Target& other) { return other.name == check.name; });
    const std::string no_site = kNoSite;
    AddCheck(board, is_taken ? no_site + " " + check.name : check.name, no_site, check, all.network, nullptr, targets);
  }
  for (auto& resolver : all.resolvers) {
    AddTarget(targets, kPathTarget, resolver.name, all.longest_path() + ReserveForDistance(all.path) + kMargin)
        .Make<PathEye>(board, resolver.name, resolver.server, resolver.role == ResolverRole::kClients, all.path,
                       all.Addresses(), all.network);
  }
  AddClocks(board, all, targets);
  for (auto& anchor : all.anchors) {
    AddTarget(targets, kAnchorTarget, anchor.name, anchor.timeout + ReserveForDistance(anchor) + kMargin)
        .Make<AnchorEye>(board, anchor, all.network);
  }
  if (!all.wireguard.file.empty()) {
    AddTarget(targets, kWireguardTarget, all.wireguard.file, 1s + kMargin)
        .Make<WireguardEye>(board, all.wireguard.file);
  }
  return targets;
}

std::vector<ProbeTarget> ProbesOf(const std::shared_ptr<SitesBoard>& board) {
  const SitesOptions all = board->With([](const Sites& sites) { return sites.options(); });
  std::vector<ProbeTarget> probes;
  const auto index = std::make_shared<CheckIndex>();
  const auto add = [&](const std::string& name, const std::string& site, const CheckOptions& check) {
    probes.push_back({name, {{"target_site", site}, {"check", LabelOfCheck(site, check.name)}}});
    std::ranges::copy(check.labels, std::back_inserter(probes.back().labels));
    probes.back().Make<CheckProber>(board, site, check, index);
    // A built-in check requests the public URL at one site, which is not what a job with that URL means.
    if (!IsBuiltInCheck(check.name)) index->Add(name, check);
  };
  for (auto& site : all.sites)
    for (auto& check : site.checks) add(site.name + "/" + check.name, site.name, check);
  for (auto& check : all.checks) add(check.name, kNoSite, check);
  return probes;
}

std::vector<CoverageGap> CoverageGapsOf(const Sites& sites) {
  const SitesOptions& options = sites.options();
  std::vector<CoverageGap> gaps;
  if (options.anchors.empty())
    gaps.push_back(
        {"A failure of the exporter's own network counts as an outage. Name a TCP port that always responds.",
         {R"(anchors: [{name: outside, tcp: "OUTSIDE-HOST:443"}])"}});
  if (options.sites.size() < 2) return gaps;
  if (!options.HasResolver(ResolverRole::kClients))
    gaps.push_back({"It is unknown to which site the clients' resolver sends them.",
                    {"address: RESOLVER-ADDRESS"},
                    {"resolvers", "clients-resolver"}});
  if (!options.HasResolver(ResolverRole::kAuthoritative))
    gaps.push_back({"Forecasts need each name server that holds the public record.",
                    {"address: NAME-SERVER-ADDRESS", "role: authoritative"},
                    {"resolvers", "name-server-1"}});
  for (auto& site : options.sites)
    if (site.machines.empty())
      gaps.push_back({"Forecasts need the hosts without which this site cannot serve.",
                      {"machines: [BACKEND-HOST]"},
                      {"sites", site.name}});
  return gaps;
}

// There may be thousands of checks.
std::vector<std::string> NamesOfChecks(const std::vector<CheckOptions>& checks) {
  constexpr std::size_t kMaxNames = 10;
  std::vector<std::string> names = TextsOf(checks, &CheckOptions::name);
  if (names.size() <= kMaxNames) return names;
  names.resize(kMaxNames - 1);
  names.push_back("and " + std::to_string(checks.size() - names.size()) + " more");
  return names;
}

std::vector<std::string> SummaryOf(const SitesOptions& options) {
  std::vector<std::string> lines;
  const auto resolver_of = [](auto& one) { return one.name + " at " + ToText({one.server.host, one.server.port}); };
  if (!options.sites.empty())
    lines.push_back(
        SummaryLine("public name " + options.record, {{"resolvers", TextsOf(options.resolvers, resolver_of)}}));
  for (auto& site : options.sites)
    lines.push_back(SummaryLine(
        "site " + site.name + (site.name == options.observer_site ? " (this exporter's)" : ""),
        {{"addresses", site.addresses}, {"machines", site.machines}, {"checks", NamesOfChecks(site.checks)}}));
  if (!options.checks.empty()) lines.push_back("checks: " + Join(NamesOfChecks(options.checks), ", "));
  if (!options.anchors.empty()) lines.push_back("anchors: " + Join(NamesOfChecks(options.anchors), ", "));
  if (const auto footprint = FootprintInWords(options)) lines.push_back(*footprint);
  return lines;
}

std::shared_ptr<SitesBoard> MakeBoard(const SitesOptions& options) {
  Renderer<Sites> renderer = SnapshotRenderer<Sites>(ExportMetrics, StatusReport, Events);
  renderer.metrics = [](const Sites& sites, const Now& now, Samples& out) {
    ExportMetrics(sites.Snapshot(now), out);
    ExportTargets(sites.options(), sites.resolved_names(), out);
  };
  return std::make_shared<SitesBoard>(Sites(options), std::move(renderer));
}

}  // namespace

absl::StatusOr<std::vector<Group>> LoadSites(Fields& config, const std::vector<Group>& running) {
  TargetFileState before;
  for (const Group& group : running)
    if (const auto board = std::dynamic_pointer_cast<SitesBoard>(group.judge))
      before = board->With([](const Sites& sites) { return sites.options().target_files; });
  auto options = ReadSites(config, before);
  if (!options.ok()) return options.status();
  for (auto& site : options->sites) PreloadCas(site.checks);
  PreloadCas(options->checks);
  const auto board = BoardFor(running, kGroup, *options, MakeBoard);
  Group group = GroupOf(kGroup, board, TargetsOf, ProbesOf, CoverageGapsOf);
  group.summary = SummaryOf(*options);
  return std::vector{group};
}
