#include "common/http/client.h"

#include "absl/strings/str_format.h"

#include "common/endpoint/url.h"
#include "common/http/curl.h"
#include "common/net/net.h"
#include "common/net/patience.h"

namespace {

// Gives the connection, the TLS handshake and the request a deadline each.
std::optional<CURLcode> DriveByPhase(HttpHandle& handle, const Patience& patience, const Deadline& deadline) {
  const HttpTrace& trace = handle.transfer->trace;
  while (trace.ended < HttpPhase::kWait) {
    const HttpPhase phase = trace.ended;
    const Deadline due = phase == HttpPhase::kConnect ? handle.transfer->connect_by : patience.ForConnectionStep(deadline);
    const auto ended = handle.Drive(due, [&] { return trace.ended != phase; });
    if (ended || trace.ended == phase) return ended;
    if (phase == HttpPhase::kConnect && !handle.transfer->on_kept_connection)
      for (const HttpSocket& socket : handle.sockets) patience.NoteConnection(socket.fd);
  }
  return handle.Drive(patience.ForQuery(deadline));
}

}  // namespace

HttpClient::HttpClient(HttpOptions options) : options_(std::move(options)) {}
HttpClient::~HttpClient() = default;

// Waits for the end of an earlier request that the server has not answered yet.
absl::Status HttpClient::Unanswered(const Deadline& deadline) {
  if (!handle_->transfer) return absl::OkStatus();
  if (handle_->Drive(deadline)) return handle_->End(), absl::OkStatus();
  Duration waited = Clock::now() - handle_->transfer->begin;
  std::string what =
      absl::StrFormat("%s: no response for %.0f s", handle_->transfer->shown, Seconds(waited));
  if (waited > options_.wait_out) handle_->End();
  return absl::DeadlineExceededError(what);
}

absl::StatusOr<HttpReply> HttpClient::Get(const std::string& url, const Deadline& deadline) {
  return Ask({.method = "GET", .url = url}, deadline);
}

absl::StatusOr<HttpReply> HttpClient::Post(const std::string& url, const std::string& json,
                                           const Deadline& deadline,
                                           const std::string& authorization) {
  HttpCall call{.method = "POST", .url = url, .json = json};
  if (!authorization.empty()) call.headers.push_back("Authorization: " + authorization);
  return Ask(call, deadline);
}

absl::StatusOr<HttpReply> HttpClient::Ask(const HttpCall& call, const Deadline& deadline) {
  const Patience patience(options_.timeout ? HostPortOf(call.url) : "", options_.timeout);
  auto reply = Send(call, patience, deadline);
  // libcurl replaces a closed connection itself, but not for every way of closing, and version 7.88 only five
  // times in the life of a handle.
  if (handle_ != nullptr && handle_->is_stale) {
    handle_ = nullptr;
    reply = Send(call, patience, deadline);
  }
  if (reply.ok()) patience.NoteResponse(trace_.phases[static_cast<std::size_t>(HttpPhase::kWait)]);
  else reply = patience.NoteResult(reply.status(), deadline);
  // libcurl tries all addresses of a direct connection, but a tunnel leads only to the first one.
  const bool has_next_address = options_.proxy && call.addresses.size() > 1;
  if (!has_next_address || trace_.fault != HttpFault::kUnreachable) return reply;
  HttpCall next = call;
  next.addresses.erase(next.addresses.begin());
  return Ask(next, deadline);
}

absl::StatusOr<HttpReply> HttpClient::Send(const HttpCall& call, const Patience& patience, const Deadline& deadline) {
  connected_ = false;
  trace_ = HttpTrace{.fault = HttpFault::kLocalError};
  const Instant begin = Clock::now();
  for (const std::string& header : call.headers)
    if (header.find_first_of(std::string_view("\r\n\0", 3)) != header.npos)
      return absl::InvalidArgumentError("a header of more than one line");
  auto url = ParseHttpUrl(call.url, options_.tls.server_name);
  if (!url.ok()) return url.status();
  url->addresses = call.addresses;
  url->proxy_addresses = call.proxy_addresses;
  auto handle = HttpHandle::For(*url, options_, handle_, patience.ForConnectionStep(deadline));
  trace_.phases[0] = Clock::now() - begin;
  if (!handle.ok()) {
    if (!absl::IsResourceExhausted(handle.status()))
      trace_.fault = options_.proxy ? HttpFault::kProxy : HttpFault::kName;
    return handle.status();
  }
  handle_ = *std::move(handle);
  handle_->is_stale = false;
  connected_ = handle_->transfer != nullptr;
  if (auto s = Unanswered(patience.ForQuery(deadline)); !s.ok()) return s;

  if (auto begun = handle_->Begin(call, *url, options_, patience.ForDialling(url->host, deadline)); !begun.ok())
    return begun;
  const Duration resolving = trace_.phases[0];
  auto reply = Finish(patience, deadline);
  trace_.phases[0] += resolving;
  if (trace_.fault == HttpFault::kProxy) InvalidateAddress(options_.proxy->address.host);
  if (!reply.ok() && !connected_ && call.addresses.empty() && !options_.proxy) InvalidateAddress(url->host);
  return reply;
}

bool HttpClient::waits() const { return handle_ != nullptr && handle_->transfer != nullptr; }

absl::StatusOr<HttpReply> HttpClient::GoOn(const Deadline& deadline) { return Finish(Patience("", std::nullopt), deadline); }

std::optional<std::string> HttpClient::header(const std::string& name) const {
  return trace_.code > 0 ? handle_->Header(name) : std::nullopt;
}

absl::StatusOr<HttpReply> HttpClient::Finish(const Patience& patience, const Deadline& deadline) {
  auto ended = options_.timeout ? DriveByPhase(*handle_, patience, deadline) : handle_->Drive(deadline);
  handle_->transfer->connected = handle_->Connected();
  connected_ = handle_->transfer->connected && !handle_->AwaitsTunnel();
  absl::StatusOr<HttpReply> reply = HttpReply{handle_->reply_code(), "", handle_->transfer->truncated};
  const CURLcode code = ended.value_or(CURLE_OPERATION_TIMEDOUT);
  absl::Status status = handle_->Error(code);
  trace_ = handle_->Trace(code);
  if (status.ok()) reply->body = std::move(handle_->transfer->body);
  else reply = status;
  const bool sent = trace_.ended >= HttpPhase::kWait;
  if (!ended && sent && options_.wait_out > Duration::zero()) return reply;
  handle_->is_stale = ended && handle_->MetStaleConnection(*ended);
  handle_->End();
  // libcurl keeps the HTTP/2 connection of an abandoned request, although that connection may be dead.
  if (!ended && options_.http2) handle_->addresses.clear();
  return reply;
}

bool IsRequestable(const std::string& url, const std::string& server_name) {
  return ParseHttpUrl(url, server_name).ok();
}
