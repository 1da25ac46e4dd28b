#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "common/config/config.h"
#include "common/http/server.h"
#include "common/net/tls_server.h"

// The file of --web.config.file, in the format that Prometheus and its exporters share.
struct WebConfig {
  std::optional<ServerTlsOptions> tls;        // Absent for plain HTTP.
  std::map<std::string, std::string> users;   // Their bcrypt hashes. Empty if no login is required.
  std::string headers;                        // Added to every response. Each line ends with CRLF.
  double requests_per_second = 0, burst = 0;  // 0 means no limit.
};
absl::StatusOr<WebConfig> ReadWebConfig(Fields fields);

// Controls access to the exporter's web server according to --web.config.file. The file is read again when it changes.
// While it is invalid, the previous version remains in use. The class is thread-safe.
class WebGuard {
 public:
  // An empty `file` allows all requests. Fails if the file or one of its certificates is invalid.
  static absl::StatusOr<std::unique_ptr<WebGuard>> Open(const std::string& file);
  ~WebGuard();
  std::shared_ptr<ServerTls> tls() const;  // Null for plain HTTP. It never changes.
  // Passes an allowed request to `handler`. Responds to others with 401 or 429.
  HttpResponse Answer(const HttpRequest& request, const HttpServer::Handler& handler);

 private:
  struct State;
  explicit WebGuard(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};
