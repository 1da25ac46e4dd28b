// Lists what is wrong with the data itself.
#include <algorithm>
#include <span>

#include "exporters/postgres-ha/verdict/diagnosis/diagnosis.h"

namespace {

// A damaged page counts again only when it is read again.
constexpr double kChecksumFailureHoldsSeconds = 86400;
// An alert's summary quotes each cause.
constexpr std::size_t kMostListedDatabases = 3;

const Cause& CauseOfCluster(const MissingData& missing) {
  switch (missing.kind) {
    case MissingData::Kind::kOlderCopy:
      return missing.is_successor ? cause::kOlderSuccessor : cause::kOlderCopy;
    case MissingData::Kind::kArriving:
      return missing.is_upgrade || missing.is_recent ? cause::kArriving : cause::kRestoreUnproven;
    case MissingData::Kind::kEmpty:
      return missing.is_upgrade ? cause::kUpgradeEmpty : cause::kNewCluster;
    case MissingData::Kind::kUnproven:
      return cause::kRestoreUnproven;
    case MissingData::Kind::kRestored:
      break;
  }
  return cause::kRestored;
}

const Cause& CauseOfDatabase(const LostDatabase& lost) {
  if (!lost.present) return cause::kDatabaseGone;
  if (lost.present->tables == 0) return cause::kTablesGone;
  return HasCollapsed(*lost.present, lost.usual) ? cause::kCollapsed : cause::kHalved;
}

}  // namespace

Causes OfMissingData(const DataStatus& data) {
  Causes causes;
  if (data.cluster) causes.push_back({&CauseOfCluster(*data.cluster), data.cluster->member, *data.cluster});
  for (const LostDatabase& lost :
       std::span(data.databases).first(std::min(data.databases.size(), kMostListedDatabases)))
    causes.push_back({.cause = &CauseOfDatabase(lost),
                      .who = lost.name.empty() ? "" : "database " + lost.name,
                      .detail = lost,
                      .judged_as = lost.pages() ? nullptr : &cause::kRestoreUnproven});
  if (data.databases.size() > kMostListedDatabases) {
    const auto latest = std::ranges::max(data.databases, {}, &LostDatabase::since_unix_seconds);
    causes.push_back({.cause = &cause::kMoreDatabasesLost,
                      .detail = std::to_string(data.databases.size()) + " in all; " +
                                AcceptanceAdvice("accept_data_loss", latest.since_unix_seconds) + "; " +
                                latest.transient_advice,
                      .judged_as = causes.back().judged_as});
  }
  return causes;
}

Causes OfUnwatchedData(const DataStatus& data) {
  Causes causes;
  for (auto& [name, error] : data.uncounted) causes.push_back({&cause::kRowsUncounted, "database " + name, error});
  // An overloaded server may fail for each of a thousand databases.
  if (data.unmeasured.contains("") || data.unmeasured.size() > kMostListedDatabases) {
    causes.push_back({&cause::kSizeUnmeasured, "several databases", data.unmeasured.begin()->second});
    return causes;
  }
  for (auto& [name, error] : data.unmeasured) causes.push_back({&cause::kSizeUnmeasured, "database " + name, error});
  return causes;
}

Causes OfDamagedPages(const ClusterSnapshot& cluster, const MemberSnapshot& m, const ServerHealth& health) {
  if (!health.checksum_failure_unix_seconds) return {};
  const double failed = *health.checksum_failure_unix_seconds - m.sql->clock_offset_seconds.value_or(0);
  const double new_since =
      std::max(cluster.watched_since_unix_seconds, cluster.now.unix_seconds - kChecksumFailureHoldsSeconds);
  if (failed < new_since) return {};
  return {{&cause::kChecksumFailures, m.label}};
}

Causes WithMissingData(const ClusterSnapshot& cluster, Causes causes) {
  const auto is_rejection = [](const Diagnosis& found) { return found.cause == cause::Of(Answer::kDenied); };
  if (cluster.data.lacks_own_database) std::erase_if(causes, is_rejection);
  for (Diagnosis& found : causes)
    if (is_rejection(found) && cluster.login_has_worked && cluster.state.up != true &&
        found.who == cluster.postgres.last_holder())
      found.cause = &cause::kLoginLost;
  const Causes of_data = OfMissingData(cluster.data);
  // The advice on the data must come before any on the standbys, which may have its last copy.
  const auto after_outages = std::ranges::find_if(
      causes, [](const Diagnosis& found) { return found.ToFound().fault().level != FaultLevel::kOutage; });
  causes.insert(after_outages, of_data.begin(), of_data.end());
  if (cluster.data.has_lost_writes) causes.push_back({&cause::kWritesLost});
  if (cluster.data.is_acceptance_ahead) causes.push_back({&cause::kAcceptanceAhead});
  return causes;
}
