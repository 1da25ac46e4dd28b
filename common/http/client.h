#pragma once
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "common/deadline.h"
#include "common/http/trace.h"
#include "common/endpoint/http_proxy.h"
#include "common/endpoint/query_timeout.h"
#include "common/endpoint/tls_options.h"
#include "common/secret.h"

struct HttpHandle;  // curl, behind its seam
struct HttpMemory;
class Patience;

// What servers give to one client and the next one brings back: TLS sessions, and cookies. For clients that come one
// after the other. Null if there is no memory for it.
std::shared_ptr<HttpMemory> MakeHttpMemory();

struct HttpReply {
  int code = 0;
  std::string body;
  bool truncated = false;  // The body is longer than this. Only with HttpCall::truncates.
};

struct HttpCall {
  std::string method = "GET";  // GET, HEAD, POST, DELETE
  std::string url;
  std::string json{};  // of a POST; it stands in no error
  // Further ones, "X-Key: value". A Host replaces that of the URL, a Content-Type that of JSON.
  std::vector<std::string> headers{};
  std::size_t max_bytes = 0;  // of the answer; 0: as the options say
  // Numeric ones to connect to, in place of those of the URL's host. That still stands in the request,
  // and in the certificate.
  std::vector<std::string> addresses{};
  // Asks for nothing: connects, and shakes hands. The reply is then empty, with code 0.
  bool handshake_only = false;
  // Decodes a compressed answer; max_bytes counts what that becomes. The headers say what is asked for.
  bool decodes = false;
  // An earlier answer led here: brings the cookies that it set. Only with HttpOptions::memory.
  bool follows = false;
  // Returns the first max_bytes of a longer body instead of an error.
  bool truncates = false;
  // Numeric addresses of the proxy, if the caller has already resolved its name.
  std::vector<std::string> proxy_addresses{};
};

struct HttpOptions {
  std::size_t max_bytes = 1 << 20;  // of body; a longer one is an error, not a truncated answer
  TlsOptions tls;    // of https URLs
  std::string user;  // basic authentication; empty: none
  Secret password;   // read for each request
  // How long to wait out a request that the server took but did not answer by the deadline. Until
  // then Get() sends no other one: it goes on waiting for that answer, drops it when it comes, and
  // asks anew. For servers with few threads, which an abandoned request may keep busy. 0: never.
  Duration wait_out = Duration::zero();
  std::string user_agent = "sentinel-exporter";
  // Acknowledge each segment at once. For servers that write an answer in many small pieces with
  // Nagle's algorithm on: over a kept connection each answer would take 40 ms longer.
  bool quick_ack = false;
  // Try addresses of the other family only when those of the first have failed, not already when
  // they say nothing for 200 ms. For servers that two connections at once can harm.
  bool one_connection = false;
  // Null: each handshake is a full one. One that resumes a session takes less than half of the work, and shows no
  // certificate: HttpTrace has none then.
  std::shared_ptr<HttpMemory> memory = nullptr;
  bool closes = false;  // ends the connection after each request
  bool http2 = false;   // Offers HTTP/2 in the TLS handshake. The server chooses.
  // The proxy resolves the URL's host, unless the call has addresses.
  std::optional<HttpProxy> proxy = std::nullopt;
  bool notes_certificate = true;  // See net/server_certificates.h. Off for a caller that judges the certificate itself.
  std::optional<QueryTimeout> timeout = std::nullopt;  // Limits each request within its deadline. See net/patience.h.
  // A kept connection hides that a proxy now leads to another server, or that the certificate has changed.
  Duration keeps_connection_for = std::chrono::seconds(45);
  bool operator==(const HttpOptions&) const = default;
};

// GET, HEAD, POST, DELETE by one client for one server; keeps its connection where the server allows it.
// If the server has closed that connection meanwhile, the request is sent again over a new one.
// Not for two threads at once. Only http and https, TLS 1.2 and later, paths as they are written, no redirects, no
// proxy from the environment, names by Resolve(). One certificate store is shared by all clients
// that trust the system's CAs (a store each costs 1 MB and 50 ms). The process ignores SIGPIPE from
// the first request on.
//
// Errors: DeadlineExceeded, Unavailable (refused, reset, unresolvable, no TLS), PermissionDenied
// (TLS verification), InvalidArgument (a URL, a certificate or a password file that we cannot use),
// DataLoss (headers or body cut off, larger than the cap, not HTTP), ResourceExhausted (see
// net/net.h). They name the URL without user, password and query. Any complete HTTP answer is a
// reply, whatever its code; a body that says neither its length nor its chunks is complete when the
// connection ends.
class HttpClient {
 public:
  explicit HttpClient(HttpOptions options = {});
  ~HttpClient();
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;
  absl::StatusOr<HttpReply> Get(const std::string& url, const Deadline& deadline);
  // Sends `json` as application/json; `authorization`, if not empty, as the header of that name. It
  // is sent again when a kept connection turns out to be closed: only for what may be done twice.
  absl::StatusOr<HttpReply> Post(const std::string& url, const std::string& json,
                                 const Deadline& deadline, const std::string& authorization = "");
  // Any call. InvalidArgument too for a header of more than one line.
  absl::StatusOr<HttpReply> Ask(const HttpCall& call, const Deadline& deadline);
  // Whether the server has taken the last call and not answered it by the deadline, and GoOn() waits on: as
  // Ask(), for the answer to that call. Only with wait_out, however long that is over.
  bool waits() const;
  absl::StatusOr<HttpReply> GoOn(const Deadline& deadline);
  // Whether the last request had a connection to the server. One that fails with DeadlineExceeded
  // tells so who is silent: a server that took the connection, or the network.
  bool connected() const { return connected_; }
  // How the last request went.
  const HttpTrace& trace() const { return trace_; }
  // A header of the last response, also of an incomplete one.
  std::optional<std::string> header(const std::string& name) const;

 private:
  absl::Status Unanswered(const Deadline& deadline);
  absl::StatusOr<HttpReply> Finish(const Patience& patience, const Deadline& deadline);
  absl::StatusOr<HttpReply> Send(const HttpCall& call, const Patience& patience, const Deadline& deadline);
  const HttpOptions options_;
  std::unique_ptr<HttpHandle> handle_;
  bool connected_ = false;
  HttpTrace trace_;
};

// Whether the HTTP client can request `url`. It is decided by the parser that the client itself uses.
bool IsRequestable(const std::string& url, const std::string& server_name = "");
