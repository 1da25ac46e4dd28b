#pragma once
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "common/deadline.h"
#include "common/net/patience.h"
#include "common/net/stream.h"
#include "exporters/redis-sentinel/answer_error.h"
#include "exporters/redis-sentinel/connection_options.h"
#include "exporters/redis-sentinel/resp.h"

// One session with a Redis node or a Sentinel.

using Batch = std::vector<Command>;
using Results = std::vector<absl::StatusOr<Reply>>;  // one per command, in order

// Opens when it is first needed and again when it is lost, and sends AUTH with the first batch:
// that too takes one round trip after the connection stands. Not for two threads at once.
//
// What the outcomes say about the server:
// - A deadline that passes ends the session: an answer that comes late is never taken for the next
//   one's, and after a cut network a new connection is up before the old one's retransmissions.
//   Poll() makes an exception for a server that is merely slow.
// - A session that the server ended while we did not ask (its `timeout`, a restart, CLIENT KILL)
//   says nothing about now. It is noticed before a batch is sent, and the batch goes over a new
//   session by the same deadline: whether the server works is what that one shows, and that it is
//   another process its run id. Who wants to know the moment of the end waits on fd(), which
//   becomes readable.
// - A session that ends with a batch in flight is Unavailable. The batch is not sent again: nobody
//   knows whether it was executed, and a server that dies on a question is what we are here to see.
// - Who refuses us (password, certificate, every command of a batch) is left alone for
//   30 s or until password_file changes: he writes a line in his log each time. Until then the outcome
//   is the refusal, in its own words. A server that has no password is asked all the same.
//
// Errors as stream.h, and Unauthenticated (NOAUTH, WRONGPASS), PermissionDenied (protected mode),
// Unavailable (out of clients), DataLoss (no RESP, too much of it, answers nobody asked for), Internal
// (password_file cannot be read).
class RedisConnection {
 public:
  explicit RedisConnection(RedisConnectionOptions options);

  // Sends all commands in one write and waits for their answers. The outer status is the session's;
  // an error line is its command's alone, see ErrorOf. When the server says why it leaves before it
  // leaves, that is the reason.
  absl::StatusOr<Results> Run(const Batch& batch, const Deadline& deadline);
  // Run() for a frequent poll. A slow server must not get a new login for each timeout. So if its host has acknowledged
  // the request, the session is kept for up to 5 s, and the late replies are discarded. A slow TLS handshake is
  // continued for as long.
  absl::StatusOr<Results> Poll(const Batch& batch, const Deadline& deadline);
  bool awaits_late_replies() const { return open() && late_replies_ > 0; }

  // For a session on which the server speaks unasked (PSUBSCRIBE). Send does not wait for answers;
  // Receive gives the next reply, whatever it answers, and DeadlineExceeded, which ends nothing, if
  // none came. Receive until then before you sleep on fd(). Between two calls of BeginBatch no more
  // than max_reply_bytes may come.
  absl::Status Send(const Batch& batch, const Deadline& deadline);
  absl::StatusOr<Reply> Receive(const Deadline& deadline);
  void BeginBatch() { reader_.BeginBatch(); }

  // Records the run ID that this session has reported, see net/moved_servers.h. A session that never does is taken to
  // have reached the same server as the last one before it that did.
  void Identify(const std::string& run_id);
  void CloseIfMoved();
  bool TakeMove() { return std::exchange(has_moved_, false); }  // Whether it has done so since the last call.
  // Replaces a session that is older than `renew_after`, so that a proxy in between can finish a reload. The old session
  // stays unless a new one reaches the same server, because a server that refuses logins can only be watched through it.
  // This changes fd(), but not sessions().
  void RenewIfOld(const Deadline& deadline);
  const Patience& patience() const { return patience_; }

  void Close();
  bool open() const { return stream_->open() && !is_handshaking_; }
  int fd() const { return open() ? stream_->fd() : -1; }    // -1 when not open
  int sessions() const { return sessions_; }               // opened so far
  const std::string& name() const { return stream_->name(); }
  const std::string& host() const { return options_.stream.host; }
  // Whoever refused us is asked again then.
  Instant asks_again() const { return refusal_ ? refusal_->until : Instant::min(); }

 private:
  absl::Status Open(const Deadline& deadline);
  absl::Status Dial(const Deadline& deadline);
  bool is_waiting() const { return awaits_late_replies() || (stream_->open() && is_handshaking_); }
  absl::StatusOr<Results> RunKeepingSession(const Batch& batch, const Deadline& deadline);
  absl::StatusOr<Results> Exchange(const Batch& batch, const Deadline& deadline);
  absl::Status DiscardLateReplies(const Deadline& deadline);
  void CloseIfEnded();
  absl::StatusOr<Reply> Next(const Deadline& deadline);
  absl::Status AwaitAuth(const Deadline& deadline);
  absl::Status SessionError(const Reply& reply);
  absl::Status End(absl::Status status);
  absl::Status Refused(absl::Status status);  // ends the session, for a while if it is a refusal

  const RedisConnectionOptions options_;
  const std::string address_;
  const Patience patience_;
  std::unique_ptr<Stream> stream_;
  bool is_handshaking_ = false;
  RespReader reader_;
  int sessions_ = 0;
  std::string password_, run_id_;  // of this session
  int identified_session_ = 0;
  bool has_moved_ = false;
  bool auth_unsent_ = false, auth_unanswered_ = false;
  bool names_default_user_ = false;  // AUTH then causes no error on a server without a password.
  std::size_t late_replies_ = 0;
  Instant caught_up_{};  // When a batch was last sent with no reply outstanding.
  Instant renewed_{};    // When the session was opened, or its renewal was last tried.
  struct Refusal {
    std::string password;  // that we had
    Instant until;
    absl::Status why;
  };
  std::optional<Refusal> refusal_;
};

// The first error of a batch, whose reason is the batch's; OK without one.
absl::Status FirstError(const Results& results);
