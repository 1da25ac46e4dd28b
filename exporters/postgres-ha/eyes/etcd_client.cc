#include "exporters/postgres-ha/eyes/etcd_client.h"

#include "common/endpoint/url.h"
#include "common/text/json_writer.h"
#include "common/net/net.h"
#include "exporters/postgres-ha/config.h"
#include "exporters/postgres-ha/eyes/etcd_answers.h"

namespace {

constexpr Duration kLogInBackOff = std::chrono::seconds(30);

}  // namespace

HttpOptions WithoutUser(HttpOptions http) {
  http.user.clear();
  http.password = {};
  return http;
}

EtcdClient::EtcdClient(std::string url, HttpOptions http)
    : url_(std::move(url)),
      endpoint_(HostPortOf(url_)),
      user_(http.user),
      password_(http.password),
      client_(WithoutUser(http)) {}

absl::Status EtcdClient::LogIn(const Deadline& deadline) {
  if (user_.empty() || !token_.empty()) return absl::OkStatus();
  auto password = password_.Read();
  if (!password.ok()) return Named(endpoint_, password.status());
  if (Clock::now() < log_in_not_before_ && *password == refused_) return refusal_;
  std::string json = JsonValue(JsonObject{{"name", user_}, {"password", *password}}).text();
  auto body = AskOnce("/v3/auth/authenticate", json, deadline);
  if (absl::IsPermissionDenied(body.status())) {
    log_in_not_before_ = Clock::now() + kLogInBackOff;
    refused_ = *password;
    refusal_ = body.status();
  }
  if (absl::IsFailedPrecondition(body.status())) return absl::OkStatus();  // etcd knows no users
  if (!body.ok()) return body.status();
  auto token = ParseEtcdToken(*body);
  if (token.ok()) token_ = *std::move(token);
  return token.status();
}

absl::StatusOr<std::string> EtcdClient::AskOnce(const std::string& path, const std::string& json,
                                                const Deadline& deadline) {
  auto reply = client_.Post(url_ + path, json, deadline, token_);
  if (!reply.ok()) return reply.status();
  if (reply->code == 200) return std::move(reply->body);
  return Named(endpoint_, EtcdError(reply->code, reply->body));
}

absl::StatusOr<std::string> EtcdClient::Ask(const std::string& path, const std::string& json,
                                            const Deadline& deadline) {
  if (auto s = LogIn(deadline); !s.ok()) return s;
  auto body = AskOnce(path, json, deadline);
  if (!absl::IsUnauthenticated(body.status()) || user_.empty()) return body;
  ForgetToken();
  if (auto s = LogIn(deadline); !s.ok()) return s;
  return AskOnce(path, json, deadline);
}

absl::Status EtcdClient::Watch(HttpStream& stream, const std::string& json,
                               const Deadline& deadline) {
  if (auto s = LogIn(deadline); !s.ok()) return s;
  return stream.Open(url_ + "/v3/watch", json, deadline, token_);
}

void EtcdClient::AddMembers(const Deadline& deadline, EtcdLook& look) {
  if (auto list = Ask("/v3/cluster/member/list", "{}", deadline); list.ok()) ReadEtcdMemberList(*list, look);
}

absl::Status EtcdClient::Look(const Deadline& deadline, EtcdLook& look) {
  look.endpoint = endpoint_;
  auto body = Ask("/v3/maintenance/status", "{}", deadline);
  absl::Status denied = absl::IsPermissionDenied(body.status()) ? body.status() : absl::OkStatus();
  if (!body.ok() && denied.ok()) return body.status();
  if (body.ok()) {
    auto status = ParseEtcdStatus(*body);
    if (!status.ok()) return status.status();
    look = *std::move(status);
    look.endpoint = endpoint_;
  } else {
    // Since 3.5.28 the status needs the role root. Every user may read the member list, which is enough for forecasts.
    AddMembers(deadline, look);
    look.answered = look.hides_status = look.voters.has_value();
  }
  if (look.answered) look.healthy = false;
  auto reply = client_.Get(url_ + "/health", deadline);
  if (look.answered && absl::IsDeadlineExceeded(reply.status())) return absl::OkStatus();
  if (!reply.ok()) return reply.status();
  auto healthy = ParseEtcdHealth(reply->body);
  if (!healthy.ok()) return healthy.status();
  look.answered = true;
  look.healthy = *healthy;
  return look.hides_status ? absl::OkStatus() : denied;
}

HttpOptions EtcdHttpFor(HttpOptions http, const std::string& configured_url) {
  if (http.tls.server_name.empty()) http.tls.server_name = HostOfUrl(configured_url);
  return http;
}

absl::StatusOr<std::string> IdentifyEtcd(const std::pair<std::string, HttpOptions>& endpoint,
                                         const std::string& address, const Deadline& deadline) {
  const auto& [url, http] = endpoint;
  EtcdLook look;
  const absl::Status status = EtcdClient(UrlAt(url, address), EtcdHttpFor(http, url)).Look(deadline, look);
  if (!look.member_id.empty()) return look.member_id;
  return status.ok() ? absl::DataLossError(address + ": etcd reports no member ID") : status;
}
