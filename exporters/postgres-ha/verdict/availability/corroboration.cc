#include "exporters/postgres-ha/verdict/availability/corroboration.h"

#include "exporters/postgres-ha/verdict/members/members.h"

namespace {

// The longest that a failure waits for the other paths, however slow they are.
constexpr Duration kMaxHold = std::chrono::seconds(2);
// A path that has not been tested for this long belonged to a former member. The longest poll interval is an hour.
constexpr Duration kForgetPathAfter = std::chrono::hours(3);

// Returns the poll of an open session, or null. Only those are frequent enough to wait for, and a new session can fail
// for reasons that affect no open one.
const SqlLook* OpenSessionPoll(const Evidence& evidence) {
  const auto* route = std::get_if<RouteLook>(&evidence.seen);
  return route != nullptr && !route->fresh ? &route->landed : std::get_if<SqlLook>(&evidence.seen);
}

std::string PathError(const SqlLook& failed) {
  if (failed.answer == Answer::kRefused) return "connection refused";
  if (IsTimeout(failed.answer)) return "no response in time";
  return failed.error.empty() ? "unreachable" : failed.error;
}

// Returns what `working` observed, as if the path of `failed` had observed it.
Evidence Substitute(const Evidence& failed, const Evidence& working) {
  SqlLook look = *OpenSessionPoll(working);
  look.direct_path_error = PathError(std::get<SqlLook>(failed.seen));
  return {{failed.eye, working.begin, working.end}, failed.member, std::move(look)};
}

}  // namespace

std::vector<Evidence> Corroborator::Add(Evidence evidence) {
  const Instant now = evidence.end;
  held_.push_back(Record(std::move(evidence)));
  std::vector<Evidence> ready;
  while (!held_.empty()) {
    Held& oldest = held_.front();
    const Corroboration corroboration = Corroborate(oldest);
    if (corroboration == Corroboration::kPending) break;
    if (corroboration == Corroboration::kServerUp) {
      Path& path = paths_.at(oldest.evidence.eye);
      path.excused_failure = std::move(oldest.evidence);
    } else {
      Release(std::move(oldest), ready);
    }
    held_.pop_front();
  }
  if (held_.empty()) std::erase_if(paths_, [&](auto& item) { return now - item.second.last_end > kForgetPathAfter; });
  return ready;
}

Corroborator::Held Corroborator::Record(Evidence evidence) {
  Held held{std::move(evidence), false, {}, {}};
  const Evidence& e = held.evidence;
  const SqlLook* look = OpenSessionPoll(e);
  if (look == nullptr) return held;
  const PollOutcome outcome = MetBy(look->answer);
  const bool responded = look->answer == Answer::kAnswered;
  held.reached_server = ServerOf(*look);
  // A rejection of the exporter and a local error say nothing about the path.
  held.tests_path = responded ? !held.reached_server.empty() : !IsInconclusive(look->answer);
  if (!held.tests_path) return held;

  Path& path = paths_[e.eye];
  if (responded && !(path.up && path.server == held.reached_server)) path.up_since = e.begin;
  path.up = responded;
  path.last_begin = e.begin;
  path.last_end = e.end;
  if (responded) path.server = held.reached_server;
  // "Starting up" is a response and proves that the server is down. A port that fails is down for its clients.
  const bool may_be_path = std::holds_alternative<SqlLook>(e.seen) && outcome != PollOutcome::kRefusingWork;
  if (!responded && may_be_path) held.missed_server = path.server;
  return held;
}

// The server was up if another path reached it before the failure and again after it began, without a break.
Corroborator::Corroboration Corroborator::Corroborate(const Held& held) const {
  if (held.missed_server.empty()) return Corroboration::kNone;
  const Evidence& failure = held.evidence;
  const Instant now = held_.back().evidence.end;
  bool pending = false;
  for (auto& [eye, path] : paths_) {
    if (!path.up || path.server != held.missed_server || path.up_since > failure.begin) continue;
    if (path.last_begin >= failure.begin) return Corroboration::kServerUp;
    pending = pending || (now - path.last_end < kMaxHold && now - failure.end < kMaxHold);
  }
  return pending ? Corroboration::kPending : Corroboration::kNone;
}

void Corroborator::Release(Held held, std::vector<Evidence>& ready) {
  if (held.tests_path) paths_.at(held.evidence.eye).excused_failure.reset();
  const std::size_t released = ready.size();
  ready.push_back(std::move(held.evidence));
  if (held.reached_server.empty()) return;
  for (auto& [eye, path] : paths_)
    if (path.excused_failure && path.server == held.reached_server)
      ready.push_back(Substitute(*path.excused_failure, ready[released]));
}
