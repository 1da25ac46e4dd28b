#include "exporters/postgres-ha/eyes/route_eye.h"

#include "common/net/net.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kKeptInterval = 250ms;
constexpr Duration kGiveUpPending = 2s, kGiveUpSlowServer = 60s;

// A standby site's proxy has no server for writes, and perhaps none for reads. It then closes each connection.
bool HasNoServerByDesign(const DataSet& d, const std::string& site, RouteKind kind) {
  if (kind == RouteKind::kReadOnly) return HasOnlyItsLeader(site, d.options(), d.members().all());
  const std::string& leading = d.history().leader().site;
  return site != (leading.empty() ? d.options().sites.front().name : leading) &&
         std::ranges::any_of(d.options().sites, [&](auto& other) { return other.name != site && !other.routes.empty(); });
}

}  // namespace

RouteEye::RouteEye(std::shared_ptr<DataSetBoard> board, const std::string& site, RouteKind kind,
                   bool fresh, ConnectionOptions connection, bool accepts_primary, Duration interval)
    : board_(std::move(board)),
      kind_(kind),
      fresh_(fresh),
      accepts_primary_(accepts_primary),
      site_{site, ""},
      eye_(RouteEyeName(site, kind, fresh)),
      interval_(fresh ? interval : kKeptInterval),
      session_(std::move(connection), kGiveUpPending, /*is_route=*/true) {}

SqlLook RouteEye::Poll(const Deadline& deadline) {
  const Instant begin = Clock::now();
  RouteLook look{.route = kind_, .fresh = fresh_, .landed = {}};
  board_->With([&](const DataSet& d) {
    session_.connection().AwaitFreeSlot(d.logins().IsSeenFull({site_.site, kind_}, d.history().leader(), begin));
    session_.connection().NoteStall(d.StallOf({site_.site, kind_}, session_.connection().pending_since(), begin));
  });
  status_ = session_.See(deadline, look.landed);
  // Clients use this very name, so they too refuse a certificate that no longer has it, as after a failover.
  if (has_responded_ && IsCertificateOfOtherHost(look.landed.error)) look.landed.answer = Answer::kBadCertificate;
  has_responded_ = has_responded_ || status_.ok();
  board_->Post({{eye_, begin, Clock::now()}, site_, look});
  was_closed_ = look.landed.answer == Answer::kUnreachable;
  return std::move(look.landed);
}

// The roles of the members may become known only after the poll.
absl::Status RouteEye::Status() const {
  const auto is_intended = [&](const DataSet& d) { return HasNoServerByDesign(d, site_.site, kind_); };
  return was_closed_ && board_->With(is_intended) ? absl::OkStatus() : status_;
}

Instant RouteEye::NextLogin() const {
  return board_->With([&](const DataSet& d) { return d.NextLogin({site_.site, kind_}, last_login_, interval_, Clock::now()); });
}

Next RouteEye::LookFresh(const Deadline& deadline) {
  Connection& connection = session_.connection();
  const Instant begin = Clock::now();
  const bool is_pending = connection.fd() >= 0;
  const bool is_due = is_pending || begin >= NextLogin();
  if (is_due) {
    if (!is_pending) {
      last_login_ = begin;
      // The exporter's own right to the database says nothing about the route.
      connection.UseFallback(board_->With([&](const DataSet& d) {
        const bool is_barred = d.canaries().BarsRole(d.history().leader()) || (d.limit().is_zero() && !d.limit().IsClosed(begin));
        return is_barred && !d.routes().Kept(site_.site, kind_).is_confined;
      }));
    }
    const SqlLook landed = Poll(deadline);
    const bool is_right = landed.answer == Answer::kAnswered && LandsRight(kind_, accepts_primary_, landed);
    if (!is_right) InvalidateAddress(connection.host());  // the name may follow the leader
    const bool kept_is_confined = board_->With([&](const DataSet& d) { return d.routes().Kept(site_.site, kind_).is_confined; });
    if (!IsTimeout(landed.answer)) connection.EndLogin(/*spares_database=*/!kept_is_confined, deadline);
  }
  // Each poll of the open session may bring the next login forward.
  const Instant recheck = NextMoment(begin, kKeptInterval);
  const Instant next = connection.fd() >= 0 ? recheck : std::min(recheck, NextLogin());
  const absl::Status status = Status();
  return {.status = status, .at = next, .tried = is_due || status != status_, .asks_again = session_.asks_again()};
}

Next RouteEye::LookKept(const Deadline& deadline) {
  Connection& connection = session_.connection();
  const Instant begin = Clock::now();
  const SqlLook landed = Poll(deadline);
  session_.GiveWay(landed, deadline);
  // A pool would keep a session that stays wrong, but it would tell nothing about the route.
  const bool is_wrong = landed.answer == Answer::kAnswered && !LandsRight(kind_, accepts_primary_, landed);
  wrong_since_ = is_wrong ? std::min(wrong_since_, begin) : Instant::max();
  if (is_wrong && begin - wrong_since_ > kRouteTransition) {
    connection.Close();
    wrong_since_ = Instant::max();
  }
  const bool is_slow = board_->With([&](const DataSet& d) { return d.logins().IsMerelySlow({site_.site, kind_}, begin); });
  connection.GiveUpPendingAfter(is_slow ? kGiveUpSlowServer : kGiveUpPending);
  return {Status(), NextMoment(begin, interval_), connection.open() ? connection.fd() : -1, POLLIN, true, session_.asks_again()};
}

Next RouteEye::Look(const Deadline& deadline) { return fresh_ ? LookFresh(deadline) : LookKept(deadline); }

BackendEye::BackendEye(std::shared_ptr<DataSetBoard> board, std::string name, ConnectionOptions connection,
                       Duration interval, bool as_application)
    : board_(std::move(board)),
      name_(std::move(name)),
      interval_(interval),
      as_application_(as_application),
      session_(std::move(connection), /*give_up_pending=*/0s) {}

absl::Status BackendEye::LogIn(const Deadline& deadline, SqlLook& landed) {
  // A pooler needs a server for this, and a standby runs it whatever the role's default isolation is.
  // SessionsStatement() recognises the text, so that the session which a pooler keeps is no reader of the standby.
  const absl::Status status = session_.connection().Run({{{"show", "show server_version -- sentinel_exporter"}}}, deadline).status();
  landed.answer = session_.connection().answer();
  landed.error = ServerWords(std::string(status.message()));
  return status;
}

Instant BackendEye::NextLogin() const {
  return board_->With([&](const DataSet& d) {
    const auto backend = d.backends().all().find(name_);
    if (backend == d.backends().all().end() || !d.backends().NeedsTest(name_, d.history().leader())) return Instant::max();
    return d.logins().NextLogin({LoginPace::Check::kBackend, backend->second.member, last_login_, interval_}, Clock::now());
  });
}

Next BackendEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  Connection& connection = session_.connection();
  const Instant due = NextLogin();
  if (due == Instant::max()) connection.Close();
  if (connection.fd() < 0 && begin < due)
    return {.status = {}, .at = due == Instant::max() ? NextMoment(begin, 1s) : due, .tried = false};
  last_login_ = begin;
  BackendLook look{name_, {}};
  const auto [responds, polls_are_confined] = board_->With([&](const DataSet& d) {
    const auto backend = d.backends().all().find(name_);
    const bool answers = backend != d.backends().all().end() && d.AnswersSql(backend->second.member, begin);
    return std::pair(answers, answers && d.members().all().at(backend->second.member).sql->IsConfined());
  });
  connection.NoteStall(responds ? LoginStall::kAtServer : LoginStall::kUnknown);
  const absl::Status status = as_application_ ? LogIn(deadline, look.landed) : session_.See(deadline, look.landed);
  if (look.landed.answer != Answer::kTimeout) connection.EndLogin(/*spares_database=*/!polls_are_confined, deadline);
  board_->Post({{"backend " + name_, begin, Clock::now()}, {}, std::move(look)});
  // The address may be open only to HAProxy, which is no fault of the exporter's configuration.
  has_worked_ = has_worked_ || status.ok();
  const bool counts = has_worked_ || (as_application_ && absl::IsPermissionDenied(status));
  return {.status = counts ? status : absl::OkStatus(), .at = begin + interval_, .fd = connection.fd(), .events = POLLIN,
          .tried = counts};
}
