#pragma once
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "common/deadline.h"
#include "common/gzip.h"
#include "common/net/tls_server.h"

struct HttpRequest {
  std::string method;  // as it came; but HEAD comes as GET, and its answer goes out without the body
  std::string path;    // without the query, decoded, without dot segments
  std::string query;   // as it came, without the question mark
  std::string accept, accept_encoding, scrape_timeout, authorization;  // header values, "" when not sent
  std::string host;  // likewise; chosen by the client
  bool tls = false;
};

struct HttpResponse {
  int code = 200;
  std::string content_type = "text/plain; charset=utf-8";
  std::string body;
  std::string headers = {};  // more of them, each line with its end
  TextPieces pieces = nullptr;  // If it is set, it replaces `body`.
};

inline HttpResponse TextResponse(int code, std::string body, std::string headers = "") {
  return {.code = code, .body = std::move(body), .headers = std::move(headers)};
}

// Serves HTTP/1.1 with one thread for all connections, so idle and slow clients occupy no thread and delay no scrape.
// It holds up to 512 connections, and then closes the one that has waited longest for its client. A request's body is
// ignored, and responses are compressed for clients that accept it. A handler that returns 405 must add the header Allow.
class HttpServer {
 public:
  using Handler = std::function<HttpResponse(const HttpRequest&)>;
  // `addresses`, with commas: ":PORT", "HOST:PORT", "[v6]:PORT"; port 0 picks a free one.
  // InvalidArgument when one is none of these, NotFound when its host is not this machine, and Unavailable when it
  // cannot listen there for another reason. `handler` is called by many threads. With `tls` it speaks nothing else.
  // Throws std::system_error if it has no thread.
  static absl::StatusOr<std::unique_ptr<HttpServer>> Start(const std::string& addresses, Handler handler,
                                                           std::shared_ptr<ServerTls> tls = nullptr);
  // Cuts all connections, and waits for the handlers that are running. Drain first.
  ~HttpServer();
  int port() const;  // of the first address
  // Waits until no request is being served, or `deadline`. The handler decides what new ones get.
  bool Drain(const Deadline& deadline);

 private:
  struct Impl;
  explicit HttpServer(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

// The decoded value of the first parameter `name` in a query; "" if there is none.
std::string QueryParameter(std::string_view query, std::string_view name);
// What the client asked for. A missing, malformed or out-of-range value of
// X-Prometheus-Scrape-Timeout-Seconds gives `or_else`; otherwise value - min(0.5 s, 10 %).
Duration ScrapeTimeout(std::string_view header, Duration or_else);
// Whether an Accept header prefers OpenMetrics 1.0 to the text format (quality values respected).
bool WantsOpenMetrics(std::string_view accept);
// Whether an Accept-Encoding header allows gzip.
bool AcceptsGzip(std::string_view accept_encoding);
