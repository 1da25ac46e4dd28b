#include "exporters/site-probe/eyes/host_eyes.h"

#include <gtest/gtest.h>
#include <utime.h>

#include <cmath>

#include "exporters/site-probe/verdict/own_host.h"
#include "tests/exporters/site-probe/replay.h"
#include "tests/exporters/site-probe/servers.h"
#include "tests/support/files.h"
#include "tests/support/times.h"

namespace wireguard_test {

// The order of peers differs from one command to the next, and one was never seen.
const std::string kOutput = SourceText("tests/fuzz/corpus/wireguard/two");

TEST(Wireguard, ReadsWhatTheTimerWrites) {
  auto state = ParseWireguard(kOutput);
  ASSERT_TRUE(state.ok()) << state.status();
  ASSERT_EQ(state->peers.size(), 2u);
  const WireguardPeerState &result = state->peers["KEYA="], &never = state->peers["KEYB="];
  EXPECT_EQ(result.interface, "wg0");
  EXPECT_EQ(result.handshake_unix_seconds, 1795368810);
  EXPECT_EQ(result.received_bytes, 180);
  EXPECT_EQ(result.sent_bytes, 272);
  EXPECT_EQ(result.keepalive_seconds, 25);
  EXPECT_EQ(never.handshake_unix_seconds, 0);
  EXPECT_EQ(never.keepalive_seconds, 0);
}

// `wg show all dump` prints the private key, which must not be kept in a file.
TEST(Wireguard, RejectsAFileWithKeysWithoutQuotingThem) {
  auto state = ParseWireguard(SourceText("tests/fuzz/corpus/wireguard/dump"));
  ASSERT_FALSE(state.ok());
  EXPECT_EQ(state.status().message(), "line 1 is not what 'wg show all latest-handshakes' prints");
}

TEST(Wireguard, UsesTheActiveTunnelIfTwoInterfacesShareAKey) {
  auto state =
      ParseWireguard("latest-handshakes\nwg0 KEY= 1795368810\nwg1 KEY= 0\ntransfer\nwg0 KEY= 180 272\nwg1 KEY= 0 0\n");
  ASSERT_TRUE(state.ok()) << state.status();
  EXPECT_EQ(state->peers["KEY="].interface, "wg0");
  EXPECT_EQ(state->peers["KEY="].received_bytes, 180);
}

constexpr double kStart = kOrigin;

WireguardLook Look(double at, double received, double sent, int keepalive, double handshake) {
  WireguardState state;
  state.peers["KEY"] = {"wg0", kStart + handshake, received, sent, keepalive};
  state.written_unix_seconds = kStart + at;
  return {state};
}

std::optional<bool> Up(const WireguardTracker& tracker, double at) {
  const Tri up = tracker.Up("KEY", NowAt(at));
  return up.IsUnknown() ? std::nullopt : std::optional(up.IsYes());
}

TEST(Wireguard, AnIdleTunnelWithAnOldHandshakeMayWork) {
  WireguardTracker tracker;
  for (double at = 0; at <= 600; at += 10) tracker.Observe(Look(at, 100, 100, 0, 0), NowAt(at));
  EXPECT_EQ(Up(tracker, 600), std::nullopt);
}

TEST(Wireguard, ACheckThroughTheTunnelOverridesTheCounters) {
  for (const bool passes : {true, false}) {
    Sites sites(TwoSites(
        "wireguard: {file: /run/peers, peers: [{name: vpn, public_key: KEY, target_site: home, check: backend}]}"));
    Step(sites, {{"wireguard", At(600), At(600)}, Look(600, 100, 100, 0, passes ? 0 : 599)});
    Step(sites, Check(600, "home", "backend", passes ? Reason::kPassed : Reason::kNoReply));
    EXPECT_EQ(ValueOf(sites, 601, "site_wireguard_up{peer=\"vpn\"}"), passes ? "1" : "0");
  }
}

// These are the counters of a real tunnel, every 10 s, with keepalives from one side only. The other side does not
// acknowledge them, and sends only new handshakes.
TEST(Wireguard, ATunnelThatOneSideKeepsAliveIsUp) {
  WireguardTracker tracker;
  for (double at = 0; at <= 290; at += 10) {
    const bool again = at >= 190;
    tracker.Observe(Look(at, again ? 352 : 260, 368 + 32 * std::floor(at / 25) + 148 * again, 25, again ? 185 : 0),
                    NowAt(at));
    EXPECT_EQ(Up(tracker, at), true) << at;
  }
}

TEST(Wireguard, ATunnelThatNeverShookHandsIsDown) {
  WireguardTracker tracker;
  WireguardLook look = Look(0, 0, 148, 25, 0);
  look.state->peers["KEY"].handshake_unix_seconds = 0;
  tracker.Observe(look, NowAt(0));
  EXPECT_EQ(Up(tracker, 0), false);
}

TEST(Wireguard, ATunnelThatReceivesNothingIsDown) {
  WireguardTracker tracker;
  double at = 0;
  for (; at < 300; at += 10) tracker.Observe(Look(at, at, at, 25, at - 60), NowAt(at));
  EXPECT_EQ(Up(tracker, at - 10), true);
  for (; at < 540; at += 10) tracker.Observe(Look(at, 290, at, 25, 240), NowAt(at));
  EXPECT_EQ(Up(tracker, 290 + 210 + 25), true);
  EXPECT_EQ(Up(tracker, 290 + 210 + 25.001), false);
}

TEST(Wireguard, WithoutKeepalivesSentDataMustBeAcknowledged) {
  WireguardTracker tracker;
  for (double at = 0; at < 100; at += 10) tracker.Observe(Look(at, 100, 100 + at, 0, 0), NowAt(at));
  EXPECT_EQ(Up(tracker, 70), true);
  EXPECT_EQ(Up(tracker, 90), false);
  tracker.Observe(Look(100, 200, 200, 0, 99), NowAt(100));
  EXPECT_EQ(Up(tracker, 100), true);
}

// The last packet acknowledged the peer's data, and needs no response itself.
TEST(Wireguard, AnAcknowledgementNeedsNoAnswer) {
  WireguardTracker tracker;
  for (double at = 0; at <= 600; at += 10) tracker.Observe(Look(at, 100, at < 30 ? 100 : 132, 0, 0), NowAt(at));
  EXPECT_EQ(Up(tracker, 100), true);
  EXPECT_EQ(Up(tracker, 600), std::nullopt);
}

TEST(Wireguard, AStaleFileYieldsNoState) {
  WireguardTracker tracker;
  tracker.Observe(Look(0, 100, 100, 25, 0), NowAt(0));
  EXPECT_EQ(Up(tracker, 59), true);
  EXPECT_EQ(Up(tracker, 61), std::nullopt);
}

TEST(Wireguard, ForgetsTheTrafficOfAPeerThatWasRemoved) {
  WireguardTracker tracker;
  tracker.Observe(Look(0, 500, 500, 25, 0), NowAt(0));
  tracker.Observe({WireguardState{.peers = {}, .written_unix_seconds = kStart + 10}}, NowAt(10));
  tracker.Observe(Look(1000, 0, 0, 25, -1000), NowAt(1000));
  EXPECT_EQ(Up(tracker, 1000), false) << "a counter that starts again is no traffic";
}

TEST(Wireguard, APeerMayHaveACheckOfNoSite) {
  const auto config = [](const std::string& keys) {
    return "checks: [{name: vpn, ping: 10.0.0.1}]\nwireguard: {file: f, peers: [{name: far, public_key: k, " + keys +
           "}]}";
  };
  for (const char* keys : {"check: vpn", "check: vpn, target_site: none"}) {
    Sites sites(OptionsOf(config(keys)));
    Step(sites, Check(0, kNoSite, "vpn"));
    EXPECT_EQ(ValueOf(sites, 1, R"(site_wireguard_up{peer="far"})"), "1");
    Step(sites, Check(15, kNoSite, "vpn", Reason::kNoReply));
    EXPECT_EQ(ValueOf(sites, 17, R"(site_wireguard_up{peer="far"})"), "0");
    EXPECT_NE(PageOf(sites, 17).find(R"(check="vpn",cause="tunnel_down")"), std::string::npos) << "it has one ticket";
    EXPECT_EQ(ReportAt(sites, 17).now.runbook, "SiteVpnDown");
    for (int at = 30; at < 900; at += 15)
      Step(sites, Check(at, kNoSite, "vpn", at % 90 < 45 ? Reason::kNoReply : Reason::kPassed));
    const std::vector<Found> faults = sites.Snapshot(NowAt(890)).RepeatedOutages();
    ASSERT_EQ(faults.size(), 1u);
    EXPECT_EQ(faults[0].fault().alert, "SiteVpnDown");
  }
  for (const char* keys : {"check: other", "check: vpn, target_site: home", "target_site: none"}) {
    Fields fields = Fields::FromText("c.yml", config(keys));
    EXPECT_FALSE(ReadSites(fields).ok()) << keys;
  }
}

// The age of the file shows that the timer has stopped, so it must not be the time of reading.
TEST(WireguardEye, RereadsTheFileAndDatesItByItsLastWrite) {
  const TemporaryDirectory directory;
  const std::string file = directory / "peers";
  const auto board = std::make_shared<RecordingBoard>();
  WireguardEye eye(board, file);
  const auto poll = [&] { return eye.Look(Deadline::In(std::chrono::seconds(10))).status; };
  const auto state = [&] { return board->Last<WireguardLook>().state; };

  EXPECT_TRUE(std::string(poll().message()).starts_with(file + " cannot be read"));
  EXPECT_FALSE(state().ok());

  WriteText(file, kOutput);
  const utimbuf times{.actime = 1'700'000'500, .modtime = 1'700'000'000};
  ASSERT_EQ(utime(file.c_str(), &times), 0);
  EXPECT_TRUE(poll().ok());
  ASSERT_TRUE(state().ok()) << state().status();
  EXPECT_EQ(state()->peers.size(), 2u);
  EXPECT_EQ(state()->written_unix_seconds, 1'700'000'000);

  WriteText(file, "transfer\nwg0 KEY= 180\n");
  EXPECT_EQ(poll().message(), file + ": line 2 is not what 'wg show all transfer' prints");
  EXPECT_FALSE(state().ok());
}

}  // namespace wireguard_test
