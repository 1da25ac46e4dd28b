// Lists what is wrong with the data itself.
#include <algorithm>

#include "exporters/postgres-ha/verdict/diagnosis.h"

namespace {

// A damaged page counts again only when it is read again.
constexpr double kChecksumFailureHoldsSeconds = 86400;

}  // namespace

const Cause& CauseOf(MissingData::Kind kind) {
  switch (kind) {
    case MissingData::Kind::kNewCluster:
      return cause::kNewCluster;
    case MissingData::Kind::kOlderCopy:
      return cause::kOlderCopy;
    case MissingData::Kind::kUpgradeRunning:
      return cause::kUpgradeRunning;
    case MissingData::Kind::kUpgradeEmpty:
      return cause::kUpgradeEmpty;
    case MissingData::Kind::kUpgradeUnproven:
      return cause::kUpgradeUnproven;
    case MissingData::Kind::kCollapsed:
      break;
  }
  return cause::kCollapsed;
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
  Causes of_data;
  if (const auto& missing = cluster.missing_data)
    of_data.push_back({&CauseOf(missing->kind), missing->member, *missing});
  const auto rejection = std::ranges::find_if(causes, [&](const Diagnosis& found) {
    return found.cause == cause::Of(Answer::kDenied) && found.who == cluster.postgres.last_holder();
  });
  if (rejection != causes.end() && cluster.state.up != true) {
    if (cluster.lost_login == LostLogin::Suspicion::kPossible) rejection->cause = &cause::kRoleMayBeGone;
    if (cluster.lost_login == LostLogin::Suspicion::kLikely) {
      of_data.push_back({&cause::kRoleGone, rejection->who, rejection->detail});
      causes.erase(rejection);
    }
  }
  // The advice on the data must come before any on the standbys, which may have its last copy.
  const auto after_outages = std::ranges::find_if(
      causes, [](const Diagnosis& found) { return found.ToFound().fault().level != FaultLevel::kOutage; });
  causes.insert(after_outages, of_data.begin(), of_data.end());
  return causes;
}
