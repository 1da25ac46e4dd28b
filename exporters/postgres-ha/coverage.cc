// What --check-config=connect suggests for a cluster, and which of its sites have no member.
#include <algorithm>

#include "common/app/configuration.h"
#include "common/endpoint/url.h"
#include "common/text/strings.h"
#include "exporters/postgres-ha/groups.h"
#include "exporters/postgres-ha/verdict/diagnosis/snapshot.h"

namespace {

// The voters of etcd that no site lists, under any address.
std::vector<std::string> UnlistedVoters(const EtcdHealth& store) {
  std::map<std::string, std::string> voters;
  for (const EtcdLook& look : store.looks) voters.insert(look.voter_urls.begin(), look.voter_urls.end());
  for (const EtcdLook& look : store.looks) voters.erase(look.member_id);
  std::vector<std::string> urls;
  for (auto& [id, url] : voters)
    if (std::count(store.all.begin(), store.all.end(), HostPortOf(url)) == 0) urls.push_back(url);
  std::sort(urls.begin(), urls.end());
  return urls;
}

void AddStoreGaps(const SiteSnapshot& site, const CoverageGap::Entry& entry, std::vector<CoverageGap>& gaps) {
  // Several sites may share one store, which needs only one suggestion.
  if (site.store_servers || (!site.cluster_sites.empty() && site.cluster_sites.front() != site.name)) return;
  if (site.store.all.empty() && !site.patroni.empty())
    gaps.push_back(
        {"Forecasts need Patroni's store. For another one than etcd, set store_servers; on Kubernetes, to [].",
         {R"(etcd: {endpoints: ["http://ETCD-HOST:2379"]})"},
         entry});
  if (std::ranges::any_of(site.store.looks, &EtcdLook::hides_status))
    gaps.push_back({.why = "etcd shows its leader, size and alarms only to the role root. Health and forecasts do not "
                           "need them. To export them all the same, run:",
                    .commands = {"etcdctl user grant-role " + site.etcd.http.user + " root"}});
  const std::vector<std::string> unlisted = UnlistedVoters(site.store);
  if (unlisted.empty()) return;
  std::vector<std::string> endpoints = site.etcd.endpoints;
  endpoints.insert(endpoints.end(), unlisted.begin(), unlisted.end());
  gaps.push_back({"Forecasts need every member of etcd, each in the entry of its site.",
                  {"etcd:", "  endpoints: " + QuotedList(endpoints)},
                  entry});
}

void AddClientGaps(const DataSetOptions& options, const CoverageGap::Entry& entry, std::vector<CoverageGap>& gaps) {
  if (std::all_of(options.sites.begin(), options.sites.end(), [](auto& site) { return site.routes.empty(); }))
    gaps.push_back({"If clients connect through a proxy or a shared address, its failure is not noticed.",
                    {R"(routes: {rw: "PROXY-HOST:5432"})"},
                    entry});
  if (!options.application)
    gaps.push_back({"A failure of only the application's role, database or pool may go unnoticed.",
                    {R"(application: {user: APP_USER, password: "${APP_PASSWORD}", database: APP_DATABASE})"},
                    entry});
}

void AddReadPortsWithoutServer(const ClusterSnapshot& cluster, std::vector<CoverageGap>& gaps) {
  for (auto& session : cluster.routes.sessions) {
    if (!session.lacks_replica) continue;
    std::string why = "The read port of site " + session.site +
                      " closes each connection, and that site has no replica. To serve reads from its leader, "
                      "also after a promotion, ";
    if (!cluster.site(session.site).read_only_accepts_primary) why += "set routes.ro_accepts_primary and ";
    why += "replace HAProxy's check /replica with:";
    gaps.push_back({.why = why, .commands = {"option httpchk GET /read-only"}});
  }
}

void AddMissingRights(const ClusterSnapshot& cluster, std::vector<CoverageGap>& gaps) {
  const MemberSnapshot* leader = cluster.leader();
  if (leader == nullptr) return;
  const std::string& user = cluster.site(leader->id.site).connection.user;
  const std::string role = user.empty() ? "EXPORTER_ROLE" : QuoteIdentifier(user);
  const std::string to_role = " TO " + role + ";";
  const std::string where = " Run as a superuser on " + leader->label + ", in the exporter's database:";
  if (const ServerHealth* health = leader->health.At(cluster.now.at); health != nullptr && health->lacks_pg_monitor)
    gaps.push_back({.why = "The sessions and the replication of " + cluster.options.name +
                           " are hidden, unless the exporter's role inherits pg_monitor." + where,
                    .commands = {"GRANT pg_monitor" + to_role}});
  if (std::ranges::any_of(cluster.members, [](auto& member) { return member.canary.disk_untested; }))
    gaps.push_back({.why = "A full disk is not noticed in " + cluster.options.name + "." + where,
                    .commands = {"ALTER ROLE " + role + " SET temp_file_limit = '64MB';"}});
  if (cluster.members.size() > 1 && leader->canary.properties && !leader->canary.properties->has_access_rules)
    gaps.push_back({.why = "Forecasts cannot compare the pg_hba.conf files of " + cluster.options.name + "." + where,
                    .commands = {"GRANT SELECT ON pg_hba_file_rules" + to_role,
                                 "GRANT EXECUTE ON FUNCTION pg_hba_file_rules()" + to_role}});
}

}  // namespace

std::vector<CoverageGap> CoverageGapsOf(const DataSet& data_set) {
  const ClusterSnapshot cluster = data_set.Snapshot(Now::Read());
  std::vector<CoverageGap> gaps;
  for (const SiteSnapshot& site : cluster.sites) {
    const CoverageGap::Entry entry{"clusters", cluster.options.name, cluster.sites.size() > 1 ? site.name : ""};
    AddStoreGaps(site, entry, gaps);
    if (site.patroni.empty() && site.members.size() > 1 && !site.failover_time)
      gaps.push_back({"Manual failover is assumed. If a failover manager such as repmgr runs, set its time.",
                      {"failover_time: 60s"},
                      entry});
    const bool fails_over = cluster.HasFailoverManager() && !cluster.IsSingleServer();
    if (fails_over && !site.routes.empty() && site.haproxies.empty() && !site.route_hosts)
      gaps.push_back(
          {"Forecasts need to know whether the routes follow a new leader. Without HAProxy, set routes.hosts.",
           {R"(haproxy: [{url: "http://HAPROXY-HOST:7000/;csv"}])"},
           entry});
    if (&site == &cluster.sites.front()) AddClientGaps(cluster.options, entry, gaps);
  }
  if (cluster.options.anchors.empty())
    gaps.push_back(
        {"A failure of the exporter's own network counts as an outage. Name a TCP port that always responds.",
         {R"(anchors: ["ROUTER-HOST:53"])"}});
  AddReadPortsWithoutServer(cluster, gaps);
  AddMissingRights(cluster, gaps);
  return gaps;
}

std::vector<Unmatched> SitesWithoutMember(const DataSet& data_set) {
  if (data_set.options().sites.size() == 1) return {};
  const ClusterSnapshot cluster = data_set.Snapshot(Now::Read());
  std::vector<Unmatched> unmatched;
  for (const SiteSnapshot& site : cluster.sites)
    if (const Cause* cause = site.unmonitored)
      unmatched.push_back({Unmatched::kSiteWithoutServer, site.name,
                           "Site " + site.name + " of " + cluster.options.name + ": " + std::string(cause->is) + ". " +
                               std::string(cause->do_now)});
  return unmatched;
}
