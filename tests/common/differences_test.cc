#include "common/forecast/differences.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace differences_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

bool IsLower(const std::string& active, const std::string& successor) {
  return std::stoi(successor) < std::stoi(active);
}

const DifferenceRules kRules{{{"max_connections", DifferenceEffect::kBreaking, "clients would be refused", IsLower},
                              {"max_connections|*_directory", DifferenceEffect::kHarmless}},
                             [](const std::string& name, const std::string&) { return name == "Licence"; }};
const ServerProperties kLeader = {{"max_connections", "100"}, {"data_directory", "/a"}, {"work_mem", "4MB"}};

class Differences : public testing::Test {
 protected:
  ~Differences() override { AcceptDifferences({}); }

  static ServerComparison With(const ServerProperties& changes) {
    ServerProperties standby = changes;
    standby.insert(kLeader.begin(), kLeader.end());
    return CompareServers({"pg1", kLeader}, {"pg2", standby}, kRules, std::nullopt);
  }
  static Forecast ForecastWith(const ServerProperties& changes) {
    Checklist list{Instant()};
    CheckDifferences(With(changes), list);
    list.ExpectNoFailover("No impact.");
    return std::move(list).Conclude({"postgres", "main", "part", "pg1"});
  }
  static std::string AllOutputOf(const ServerComparison& comparison) {
    Samples samples;
    ShowDifferences("postgres", "main", {comparison}, samples);
    std::string text = RenderPage({&samples}, Format::kText);
    Report report;
    AddDifferencesTable({comparison}, report);
    for (const ReportTable& table : report.tables) {
      for (auto& row : table.rows)
        for (const ReportCell& cell : row) text += cell.text + " ";
      text += table.note;
    }
    return text;
  }
};

TEST_F(Differences, HarmlessOnesCauseNoNoise) {
  const ServerProperties changes = {{"max_connections", "200"}, {"data_directory", "/b"}};
  EXPECT_EQ(ForecastWith(changes).after, After::kWorks);
  EXPECT_EQ(AllOutputOf(With(changes)), "");
}

TEST_F(Differences, AnUnlistedOneIsUnknownOnWhicheverServerItIs) {
  const Forecast forecast = ForecastWith({{"work_mem", "1MB"}, {"invented_tomorrow", "on"}});
  EXPECT_EQ(forecast.after, After::kUnknown);
  EXPECT_EQ(forecast.why, "It is unknown whether pg2 can replace pg1: work_mem is 4MB on pg1 and 1MB on pg2.");
  EXPECT_EQ(forecast.remedy,
            "Make them equal, or list work_mem and invented_tomorrow under accept_differences "
            "(SENTINEL_ACCEPT_DIFFERENCES).");
  const ServerProperties leader = {{"module search", "2"}};
  EXPECT_EQ(CompareServers({"a", leader}, {"b", {}}, kRules, std::nullopt).differences.at(0).successor_value, "(none)");
}

TEST_F(Differences, ABreakingOneFailsTheForecastAndComesFirst) {
  const ServerProperties changes = {{"max_connections", "50"}, {"a", "on"}};
  EXPECT_EQ(ForecastWith(changes).after, After::kByHand);
  EXPECT_EQ(ForecastWith(changes).why,
            "pg2 cannot replace pg1: max_connections is 100 on pg1 and 50 on pg2, so clients would be refused.");
  EXPECT_THAT(
      AllOutputOf(With(changes)),
      HasSubstr(
          R"(successor="pg2",setting="max_connections",effect="breaking",active_value="100",successor_value="50"} 1)"));
}

TEST_F(Differences, AnAcceptedOneIsAnAssumption) {
  for (const char* pattern : {"work_mem", "WORK_*", "pg2/work_mem"}) {
    AcceptDifferences({pattern});
    const Forecast forecast = ForecastWith({{"work_mem", "1MB"}});
    EXPECT_EQ(forecast.after, After::kWorks) << pattern;
    EXPECT_THAT(forecast.assumptions, ElementsAre("The accepted differences of pg2 do no harm: work_mem."));
  }
  AcceptDifferences({"pg3/work_mem", "work", "*_memory"});
  EXPECT_EQ(ForecastWith({{"work_mem", "1MB"}}).after, After::kUnknown);
}

TEST_F(Differences, OnlyItsExactNameAcceptsABreakingOne) {
  AcceptDifferences({"*"});
  EXPECT_EQ(ForecastWith({{"max_connections", "50"}}).after, After::kByHand);
  AcceptDifferences({"max_connections"});
  EXPECT_EQ(ForecastWith({{"max_connections", "50"}}).after, After::kWorks);
}

TEST_F(Differences, SecretsAreComparedAndNeverShown) {
  const ServerProperties secrets = {{"requirepass", "hunter2"},
                                    {"masterauth", "hunter2"},
                                    {"app.source", "app:hunter2@db:5432"},
                                    {"Licence", "hunter2"},
                                    {"archive_command", "upload hunter2"},
                                    {"app.api_key", "hunter2"},
                                    {"app.url", "https://me:hunter2@example.org"},
                                    {"hba 3", "ldap ldapbindpasswd=hunter2"}};
  for (auto& secret : secrets) {
    const Forecast forecast = ForecastWith({secret});
    EXPECT_EQ(forecast.after, After::kUnknown);
    EXPECT_THAT(forecast.why + AllOutputOf(With({secret})), Not(HasSubstr("hunter2")));
  }
}

TEST_F(Differences, OutputIsBounded) {
  ServerProperties changes;
  for (int i = 0; i < 500; ++i) changes["setting" + std::to_string(i)] = std::string(10'000, 'x');
  const std::string output = AllOutputOf(With(changes));
  EXPECT_THAT(output, HasSubstr("480 more are not shown."));
  EXPECT_LT(output.size(), 10'000u);
}

}  // namespace differences_test
