#include "exporters/postgres-ha/eyes/etcd_answers.h"

#include "common/endpoint/url.h"
#include "common/json.h"
#include "common/text/base64.h"
#include "common/text/known_secrets.h"
#include "common/text/strings.h"
#include "common/text/utc_text.h"
#include "common/utf8.h"
#include "exporters/postgres-ha/answer.h"
#include "exporters/postgres-ha/eyes/patroni_history.h"

namespace {

constexpr std::size_t kMaxText = 256;   // of names and messages
constexpr std::size_t kMaxLooks = 1000; // of one answer

std::string TextOrNumber(JsonView json) {
  return OneLine(Abbreviate(json.String().value_or(""), kMaxText));
}

std::string MessageIn(JsonView json) { return OneLine(ServerMessage(json.String().value_or(""), kMaxText)); }

// "42" or 42; 0 when it is left out.
std::optional<long long> Integer(JsonView json) {
  if (!json.exists()) return 0;
  auto text = json.String();
  return text ? ParseExact<long long>(*text) : json.Integer();
}

absl::Status Damaged(const std::string& what) { return absl::DataLossError("etcd: " + what); }

absl::StatusOr<Json> Parse(std::string_view text) {
  auto json = Json::Parse(text);
  if (!json.ok()) return Damaged(std::string(json.status().message()));
  if (!json->view().IsObject()) return Damaged("not a JSON object");
  return json;
}

// The server's own words for an error, by what can be done about it.
absl::Status ServerError(const std::string& message) {
  auto says = [&](const char* words) { return message.find(words) != message.npos; };
  std::string what = "etcd reports: " + message;
  if (says("invalid auth token") || says("auth store is old"))
    return absl::UnauthenticatedError(what);
  if (says("permission denied") || says("user name is empty") || says("authentication failed"))
    return absl::PermissionDeniedError(what);
  if (says("authentication is not enabled")) return absl::FailedPreconditionError(what);
  return absl::UnavailableError(what);
}

// The bytes of a base64 string; "" when it is left out.
absl::StatusOr<std::string> Bytes(JsonView json) {
  if (!json.exists()) return "";
  auto bytes = FromBase64(json.String().value_or("?"));
  if (!bytes) return Damaged("a key or value that is not base64");
  return *std::move(bytes);
}

// The key `failover`: {} or {"leader": "pg1", "member": "pg2", "scheduled_at": "..."}.
std::optional<DcsLook> Request(const std::string& value, const Now& now) {
  DcsLook look;
  look.what = DcsLook::What::kRequestCleared;
  if (value.empty()) return look;
  auto json = Json::Parse(value);
  if (!json.ok() || !json->view().IsObject()) return std::nullopt;
  look.name = TextOrNumber(json->view()["leader"]);
  if (!look.name.empty()) look.what = DcsLook::What::kSwitchover;
  else if (!TextOrNumber(json->view()["member"]).empty()) look.what = DcsLook::What::kFailover;
  else return look;
  auto scheduled = ParseIsoTime(json->view()["scheduled_at"].String().value_or(""));
  constexpr double kYear = 366 * 86400;
  if (scheduled && *scheduled < now.unix_seconds + kYear) look.not_before = now.AtUnix(*scheduled);
  return look;
}

// A change of one key, or what it holds; nothing if it does not count.
std::optional<DcsLook> Change(std::string_view key, const std::string& value, const Now& now) {
  DcsLook look;
  if (key == "leader") {
    look.what = value.empty() ? DcsLook::What::kLockReleased : DcsLook::What::kLockTaken;
    look.name = value.substr(0, kMaxText);
    return look;
  }
  if (key == "failover") return Request(value, now);
  if (key != "history") return std::nullopt;
  auto history = ParseHistory(value);
  if (!history.ok()) return std::nullopt;
  look.what = DcsLook::What::kHistory;
  look.history = *std::move(history);
  return look;
}

// Adds what a {"key", "value", "mod_revision"} says.
absl::Status Add(JsonView kv, bool deleted, std::string_view prefix, const Now& now,
                 EtcdKeys& keys) {
  auto key = Bytes(kv["key"]), value = Bytes(kv["value"]);
  auto revision = Integer(kv["mod_revision"]);
  if (!key.ok()) return key.status();
  if (!value.ok()) return value.status();
  if (!revision || *revision <= 0) return Damaged("a key without its revision");
  keys.oldest = keys.oldest > 0 ? std::min(keys.oldest, *revision) : *revision;
  keys.newest = std::max(keys.newest, *revision);
  if (!key->starts_with(prefix)) return absl::OkStatus();
  auto look = Change(key->substr(prefix.size()), deleted ? "" : *value, now);
  if (look && keys.looks.size() < kMaxLooks) keys.looks.push_back(*std::move(look));
  return absl::OkStatus();
}

}  // namespace

void ReadEtcdMemberList(std::string_view body, EtcdLook& look) {
  constexpr std::size_t kMostVoters = 16;
  auto json = Parse(body);
  if (!json.ok()) return;
  if (look.member_id.empty()) look.member_id = json->view()["header"]["member_id"].String().value_or("");
  for (JsonView member : json->view()["members"].Items()) {
    const bool is_learner = member["isLearner"].Bool() == true;
    if (member["ID"].String() == look.member_id) {
      look.name = member["name"].String().value_or("");
      look.learner = is_learner;
    }
    if (is_learner) continue;
    look.voters = look.voters.value_or(0) + 1;
    if (look.voter_urls.size() == kMostVoters) continue;
    for (JsonView announced : member["clientURLs"].Items()) {
      const std::string url(announced.String().value_or(""));
      const std::string scheme = url.starts_with("https://") ? "https://" : "http://";
      if (url.starts_with(scheme)) look.voter_urls.emplace(member["ID"].String().value_or(""), scheme + HostPortOf(url));
    }
  }
}

absl::StatusOr<EtcdLook> ParseEtcdStatus(std::string_view body) {
  auto json = Parse(body);
  if (!json.ok()) return json.status();
  JsonView status = json->view();
  EtcdLook look;
  look.version = TextOrNumber(status["version"]);
  if (look.version.empty()) return Damaged("a status without a version");
  look.answered = true;
  // Identities are unsigned and may be too large for us: they are compared as they stand.
  auto leader = status["leader"].exists() ? status["leader"].String() : "0";
  if (!leader) return Damaged("a leader that is not a string");
  look.has_leader = *leader != "0";
  look.is_leader = *look.has_leader && status["header"]["member_id"].String() == *leader;
  look.member_id = status["header"]["member_id"].String().value_or("");
  look.learner = status["isLearner"].Bool().value_or(false);
  look.database_bytes = Integer(status["dbSize"]);
  look.database_used_bytes = Integer(status["dbSizeInUse"]);
  look.raft_term = Integer(status["raftTerm"]);
  look.raft_index = Integer(status["raftIndex"]);
  look.raft_applied_index = Integer(status["raftAppliedIndex"]);
  look.alarms = 0;
  for (JsonView error : status["errors"].Items())
    *look.alarms += TextOrNumber(error).find("alarm:") != std::string::npos;
  return look;
}

absl::StatusOr<bool> ParseEtcdHealth(std::string_view body) {
  auto json = Parse(body);
  if (!json.ok()) return json.status();
  std::string health = TextOrNumber(json->view()["health"]);
  if (health != "true" && health != "false") return Damaged("no health in the response");
  return health == "true";
}

absl::StatusOr<std::string> ParseEtcdToken(std::string_view body) {
  auto json = Parse(body);
  if (!json.ok()) return json.status();
  std::string token(json->view()["token"].String().value_or(""));
  // It becomes a header.
  bool printable = token.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
                                           "0123456789+/=_.-") == token.npos;
  if (token.empty() || !printable || token.size() > 8000) return Damaged("no token in the response");
  return token;
}

// {"error", "message", "code"} by etcd 3.4, {"message", "code"} since; plain text of what stands before
// its gateway.
absl::Status EtcdError(int http_code, std::string_view body) {
  auto json = Json::Parse(body);
  std::string message = json.ok() ? MessageIn(json->view()["error"]) : "";
  if (json.ok() && message.empty()) message = MessageIn(json->view()["message"]);
  if (!message.empty()) return ServerError(message);
  std::string what = "etcd: HTTP status " + std::to_string(http_code);
  if (http_code == 401) return absl::UnauthenticatedError(what);
  if (http_code == 404) what += ": the JSON gateway of etcd 3.4 or later is required";
  // Any other body is not etcd's, and may hold anything.
  else if (body.starts_with("CommonName of client") || body.starts_with("Client sent an HTTP request"))
    what += ": " + OneLine(ServerMessage(body, kMaxText));
  return http_code >= 500 ? absl::UnavailableError(what) : absl::DataLossError(what);
}

absl::StatusOr<EtcdKeys> ParseEtcdRange(std::string_view body, std::string_view prefix,
                                        const Now& now) {
  auto json = Parse(body);
  if (!json.ok()) return json.status();
  auto revision = Integer(json->view()["header"]["revision"]);
  if (!revision || *revision <= 0) return Damaged("no revision in the response");
  EtcdKeys found, keys;
  for (JsonView kv : json->view()["kvs"].Items())
    if (auto s = Add(kv, false, prefix, now, found); !s.ok()) return s;
  keys.oldest = keys.newest = *revision;
  keys.looks.resize(1);
  keys.looks[0].what = DcsLook::What::kConnected;
  for (DcsLook& look : found.looks) {
    if (look.what == DcsLook::What::kLockTaken) keys.looks[0].name = look.name;
    else if (look.what != DcsLook::What::kRequestCleared) keys.looks.push_back(std::move(look));
  }
  return keys;
}

absl::StatusOr<EtcdKeys> ParseEtcdWatch(std::string_view line, std::string_view prefix,
                                        const Now& now) {
  auto json = Parse(line);
  if (!json.ok()) return json.status();
  JsonView error = json->view()["error"], result = json->view()["result"];
  if (error.exists()) return ServerError(MessageIn(error["message"]) + MessageIn(error));
  if (!result.IsObject()) return Damaged("neither result nor error");
  if (result["compact_revision"].exists())
    return absl::OutOfRangeError("etcd: the changes since the last event have been compacted");
  if (result["canceled"].Bool().value_or(false))
    return ServerError("watch cancelled: " + MessageIn(result["cancel_reason"]));
  EtcdKeys keys;
  for (JsonView event : result["events"].Items()) {
    bool deleted = event["type"].String() == "DELETE";
    if (auto s = Add(event["kv"], deleted, prefix, now, keys); !s.ok()) return s;
  }
  return keys;
}

std::set<std::string> ParseEtcdScopes(std::string_view body, std::string_view space) {
  std::set<std::string> scopes;
  auto json = Json::Parse(body);
  if (!json.ok()) return scopes;
  for (JsonView kv : json->view()["kvs"].Items()) {
    const std::string key = FromBase64(kv["key"].String().value_or("")).value_or("");
    const std::size_t end = key.find('/', space.size());
    if (key.starts_with(space) && end != key.npos && scopes.size() < 10)
      scopes.insert(OneLine(key.substr(space.size(), std::min(end - space.size(), kMaxText))));
  }
  return scopes;
}

absl::StatusOr<long long> ParseEtcdRevision(std::string_view body) {
  auto json = Parse(body);
  if (!json.ok()) return json.status();
  auto kvs = json->view()["kvs"].Items();
  auto revision = kvs.empty() ? 0 : Integer(kvs[0]["mod_revision"]);
  if (!json->view()["header"].IsObject() || !revision) return Damaged("not a response to a range request");
  return *revision;
}
