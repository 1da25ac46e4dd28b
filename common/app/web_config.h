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
  std::map<std::string, std::string> users;   // Their bcrypt hashes.
  std::string plain_login;                    // USER:PASSWORD, which is required if there are no `users`. May be empty.
  std::string headers;                        // Added to every response. Each line ends with CRLF.
  double requests_per_second = 0, burst = 0;  // 0 means no limit.
};
absl::StatusOr<WebConfig> ReadWebConfig(Fields fields);
bool IsBcryptHash(const std::string& text);

// Controls access to the exporter's web server according to --web.config.file. The file is read again when it changes.
// While it is invalid, the previous version remains in use. The class is thread-safe.
class WebGuard {
 public:
  // Fails if the file, a certificate or a hash is invalid. `file` may be empty. The login and the TLS of `inherited`
  // each apply unless the file has its own.
  static absl::StatusOr<std::unique_ptr<WebGuard>> Open(const std::string& file, WebConfig inherited = {});
  ~WebGuard();
  std::shared_ptr<ServerTls> tls() const;  // Null for plain HTTP. It never changes.
  // Passes an allowed request to `handler`. Responds to others with 401 or 429.
  HttpResponse Answer(const HttpRequest& request, const HttpServer::Handler& handler);

 private:
  struct State;
  explicit WebGuard(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};
