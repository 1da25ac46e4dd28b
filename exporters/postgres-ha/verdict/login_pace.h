#pragma once
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "exporters/postgres-ha/verdict/members.h"

// Decides when the exporter may log in at a server more often than its configured intervals say.
//
// A login is the dearest thing that it asks of a server. Additional ones are therefore made only while they narrow the
// bounds of a route's outage, and not at a server that is merely slow: that would add to the cause of the timeouts.
class LoginPace {
 public:
  using Route = std::pair<std::string, RouteKind>;  // With its site.
  // What the rest of the verdict knows.
  struct Situation {
    Duration interval;                           // The configured one.
    bool has_changed = false;                    // Something failed or recovered in the last two minutes.
    std::optional<MemberId> failed_leader = {};  // Set while no member accepts writes.
  };

  void ObservePoll(const MemberId& member, const SqlLook& look, Instant end);
  // `landed` has no name if the session reached no member. `is_down` is the route's state after this poll.
  void ObserveRoute(const Route& route, const RouteLook& look, const MemberId& landed, bool works, bool is_down,
                    PollTime time);
  // A proxy may now use the old and the new leader side by side.
  void ObserveNewLeader();

  // Whether the server keeps responding after the deadline. One that is frozen or gone does not respond at all.
  bool IsSlow(const MemberId& member, Instant now) const;
  // Whether the route leads to such a server, and has no other fault.
  bool IsMerelySlow(const Route& route, Instant now) const;
  // When the route's check may log in again, after it has done so at `last`.
  Instant NextLogin(const Route& route, Instant last, const Situation& situation, Instant now) const;

 private:
  struct RouteRecord {
    MemberId member;  // Where it led last.
    bool kept_works = true;
    bool fails = false;    // The last new session did.
    bool stalled = false;  // The last failure was a wait.
    int successes_wanted = 0;
    std::optional<Instant> wrong_since;      // Sessions reach a wrong server, with right ones in between or not.
    Instant covered_until = Instant::min();  // The application's next check should have ended by then.
  };
  std::map<MemberId, std::deque<Instant>> late_responses_;  // The last few.
  std::map<Route, RouteRecord> routes_;
};
