// Tests the page /service, and exporters that poll each other for it.
#include "common/app/peers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/forecast/next_failure.h"
#include "common/pages/report_json.h"
#include "common/pages/service_page.h"
#include "tests/common/exporting.h"
#include "tests/support/peer.h"

namespace peers_test {

using testing::HasSubstr;
using testing::Not;

PeerState PeerReporting(const std::string& name, Grade now, Grade next, const std::string& id) {
  Report report;
  report.now = {
      now, name + (now == Grade::kGood ? " works" : " is down"), "", {{"Why", "a <b>disk</b>"}}, "NoSuchRunbook"};
  report.next = next == Grade::kGood ? CardTitled(Survival::kYes, name + " would survive")
                                     : CardTitled(Survival::kNo, name + " would not survive");
  report.forecasts = {{name, "main", "machine", "localhost", After::kWorks, "It goes on.", 0, {}, 0, true},
                      {name, "main", "machine", "10.0.0.1", next == Grade::kGood ? After::kTakesOver : After::kDown,
                       "Of " + name + "."}};
  return {"http://" + name + ":1",
          std::make_shared<PeerReports>(PeerReports{name + "-exporter", id, "watch1", {report}}), 1000};
}

std::string Page(const std::vector<PeerState>& peers, double at = 1005) {
  Report own;
  own.now = {Grade::kGood, "Own works", "", {}, ""};
  own.next = CardTitled(Survival::kYes, "Own would survive");
  ExporterState exporter;
  exporter.program = "own-exporter";
  return ServicePage({own}, peers, exporter, false, {Instant(), at});
}

TEST(ServicePage, ListsTheWorstServiceFirst) {
  const std::string page = Page({PeerReporting("dns", Grade::kGood, Grade::kGood, "1"),
                                 PeerReporting("redis", Grade::kDown, Grade::kWarn, "2"),
                                 PeerReporting("pg", Grade::kWarn, Grade::kGood, "3")});
  EXPECT_THAT(page, HasSubstr("<h1>redis is down</h1>"));
  EXPECT_THAT(page, HasSubstr("<h2>pg is down</h2>"));
  EXPECT_THAT(page, HasSubstr("<a class=go href=\"http://redis:1/\">Status page of redis-exporter</a>"));
  EXPECT_THAT(page, HasSubstr("a &lt;b&gt;disk&lt;/b&gt;"));
  EXPECT_THAT(page, Not(HasSubstr("runbooks/NoSuchRunbook")));  // A later version may have added it.
  EXPECT_LT(page.find("<a href=\"http://pg:1/\">"), page.find("<a href=\"./\">own-exporter</a> <small>"));
}

TEST(ServicePage, ShowsHowEachExporterDatesAnOutage) {
  std::vector<PeerState> peers;
  for (const std::string since : {"09:04:47", "09:02:49"}) {
    PeerState& peer = peers.emplace_back(PeerReporting("site", Grade::kDown, Grade::kWarn, since));
    const auto response = std::make_shared<PeerReports>(*peer.response);
    response->reports[0].now.lead = "Down since " + since;
    peer.response = response;
  }
  EXPECT_THAT(Page(peers), HasSubstr("<dt>Seen from watch1</dt><dd>Down since 09:02:49</dd>"));
}

TEST(ServicePage, CombinesForecastsForTheSameMachine) {
  const std::string page = Page(
      {PeerReporting("dns", Grade::kGood, Grade::kGood, "1"), PeerReporting("pg", Grade::kGood, Grade::kWarn, "2")});
  EXPECT_THAT(page,
              HasSubstr("<h1>No outage reported by 3 exporters</h1>\n<p class=lead>But pg main would not survive"));
  EXPECT_THAT(page, HasSubstr("<td>pg main: Of pg.<br>dns main: Of dns.</td>"));
  EXPECT_THAT(page, HasSubstr("watch1 <small>the whole machine</small></th><td><b>no impact</b></td>"));
  EXPECT_THAT(Page({PeerReporting("dns", Grade::kGood, Grade::kGood, "1")}),
              HasSubstr("Each service would survive the next failure."));
}

TEST(ServicePage, PromisesNoSurvivalForAServiceWithoutRedundancy) {
  PeerState peer = PeerReporting("redis", Grade::kGood, Grade::kWarn, "1");
  const auto response = std::make_shared<PeerReports>(*peer.response);
  response->reports[0].next = {};
  peer.response = response;
  EXPECT_THAT(Page({peer}), HasSubstr("But redis main has no redundancy."));
  // The status page of two such services says the same.
  std::vector<Report> two(2, response->reports[0]);
  two[0].name = "a";
  two[1].name = "b";
  EXPECT_THAT(ReportPage(two, {}, false, {Instant(), 1000}), HasSubstr("But a and b have no redundancy."));
}

TEST(ServicePage, ListsEveryAffectedServiceOfAMachineOrCountsIt) {
  PeerState peer = PeerReporting("redis", Grade::kGood, Grade::kWarn, "1");
  const auto response = std::make_shared<PeerReports>(*peer.response);
  peer.response = response;
  auto& forecasts = response->reports[0].forecasts;
  forecasts.clear();
  const std::string why = "No failover is possible, because the master has no replica that could be promoted.";
  for (int i = 1; i <= 15; ++i)
    forecasts.push_back({"redis", "master" + std::to_string(i), "machine", "10.0.0.1", After::kDown, why});
  EXPECT_THAT(Page({peer}), HasSubstr("master12: " + why + "<br>3 more reasons."));
}

TEST(ServicePage, ShowsUnresponsivePeersAndNoPeerTwice) {
  PeerState silent = PeerReporting("redis", Grade::kGood, Grade::kGood, "2");
  silent.error = "connect 10.0.0.2:1: refused";
  std::string page = Page({PeerReporting("dns", Grade::kGood, Grade::kGood, "1"),
                           PeerReporting("alias", Grade::kGood, Grade::kGood, "1"),
                           silent,
                           {"http://never:1", {}, 0, "no such name"}},
                          1030);
  EXPECT_THAT(page, HasSubstr("redis-exporter on watch1 does not respond</h"));
  EXPECT_THAT(page, HasSubstr("last response arrived 30 s ago."));
  EXPECT_THAT(page, HasSubstr("connect 10.0.0.2:1: refused"));
  EXPECT_THAT(page, HasSubstr("<dt>Last report</dt><dd>redis works. redis would survive</dd>"));
  EXPECT_THAT(page, HasSubstr("http://never:1 does not respond</h"));
  EXPECT_THAT(page, Not(HasSubstr("alias")));
  page = Page({PeerReporting("dns", Grade::kGood, Grade::kGood, "1")}, 1100);  // Its response is stale.
  EXPECT_THAT(page, HasSubstr("dns-exporter on watch1 does not respond</h1>"));
}

TEST(ServicePage, ItsTitleClaimsNoMoreThanItCovers) {
  const std::string page = Page({});
  EXPECT_THAT(page, HasSubstr("<title>No outage reported by own-exporter</title>"));
  EXPECT_THAT(page, HasSubstr("This map covers no other exporter."));
  EXPECT_THAT(page, Not(HasSubstr("Everything")));
}

PeerState Parsed(const std::string& json) {
  return {"http://peer:1", std::make_shared<PeerReports>(ReadReportJson(json).value()), 1000};
}

TEST(ServicePage, APeerWithoutReportsIsUnknown) {
  EXPECT_THAT(Page({Parsed(R"({"program":"pihole-exporter","reports":[]})")}),
              HasSubstr("<section class=\"card unknown\">\n<h1>pihole-exporter reports no service</h1>"));
}

TEST(ServicePage, SaysHowManyCardsItOmits) {
  std::vector<PeerState> peers;
  for (std::string name : {"a", "b", "c", "d", "e", "f", "g"})
    peers.push_back(PeerReporting(name, Grade::kDown, Grade::kWarn, name));
  EXPECT_THAT(Page(peers), HasSubstr("The table below has 2 more."));
}

// Returns a JSON array of `count` items. A "#" in the item becomes its number.
std::string Repeated(const std::string& item, int count) {
  std::string items;
  for (int i = 0; i < count; ++i) {
    std::string numbered = item;
    if (const auto at = item.find('#'); at != item.npos) numbered.replace(at, 1, std::to_string(i));
    items += (i == 0 ? "" : ",") + numbered;
  }
  return "[" + items + "]";
}

TEST(PeerReports, AResponseWithTooManyEntriesIsRejected) {
  const std::string many = Repeated("{}", 60'000);
  for (const std::string& json : {
           R"({"reports":)" + Repeated("{}", 3000) + "}",
           R"({"reports":[{"plugs":)" + many + "}]}",
           R"({"reports":[{"plugs":[{"preconditions":)" + many + "}]}]}",
           R"({"reports":[{"now":{"rows":)" + many + "}}]}",
           R"({"reports":[],"machines":{"a":)" + many + "}}",
           R"({"reports":[],"unused":)" + Repeated("0", 400'000) + "}",
       })
    EXPECT_THAT(std::string(ReadReportJson(json).status().message()), HasSubstr("more than")) << json.substr(0, 50);
}

TEST(PeerReports, ThePageGrowsOnlyLinearlyWithAResponse) {
  const std::string name(100'000, 'x');
  const std::string many_reports = R"({"program":")" + name + R"(","reports":)" + Repeated("{}", 2000) + "}";
  EXPECT_LT(Page({Parsed(many_reports)}).size(), 1'000'000u);
  const std::string many_rows = R"({"reports":[{"now":{"rows":)" + Repeated(R"(["a","text #"])", 49'000) + "}}]}";
  EXPECT_THAT(Page({Parsed(many_rows)}), HasSubstr("text 48999"));
}

TEST(PeerReports, TooManyMachinesAreNotCombinedAndNotCalledHarmless) {
  const std::string machine = R"({"by":"machine","gone":"m#","after":"works","within_objectives":true})";
  const std::string page = Page({Parsed(R"({"reports":[{"plugs":)" + Repeated(machine, 3000) + "}]}")});
  EXPECT_NE(page.find("cannot combine so many"), page.npos);
  EXPECT_EQ(page.find("no impact"), page.npos);
}

// Two exporters list each other and themselves, and a third peer is broken.
TEST(Peers, PollEachOtherWithoutLoopsAndNotForVisitors) {
  Peer broken([](const Socket& s) {
    if (!ReadRequest(s).empty())
      Send(s, "HTTP/1.1 200 OK\r\n\r\n<script>alert(1)</script>", Deadline::In(std::chrono::seconds(5)));
  });
  const std::string to_broken = "http://127.0.0.1:" + std::to_string(broken.port());
  Exporting first("targets: [a]\npeers: {urls: ['" + to_broken + "']}\n");
  const std::string to_first = "http://127.0.0.1:" + std::to_string(first.port());
  Exporting second("targets: [a]\ndown: true\n", {}, {{"PEER_URLS", to_first + "/," + to_first}});
  const std::string to_second = "127.0.0.1:" + std::to_string(second.port());
  first.Reload("targets: [a]\npeers: {urls: ['" + to_broken + "', '" + to_first + "', '" + to_second + "']}\n");
  auto service = [](const Exporting& exporter) { return Ask(exporter.port(), "/service").body; };
  EXPECT_TRUE(Eventually([&] {
    return service(first).find("http://" + to_second + "/") != std::string::npos &&
           service(first).find("no report") != std::string::npos &&
           service(first).find("has not been polled yet") == std::string::npos;
  }));
  EXPECT_TRUE(Eventually([&] { return service(second).find(to_first + "/") != std::string::npos; }));
  const std::string page = service(first);
  EXPECT_THAT(page, Not(HasSubstr("<script>alert")));
  EXPECT_THAT(page, Not(HasSubstr("\"" + to_first + "/\"")));  // It recognises itself.
  EXPECT_THAT(Ask(first.port(), "/").body, HasSubstr("<a href=\"service\">"));
  const int polls = broken.connections();
  for (int i = 0; i < 50; ++i) service(first);
  EXPECT_LE(broken.connections(), polls + 2);  // Regular polls continue.
}

TEST(Peers, PassOnTheirOwnPeersToTheMap) {
  Peer broken([](const Socket& s) { ReadRequest(s); });
  const std::string to_broken = "http://127.0.0.1:" + std::to_string(broken.port());
  Exporting exporter("targets: [a]\npeers: {urls: ['" + to_broken + "']}\n");
  const PeerState peer = Parsed(Ask(exporter.port(), "/report?brief").body);
  EXPECT_THAT(peer.response->silent_peers, testing::ElementsAre(to_broken));
  EXPECT_THAT(Page({PeerReporting("dns", Grade::kGood, Grade::kGood, "1"), peer}), Not(HasSubstr("no impact")));
}

TEST(Peers, PassOnThatAPeerHasFallenSilent) {
  PeerState peer = PeerReporting("dns", Grade::kGood, Grade::kGood, "1");
  const auto passed_on = [&](double at) { return ReadReportJson(ReportJson({}, {}, {Instant(), at}, {peer})).value(); };
  peer.error = "refused";
  EXPECT_THAT(passed_on(1020).silent_peers, testing::IsEmpty()) << "It may only be restarting.";
  EXPECT_THAT(passed_on(1100).silent_peers, testing::ElementsAre(peer.url));
  EXPECT_THAT(passed_on(1100).peer_forecasts, Not(testing::IsEmpty()));
}

TEST(ServicePage, StaysPausedAfterItsRedirect) {
  Exporting exporter("targets: [a]\n");
  EXPECT_THAT(Ask(exporter.port(), "/service/?pause").head, HasSubstr("Location: ../service?pause"));
  EXPECT_THAT(Ask(exporter.port(), "/service/").head, Not(HasSubstr("pause")));
}

TEST(PeerForecasts, IncludeNoPartsExceptBackupFolders) {
  Report report;
  report.forecasts = {{"backup", "orders", "part", "place disk"}, {"postgres", "orders", "part", "pg1"}};
  const PeerState peer{"http://b:1", std::make_shared<PeerReports>(PeerReports{"b", "1", "watch1", {report}}), 1000};
  const PeerReports read = ReadReportJson(ReportJson({}, {}, {Instant(), 1000}, {peer})).value();
  EXPECT_THAT(read.peer_forecasts, testing::ElementsAre(testing::Field(&Forecast::gone, "place disk")));
}

}  // namespace peers_test
