#include "exporters/postgres-ha/verdict/members/patroni_against_sql.h"

#include <algorithm>

namespace {

bool IsOneOf(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

bool IsSynchronous(const PatroniMember& m) { return IsOneOf(m.role, {"sync_standby", "quorum_standby"}); }

Tri IsReplica(const PatroniMember& m) {
  if (m.role == "replica" || IsSynchronous(m)) return true;
  return IsOneOf(m.role, {"leader", "standby_leader", "uninitialized"}) ? Tri(false) : Tri();
}

// Whether the site is a standby cluster: its leader tells at once, the configuration later.
bool IsStandbyCluster(const Members& members, const std::string& site, const PatroniConfig* config,
                      const Now& now) {
  const Member* newest = nullptr;
  for (auto& [id, m] : members) {
    if (id.site != site || !Listed(m, now) || !m.patroni.entry->role.ends_with("leader")) continue;
    if (!newest || m.patroni.listed_at > newest->patroni.listed_at) newest = &m;
  }
  if (newest) return newest->patroni.entry->role == "standby_leader";
  return config && config->standby_cluster.value_or(false);
}

// Whether the member answers by SQL as a standby. Absent when nothing can be said: it does not let
// us in, or nobody looks.
std::optional<bool> AnswersAsStandby(const MemberId& id, const Member& m, const Roles& roles) {
  if (roles.count(id)) return m.sql && m.sql->in_recovery;
  if (!m.sql) return std::nullopt;
  const Answer answer = m.sql->answer;  // kAnswered: too long ago, or another data set
  const PollOutcome met = MetBy(answer);
  if (answer == Answer::kAnswered || answer == Answer::kFull || answer == Answer::kBadCertificate || IsRefusal(met) ||
      met == PollOutcome::kLocalError)
    return std::nullopt;
  // An address that never led anywhere from here may be right for others, and so may one where we do not get in while the
  // leader still streams there. One that lets us in and is silent is frozen: the leader notices that a minute later.
  const bool fed = answer != Answer::kTimeout && IsStreamedTo(m, m.poll.last.end);
  if ((!m.address.reached || fed) && met != PollOutcome::kRefusingWork) return std::nullopt;
  return false;
}

Tri CloseEnough(const Member& m, const PatroniConfig& config, const WalRing& written) {
  auto reached = std::max(m.sql->received, m.sql->position);
  auto needed = written.PositionAt(m.poll.last.begin);
  if (!reached || !needed || !config.maximum_lag_on_failover_bytes) return Tri();
  return *needed - *reached <= *config.maximum_lag_on_failover_bytes;
}

Prospect Unless(Tri is_so, const Cause& why_not) { return {is_so, is_so.IsNo() ? &why_not : nullptr}; }

Prospect OfListed(const Members& members, const MemberId& id, const Roles& roles, const PatroniConfig* config,
                  const WalRing& written, bool standby_cluster) {
  const Member& m = members.at(id);
  const Tri replica = IsReplica(*m.patroni.entry), runs = Runs(*m.patroni.entry);
  if (replica.IsNo()) return {false, &cause::kNoReplica};
  if (runs.IsNo()) return {false, &cause::kNotRunning};
  if (m.patroni.entry->nofailover) return {false, &cause::kNoFailoverTag};
  if (m.patroni.watchdog_failed) return {false, &cause::kNoWatchdog};
  if (!Both(replica, runs).IsYes()) return {};
  // In its store it lives on until its entry expires. Who is listed for longer lives, and only we do not reach his Patroni.
  const Duration ttl = FromSeconds((config ? config->ttl_seconds : std::nullopt).value_or(PatroniConfig::kDefaultTtlSeconds));
  const auto silent = m.patroni.silent_since;
  if (silent && *silent <= m.patroni.listed_at && m.patroni.listed_at - *silent <= ttl) return {};
  const Tri answers(AnswersAsStandby(id, m, roles));
  if (answers.IsYes() && HasLowerLimits(members, m)) return {false, &cause::kLowerLimits};
  if (answers.IsYes() && m.writes.trouble) return {false, m.writes.trouble};
  if (!answers.IsYes() || standby_cluster) return Unless(answers, roles.count(id) ? cause::kNoStandby : cause::kNoResponse);
  if (!config || !config->synchronous_mode) return {};
  if (*config->synchronous_mode && !IsSynchronous(*m.patroni.entry)) return {false, &cause::kNotSynchronous};
  return Unless(CloseEnough(m, *config, written), cause::kTooFarBehind);
}

}  // namespace

bool HasLowerLimits(const Members& members, const Member& standby) {
  const Member* leader = nullptr;  // also one that is gone
  for (auto& [id, m] : members)
    if (m.writes.last_writable && (!leader || m.writes.last_writable->end > leader->writes.last_writable->end)) leader = &m;
  return leader && !LowerLimits(standby, *leader).empty();
}

Tri Runs(const PatroniMember& m) {
  if (IsOneOf(m.state, {"running", "streaming", "in archive recovery"})) return true;
  const bool stands = IsOneOf(m.state, {"stopped", "stopping", "stop failed", "starting", "start failed", "restarting", "crashed",
                                        "creating replica", "initializing new cluster", "initdb failed", "running custom bootstrap script",
                                        "custom bootstrap failed", "starting after custom bootstrap"}) ||
                      m.state.starts_with("restart failed");
  return stands ? Tri(false) : Tri();
}

Tri Leads(const PatroniMember& m) {
  if (m.role == "leader") return true;
  return IsReplica(m).IsUnknown() ? Tri() : Tri(false);
}

bool Listed(const Member& member, const Now& now) {
  return member.patroni.entry && now.at - member.patroni.listed_at < kPatroniFresh;
}

std::optional<int> FailoverCandidates(const Members& members, const Roles& roles,
                                      const std::string& site, const PatroniConfig* config,
                                      const WalRing& written, const Now& now) {
  bool standby_cluster = IsStandbyCluster(members, site, config, now);
  int list = 0;  // a Patroni that spans several sites lists the members of all
  for (auto& [id, m] : members)
    if (id.site == site) list = std::max(list, m.patroni.list);
  int count = 0;
  for (auto& [id, m] : members) {
    if ((id.site != site && (list == 0 || m.patroni.list != list)) || !Listed(m, now)) continue;
    const Tri promoted = OfListed(members, id, roles, config, written, standby_cluster).promoted;
    if (promoted.IsUnknown()) return std::nullopt;
    count += promoted.IsYes();
  }
  return count;
}

Prospect ProspectBy(const Members& members, const Roles& roles, const MemberId& id, const PatroniConfig* config,
                    const WalRing& written, const Now& now) {
  auto member = members.find(id);
  if (member == members.end()) return {};
  // Its own Patroni may be gone with it.
  if (!Listed(member->second, now))
    return AnswersAsStandby(id, member->second, roles) == false ? Prospect{false, roles.count(id) ? &cause::kNoStandby : &cause::kNoResponse} : Prospect();
  return OfListed(members, id, roles, config, written, IsStandbyCluster(members, id.site, config, now));
}

std::optional<bool> RoleDisagrees(const PatroniMember& said, bool writable) {
  const Tri leads = Leads(said);
  if (!Runs(said).IsYes() || leads.IsUnknown()) return std::nullopt;
  return leads.IsYes() ? !writable : writable;
}
