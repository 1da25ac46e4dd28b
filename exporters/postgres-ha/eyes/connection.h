#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "common/deadline.h"
#include "common/net/patience.h"
#include "exporters/postgres-ha/answer.h"
#include "exporters/postgres-ha/connection_options.h"
#include "exporters/postgres-ha/eyes/abandoned_login.h"
#include "exporters/postgres-ha/login_stall.h"

// One PostgreSQL session that obeys deadlines. It builds on common/postgres/session.h.

// Whoever refused us is left alone for so long: a retry would only fill its log.
constexpr Duration kBackOffRefused = std::chrono::seconds(30);
// A proxy's reload or drain waits for each of its sessions.
constexpr Duration kLongestProxiedSession = std::chrono::minutes(1);

// The rows of one statement; NULL is an empty optional. Valid on its own.
using Row = std::vector<std::optional<std::string>>;
inline std::size_t BytesOfRow(const Row& row) {
  std::size_t bytes = 0;
  for (const auto& field : row) bytes += sizeof field + (field ? field->size() : 0);
  return bytes;
}
struct Rows {
  std::vector<Row> rows;
  std::vector<std::string> columns = {};  // Only of RunSimple() and RunReadOnly().
  std::vector<unsigned> types = {};       // Likewise. These are their OIDs.
};

// A statement is prepared once, by its name, in a session that the exporter owns.
struct Statement {
  const char* name;
  const char* text;
  bool prepare = true;  // False for a text that differs from call to call.
};

// Each group is one transaction. The responses are one for each statement, in order.
using StatementGroups = std::vector<std::vector<Statement>>;
using Responses = std::vector<absl::StatusOr<Rows>>;

inline absl::Status FirstErrorOf(std::span<const absl::StatusOr<Rows>> responses) {
  for (const auto& response : responses)
    if (!response.ok()) return response.status();
  return absl::OkStatus();
}

// A session that is opened when it is first needed, and opened again when it is lost. Everything is
// asked in pipeline mode, so that any number of statements takes one round trip.
//
// A server that accepts but does not answer keeps this one session pending: no second one is opened
// beside it for a while (`give_up_pending`), because a frozen server would have to fork them all when
// it thaws. While the server still has a session that was given up, the pending one is not given up, too.
// A way that lost the server's host is noticed by TCP (5 s) and tried again at every call.
// A server that turned us away is left alone for 30 s (a full one for 2 s), or until the files have
// another password or certificate.
//
// A pooler hands the server's session to other clients, so a session gets no name, setting or prepared statement until
// the server has confirmed that it is the exporter's own.
class Connection {
 public:
  explicit Connection(ConnectionOptions options,
                      Duration give_up_pending = std::chrono::seconds(60));
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Opens the session if there is none; OK when it is there.
  absl::Status Open(const Deadline& deadline);
  // Runs all groups in one round trip; one result per statement, in order. A failing statement takes
  // the rest of its group with it, not the other groups. The outer status is the connection's: after
  // an error of it the session is either pending (DeadlineExceeded) or closed.
  absl::StatusOr<Responses> Run(const StatementGroups& groups, const Deadline& deadline);

  // Runs one command by the simple protocol, the only one that PgBouncer's console speaks. An error closes the session.
  absl::StatusOr<Rows> RunSimple(const Statement& statement, const Deadline& deadline);

  // Runs a user's query in the transaction that `setup` has made read-only. `setup` must be a SELECT. Unless the session
  // is shared, the text may have several statements, and the first that returns columns counts. A result that is larger
  // than `max_rows` or 64 MiB is an error. The session may keep the text's settings, so it must not serve the polls.
  // Run() must just have succeeded.
  absl::StatusOr<Rows> RunReadOnly(const Statement& setup, const std::string& text, std::size_t max_rows,
                                   const Deadline& deadline);

  // Remembers that the caller has given the open session its settings. The next session has none.
  void NoteSetUp();
  bool is_set_up() const;

  // Makes every wait end early, as at its deadline, once `wanted` returns false. It is called every 100 ms.
  void WaitOnlyWhile(std::function<bool()> wanted) { wanted_ = std::move(wanted); }

  void GiveUpPendingAfter(Duration wait) { give_up_pending_ = wait; }
  void NoteStall(LoginStall stall) { stall_ = stall; }
  // Whether the server has not yet ended the last session that was given up.
  bool HasAbandonedLogin() const { return abandoned_ && !abandoned_->login.HasEnded(); }
  // After a login that the server has refused: makes no further one until `pause` after it.
  void BackOff(Duration pause) { not_before_ = std::max(not_before_, refused_at_ + pause); }
  // Call it before Open(). While another session shows that a server which refused this one is still full, Open() repeats
  // that refusal instead of competing with the application for a slot.
  void AwaitFreeSlot(bool is_seen_full);
  // Whether a response has come after its deadline, since the last call.
  bool TakeLateResponse() { return std::exchange(responded_late_, false); }

  // Ends the session; the next call opens a new one.
  void Close();
  // Also makes a PgBouncer on the way end its session at the server, which it would keep for the next client.
  void CloseAtServer();
  // Ends a short login. With `spares_database`, a pooler must also end a session that it has opened for this login
  // outside the fallback. One that it has merely lent may be the application's, and stays.
  void EndLogin(bool spares_database, const Deadline& deadline);
  // Chooses the database of the next login, and ends a session in the other one. A failed login to the fallback is
  // followed by one to the configured database. It does nothing without ConnectionOptions::may_fall_back.
  void UseFallback(bool is_wanted);
  // Lets the fallback stand in if the configured database is at its connection limit, even before the first login.
  void StandInAtLimit() { stands_in_at_limit_ = options_.may_fall_back; }
  // Takes over what `other` has learnt about the server, which saves logins that would be refused.
  void Imitate(const Connection& other);
  // Continues with the open session of `successor`, in place of this one.
  void Replace(Connection& successor);
  // Whether the session has been open for as long as one through a pooler may be. PgBouncer's PAUSE waits for it in
  // session mode, and its graceful shutdown in every mode.
  bool HoldsUpPooler() const;
  // Reads what the server said unasked. An error when the session is over.
  absl::Status Listen();
  // What NOTIFY told since the last call, to a session that ran LISTEN.
  std::vector<std::string> TakeNotifications();
  // How the last call ended.
  Answer answer() const { return answer_; }
  // The server ended the session because it was told to stop (57P01 by command, not because its
  // postmaster died): a goodbye. Set until a login shows that the server runs.
  bool goodbye() const { return goodbye_; }
  // The session before ended because another one of the server crashed. Set until the next session is open.
  bool crashed() const { return crashed_; }
  // How many addresses the name had when it was dialled last; and ends the session, to go on with the next one.
  std::size_t addresses() const { return addresses_; }
  void DialNext();
  int fd() const;                   // of the open or pending session, -1 without one
  int sessions() const { return sessions_; }  // opened so far
  bool open() const;
  std::string Where() const;  // host:port, as it is configured
  const Patience& patience() const { return patience_; }
  const std::string& host() const { return options_.host; }
  bool uses_fallback() const { return barred_ || stands_in_; }  // See ConnectionOptions::may_fall_back.
  bool may_use_fallback() const { return options_.may_fall_back && !uses_fallback(); }
  bool stands_in() const { return stands_in_; }  // It uses the fallback because of UseFallback().
  // The server's words, for an hour after it has refused the fallback and admitted the configured database.
  std::optional<std::string> fallback_refusal() const;
  // The server's words, while the fallback is in use because the role was never admitted to the configured database.
  std::optional<std::string> barred() const;
  std::string database() const { return uses_fallback() ? kFallbackDatabase : options_.database; }
  const std::string& configured_database() const { return options_.database; }
  Instant pending_since() const { return pending_since_; }  // Instant::max() unless a response is overdue.
  Duration age() const;     // Of the open session.
  bool is_proxied() const;  // The server sees another port than the one from which the session comes.
  bool pooled() const { return !takes_options_; }  // PgBouncer is on the way
  // Whether other clients may get the server's session next. A pooler may also ignore the options of the login.
  bool shares_session() const { return pooled() || has_invented_pid_; }
  // Whether the server has confirmed the opposite. Only then may a statement leave state in the session.
  bool owns_session() const;
  Instant asks_again() const { return not_before_; }  // a server that turned us away

 private:
  struct Libpq;
  struct Abandoned {
    AbandonedLogin login;
    Instant since;
    bool had_response = false;  // So a process of the server had taken it.
    int predecessors = 0;       // They had not ended when it was given up.
  };
  bool HasReachedNoBackend() const;
  bool MayGiveUp() const;
  void Abandon();
  bool HasNewBackend(const Deadline& deadline);
  absl::Status Fail(absl::Status status);
  Answer ClassifyLookup(const absl::Status& error);
  absl::Status Start(const std::string& password, const Deadline& deadline);
  absl::Status Refused(const std::string& message, const Deadline& deadline);
  absl::Status LogIn(const Deadline& deadline);
  absl::Status Proceed(const Deadline& deadline);
  absl::Status Drain(const Deadline& deadline);
  absl::Status Ask(const StatementGroups& groups);
  absl::StatusOr<Responses> Exchange(const StatementGroups& groups, const Deadline& deadline);
  absl::StatusOr<Responses> Query(const StatementGroups& groups, const Deadline& deadline);
  absl::Status Flush(const Deadline& deadline);
  absl::Status AwaitResult(const Deadline& deadline);
  absl::StatusOr<absl::StatusOr<Rows>> Receive(const Statement& statement, const Deadline& deadline);
  absl::StatusOr<absl::StatusOr<Rows>> ReceiveBounded(int skipped_results, std::size_t max_rows, const Deadline& deadline);
  absl::StatusOr<absl::StatusOr<Rows>> RunInPipeline(const Statement& setup, const std::string& text, std::size_t max_rows,
                                                     const Deadline& deadline);
  absl::StatusOr<absl::StatusOr<Rows>> RunScript(const Statement& setup, const std::string& text, std::size_t max_rows,
                                                 const Deadline& deadline);
  absl::Status ReceiveSync(const Deadline& deadline);
  absl::Status Lost(const std::string& what);
  absl::Status Silent(const std::string& what);
  void NoteResponse();

  ConnectionOptions options_;
  const Patience patience_;
  Duration give_up_pending_;
  std::unique_ptr<Libpq> pq_;
  std::function<bool()> wanted_;
  Answer answer_ = Answer::kUnreachable;
  bool goodbye_ = false, crashed_ = false;
  bool certificate_expired_ = false;  // at the last login that failed
  std::optional<std::string> trusted_with_;  // the stamp of the CA file at the last login with TLS
  int sessions_ = 0;
  bool was_admitted_ = false;  // To the configured database.
  bool responded_late_ = false;
  Instant refused_at_ = Instant();
  Instant lacks_name_until_ = Instant::min();
  Instant pending_since_ = Instant::max();  // unanswered since
  Instant not_before_ = Instant();     // no new session before: back-off
  absl::Status refusal_;               // why, and as which answer
  Answer refused_as_ = Answer::kDenied;
  std::optional<std::string> barred_;  // How the server refused the configured database, while the fallback is in use.
  bool stands_in_ = false;
  bool has_moved_ = false;  // So the fallback may stand in at once if the database is full or bars the role.
  bool stands_in_at_limit_ = false;
  std::optional<std::string> fallback_error_;
  Instant fallback_barred_until_ = Instant::min();
  std::optional<Abandoned> abandoned_;
  LoginStall stall_ = LoginStall::kUnknown;
  bool takes_options_ = true;          // false once a pooler on the way declined them
  bool has_invented_pid_ = false;      // a pooler gives its clients a random one
  std::string shown_;                  // of ours to the server last: password and certificates
  std::size_t address_ = 0;            // of the name's addresses, the one whose turn it is
  std::size_t addresses_ = 0;          // how many there are
};
