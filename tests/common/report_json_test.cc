// Tests the JSON report that sentinelctl and peers read.
#include "common/pages/report_json.h"

#include <gtest/gtest.h>

#include "common/forecast/next_failure.h"
#include "common/json.h"
#include "common/text/strings.h"
#include "tests/support/files.h"

namespace report_json_test {

TEST(ReportJson, HasTheContentsOfTheStatusPage) {
  Report report;
  report.name = "orders";
  report.now = {Grade::kDown, "It is \"down\"", "", {{"Why", "No <leader>."}}, "PostgresNoLeader"};
  Forecast forecast{"postgres", "orders", "part", "pg1", After::kTakesOver, "pg2 takes over."};
  forecast.seconds = 27.5;
  forecast.within_objectives = true;
  report.forecasts = {forecast, {"postgres", "orders", "site", "home", After::kUnknown, "Nobody knows."}};
  ExporterState exporter;
  exporter.program = "postgres-ha-exporter";
  const auto json = Json::Parse(ReportJson({report}, exporter, {Instant(), 1.7e9}));
  ASSERT_TRUE(json.ok()) << json.status();
  const JsonView top = json->view(), one = top["reports"].Items().at(0), now = one["now"];
  EXPECT_EQ(top["program"].String(), "postgres-ha-exporter");
  EXPECT_EQ(top["time"].Number(), 1.7e9);
  EXPECT_EQ(now["grade"].String(), "down");
  EXPECT_EQ(now["title"].String(), "It is \"down\"");
  EXPECT_EQ(now["rows"].Items().at(0).Items().at(1).String(), "No <leader>.");
  const auto forecasts = one["plugs"].Items();
  ASSERT_EQ(forecasts.size(), 2u);
  EXPECT_EQ(forecasts[0]["after"].String(), "takes_over");
  EXPECT_EQ(forecasts[0]["seconds"].Number(), 27.5);
  EXPECT_EQ(forecasts[0]["within_objectives"].Bool(), true);
  EXPECT_FALSE(forecasts[1]["seconds"].exists() || forecasts[1]["within_objectives"].exists());
}

// Follows a path such as "reports[].now.grade", by the first item of each array.
JsonView ValueAt(JsonView value, std::string_view path) {
  for (std::string_view key : Split(path, '.'))
    value = key.ends_with("[]") ? value[key.substr(0, key.size() - 2)].Items().at(0) : value[key];
  return value;
}

std::string_view TypeOf(JsonView value) {
  if (value.String()) return "string";
  if (value.Number()) return "number";
  if (value.Bool()) return "boolean";
  if (value.IsArray()) return "array";
  return value.IsObject() ? "object" : "absent";
}

TEST(ReportJson, KeepsTheReleasedKeys) {
  const ReportCard card{Grade::kWarn, "Title", "Lead.", {{"Why", "Text."}}, "Runbook"};
  const Forecast forecast{"postgres", "orders", "part", "pg1", After::kTakesOver, "Why.", 20, 1e9, 1, true};
  const Report report{card, {card, Survival::kNo}, {}, {}, {}, "orders", "", {forecast}};
  const auto json = Json::Parse(ReportJson({report}, {"exporter", "1.0"}, {Instant(), 1.7e9}));
  ASSERT_TRUE(json.ok()) << json.status();
  const std::string released = SourceText("tests/compatibility/interfaces/recorded/report-keys.txt");
  for (std::string_view line : SplitWords(released, "\n")) {
    const auto words = SplitWords(line);
    EXPECT_EQ(TypeOf(ValueAt(json->view(), words.at(0))), words.at(1)) << line;
  }
}

TEST(ReportJson, SurvivesARoundTrip) {
  Report report;
  report.name = "orders";
  report.now = {Grade::kWarn, "Works, but", "For 4 min.", {{"Why", "Its disk."}}, "NodeDiskNearLimit"};
  report.next = CardTitled(Survival::kYes, "It would survive");
  Forecast forecast{"postgres", "orders", "machine", "10.0.0.1", After::kByHand, "Somebody must act."};
  forecast.lost_seconds = 0.5;
  forecast.within_objectives = false;
  forecast.machine = "10.0.0.1";
  forecast.preconditions = {{"a", true, "Met.", 2}, {"b", false, "Failed."}, {"c", Tri(), "Unknown.", {}, "Set c."}};
  report.forecasts = {forecast};
  ExporterState exporter;
  exporter.program = "postgres-ha-exporter";
  const auto parsed = ReadReportJson(ReportJson({report}, exporter, {Instant(), 1.7e9}));
  ASSERT_TRUE(parsed.ok()) << parsed.status();
  EXPECT_EQ(parsed->program, "postgres-ha-exporter");
  EXPECT_EQ(parsed->id, ProcessId());
  const Report& same = parsed->reports.at(0);
  EXPECT_EQ(same.now.grade, Grade::kWarn);
  EXPECT_EQ(same.now.rows, report.now.rows);
  EXPECT_EQ(same.now.runbook, "NodeDiskNearLimit");
  EXPECT_EQ(same.next.title, "It would survive");
  ASSERT_EQ(same.forecasts.size(), 1u);
  EXPECT_EQ(same.forecasts[0].by, "machine");
  EXPECT_EQ(same.forecasts[0].after, After::kByHand);
  EXPECT_EQ(same.forecasts[0].lost_seconds, 0.5);
  EXPECT_EQ(same.forecasts[0].within_objectives, false);
  EXPECT_EQ(same.forecasts[0].machine, "10.0.0.1");
  const auto& entries = same.forecasts[0].preconditions;
  ASSERT_EQ(entries.size(), 3u);
  EXPECT_TRUE(entries[0].met.IsYes() && entries[1].met.IsNo() && entries[2].met.IsUnknown());
  EXPECT_EQ(entries[0].age_seconds, 2);
  EXPECT_EQ(entries[1].evidence, "Failed.");
  EXPECT_EQ(entries[2].remedy, "Set c.");
}

Survival SurvivalIn(const std::string& card) {
  return ReadReportJson(R"({"reports":[{"next":)" + card + "}]}").value().reports.at(0).next.survival;
}

TEST(ReportJson, SurvivalDoesNotDependOnTheTitle) {
  for (Survival survival :
       {Survival::kNotJudged, Survival::kYes, Survival::kWithExceptions, Survival::kNo, Survival::kUnknown})
    EXPECT_EQ(SurvivalIn(JsonValue(CardJson(CardTitled(survival, "It is unknown, but reworded"))).text()), survival);
  EXPECT_EQ(SurvivalIn(R"({"grade":"good","title":"Yes","survival":"a word of tomorrow"})"), Survival::kUnknown);
}

TEST(ReportJson, UnknownWordsAndControlCharactersAreHarmless) {
  const auto parsed =
      ReadReportJson(R"({"reports":[{"now":{"grade":"a word of tomorrow","title":"a\u001b[2J\nb"},"next":{},
      "plugs":[{"by":"x","after":"y"}]}],"machines":{"pg1":["10.0.0.1"]}})");
  ASSERT_TRUE(parsed.ok()) << parsed.status();
  EXPECT_EQ(parsed->reports.at(0).now.title, "a [2J b");  // The escape character is gone.
  EXPECT_EQ(parsed->reports.at(0).now.grade, Grade::kUnknown);
  EXPECT_EQ(parsed->reports.at(0).forecasts.at(0).after, After::kUnknown);
  EXPECT_EQ(parsed->machines.at("pg1").at(0), "10.0.0.1");
  for (auto* other : {"", "<html>", "{}", R"({"reports":1})"}) EXPECT_FALSE(ReadReportJson(other).ok()) << other;
}

}  // namespace report_json_test
