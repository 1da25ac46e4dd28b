#include "exporters/postgres-ha/eyes/client_eyes.h"

#include <cmath>
#include <map>
#include <set>
#include <sstream>

namespace {

constexpr Statement kActivitySummary = {
    "activity",
    "select count(*) filter (where backend_type = 'client backend') >= current_setting('max_connections')::int"
    "   - current_setting('superuser_reserved_connections')::int"
    "   - coalesce(current_setting('reserved_connections', true)::int, 0),"
    " (select pid from pg_catalog.pg_stat_get_wal_receiver()) is not null,"
    // PostgreSQL 19 calls the wait for a pin BufferCleanup. The other events of its type Buffer are brief page locks.
    " bool_or(backend_type = 'startup' and (wait_event_type = 'Lock'"
    "   or wait_event in ('BufferPin', 'BufferCleanup') or wait_event like 'RecoveryConflict%')),"
    " count(distinct usesysid) filter (where backend_type = 'client backend') > 1,"
    // A logical subscriber has a database, and pg_receivewal replays nothing. Without pg_monitor, the state is null.
    " (select string_agg(concat_ws(' ', coalesce(w.flush_lsn - '0/0'::pg_lsn, -1),"
    "     coalesce(w.replay_lsn - '0/0'::pg_lsn, -1), s.application_name), chr(10))"
    "   from pg_catalog.pg_stat_get_wal_senders() w, pg_catalog.pg_stat_get_activity(w.pid) s"
    "   where s.pid = w.pid and s.datid is null and (w.state is null or w.replay_lsn is not null)),"
    // A text that is hidden or not tracked is empty, or a note in angle brackets.
    " bool_or(backend_xmin is not null and usesysid is not null and datid is not null"
    "   and pid <> pg_catalog.pg_backend_pid() and query ~* 'database|^<|^$')"
    " from pg_catalog.pg_stat_get_activity(null)"};

// Returns one row for each waiting session and each session that blocks it. pg_blocking_pids() briefly stops the
// server's lock manager, so it is called only for the 32 sessions that have waited longest. They include the head of
// every long queue. Applications wait for advisory locks on purpose, and so does CREATE INDEX CONCURRENTLY for a
// virtualxid.
constexpr Statement kLockWaits = {
    "lock_waits",
    "with sessions as (select pid, backend_type, application_name, state, xact_start, state_change, wait_event_type,"
    "   wait_event from pg_catalog.pg_stat_get_activity(null)),"
    " waiters as (select pid, count(*) over () as total from sessions"
    "   where wait_event_type = 'Lock' and wait_event not in ('advisory', 'virtualxid', 'extend')"
    "   order by state_change limit 32)"
    " select w.pid, w.total, blocker, coalesce(nullif(b.application_name, ''), b.backend_type), b.state,"
    " extract(epoch from b.xact_start), extract(epoch from clock_timestamp() - b.xact_start)"
    " from waiters as w cross join unnest(pg_catalog.pg_blocking_pids(w.pid)) as blocker"
    " left join sessions as b on b.pid = blocker order by b.xact_start nulls first limit 2000"};
enum LockColumn {
  kWaiter,
  kAllWaiters,
  kBlocker,
  kBlockerName,
  kBlockerState,
  kBlockerStart,
  kBlockerAge,
  kLockColumns
};

// A superuser is exempt from connection limits.
constexpr Statement kLoginBarriers = {
    "login_barriers",
    "with sessions as (select usesysid, datid from pg_catalog.pg_stat_get_activity(null)"
    "   where backend_type = 'client backend')"
    " select 'role ' || rolname, not rolcanlogin, rolvaliduntil < now() from pg_catalog.pg_roles"
    "   join (select usesysid, count(*) as used from sessions group by 1) as s on usesysid = oid"
    "   where rolname <> current_user"
    "   and (not rolcanlogin or rolvaliduntil < now() or (not rolsuper and rolconnlimit between 0 and used))"
    " union all select 'database ' || datname, not datallowconn, false from pg_catalog.pg_database"
    "   join (select datid, count(*) as used from sessions group by 1) as s on datid = oid"
    "   where not datallowconn or datconnlimit between 0 and used"
    " order by 1 limit 10"};

using WaitersOf = std::map<long long, std::set<long long>>;  // By the pid of the blocker.

std::size_t CountBehind(long long head, const WaitersOf& waiters_of) {
  std::set<long long> behind;
  for (std::vector<long long> open = {head}; !open.empty();) {
    const auto direct = waiters_of.find(open.back());
    open.pop_back();
    if (direct == waiters_of.end()) continue;
    for (long long waiter : direct->second)
      if (behind.insert(waiter).second) open.push_back(waiter);
  }
  return behind.size();
}

// The head of a queue is a blocker that does not wait itself. Of equal heads, the oldest transaction comes first.
std::optional<LockQueue> LongestQueue(const std::vector<Row>& rows) {
  WaitersOf waiters_of;
  std::set<long long> waiters;
  for (auto& row : rows) {
    const long long waiter = ToInteger(row[kWaiter]).value_or(0);
    waiters.insert(waiter);
    waiters_of[ToInteger(row[kBlocker]).value_or(0)].insert(waiter);
  }
  std::optional<LockQueue> longest;
  std::set<long long> heads;
  for (auto& row : rows) {
    const long long pid = ToInteger(row[kBlocker]).value_or(0);
    if (waiters.contains(pid) || !heads.insert(pid).second) continue;
    // The sessions beyond the sample are assumed to be divided as those within it.
    const double sampled_share =
        static_cast<double>(CountBehind(pid, waiters_of)) / static_cast<double>(waiters.size());
    const int waiting = static_cast<int>(std::lround(sampled_share * ToNumber(row[kAllWaiters]).value_or(0)));
    if (longest && longest->waiting >= waiting) continue;
    longest = LockQueue{.waiting = waiting,
                        .pid = pid,
                        .application = row[kBlockerName].value_or(""),
                        .state = pid == 0 ? "prepared" : row[kBlockerState].value_or("active"),
                        .transaction_start = row[kBlockerStart].value_or(""),
                        .transaction_seconds = ToNumber(row[kBlockerAge])};
  }
  return longest;
}

std::vector<WalSender> ParseSenders(const std::string& text) {
  const auto known = [](long long position) { return position < 0 ? std::nullopt : std::optional(position); };
  std::vector<WalSender> senders;
  std::istringstream lines(text);
  for (long long flushed = 0, replayed = 0; lines >> flushed >> replayed;) {
    std::string name;
    std::getline(lines.ignore(), name);
    senders.push_back({name, known(flushed), known(replayed)});
  }
  return senders;
}

bool HasColumns(const absl::StatusOr<Rows>& answer, std::size_t columns) {
  return answer.ok() && (answer->rows.empty() || answer->rows[0].size() == columns);
}

}  // namespace

std::vector<Statement> ActivityStatements() { return {kActivitySummary, kLockWaits}; }

std::optional<Activity> ReadActivity(std::span<const absl::StatusOr<Rows>> answers) {
  if (!HasColumns(answers[0], 6) || answers[0]->rows.empty() || !HasColumns(answers[1], kLockColumns))
    return std::nullopt;
  const Row& summary = answers[0]->rows[0];
  return Activity{.lock_queue = LongestQueue(answers[1]->rows),
                  .slots_exhausted = summary[0] == "t",
                  .has_receiver = summary[1] == "t",
                  .replay_conflict = summary[2] == "t",
                  .has_other_roles = summary[3] == "t",
                  .senders = ParseSenders(summary[4].value_or("")),
                  .may_lock_database = summary[5] == "t"};
}

const Statement& LoginBarriersStatement() { return kLoginBarriers; }

std::vector<LoginBarrier> ReadLoginBarriers(const absl::StatusOr<Rows>& answer) {
  using Reason = LoginBarrier::Reason;
  if (!HasColumns(answer, 3)) return {};
  std::vector<LoginBarrier> barriers;
  for (auto& row : answer->rows) {
    const Reason reason = row[1] == "t"   ? Reason::kDisabled
                          : row[2] == "t" ? Reason::kPasswordExpired
                                          : Reason::kConnectionLimit;
    barriers.push_back({row[0].value_or(""), reason});
  }
  return barriers;
}
