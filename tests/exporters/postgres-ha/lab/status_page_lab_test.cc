#include <regex>

#include <gtest/gtest.h>

#include "tests/exporters/postgres-ha/lab/exporter.h"
#include "tests/exporters/postgres-ha/lab/lab.h"

// The status page as a browser reads it, before and after a switchover.

using namespace std::chrono_literals;

namespace status_page_lab_test {

class StatusPageLab : public LabTest {
 protected:
  // The document as the browser understood it.
  std::string Read(const Exporter& exporter) {
    std::string profile = testing::TempDir() + "status-page-browser";
    auto browser = RunCommand(
        {"chromium", "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage",
         "--no-proxy-server", "--user-data-dir=" + profile, "--dump-dom",
         "http://127.0.0.1:" + std::to_string(exporter.port()) + "/"},
        Deadline::In(60s));
    RunCommand({"rm", "-r", profile}, Deadline::In(10s));
    EXPECT_EQ(browser.code, 0) << browser.output;
    return browser.output;
  }
};

testing::AssertionResult Finds(const std::string& document, const std::string& pattern) {
  if (std::regex_search(document, std::regex(pattern))) return testing::AssertionSuccess();
  return testing::AssertionFailure() << pattern << " is not in\n" << document;
}

TEST_F(StatusPageLab, TellsInABrowserHowItIsAndWhatHappened) {
  std::string leader = lab.Leader(), replica = lab.Replica();
  Exporter exporter(TwoSites());
  exporter.AwaitHealthy();
  exporter.Await(90, "it is known who could take over", [&](const Page& page) {
    return page.Is("ha_without", {{"by", "part"}, {"gone", leader}, {"after", "takes_over"}}, 1);
  });
  std::string before = Read(exporter);
  EXPECT_TRUE(Finds(before, "<h1>PostgreSQL cluster sentinel is up</h1>"));
  EXPECT_TRUE(Finds(before, leader + " is the leader and accepts writes"));
  EXPECT_TRUE(Finds(before, "If PostgreSQL on " + leader + " fails</dt><dd>" + replica + " is promoted automatically"));
  EXPECT_TRUE(Finds(before, "<p>No outage or other event has been observed.</p>"));

  ASSERT_TRUE(lab.Do("patroni", "switchover"));
  exporter.Await(60, "the switchover is over", [&](const Page& page) {
    return page.Is("ha_failovers_total", {{"service", "postgres"}, {"kind", "switchover"}}, 1) &&
           page.Is("ha_last_failover_lost_high_seconds", {{"service", "postgres"}}, 0);
  });
  std::string after = Read(exporter);
  EXPECT_TRUE(Finds(after, replica + " is the leader and accepts writes"));
  EXPECT_TRUE(Finds(after, "<p>sentinel: switchover from " + leader + " to " + replica + "; nothing was lost"));
  EXPECT_TRUE(Finds(after, "<p>sentinel: no writable member for [0-9.]+ s "
                           "\\([0-9.]+ s to [0-9.]+ s\\); met the objective of 2 min"));
  // What the page tells, the log has told when it became true.
  EXPECT_TRUE(exporter.Says("sentinel: switchover from " + leader + " to " + replica));
  for (std::string member : {"pg1", "pg2", "pgc1"})
    for (std::string eye : {"PostgreSQL", "new login", "Patroni"})
      EXPECT_TRUE(Finds(after, "sentinel/</span>" + member + "</th><td>" + eye + "</td>"));
}

}  // namespace status_page_lab_test
