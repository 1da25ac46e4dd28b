#include <crypt.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "common/app/web_config.h"
#include "common/guarded.h"
#include "common/log.h"
#include "common/sha256.h"
#include "common/system/file.h"
#include "common/text/base64.h"
#include "common/text/strings.h"

namespace {

constexpr std::size_t kMaxRemembered = 1000;

struct Login {
  std::string user, password;
};

std::optional<Login> LoginIn(const std::string& authorization) {
  constexpr std::string_view kBasic = "basic ";
  if (!EqualsIgnoringCase(authorization.substr(0, kBasic.size()), kBasic)) return std::nullopt;
  auto text = FromBase64(std::string_view(authorization).substr(kBasic.size()));
  const std::size_t colon = text ? text->find(':') : std::string::npos;
  if (colon == std::string::npos) return std::nullopt;
  return Login{text->substr(0, colon), text->substr(colon + 1)};
}

}  // namespace

struct WebGuard::State {
  struct Rules {
    std::string stamp;
    std::shared_ptr<const WebConfig> config;
  };
  struct Tokens {
    double left = 0;
    Instant counted;
  };
  std::string file;
  WebConfig inherited;
  std::shared_ptr<ServerTls> tls;
  Guarded<Rules> rules;
  Guarded<Tokens> tokens;
  // Verifying a password takes about 0.1 s of CPU time. So only one is verified at a time, and correct ones are cached.
  // A client with a cached login does not wait for the others.
  Guarded<std::set<std::array<std::uint8_t, 32>>> verified_logins;
  Guarded<std::unique_ptr<crypt_data>> crypt_state;

  std::shared_ptr<const WebConfig> Newest() {
    const Rules known = rules.With([](Rules& r) { return r; });
    const std::string stamp = file.empty() ? "" : FileStamp(file);
    if (known.stamp == stamp) return known.config;
    Rules newest{stamp, known.config};
    auto read = ReadWebConfig(Fields::FromFile(file));
    if (read.ok())
      newest.config = std::make_shared<const WebConfig>(*std::move(read));
    else
      Log(Level::kError, "the old web configuration remains in use", {{"error", std::string(read.status().message())}});
    rules.With([&](Rules& r) { r = newest; });
    return newest.config;
  }

  bool IsAuthorized(const WebConfig& config, const std::string& authorization) {
    if (config.users.empty() && config.plain_login.empty()) return true;
    auto login = LoginIn(authorization);
    if (!login) return false;
    // The time that a comparison of digests takes reveals nothing about the password.
    if (config.users.empty()) return Sha256(login->user + ':' + login->password) == Sha256(config.plain_login);
    auto user = config.users.find(login->user);
    // An unknown user takes as long as a known one, so that the timing does not reveal user names.
    const std::string& hash = user != config.users.end() ? user->second : config.users.begin()->second;
    const auto key = Sha256(login->user + '\0' + hash + '\0' + login->password);
    if (user != config.users.end() && verified_logins.With([&](auto& known) { return known.count(key) > 0; }))
      return true;
    const bool matches = crypt_state.With([&](auto& data) {
      if (!data) data = std::make_unique<crypt_data>();
      const char* made = crypt_r(login->password.c_str(), hash.c_str(), data.get());
      return made != nullptr && made == hash;
    });
    if (!matches || user == config.users.end()) return false;
    verified_logins.With([&](auto& known) {
      if (known.size() >= kMaxRemembered) known.clear();
      known.insert(key);
    });
    return true;
  }

  bool HasToken(const WebConfig& config) {
    if (config.requests_per_second == 0) return true;
    return tokens.With([&](Tokens& t) {
      const Instant now = Clock::now();
      const double gained =
          t.counted == Instant() ? config.burst : Seconds(now - t.counted) * config.requests_per_second;
      t = {std::min(config.burst, t.left + gained), now};
      if (t.left < 1) return false;
      t.left -= 1;
      return true;
    });
  }
};

absl::StatusOr<std::unique_ptr<WebGuard>> WebGuard::Open(const std::string& file, WebConfig inherited) {
  auto state = std::make_unique<State>();
  state->file = file;
  State::Rules rules{file.empty() ? "" : FileStamp(file), std::make_shared<const WebConfig>()};
  if (!file.empty()) {
    auto read = ReadWebConfig(Fields::FromFile(file));
    if (!read.ok()) return read.status();
    if (read->tls) {
      for (auto* pem : {&read->tls->certificate, &read->tls->key, &read->tls->client_ca})
        if (!pem->file.empty()) pem->file = std::filesystem::path(file).parent_path() / pem->file;
      auto tls = ServerTls::Create(*read->tls);
      if (!tls.ok())
        return absl::InvalidArgumentError(file + ": tls_server_config: " + std::string(tls.status().message()));
      state->tls = *std::move(tls);
    }
    rules.config = std::make_shared<const WebConfig>(*std::move(read));
  }
  const auto verifies_clients = [](const WebConfig& config) {
    return config.tls && config.tls->clients == ServerTlsOptions::Clients::kVerified;
  };
  if (state->tls && verifies_clients(inherited) && !verifies_clients(*rules.config))
    return absl::InvalidArgumentError(file + ": tls_server_config: the usual exporter's settings demand client " +
                                      "certificates: add client_ca_file and client_auth_type here");
  if (inherited.tls && !state->tls) {
    auto tls = ServerTls::Create(*inherited.tls);
    if (!tls.ok())
      return absl::InvalidArgumentError("cannot protect the ports with TLS: " + std::string(tls.status().message()));
    state->tls = *std::move(tls);
  }
  for (const auto& [user, hash] : inherited.users)
    if (rules.config->users.empty() && !IsBcryptHash(hash))
      return absl::InvalidArgumentError(
          "cannot protect the ports with a login: the password's hash is not a bcrypt hash");
  state->inherited = std::move(inherited);
  state->rules.With([&](State::Rules& r) { r = std::move(rules); });
  return std::unique_ptr<WebGuard>(new WebGuard(std::move(state)));
}

WebGuard::WebGuard(std::unique_ptr<State> state) : state_(std::move(state)) {}
WebGuard::~WebGuard() = default;
std::shared_ptr<ServerTls> WebGuard::tls() const { return state_->tls; }

HttpResponse WebGuard::Answer(const HttpRequest& request, const HttpServer::Handler& handler) {
  const auto config = state_->Newest();
  HttpResponse response;
  if (!state_->HasToken(*config))
    response = TextResponse(429, "too many requests\n");
  else if (!state_->IsAuthorized(config->users.empty() ? state_->inherited : *config, request.authorization))
    response = TextResponse(401, "unauthorized\n", "WWW-Authenticate: Basic\r\n");
  else
    response = handler(request);
  response.headers += config->headers;
  return response;
}
