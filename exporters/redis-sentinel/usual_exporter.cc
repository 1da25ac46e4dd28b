#include "exporters/redis-sentinel/usual_exporter.h"

#include <algorithm>
#include <cstdlib>
#include <cstring>

#include "absl/strings/str_cat.h"
#include "common/app/configuration.h"
#include "common/endpoint/machines.h"
#include "common/json.h"
#include "common/system/file.h"
#include "common/text/strings.h"
#include "exporters/redis-sentinel/advised_keys.h"
#include "exporters/redis-sentinel/groups.h"
#include "exporters/redis-sentinel/usual_values.h"

namespace {

constexpr char kForSeveralServers[] =
    "list several servers in a configuration file, and scrape them through /discovery (see REPLACING.md)";

absl::Status ErrorIn(const char* variable, const absl::Status& error) {
  return absl::InvalidArgumentError(std::string(variable) + " " + std::string(error.message()));
}

absl::StatusOr<RedisUrl> GivenServer() {
  const char* text = std::getenv("REDIS_ADDR");
  if (text != nullptr && Trim(text, " \t\"'").empty())
    return absl::InvalidArgumentError(absl::StrCat(
        "REDIS_ADDR (--redis.addr) is empty, but /scrape serves only the server that it names: ", kForSeveralServers));
  auto url = ParseRedisUrl(text != nullptr ? text : "localhost");
  return url.ok() ? url : ErrorIn("REDIS_ADDR (--redis.addr)", url.status());
}

// Each server usually has its own drop-in, and the rules tell deployments apart by their names.
std::string DeploymentName(const HostPort& server) {
  const std::string host = IsLoopback(ToText(server)) ? HostName() : server.host;
  return server.port == kRedisPort || server.port == 0 ? host : ToText({host, server.port});
}

// An entry with the user's name takes precedence over one without a user.
std::string PasswordInMap(JsonView map, const RedisUrl& server, const std::string& user) {
  std::string password;
  for (const auto& [key, value] : map.Members()) {
    const auto entry = ParseRedisUrl(key);
    if (!entry.ok() || !entry->NamesSameServer(server)) continue;
    if (entry->user == user || (entry->user.empty() && password.empty())) password = value.String().value_or("");
  }
  return password;
}

// The file is redis_exporter's map from addresses to passwords, or holds only the password. Returns "" without one.
absl::StatusOr<std::string> PasswordFromFile(const RedisUrl& server, const std::string& user,
                                             std::vector<std::string>& warnings) {
  constexpr std::size_t kMaxBytes = 1 << 20;
  if (!IsSet("REDIS_PASSWORD_FILE")) return "";
  const auto text = ReadFile(VariableText("REDIS_PASSWORD_FILE"), kMaxBytes);
  if (!text.ok()) return ErrorIn("the file in REDIS_PASSWORD_FILE", text.status());
  const auto json = Json::Parse(*text);
  const bool is_map = json.ok() && json->view().IsObject();
  // Such a text may have the passwords of other servers, so it must not be sent as one.
  if (!is_map && Trim(*text).starts_with('{') && text->find("://") != text->npos)
    return absl::InvalidArgumentError("the file in REDIS_PASSWORD_FILE is not valid JSON");
  if (!is_map && !Trim(*text).empty()) return Given("password_file", "REDIS_PASSWORD_FILE");
  const std::string password = is_map ? PasswordInMap(json->view(), server, user) : "";
  if (!password.empty()) return "password: " + Quoted(password);
  warnings.emplace_back("the file in REDIS_PASSWORD_FILE has no password for the server in REDIS_ADDR");
  return "";
}

// The URL takes precedence over the variables, and REDIS_PASSWORD over the file.
absl::StatusOr<std::string> AuthEntry(const RedisUrl& server, std::vector<std::string>& warnings) {
  const bool has_variable = IsSet("REDIS_PASSWORD") || IsSet("REDIS_PASSWORD_FILE");
  // As in redis-cli, a single word before '@' is the password, unless there is another one.
  const bool word_is_password = !server.password && !has_variable;
  const std::string in_url = word_is_password ? server.user : server.password.value_or("");
  const std::string user = word_is_password || server.user.empty() ? VariableText("REDIS_USER") : server.user;
  absl::StatusOr<std::string> password =
      in_url.empty() ? Given("password", "REDIS_PASSWORD") : "password: " + Quoted(in_url);
  if (password->empty()) password = PasswordFromFile(server, user, warnings);
  if (!password.ok() || password->empty()) return password;  // Without a password there is no login.
  return MapOf("redis_auth", {user.empty() ? "" : "user: " + Quoted(user), *password});
}

bool IsSwitchedOn(const char* variable) {
  const std::string value = AsciiLower(VariableText(variable));
  return value == "true" || value == "t" || value == "1";
}

bool IsSwitchedOff(const char* variable) {
  const std::string value = AsciiLower(VariableText(variable));
  return value == "false" || value == "f" || value == "0";
}

std::string RedisTlsEntry() {
  return "redis_tls: " + MapOf({Given("ca_file", "REDIS_EXPORTER_TLS_CA_CERT_FILE"),
                                Given("cert_file", "REDIS_EXPORTER_TLS_CLIENT_CERT_FILE"),
                                Given("key_file", "REDIS_EXPORTER_TLS_CLIENT_KEY_FILE"),
                                Given("server_name", "REDIS_EXPORTER_TLS_SERVER_NAME"),
                                IsSwitchedOn("REDIS_EXPORTER_SKIP_TLS_VERIFICATION") ? "verify: none" : ""});
}

// The keys of `drop_in` are named after these variables.
std::string DropInKey(std::string_view variable) { return AsciiLower(variable.substr(std::strlen("REDIS_EXPORTER_"))); }

absl::StatusOr<std::string> TimeoutEntry() {
  constexpr char kVariable[] = "REDIS_EXPORTER_CONNECTION_TIMEOUT";
  constexpr Duration kLongest = std::chrono::hours(1);
  const std::string text = VariableText(kVariable);
  if (text.empty()) return "";
  const auto given = text == "0" ? Duration() : ParseDuration(text);
  if (!given.ok()) return ErrorIn(kVariable, absl::InvalidArgumentError("is not a duration, such as 15s"));
  const Duration timeout = *given > Duration() ? std::min(*given, kLongest) : kLongest;  // Zero means no limit.
  return absl::StrCat("timeout: ", std::chrono::ceil<std::chrono::milliseconds>(timeout).count(), "ms");
}

absl::StatusOr<std::string> DropInEntry(std::vector<std::string>& warnings) {
  const auto timeout = TimeoutEntry();
  if (!timeout.ok()) return timeout;
  std::vector<std::string> entries = {*timeout, GivenMasters()};
  for (const std::string variable : {"REDIS_EXPORTER_CHECK_SINGLE_KEYS", "REDIS_EXPORTER_CHECK_KEYS",
                                     "REDIS_EXPORTER_CHECK_SINGLE_STREAMS", "REDIS_EXPORTER_CHECK_STREAMS"}) {
    const auto keys = ParseKeyList(VariableText(variable));
    if (!keys.ok()) return ErrorIn(variable.c_str(), keys.status());
    if (keys->empty()) continue;
    entries.push_back(DropInKey(variable) + ": " + QuotedList(*keys));
    if (variable.ends_with("KEYS") && !IsSwitchedOn("REDIS_EXPORTER_DISABLE_EXPORTING_KEY_VALUES"))
      warnings.push_back("of the values in " + variable +
                         ", only numbers are served: redis_key_value_as_string will be missing");
  }
  for (const char* variable :
       {"REDIS_EXPORTER_EXCLUDE_SLOWLOG_METRICS", "REDIS_EXPORTER_EXCLUDE_COMMANDLOG_METRICS",
        "REDIS_EXPORTER_EXCLUDE_LATENCY_HISTOGRAM_METRICS", "REDIS_EXPORTER_STREAMS_EXCLUDE_CONSUMER_METRICS",
        "REDIS_EXPORTER_SKIP_CHECKKEYS_FOR_ROLE_MASTER", "REDIS_EXPORTER_DISABLE_EXPORTING_KEY_VALUES"})
    if (IsSwitchedOn(variable)) entries.push_back(DropInKey(variable) + ": true");
  if (const char* variable = "REDIS_EXPORTER_INCL_METRICS_FOR_EMPTY_DATABASES"; IsSwitchedOff(variable))
    entries.push_back(DropInKey(variable) + ": false");
  return "drop_in: " + MapOf(entries);
}

absl::StatusOr<UsualConfiguration> RedisExporterConfiguration() {
  const auto url = GivenServer();
  if (!url.ok()) return url.status();
  const HostPort& server = url->address;
  const std::string name = DeploymentName(server);
  UsualConfiguration configuration{.yaml = "", .targets = {ProbeName(name, ToText(server))}};
  std::vector<std::string> entries = {"name: " + Quoted(name), "servers: " + QuotedList({ToText(server)}),
                                      url->address.tls ? RedisTlsEntry() : ""};
  for (const auto& entry : {AuthEntry(*url, configuration.warnings), DropInEntry(configuration.warnings)}) {
    if (!entry.ok()) return entry.status();
    entries.push_back(*entry);
  }
  configuration.yaml = WithAdvisedKeys(entries);
  return configuration;
}

bool IsGivenServer(std::string_view address) {
  if (IsSwitchedOn("REDIS_EXPORTER_DISABLE_SCRAPE_ENDPOINT")) return false;
  const auto given = GivenServer();
  const auto asked = ParseRedisUrl(address);
  return !address.empty() && given.ok() && asked.ok() && asked->NamesSameServer(*given);
}

std::vector<UsualSetting> RedisExporterSettings() {
  using enum UsualSetting::Use;
  constexpr bool kSwitch = true;
  return {
      {kServer, "REDIS_ADDR", "redis.addr", "the address or URL of one node or Sentinel"},
      {kObeyed, "REDIS_USER", "redis.user"},
      {kSecret, "REDIS_PASSWORD", "redis.password"},
      {kObeyed, "REDIS_PASSWORD_FILE", "redis.password-file"},
      {kObeyed, "REDIS_EXPORTER_TLS_CA_CERT_FILE", "tls-ca-cert-file"},
      {kObeyed, "REDIS_EXPORTER_TLS_CLIENT_CERT_FILE", "tls-client-cert-file"},
      {kObeyed, "REDIS_EXPORTER_TLS_CLIENT_KEY_FILE", "tls-client-key-file"},
      {kObeyed, "REDIS_EXPORTER_TLS_SERVER_NAME", "tls-server-name"},
      {kObeyed, "REDIS_EXPORTER_SKIP_TLS_VERIFICATION", "skip-tls-verification", "", kSwitch},
      {kObeyed, "REDIS_EXPORTER_CONNECTION_TIMEOUT", "connection-timeout"},
      {kObeyed, "REDIS_EXPORTER_CHECK_SINGLE_KEYS", "check-single-keys"},
      {kObeyed, "REDIS_EXPORTER_CHECK_KEYS", "check-keys"},
      {kObeyed, "REDIS_EXPORTER_CHECK_SINGLE_STREAMS", "check-single-streams"},
      {kObeyed, "REDIS_EXPORTER_CHECK_STREAMS", "check-streams"},
      {kObeyed, "REDIS_EXPORTER_STREAMS_EXCLUDE_CONSUMER_METRICS", "streams-exclude-consumer-metrics", "", kSwitch},
      {kObeyed, "REDIS_EXPORTER_SKIP_CHECKKEYS_FOR_ROLE_MASTER", "skip-checkkeys-for-role-master", "", kSwitch},
      {kObeyed, "REDIS_EXPORTER_DISABLE_EXPORTING_KEY_VALUES", "disable-exporting-key-values", "", kSwitch},
      {kObeyed, "REDIS_EXPORTER_EXCLUDE_SLOWLOG_METRICS", "exclude-slowlog-metrics", "", kSwitch},
      {kObeyed, "REDIS_EXPORTER_EXCLUDE_COMMANDLOG_METRICS", "exclude-commandlog-metrics", "", kSwitch},
      {kObeyed, "REDIS_EXPORTER_EXCLUDE_LATENCY_HISTOGRAM_METRICS", "exclude-latency-histogram-metrics", "", kSwitch},
      {kObeyed, "REDIS_EXPORTER_INCL_SYSTEM_METRICS", "include-system-metrics", "", kSwitch},  // Always served.
      {kObeyed, "REDIS_EXPORTER_INCL_METRICS_FOR_EMPTY_DATABASES", "include-metrics-for-empty-databases", "", kSwitch},
      {kObeyed, "REDIS_EXPORTER_DISABLE_SCRAPE_ENDPOINT", "disable-scrape-endpoint", "", kSwitch},
      {kListenAddress, "REDIS_EXPORTER_WEB_LISTEN_ADDRESS"},
      {kMetricsPath, "REDIS_EXPORTER_WEB_TELEMETRY_PATH"},
      {kWebUser, "REDIS_EXPORTER_BASIC_AUTH_USERNAME", "basic-auth-username"},
      {kWebPassword, "REDIS_EXPORTER_BASIC_AUTH_PASSWORD", "basic-auth-password"},
      {kWebPasswordHash, "REDIS_EXPORTER_BASIC_AUTH_HASH_PASSWORD", "basic-auth-hash-password"},
      {kWebCertificateFile, "REDIS_EXPORTER_TLS_SERVER_CERT_FILE", "tls-server-cert-file"},
      {kWebKeyFile, "REDIS_EXPORTER_TLS_SERVER_KEY_FILE", "tls-server-key-file"},
      {kWebClientCaFile, "REDIS_EXPORTER_TLS_SERVER_CA_CERT_FILE", "tls-server-ca-cert-file"},
      {kWebMinTlsVersion, "REDIS_EXPORTER_TLS_SERVER_MIN_VERSION", "tls-server-min-version"},

      // These change what the scrape job gets.
      {kIgnored, "REDIS_EXPORTER_NAMESPACE", "namespace",
       "the names of the series always begin with redis_; rename them with the job's metric_relabel_configs"},
      {kIgnored, "REDIS_EXPORTER_APPEND_INSTANCE_ROLE_LABEL", "append-instance-role-label",
       "the series lack the label instance_role; redis_instance_info has the role", kSwitch},
      {kIgnored, "REDIS_ALIAS", "redis.alias", "its versions from 1.0 on ignore it, too"},
      {kIgnored, "REDIS_FILE", "redis.file", kForSeveralServers},
      {kIgnored, "REDIS_EXPORTER_COUNT_KEYS", "count-keys",
       "redis_keys_count will be missing; for a few keys, use --check-keys and count(redis_key_size)"},
      {kIgnored, "REDIS_EXPORTER_CHECK_KEY_GROUPS", "check-key-groups",
       "redis_key_group_* and redis_number_of_distinct_key_groups will be missing"},
      {kIgnored, "REDIS_EXPORTER_SCRIPT", "script", "redis_script_values and redis_script_result will be missing"},
      {kIgnored, "REDIS_EXPORTER_IS_TILE38", "is-tile38", "redis_tile38_* will be missing", kSwitch},
      {kIgnored, "REDIS_EXPORTER_IS_CLUSTER", "is-cluster",
       "redis_key_* and redis_stream_* will be missing for the keys of other nodes", kSwitch},
      {kIgnored, "REDIS_EXPORTER_CLUSTER_*", "cluster-discover-hostnames",
       "the series of all nodes but the one in REDIS_ADDR will be missing", kSwitch},
      {kIgnored, "REDIS_EXPORTER_EXPORT_CLIENT_IDLE_THRESHOLD", "export-client-idle-threshold",
       "the number of idle clients will be missing"},
      {kIgnored, "REDIS_EXPORTER_EXPORT_CLIENT_*", "export-client-*", "redis_connected_client_* will be missing",
       kSwitch},
      {kIgnored, "REDIS_EXPORTER_PING_ON_CONNECT", "ping-on-connect",
       "redis_exporter_last_scrape_ping_time_seconds will be missing", kSwitch},
      {kIgnored, "REDIS_EXPORTER_INCL_CLUSTER_SLOT_STATS", "include-cluster-slot-stats",
       "the series of each slot will be missing", kSwitch},
      {kIgnored, "REDIS_EXPORTER_INCL_KEYSIZES_METRICS", "include-keysizes-metrics",
       "the distribution of key sizes will be missing", kSwitch},
      {kIgnored, "REDIS_EXPORTER_INCL_CONFIG_METRICS", "include-config-metrics",
       "redis_config_key_value and redis_config_value will be missing", kSwitch},
      {kIgnored, "REDIS_EXPORTER_INCL_MODULES_METRICS", "include-modules-metrics",
       "redis_module_info and redis_search_* will be missing", kSwitch},
      {kIgnored, "REDIS_EXPORTER_INCL_SEARCH_INDEXES_METRICS", "include-search-indexes-metrics",
       "redis_search_index_* will be missing", kSwitch},
      {kIgnored, "REDIS_EXPORTER_INCL_SENTINEL_PEER_INFO", "include-sentinel-peer-info",
       "redis_sentinel_peer_info will be missing", kSwitch},
      {kIgnored, "REDIS_EXPORTER_INCL_RDB_FILE_SIZE_METRIC", "include-rdb-file-size-metric",
       "redis_rdb_current_size_bytes will be missing", kSwitch},
      {kIgnored, "REDIS_EXPORTER_INCLUDE_GO_RUNTIME_METRICS", "include-go-runtime-metrics", "go_* will be missing",
       kSwitch},
      {kIgnored, "REDIS_EXPORTER_INCL*", "include-*", "its series will be missing", kSwitch},

      {kIgnored, "REDIS_EXPORTER_DEBUG", "debug", "use --log.level=debug", kSwitch},
      {kIgnored, "REDIS_EXPORTER_LOG_LEVEL", "log-level", "use --log.level"},
      {kIgnored, "REDIS_EXPORTER_LOG_FORMAT", "log-format", "use --log.format"},
      {kIgnored, "REDIS_EXPORTER_CONFIG_COMMAND", "config-command", "the usual series need no CONFIG"},
      {kIgnored, "REDIS_EXPORTER_CHECK_KEYS_BATCH_SIZE", "check-keys-batch-size", "each SCAN covers 1000 keys"},
      {kIgnored, "REDIS_EXPORTER_CHECK_SEARCH_INDEXES", "check-search-indexes"},
      {kIgnored, "REDIS_EXPORTER_MAX_DISTINCT_KEY_GROUPS", "max-distinct-key-groups"},
      {kIgnored, "REDIS_EXPORTER_LUA_SCRIPT_READ_ONLY", "lua-script-read-only", "", kSwitch},
      {kIgnored, "REDIS_EXPORTER_SET_CLIENT_NAME", "set-client-name", "", kSwitch},
      {kIgnored, "REDIS_EXPORTER_REDIS_ONLY_METRICS", "redis-only-metrics", "", kSwitch},
      {kIgnored, "REDIS_EXPORTER_REDACT_CONFIG_METRICS", "redact-config-metrics", "", kSwitch},
      {kIgnored, "REDIS_EXPORTER_*"},
  };
}

}  // namespace

std::optional<TlsOptions> TlsOfUsualCa() {
  if (!IsSet("REDIS_EXPORTER_TLS_CA_CERT_FILE") || IsSwitchedOn("REDIS_EXPORTER_SKIP_TLS_VERIFICATION"))
    return std::nullopt;
  return TlsOptions{.ca_file = VariableText("REDIS_EXPORTER_TLS_CA_CERT_FILE"),
                    .cert_file = VariableText("REDIS_EXPORTER_TLS_CLIENT_CERT_FILE"),
                    .key_file = VariableText("REDIS_EXPORTER_TLS_CLIENT_KEY_FILE"),
                    .server_name = VariableText("REDIS_EXPORTER_TLS_SERVER_NAME")};
}

UsualExporter RedisExporter() {
  return {.name = "redis_exporter",
          .port = 9121,
          .settings = RedisExporterSettings(),
          .configuration = RedisExporterConfiguration,
          .aliases = {{"/health", "/-/healthy"}},
          .target_path = "/scrape",
          .is_monitored = IsGivenServer,
          .has_default_server = true};
}
