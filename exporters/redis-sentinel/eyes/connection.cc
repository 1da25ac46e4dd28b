#include "exporters/redis-sentinel/eyes/connection.h"

#include <errno.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <utility>

#include "common/net/moved_servers.h"
#include "common/net/net.h"
#include "common/system/errors.h"
#include "common/system/network_fault.h"
#include "exporters/redis-sentinel/address.h"
#include "exporters/redis-sentinel/info.h"

namespace {

// Leaves no more to do than to close: the server says so, or nothing works without.
bool EndsSession(const std::string& line) {
  std::string code = CodeOf(line);
  return code == "NOAUTH" || code == "WRONGPASS" || code == "DENIED" || OutOfClients(line);
}

// Redis speaks plain text on its Unix socket, even if its port requires TLS.
RedisConnectionOptions WithoutTlsOnSockets(RedisConnectionOptions options) {
  if (IsUnixSocket(options.stream.host)) options.stream.tls.reset();
  return options;
}

// Whether the peer's host has acknowledged all that was sent over TCP.
bool WasDelivered(int fd) {
  int unacknowledged_bytes = 0;
  return ioctl(fd, SIOCOUTQ, &unacknowledged_bytes) == 0 && unacknowledged_bytes == 0;
}

}  // namespace

absl::Status FirstError(const Results& results) {
  auto failed = std::find_if(results.begin(), results.end(), [](auto& r) { return !r.ok(); });
  return failed == results.end() ? absl::OkStatus() : failed->status();
}

RedisConnection::RedisConnection(RedisConnectionOptions options)
    : options_(WithoutTlsOnSockets(std::move(options))),
      address_(ToText({host(), options_.stream.port})),
      patience_(address_, options_.timeout),
      stream_(std::make_unique<Stream>(options_.stream)),
      reader_(options_.max_reply_bytes) {}

void RedisConnection::Close() {
  stream_->Close();
  reader_.FreeBuffer();
}

absl::Status RedisConnection::End(absl::Status status) {
  Close();
  return status;
}

absl::Status RedisConnection::Refused(absl::Status status) {
  // Protected mode is an outage, whose end has to be noticed at once. Redis does not log these refusals.
  if (absl::IsUnauthenticated(status) || (absl::IsPermissionDenied(status) && !IsInProtectedMode(status)))
    refusal_ = {password_, Clock::now() + options_.pause_after_rejection, status};
  return End(std::move(status));
}

absl::Status RedisConnection::Dial(const Deadline& deadline) {
  auto password = options_.password.Read();
  if (!password.ok())
    return absl::InternalError("password_file " + std::string(password.status().message()));
  password_ = *std::move(password);
  if (refusal_ && refusal_->password == password_ && Clock::now() < refusal_->until)
    return refusal_->why;
  refusal_.reset();
  auto connected = stream_->ConnectSocket(patience_.ForDialling(host(), deadline));
  if (!connected.ok()) return Refused(connected);
  patience_.NoteConnection(stream_->fd());
  return absl::OkStatus();
}

absl::Status RedisConnection::Open(const Deadline& deadline) {
  if (open()) return absl::OkStatus();
  if (!stream_->open())
    if (auto dialled = Dial(deadline); !dialled.ok()) return dialled;
  const absl::Status shaken = stream_->ContinueHandshake(patience_.ForConnectionStep(deadline));
  is_handshaking_ = absl::IsDeadlineExceeded(shaken);
  if (!shaken.ok()) return is_handshaking_ ? shaken : Refused(shaken);
  reader_ = RespReader(options_.max_reply_bytes);
  auth_unsent_ = !password_.empty();
  auth_unanswered_ = false;
  late_replies_ = 0;
  run_id_ = LastServerAt(address_);
  renewed_ = Clock::now();
  ++sessions_;
  return absl::OkStatus();
}

absl::Status RedisConnection::DiscardLateReplies(const Deadline& deadline) {
  for (; late_replies_ > 0; --late_replies_) {
    if (const auto reply = Receive(deadline); !reply.ok()) return reply.status();
    reader_.BeginBatch();
  }
  return absl::OkStatus();
}

void RedisConnection::Identify(const std::string& run_id) {
  if (std::exchange(identified_session_, sessions_) != sessions_) NoteNewSession(address_, run_id);
  run_id_ = run_id;
}

void RedisConnection::CloseIfMoved() {
  if (!open()) return;
  if (run_id_.empty()) run_id_ = LastServerAt(address_);
  if (!HasMoved(host(), address_, run_id_, fd())) return;
  Close();
  has_moved_ = true;
}

void RedisConnection::RenewIfOld(const Deadline& deadline) {
  const bool is_old = options_.renew_after && Clock::now() - renewed_ >= *options_.renew_after;
  if (!is_old || !open() || is_waiting() || IsUnixSocket(host())) return;
  renewed_ = Clock::now();
  RedisConnection successor(options_);
  successor.names_default_user_ = names_default_user_;
  const auto results = successor.Run({{"INFO", "server"}}, deadline);
  if (!results.ok() || !results->front().ok()) return;
  const auto info = ParseInfo(results->front()->text);
  if (!info.ok() || info->run_id != run_id_) return;
  std::swap(stream_, successor.stream_);
  password_ = successor.password_;
}

void RedisConnection::CloseIfEnded() {
  char byte;
  if (!open() || !DiscardLateReplies(Deadline(Clock::now())).ok()) return;
  auto came = stream_->Receive(&byte, 1, Deadline(Clock::now()));
  if (!absl::IsDeadlineExceeded(came.status())) Close();  // or it spoke, though nobody asked
}

absl::Status RedisConnection::Send(const Batch& batch, const Deadline& deadline) {
  if (auto opened = Open(deadline); !opened.ok()) return opened;
  std::string bytes;
  if (auth_unsent_) {
    const std::string user = options_.user.empty() && names_default_user_ ? "default" : options_.user;
    bytes = FormatCommand(user.empty() ? Command{"AUTH", password_} : Command{"AUTH", user, password_});
    auth_unsent_ = false;
    auth_unanswered_ = true;
  }
  for (const Command& command : batch) bytes += FormatCommand(command);
  auto sent = stream_->Send(bytes, patience_.ForQuery(deadline));
  return absl::IsDeadlineExceeded(sent) ? End(sent) : sent;
}

absl::StatusOr<Reply> RedisConnection::Next(const Deadline& deadline) {
  for (bool over = false;; over = deadline.Over()) {
    auto reply = reader_.Next();
    if (!reply.ok()) return End(Named(name(), reply.status()));
    if (*reply) return **std::move(reply);
    if (over) return absl::DeadlineExceededError(name() + ": timed out waiting for the response");
    char buffer[16384];  // The hardened build clears it here, so a reply that has already arrived must not get this far.
    auto n = stream_->Receive(buffer, sizeof buffer, deadline);
    if (absl::IsDeadlineExceeded(n.status())) return n.status();
    if (!n.ok()) return Refused(n.status());
    auto fed = reader_.Feed({buffer, *n});
    if (!fed.ok()) return End(Named(name(), fed));
  }
}

// OK when the session can go on after `reply`.
absl::Status RedisConnection::SessionError(const Reply& reply) {
  if (reply.type != Reply::kError || !EndsSession(reply.text)) return absl::OkStatus();
  auto error = ErrorOf(reply.text);
  if (absl::IsUnauthenticated(error)) {
    std::string user = options_.user.empty() ? "" : "user " + options_.user + ": ";
    error = absl::UnauthenticatedError(
        user + (password_.empty() ? "requires a password, but none is configured"
                                  : "does not accept the password (" + CodeOf(reply.text) + ")"));
  }
  return Refused(Named(name(), error));
}

// A server without a password answers AUTH with ERR, and goes on. That line may repeat ours.
absl::Status RedisConnection::AwaitAuth(const Deadline& deadline) {
  if (!auth_unanswered_) return absl::OkStatus();
  auto reply = Next(deadline);
  if (!reply.ok()) return reply.status();
  auth_unanswered_ = false;
  bool failed = reply->type == Reply::kError && !EndsSession(reply->text);
  std::string code = CodeOf(reply->text);
  if (failed) names_default_user_ = reply->text.find("for the default user") != std::string::npos;
  if (failed && code != "ERR") return Refused(Named(name(), ErrorOf(code + " in response to AUTH")));
  return SessionError(*reply);
}

absl::StatusOr<Reply> RedisConnection::Receive(const Deadline& deadline) {
  if (auto logged_in = AwaitAuth(deadline); !logged_in.ok()) return logged_in;
  auto reply = Next(deadline);
  if (!reply.ok()) return reply;
  auto error = SessionError(*reply);
  if (!error.ok()) return error;
  return reply;
}

absl::StatusOr<Results> RedisConnection::Run(const Batch& batch, const Deadline& deadline) {
  auto results = RunKeepingSession(batch, deadline);
  if (is_waiting()) Close();
  return results;
}

absl::StatusOr<Results> RedisConnection::Poll(const Batch& batch, const Deadline& deadline) {
  constexpr Duration kLateAtMost = std::chrono::seconds(5);  // A proxy acknowledges requests for a dead server, too.
  auto results = RunKeepingSession(batch, deadline);
  if (!is_waiting()) return results;
  const bool is_slow = Clock::now() - caught_up_ < kLateAtMost && (IsUnixSocket(host()) || WasDelivered(stream_->fd()));
  if (!is_slow) Close();
  return results;
}

absl::StatusOr<Results> RedisConnection::RunKeepingSession(const Batch& batch, const Deadline& deadline) {
  auto results = Exchange(batch, deadline);
  // Who has lost the network hears nobody.
  if (!results.ok() && OutcomeOf(results.status()) == PollOutcome::kSilent && !HasRoute(host())) return SystemError(name(), ENETUNREACH);
  if (!results.ok()) return patience_.NoteResult(results.status(), deadline);
  return results;
}

absl::StatusOr<Results> RedisConnection::Exchange(const Batch& batch, const Deadline& poll) {
  CloseIfEnded();
  CloseIfMoved();
  const bool is_new = !open();
  if (!is_waiting()) caught_up_ = Clock::now();
  if (auto opened = Open(poll); !opened.ok()) return opened;
  const Instant asked = Clock::now();
  Deadline deadline = patience_.ForQuery(poll);
  // After a lost packet, the long replies of a distant server take many round trips. Each gets the default limit anew.
  const bool waits_for_each = options_.timeout && !options_.timeout->is_configured && patience_.IsDistant();
  reader_.BeginBatch();
  auto sent = Send(batch, deadline);
  Results results;
  while (open() && results.size() < batch.size()) {
    // After a failed Send only what came before is read: the server may have said why it left.
    const Deadline until = sent.ok() ? deadline : Deadline(Clock::now());
    const absl::Status discarded = DiscardLateReplies(until);
    auto reply = discarded.ok() ? Receive(until) : discarded;
    if (sent.ok() && absl::IsDeadlineExceeded(reply.status())) {
      late_replies_ += batch.size() - results.size();
      return reply.status();
    }
    if (!reply.ok()) {
      Close();
      if (!sent.ok() && absl::IsDeadlineExceeded(reply.status())) break;
      auto reported = FirstError(results);
      if (!reported.ok()) return Named(name(), reported);
      // A server that speaks TLS alone hangs up on plain text, and does not say why.
      const bool said_nothing = results.empty() && reader_.held() == 0 && ErrorReplyOf(reply.status()).empty();
      const bool hung_up = is_new && said_nothing && absl::IsUnavailable(reply.status());
      if (!hung_up || options_.stream.tls || IsUnixSocket(host())) return reply.status();
      return Reworded(reply.status(), std::string(reply.status().message()) + " (does this port require TLS?)");
    }
    if (waits_for_each) deadline = patience_.ForQuery(poll);
    if (reply->type == Reply::kError) results.push_back(ErrorOf(reply->text));
    else results.push_back(*std::move(reply));
  }
  if (!sent.ok()) return End(sent);
  patience_.NoteResponse(Clock::now() - asked);
  if (reader_.held() > 0)
    return End(absl::DataLossError(name() + ": sent more replies than there were commands"));
  if (options_.pauses_after_denied_batch && !results.empty() && std::all_of(results.begin(), results.end(), [](auto& r) {
        return absl::IsPermissionDenied(r.status());
      }))
    Refused(Named(name(), FirstError(results))).IgnoreError();
  return results;
}
