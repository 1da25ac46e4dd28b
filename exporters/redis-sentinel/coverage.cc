// What --check-config=connect suggests for a deployment, and which of its sites and servers do not match.
#include "common/app/configuration.h"
#include "exporters/redis-sentinel/config.h"
#include "exporters/redis-sentinel/groups.h"
#include "exporters/redis-sentinel/verdict/deployment.h"
#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"
#include "exporters/redis-sentinel/verdict/diagnosis/snapshot.h"

namespace {

// A route needs its master in `masters`. That list then has to name all of them, or the others would be dropped.
std::vector<std::string> RouteLines(const DeploymentConfig& options, const DeploymentSnapshot& snapshot) {
  std::vector<std::string> masters(options.masters.begin(), options.masters.end());
  std::vector<std::string> lines;
  if (masters.empty()) {
    for (auto& [name, set] : snapshot.sets) masters.push_back(name);
    if (masters.empty()) return {};
    lines.push_back("masters: " + QuotedList(masters));
  }
  lines.push_back(masters.size() == 1
                      ? R"(routes: {rw: "PROXY-HOST:6379"})"
                      : R"(master_routes: [{rw: "PROXY-HOST:6379", master: )" + Quoted(masters.front()) + "}]");
  return lines;
}

bool HasUncheckedReplica(const DeploymentSnapshot& snapshot) {
  for (auto& [master, set] : snapshot.sets) {
    for (const std::string& name : set.node_names) {
      const Info* info = set.nodes.Answer(name);
      if (info == nullptr || info->role != Role::kReplica) continue;
      const NodeSettings* settings = set.nodes.all.at(name).settings.At(set.nodes.now.at);
      if (settings == nullptr || settings->rights.state == SentinelRights::kUnchecked) return true;
    }
  }
  return false;
}

}  // namespace

std::vector<CoverageGap> CoverageGapsOf(const Deployment& deployment, const DeploymentConfig& options) {
  const DeploymentSnapshot snapshot = deployment.Snapshot(Now::Read());
  const CoverageGap::Entry entry{"deployments", options.name};
  std::vector<CoverageGap> gaps;
  // These keys do not fit a drop-in's server that is a Sentinel.
  if (options.drop_in_server && !deployment.options().standalone()) return gaps;
  if (!options.standalone() && options.routes.empty())
    gaps.push_back({"If clients connect through a proxy or a Kubernetes Service, its failure is not noticed.",
                    RouteLines(options, snapshot), entry});
  if (!options.redis_nodes) return gaps;
  if (options.persistence.empty())
    gaps.push_back(
        {"Nothing pages if a node stops saving its data or is flushed. Write none for a cache (SENTINEL_PERSISTENCE).",
         {"persistence: any"},
         entry});
  if (!options.application)
    gaps.push_back(
        {"A failure of only the application's own login may go unnoticed (SENTINEL_APPLICATION_USER, "
         "SENTINEL_APPLICATION_PASSWORD).",
         {R"(application: {user: APP_USER, password: "${APP_PASSWORD}"})"},
         entry});
  if (!options.standalone() && !IsDefaultUser(options.node) && HasUncheckedReplica(snapshot))
    gaps.push_back({.why = "Forecasts only assume that the Sentinels of " + options.name +
                           " may promote a replica. With Redis 7 or later, run on each node:",
                    .commands = {"ACL SETUSER " + options.node.user + " +client|list +acl|dryrun"}});
  if (!options.read_settings && !IsDefaultUser(options.node)) {
    gaps.push_back({.why = "Forecasts need the settings of " + options.name +
                           ". These rights also reveal its passwords. Run on each Redis node:",
                    .commands = {"ACL SETUSER " + options.node.user + " +config|get +acl|list +command|list"}});
    gaps.push_back({"Forecasts need the nodes' settings (SENTINEL_READ_SETTINGS). Grant the rights above first.",
                    {"read_settings: true"},
                    entry});
  }
  return gaps;
}

std::vector<Unmatched> UnmatchedSitesOf(const Deployment& deployment) {
  const std::vector<Site>& sites = deployment.options().sites;
  if (sites.empty()) return {};
  const DeploymentSnapshot snapshot = deployment.Snapshot(Now::Read());
  std::set<std::string> servers;
  for (auto& [master, set] : snapshot.sets) {
    for (const std::string& node : MemberNodes(set)) servers.insert(node);
    servers.insert(set.expected_sentinels.begin(), set.expected_sentinels.end());
  }
  if (servers.empty()) return {};
  std::vector<Unmatched> unmatched;
  std::set<std::string> occupied;
  for (const std::string& server : servers) {
    const std::string host = ParseHostPort(server).value_or(HostPort{"localhost"}).host;  // Or it is a Unix socket.
    const std::string site = SiteOfServer(sites, server);
    occupied.insert(site);
    if (site.empty())
      unmatched.push_back(
          {Unmatched::kServerWithoutSite, MachineOf(host),
           "The Redis server at " + host +
               " belongs to no site. Add its network under sites, or give its machine a site under machines."});
  }
  for (const Site& site : sites)
    if (!occupied.contains(site.name))
      unmatched.push_back(
          {Unmatched::kSiteWithoutServer, site.name,
           "Site " + site.name +
               " has no Redis node or Sentinel. Its networks must contain the addresses that they announce."});
  return unmatched;
}
