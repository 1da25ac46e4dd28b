// The connection on a real redis-server: TLS, client certificates, ACL, restarts.
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>

#include <fstream>

#include <gtest/gtest.h>

#include "absl/strings/str_format.h"

#include "exporters/redis-sentinel/eyes/connection.h"
#include "exporters/redis-sentinel/eyes/subscription.h"
#include "exporters/redis-sentinel/eyes/node_eye.h"
#include "tests/support/loopback.h"
#include "tests/support/tls_peer.h"

using namespace std::chrono_literals;

namespace real_server_test {

constexpr char kServer[] = "/usr/bin/redis-server";

// A redis-server with the configuration given.
class Server {
 public:
  explicit Server(const std::string& configuration) {
    std::ofstream(file_) << "bind 127.0.0.1\nsave \"\"\ndir " << testing::TempDir() << "\n"
                         << configuration;
    Start();
  }
  ~Server() {
    Stop();
    unlink(file_.c_str());
  }

  void Start() {
    pid_ = fork();
    if (pid_ != 0) return;
    int null = open("/dev/null", O_RDWR);
    dup2(null, STDOUT_FILENO);
    dup2(null, STDERR_FILENO);
    execl(kServer, kServer, file_.c_str(), nullptr);
    _exit(127);
  }
  void Stop() {
    kill(pid_, SIGKILL);
    waitpid(pid_, nullptr, 0);
  }
  void Signal(int signal) { kill(pid_, signal); }

 private:
  const std::string file_ = testing::TempDir() + "/redis_" + std::to_string(getpid()) + ".conf";
  pid_t pid_ = -1;
};

int FreePort() { return Listen("127.0.0.1", 0, 1).port; }

class RealServer : public testing::Test {
 protected:
  void SetUp() override {
    if (access(kServer, X_OK) != 0) GTEST_SKIP() << "needs redis-server";
  }
  // Plain and TLS; clients must show the certificate `client_`.
  std::string Configuration() {
    return absl::StrFormat(
        "port %d\ntls-port %d\ntls-cert-file %s\ntls-key-file %s\ntls-ca-cert-file %s\n"
        "user default off\nuser admin on >admin ~* &* +@all\n"
        "user exporter on >hunter2 -@all +ping +info +psubscribe resetchannels &+* &-*\n",
        port_, tls_port_, own_.cert_file(), own_.key_file(), client_.cert_file());
  }
  RedisConnectionOptions Plain() {
    return {{"127.0.0.1", port_, {}}, "exporter", "hunter2", "", 4 << 20};
  }
  RedisConnectionOptions Tls() {
    RedisConnectionOptions o = Plain();
    o.stream.port = tls_port_;
    o.stream.tls = TlsOptions();
    o.stream.tls->ca_file = own_.cert_file();
    o.stream.tls->cert_file = client_.cert_file();
    o.stream.tls->key_file = client_.key_file();
    return o;
  }
  // Runs until the server is up.
  absl::StatusOr<Results> Await(RedisConnection& c, const Batch& batch) {
    Deadline deadline = Deadline::In(10s);
    auto results = c.Run(batch, deadline);
    while (absl::IsUnavailable(results.status()) && !deadline.Over())
      results = c.Run(batch, deadline);
    return results;
  }

  const Certificate own_{"IP:127.0.0.1"}, client_{"DNS:client"}, stranger_{"DNS:stranger"};
  const int port_ = FreePort(), tls_port_ = FreePort();
};

TEST_F(RealServer, APauseIsToldFromAnIdleWorker) {
  Server server(Configuration() + "user prober on >hunter2 -@all +info +pfcount ~sentinel-exporter:absent\n");
  const auto as = [&](const std::string& user) {
    return RedisConnectionOptions{Plain().stream, user, {user == "admin" ? "admin" : "hunter2", ""}};
  };
  RedisConnection admin(as("admin")), worker(as("admin")), writer(as("admin"));
  const auto info = [&] { return TakeInfo(Await(admin, {{"INFO"}}).value().front()).value(); };
  const auto block = [&](RedisConnection& client, const Command& command) {
    const Info::Number before = info().blocked_clients;
    const Deadline deadline = Deadline::In(10s);
    ASSERT_TRUE(client.Send({command}, deadline).ok());
    while (info().blocked_clients == before) ASSERT_FALSE(deadline.Over());
  };
  const auto poll = [&](PauseProbe& probe, int seconds) {
    for (int i = 0; i < seconds; ++i) {
      probe.Step(info(), false, Deadline::In(5s)).IgnoreError();
      Deadline::In(1s).Sleep();
    }
    return probe.Step(info(), false, Deadline::In(5s));
  };
  PauseProbe probe(as("prober")), denied(as("exporter"));
  EXPECT_FALSE(poll(probe, 1).value());
  EXPECT_EQ(info().misses_total, 0);
  block(worker, {"BLPOP", "jobs", "0"});
  EXPECT_FALSE(poll(probe, 2).value());
  EXPECT_EQ(info().misses_total, 1);

  ASSERT_TRUE(Await(admin, {{"CLIENT", "PAUSE", "900000", "WRITE"}}).ok());
  block(writer, {"SET", "a", "1"});
  EXPECT_TRUE(poll(probe, 1).value());
  EXPECT_TRUE(absl::IsPermissionDenied(poll(denied, 31).status()));
  EXPECT_EQ(ErrorCount(info(), "NOPERM"), 1);
  writer.Close();
  EXPECT_TRUE(poll(probe, 1).value());

  ASSERT_TRUE(Await(admin, {{"CLIENT", "UNPAUSE"}}).ok());
  EXPECT_FALSE(poll(probe, 1).value());
  EXPECT_FALSE(poll(denied, 1).ok()) << "nothing has shown it that the worker is idle";
  ASSERT_TRUE(Await(admin, {{"SET", "a", "2"}}).ok());
  EXPECT_FALSE(poll(denied, 1).value());
}

TEST_F(RealServer, AnswersPlainAndByTls) {
  Server server(Configuration());
  for (const RedisConnectionOptions& options : {Plain(), Tls()}) {
    RedisConnection connection(options);
    auto results = Await(connection, {{"INFO"}, {"SHUTDOWN"}, {"PING"}});
    ASSERT_TRUE(results.ok()) << results.status();
    ASSERT_EQ(results->size(), 3u);
    ASSERT_TRUE((*results)[0].ok()) << (*results)[0].status();
    EXPECT_NE((*results)[0]->text.find("\r\nrole:master\r\n"), std::string::npos);
    EXPECT_EQ((*results)[1].status().code(), absl::StatusCode::kPermissionDenied);
    EXPECT_EQ((*results)[2]->text, "PONG");
    EXPECT_EQ(connection.sessions(), 1);
  }
}

TEST_F(RealServer, SaysWhyNot) {
  Server server(Configuration());
  RedisConnection first(Tls());
  ASSERT_TRUE(Await(first, {{"PING"}}).ok());
  RedisConnectionOptions wrong_password = Plain(), no_password = Plain(), nameless = Tls(),
                    stranger = Tls(), untrusted = Tls(), misnamed = Tls(), plain_to_tls = Plain(),
                    tls_to_plain = Tls();
  wrong_password.password.value = "wrong";
  no_password.password.value = "";
  nameless.stream.tls->cert_file = nameless.stream.tls->key_file = "";
  stranger.stream.tls->cert_file = stranger_.cert_file();
  stranger.stream.tls->key_file = stranger_.key_file();
  untrusted.stream.tls->ca_file = stranger_.cert_file();
  misnamed.stream.tls->server_name = "redis.example";
  plain_to_tls.stream.port = tls_port_;
  tls_to_plain.stream.port = port_;
  using absl::StatusCode;
  struct Case { RedisConnectionOptions options; StatusCode code; std::string what; };
  for (const Case& c : std::vector<Case>{
           {wrong_password, StatusCode::kUnauthenticated, "WRONGPASS"},
           {no_password, StatusCode::kUnauthenticated, "requires a password"},
           {nameless, StatusCode::kPermissionDenied, "requires a client certificate"},
           {stranger, StatusCode::kPermissionDenied, "rejects the client certificate"},
           {untrusted, StatusCode::kPermissionDenied, "not trusted"},
           {misnamed, StatusCode::kPermissionDenied, "is not for redis.example"},
           {plain_to_tls, StatusCode::kUnavailable, ""},
           {tls_to_plain, StatusCode::kDeadlineExceeded, "TLS handshake"}}) {
    auto status = RedisConnection(c.options).Run({{"PING"}}, Deadline::In(500ms)).status();
    EXPECT_EQ(status.code(), c.code) << status;
    EXPECT_NE(std::string(status.message()).find(c.what), std::string::npos) << status;
  }
}

TEST_F(RealServer, ARestartBetweenTwoQuestionsIsNoFailure) {
  Server server(Configuration());
  for (const RedisConnectionOptions& options : {Plain(), Tls()}) {
    RedisConnection connection(options), other(options);
    ASSERT_TRUE(Await(connection, {{"PING"}}).ok());
    server.Stop();
    server.Start();
    ASSERT_TRUE(Await(other, {{"PING"}}).ok());
    auto results = connection.Run({{"PING"}}, Deadline::In(2s));
    EXPECT_TRUE(results.ok()) << results.status();
    EXPECT_EQ(connection.sessions(), 2);
  }
}

TEST_F(RealServer, AFrozenServerIsATimeoutAndThenAnswersAnew) {
  Server server(Configuration());
  RedisConnection connection(Tls());
  ASSERT_TRUE(Await(connection, {{"PING"}}).ok());
  server.Signal(SIGSTOP);
  for (int i = 0; i < 3; ++i)
    EXPECT_EQ(connection.Run({{"INFO"}}, Deadline::In(100ms)).status().code(),
              absl::StatusCode::kDeadlineExceeded);
  server.Signal(SIGCONT);
  auto results = connection.Run({{"PING"}}, Deadline::In(5s));
  ASSERT_TRUE(results.ok()) << results.status();
  EXPECT_EQ((*results)[0]->text, "PONG");
}

TEST_F(RealServer, OutOfClients) {
  Server server(Configuration() + "maxclients 1\n");
  RedisConnection first(Plain()), second(Plain());
  ASSERT_TRUE(Await(first, {{"PING"}}).ok());
  auto status = second.Run({{"PING"}}, Deadline::In(2s)).status();
  EXPECT_EQ(status.code(), absl::StatusCode::kUnavailable) << status;
  EXPECT_NE(std::string(status.message()).find("out of clients"), std::string::npos) << status;
}

TEST_F(RealServer, Subscribes) {
  Server server(Configuration());
  for (const RedisConnectionOptions& options : {Plain(), Tls()}) {
    RedisConnectionOptions admin = options;
    admin.user = admin.password.value = "admin";
    RedisConnection publisher(admin);
    ASSERT_TRUE(Await(publisher, {{"PING"}}).ok());
    Subscription subscription(options, {"+*", "-*"});
    auto opened = subscription.Open(Deadline::In(5s));
    ASSERT_TRUE(opened.ok()) << opened;
    ASSERT_TRUE(subscription.Ping(Deadline::In(5s)).ok());
    Deadline patience = Deadline::In(5s);
    while (subscription.Overdue(Clock::now()) > 0s && !patience.Over())
      ASSERT_TRUE(subscription.Receive(Deadline::In(50ms)).ok());
    EXPECT_EQ(subscription.Overdue(Clock::now()), Duration::zero());
    ASSERT_TRUE(publisher.Run({{"PUBLISH", "+sdown", "x"}, {"PUBLISH", "other", "y"}},
                              Deadline::In(5s)).ok());
    auto events = subscription.Receive(Deadline::In(5s));
    ASSERT_TRUE(events.ok()) << events.status();
    ASSERT_EQ(events->size(), 1u);
    EXPECT_EQ(events->at(0).channel, "+sdown");
    Subscription denied(options, {"+*", "other"});
    EXPECT_EQ(denied.Open(Deadline::In(5s)).code(), absl::StatusCode::kPermissionDenied);
  }
}

TEST_F(RealServer, ReportsTheSettingsThatAffectAFailover) {
  Server server(Configuration());
  RedisConnectionOptions admin = Plain();
  admin.user = "admin";
  admin.password = {"admin", ""};
  RedisConnection connection(admin);
  auto run = [&](const Batch& batch) { return Await(connection, batch).value_or(Results()); };
  auto read = [&] {
    SettingsQuery everything(true, true);
    Batch batch;
    everything.AddTo(batch, Clock::now());
    return everything.TakeFrom(run(batch), Clock::now()).value();
  };
  run({{"CONFIG", "SET", "save", "60 1"}, {"CONFIG", "SET", "min-replicas-to-write", "2"}});
  NodeSettings settings = read();
  EXPECT_EQ(settings.min_replicas_to_write, 2);
  ASSERT_NE(settings.all, nullptr);
  EXPECT_EQ(settings.all->at("save"), "60 1");
  EXPECT_EQ(settings.saves_snapshots, true);
  EXPECT_EQ(settings.syncs_aof, true);
  EXPECT_EQ(settings.loads_diskless, false);
  ASSERT_TRUE(settings.commands && settings.users);
  EXPECT_TRUE(settings.commands->contains("command eval"));
  EXPECT_EQ(settings.users->at("user admin"), "on ~* &* +@all");
  EXPECT_NE(settings.users->at("user admin passwords"), settings.users->at("user exporter passwords"));

  run({{"CONFIG", "SET", "save", ""}, {"CONFIG", "SET", "appendfsync", "no"}, {"CONFIG", "SET", "repl-diskless-sync", "no"}});
  settings = read();
  EXPECT_EQ(settings.saves_snapshots, false);
  EXPECT_EQ(settings.syncs_aof, false);
  EXPECT_EQ(settings.sync_delay_seconds, 0);

  // A user without the right is not queried again at the next interval.
  RedisConnection restricted(Plain());
  SettingsQuery query(true, false);
  Batch batch = {{"INFO"}};
  const Instant now = Clock::now();
  query.AddTo(batch, now);
  EXPECT_FALSE(query.TakeFrom(*Await(restricted, batch), now)->saves_snapshots);
  batch.clear();
  query.AddTo(batch, now + 1min);
  EXPECT_TRUE(batch.empty());
}

TEST_F(RealServer, WithoutSentinelsReportsOnlyTheSettingsThatAreUsed) {
  Server server(Configuration() + "save 60 1\nmin-replicas-to-write 2\n");
  RedisConnectionOptions admin = Plain();
  admin.user = "admin";
  admin.password = {"admin", ""};
  RedisConnection connection(admin);
  SettingsQuery query(/*read_settings=*/true, /*has_sentinels=*/false);
  query.Observe(TakeInfo(Await(connection, {{"INFO"}}).value().at(0)).value());
  Batch batch;
  query.AddTo(batch, Clock::now());
  const Results results = Await(connection, batch).value();
  EXPECT_EQ(results.at(0).value().items.size(), 4u);
  const NodeSettings settings = query.TakeFrom(results, Clock::now()).value();
  EXPECT_EQ(settings.saves_snapshots, true);
  EXPECT_EQ(settings.min_replicas_to_write, 2);
}

TEST_F(RealServer, EachChangeOfTheSettingsOrOfTheRightToReadThemShowsAtTheNextInterval) {
  Server server(Configuration());
  RedisConnectionOptions admin = Plain();
  admin.user = "admin";
  admin.password = {"admin", ""};
  RedisConnection connection(admin);
  SettingsQuery query(/*read_settings=*/true, /*has_sentinels=*/true);
  Instant now = Clock::now();
  const auto read_after = [&](const Command& change) {
    Batch batch = {change};
    query.AddTo(batch, now += kSettingsInterval);
    return query.TakeFrom(Await(connection, batch).value(), now).value();
  };
  EXPECT_EQ(read_after({"PING"}).min_replicas_to_write, 0);
  EXPECT_EQ(read_after({"PING"}).min_replicas_to_write, 0);
  EXPECT_EQ(read_after({"CONFIG", "SET", "min-replicas-to-write", "1"}).min_replicas_to_write, 1);
  EXPECT_TRUE(read_after({"ACL", "SETUSER", "shop"}).users->contains("user shop"));
  const NodeSettings denied = read_after({"ACL", "SETUSER", "admin", "-config"});
  EXPECT_FALSE(denied.all || denied.min_replicas_to_write);
  EXPECT_NE(denied.users, nullptr);
}

TEST(SettingsQuery, RequestsAllSettingsIfTheServerDoesNotReportThemByName) {
  const Batch all = {{"CONFIG", "GET", "*"}};
  const absl::StatusOr<Reply> replies[] = {ErrorOf("ERR wrong number of arguments"), Reply()};
  for (const absl::StatusOr<Reply>& reply : replies) {
    SettingsQuery query(/*read_settings=*/true, /*has_sentinels=*/false, /*is_requested=*/true);
    const auto batch_for = [&](const std::string& version) {
      Info info;
      info.run_id = info.version = version;
      query.Observe(info);
      Batch batch;
      query.AddTo(batch, Instant());
      return batch;
    };
    EXPECT_EQ(batch_for("6.2.14"), all);
    EXPECT_NE(batch_for("7.0.15"), all);
    EXPECT_FALSE(query.TakeFrom({reply}, Instant()));
    EXPECT_TRUE(query.Failures().empty());
    EXPECT_EQ(batch_for("7.0.15"), all) << "the next poll must not wait for the interval";
  }
}

TEST(SettingsQuery, DeniedSettingsCostEachProcessOneError) {
  SettingsQuery query(/*read_settings=*/true, /*has_sentinels=*/false);
  Instant now = Clock::now();
  for (const char* run_id : {"first", "second", "third"}) {
    Info info;
    info.run_id = run_id;
    info.version = "7.0.15";
    std::size_t errors = 0;
    for (int poll = 0; poll < 4; ++poll) {
      Batch batch;
      query.AddTo(batch, now += kSettingsInterval);
      errors += batch.size();
      query.TakeFrom(Results(batch.size(), ErrorOf("ERR unknown command 'CONFIG'")), now);
      query.Observe(info);
    }
    EXPECT_EQ(errors, 1u) << run_id;
  }
}

TEST_F(RealServer, ChecksTheRightsOfTheUserThatTheSentinelsHave) {
  Server server(Configuration() + "user checker on >hunter2 -@all +info +client|list +acl|dryrun\n" +
                "user watcher on >hunter2 allchannels -@all +multi +exec +slaveof +subscribe +client +acl\n");
  auto as = [&](const std::string& user) {
    RedisConnectionOptions options = Plain();
    options.user = user;
    return options;
  };
  RedisConnection checker(as("checker")), sentinel(as("watcher")), admin(as("watcher")), restricted(Plain());
  Info replica;
  replica.role = Role::kReplica;
  Instant now = Clock::now();
  auto poll = [&](SettingsQuery& query, RedisConnection& connection) {
    Batch batch = {{"INFO"}};
    query.Observe(replica);
    query.AddTo(batch, now += kSettingsInterval);
    return query.TakeFrom(Await(connection, batch).value(), now);
  };
  SettingsQuery query(false, true);
  EXPECT_EQ(poll(query, checker).value().rights.state, SentinelRights::kUnidentified);
  ASSERT_TRUE(Await(sentinel, {{"CLIENT", "SETNAME", "sentinel-5f3a9c01-pubsub"}, {"SUBSCRIBE", "hello"}}).ok());
  poll(query, checker);
  const SentinelRights denied = poll(query, checker).value().rights;
  EXPECT_EQ(denied.state, SentinelRights::kDenied);
  EXPECT_EQ(denied.user + ": " + denied.command, "watcher: CONFIG REWRITE");
  ASSERT_TRUE(Await(admin, {{"ACL", "SETUSER", "watcher", "+config|rewrite"}}).ok());
  EXPECT_EQ(poll(query, checker).value().rights.state, SentinelRights::kGranted);

  // An exporter without these rights does not ask at the next interval.
  SettingsQuery rejected(false, true);
  EXPECT_EQ(poll(rejected, restricted).value().rights.state, SentinelRights::kUnchecked);
  EXPECT_FALSE(poll(rejected, restricted));
}

TEST(SettingsQuery, RepeatsEachRejectedCommandOnlyAfterARestart) {
  Info replica;
  replica.run_id = "first";
  replica.role = Role::kReplica;
  SettingsQuery query(true, true);
  query.Observe(replica);
  auto rejected_at = [&](Duration elapsed) {
    Batch batch;
    query.AddTo(batch, Instant() + elapsed);
    query.TakeFrom(Results(batch.size(), absl::PermissionDeniedError("NOPERM")), Instant() + elapsed);
    return batch;
  };
  const Batch all = rejected_at(0min);
  EXPECT_EQ(std::ranges::count(all, Command{"ACL", "LIST"}), 1);
  EXPECT_TRUE(rejected_at(24h).empty());
  replica.run_id = "second";
  query.Observe(replica);
  EXPECT_EQ(rejected_at(25h), all);
  EXPECT_TRUE(rejected_at(26h).empty());
}

TEST_F(RealServer, ASlowServerGetsNoNewLoginAndItsLateRepliesAreDiscarded) {
  Server server(Configuration());
  for (const RedisConnectionOptions& options : {Plain(), Tls()}) {
    RedisConnection connection(options);
    ASSERT_TRUE(Await(connection, {{"PING"}}).ok());
    server.Signal(SIGSTOP);
    for (int i = 0; i < 3; ++i)
      EXPECT_TRUE(absl::IsDeadlineExceeded(connection.Poll({{"INFO"}, {"PING"}}, Deadline::In(300ms)).status()));
    server.Signal(SIGCONT);
    EXPECT_EQ(connection.Poll({{"PING", "latest"}}, Deadline::In(5s)).value().at(0)->text, "latest");
    EXPECT_EQ(connection.sessions(), 1);
  }
}

TEST_F(RealServer, ANeedlessPasswordCausesOnlyOneError) {
  Server server(absl::StrFormat("port %d\n", port_));
  RedisConnectionOptions options = Plain();
  options.user.clear();
  RedisConnection connection(options);
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(ErrorCount(TakeInfo(Await(connection, {{"INFO"}}).value().at(0)).value(), "ERR"), 1);
    connection.Close();
  }
}

TEST_F(RealServer, RenamedCommandsAreFoundAndTheirAbsenceCausesNoError) {
  for (bool renamed : {false, true})
    for (const std::string user : {"checker", "exporter"}) {
      Server server(Configuration() + "user checker on >hunter2 -@all +info +acl|dryrun\n" +
                    (renamed ? "rename-command CONFIG hidden\n" : ""));
      RedisConnectionOptions options = Plain();
      options.user = user;
      RedisConnection connection(options);
      RenamesQuery query;
      query.Begin();
      std::optional<bool> found;
      for (int poll = 0; poll < 2 && !found; ++poll) {
        Batch batch = {{"INFO"}};
        query.AddTo(batch);
        found = query.TakeFrom(Await(connection, batch).value());
      }
      EXPECT_EQ(found, renamed) << user;
      const Info info = TakeInfo(Await(connection, {{"INFO"}}).value().at(0)).value();
      EXPECT_EQ(info.errors_total.value().empty(), !renamed && user == "checker");
    }
}

}  // namespace real_server_test
