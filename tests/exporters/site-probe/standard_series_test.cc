// The cases of /probe that need no server. lab/blackbox_lab_test.cc compares the others with blackbox_exporter.
#include "exporters/site-probe/probe/prober.h"

#include <gtest/gtest.h>

#include "tests/exporters/site-probe/replay.h"
#include "tests/support/page.h"

namespace standard_series_test {

using namespace std::chrono_literals;

Page ProbeAt(const Sites& sites, double at) {
  const CheckOptions& check = sites.options().checks.front();
  ProbePage page;
  ExportAsBlackbox(check, sites.SnapshotOfCheck(kNoSite, check.name, NowAt(at).at), page);
  return ReadPage(page.Render());
}

TEST(BlackboxSeries, AreAbsentWithoutARecentResult) {
  Sites sites(OptionsOf("checks: [{name: wiki, url: 'https://wiki.example/'}]"));
  EXPECT_EQ(ProbeAt(sites, 0).body, "");
  Step(sites, Check(0, kNoSite, "wiki"));
  EXPECT_EQ(ProbeAt(sites, 1).Get("probe_success"), 1);
  EXPECT_EQ(ProbeAt(sites, 60).body, "");
}

TEST(BlackboxSeries, CountEveryFailedAttemptAsFailure) {
  Sites sites(OptionsOf("checks: [{name: wiki, url: 'https://wiki.example/'}]"));
  Step(sites, Check(0, kNoSite, "wiki", Reason::kProxyFailed));
  EXPECT_EQ(ProbeAt(sites, 1).Get("probe_success"), 0);
  Step(sites, Check(5, kNoSite, "wiki", Reason::kJsonDiffers));
  EXPECT_EQ(ProbeAt(sites, 6).Get("probe_failed_due_to_cel"), 1);
  EXPECT_EQ(ProbeAt(sites, 6).Get("probe_failed_due_to_regex"), 0);
}

TEST(BlackboxSeries, DescribeAPingOverIpv6) {
  Sites sites(OptionsOf("checks: [{name: gateway, ping: '2001:db8::1'}]"));
  SiteEvidence evidence = Check(0, kNoSite, "gateway");
  ResultIn(evidence).wire = {.address = "2001:db8::1", .round_trip = 250ms};
  Step(sites, evidence);
  const Page page = ProbeAt(sites, 1);
  EXPECT_EQ(page.Get("probe_ip_protocol"), 6);
  EXPECT_EQ(page.Get("probe_icmp_duration_seconds", {{"phase", "rtt"}}), 0.25);
  EXPECT_FALSE(page.Has("probe_http_status_code"));
}

}  // namespace standard_series_test
