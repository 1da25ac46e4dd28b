// The metrics of what Patroni reports, and of where that contradicts SQL.
#include "common/metric_table.h"
#include "exporters/postgres-ha/page/show_parts.h"

namespace {

const Metric kPatroniUp("postgres_ha_patroni_up", Type::kGauge,
                        "Whether the member's Patroni responds.", "pg_cluster", "target_site",
                        "member");
const Metric kPatroniRole("postgres_ha_patroni_role", Type::kStateSet,
                          "The member's role, according to Patroni.", "pg_cluster", "target_site", "member",
                          "role");
const Metric kLastSeen("postgres_ha_patroni_dcs_last_seen_timestamp_seconds", Type::kGauge,
                       "When the member's Patroni last reached its DCS (etcd), to the second. It is polled only while "
                       "PostgreSQL responds.",
                       "pg_cluster", "target_site", "member");
const Metric kDisagreement("postgres_ha_patroni_role_disagreement", Type::kGauge,
                           "Whether Patroni's role for the member contradicts SQL: a leader that "
                           "accepts no writes, or another member that does. Normal for seconds during "
                           "a switchover. A frozen Patroni causes it, too, so it is weaker than "
                           "ha_split_brain.",
                           "pg_cluster", "target_site", "member");
const Metric kCandidates("postgres_ha_patroni_failover_candidates", Type::kGauge,
                         "How many members Patroni could promote if the leader failed now: running, without the tag "
                         "nofailover, responding to SQL, within maximum_lag_on_failover, and synchronous if required. "
                         "While Patroni is paused, they can only be promoted manually. In a standby cluster: how many "
                         "could become standby leader. Without Patroni: how many standbys on the leader's site follow it, "
                         "if that site should have one.",
                         "pg_cluster", "target_site");

const MetricTable<PatroniMember, 3> kListedMember({"pg_cluster", "target_site", "member"}, {
    {"postgres_ha_patroni_running", Type::kGauge,
     "Whether the member's PostgreSQL is running, streaming or in archive recovery, according to Patroni.",
     [](auto& entry) { return Runs(entry).IsUnknown() ? std::nullopt : std::optional(Runs(entry).IsYes()); }},
    {"postgres_ha_patroni_pending_restart", Type::kGauge,
     "Whether the member must be restarted to apply a changed setting.", &PatroniMember::pending_restart},
});

const MetricTable<PatroniConfig, 2> kPatroniSettings({"pg_cluster", "target_site"}, {
    {"postgres_ha_patroni_ttl_seconds", Type::kGauge,
     "Patroni's ttl, or its default: how long the leader key lasts without renewal.", &PatroniConfig::ttl_seconds},
    {"postgres_ha_patroni_loop_wait_seconds", Type::kGauge,
     "Patroni's loop_wait, or its default.", &PatroniConfig::loop_wait_seconds},
    {"postgres_ha_patroni_retry_timeout_seconds", Type::kGauge,
     "Patroni's retry_timeout, or its default: how long it retries its DCS and PostgreSQL before the leader steps "
     "down.", &PatroniConfig::retry_timeout_seconds},
    {"postgres_ha_patroni_maximum_lag_on_failover_bytes", Type::kGauge,
     "Patroni's maximum_lag_on_failover, or its default: how far behind a member may be to be promoted.",
     &PatroniConfig::maximum_lag_on_failover_bytes},
    {"postgres_ha_patroni_synchronous_mode", Type::kGauge,
     "Whether Patroni's synchronous mode is on, with standbys or with a quorum.", &PatroniConfig::synchronous_mode},
    {"postgres_ha_patroni_standby_cluster", Type::kGauge,
     "Whether the site is configured as a standby cluster.", &PatroniConfig::standby_cluster},
});

const MetricTable<PatroniSite::State, 2> kPatroniState({"pg_cluster", "target_site"}, {
    {"postgres_ha_patroni_paused", Type::kGauge, "Whether automatic failover is paused.", &PatroniSite::State::paused},
    {"postgres_ha_patroni_scheduled_switchover_timestamp_seconds", Type::kGauge,
     "Time of the scheduled switchover. Absent if none is scheduled.",
     &PatroniSite::State::scheduled_switchover_unix_seconds},
});

const MetricTable<Promotion, 2> kLastPromotion({"pg_cluster", "target_site"}, {
    {"postgres_ha_patroni_promotions", Type::kGauge,
     "How many promotions led to the site's current timeline, according to Patroni's history. It falls when an older "
     "timeline takes over. Absent in a standby cluster, which has no history of its own.", &Promotion::ended_timeline},
    {"postgres_ha_patroni_history_last_promotion_timestamp_seconds", Type::kGauge,
     "When the current timeline began, according to Patroni's history.", &Promotion::unix_seconds},
});

// No history is that of the first timeline, or a standby cluster's: only the configuration tells.
void ShowHistory(const std::string& cluster, const std::string& site,
                 const std::vector<Promotion>& history, const PatroniConfig* config, Samples& out) {
  if (!history.empty()) kLastPromotion.Add(out, {cluster, site}, history.back());
  else if (config && config->standby_cluster == false) kLastPromotion.Add(out, {cluster, site}, Promotion());
}

void ShowPatroniOfSite(const std::string& cluster, const SiteSnapshot& site, Samples& out) {
  const PatroniSite& reported = site.reported;
  if (reported.state) kPatroniState.Add(out, {cluster, site.name}, *reported.state);
  if (reported.config) kPatroniSettings.Add(out, {cluster, site.name}, *reported.config);
  if (reported.history) ShowHistory(cluster, site.name, *reported.history, reported.settings(), out);
  if (site.failover_candidates) out.Add(kCandidates, {cluster, site.name}, *site.failover_candidates);
}

void ShowPatroniOfMember(const std::string& cluster, const MemberSnapshot& m, const Now& now, Samples& out) {
  const std::array<std::string_view, 3> labels = {cluster, m.id.site, m.label};
  if (m.store_contact_unix_seconds) out.Add(kLastSeen, labels, *m.store_contact_unix_seconds);
  if (const bool* alive = m.patroni.alive.At(now.at)) out.Add(kPatroniUp, labels, *alive);
  if (!Listed(m, now)) return;
  const PatroniMember& entry = *m.patroni.entry;
  out.AddState(kPatroniRole, {cluster, m.id.site, m.label, ""},
               {"leader", "standby_leader", "sync_standby", "quorum_standby", "replica"}, entry.role);
  kListedMember.Add(out, labels, entry);
  if (!m.responds || m.server.foreign) return;
  if (auto disagrees = RoleDisagrees(entry, m.Writable())) out.Add(kDisagreement, labels, *disagrees);
}

}  // namespace

void ShowPatroni(const ClusterSnapshot& cluster, Samples& out) {
  for (auto& site : cluster.sites) ShowPatroniOfSite(cluster.options.name, site, out);
  for (auto& member : cluster.members) ShowPatroniOfMember(cluster.options.name, member, cluster.now, out);
}
