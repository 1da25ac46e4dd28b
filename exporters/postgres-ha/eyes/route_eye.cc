#include "exporters/postgres-ha/eyes/route_eye.h"

#include "common/net/net.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kKeptInterval = 250ms, kFastRouteInterval = 250ms, kWrongInterval = 50ms;
constexpr Duration kFailingInterval = 1s;
constexpr Duration kGiveUpPending = 2s;
// Landing wrong for longer than this is no transition any more. A kept session is let go then: a pool
// would keep it, but it would tell nothing about the route.
constexpr Duration kKeepWrong = 10s;

}  // namespace

RouteEye::RouteEye(std::shared_ptr<EyeBoard<Evidence>> board, const std::string& site, RouteKind kind,
                   bool fresh, ConnectionOptions connection, bool accepts_primary, Duration interval)
    : board_(std::move(board)),
      kind_(kind),
      fresh_(fresh),
      accepts_primary_(accepts_primary),
      site_{site, ""},
      eye_(RouteEyeName(site, kind, fresh)),
      interval_(fresh ? interval : kKeptInterval),
      session_(std::move(connection), kGiveUpPending) {}

Duration RouteEye::Pause(bool fast) const {
  if (!fresh_) return interval_;
  bool wrong = wrong_since_ != Instant::max() && begin_ - wrong_since_ < kKeepWrong;
  if (fast) return std::min(interval_, wrong ? kWrongInterval : kFastRouteInterval);
  return right_in_a_row_ > 0 ? interval_ : std::min(interval_, kFailingInterval);
}

// Whether sessions land wrong, with right ones in between or not.
void RouteEye::Note(const SqlLook& landed) {
  bool answered = landed.answer == Answer::kAnswered;
  bool right = answered && LandsRight(kind_, accepts_primary_, landed);
  right_in_a_row_ = right ? right_in_a_row_ + 1 : 0;
  if (answered && !right) wrong_since_ = std::min(wrong_since_, begin_);
  if (!answered || right_in_a_row_ >= kRouteRise) wrong_since_ = Instant::max();
}

// Of a new session only one that is still pending is kept, for the next look.
void RouteEye::LetGo(const SqlLook& landed) {
  bool pending = IsTimeout(landed.answer);
  bool stuck = wrong_since_ != Instant::max() && begin_ - wrong_since_ > kKeepWrong;
  if (fresh_ ? !pending : stuck) session_.connection().Close();
  if (!fresh_ && stuck) wrong_since_ = Instant::max();
}

Next RouteEye::Look(const Deadline& deadline) {
  bool fast = board_->pace() == Pace::kFast;
  Instant due = begin_ == Instant() ? begin_ : begin_ + Pause(fast);
  if (fresh_ && Clock::now() < due) return {.status = status_, .at = due, .tried = false};  // poked, but asked just now

  begin_ = Clock::now();
  RouteLook look{.route = kind_, .fresh = fresh_, .landed = {}};
  status_ = session_.See(deadline, look.landed);
  // Clients use this very name, so they too refuse a certificate that no longer has it, as after a failover.
  if (has_responded_ && IsCertificateOfOtherHost(look.landed.error)) look.landed.answer = Answer::kBadCertificate;
  has_responded_ = has_responded_ || status_.ok();
  board_->Post({{eye_, begin_, Clock::now()}, site_, look});

  Note(look.landed);
  if (fresh_ && right_in_a_row_ == 0) InvalidateAddress(session_.connection().host());  // the name may follow the leader
  LetGo(look.landed);
  if (!fresh_) session_.GiveWay(look.landed, deadline);
  fast = board_->pace() == Pace::kFast;
  Connection& connection = session_.connection();
  int fd = !fresh_ && connection.open() ? connection.fd() : -1;
  const Duration pause = Pause(fast);
  const Instant next = !fresh_ && pause == interval_ ? NextMoment(begin_, pause) : begin_ + pause;
  return {status_, next, fd, POLLIN, true, session_.asks_again()};
}

BackendEye::BackendEye(std::shared_ptr<EyeBoard<Evidence>> board, std::string name, ConnectionOptions connection,
                       Duration interval, bool as_application)
    : board_(std::move(board)),
      name_(std::move(name)),
      interval_(interval),
      as_application_(as_application),
      session_(std::move(connection)) {}

absl::Status BackendEye::LogIn(const Deadline& deadline, SqlLook& landed) {
  // A pooler needs a server for this, and a standby runs it whatever the role's default isolation is.
  const absl::Status status = session_.connection().Run({{{"show", "show server_version"}}}, deadline).status();
  landed.answer = session_.connection().answer();
  landed.error = ServerWords(std::string(status.message()));
  return status;
}

Next BackendEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  if (begin < due_) return {.status = {}, .at = due_, .tried = false};
  due_ = begin + interval_;
  BackendLook look{name_, {}};
  const absl::Status status = as_application_ ? LogIn(deadline, look.landed) : session_.See(deadline, look.landed);
  session_.connection().Close();
  board_->Post({{"backend " + name_, begin, Clock::now()}, {}, std::move(look)});
  // The address may be open only to HAProxy, which is no fault of the exporter's configuration.
  has_worked_ = has_worked_ || status.ok();
  return {.status = has_worked_ ? status : absl::OkStatus(), .at = due_, .tried = has_worked_};
}
