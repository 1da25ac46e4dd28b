// How the verdict on a data set shows itself on the page.
#include "common/metric_table.h"
#include "common/verdict/failed_machines.h"
#include "common/verdict/present_causes.h"
#include "common/forecast/without.h"
#include "exporters/postgres-ha/forecast/forecast.h"
#include "exporters/postgres-ha/page/page.h"
#include "exporters/postgres-ha/page/show_parts.h"
#include "exporters/postgres-ha/verdict/diagnosis/diagnosis.h"
#include "exporters/postgres-ha/verdict/diagnosis/tickets.h"

namespace {

const Metric kUp("postgres_ha_member_up", Type::kGauge,
                 "Whether the member responds to SQL in time.", "pg_cluster",
                 "target_site", "member");
const Metric kState("postgres_ha_member_state", Type::kStateSet,
                    "The state of the member, according to SQL: primary accepts writes, read_only is a primary with "
                    "default_transaction_read_only on, standby replicates. The other states give the reason why it "
                    "does not respond.",
                    "pg_cluster", "target_site", "member", "state");
const Metric kStateSeconds("postgres_ha_member_state_seconds_total", Type::kCounter,
                           "Time the member spent in each state.", "pg_cluster", "target_site",
                           "member", "state");
const Metric kWritable("postgres_ha_member_writable", Type::kGauge,
                       "Whether the member accepts writes.", "pg_cluster", "target_site",
                       "member");
const Metric kRefusal("postgres_ha_writes_refused", Type::kStateSet,
                      "Why a leader accepts no writes: default_transaction_read_only is on (read_only), commits wait "
                      "for a synchronous standby (synchronous_standby), no transaction IDs are left before they wrap "
                      "around (transaction_ids), it cannot write a file (disk_full), commits hang or fail (commits), or "
                      "new connections hang or fail (new_sessions). All are 0 while it accepts writes.",
                      "pg_cluster", "target_site", "member", "reason");
const Metric kInfo("postgres_ha_member_info", Type::kInfo,
                   "Version, system identifier and address of the member.", "pg_cluster",
                   "target_site", "member", "server_version", "system_identifier", "host", "port");
const Metric kForeign("postgres_ha_member_foreign", Type::kGauge,
                      "Whether the member belongs to another cluster (another system identifier). It "
                      "is then ignored.",
                      "pg_cluster", "target_site", "member");
const Metric kPosition("postgres_ha_member_wal_position_bytes", Type::kGauge,
                       "WAL written (on a primary), received and replayed (on a standby).",
                       "pg_cluster", "target_site", "member", "stage");
const Metric kWritableMembers("postgres_ha_writable_members", Type::kGauge,
                              "How many members accept writes now, on all sites.", "pg_cluster");
const Metric kCondition("postgres_ha_condition", Type::kGauge,
                        "The value of a ticket whose condition holds, or -1 if the exporter finds the subject healthy.",
                        "condition", "pg_cluster", "target_site", "member", "application", "haproxy", "proxy", "server",
                        "collector", "target");

const MetricTable<SqlLook, 3> kPolledServer({"pg_cluster", "target_site", "member"}, {
    {"postgres_ha_member_start_timestamp_seconds", Type::kGauge,
     "When the member's postmaster started.", &SqlLook::start_unix_seconds},
    {"postgres_ha_member_timeline", Type::kGauge,
     "The timeline that the member writes or receives.", &SqlLook::timeline},
    {"postgres_ha_clock_offset_seconds", Type::kGauge,
     "The member's clock minus the exporter's, from the fastest of the last polls. It is off by half of that poll's "
     "duration at most.", &SqlLook::clock_offset_seconds},
    {"postgres_ha_member_replayed_timestamp_seconds", Type::kGauge,
     "Commit time of the last replayed transaction.",
     [](auto& look) { return look.in_recovery ? look.replayed_unix_seconds : std::nullopt; }},
});

const MetricTable<ClusterSnapshot, 1> kDataSet({"pg_cluster"}, {
    {"postgres_ha_leader_elsewhere", Type::kGauge,
     "Whether all members follow a leader that is not in the configuration. Then nothing is known about writes.",
     &ClusterSnapshot::leads_elsewhere},
    {"postgres_ha_member_forget_after_seconds", Type::kGauge,
     "How long a member that is neither listed nor reachable remains visible.",
     [](auto& cluster) { return Seconds(cluster.options.forget_after); }},
});

bool AcceptsWrites(const MemberSnapshot& m) { return m.responds && !m.sql.value().in_recovery && m.refusal == nullptr; }

void ShowMember(const std::string& cluster, const MemberSnapshot& m, const Now& now, Samples& out) {
  const std::string &site = m.id.site, &label = m.label;
  for (auto state : kMemberStates)
    out.Add(kStateSeconds, {cluster, site, label, state}, CountOf(m.poll.state_seconds, std::string(state)));
  if (!m.Fresh(now.at)) return;
  const SqlLook& look = m.sql.value();
  if (look.answer != Answer::kLocalError)
    out.Add(kUp, {cluster, site, label}, look.answer == Answer::kAnswered);
  out.AddState(kState, {cluster, site, label, ""}, kMemberStates, StateOf(look));
  if (look.answer == Answer::kRefused) out.Add(kWritable, {cluster, site, label}, 0);
  if (look.answer != Answer::kAnswered) return;
  out.Add(kWritable, {cluster, site, label}, AcceptsWrites(m));
  if (!look.in_recovery) {
    std::vector<std::string_view> reasons;
    for (auto* refusal : cause::kWriteRefusals) reasons.push_back(refusal->name);
    out.AddState(kRefusal, {cluster, site, label, ""}, reasons, m.refusal ? m.refusal->name : "");
  }
  out.Add(kForeign, {cluster, site, label}, m.server.foreign);
  std::string version = std::to_string(look.version / 10000) + "." + std::to_string(look.version % 10000);
  out.Add(kInfo,
          {cluster, site, label, version, look.system_identifier, m.address.host, std::to_string(m.address.port)}, 1);
  kPolledServer.Add(out, {cluster, site, label}, look);
  auto position = [&](std::string_view stage, std::optional<long long> bytes) {
    if (bytes) out.Add(kPosition, {cluster, site, label, stage}, static_cast<double>(*bytes));
  };
  position(look.in_recovery ? "replay" : "write", look.position);
  if (look.in_recovery) position("receive", look.received);
}

// A cause that is absent only for lack of evidence has not ended.
void NoteMissingEvidence(const ClusterSnapshot& cluster, Samples& out) {
  const std::string& scope = cluster.options.name;
  for (auto& m : cluster.members) {
    if (!m.responds && !m.retired) NoteUnobserved({.scope = scope, .who = m.label}, out);
    if (m.id == cluster.last_leader && m.health.At(cluster.now.at) == nullptr)
      NoteUnobserved({.scope = scope, .alert = std::string(cause::kArchivingFails.alert)}, out);
  }
  if (std::ranges::none_of(cluster.sites, [](auto& site) { return !site.store.unseen.empty() && !site.store.quorum; })) return;
  for (const Cause* of_store : {&cause::kEtcdWithoutMajority, &cause::kEtcdStuck})
    NoteUnobserved({.scope = scope, .alert = std::string(of_store->alert)}, out);
}

void ShowTickets(const Tickets& tickets, Samples& out) {
  std::vector<Found> found;
  for (const Diagnosis& each : tickets.causes) found.push_back(each.ToFound());
  for (const Diagnosis& each : tickets.tentative) found.push_back(each.ToFound());
  ShowConditions(kCondition, {}, found, tickets.checked, out);
}

}  // namespace

void ShowMetrics(const ClusterSnapshot& cluster, Samples& out) {
  const DataSetOptions& options = cluster.options;
  const Now& now = cluster.now;
  std::vector<std::string> holders;
  double writable = 0;
  for (auto& member : cluster.members) {
    holders.push_back(member.label);
    writable += AcceptsWrites(member) && member.IsDistinct();
    ShowSiteOfHolder(cluster.postgres.options(), member.label, member.id.site, out);
    ShowMember(options.name, member, now, out);
  }
  cluster.postgres.Show(now, holders, out);
  for (auto& found : CausesOf(cluster)) ShowCauses("postgres", options.name, {Quoting(found)}, out);
  NoteMissingEvidence(cluster, out);
  ShowTickets(TicketsOf(cluster), out);
  if (cluster.postgres.Known(now)) out.Add(kWritableMembers, {options.name}, writable);
  kDataSet.Add(out, {options.name}, cluster);
  ShowLag(cluster, out);
  ShowFailovers(cluster, out);
  ShowRoutes(options, cluster.routes, holders, now, out);
  ShowPatroni(cluster, out);
  ShowHaproxies(options.name, cluster.haproxies, now, out);
  for (auto& site : cluster.sites) ShowEtcd(options.name, site.name, site.own_etcd, out);
  ShowCanaries(cluster, out);
  ShowClients(cluster, out);
  ShowDifferences("postgres", options.name, ComparisonsOf(cluster), out);
  ShowFailedMachines("postgres", options.name, FailedMachinesOf(cluster), out);
  ShowForecasts(ForecastsOf(cluster), out);
  ShowObjectives(cluster, out);
}
