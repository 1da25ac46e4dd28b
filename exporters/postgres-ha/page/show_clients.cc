// The metrics of clients that wait or fail: lock queues, PgBouncer's pools, and the application's identity.
#include "common/metric_table.h"
#include "exporters/postgres-ha/page/show_parts.h"

namespace {

const Metric kClientsBlocked("postgres_ha_clients_blocked_seconds", Type::kGauge,
                             "For how much of the last three minutes clients have waited without progress, or failed, "
                             "for one reason. ha_cause_info names it. It is 0 below objectives.client_wait, and from "
                             "15 s after the end.",
                             "pg_cluster");

const Metric kQueuedSessions("postgres_ha_lock_queue_sessions", Type::kGauge,
                             "Sessions in the longest queue behind one transaction, if that queue has stood for "
                             "objectives.client_wait. Advisory locks do not count. Above 32 it is an estimate.",
                             "pg_cluster", "target_site", "member");
const MetricTable<StandingQueue, 5> kLockBlocker(
    {"pg_cluster", "target_site", "member", "application", "state"},
    {{"postgres_ha_lock_blocker_pid", Type::kGauge,
      "The process at the head of that queue, or 0 for a prepared transaction.", &StandingQueue::pid},
     {"postgres_ha_lock_blocker_transaction_seconds", Type::kGauge,
      "The age of the transaction at the head of that queue.", &StandingQueue::transaction_seconds},
     {"postgres_ha_lock_queue_seconds", Type::kGauge, "How long sessions have waited for that transaction.",
      &StandingQueue::seconds}});

const Metric kPoolerUp("postgres_ha_pgbouncer_up", Type::kGauge, "Whether the exporter can read PgBouncer's pools.",
                       "pg_cluster", "pgbouncer");
const MetricTable<PoolerLook::Pool, 4> kWaitingPool(
    {"pg_cluster", "pgbouncer", "database", "user"},
    {{"postgres_ha_pgbouncer_waiting_clients", Type::kGauge,
      "Clients that wait for a server connection. Only the 20 pools with the longest waits have a series, and no pool "
      "without a waiting client.",
      &PoolerLook::Pool::waiting},
     {"postgres_ha_pgbouncer_longest_wait_seconds", Type::kGauge, "How long the first of these clients has waited.",
      &PoolerLook::Pool::longest_wait_seconds}});

const Metric kSequenceUsed("postgres_ha_sequence_used_ratio", Type::kGauge,
                           "The largest share of its values that a sequence in the application's database has used. "
                           "The type of its column may be the limit.",
                           "pg_cluster", "sequence");

const MetricTable<ClientsStatus, 1> kApplicationCheck(
    {"pg_cluster"},
    {{"postgres_ha_application_up", Type::kGauge,
      "Whether the last check with the application's role, database and statement succeeded. Absent while the cluster "
      "or its write port is down.",
      [](auto& clients) { return CauseOf(clients.application.value()) == nullptr; }},
     {"postgres_ha_application_check_duration_seconds", Type::kGauge, "How long that check took, including the login.",
      &ClientsStatus::application_seconds}});

}  // namespace

void ShowClients(const ClusterSnapshot& cluster, Samples& out) {
  const std::string& name = cluster.options.name;
  const ClientsStatus& clients = cluster.clients;
  if (cluster.client_outages) cluster.client_outages->Show(cluster.now, {}, out);
  double blocked_seconds = 0;
  for (auto& blockage : clients.blockages) blocked_seconds = std::max(blocked_seconds, blockage.seconds);
  if (cluster.state.up == true) out.Add(kClientsBlocked, {name}, blocked_seconds);
  for (auto& m : cluster.members) {
    if (const auto found = clients.lock_queues.find(m.id); found != clients.lock_queues.end()) {
      const StandingQueue& queue = found->second;
      out.Add(kQueuedSessions, {name, m.id.site, m.label}, queue.waiting);
      kLockBlocker.Add(out, {name, m.id.site, m.label, queue.application, queue.state}, queue);
    }
  }
  for (auto& pooler : clients.poolers) {
    out.Add(kPoolerUp, {name, pooler.address}, !pooler.error);
    for (auto& pool : pooler.waiting_pools)
      kWaitingPool.Add(out, {name, pooler.address, pool.database, pool.user}, pool);
  }
  if (!clients.application) return;
  kApplicationCheck.Add(out, {name}, clients);
  if (auto& sequence = clients.application->sequence) out.Add(kSequenceUsed, {name, sequence->name}, sequence->ratio);
}
