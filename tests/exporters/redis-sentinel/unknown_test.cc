// A master that the exporter cannot query is in an unknown state, not down.
#include <cmath>

#include <gtest/gtest.h>

#include "common/system/errors.h"
#include "common/system/network_fault.h"
#include "exporters/redis-sentinel/eyes/connection.h"
#include "tests/exporters/redis-sentinel/course.h"
#include "tests/exporters/redis-sentinel/single_server.h"

namespace unknown_test {

// The first ten seconds of an exporter: three Sentinels report `view`, and each poll of the master ends like `look`.
struct FromTheStart : Replay {
  void Live(double from, const NodeLook& look, std::function<void(MasterView&)> change = {}) {
    for (double t = from; t < from + 10; t += 0.5) {
      for (auto& s : {kS1, kS2, kS3}) {
        MasterView view = ViewOf(s, k1);
        if (change) change(view);
        Step(SentinelEvidence(t, t + 0.01, s, {view}));
      }
      Step({{"redis " + k1, At(t + 0.1), At(t + 0.2)}, look});
    }
  }
};

NodeLook Failed(const absl::Status& status) { return {k1, status, {}, false, {}}; }
NodeLook Answered(const Info& info) { return {k1, absl::OkStatus(), info, false, {}}; }

const absl::Status kTimeout = absl::DeadlineExceededError("10.88.0.11:6379: no answer in time");
const absl::Status kNoRoute = SystemError("connect 10.88.0.11:6379", ENETUNREACH);
const absl::Status kReset = SystemError("10.88.0.11:6379", ECONNRESET);
const absl::Status kRefused = SystemError("connect 10.88.0.11:6379", ECONNREFUSED);

TEST(Unknown, MasterThatRejectsTheExporterIsNotDown) {
  Info other = MasterInfo();
  other.role.reset();  // An unknown role, such as "active-replica".
  for (const NodeLook& look : {Failed(ErrorOf("ERR unknown command 'INFO', with args beginning with: ")),
                               Failed(ErrorOf("NOPERM this user has no permissions to run the 'info' command")),
                               Failed(ErrorOf("ERR a proxy that does not know this")),
                               Failed(absl::PermissionDeniedError("tls: the certificate has expired")),
                               Failed(absl::DataLossError("10.88.0.11:6379: not RESP")), Answered(other)}) {
    FromTheStart c;
    c.Live(0, look);
    EXPECT_TRUE(std::isnan(c.Value("ha_service_up"))) << look.status;
    EXPECT_EQ(c.Value("ha_outages_total"), 0) << look.status;
    c.Live(10, Answered(MasterInfo()));
    EXPECT_EQ(c.Value("ha_service_up"), 1) << look.status;
  }
}

TEST(Unknown, AnyOtherErrorIsTheServersAndIsQuoted) {
  for (const std::string reply : {"ERR max requests limit exceeded", "no upstream host", "SUSPENDED by its user",
                                  "ERR unknown error", "ERR rate-limited, please contact support"}) {
    FromTheStart c;
    c.Live(0, Answered(MasterInfo()));
    c.Live(10, Failed(ErrorOf(reply)));
    EXPECT_EQ(c.Value("ha_service_up"), 0) << reply;
    std::string text;
    const Report status = c.Status();
    for (auto& [label, row] : status.now.rows) text += row;
    EXPECT_NE(text.find(reply), text.npos) << text;
    EXPECT_NE(text.find("an error of its own"), text.npos) << text;
    c.Live(20, Answered(MasterInfo()));
    EXPECT_EQ(c.Value("ha_service_up"), 1) << reply;
  }
}

// Examples are a container's address, a TLS port, and a name that only the Sentinels can resolve.
TEST(Unknown, AddressThatOnlyTheSentinelsReachIsNotDown) {
  for (auto& status : {kTimeout, kNoRoute, kReset, kRefused}) {
    FromTheStart c;
    c.Live(0, Failed(status));
    EXPECT_TRUE(std::isnan(c.Value("ha_service_up"))) << status;
    EXPECT_EQ(c.Value("ha_outages_total"), 0) << status;
    c.Live(10, Failed(status), [](MasterView& view) { view.master.flags.s_down = true; });
    EXPECT_EQ(c.Value("ha_service_up"), 0) << status;
  }
}

// The exporter's path is blocked or too slow. The master is down only if the Sentinels cannot reach it either, or if
// there is no other observer.
TEST(Unknown, BlockedPathIsNotAnOutage) {
  for (auto& status : {kTimeout, kNoRoute, kReset, kRefused}) {
    FromTheStart c;
    c.Live(0, Answered(MasterInfo()));
    c.Live(10, Failed(status));
    EXPECT_TRUE(std::isnan(c.Value("ha_service_up"))) << status;
    EXPECT_EQ(c.Value("ha_outages_total"), 0) << status;
    const ReportCard now = DescribeDeployment(c.deployment, NowAt(c.end)).at(0).now;
    EXPECT_NE(now.rows.at(0).second.find("the path is blocked"), std::string::npos);
    c.Live(20, Failed(status),
           [&](MasterView& view) { view.master.last_ok_ping = Milliseconds(std::lround(1000 * (c.end - 20))); });
    EXPECT_EQ(c.Value("ha_service_up"), 0) << status;
    FromTheStart alone;
    alone.Live(0, Answered(MasterInfo()));
    for (auto& s : {kS1, kS2, kS3}) alone.Step(SentinelFailed(10, 10.05, s));
    for (double t = 10.1; t < 13; t += 0.5) alone.Step({{"redis " + k1, At(t), At(t + 0.1)}, Failed(status)});
    // An exporter that has no route and reaches no server is itself cut off.
    EXPECT_EQ(alone.Value("ha_service_up") == 0, status != kNoRoute) << status;
  }
}

// On an overloaded machine, the polls of the Sentinels time out together with those of the master.
TEST(Unknown, ABriefSilenceIsNoOutageWithoutObserversEither) {
  for (int timeouts : {3, 4}) {
    FromTheStart c;
    c.Live(0, Answered(MasterInfo()));
    for (auto& s : {kS1, kS2, kS3}) c.Step(SentinelFailed(10, 10.5, s));
    double t = 10.1;
    for (int i = 0; i < timeouts; ++i, t += 0.55) c.Step(NodeFailed(t, t + 0.5, k1, kTimeout));
    c.Step({{"redis " + k1, At(t), At(t + 0.01)}, Answered(MasterInfo())});
    EXPECT_EQ(c.Value("ha_short_failures_total"), timeouts == 3);
    EXPECT_EQ(c.Value("ha_outages_total"), timeouts == 4);
  }
}

TEST(Unknown, MasterThatTheSentinelsCannotReachIsDown) {
  FromTheStart missed;  // The master died before the exporter started, and down-after is long.
  missed.Live(0, Failed(kTimeout), [](MasterView& view) { view.master.last_ok_ping = Milliseconds(12000); });
  EXPECT_EQ(missed.Value("ha_service_up"), 0);
}

// After a reload, the exporter may connect to another address, or without TLS.
TEST(Unknown, ReloadForgetsThatAnAddressWasReachable) {
  FromTheStart c;
  c.Live(0, Answered(MasterInfo()));
  c.deployment.Configure(OneDeployment());
  c.Live(10, Failed(kReset));
  EXPECT_TRUE(std::isnan(c.Value("ha_service_up")));
  EXPECT_EQ(c.Value("ha_outages_total"), 0);
}

const absl::Status kLookupFails = WithFault(absl::DeadlineExceededError("resolve db"), NetworkFault::kLookupFailed);

TEST(Unknown, AFailedLookupBeginsNoOutageAndEndsNone) {
  for (const bool was_down : {false, true}) {
    SingleServer server;
    server.Run(5);
    if (was_down) server.error = kRefused;
    server.Run(5);
    server.RestartExporter();
    server.error = kLookupFails;
    server.Run(60);
    EXPECT_EQ(server.Faults(),
              was_down ? "name_unresolved outage RedisNoMaster" : "lookup_fails danger RedisNobodyLooking");
    server.error = absl::OkStatus();
    server.Run(5);
    EXPECT_EQ(server.Faults(), "");
    EXPECT_EQ(server.service().outages().size(), was_down ? 1U : 0U);
  }
}

TEST(Unknown, AFailedLookupOfTheSentinelsIsNamed) {
  Replay c;
  c.Step(RedisEvidence{{"sentinel", At(0), At(1)}, SentinelLook{kS1, kLookupFails, {}, {}}});
  EXPECT_EQ(ExportedFaults(c.deployment, NowAt(c.end)),
            "lookup_fails danger RedisNoSentinelAnswers,no_sentinel danger RedisNoSentinelAnswers");
  Course restarted;
  restarted.RestartExporter();
  restarted.Step(RedisEvidence{{"sentinel", At(6), At(7)}, SentinelLook{kS1, kLookupFails, {}, {}}});
  EXPECT_NE(ExportedFaults(restarted.deployment, NowAt(7)).find("lookup_fails"), std::string::npos);
}

TEST(Unknown, NoSuchNameIsAnOutage) {
  SingleServer server;
  server.error = WithFault(absl::UnavailableError("resolve db"), NetworkFault::kNoSuchName);
  server.Run(10);
  EXPECT_EQ(server.Faults(), "name_unresolved outage RedisNoMaster");
}

TEST(Unknown, AFailedLookupOfTheRouteIsNoOutageOfIt) {
  SingleServer server;
  DeploymentOptions options = server.deployment.options();
  options.routes["mymaster"] = {"proxy", 6379, false};
  server.deployment.Configure(options);
  server.Run(20, [&] { server.Post(RouteLook{"mymaster", kLookupFails}); });
  EXPECT_EQ(server.Faults(), "lookup_fails danger RedisNobodyLooking");
}

TEST(Unknown, ADeletedNameOfTheSentinelsIsATicketAlsoAfterARestart) {
  Course c;
  const auto run = [&](int seconds, const std::vector<std::string>& addresses) {
    for (const double until = c.end + seconds; c.end < until;) {
      c.Step({{"name", At(c.end + 1), At(c.end + 1)}, NameLook{Address(kS1), addresses}});
      c.Views(c.end, k1);
      c.Looks(c.end, MasterInfo(), ReplicaInfo());
    }
    return ExportedFaults(c.deployment, NowAt(c.end));
  };
  const std::string ticket = "unwatched defect RedisNeedsAttention";
  EXPECT_EQ(run(5, {"10.88.0.11"}), "");
  EXPECT_EQ(run(50, {}), "");
  EXPECT_EQ(run(15, {}), ticket);
  c.RestartExporter();
  EXPECT_EQ(run(5, {}), ticket);
  EXPECT_EQ(run(1, {"10.88.0.11"}), "");
}

// INFO looks well in both: one of two required replicas is left, or the application's login is rejected.
TEST(Unknown, ARestartEndsNoOutageOfAMasterThatResponds) {
  for (const bool lacks_replicas : {true, false}) {
    SingleServer server;
    server.info.good_replicas = 1;
    const auto fail = [&] {
      if (lacks_replicas) server.info.errors_total = {{"NOREPLICAS", static_cast<long long>(server.end)}};
      if (!lacks_replicas) server.Post(ApplicationLook{"mymaster", k1, ErrorOf("WRONGPASS no")});
    };
    server.Run(5);
    server.Run(5, fail);
    server.RestartExporter();
    server.Run(lacks_replicas ? 60 : 8);
    server.Run(2, fail);
    EXPECT_EQ(server.Value("ha_service_up"), 0);
    EXPECT_TRUE(server.service().outages().empty());
    server.RestartExporter();
    server.info.good_replicas = 2;
    server.Run(20);
    EXPECT_EQ(server.Value("ha_service_up"), 1);
  }
}

TEST(Unknown, ErrorsMapToPollOutcomes) {
  const std::vector<std::pair<absl::Status, PollOutcome>> cases = {
      {kRefused, PollOutcome::kClosed},
      {kReset, PollOutcome::kSilent},
      {kTimeout, PollOutcome::kSilent},
      {ErrorOf("LOADING Redis is loading the dataset in memory"), PollOutcome::kRefusingWork},
      {Named("10.88.0.11:6379", ErrorOf("BUSY Redis is busy running a script")), PollOutcome::kRefusingWork},
      {ErrorOf("ERR max number of clients reached"), PollOutcome::kRefusingWork},
      {Named("10.88.0.11:6379", ErrorOf("MISCONF Redis is configured to save")), PollOutcome::kRefusingWork},
      {ErrorOf("OOM command not allowed"), PollOutcome::kRefusingWork},
      {ErrorOf("NOREPLICAS Not enough good replicas"), PollOutcome::kRefusingWork},
      {ErrorOf("WRONGTYPE Operation against a key"), PollOutcome::kRejectsExporter},
      {ErrorOf("NOPERM no"), PollOutcome::kRejectsExporter},
      {ErrorOf("WRONGPASS no"), PollOutcome::kRejectsExporter},
      {absl::ResourceExhaustedError("Too many open files"), PollOutcome::kLocalError},
      {absl::InternalError("password_file x cannot be read"), PollOutcome::kLocalError}};
  for (auto& [status, met] : cases) EXPECT_EQ(OutcomeOf(status), met) << status;
}

TEST(Unknown, OnlyTheServersReplyDecidesAndNotTheMessage) {
  const absl::Status busy = Reworded(ErrorOf("BUSY Redis is busy running a script"), "in other words");
  EXPECT_TRUE(IsBusy(busy));
  EXPECT_EQ(OutcomeOf(busy), PollOutcome::kRefusingWork);
  EXPECT_EQ(OutcomeOf(Named("OOM : MISCONF ", ErrorOf("ERR invalid argument: BUSY now"))),
            PollOutcome::kRejectsExporter);
  EXPECT_FALSE(IsOutOfClients(absl::UnavailableError("ERR max number of clients reached")));
}

}  // namespace unknown_test
