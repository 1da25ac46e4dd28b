#include "common/pages/report_page.h"

#include <gtest/gtest.h>

#include "common/forecast/next_failure.h"

namespace report_page_test {

const Now kNow{Instant(), 1767323045};  // 2026-01-02T03:04:05Z

std::string Page(const std::vector<Report>& reports, ExporterState exporter = {}, bool paused = false) {
  exporter.program = "x-exporter";
  exporter.version = "1.0";
  exporter.metrics_path = "/metrics";
  return ReportPage(reports, exporter, paused, kNow);
}

bool Has(const std::string& page, const std::string& text) { return page.find(text) != page.npos; }

Report Down() {
  Report report;
  report.now = {Grade::kDown, "Site home is down", "For 4 min.", {{"Why", "no answer"}}, "SiteDown"};
  report.next = CardTitled(Survival::kNo, "It would not survive");
  report.tables = {{"Sites",
                    {"Site", "State", "Clients"},
                    {{{"home", false, "10.0.0.1"}, {"down", true, ""}, {"no", false, ""}}},
                    "1 other."}};
  report.strips = {{"home", kNow.unix_seconds - 3600, {{kNow.unix_seconds - 600, kNow.unix_seconds}}, "down now"}};
  report.events = {{kNow.unix_seconds - 65, "Went down.", "SiteDown"}, {kNow.unix_seconds - 86400, "Worked."}};
  return report;
}

TEST(ReportPage, DrawsUnknownPeriodsAsUnknown) {
  Report report = Down();
  const auto ago = [](double minutes) { return kNow.unix_seconds - 60 * minutes; };
  report.strips[0].unknown = {{ago(30), ago(20)}, {ago(90), ago(50)}, {ago(0.1), ago(0)}};
  const std::string page = Page({report});
  for (const char* part : {"M0 10H1380", "M1380 10H1390", "<rect x=1390 y=8 width=20 ", "M1410 10H1420",
                           "<rect x=1420 y=8 width=19 ", "M1439 10H1440"})
    EXPECT_TRUE(Has(page, part)) << part;
}

TEST(ReportPage, BeginsWithTheStatus) {
  const std::string page = Page({Down()});
  EXPECT_TRUE(Has(page, "<title>Site home is down</title>"));
  EXPECT_TRUE(Has(page, "<section class=\"card down\">\n<h1>Site home is down</h1>\n<p class=lead>For 4 min.</p>"));
  EXPECT_TRUE(Has(page, "<dt>Why</dt><dd>no answer</dd>"));
  EXPECT_TRUE(Has(page, "<a class=go href=\"runbooks/SiteDown\">Runbook: SiteDown</a>"));
  EXPECT_LT(page.find("<h1>"), page.find("<h2>It would not survive</h2>"));
  EXPECT_TRUE(Has(page,
                  "<th scope=row>home <small>10.0.0.1</small></th><td class=bad>down</td>"
                  "<td data-k=\"Clients\">no</td>"));
  EXPECT_TRUE(Has(page, "d=\"M0 10H1380\""));  // Monitoring began an hour ago.
  EXPECT_TRUE(Has(page, "<rect x=1380 y=8 width=60"));
  EXPECT_TRUE(Has(page, "<rect class=out x=1426 width=14"));  // Ten minutes are widened to be visible.
  EXPECT_TRUE(Has(
      page,
      "<div><time datetime=2026-01-02T03:03:00Z>03:03:00 UTC</time> <small>1 min 5 s ago</small></div><p>Went down. "
      "<a href=\"runbooks/SiteDown\">Runbook: SiteDown</a></p>"));
  EXPECT_TRUE(Has(page, "<time datetime=2026-01-01T03:04:05Z>1 Jan 03:04 UTC</time>"));
}

TEST(ReportPage, CollapsesEarlierEventsInsteadOfDroppingThem) {
  Report report = Down();
  report.events.resize(25, {kNow.unix_seconds - 90000, "An event."});
  report.events.back().text = "The oldest event.";
  const std::string page = Page({report});
  for (auto* text : {"5 earlier events", "The oldest event.", "keeps only recent events"})
    EXPECT_TRUE(Has(page, text)) << text;
}

TEST(ReportPage, ReloadsUnlessPaused) {
  EXPECT_TRUE(Has(Page({Down()}), "http-equiv=refresh"));
  EXPECT_TRUE(Has(Page({Down()}), "href=\"?pause\""));
  EXPECT_FALSE(Has(Page({Down()}, {}, true), "http-equiv=refresh"));
}

// A rejected password is retried only every 30 s. The error must stay visible meanwhile.
TEST(ReportPage, ShowsWhyAConnectionFailsAndWhenItIsTriedAgain) {
  const std::string page = Page(
      {},
      {.targets = {{"login", "pg1", true, false, false, "password authentication failed", 0, kNow.unix_seconds + 18},
                   {"new login", "pg1", true, true, false, "", kNow.unix_seconds - 300, 0, false},
                   {"new login", "10.0.0.1:5432", false, false, false, ""}}});
  EXPECT_TRUE(Has(page, "<td class=bad>password authentication failed <small>next attempt in 18 s</small></td>"));
  EXPECT_LT(page.find("password authentication failed"), page.find("<details>"));  // It is not collapsed.
  EXPECT_TRUE(Has(page, "<td>idle</td><td data-k=\"Last success\">02:59:05 UTC</td>"));
  EXPECT_TRUE(Has(page, "<td>not polled yet</td>"));
}

TEST(ReportPage, ShowsProblemsOfTheExporterItself) {
  EXPECT_FALSE(Has(Page({Down()}), "Exporter problem"));
  const std::string page = Page({Down()}, {.targets = {},
                                           .configured_unix_seconds = kNow.unix_seconds - 7200,
                                           .troubles = {{"Configuration", "x.yml:12: unknown key 'shedule'"}}});
  EXPECT_TRUE(Has(page, "<a href=\"#exporter\">Exporter problem</a>"));
  EXPECT_TRUE(Has(page, "<b>Configuration</b><p class=bad>x.yml:12: unknown key &#39;shedule&#39;</p>"));
  EXPECT_TRUE(Has(page, "The configuration in use was read 2 h ago."));
}

Report Cluster(const std::string& name, Grade now, Grade next) {
  Report report;
  report.now = {now, name + (now == Grade::kGood ? " works" : " is down"), "", {{"Why", "the reason of " + name}}, ""};
  report.next = next == Grade::kGood ? CardTitled(Survival::kYes, "It would survive")
                                     : CardTitled(Survival::kNo, "It would not survive");
  report.name = name;
  report.all = "clusters";
  return report;
}

TEST(ReportPage, TheWorstReportComesFirst) {
  const std::string page = Page({Cluster("a", Grade::kGood, Grade::kGood), Cluster("b", Grade::kDown, Grade::kWarn)});
  EXPECT_TRUE(Has(page, "<h1>b is down</h1>"));
  EXPECT_LT(page.find("the reason of b"), page.find("<h2>All clusters</h2>"));
  EXPECT_TRUE(Has(page, "<details id=r0>"));
  EXPECT_TRUE(Has(page, "<details id=r1 open>"));
  EXPECT_TRUE(Has(Page({Cluster("a", Grade::kGood, Grade::kGood), Cluster("b", Grade::kGood, Grade::kWarn)}),
                  "<h1>All 2 clusters are healthy</h1>\n<p class=lead>But b would not survive the next failure.</p>"));
  std::vector<Report> unsure = {Cluster("a", Grade::kGood, Grade::kGood), Cluster("b", Grade::kGood, Grade::kWarn)};
  unsure[1].next = CardFor(Survival::kUnknown);
  EXPECT_TRUE(Has(Page(unsure), "<p class=lead>It is unknown whether b would survive the next failure.</p>"));
  unsure[1].next = CardTitled(Survival::kWithExceptions, "It would survive, except at site north");
  EXPECT_TRUE(
      Has(Page(unsure), "<p class=lead>Each service would survive the next failure, with the exceptions below.</p>"));
}

TEST(ReportPage, OneFailedMachineIsOneHeadline) {
  std::vector<Report> reports;
  for (int i = 0; i < 50; ++i) reports.push_back(Cluster("c" + std::to_string(i), Grade::kDown, Grade::kWarn));
  reports[0].failed_machines = {"alone", "db1"};
  EXPECT_TRUE(Has(Page(reports), "<h1>50 of 50 clusters are down</h1>"));
  for (std::size_t i = 1; i < 40; ++i) reports[i].failed_machines = {"db1"};
  EXPECT_TRUE(Has(Page(reports), "<h1>Machine db1 has failed for 40 of 50 clusters</h1>\n<p class=lead>c0 is down. "));
}

// Fifty clusters that fail at once usually have a common cause, and must not open fifty sections.
TEST(ReportPage, CountsManyFailuresAndExpandsOnlyOne) {
  std::vector<Report> reports;
  for (int i = 0; i < 50; ++i) reports.push_back(Cluster("c" + std::to_string(i), Grade::kDown, Grade::kWarn));
  const std::string page = Page(reports);
  EXPECT_TRUE(Has(page, "<h1>50 of 50 clusters are down</h1>\n<p class=lead>c0 is down. "));
  int open = 0;
  for (std::size_t at = 0; (at = page.find(" open>", at)) != page.npos; ++at) ++open;
  EXPECT_EQ(open, 1);
  EXPECT_EQ(page.find("the reason of c0"), page.rfind("the reason of c0"));  // It appears only in the headline.

  // None would survive the next failure. The one that is down comes first, in the list and in the details.
  for (int i = 0; i < 50; ++i)
    reports[i] = Cluster("c" + std::to_string(i), i == 30 ? Grade::kDown : Grade::kGood, Grade::kWarn);
  const std::string weak = Page(reports);
  EXPECT_LT(weak.find("href=\"#r30\""), weak.find("href=\"#r0\""));
  EXPECT_LT(weak.find("<details id=r30 open>"), weak.find("<details id=r0 open>"));
  EXPECT_LT(weak.find("<summary>Details of the others</summary>"), weak.find("<details id=r11>"));
}

TEST(ReportPage, MergesRowsWithTheSameText) {
  Report report = Down();
  for (int i = 0; i < 40; ++i)
    report.next.rows.emplace_back("b" + std::to_string(i), i == 7 ? "As of 1 d ago." : "As of 1 h ago.");
  const std::string page = Page({report});
  EXPECT_TRUE(Has(page, "<dt>b0, b1, b2, b3 and 35 others</dt><dd>As of 1 h ago.</dd>"));
  EXPECT_TRUE(Has(page, "<dt>b7</dt><dd>As of 1 d ago.</dd>"));
}

TEST(ReportPage, CollapsesConnectionsWithTheFailingOnesFirst) {
  const std::string page = Page({}, {.targets = {{"site_check", "a", true, true, false, "", kNow.unix_seconds - 5},
                                                 {"site_check", "b", true, false, false, "refused", 0}}});
  EXPECT_TRUE(Has(page, "<summary>1 of 2 connections are ok</summary>"));
  EXPECT_TRUE(
      Has(Page({}, {.targets = {{"place", "a", true, true, false, "", 1}, {"report", "a", false, false, false, ""}}}),
          "<summary>1 connection is ok, 1 not polled yet</summary>"));
  EXPECT_TRUE(Has(Page({}, {.targets = {{.kind = "clock", .name = "host", .error = "", .tried = false}}}),
                  ", 1 idle</summary>"));
  EXPECT_TRUE(Has(page, "<td class=bad>refused</td><td data-k=\"Last success\">never</td>"));
  EXPECT_LT(page.find("refused"), page.find("03:04:00"));
}

TEST(ReportPage, EscapesAndAbbreviatesText) {
  Report report = Down();
  report.now.title = "<script>\"&'";
  report.now.lead = std::string(1999, 'x') + "\xC3\xA9" + std::string(9999, 'y');
  report.events.at(0).cause_name = "<script>";
  report.events.at(0).causes = {{"<script>", {"<script>", "\"><script>"}}};
  const std::string page = Page({report});
  EXPECT_EQ(page.find("<script"), page.rfind("<script>"));  // Only the script of the page itself.
  EXPECT_TRUE(Has(page, "&lt;script&gt;&quot;&amp;&#39;"));
  EXPECT_TRUE(Has(page, std::string(1999, 'x') + "...</p>"));  // The cut is visible, and splits no character.
  for (auto word : {"src=", "http:", "https:", "@import", "url("}) EXPECT_FALSE(Has(page, word)) << word;
}

// With dozens of Pi-holes, backups or clusters, a problem appears on the first screen wherever it is in the list.
TEST(ReportPage, ALongListBeginsWithProblemsAndCollapsesTheRest) {
  for (int many : {13, 30, 50})
    for (int bad : {0, many / 2, many - 1}) {
      Report report;
      report.now = {Grade::kWarn, "All", "", {}, ""};
      ReportTable table{"Backups", {"Name", "State"}, {}, ""};
      for (int i = 0; i < many; ++i)
        table.rows.push_back({{"backup" + std::to_string(i)}, {i == bad ? "broken" : "good", i == bad}});
      report.tables = {table};
      const std::string page = Page({report});
      EXPECT_LT(page.find("broken"), page.find(bad == 0 ? "backup1<" : "backup0<"));
      EXPECT_LT(page.find("broken"), page.find("<details id=\"more Backups\">"));
      EXPECT_TRUE(Has(page, std::to_string(many - 12) + " more, all healthy"));

      std::vector<Report> clusters;
      for (int i = 0; i < many; ++i)
        clusters.push_back({{i == bad ? Grade::kDown : Grade::kGood, "C" + std::to_string(i), "", {}, ""},
                            CardTitled(Survival::kYes, "Survives"),
                            {},
                            {},
                            {},
                            "c" + std::to_string(i),
                            "clusters"});
      const std::string all = Page(clusters);
      EXPECT_TRUE(Has(all, "<h1>C" + std::to_string(bad) + "</h1>"));
      EXPECT_LT(all.find("<details id=r" + std::to_string(bad) + " open>"), all.find("<details id=well>"));
    }
}

// The forecasts are sorted worst first. They are collapsed, because they rarely change.
TEST(ReportPage, ShowsTheImpactOfEachFailure) {
  Report report;
  report.now = {Grade::kGood, "It works", "", {}, ""};
  Forecast leader{"postgres", "orders", "part", "pg1", After::kTakesOver, "pg2 takes over."};
  leader.seconds = 27;
  leader.measured_unix_seconds = 1e9 - 86400;
  leader.lost_seconds = 0;
  report.forecasts = {{"postgres", "orders", "part", "pg2", After::kWorks, "pg1 goes on."},
                      leader,
                      {"postgres", "orders", "machine", "10.0.0.9", After::kDown, "etcd loses its majority."}};
  const std::string page = ReportPage({report}, {}, false, {Instant(), 1e9});
  const std::size_t sum = page.find("What if one of these 3 fails? 1 would take the service down."),
                    down = page.find("10.0.0.9"), slow = page.find(">up to 27 s "), well = page.find("pg1 goes on.");
  EXPECT_TRUE(sum < down && down < slow && slow < well && well != page.npos) << page;
  report.forecasts[2].after = After::kUnknown;
  EXPECT_TRUE(
      Has(ReportPage({report}, {}, false, {Instant(), 1e9}), "What if one of these 3 fails? 1 cannot be predicted."));
  report.forecasts.resize(2);
  EXPECT_TRUE(Has(ReportPage({report}, {}, false, {Instant(), 1e9}),
                  "What if one of these 2 fails? None would take the service down."));
}

TEST(ReportPage, ShowsStallsAndLinksToTheChecklists) {
  Report report;
  report.now = {Grade::kGood, "It works", "", {}, ""};
  Forecast stall{"postgres", "orders", "part", "pg2", After::kWorks, "Commits wait.", 40};
  stall.preconditions = {{"store_quorum", true, "2 of 3 remain.", 3},
                         {"route", Tri(), "<Unknown>.", {}, "Set routes."}};
  report.forecasts = {stall};
  const Now now{Instant(), 1e9};
  const std::string page = ReportPage({report}, {}, false, now);
  EXPECT_TRUE(Has(page, "40 s <small>by the current timeouts"));
  EXPECT_TRUE(Has(page, "href=\"?explain\""));
  EXPECT_FALSE(Has(page, "store_quorum"));
  const std::string checklists = ChecklistPage({report}, {}, now);
  for (const char* text :
       {"if pg2 fails", "store_quorum", "2 of 3 remain.", ">3 s<", "&lt;Unknown&gt;.", "Set routes."})
    EXPECT_TRUE(Has(checklists, text)) << text;
}

}  // namespace report_page_test
