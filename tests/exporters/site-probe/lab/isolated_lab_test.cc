#include <gtest/gtest.h>

#include <deque>

#include "tests/exporters/site-probe/lab/lab.h"
#include "tests/support/sanitizer.h"

// The sites and the anchor all time out, which means that the exporter's own network has failed.
TEST(SiteIsolatedLab, AnIsolatedExporterReportsNoSiteAsDown) {
  SiteProgram program(SiteLab::The().Config());
  program.AwaitUp();
  std::deque<SiteFault> faults;
  // Unbound comes right after its upstream. Without that server it backs off, and its clients have a real outage.
  for (auto* server : {"authoritative", "pinned", "cache1", "cache2", "on-premise", "cloud"})
    faults.emplace_back(server, "hung");
  program.Await(30 * kSlower, "it knows that it is cut off",
                [](const Page& p) { return p.Is("site_observer_isolated", {}, 1); });
  // This is longer than three failures take.
  program.Await(60 * kSlower, "nothing is known of the sites",
                [](const Page& p) { return p.All("ha_service_up").empty(); });
  // The anchor recovers last. Otherwise, it would prove that the sites themselves are down.
  while (!faults.empty()) faults.pop_back();
  program.AwaitUp();
  for (auto& outages : program.Scrape().All("ha_outages_total"))
    EXPECT_EQ(outages.value, 0) << outages.labels.at("scope");
}
