#include "common/verdict/cause.h"

#include <type_traits>

#include <gtest/gtest.h>

#include "common/verdict/condition.h"
#include "common/verdict/seen.h"
#include "tests/common/seconds.h"

namespace cause_test {

constexpr Tri kAll[] = {Tri(), Tri(true), Tri(false)};

// A known result stays correct whatever the unknown operands turn out to be.
TEST(Tri, IsKnownOnlyIfAllValuesOfTheUnknownAgree) {
  auto values = [](Tri t) { return t.IsUnknown() ? std::vector<bool>{true, false} : std::vector<bool>{t.IsYes()}; };
  for (Tri a : kAll)
    for (Tri b : kAll) {
      bool both_yes = true, both_no = true, either_yes = true, either_no = true;
      for (bool x : values(a))
        for (bool y : values(b)) {
          both_yes = both_yes && (x && y);
          both_no = both_no && !(x && y);
          either_yes = either_yes && (x || y);
          either_no = either_no && !(x || y);
        }
      EXPECT_EQ(Both(a, b), both_yes ? Tri(true) : both_no ? Tri(false) : Tri());
      EXPECT_EQ(Either(a, b), either_yes ? Tri(true) : either_no ? Tri(false) : Tri());
    }
  EXPECT_FALSE((std::is_convertible_v<Tri, bool>));
  EXPECT_FALSE((std::is_convertible_v<const char*, Tri>));
}

TEST(Seen, ExpiresAfterItsLifetime) {
  Seen<int> lag;
  EXPECT_EQ(lag.At(At(0)), nullptr);
  lag.See(7, At(10), std::chrono::seconds(3));
  ASSERT_NE(lag.At(At(13)), nullptr);
  EXPECT_EQ(*lag.At(At(13)), 7);
  EXPECT_EQ(lag.At(At(13.1)), nullptr);
  ASSERT_NE(lag.Last(), nullptr);
  lag.Forget();
  EXPECT_EQ(lag.Last(), nullptr);
}

const Cause kFull{"disk_full", "the disk is full", "Free space there.", "DiskFull", FaultLevel::kDefect};
const Cause kOdd{"odd", "it behaves oddly", "", "", FaultLevel::kDefect, "NeedsAttention"};
const Cause kUntuned{"untuned", "its cache is small", "Enlarge it.", "Tuning", FaultLevel::kNote};
const Cause kLocked{"locked", "clients wait", "End the session.", "Blocked", FaultLevel::kOutage};

TEST(Cause, ACardIsGoodOnlyIfTheServiceIsUpWithoutFindings) {
  for (Tri works : kAll)
    for (auto& found : {std::vector<Found>{}, {{&kOdd, "pg1"}}, {{&kOdd}, {&kFull, "pg2"}}}) {
      const ReportCard card = CardOf("Cluster a", works, "It does.", found, "NoLeader");
      EXPECT_EQ(card.grade == Grade::kGood, works.IsYes() && found.empty());
      EXPECT_EQ(card.grade == Grade::kDown, works.IsNo());
      EXPECT_EQ(card.grade == Grade::kUnknown, works.IsUnknown());
    }
}

TEST(Cause, AdviceFollowsFromACause) {
  EXPECT_EQ(CardOf("Cluster a", false, "", {}, "NoLeader").rows,
            (std::vector<std::pair<std::string, std::string>>{{"Why", "The cause is unknown."}}));
  EXPECT_EQ(CardOf("Cluster a", false, "", {{&kFull, "pg2"}, {&kOdd}}, "NoLeader").rows,
            (std::vector<std::pair<std::string, std::string>>{
                {"Why", "pg2: the disk is full."}, {"Why", "It behaves oddly."}, {"Do now", "Free space there."}}));
  EXPECT_EQ(CardOf("Cluster a", false, "", {{&kOdd}}, "NoLeader").runbook, "NoLeader");
  EXPECT_EQ(CardOf("Cluster a", false, "", {{&kFull}}, "NoLeader").runbook, "DiskFull");
}

TEST(Cause, ANoteIsShownOnAGoodCard) {
  const ReportCard card = CardOf("Cluster a", true, "", {{&kUntuned, "pg1"}}, "NoLeader");
  EXPECT_EQ(card.grade, Grade::kGood);
  EXPECT_EQ(card.rows, (decltype(card.rows){{"Note", "pg1: its cache is small."}}));
  EXPECT_EQ(card.runbook, "");
}

TEST(Cause, AnOutageComesFirstAndMakesTheCardRedAlthoughTheExporterIsServed) {
  const ReportCard card = CardOf("Cluster a", true, "", {{&kFull}, {&kLocked}}, "NoLeader");
  EXPECT_EQ(card.grade, Grade::kDown);
  EXPECT_EQ(card.title, "Cluster a does not serve its clients");
  EXPECT_EQ(card.rows, (decltype(card.rows){
                           {"Why", "Clients wait."}, {"Why", "The disk is full."}, {"Do now", "End the session."}}));
  EXPECT_EQ(card.runbook, "Blocked");
}

const Cause kRecurring{"often_down", "it fails again and again", "", "PostgresOftenDown", FaultLevel::kOutage};

TEST(Cause, BetweenTwoOutagesTheTitleDoesNotClaimAPresentOne) {
  EXPECT_EQ(CardOf("Cluster a", true, "", {{&kRecurring}}, "NoLeader").title, "Cluster a is down again and again");
  EXPECT_EQ(CardOf("Cluster a", false, "", {{&kRecurring}}, "NoLeader").title, "Cluster a is down");
}

TEST(Cause, TheSeriesCarryLevelAndAlert) {
  Samples samples;
  ShowCauses("postgres", "a", {{&kUntuned}, {&kOdd}, {&kLocked}}, samples);
  const std::string page = RenderPage({&samples}, Format::kText);
  for (const char* labels :
       {R"(cause_level="note",cause_alert="")", R"(cause_level="defect",cause_alert="NeedsAttention")",
        R"(cause_level="outage",cause_alert="Blocked")"})
    EXPECT_NE(page.find(labels), std::string::npos) << page;
}

TEST(Cause, TheFaultThatItIsJudgedAsGivesLevelAndAlert) {
  const Found found{
      .cause = &kFull, .who = "pg1", .judged_as = &kLocked, .wording = "its WAL disk is full", .detail = "0 B free"};
  const ReportCard card = CardOf("Cluster a", true, "", {found}, "NoLeader");
  EXPECT_EQ(card.grade, Grade::kDown);
  EXPECT_EQ(card.rows.at(0).second, "pg1: its WAL disk is full (0 B free).");
  Samples samples;
  ShowCauses("postgres", "a", {found}, samples);
  const std::string page = RenderPage({&samples}, Format::kText);
  EXPECT_NE(page.find(R"(cause="disk_full",is="its WAL disk is full",cause_level="outage",cause_alert="Blocked")"),
            std::string::npos)
      << page;
}

const Metric kCondition("test_cause_condition", Type::kGauge, "A ticket's condition.", "condition", "pg_cluster",
                        "member");

TEST(Condition, ACheckedSubjectVetoesUnlessItHasACause) {
  const auto on = [](const char* member, double value) { return TicketCondition{{{"member", member}}, value}; };
  const std::vector<Found> found = {{.cause = &kLocked, .condition = on("a", 3)},
                                    {.cause = &kFull, .judged_as = &kLocked, .condition = on("a", 2)},
                                    {.cause = &kLocked, .judged_as = &kUntuned, .condition = on("b", 1)},
                                    {.cause = &kOdd, .condition = on("c", -1)},
                                    {.cause = &kOdd, .who = "d"}};
  Samples samples;
  ShowConditions(kCondition, {{"pg_cluster", "shop"}}, found,
                 {{"Blocked", {{"member", "a"}}}, {"Blocked", {{"member", "b"}}}}, samples);
  EXPECT_EQ(samples.count(), 3);
  const std::string page = RenderPage({&samples}, Format::kText);
  for (const char* line : {R"({condition="Blocked",pg_cluster="shop",member="a"} 3)",
                           R"({condition="Blocked",pg_cluster="shop",member="b"} -1)",
                           R"({condition="NeedsAttention",pg_cluster="shop",member="c"} 0)"})
    EXPECT_NE(page.find(line), std::string::npos) << page;
}

TEST(Cause, TheCatalogueHasEachDefinedCause) {
  EXPECT_NE(ListCauses().find(R"({"name":"odd","is":"it behaves oddly","do_now":"","runbook":"","level":"defect",)"
                              R"("alert":"NeedsAttention"})"),
            std::string::npos)
      << ListCauses();
}

}  // namespace cause_test
