#include "exporters/postgres-ha/eyes/connection.h"

#include <fcntl.h>
#include <libpq-fe.h>
#include <netinet/in.h>

#include <cstdlib>
#include <set>

#include "common/endpoint/host_port.h"
#include "common/net/certificate.h"
#include "common/net/net.h"
#include "common/net/server_certificates.h"
#include "common/net/stream.h"
#include "common/net/tls.h"
#include "common/postgres/session.h"
#include "common/system/file.h"
#include "common/system/network_fault.h"
#include "common/text/known_secrets.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kBackOffFull = 2s;      // each attempt costs a full server a process
constexpr Duration kBackOffWhileSeenFull = 1min;  // Only in case that observation is wrong.
constexpr Duration kBackOffWithoutDatabase = 10s;  // A restore creates it soon, and the password was right.
constexpr Duration kLongestPooledSession = 10s;
constexpr Duration kBackOffFromFallback = 1h;
constexpr Duration kFirstWaitForAbandoned = 1min;
constexpr int kHighestPid = 1 << 22;       // on Linux

// How long to leave a server alone that answered a login so.
Duration PauseAfter(Answer answer) {
  if (answer == Answer::kFull || answer == Answer::kLimited || answer == Answer::kFailing ||
      answer == Answer::kBadCertificate)
    return kBackOffFull;
  return IsRefusal(MetBy(answer)) ? kBackOffRefused : Duration::zero();
}

// The message SSLRequest: its length, and the code 80877103. The server consents with one byte.
constexpr std::string_view kSslRequest("\x00\x00\x00\x08\x04\xd2\x16\x2f", 8);

// The file in which libpq looks for the trusted CAs. An empty name stands for those of the system.
std::string TrustedCaFile(const ConnectionOptions& options) {
  const auto variable = [](const char* name) { return std::string(std::getenv(name) ? std::getenv(name) : ""); };
  const std::string file = options.sslrootcert.empty() ? variable("PGSSLROOTCERT") : options.sslrootcert;
  if (file.empty()) return variable("HOME") + "/.postgresql/root.crt";
  return file == "system" ? "" : file;
}

// Returns why the server's certificate is not trusted, which libpq does not tell. It opens one connection, and closes
// it after the TLS handshake, without a login. NetworkFaultOf() recognises an expired certificate in the result.
absl::Status CheckServerCertificate(const ConnectionOptions& options, const Deadline& deadline) {
  Stream stream({.host = options.host, .port = options.port});
  if (auto connected = stream.Connect(deadline); !connected.ok()) return connected;
  if (auto sent = stream.Send(kSslRequest, deadline); !sent.ok()) return sent;
  char consent = 0;
  if (auto received = stream.Receive(&consent, 1, deadline); !received.ok()) return received.status();
  if (consent != 'S') return absl::UnavailableError(stream.name() + ": it offers no TLS");
  TlsOptions tls;
  tls.ca_file = TrustedCaFile(options);
  tls.verify = TlsOptions::Verify::kCa;
  return stream.StartTls(tls, deadline);
}

// A standby refuses every query of a serializable transaction, which may be the role's default.
constexpr Statement kReadCommitted = {"isolation", "set transaction_isolation = 'read committed'"};

constexpr Statement kBackendAge = {"backend_age",
                                   "select extract(epoch from pg_catalog.clock_timestamp() - backend_start)"
                                   " from pg_catalog.pg_stat_get_activity(pg_catalog.pg_backend_pid())"};

// Returns nothing for a Unix socket, as inet_client_port() does.
std::optional<long long> LocalPortOf(int fd) {
  sockaddr_in6 self{};  // The port is at the same place for IPv4.
  socklen_t size = sizeof self;
  if (getsockname(fd, reinterpret_cast<sockaddr*>(&self), &size) != 0 || self.sin6_family == AF_UNIX) return std::nullopt;
  return ntohs(self.sin6_port);
}

Row ToRow(const PGresult* r, int i) {
  Row row(static_cast<std::size_t>(PQnfields(r)));
  for (int j = 0; j < PQnfields(r); ++j)
    if (!PQgetisnull(r, i, j)) row[static_cast<std::size_t>(j)] = PQgetvalue(r, i, j);
  return row;
}

void DescribeColumns(const PGresult* r, Rows& out) {
  for (int j = 0; j < PQnfields(r); ++j) {
    out.columns.emplace_back(PQfname(r, j));
    out.types.push_back(PQftype(r, j));
  }
}

Rows ToRows(const PGresult* r, bool with_columns) {
  Rows out;
  if (with_columns) DescribeColumns(r, out);
  out.rows.reserve(static_cast<std::size_t>(PQntuples(r)));
  for (int i = 0; i < PQntuples(r); ++i) out.rows.push_back(ToRow(r, i));
  return out;
}

absl::Status StatementError(const Statement& statement, const PGresult* r) {
  std::string message = std::string(statement.name) + ": " + ResultMessage(r);
  Answer answer = StatementFailure(ResultState(r));
  return WithSqlState(answer == Answer::kBroken ? absl::InvalidArgumentError(message) : ToStatus(answer, message), ResultState(r));
}

}  // namespace

struct Connection::Libpq : PostgresSession {
  using PostgresSession::PostgresSession;
  bool ready = false;               // logged in and in pipeline mode
  int syncs_due = 0;                // groups of an earlier call that are not answered yet
  bool owned = false, proxied = false;
  bool is_set_up = false;
  bool has_response = false;        // to the login
  Instant begun_at = Clock::now(), ready_at;
  std::set<std::string, std::less<>> prepared;   // also those whose response is still due
};

Connection::Connection(ConnectionOptions options, Duration give_up_pending)
    : options_(std::move(options)), patience_(Where(), options_.timeout), give_up_pending_(give_up_pending) {
  std::string& host = options_.host;  // "[::1]", as in a URL
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
}
Connection::~Connection() = default;

void Connection::Close() {
  if (pq_ && pending_since_ != Instant::max()) Abandon();
  Fail(absl::OkStatus()).IgnoreError();
}

// A backend responds to the request for encryption before it can wait for any lock.
bool Connection::HasReachedNoBackend() const {
  return !pq_ || (!pq_->has_response && PQstatus(pq_->conn()) != CONNECTION_AWAITING_RESPONSE);
}

// A login without any response has reached no process, unless other sessions show that.
void Connection::Abandon() {
  const bool had_response = pq_->has_response && !pq_->ready;
  if (HasReachedNoBackend() || (!had_response && stall_ != LoginStall::kAtServer)) return;
  Descriptor socket(fcntl(fd(), F_DUPFD_CLOEXEC, 0));
  const bool has_predecessor = HasAbandonedLogin() && (abandoned_->had_response || stall_ == LoginStall::kAtServer);
  const int predecessors = has_predecessor ? abandoned_->predecessors + 1 : 0;
  pq_.reset();
  abandoned_ = {AbandonedLogin(std::move(socket)), Clock::now(), had_response, predecessors};
}

// Unless a responding server has taken this login, the address may lead to a working server by now, which only further
// logins can reveal. Their pauses double. A proxy can keep a login open for as long as its timeout, although the server
// to which it sent it has vanished.
bool Connection::MayGiveUp() const {
  constexpr int kMostDoublings = 10;
  if (!HasAbandonedLogin() || HasReachedNoBackend() || stall_ == LoginStall::kMayHaveMoved) return true;
  const bool is_at_server = stall_ == LoginStall::kAtServer;
  if (is_at_server && pq_->has_response) return false;
  const Duration pause = kFirstWaitForAbandoned * (1 << std::min(abandoned_->predecessors, kMostDoublings));
  const bool may_hold_slot = abandoned_->had_response || is_at_server;
  return !may_hold_slot || Clock::now() - abandoned_->since > pause;
}

std::optional<std::string> Connection::fallback_refusal() const {
  return Clock::now() < fallback_barred_until_ ? fallback_error_ : std::nullopt;
}

std::optional<std::string> Connection::barred() const {
  return barred_ ? std::optional(OneLine(ServerMessage(*barred_, kMaxPostgresMessageBytes))) : std::nullopt;
}

void Connection::UseFallback(bool is_wanted) {
  is_wanted = is_wanted && options_.may_fall_back && !barred_ && !fallback_refusal();
  if (is_wanted == stands_in_) return;
  Close();
  stands_in_ = is_wanted;
}

void Connection::Imitate(const Connection& other) {
  takes_options_ = other.takes_options_;
  was_admitted_ = other.was_admitted_;
  barred_ = other.barred_;
  address_ = other.address_;
}

void Connection::Replace(Connection& successor) {
  if (successor.stands_in_ && !stands_in_) CloseAtServer();
  Close();
  pq_ = std::move(successor.pq_);
  stands_in_ = std::exchange(successor.stands_in_, false);
  has_moved_ |= stands_in_;
  has_invented_pid_ |= successor.has_invented_pid_;
  ++sessions_;
}

Duration Connection::age() const { return open() ? Clock::now() - pq_->ready_at : Duration::zero(); }
bool Connection::is_proxied() const { return pq_ && pq_->proxied; }

// PgBouncer drops a server's session if its client leaves in the middle of a request. This one begins no transaction.
void Connection::CloseAtServer() {
  constexpr Duration kLongestWaitForPooler = 250ms;
  if (!open() || !shares_session()) return Close();
  PQsendFlushRequest(pq_->conn());
  // The pooler may have to open a session for the request, and keeps that one if its client has gone by then.
  // So the TCP and TLS connections stay open until the pooler hangs up.
  const Descriptor socket(fcntl(fd(), F_DUPFD_CLOEXEC, 0));
  OmitCloseNotify(static_cast<ssl_st*>(PQsslStruct(pq_->conn(), "OpenSSL")));
  Close();
  Deadline::In(kLongestWaitForPooler).Wait(socket.fd(), POLLIN);
}

bool Connection::HasNewBackend(const Deadline& deadline) {
  constexpr Duration kOverlap = 2s;  // Checks that log in at the same time may get each other's backends.
  const auto responses = Run({{kBackendAge}}, deadline);
  if (!responses.ok() || !responses->front().ok()) return true;
  const std::vector<Row>& rows = responses->front()->rows;
  const auto age_seconds = rows.size() == 1 && rows[0].size() == 1 ? ToNumber(rows[0][0]) : std::nullopt;
  return age_seconds <= Seconds(Clock::now() - pq_->begun_at + kOverlap);
}

void Connection::EndLogin(bool spares_database, const Deadline& deadline) {
  const bool may_stay = spares_database && open() && shares_session() && database() != kFallbackDatabase;
  if (may_stay && (answer_ != Answer::kAnswered || HasNewBackend(deadline))) CloseAtServer();
  Close();
}

bool Connection::HoldsUpPooler() const {
  return shares_session() && age() >= kLongestPooledSession;
}

void Connection::AwaitFreeSlot(bool is_seen_full) {
  if (refused_as_ == Answer::kFull && not_before_ != Instant())
    not_before_ = refused_at_ + (is_seen_full ? kBackOffWhileSeenFull : kBackOffFull);
}

void Connection::DialNext() {
  ++address_;
  Close();
}

int Connection::fd() const { return pq_ ? PQsocket(pq_->conn()) : -1; }
bool Connection::open() const { return pq_ && pq_->ready; }
bool Connection::owns_session() const { return pq_ && pq_->owned; }
bool Connection::is_set_up() const { return pq_ && pq_->is_set_up; }
void Connection::NoteSetUp() { pq_->is_set_up = true; }

std::string Connection::Where() const {
  if (options_.host.empty()) return "postgres";
  return options_.port ? ToText({options_.host, options_.port}) : options_.host;
}

absl::Status Connection::Fail(absl::Status status) {
  pq_.reset();
  pending_since_ = Instant::max();
  return status;
}

absl::Status Connection::Silent(const std::string& what) {
  answer_ = Answer::kTimeout;
  if (pending_since_ == Instant::max()) pending_since_ = Clock::now();
  if (Clock::now() - pending_since_ > give_up_pending_ && MayGiveUp()) Close();
  return absl::DeadlineExceededError(Where() + ": " + what);
}

void Connection::NoteResponse() { responded_late_ |= std::exchange(pending_since_, Instant::max()) != Instant::max(); }

absl::Status Connection::Lost(const std::string& what) {
  const PostgresSession::Ending ending = pq_ ? pq_->ending() : PostgresSession::Ending();
  answer_ = ending.is_shutdown ? Answer::kStarting : Answer::kUnreachable;
  goodbye_ = goodbye_ || ending.is_shutdown;
  crashed_ = crashed_ || ending.is_crash;
  std::string words = ending.message.empty() ? what : ending.message;
  return Fail(absl::UnavailableError(Where() + ": " + words));
}

absl::Status Connection::Open(const Deadline& deadline) { return patience_.NoteResult(LogIn(deadline), deadline); }

absl::Status Connection::LogIn(const Deadline& deadline) {
  if (open()) {
    answer_ = Answer::kAnswered;
    return absl::OkStatus();
  }
  if (!pq_) {
    auto password = options_.password.Read();
    if (!password.ok()) {
      answer_ = Answer::kLocalError;
      return absl::InternalError(Where() + ": password_file " +
                                 std::string(password.status().message()));
    }
    std::string shown = *password + '\0' + FileStamp(options_.sslrootcert) +
                        FileStamp(options_.sslcert) + FileStamp(options_.sslkey);
    bool changed = std::exchange(shown_, shown) != shown;
    if (Clock::now() < not_before_ && !changed) {
      answer_ = refused_as_;
      return refusal_;
    }
    auto started = Start(*password, patience_.ForConnectionStep(deadline));
    if (!started.ok()) return started;
  }
  return Proceed(deadline);
}

// A resolver may take longer than a poll to repeat that a name does not exist, as Docker's does for a stopped container.
Answer Connection::ClassifyLookup(const absl::Status& error) {
  constexpr Duration kNoSuchNameHolds = 10s;
  const NetworkFault fault = NetworkFaultOf(error);
  if (fault == NetworkFault::kNoSuchName) lacks_name_until_ = Clock::now() + kNoSuchNameHolds;
  if (fault == NetworkFault::kLookupFailed && Clock::now() >= lacks_name_until_) return Answer::kLookupFailed;
  if (absl::IsDeadlineExceeded(error)) return Answer::kTimeout;
  return absl::IsResourceExhausted(error) ? Answer::kLocalError : Answer::kNoWay;
}

absl::Status Connection::Start(const std::string& password, const Deadline& deadline) {
  ConnectionOptions o = options_;
  o.database = database();
  std::string address;
  if (std::string why = WhyNoHost(o.host); !why.empty()) {
    answer_ = Answer::kLocalError;
    return absl::InvalidArgumentError(why);
  }
  if (!o.host.empty() && o.host[0] != '/') {
    auto addresses = ResolveRoutable(o.host, deadline);
    if (!addresses.ok()) {
      answer_ = ClassifyLookup(addresses.status());
      return addresses.status();
    }
    addresses_ = addresses->size();
    address = addresses->at(address_ % addresses_);
  }
  pq_ = std::make_unique<Libpq>(ConnectionParameters(o, password, address, takes_options_));
  if (!pq_->conn()) {
    answer_ = Answer::kLocalError;
    return Fail(absl::ResourceExhaustedError("out of memory"));
  }
  PQsetErrorVerbosity(pq_->conn(), PQERRORS_VERBOSE);
  return absl::OkStatus();
}

// A login that failed. The server is left alone for as long as asking again could only harm it.
absl::Status Connection::Refused(const std::string& message, const Deadline& deadline) {
  answer_ = refused_as_ = ConnectFailure(message, database(), options_.is_application_database);
  refusal_ = ToStatus(answer_, OneLine(ServerMessage(message, kMaxPostgresMessageBytes)));
  Duration pause = PauseAfter(answer_);
  if (IsCertificateOfOtherHost(message)) pause = kBackOffFull;  // a port may soon lead to another server
  if (LacksDatabase(message)) pause = kBackOffWithoutDatabase;
  if (DistrustsCertificate(message)) {
    // An expired certificate stops every client that verifies it. Any other fault may lie in the exporter's CA file.
    const absl::Status why = CheckServerCertificate(options_, deadline);
    if (NetworkFaultOf(why) == NetworkFault::kCertificateExpired) answer_ = refused_as_ = Answer::kBadCertificate;
    if (absl::IsPermissionDenied(why)) refusal_ = ToStatus(answer_, std::string(why.message()));
    // A check that ran out of time has not decided that, so its last result stands.
    if (absl::IsDeadlineExceeded(why) && certificate_expired_) answer_ = refused_as_ = Answer::kBadCertificate;
    pause = absl::IsDeadlineExceeded(why) ? kBackOffFull : PauseAfter(answer_);
  }
  const bool is_about_tls = DistrustsCertificate(message) || IsCertificateOfOtherHost(message) || LacksTls(message);
  if (answer_ == Answer::kDenied && is_about_tls && trusted_with_ == FileStamp(TrustedCaFile(options_))) {
    answer_ = refused_as_ = Answer::kDistrusted;
    pause = kBackOffFull;
  }
  certificate_expired_ = answer_ == Answer::kBadCertificate;
  if (IsRefusalOfRunningServer(answer_)) goodbye_ = false;
  stands_in_ = false;
  if (!fallback_refusal()) fallback_error_.reset();
  refused_at_ = Clock::now();
  not_before_ = refused_at_ + pause;
  if (MetBy(answer_) == PollOutcome::kClosed || MetBy(answer_) == PollOutcome::kSilent) InvalidateAddress(options_.host);
  ++address_;
  return Fail(refusal_);
}

absl::Status Connection::Proceed(const Deadline& deadline) {
  PGconn* conn = pq_->conn();
  while (const short events = pq_->login_events()) {
    const bool is_connecting = PQstatus(conn) == CONNECTION_STARTED;
    if (pq_->Wait(events, patience_.ForConnectionStep(deadline), wanted_) == 0) {
      // Without even a TCP handshake nothing is pending at the server: start anew next time, unless the caller has
      // cut the wait short.
      bool nobody = is_connecting && !(options_.timeout && deadline.Over());
      if (nobody) InvalidateAddress(options_.host), ++address_;
      auto silent = Silent(nobody ? "connect: no response" : "login: no response");
      if (!nobody) return silent;
      answer_ = Answer::kNoHandshake;
      return Fail(silent);
    }
    if (is_connecting) patience_.NoteConnection(fd());
    pq_->has_response |= events == POLLIN;
    pq_->ContinueLogin();
  }
  if (PQstatus(conn) != CONNECTION_OK) {
    std::string message = PQerrorMessage(conn);
    const Answer answer = ConnectFailure(message, database());
    const bool is_at_limit = answer == Answer::kLimited && RefusesDatabase(message);
    // A pooler may send the fallback to another server, which only a move has ruled out.
    const bool may_stand_in =
        has_moved_ ? is_at_limit || BarsFromDatabase(message) : is_at_limit && stands_in_at_limit_ && !pooled();
    if (takes_options_ && DeclinesOptions(message)) {
      takes_options_ = false;
    } else if (stands_in_ && (answer == Answer::kDenied || answer == Answer::kFailing || RefusesDatabase(message))) {
      stands_in_ = false;
      fallback_error_ = ServerWords(OneLine(ServerMessage(message, kMaxPostgresMessageBytes)));
    } else if (options_.may_fall_back && !was_admitted_ && !barred_ && BarsFromDatabase(message)) {
      barred_ = message;
    } else if (may_stand_in && !uses_fallback() && !fallback_error_) {
      stands_in_ = true;
    } else {
      // If the fallback is refused too, the operator should read about the database that the configuration names.
      if (barred_ && (BarsFromDatabase(message) || LacksDatabase(message)))
        message = *std::exchange(barred_, std::nullopt);
      return Refused(message, deadline);
    }
    pq_.reset();
    return LogIn(deadline);
  }
  if (PQsetnonblocking(conn, 1) != 0 || PQenterPipelineMode(conn) != 1)
    return Lost("cannot enter pipeline mode");
  if (const auto certificate = CertificateOf(static_cast<const ssl_st*>(PQsslStruct(conn, "OpenSSL"))))
    NoteServerCertificate(Where(), *certificate);
  if (PQsslInUse(conn)) trusted_with_ = FileStamp(TrustedCaFile(options_));
  has_invented_pid_ = has_invented_pid_ || PQbackendPID(conn) <= 0 || PQbackendPID(conn) > kHighestPid;
  pq_->ready = true;
  pq_->ready_at = Clock::now();
  ++sessions_;
  was_admitted_ |= !uses_fallback();
  if (stands_in_) fallback_error_.reset();
  if (fallback_error_ && !fallback_refusal()) fallback_barred_until_ = Clock::now() + kBackOffFromFallback;
  abandoned_.reset();
  goodbye_ = crashed_ = false;
  not_before_ = Instant();  // with another password it was let in before the pause was over
  NoteResponse();
  answer_ = Answer::kAnswered;
  return absl::OkStatus();
}

absl::Status Connection::Listen() {
  if (!open()) return absl::UnavailableError(Where() + ": not connected");
  bool alive = PQconsumeInput(pq_->conn()) == 1;
  PQisBusy(pq_->conn());  // parses what came, so that the session notes its ending
  if (alive && !pq_->IsOver()) return absl::OkStatus();
  return Lost("connection closed by the server");
}

std::vector<std::string> Connection::TakeNotifications() {
  std::vector<std::string> told;
  while (PGnotify* one = open() ? PQnotifies(pq_->conn()) : nullptr) {
    told.emplace_back(one->extra);
    PQfreemem(one);
  }
  return told;
}

absl::Status Connection::Flush(const Deadline& deadline) {
  const absl::Status sent = pq_->Flush(deadline, wanted_);
  if (sent.ok()) return sent;
  return absl::IsDeadlineExceeded(sent) ? Silent(std::string(sent.message())) : Lost(std::string(sent.message()));
}

absl::Status Connection::Drain(const Deadline& deadline) {
  while (pq_->syncs_due > 0) {
    auto ready = AwaitResult(deadline);
    if (!ready.ok()) return ready;
    const PostgresResult r = pq_->TakeResult();
    if (r && PQresultStatus(r.get()) == PGRES_PIPELINE_SYNC) --pq_->syncs_due;
    if (pq_->IsOver()) return Lost("connection lost");
  }
  return absl::OkStatus();
}

absl::Status Connection::Ask(const StatementGroups& groups) {
  PGconn* conn = pq_->conn();
  for (auto& group : groups) {
    for (auto& [name, text, prepare] : group) {
      if (!pq_->owned || !prepare) {
        if (!PQsendQueryParams(conn, text, 0, nullptr, nullptr, nullptr, nullptr, 0))
          return Lost("cannot send the query");
        continue;
      }
      const bool known = pq_->prepared.contains(std::string_view(name));
      if (!known) pq_->prepared.insert(name);
      if (!known && !PQsendPrepare(conn, name, text, 0, nullptr)) return Lost("cannot send the query");
      if (!PQsendQueryPrepared(conn, name, 0, nullptr, nullptr, nullptr, 0))
        return Lost("cannot send the query");
    }
    if (!PQpipelineSync(conn)) return Lost("cannot send the query");
    ++pq_->syncs_due;
  }
  return absl::OkStatus();
}

// Waits until the next result can be read without blocking.
absl::Status Connection::AwaitResult(const Deadline& deadline) {
  const absl::Status ready = pq_->AwaitResult(deadline, wanted_);
  if (ready.ok()) return ready;
  return absl::IsDeadlineExceeded(ready) ? Silent(std::string(ready.message())) : Lost(std::string(ready.message()));
}

// The results of one command, up to the null that ends them.
absl::StatusOr<absl::StatusOr<Rows>> Connection::Receive(const Statement& statement,
                                                         const Deadline& deadline) {
  absl::StatusOr<Rows> answer = absl::InternalError("no result was returned");
  while (true) {
    auto ready = AwaitResult(deadline);
    if (!ready.ok()) return ready;
    const PostgresResult r = pq_->TakeResult();
    if (pq_->IsOver()) return Lost("connection lost");
    if (!r) return answer;
    switch (PQresultStatus(r.get())) {
      case PGRES_TUPLES_OK: answer = ToRows(r.get(), PQpipelineStatus(pq_->conn()) == PQ_PIPELINE_OFF); break;
      case PGRES_COMMAND_OK: answer = Rows{}; break;
      case PGRES_PIPELINE_ABORTED:
        answer = absl::AbortedError(std::string(statement.name) + ": skipped after an error");
        break;
      default:
        answer = StatementError(statement, r.get());
        // Preparing it has failed, in a response that came too late to be read.
        if (ResultState(r.get()) == "26000") pq_->prepared.erase(statement.name);
    }
  }
}

absl::Status Connection::ReceiveSync(const Deadline& deadline) {
  auto ready = AwaitResult(deadline);
  if (!ready.ok()) return ready;
  const PostgresResult r(PQgetResult(pq_->conn()));
  if (!r || PQresultStatus(r.get()) != PGRES_PIPELINE_SYNC) return Lost("responses arrived out of order");
  --pq_->syncs_due;
  return absl::OkStatus();
}

absl::StatusOr<Responses> Connection::Run(const StatementGroups& groups, const Deadline& deadline) {
  if (auto opened = Open(deadline); !opened.ok()) return opened;
  if (pq_->owned || shares_session() || !options_.session_settings) return Exchange(groups, deadline);

  // A process ID that a pooler has invented may look like a real one, so the server compares it with its own.
  const std::string text =
      ClaimStatement(PQbackendPID(pq_->conn()), stands_in_ ? std::optional(options_.database) : std::nullopt);
  StatementGroups all = {{kReadCommitted, {"claim", text.c_str()}}};
  all.insert(all.end(), groups.begin(), groups.end());
  auto results = Exchange(all, deadline);
  if (!results.ok()) return results;
  if (const auto& claimed = results->at(all[0].size() - 1); claimed.ok()) {
    pq_->owned = !claimed->rows.empty();
    pq_->proxied = pq_->owned && !claimed->rows[0].empty() && ToInteger(claimed->rows[0][0]) != LocalPortOf(fd());
    has_invented_pid_ = !pq_->owned;
  }
  results->erase(results->begin(), results->begin() + std::ssize(all[0]));
  return results;
}

absl::StatusOr<Responses> Connection::Exchange(const StatementGroups& groups, const Deadline& deadline) {
  // Answers to questions that nobody waits for any more take nothing from the time of the new ones.
  if (auto drained = Drain(patience_.ForQuery(deadline)); !drained.ok()) return patience_.NoteResult(drained, deadline);
  NoteResponse();
  const Instant asked = Clock::now();
  auto results = Query(groups, patience_.ForQuery(deadline));
  if (!results.ok()) return patience_.NoteResult(results.status(), deadline);
  patience_.NoteResponse(Clock::now() - asked);
  return results;
}

absl::StatusOr<Responses> Connection::Query(const StatementGroups& groups, const Deadline& deadline) {
  std::set<std::string_view> unprepared;
  for (auto& group : groups)
    for (auto& statement : group)
      if (!pq_->prepared.contains(std::string_view(statement.name))) unprepared.insert(statement.name);
  auto asked = Ask(groups);
  if (asked.ok()) asked = Flush(deadline);
  if (!asked.ok()) return asked;

  Responses results;
  for (auto& group : groups) {
    for (auto& statement : group) {
      absl::Status prepared;
      if (pq_->owned && statement.prepare && unprepared.erase(statement.name) > 0) {
        auto answer = Receive(statement, deadline);
        if (!answer.ok()) return answer.status();
        prepared = answer->status();
        if (!prepared.ok()) pq_->prepared.erase(statement.name);
      }
      auto answer = Receive(statement, deadline);
      if (!answer.ok()) return answer.status();
      results.push_back(prepared.ok() ? *std::move(answer) : prepared);
    }
    auto end = ReceiveSync(deadline);
    if (!end.ok()) return end;
  }
  answer_ = Answer::kAnswered;
  return results;
}

absl::StatusOr<Rows> Connection::RunSimple(const Statement& statement, const Deadline& deadline) {
  if (auto opened = Open(deadline); !opened.ok()) return opened;
  if (!PQexitPipelineMode(pq_->conn()) || !PQsendQuery(pq_->conn(), statement.text)) return Lost("cannot send the query");
  const Deadline due = patience_.ForQuery(deadline);
  const absl::Status sent = Flush(due);
  auto answer = sent.ok() ? Receive(statement, due) : sent;
  if (!answer.ok()) return Fail(patience_.NoteResult(answer.status(), deadline));
  if (!answer->ok()) return Fail(answer->status());
  if (!PQenterPipelineMode(pq_->conn())) return Lost("cannot enter pipeline mode");
  return *std::move(answer);
}

// Like Receive(), but row by row, so that the memory is bounded. Results without columns are not counted as skipped.
absl::StatusOr<absl::StatusOr<Rows>> Connection::ReceiveBounded(int skipped_results, std::size_t max_rows,
                                                                const Deadline& deadline) {
  constexpr std::size_t kMaxResultBytes = 64 << 20;
  PQsetSingleRowMode(pq_->conn());
  Rows rows;
  absl::Status error;
  std::size_t bytes = 0;
  while (true) {
    if (auto ready = AwaitResult(deadline); !ready.ok()) return ready;
    const PostgresResult r = pq_->TakeResult();
    if (pq_->IsOver()) return Lost("connection lost");
    if (!r) break;
    const ExecStatusType status = PQresultStatus(r.get());
    if (status == PGRES_COPY_IN || status == PGRES_COPY_OUT) return absl::InvalidArgumentError("COPY is not a query");
    if (status == PGRES_FATAL_ERROR) error.Update(StatementError({"query", ""}, r.get()));
    if (status != PGRES_SINGLE_TUPLE && status != PGRES_TUPLES_OK) continue;
    const bool is_wanted = skipped_results == 0;
    if (status == PGRES_TUPLES_OK) --skipped_results;
    if (is_wanted && rows.columns.empty()) DescribeColumns(r.get(), rows);
    const bool is_huge = is_wanted && PQresultMemorySize(r.get()) > kMaxResultBytes;  // It is not copied.
    for (int i = 0; is_wanted && !is_huge && i < PQntuples(r.get()); ++i)
      bytes += BytesOfRow(rows.rows.emplace_back(ToRow(r.get(), i)));
    if (is_huge || rows.rows.size() > max_rows || bytes > kMaxResultBytes)
      return absl::ResourceExhaustedError("the result has more than " + std::to_string(max_rows) + " rows or 64 MiB");
    if (deadline.Over()) return absl::DeadlineExceededError("the result takes too long to arrive");
  }
  return absl::StatusOr<absl::StatusOr<Rows>>(absl::in_place, error.ok() ? absl::StatusOr<Rows>(std::move(rows)) : error);
}

// The extended protocol takes only one statement, so the text cannot leave the transaction.
absl::StatusOr<absl::StatusOr<Rows>> Connection::RunInPipeline(const Statement& setup, const std::string& text,
                                                               std::size_t max_rows, const Deadline& deadline) {
  absl::Status sent = Ask({{setup, {"query", text.c_str()}}});
  if (sent.ok()) sent = Flush(deadline);
  if (!sent.ok()) return sent;
  auto prepared = Receive(setup, deadline);
  if (!prepared.ok() || !prepared->ok()) return prepared.ok() ? prepared->status() : prepared.status();
  auto answer = ReceiveBounded(0, max_rows, deadline);
  if (auto end = answer.ok() ? ReceiveSync(deadline) : absl::OkStatus(); !end.ok()) return end;
  return answer;
}

absl::StatusOr<absl::StatusOr<Rows>> Connection::RunScript(const Statement& setup, const std::string& text,
                                                           std::size_t max_rows, const Deadline& deadline) {
  const std::string script = setup.text + (";\n" + text);
  if (!PQexitPipelineMode(pq_->conn()) || !PQsendQuery(pq_->conn(), script.c_str())) return Lost("cannot send the query");
  if (auto sent = Flush(deadline); !sent.ok()) return sent;
  auto answer = ReceiveBounded(1, max_rows, deadline);
  // A script may leave a transaction open.
  if (answer.ok() && (PQtransactionStatus(pq_->conn()) != PQTRANS_IDLE || !PQenterPipelineMode(pq_->conn()))) Close();
  return answer;
}

absl::StatusOr<Rows> Connection::RunReadOnly(const Statement& setup, const std::string& text, std::size_t max_rows,
                                             const Deadline& deadline) {
  auto answer = pq_->owned ? RunScript(setup, text, max_rows, deadline) : RunInPipeline(setup, text, max_rows, deadline);
  if (!answer.ok()) return Fail(answer.status());
  return *std::move(answer);
}
