// The exporter as a drop-in for redis_exporter: its settings, and the kinds of server that they may name.
#include "exporters/redis-sentinel/usual_exporter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <fstream>

#include "absl/strings/ascii.h"
#include "common/app/configuration.h"
#include "common/app/drop_in.h"
#include "common/endpoint/machines.h"
#include "common/text/key_variable.h"
#include "common/text/strings.h"
#include "exporters/redis-sentinel/advised_keys.h"
#include "exporters/redis-sentinel/config.h"
#include "exporters/redis-sentinel/eyes/node_eye.h"
#include "exporters/redis-sentinel/groups.h"
#include "exporters/redis-sentinel/usual_values.h"
#include "tests/exporters/redis-sentinel/fake_redis.h"
#include "tests/exporters/redis-sentinel/single_server.h"
#include "tests/support/files.h"
#include "tests/support/scoped_variables.h"

namespace usual_exporter_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using Values = ScopedVariables::Values;

struct Read {
  explicit Read(const Values& values) {
    unsetenv("REDIS_PASSWORD_FILE");  // Other tests set it.
    const ScopedVariables variables(values);
    const auto usual = RedisExporter().configuration();
    error = std::string(usual.status().message());
    if (!usual.ok()) return;
    warnings = usual->warnings;
    Fields fields = Fields::FromText("(environment)", usual->yaml);
    config = ReadDeployments(fields).value().at(0);
    Fields again = Fields::FromText("(environment)", usual->yaml);
    EXPECT_THAT(usual->targets, ElementsAre(LoadDeployments(again, {}).value().at(0).probes().at(0).name));
  }
  std::string Login() const { return config.node.user + "/" + config.node.password.Read().value(); }

  std::string error;
  std::vector<std::string> warnings;
  DeploymentConfig config;
};

TEST(RedisDropIn, AcceptsEveryFormOfTheAddress) {
  const std::vector<std::pair<std::string, std::string>> forms = {{"cache", "cache:6379"},
                                                                  {" cache:6380 ", "cache:6380"},
                                                                  {"redis://cache", "cache:6379"},
                                                                  {"redis://cache:6380/3?protocol=3", "cache:6380"},
                                                                  {"redis://cache:/", "cache:6379"},
                                                                  {"REDIS://my_cache", "my_cache:6379"},
                                                                  {"valkey://cache", "cache:6379"},
                                                                  {"tcp://cache:6380", "cache:6380"},
                                                                  {"\"redis://cache:6380\"", "cache:6380"},
                                                                  {"'cache:6380'", "cache:6380"},
                                                                  {"redis://[::1]:6380", "[::1]:6380"},
                                                                  {":6380", "localhost:6380"},
                                                                  {"redis://", "localhost:6379"},
                                                                  {"unix:///run/a@b.sock", "/run/a@b.sock"},
                                                                  {"/run/redis.sock", "/run/redis.sock"}};
  for (auto& [text, server] : forms) {
    const Read read(Values{{"REDIS_ADDR", text}});
    ASSERT_EQ(read.error, "") << text;
    EXPECT_EQ(ToText(read.config.drop_in_server.value()), server);
    EXPECT_FALSE(read.config.node.stream.tls) << text;
  }
  EXPECT_EQ(ToText(Read(Values{}).config.servers.at(0)), "localhost:6379");
}

TEST(RedisDropIn, EachAdvisedKeyReachesTheConfiguration) {
  for (const std::string_view key : RedisAdvisedKeys()) {
    const ScopedVariables variables(Values{{VariableOfKey(key), "1"}});
    EXPECT_THAT(RedisExporter().configuration().value().yaml,
                HasSubstr(std::string(key.substr(key.find('.') + 1)) + ": "));
  }
}

TEST(RedisDropIn, AdvisedKeysOfEachTypeAreRead) {
  const Read read(Values{{"REDIS_ADDR", "cache:26379"},
                         {"SENTINEL_PERSISTENCE", "none"},
                         {"SENTINEL_CANARY_ENABLED", "true"},
                         {"SENTINEL_EXPECTED_REPLICAS", "2"},
                         {"SENTINEL_OBJECTIVES_RTO", "1m"},
                         {"SENTINEL_PREFIX", "shop"},
                         {"SENTINEL_MASTERS", "a,b"},
                         {"SENTINEL_ADDRESS_MAP", "10.0.0.1:6379=192.0.2.1:7000"}});
  EXPECT_EQ(read.config.persistence, "none");
  EXPECT_EQ(read.config.canary.interval, 1s);
  EXPECT_EQ(read.config.expected_replicas, 2);
  EXPECT_EQ(read.config.rto_objective_seconds, 60);
  EXPECT_EQ(read.config.address_map.Dialled({"10.0.0.1", 6379}).port, 7000);
  EXPECT_THAT(Deployment(read.config).options().masters, ElementsAre("a", "b"));
}

TEST(RedisDropIn, NamesTheDeploymentAfterItsServer) {
  EXPECT_EQ(Read(Values{{"REDIS_ADDR", "redis://cache:6379"}}).config.name, "cache");
  EXPECT_EQ(Read(Values{{"REDIS_ADDR", "cache:6380"}}).config.name, "cache:6380");
  EXPECT_EQ(Read(Values{{"REDIS_ADDR", "localhost"}}).config.name, HostName());
}

TEST(RedisDropIn, ErrorsNameTheVariableAndRepeatNoSecret) {
  for (const char* text : {"", "\"\"", "http://:hunter2@cache", "redis://:hunter2@cache:port", "a:1,b:2",
                           "redis://:hunter2", "redis://:hunter2@a,redis://:hunter2@b"}) {
    const Read read(Values{{"REDIS_ADDR", text}});
    EXPECT_THAT(read.error, HasSubstr("REDIS_ADDR")) << text;
    EXPECT_THAT(read.error, Not(HasSubstr("hunter2")));
  }
  EXPECT_THAT(Read(Values{{"REDIS_ADDR", ""}}).error, HasSubstr("/discovery"));
  for (const char* name : {"REDIS_PASSWORD_FILE", "REDIS_EXPORTER_CONNECTION_TIMEOUT", "REDIS_EXPORTER_CHECK_KEYS"})
    EXPECT_THAT(Read(Values{{name, "/no=such"}}).error, HasSubstr(name));
}

TEST(RedisDropIn, TakesTheLoginFromTheUrlBeforeTheVariables) {
  const std::vector<std::pair<Values, std::string>> cases = {
      {{{"REDIS_ADDR", "redis://app:p%40ss$@cache"}, {"REDIS_USER", "u"}, {"REDIS_PASSWORD", "p"}}, "app/p@ss$"},
      {{{"REDIS_ADDR", "redis://:a@b/c#100%@cache/1"}}, "/a@b/c#100%"},
      {{{"REDIS_ADDR", "redis://:secret@cache"}, {"REDIS_USER", "u"}}, "u/secret"},
      {{{"REDIS_ADDR", "redis://secret@cache"}}, "/secret"},
      {{{"REDIS_ADDR", "redis://app@cache"}, {"REDIS_PASSWORD", "p"}}, "app/p"},
      {{{"REDIS_ADDR", "redis://:@cache"}, {"REDIS_PASSWORD", "${x}, 'y"}}, "/${x}, 'y"},
      {{{"REDIS_PASSWORD", "p"}, {"REDIS_PASSWORD_FILE", "/missing"}}, "/p"},
      {{{"REDIS_USER", "default"}, {"REDIS_PASSWORD", ""}}, "/"}};
  for (auto& [values, login] : cases) EXPECT_EQ(Read(values).Login(), login);
}

TEST(RedisDropIn, ReadsAPlainPasswordFileOrAMap) {
  const TemporaryDirectory directory;
  const std::string file = directory / "passwords";
  const auto read = [&](const std::string& text, const std::string& user = "") {
    std::ofstream(file) << text;
    return Read(Values{{"REDIS_ADDR", "cache:6379"}, {"REDIS_USER", user}, {"REDIS_PASSWORD_FILE", file}});
  };
  EXPECT_EQ(read("{plain\n").Login(), "/{plain");
  EXPECT_THAT(read(R"({"redis://other": "a",})").error, HasSubstr("not valid JSON"));
  EXPECT_EQ(read("12345").Login(), "/12345");
  const std::string map = R"({"redis://app@cache:6379": "a", "redis://cache": "b", "redis://cache:6380": "c"})";
  EXPECT_EQ(read(map).Login(), "/b");
  EXPECT_EQ(read(map, "app").Login(), "app/a");
  for (const char* text : {R"({"redis://other:6379": "c"})", ""}) {
    EXPECT_EQ(read(text).Login(), "/");
    EXPECT_THAT(read(text).warnings, ElementsAre(HasSubstr("has no password")));
  }
}

TEST(RedisDropIn, UsesTlsForItsSchemesAndForACa) {
  Values values = {{"REDIS_ADDR", "valkeys://cache"},
                   {"REDIS_EXPORTER_TLS_CA_CERT_FILE", "/ca.pem"},
                   {"REDIS_EXPORTER_SKIP_TLS_VERIFICATION", "True"}};
  const DeploymentConfig config = Read(values).config;
  EXPECT_EQ(config.node.stream.tls.value().ca_file, "/ca.pem");
  EXPECT_EQ(config.node.stream.tls.value().verify, TlsOptions::Verify::kNone);
  EXPECT_EQ(config.sentinel, config.node);
  EXPECT_EQ(Read(Values{{"REDIS_ADDR", "rediss://cache"}}).config.node.stream.tls, TlsOptions());
  values["REDIS_ADDR"] = "redis://cache";
  EXPECT_FALSE(Read(values).config.node.stream.tls);
  values.erase("REDIS_EXPORTER_SKIP_TLS_VERIFICATION");
  EXPECT_EQ(Read(values).config.node.stream.tls, (TlsOptions{"/ca.pem", "", "", ""}));
}

TEST(RedisDropIn, ReadsKeysAndTheTimeout) {
  const Read read(Values{{"REDIS_EXPORTER_CHECK_SINGLE_KEYS", "db2=jobs, 3=a%2Cb,,db1%3Dx"},
                         {"REDIS_EXPORTER_CHECK_KEYS", "celery,db0=user:*"},
                         {"REDIS_EXPORTER_CONNECTION_TIMEOUT", "1m30s"}});
  using enum WatchedKey::Series;
  EXPECT_EQ(read.config.series.keys, (std::set<WatchedKey>{{2, "jobs", false, kSize},
                                                           {3, "a,b", false, kSize},
                                                           {0, "db1=x", false, kSize},
                                                           {0, "celery", false, kSize},
                                                           {0, "user:*", true, kSize}}));
  EXPECT_THAT(read.warnings, testing::Each(HasSubstr("redis_key_value_as_string")));
  EXPECT_FALSE(read.config.series.skips_values);
  EXPECT_TRUE(Read(Values{{"REDIS_EXPORTER_DISABLE_EXPORTING_KEY_VALUES", "1"}}).config.series.skips_values);
  EXPECT_EQ(read.config.drop_in_timeout, 90s);
  EXPECT_EQ(Read(Values{}).config.drop_in_timeout, 15s);
  EXPECT_THAT(Read(Values{}).warnings, IsEmpty());
}

TEST(RedisDropIn, ScrapeAcceptsOnlyItsOwnServer) {
  const ScopedVariables variables(Values{{"REDIS_ADDR", "redis://:secret@cache"}});
  for (const char* target : {"cache", "CACHE:6379", "redis://cache:6379"})
    EXPECT_TRUE(RedisExporter().is_monitored(target)) << target;
  for (const char* target : {"", "cache:6380", "redis://cache@other", "other"})
    EXPECT_FALSE(RedisExporter().is_monitored(target)) << target;
}

TEST(RedisDropIn, NamesWhatChangesTheScrapeAndLeavesOurOwnFlags) {
  Exporter exporter;
  exporter.replaces = RedisExporter();
  const auto split = TakeUsualFlags(exporter, {"exporter", "--check-config", "--script", "s", "-debug",
                                               "--count-keys=a*", "--namespace=x", "--log.level=info"});
  EXPECT_THAT(split.value().own, ElementsAre("exporter", "--check-config", "--log.level=info"));
  EXPECT_THAT(split.value().flag_warnings,
              ElementsAre(HasSubstr("redis_script_values"), HasSubstr("--log.level"), HasSubstr("redis_keys_count"),
                          HasSubstr("always begin with redis_")));
  EXPECT_THAT(TakeUsualFlags(exporter, {"exporter", "--redis.password=x"}).value().flag_warnings,
              ElementsAre(HasSubstr("REDIS_PASSWORD")));
  unsetenv("REDIS_PASSWORD");
}

// The flags of redis_exporter 1.101, except for --version and --web.*, which are ours too. One that takes a value has
// a '='. Its variable follows a ':', unless it is REDIS_EXPORTER_ and the flag's name.
constexpr char kObeyedFlags[] =
    "basic-auth-hash-password= basic-auth-password= basic-auth-username= check-keys= check-single-keys= "
    "check-single-streams= check-streams= connection-timeout= disable-exporting-key-values disable-scrape-endpoint "
    "exclude-commandlog-metrics exclude-latency-histogram-metrics exclude-slowlog-metrics "
    "include-metrics-for-empty-databases:REDIS_EXPORTER_INCL_METRICS_FOR_EMPTY_DATABASES "
    "include-system-metrics:REDIS_EXPORTER_INCL_SYSTEM_METRICS redis.addr=:REDIS_ADDR redis.password=:REDIS_PASSWORD "
    "redis.password-file=:REDIS_PASSWORD_FILE redis.user=:REDIS_USER skip-checkkeys-for-role-master "
    "skip-tls-verification streams-exclude-consumer-metrics tls-ca-cert-file= tls-client-cert-file= "
    "tls-client-key-file= tls-server-ca-cert-file= tls-server-cert-file= tls-server-key-file= tls-server-min-version= "
    "tls-server-name= ";
constexpr char kIgnoredFlags[] =
    "append-instance-role-label check-key-groups= check-keys-batch-size= check-search-indexes= "
    "cluster-discover-hostnames config-command= count-keys= debug export-client-idle-threshold= export-client-list "
    "export-client-port include-cluster-slot-stats:REDIS_EXPORTER_INCL_CLUSTER_SLOT_STATS "
    "include-config-metrics:REDIS_EXPORTER_INCL_CONFIG_METRICS include-go-runtime-metrics "
    "include-keysizes-metrics:REDIS_EXPORTER_INCL_KEYSIZES_METRICS "
    "include-modules-metrics:REDIS_EXPORTER_INCL_MODULES_METRICS "
    "include-rdb-file-size-metric:REDIS_EXPORTER_INCL_RDB_FILE_SIZE_METRIC "
    "include-search-indexes-metrics:REDIS_EXPORTER_INCL_SEARCH_INDEXES_METRICS "
    "include-sentinel-peer-info:REDIS_EXPORTER_INCL_SENTINEL_PEER_INFO is-cluster is-tile38 log-format= log-level= "
    "lua-script-read-only max-distinct-key-groups= namespace= ping-on-connect redact-config-metrics "
    "redis-only-metrics script= set-client-name ";

void ExpectToTake(std::string_view flag_and_variable, bool is_ignored) {
  SCOPED_TRACE(flag_and_variable);
  Exporter exporter;
  exporter.replaces = RedisExporter();
  const std::vector<std::string_view> parts = Split(flag_and_variable, ':');
  const bool is_switch = !parts.front().ends_with('=');
  const std::string name(Trim(parts.front(), "="));
  std::string variable = parts.size() > 1 ? std::string(parts.back()) : "REDIS_EXPORTER_" + absl::AsciiStrToUpper(name);
  std::ranges::replace(variable, '-', '_');
  const ScopedVariables restored(Values{{variable, ""}});
  const auto warnings = [&](const std::vector<std::string>& arguments) {
    const SplitArguments split = TakeUsualFlags(exporter, arguments).value();
    EXPECT_THAT(split.own, IsEmpty());
    return Join(split.flag_warnings, "\n") + Join(IgnoredVariables(exporter, "", /*has_usual_flags=*/true), "\n");
  };
  const auto names = [](const std::string& text, const std::string& setting) {
    return text.find(setting + " of redis_exporter is ignored") != text.npos;
  };
  const std::string value = is_switch ? "true" : "7";
  EXPECT_EQ(names(is_switch ? warnings({"--" + name}) : warnings({"--" + name, value}), "--" + name), is_ignored);
  EXPECT_EQ(VariableText(variable), is_ignored ? "" : value);
  setenv(variable.c_str(), value.c_str(), 1);
  EXPECT_EQ(names(warnings({}), variable), is_ignored);
  if (!is_switch) return;
  setenv(variable.c_str(), "0", 1);
  EXPECT_THAT(warnings({"-" + name + "=false"}), Not(HasSubstr("ignored")));
}

TEST(RedisDropIn, TakesEachSettingOfTheNewestVersionAndNamesTheIgnoredOnes) {
  for (const std::string_view flag : SplitWords(kObeyedFlags, " ")) ExpectToTake(flag, /*is_ignored=*/false);
  for (const std::string_view flag : SplitWords(kIgnoredFlags, " ")) ExpectToTake(flag, /*is_ignored=*/true);
}

// The lab of the drop-in compares further forms with redis_exporter.
TEST(RedisDropIn, ReadsValuesAsGoDoes) {
  const std::vector<std::pair<std::string, double>> numbers = {
      {"8", 8},       {"+1.5E2", 150},          {"-.5", -0.5}, {"007", 7}, {"1_000", 1000},
      {"0x_1p4", 16}, {"-Infinity", -HUGE_VAL}, {"1e-999", 0}};
  for (auto& [text, number] : numbers) EXPECT_EQ(ParseKeyValue(text), number) << text;
  EXPECT_TRUE(std::isnan(ParseKeyValue("NaN").value()));
  for (const char* text :
       {"", " 1", "1 ", "--1", ".", "1e", "0x10", "1__0", "1_", "1,5", "1e999", "-nan", "nan(1)", "in"})
    EXPECT_EQ(ParseKeyValue(text), std::nullopt) << text;
  EXPECT_EQ(ParseKeyValue({"1\0002", 3}), std::nullopt);
}

Replay DropInAt(const std::string& server) {
  DeploymentOptions options = WithoutSentinel({server});
  options.drop_in_server = Address(server);
  return Replay(options);
}

TEST(RedisDropIn, WatchesASentinelAtAnyPortAsOne) {
  const std::string server = "10.88.0.11:5000";
  Replay replay = DropInAt(server);
  for (double t = 1; t < 6; ++t) replay.Step(NodeFailed(t, t + 0.01, server));
  RedisEvidence poll = NodeFailed(6, 6.01, server, absl::FailedPreconditionError("a Sentinel"));
  std::get<NodeLook>(poll.seen).is_sentinel = true;
  replay.Step(poll);
  EXPECT_THAT(replay.deployment.sentinels(), ElementsAre(server));
  EXPECT_THAT(replay.deployment.sets(), IsEmpty());
  for (const char* sentinel : {server.c_str(), "10.88.0.12:26379", "10.88.0.13:26379"})
    replay.Step(SentinelEvidence(7, 7.01, sentinel, {ViewOf(sentinel, k1)}));
  EXPECT_EQ(replay.deployment.AnnouncedMaster("mymaster"), k1);
  EXPECT_FALSE(replay.deployment.options().redis_nodes);
}

TEST(RedisDropIn, WatchesANodeAtThePortOfSentinelsAsOne) {
  const std::string server = "10.88.0.11:26379";
  Replay replay = DropInAt(server);
  EXPECT_THAT(replay.deployment.sentinels(), ElementsAre(server));
  RedisEvidence poll = SentinelEvidence(1, 1.01, server, {});
  poll.seen = SentinelLook{
      .sentinel = server, .status = absl::FailedPreconditionError("a node"), .info = {}, .views = {}, .is_node = true};
  replay.Step(poll);
  for (double t = 2; t < 6; ++t) replay.Step(NodeEvidence(t, t + 0.01, server, MasterInfo()));
  EXPECT_THAT(replay.deployment.sentinels(), IsEmpty());
  EXPECT_EQ(replay.Status().now.grade, Grade::kGood);
}

// Polls a scripted server once, as a drop-in polls a node.
std::shared_ptr<DeploymentBoard> PolledAt(const Peer& server) {
  const std::string name = "127.0.0.1:" + std::to_string(server.port());
  auto board = std::make_shared<DeploymentBoard>(DropInAt(name).deployment, kDeploymentRenderer);
  RedisConnectionOptions connection;
  connection.stream = {"127.0.0.1", server.port(), {}};
  NodeEye eye(board, name, connection, 1s, {30s}, /*read_settings=*/false, /*has_sentinels=*/false,
              /*counts_flushes=*/false, /*is_drop_in=*/true);
  EXPECT_EQ(eye.Look(Deadline::In(30s)).status, absl::OkStatus());
  return board;
}

TEST(RedisDropIn, RecognisesASentinelByItsResponse) {
  const Peer sentinel([](const Socket& client) {
    if (HeardCommand(client, {"INFO"})) Say(client, Bulk("# Server\r\nredis_version:7.0.15\r\nsentinel_tilt:0\r\n"));
    AwaitClose(client);
  });
  EXPECT_EQ(PolledAt(sentinel)->With([](const Deployment& d) { return d.sentinels().size(); }), 1u);
}

TEST(RedisDropIn, QueriesAClusterNodeForTheStateOfItsCluster) {
  const Peer node([](const Socket& client) {
    if (HeardCommand(client, {"INFO"}))
      Say(client, Bulk("# Server\r\nredis_version:7.0.15\r\nrole:master\r\ncluster_enabled:1\r\n"));
    if (HeardCommand(client, {"CLUSTER", "INFO"}) && HeardCommand(client, {"INFO", "cluster"}))
      Say(client, Bulk("cluster_state:fail\r\n") + Bulk(""));
    AwaitClose(client);
  });
  const auto state = [](const Deployment& d) {
    return d.sets().at("sessions").members().nodes.all().begin()->second.last.value().info.value().cluster_ok;
  };
  EXPECT_EQ(PolledAt(node)->With(state), false);
}

TEST(RedisDropIn, JudgesAnIdleClusterNodeByTheStateOfItsCluster) {
  SingleServer server;
  server.info.cluster_enabled = true;
  for (const bool is_ok : {true, false}) {
    server.info.cluster_ok = is_ok;
    server.Run(6);
    EXPECT_EQ(server.Faults(), is_ok ? "" : "cluster outage RedisNoMaster");
  }
}

}  // namespace usual_exporter_test
