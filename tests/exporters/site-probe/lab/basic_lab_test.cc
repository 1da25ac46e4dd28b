#include <gtest/gtest.h>
#include <signal.h>

#include <algorithm>
#include <chrono>
#include <optional>

#include "common/system/state_files.h"
#include "tests/exporters/site-probe/lab/lab.h"
#include "tests/support/sanitizer.h"
#include "tests/support/wait.h"

// The failure of the basic set: a real site's outage, across a restart of the exporter.

namespace basic_lab_test {

const Labels kSite = {{"service", "site"}, {"scope", "on-premise"}};

double UnixNow() { return std::chrono::duration<double>(std::chrono::system_clock::now().time_since_epoch()).count(); }

// The outages of the clients' paths can be saved before that of the site.
bool HasSavedOpenOutage(const SiteProgram& program) {
  const auto text = ReadFileToString(program.state_directory() + "/site-probe-exporter-sites.json");
  const auto state = Json::Parse(text.value_or(""));
  if (!state.ok()) return false;
  return std::ranges::any_of(state->view()["services"].Items(), [](JsonView saved) {
    return saved["scope"].String() == kSite.at("scope") && saved["open"].exists();
  });
}

class SiteOutagesLab : public testing::TestWithParam<int> {};

TEST_P(SiteOutagesLab, AnOutageContinuesAcrossARestart) {
  SiteProgram program(SiteLab::The().Config());
  program.AwaitUp();
  const double before = UnixNow();
  std::optional<SiteFault> fault(std::in_place, "on-premise", "killed");
  const double killed = UnixNow();
  auto is_down = [](const Page& p) {
    return p.Is("ha_service_up", kSite, 0) && p.Has("ha_open_outage_start_timestamp_seconds", kSite);
  };
  const Page first = program.Await(30 * kSlower, "the site is down", is_down);
  // A killed exporter cannot save its state.
  EXPECT_TRUE(Eventually(20, "the outage is written down", [&] { return HasSavedOpenOutage(program); }));
  if (GetParam() == SIGTERM)
    program.Terminate();
  else
    program.Kill();
  program.Start();
  const Page second = program.Await(30 * kSlower, "the site is still down", is_down);
  EXPECT_NEAR(*second.Get("ha_open_outage_start_timestamp_seconds", kSite),
              *first.Get("ha_open_outage_start_timestamp_seconds", kSite), 0.1);

  const double healing = UnixNow();
  fault.reset();
  const double healed = UnixNow();
  const Page last = program.Await(30 * kSlower, "the outage is over", [](const Page& p) {
    return p.Is("ha_service_up", kSite, 1) && p.Has("ha_last_outage_seconds", kSite);
  });
  EXPECT_LE(*last.Get("ha_last_outage_low_seconds", kSite), healed - before);
  EXPECT_GE(last.Get("ha_last_outage_high_seconds", kSite).value_or(0), healing - killed);
}
INSTANTIATE_TEST_SUITE_P(, SiteOutagesLab, testing::Values(SIGTERM, SIGKILL),
                         [](auto& signal) { return signal.param == SIGTERM ? "Terminated" : "Killed"; });

}  // namespace basic_lab_test
