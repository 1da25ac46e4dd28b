#include "exporters/site-probe/groups.h"

#include <algorithm>

#include "common/net/ca_store.h"
#include "exporters/site-probe/eyes/check_eyes.h"
#include "exporters/site-probe/eyes/host_eyes.h"
#include "exporters/site-probe/eyes/path_eye.h"
#include "exporters/site-probe/page/blackbox_series.h"
#include "exporters/site-probe/page/page.h"
#include "exporters/site-probe/verdict/verdict.h"

using namespace std::chrono_literals;

namespace {

constexpr char kGroup[] = "sites";
constexpr Duration kMargin = 200ms;

Target MakeTarget(std::string kind, std::string name, Duration look_deadline) {
  Target t;
  t.kind = std::move(kind);
  t.name = std::move(name);
  t.collects = false;
  t.look_deadline = look_deadline + kMargin;
  return t;
}

// Reads the clocks of servers that are polled anyway. Only certificates depend on the clock.
void AddClocks(const std::shared_ptr<SitesBoard>& board, const SitesOptions& all, std::vector<Target>& targets) {
  if (!std::get<HttpCheck>(all.path.what).url.starts_with("https://")) return;
  auto add = [&](const std::string& name, const CheckOptions& check) {
    targets.push_back(MakeTarget("site_clock", name, all.path.timeout));
    targets.back().shares_threads = true;
    targets.back().Make<ClockEye>(board, name, std::get<HttpCheck>(check.what), all.network);
  };
  for (auto& site : all.sites) add(site.name, AtAddress(all.path, site.addresses.front()));
  for (auto& anchor : all.anchors)
    if (std::holds_alternative<HttpCheck>(anchor.what)) add("anchor " + anchor.name, AtAddress(anchor, HostOf(anchor)));
}

Target CheckTarget(const std::shared_ptr<SitesBoard>& board, const std::string& site, const CheckOptions& check,
                   const NetworkPolicy& network, const std::shared_ptr<SharedEndpoint>& same_server = nullptr) {
  Target target = MakeTarget("site_check", site + " " + check.name, check.timeout);
  target.shares_threads = true;
  target.Make<CheckEye>(board, site, check, network, same_server);
  return target;
}

void AddSite(const std::shared_ptr<SitesBoard>& board, const SitesOptions& all, const SiteOptions& site,
             std::vector<Target>& targets) {
  std::shared_ptr<SharedEndpoint> first;
  for (auto& address : site.addresses) {
    const auto endpoint = SharedEndpointFor(AtAddress(all.path, address), all.network);
    const std::string name = site.name + " " + kPublicCheck + (first ? " " + address : "");
    targets.push_back(MakeTarget("site_check", name, all.path.timeout));
    targets.back().Make<PublicEye>(board, site.name, address, all.path.interval, endpoint);
    if (!first) first = endpoint;
  }
  first->ShareWithProviderCheck();
  for (auto& check : site.checks)
    if (check.name != kPublicCheck)
      targets.push_back(
          CheckTarget(board, site.name, check, all.network, check.name == kProviderCheck ? first : nullptr));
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
    Target target = CheckTarget(board, kNoSite, check, all.network);
    // The placeholder for the site is only needed if a site's check already has this name.
    const bool is_taken = std::ranges::any_of(targets, [&](const Target& other) { return other.name == check.name; });
    if (!is_taken) target.name = check.name;
    targets.push_back(std::move(target));
  }
  for (auto& resolver : all.resolvers) {
    targets.push_back(MakeTarget("site_path", resolver.name, all.longest_path()));
    targets.back().Make<PathEye>(board, resolver.name, resolver.server, resolver.role == ResolverRole::kClients,
                                 all.path, all.Addresses(), all.network);
  }
  AddClocks(board, all, targets);
  for (auto& anchor : all.anchors) {
    targets.push_back(MakeTarget("site_anchor", anchor.name, anchor.timeout));
    targets.back().Make<AnchorEye>(board, anchor, all.network);
  }
  if (!all.wireguard.file.empty()) {
    targets.push_back(MakeTarget("site_wireguard", all.wireguard.file, 1s));
    targets.back().Make<WireguardEye>(board, all.wireguard.file);
  }
  return targets;
}

// Serves the latest result of a check, so a scrape causes no request to the checked server.
class CheckProber : public Prober {
 public:
  CheckProber(std::shared_ptr<SitesBoard> board, std::string site, CheckOptions check)
      : board_(std::move(board)), site_(std::move(site)), check_(std::move(check)) {}

  absl::Status Probe(const Deadline&, ProbePage& out) override {
    const CheckSnapshot latest =
        board_->With([&](const Sites& sites) { return sites.SnapshotOfCheck(site_, check_.name, Clock::now()); });
    ExportAsBlackbox(check_, latest, out);
    return absl::OkStatus();
  }

 private:
  const std::shared_ptr<SitesBoard> board_;
  const std::string site_;
  const CheckOptions check_;
};

std::vector<ProbeTarget> ProbesOf(const std::shared_ptr<SitesBoard>& board) {
  const SitesOptions all = board->With([](const Sites& sites) { return sites.options(); });
  std::vector<ProbeTarget> probes;
  const auto add = [&](const std::string& name, const std::string& site, const CheckOptions& check) {
    probes.push_back({name, {{"target_site", site}, {"check", check.name}}});
    probes.back().Make<CheckProber>(board, site, check);
  };
  for (auto& site : all.sites)
    for (auto& check : site.checks) add(site.name + "/" + check.name, site.name, check);
  for (auto& check : all.checks) add(check.name, kNoSite, check);
  return probes;
}

Renderer<Sites> SitesRenderer() {
  return {[](const Sites& sites, const Now& now, Samples& out) { ExportMetrics(sites.Snapshot(now), out); },
          [](const Sites& sites, const Now& now) { return std::vector{StatusReport(sites.Snapshot(now))}; },
          [](const Sites& sites, const Now& now) { return Events(sites.Snapshot(now)); }};
}

}  // namespace

absl::StatusOr<std::vector<Group>> LoadSites(Fields& config, const std::vector<Group>& running) {
  auto options = ReadSites(config);
  if (!options.ok()) return options.status();
  for (auto& site : options->sites) PreloadCas(site.checks);
  PreloadCas(options->checks);
  auto board = RunningBoard<SitesBoard>(running, kGroup);
  if (board)
    board->With([&](Sites& sites) { sites.Configure(*std::move(options)); });
  else
    board = std::make_shared<SitesBoard>(Sites(*std::move(options)), SitesRenderer());
  return std::vector<Group>{{kGroup, board, [board] { return TargetsOf(board); }, [board] { return ProbesOf(board); }}};
}
