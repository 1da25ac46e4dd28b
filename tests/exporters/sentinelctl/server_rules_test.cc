// Tests what the reports take from the rules of a Prometheus server, which the test plays on loopback.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/sentinelctl/ownership.h"
#include "exporters/sentinelctl/reports/alerts.h"
#include "exporters/sentinelctl/reports/incident.h"
#include "tests/support/peer.h"

namespace sentinelctl::server_rules_test {

using namespace std::chrono_literals;

constexpr char kRules[] = R"json({"data":{"groups":[{"rules":[{"name":"PostgresLagging","query":"max(lag_seconds)>1",
  "labels":{"component":"postgres","priority":"P2","severity":"warning"},
  "annotations":{"summary":"{{ $labels.member }} lags by {{ $value }}"}}]}]}})json";

// Serves kRules, and answers a query with the series that `series_for` returns for the request.
Peer ServerWith(std::string (*series_for)(const std::string&)) {
  return Peer([series_for](const Socket& socket) {
    const std::string request = ReadRequest(socket);
    const std::string body =
        request.starts_with("GET /api/v1/rules ") ? kRules : R"({"data":{"result":[)" + series_for(request) + "]}}";
    const std::string length = "Content-Length: " + std::to_string(body.size());
    Send(socket, "HTTP/1.1 200 OK\r\nConnection: close\r\n" + length + "\r\n\r\n" + body, Deadline::In(10s));
  });
}

Prometheus ClientOf(const Peer& server, const Labels& selector) {
  return Prometheus({}, "http://127.0.0.1:" + std::to_string(server.port()), selector, Deadline::In(60s));
}

// The server evaluated the rule without the user's selector, so the query must be repeated as it is.
TEST(ServerRules, ASummaryHasTheValueOfItsOwnSeriesWhenTheAlertBegan) {
  const Peer server = ServerWith([](const std::string& request) -> std::string {
    if (!request.starts_with("GET /api/v1/query?query=max%28lag_seconds%29%3E1&time=1000.000 ")) return "";
    return R"({"metric":{"__name__":"lag_seconds","member":"pg1"},"value":[1000,"7"]},
              {"metric":{"__name__":"lag_seconds","member":"pg2","site":"cloud"},"value":[1000,"8"]},
              {"metric":{"__name__":"lag_seconds","member":"pg2"},"value":[1000,"9"]})";
  });
  std::vector<Alert> alerts;
  for (const char* member : {"pg1", "pg2", "pg3"})
    alerts.push_back({"PostgresLagging", "P2", member, 1000, 2000, false, "", {{"member", member}, {"team", "shop"}}});
  AddSummaries(ClientOf(server, {{"team", "shop"}}), alerts);
  EXPECT_EQ(alerts[0].summary, "pg1 lags by 7");
  EXPECT_EQ(alerts[1].summary, "pg2 lags by 9");
  EXPECT_EQ(alerts[2].summary, "pg3 lags by ...") << "no series has its labels";
}

TEST(ServerRules, ARecordingHasOnlyTheMetricsThatARuleNames) {
  const Peer server = ServerWith([](const std::string& request) -> std::string {
    const auto series = [](const std::string& labels) {
      return R"({"metric":{"job":"pg","instance":"a:1",)" + labels + R"(},"values":[[1000,"1"]]})";
    };
    if (request.find("query=count") != request.npos) return series(R"("service":"postgres")");
    if (request.find("query=up") != request.npos) return series(R"("__name__":"up")");
    return series(R"("__name__":"lag_seconds")") + "," + series(R"("__name__":"seconds")") + "," +
           series(R"("__name__":"lag_seconds_total")");
  });
  const auto files = RecordingOf(ClientOf(server, {}), 1000, 1060, 1000);
  ASSERT_TRUE(files.ok()) << files.status();
  EXPECT_THAT(*files, testing::ElementsAre(testing::Pair("postgres-ha.txt", "at 0.0\nlag_seconds 1\n")));
}

TEST(ServerRules, ARecordedAlertRemainsTheSuitesAfterItsRuleIsGone) {
  Labels labels = {{"component", "postgres"}, {"priority", "P1"}, {"severity", "critical"}};
  labels["alertname"] = "PostgresRpoMissed";
  EXPECT_TRUE(OwnTargets().IsOwnAlert(labels));
  labels["alertname"] = "PostgresRuleOfTheUser";
  EXPECT_FALSE(OwnTargets().IsOwnAlert(labels));
}

}  // namespace sentinelctl::server_rules_test
