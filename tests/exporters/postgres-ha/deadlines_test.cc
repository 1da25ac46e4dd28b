// The deadlines that the manual promises, on the simulated clock. tests/README.md lists them.
#include <gtest/gtest.h>

#include "exporters/postgres-ha/eyes/connection.h"
#include "exporters/postgres-ha/verdict/availability/canary_facts.h"
#include "exporters/postgres-ha/verdict/availability/write_checks.h"
#include "exporters/postgres-ha/verdict/diagnosis/promotion.h"
#include "exporters/postgres-ha/verdict/members/patroni_lists.h"
#include "tests/exporters/postgres-ha/replay.h"
#include "tests/support/page.h"

namespace deadlines_test {

constexpr char kHaproxy[] = "unix:/run/haproxy/admin.sock";

std::optional<double> HaproxyUp(Judge& board, double at) {
  Samples samples;
  board.Show(NowAt(at), samples);
  return ReadPage(RenderPage({&samples}, Format::kText)).Get("postgres_ha_haproxy_up");
}

// HaproxySocket.* show that the next poll begins after one second, and ends at its deadline.
TEST(Deadlines, AFrozenHaproxyIsDownWhenItsFirstPollEndsAfterHalfASecond) {
  Fields fields = Fields::FromText(
      "c.yml",
      std::string("clusters: [{name: a, site: home, members: [{name: pg1, host: 10.0.0.1}], haproxy: [{url: \"") +
          kHaproxy + "\"}]}]");
  const Group group = LoadGroups(fields, {}).value().at(0);
  auto& board = dynamic_cast<DataSetBoard&>(*group.judge);
  const SiteOptions site = board.With([](const DataSet& d) { return d.options().sites.at(0); });
  const std::vector<Target> targets = group.targets();
  const auto target = std::ranges::find(targets, "haproxy", &Target::kind);
  ASSERT_TRUE(target != targets.end());
  EXPECT_TRUE(target->made_from ==
              MadeFrom(std::tuple(site.name, site.haproxies.at(0), QueryTimeout{std::chrono::milliseconds(500)})));

  const auto poll = [&](double begin, double end, bool answered) {
    HaproxyLook look;
    look.name = kHaproxy;
    look.answered = answered;
    board.Post({{"haproxy", At(begin), At(end)}, {"home", ""}, look}, NowAt(end));
  };
  poll(0, 0.01, true);
  EXPECT_EQ(HaproxyUp(board, 1.49), 1);
  poll(1, 1.5, false);
  EXPECT_EQ(HaproxyUp(board, 1.5), 0);
}

TEST(Deadlines, NewConnectionsThatFailAreAnOutageAfterFiveSeconds) {
  const MemberId member{"home", "pg1"};
  for (Answer answer : {Answer::kTimeout, Answer::kFull}) {
    CanaryFacts facts;
    facts.Step(member, CanaryLook{Answer::kAnswered}, At(0), At(0.01));
    for (double at : {10, 11, 12, 13, 14}) facts.Step(member, CanaryLook{answer}, At(at), At(at + 0.9));
    EXPECT_FALSE(facts.TroubleOf(member, At(14.9)));
    facts.Step(member, CanaryLook{answer}, At(14.9), At(15));
    EXPECT_TRUE(facts.TroubleOf(member, At(15)));
  }
}

TEST(Deadlines, NewConnectionsThatAreOftenRefusedAreAnOutageAfterThirtySeconds) {
  const MemberId member{"home", "pg1"};
  CanaryFacts facts;
  const auto poll = [&](double at, Answer answer) { facts.Step(member, CanaryLook{answer}, At(at), At(at)); };
  for (int at = 0; at < 30; ++at) poll(at, at % 4 == 3 ? Answer::kAnswered : Answer::kFull);
  poll(29.999, Answer::kFull);
  EXPECT_FALSE(facts.TroubleOf(member, At(29.999)));
  poll(30, Answer::kFull);
  EXPECT_TRUE(facts.TroubleOf(member, At(30)));
}

TEST(Deadlines, CommitsThatWaitAreAnOutageAfterFiveSeconds) {
  const MemberId member{"home", "pg1"};
  SqlLook look = Primary(1000);
  look.commits = CommitWaiters{false, true, 900, {}};  // They wait for the disk.
  CommitWaits waits;
  const auto poll = [&](double at) { waits.Observe(member, look, WalRing(), {At(at), At(at)}); };
  for (double at : {0.0, 1.0, 2.0, 3.0, 4.0, 5.0, 5.999}) poll(at);  // The poll at 1 s is the first without progress.
  EXPECT_FALSE(waits.TroubleOf(member, At(5.999)));
  poll(6);
  EXPECT_TRUE(waits.TroubleOf(member, At(6)));
}

TEST(Deadlines, PatronisListCountsForEightSeconds) {
  PatroniLists lists;
  lists.Observe("home", PatroniLook(), {At(0), At(0)});
  EXPECT_FALSE(lists.Contains({"home", "pg1"}, Member(), At(8)).IsUnknown());
  EXPECT_TRUE(lists.Contains({"home", "pg1"}, Member(), At(8.001)).IsUnknown());
}

TEST(Deadlines, AStandbyThatReceivesNoWalIsNoticedAfterTwoSeconds) {
  const auto is_noticed = [](double at) {
    MemberSnapshot standby;
    standby.wal.advanced_at = At(0);
    standby.poll.last.end = At(at);
    standby.lag.loss_seconds = at;
    return HasStoppedReceiving(standby);
  };
  EXPECT_FALSE(is_noticed(2));
  EXPECT_TRUE(is_noticed(2.001));
}

// The server enforces it, as statement_timeout.
TEST(Deadlines, TheApplicationsQueryGetsFiveSeconds) {
  EXPECT_EQ(OneSite().application.emplace().timeout, std::chrono::seconds(5));
}

}  // namespace deadlines_test
