#pragma once
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "exporters/postgres-ha/verdict/members/members.h"

// How long the exporter's sessions may keep a smart shutdown or a pooler's PAUSE waiting.
constexpr Duration kLongestHoldUp = std::chrono::seconds(15);

// Decides when each check may log in at a server.
//
// A login is the most expensive request. A route gets more than its interval says only while it fails, and to confirm
// its recovery, whatever happens to other servers and routes. A server that is merely slow gets no more: that would add
// to the cause of the timeouts. A full server gets none from the checks that measure no outage.
class LoginPace {
 public:
  enum class Check { kCanary, kApplication, kBackend, kStatistics, kShutdown };
  struct Request {
    Check check;
    MemberId member;
    Instant last = Instant::min();  // The check's last login.
    Duration interval = {};         // The configured one. For kShutdown it is the canary's.
    bool has_failed = false;        // The canary has met a failure that any client would meet.
  };
  using Route = std::pair<std::string, RouteKind>;  // With its site.
  // What the rest of the verdict knows.
  struct Situation {
    Duration interval;                           // The configured one.
    bool has_changed = false;                    // Something failed or recovered in the last two minutes.
    std::optional<MemberId> failed_leader = {};  // Set while no member accepts writes.
  };

  void ObservePoll(const MemberId& member, const SqlLook& look, Instant end);
  void ObserveCanary(const MemberId& member, Answer answer, Instant end);
  void ObserveHeartbeat(const MemberId& member, const HeartbeatLook& look);
  // `landed` has no name if the session reached no member. `is_down` is the route's state after this poll.
  void ObserveRoute(const Route& route, const RouteLook& look, const MemberId& landed, bool works, bool is_down,
                    PollTime time);
  // A write route may now use the old and the new leader side by side.
  void ObserveNewLeader(Instant now);
  void KeepOnly(const Members& members);

  // Whether the server keeps responding after the deadline. One that is frozen or gone does not respond at all.
  bool IsSlow(const MemberId& member, Instant now) const;
  // Whether its polls show that it has no free slot, which needs no further login.
  bool IsSeenFull(const MemberId& member, Instant now) const { return now < RecordOf(member).seen_full_until; }
  bool IsSeenFull(const Route& route, const MemberId& leader, Instant now) const;
  // Whether the route leads to a slow server, and has no other fault.
  bool IsMerelySlow(const Route& route, Instant now) const;
  // When the route's check may log in again, after it has done so at `last`.
  Instant NextLogin(const Route& route, Instant last, const Situation& situation, Instant now) const;
  // The same for every other check. Instant::max() means that it has to ask again later.
  Instant NextLogin(const Request& request, Instant now) const;

 private:
  struct ServerRecord {
    std::deque<Instant> late_responses;  // The last few.
    Instant last_canary = Instant::min();
    Instant full_until = Instant::min(), seen_full_until = Instant::min();  // By the canary, and by the polls.
    Instant may_refuse_until = Instant::min();                              // Refusals may come between successes.
    bool heartbeat_hangs = false;
  };
  struct RouteRecord {
    MemberId member;  // Where it led last.
    bool kept_works = true;
    bool kept_has_news = false;  // The open session has changed, and now contradicts the last new one.
    bool fails = false;          // The last new session did.
    bool stalled = false;        // The last failure was a wait.
    bool is_partial = false;     // The last failure may affect only some sessions, so a success may be luck.
    int successes_wanted = 0;
    std::optional<Instant> worked_at;
    std::optional<Instant> wrong_since;      // Sessions reach a wrong server, with right ones in between or not.
    Instant covered_until = Instant::min();  // The application's next check should have ended by then.
    Instant last_login = Instant::min();
    std::deque<Instant> quick_logins;  // The last successful ones at `member` that closely followed another.

    // Whether the same server has had to confirm so many recoveries lately that it gets no further quick logins.
    bool Flaps(Instant now) const;
    void CountLogin(bool works, Instant begin);
    // The pause after a login that has reached a wrong server. Absent if the configured interval applies.
    std::optional<Duration> PauseWhileWrong(RouteKind kind, Instant now) const;
  };
  const ServerRecord& RecordOf(const MemberId& member) const;
  void ObserveDelay(const MemberId& member, const SqlLook& look, Instant end);

  std::map<MemberId, ServerRecord> servers_;
  std::map<Route, RouteRecord> routes_;
};
