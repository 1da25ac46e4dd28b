#include "exporters/pihole/eyes/legacy_poll.h"

#include "common/json.h"
#include "common/sha256.h"
#include "common/system/errors.h"
#include "common/text/known_secrets.h"
#include "exporters/pihole/eyes/api_answers.h"

namespace {

constexpr std::string_view kQueryPath = "/admin/api.php?";

// The token stands in a URL: anything else in it would be another question.
bool IsHexadecimal(const std::string& token) {
  return token.find_first_not_of("0123456789abcdefABCDEF") == token.npos;
}

void Forget(ApiSnapshot& snapshot) {
  snapshot.summary.value = nullptr;
  snapshot.blocking.value = nullptr;
  snapshot.replies.value = nullptr;
  snapshot.history.value = nullptr;
  snapshot.version.value = nullptr;
}

}  // namespace

LegacyPoll::LegacyPoll(ApiClient& client, const ApiOptions& options, Duration interval)
    : client_(client),
      options_(options),
      host_(options.host_header.empty() ? "pi.hole" : options.host_header),
      interval_(interval) {}

absl::StatusOr<std::string> LegacyPoll::Token() const {
  // eko's exporter needs only the password, from which Pi-hole 5 derives its token.
  if (options_.drop_in && options_.token.empty() && !options_.password.empty()) {
    const auto password = options_.password.Read();
    if (!password.ok()) return absl::UnauthenticatedError("password_file " + std::string(password.status().message()));
    return HexSha256(HexSha256(*password));
  }
  auto token = options_.token.Read();
  if (!token.ok())
    return absl::UnauthenticatedError("token_file " + std::string(token.status().message()));
  if (!IsHexadecimal(*token)) return absl::UnauthenticatedError("the token is not hexadecimal");
  return token;
}

absl::StatusOr<bool> LegacyPoll::IsThere(const Deadline& deadline) {
  ApiClient::Request request{.path = std::string(kQueryPath) + "version", .host = host_};
  auto reply = client_.Ask(request, deadline.AtMost(client_.timeout()));
  if (!reply.ok()) return reply.status();
  auto json = Json::Parse(reply->body);
  return reply->code == 200 && json.ok() && json->view()["version"].Integer().has_value();
}

absl::Status LegacyPoll::Poll(const Deadline& deadline, ApiSnapshot& snapshot) {
  auto fail = [&](ApiState state, const absl::Status& status) {
    client_.set_state(state);
    Forget(snapshot);
    return Named(client_.url(), status);
  };
  auto token = Token();
  if (!token.ok()) return fail(ApiState::kAuthFailed, token.status());
  ApiClient::Request request{.path = std::string(kQueryPath) + std::string(kLegacyQuery), .host = host_};
  NoteSecret(*token);
  if (!token->empty()) request.path += "&auth=" + *token;
  auto reply = client_.Ask(request, deadline.AtMost(client_.timeout()));
  if (!reply.ok()) return reply.status();
  if (reply->code != 200) return Forget(snapshot), client_.Refusal(request, *reply);
  auto json = Json::Parse(reply->body);
  if (!json.ok() && reply->body.find("Failed Host Check") != std::string::npos)
    return fail(ApiState::kBadResponse,
                absl::DataLossError("it does not know the name " + host_ + ": set host_header or SENTINEL_API_HOST_HEADER"));
  auto answer = json.ok() ? ReadLegacy(json->view())
                          : absl::DataLossError("/admin/api.php: the response is not JSON");
  if (absl::IsUnauthenticated(answer.status()))
    return fail(ApiState::kAuthFailed, answer.status());
  if (!answer.ok()) return fail(ApiState::kBadResponse, answer.status());
  snapshot.summary = PartOf(std::move(answer->summary), interval_);
  snapshot.blocking = PartOf(answer->blocking, interval_);
  snapshot.replies = PartOf(std::move(answer->replies), interval_);
  snapshot.history = PartOf(std::move(answer->history), interval_);
  snapshot.version = {};
  if (answer->version) snapshot.version = PartOf(*std::move(answer->version), interval_);
  return absl::OkStatus();
}
