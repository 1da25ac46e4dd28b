#include "exporters/postgres-ha/verdict/diagnosis/plain_standbys.h"

#include "exporters/postgres-ha/verdict/members/unlisted_standby.h"

namespace {

std::optional<Prospect> ProspectWithoutResponse(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  const MemberSnapshot* leader = cluster.leader();
  if (leader == nullptr || !leader->responds) return std::nullopt;
  // The exporter reaches the leader only through a route, so its own path to the standby is in doubt too.
  if (!leader->sql->direct_path_error.empty() || leader->sql->hides_senders) return Prospect{};
  if (leader->activity.At(cluster.now.at) == nullptr || !m.Fresh(cluster.now.at)) return std::nullopt;
  return IsInconclusive(m.sql->answer) || m.lag.is_fed_unseen ? Prospect{} : Prospect{false, &cause::kNoResponse};
}

std::optional<int> UnlistedCandidates(const ClusterSnapshot& cluster, const MemberSnapshot& leader) {
  const Activity* activity = leader.activity.At(cluster.now.at);
  if (!leader.responds || activity == nullptr || leader.sql->hides_senders || cluster.leads_elsewhere)
    return std::nullopt;
  // The operator has declared a standby, so a sender whose details are hidden is taken for it.
  if (cluster.leading_site().expected_members > 1) return static_cast<int>(activity->senders.size());
  const std::optional<int> standbys = StreamingStandbys(*activity);
  return cluster.expects_unlisted_standby || standbys > 0 ? standbys : std::nullopt;
}

}  // namespace

bool IsDisconnected(const ClusterSnapshot& cluster, const MemberSnapshot& member) {
  const Activity* activity = member.activity.At(cluster.now.at);
  return member.RespondsAsStandby() && !member.sql->archive_fed && activity != nullptr && !activity->has_receiver &&
         !member.sql->hides_receiver;
}

std::optional<Prospect> ProspectBySql(const ClusterSnapshot& cluster, const MemberSnapshot& member) {
  if (!member.responds) return ProspectWithoutResponse(cluster, member);
  if (!member.sql->in_recovery) return Prospect{false, &cause::kNoStandby};
  // No standby streams from a leader that is down.
  const bool is_down = cluster.state.up == false;
  if (!is_down && member.lag.diverged_bytes > 0) return Prospect{false, &cause::kHistoryDiverged};
  if (!is_down && IsDisconnected(cluster, member)) return Prospect{false, &cause::kNotConnected};
  if (!cluster.HasFailoverManager()) return Prospect{false, &cause::kNoManager};
  // Managers differ in whether they promote a standby that is delayed, or fed from an archive.
  const bool streams = is_down || member.HasReceiver(cluster.now.at) || IsStreamedTo(member, cluster.now.at);
  return streams && member.server.replay_delay_seconds == 0 ? Prospect{true} : Prospect{};
}

std::optional<int> CandidatesBySql(const ClusterSnapshot& cluster) {
  const MemberSnapshot* leader = cluster.leader();
  if (leader == nullptr || cluster.leading_site().expected_members == 1) return std::nullopt;
  if (cluster.members.size() == 1) return UnlistedCandidates(cluster, *leader);
  std::optional<int> count;
  for (const MemberSnapshot& m : cluster.members) {
    if (!m.prospect || m.id.site != leader->id.site || &m == leader || IsSameServer(m, *leader)) continue;
    // Only the leader can tell a standby that is down from one that the exporter cannot reach.
    const bool is_unobserved = !m.responds && !leader->responds;
    if (is_unobserved || m.prospect->promoted.IsUnknown()) return std::nullopt;
    const bool is_candidate = m.prospect->promoted.IsYes() || m.prospect->why_not == &cause::kNoManager;
    count = count.value_or(0) + (is_candidate ? 1 : 0);
  }
  return count;
}
