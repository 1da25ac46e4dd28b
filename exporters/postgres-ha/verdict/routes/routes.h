#pragma once
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "common/verdict/failure_window.h"
#include "common/verdict/service.h"
#include "exporters/postgres-ha/config.h"
#include "exporters/postgres-ha/verdict/members/members.h"

// A new session lands on either server while HAProxy still takes two for good: this many must land
// right in a row before the route counts as mended.
constexpr int kRouteRise = 10;
// Landing wrong for longer than this is no transition any more.
constexpr Duration kRouteTransition = std::chrono::seconds(10);

enum class RouteState { kOk, kWrongRole, kRefused, kTimeout, kDenied, kOther };
inline const std::map<RouteState, std::string_view> kRouteStateNames = {
    {RouteState::kOk, "ok"},           {RouteState::kWrongRole, "wrong_role"}, {RouteState::kRefused, "refused"},
    {RouteState::kTimeout, "timeout"}, {RouteState::kDenied, "denied"},        {RouteState::kOther, "other"}};

// The record of the new sessions, or of the open session, through one route.
struct RoutePolls {
  std::optional<RouteState> state;        // of the last look
  Landing landed_on;
  Answer answer = Answer::kAnswered;
  std::string error;
  // PgBouncer reports a failed login to its server only now and then, so this is kept until a session succeeds.
  std::optional<std::string> pooler_error;
  std::string client_address;             // see SqlLook
  bool right = false, pooled = false;
  bool works = false;                     // It is right, and that server does its work.
  Instant works_since = Instant::max();   // The begin of the first of the looks in a row that have worked.
  Instant right_since = Instant::max();   // Likewise for those that were right.
  Instant end = Instant();
  double seconds = 0;                     // that the last look took
  std::map<RouteState, double> state_seconds;
  std::map<std::string, double> sessions; // by the label of the member that they reached
  std::map<std::string, Instant> reached; // The members that new sessions have reached lately, and when.
  double other_sessions = 0;              // that reached no member
  bool yields_to_pool = false;            // see SqlLook
  bool is_confined = false;               // See SqlLook. A failed poll does not change it.
  bool has_room = false;                  // for a new session beside the one that is kept
  std::optional<Instant> timing_out_since;
  bool lacks_replica = false;             // A read port closes each connection, and its site has no replica to offer.
  bool has_served = false;                // A session has succeeded since it last did so.
};

struct RoutesStatus {
  struct Session : RoutePolls {
    std::string site;
    RouteKind kind;
    bool fresh;    // As in RouteLook.
    bool current;  // The last poll is recent enough to describe the present.
  };
  std::map<RouteKind, Service> services;
  std::vector<Session> sessions;
};

// The judgement on the routes of a data set: does a new session through the port for writing land
// where writes are taken, and through the port for reading on a standby? They are the services
// postgres_rw and postgres_ro. One route that lands right proves the service; it fails when all
// routes of the site that leads do. Only new sessions prove anything: the kept ones date the start of
// a failure, and show what clients with a pool see.
class Routes {
 public:
  explicit Routes(const DataSetOptions& options) { Configure(options); }
  void Configure(const DataSetOptions& options);

  // `leading`: the site of the holder. Returns whether it is a moment to look more closely.
  // `server_is_slow`: the route has no other fault, and gets no additional logins, so one success ends its outage.
  bool Step(const Evidence& evidence, const RouteLook& look, const Landing& landed_on,
            const std::string& leading, const Now& now, bool server_is_slow = false);
  // The application's check as a new session through a write port, if it has reached the same server as the open one.
  // That saves a login. Only a route that works can be confirmed so: a failure may be the application's own.
  std::optional<Evidence> ConfirmedBy(const ApplicationLook& check, PollTime time) const;
  // Whether the last look of this kind found that the route works.
  bool Works(const std::string& site, const RouteLook& look) const;
  const RoutePolls& Kept(const std::string& site, RouteKind kind) const;  // Empty for an unknown route.
  RoutesStatus Status(Instant now) const;
  void KeepOnly(const Members& members);

  // What a look met, where a pooler may be on the way: it gives each user some sessions only, and the one that we keep
  // may be all. If there was room for a second one before, nobody gets in.
  RouteLook Judge(const std::string& site, RouteLook look, Instant at);
  // Decides before Step() whether a read port lacks a replica. Such a port is neither up nor down.
  void ObserveReadPort(const std::string& site, const RouteLook& look, const Members& members, const std::string& leading);

  const Service* service(RouteKind kind) const;  // null without such a route

 private:
  using Key = std::tuple<std::string, RouteKind, bool>;  // site, route, fresh
  struct Judged {
    Service service;
    Sweep sweep;
    FailureWindow window = {};
  };
  RouteState StateOf(const std::string& site, const RouteLook& look, const Landing& landed_on) const;
  bool AwaitsPromotion(const std::string& site, const Landing& landed_on, const std::string& leading) const;
  bool IsMerelySlow(const Evidence& e, const RouteLook& look) const;
  static Result ProvenBy(const RouteLook& look, bool right);
  void Account(RoutePolls& watched, RouteState state, const Evidence& evidence) const;
  std::set<std::string> Candidates(RouteKind kind, const std::string& leading) const;

  DataSetOptions options_;
  std::map<Key, RoutePolls> watched_;
  std::map<RouteKind, Judged> judged_;
  std::map<std::string, std::pair<Instant, SqlLook>> kept_writers_;  // By site: the last such look, and its begin.
};

// Whether a session that got an answer landed where the route should lead: for writing where writes
// are taken, for reading on a standby, or on any member where the site says so (`accepts_primary`).
bool LandsRight(RouteKind kind, bool accepts_primary, const SqlLook& landed);

// Whether a standby site has only its leader, before or after a promotion. That member fails Patroni's check /replica.
bool HasOnlyItsLeader(const std::string& site, const DataSetOptions& options, const Members& members);

std::string_view RouteLabel(RouteKind kind);
std::string_view SessionLabel(bool fresh);

// The name of the eye on a route in its evidence; `fresh`: the one that opens new sessions.
std::string RouteEyeName(const std::string& site, RouteKind kind, bool fresh);
