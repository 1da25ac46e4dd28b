#include "exporters/postgres-ha/eyes/patroni_config.h"

#include <cmath>
#include <string>

#include "common/json.h"
#include "common/text/strings.h"
#include "exporters/postgres-ha/answer.h"

namespace {

std::optional<double> NumberOf(JsonView json, double unset) {
  if (!json.exists()) return unset;
  auto number = json.Number();
  if (auto text = json.String()) number = ToNumber(std::string(*text));
  return number && *number >= 0 && std::isfinite(*number) ? number : std::nullopt;
}

std::optional<long long> IntegerOf(JsonView json, long long unset) {
  if (!json.exists()) return unset;
  auto number = json.Integer();
  if (auto text = json.String()) number = ToInteger(std::string(*text));
  return number && *number >= 0 ? number : std::nullopt;
}

bool Given(JsonView json) {
  return json.exists() && json.String() != "" && json.Integer() != 0 && json.Bool() != false;
}

absl::StatusOr<Json> ParseObject(const char* path, std::string_view body) {
  auto json = Json::Parse(body);
  if (!json.ok())
    return absl::DataLossError(path + (": " + std::string(json.status().message())));
  if (!json->view().IsObject()) return absl::DataLossError(path + std::string(": not an object"));
  return json;
}

}  // namespace

std::optional<bool> PatroniSwitch(JsonView json) {
  if (auto number = json.Integer(); number && (*number == 0 || *number == 1)) return *number == 1;
  if (auto value = json.Bool()) return value;
  const std::string text = AsciiLower(json.String().value_or(""));
  for (auto* on : {"on", "true", "yes", "1", "quorum"})
    if (text == on) return true;
  for (auto* off : {"off", "false", "no", "0"})
    if (text == off) return false;
  return std::nullopt;
}

absl::StatusOr<PatroniConfig> ParsePatroniConfig(std::string_view body) {
  auto json = ParseObject("/config", body);
  if (!json.ok()) return json.status();
  JsonView root = json->view(), standby = root["standby_cluster"];
  PatroniConfig config;
  config.ttl_seconds = NumberOf(root["ttl"], PatroniConfig::kDefaultTtlSeconds);
  config.loop_wait_seconds = NumberOf(root["loop_wait"], PatroniConfig::kDefaultLoopWaitSeconds);
  config.retry_timeout_seconds = NumberOf(root["retry_timeout"], PatroniConfig::kDefaultRetryTimeoutSeconds);
  config.maximum_lag_on_failover_bytes = IntegerOf(root["maximum_lag_on_failover"], 1 << 20);
  JsonView synchronous = root["synchronous_mode"];
  config.synchronous_mode = synchronous.exists() ? PatroniSwitch(synchronous) : false;
  const auto strict = PatroniSwitch(root["synchronous_mode_strict"]);
  config.synchronous_strict = strict.value_or(false);
  if (root["synchronous_mode_strict"].exists() && !strict) config.synchronous_mode.reset();  // nobody knows when commits wait
  config.failsafe = PatroniSwitch(root["failsafe_mode"]).value_or(false);
  config.standby_cluster =
      Given(standby["host"]) || Given(standby["port"]) || Given(standby["restore_command"]);
  config.read_only =
      PatroniSwitch(root["postgresql"]["parameters"]["default_transaction_read_only"]).value_or(false);
  config.race_backoff_seconds = NumberOf(root["primary_race_backoff"], 0).value_or(0);
  config.has_pre_promote = Given(root["postgresql"]["pre_promote"]);
  return config;
}

absl::StatusOr<PatroniStatus> ParsePatroniStatus(std::string_view body) {
  auto json = ParseObject("/patroni", body);
  if (!json.ok()) return json.status();
  auto seen = json->view()["dcs_last_seen"].Number();
  return PatroniStatus{seen && *seen > 0 ? seen : std::nullopt, json->view()["watchdog_failed"].Bool().value_or(false)};
}
