// How a report words an alert.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <map>
#include <set>

#include "common/text/strings.h"
#include "exporters/sentinelctl/reports/alerts.h"
#include "tests/support/files.h"

namespace sentinelctl::summary_test {

// Whether Prometheus would return the cause for a query of FindingsOf(). A cause of an older release has no level.
bool Selects(const std::string& query, const Series& cause) {
  if (query == "ha_cause_info{}") return true;
  if (!cause.labels.contains("cause_level")) return query.find("ha_cause_info{} unless") != query.npos;
  if (query.starts_with(R"(ha_cause_level_info{cause_level!="note"})")) return cause.Label("cause_level") != "note";
  return query.starts_with("ha_cause_level_info{cause_alert=\"" + cause.Label("cause_alert") + "\"}");
}

std::string Worded(const std::string& name, const Labels& labels, std::string_view summary,
                   std::optional<double> value = {}, const std::vector<Series>& found = {}) {
  const Alert alert{.name = name, .priority = "P1", .subject = SubjectIn(labels), .labels = labels};
  return SummaryOf(alert, summary, value, [&](const std::string& query) {
    std::vector<Series> selected = found;
    std::erase_if(selected, [&](const Series& cause) { return !Selects(query, cause); });
    return selected;
  });
}

Series Cause(Labels labels) {
  labels.insert({{"service", "postgres"}, {"scope", "orders"}, {"env", "prod"}, {"site", "home"}});
  labels.insert({{"cause_level", "outage"}, {"cause_alert", "PostgresNoLeader"}});
  return {std::move(labels), {{0, 1}}};
}

TEST(Summary, HasTheLabelsAndTheValueUpToTheFirstOtherAction) {
  const Labels of = {{"scope", "orders"}};
  EXPECT_EQ(Worded("Any", of, "{{ $labels.scope }}: {{ $value | humanizeDuration }} late{{ if x }}!{{ end }}", 65),
            "orders: 1 min 5 s late");
  EXPECT_EQ(Worded("Any", of, "{{- $labels.scope | title -}} {{ $value | humanizePercentage }}", 0.5), "orders 50%");
  EXPECT_EQ(Worded("Any", of, "pid {{$value}}", 1234567), "pid 1234567");
  EXPECT_EQ(Worded("Any", of, "{{ $labels.scope }} {{ $labels."), "orders");
  EXPECT_EQ(Worded("Any", of, "{{ with $labels.scope }}{{ . }}{{ end }}"), "") << "the report then shows the name";
}

TEST(Summary, ABranchingSummaryGivesWayToAPlainOneAndTheLabels) {
  EXPECT_EQ(Worded("PostgresStandbyMissing", {{"pg_cluster", "orders"}, {"target_site", "cloud"}}, "{{ if }}", 2),
            "orders: 2 members are missing (target_site=cloud)");
  EXPECT_EQ(Worded("PostgresStandbyMissing", {{"pg_cluster", "orders"}, {"target_site", "local"}}, "{{ if }}", 1),
            "orders: 1 member is missing");
}

TEST(Summary, OneThatEndsWithItsSiteNeedsNoPlainOne) {
  const char* summary = R"({{ $labels.pg_cluster }}: etcd is full{{ if ne $labels.target_site "local" }} on site)";
  EXPECT_EQ(Worded("PostgresDcsAlarm", {{"pg_cluster", "orders"}, {"target_site", "cloud"}}, summary),
            "orders: etcd is full (target_site=cloud)");
}

TEST(Summary, TheValueSelectsAmongPlainSummaries) {
  EXPECT_EQ(Worded("SiteCertificateExpiring", {{"target_site", "home"}}, "{{ if }}", 65),
            "home: a certificate expires in 1 min 5 s");
  EXPECT_EQ(Worded("SiteCertificateExpiring", {}, "{{ if }}", -1), "a certificate has expired");
  EXPECT_EQ(Worded("SiteCertificateExpiring", {}, "{{ if }}"), "a certificate expires soon, or has expired");
  EXPECT_EQ(
      Worded("RedisFailover", {{"scope", "jobs"}, {"from", "r1"}, {"to", "r2"}, {"kind", "failover"}}, "{{ if }}"),
      "jobs: r2 took over from r1 (failover)");
}

TEST(Summary, RepeatedOutagesHaveTheirServiceAndTheirFirstShare) {
  const char* summary = "down for {{ $value | humanizePercentage }} of the last ten minutes{{ range }}";
  EXPECT_EQ(Worded("PiholesOftenDown", {{"scope", "all"}, {"component", "dns"}}, summary, 0.25),
            "DNS: down repeatedly, at first for 25% of the time");
  EXPECT_EQ(Worded("RedisOftenDown", {{"scope", "jobs"}}, summary), "jobs: down repeatedly");
  EXPECT_EQ(Worded("ServiceFailsOften", {{"scope", "all"}, {"component", "site"}}, summary, 0.08),
            "Users: fails repeatedly, at first for 8% of the time");
}

TEST(Summary, KeepsAnOperatorsOwnWording) {
  const Labels of = {{"scope", "orders"}};
  EXPECT_EQ(Worded("PostgresNoLeader", of, "{{ $labels.scope }} cannot sell"), "orders cannot sell");
  EXPECT_EQ(Worded("PostgresNoLeader", of, "down for {{ $value | humanizeDuration }}", 5),
            "orders: no writable member");
  EXPECT_EQ(Worded("PostgresNoLeader", of, "down for {{ $value }} s", 5), "orders: no writable member");
  EXPECT_EQ(Worded("SiteCertificateExpiring", of, "renew it in {{ $value | humanizeDuration }}", 65),
            "renew it in 1 min 5 s");
}

TEST(Summary, ListsTheCausesOfItsOwnServiceOnce) {
  const Labels of = {{"scope", "orders"}, {"component", "postgres"}, {"env", "prod"}, {"site", "all"}};
  const std::vector<Series> causes = {Cause({{"who", "pg1"}, {"is", "its disk is full"}, {"instance", "a"}}),
                                      Cause({{"who", "pg1"}, {"is", "its disk is full"}, {"instance", "b"}}),
                                      Cause({{"is", "etcd is silent"}}),
                                      Cause({{"is", "of staging"}, {"env", "staging"}}),
                                      Cause({{"is", "of another cluster"}, {"scope", "billing"}}),
                                      Cause({{"is", "of Redis"}, {"service", "redis"}})};
  EXPECT_EQ(Worded("PostgresNoLeader", of, "{{ range query \"ha_cause_info\" }}", 65, causes),
            "orders: no writable member; at that time: etcd is silent; pg1: its disk is full");
  EXPECT_EQ(Worded("PostgresNoLeader", of, "no sales", 65, causes),
            "no sales; at that time: etcd is silent; pg1: its disk is full");
  EXPECT_EQ(Worded("PostgresFailoverPaused", of, "{{ if }}", 65, causes), "orders: Patroni is paused");
}

TEST(Summary, QuotesTheCausesThatNameTheAlert) {
  const Labels of = {{"scope", "orders"}, {"component", "postgres"}};
  const std::vector<Series> causes = {
      Cause({{"who", "pg2"}, {"is", "it lags"}, {"cause_level", "defect"}, {"cause_alert", "PostgresNewAlert"}}),
      Cause({{"is", "Patroni is paused"}, {"cause_level", "defect"}, {"cause_alert", "PostgresFailoverPaused"}}),
      Cause({{"is", "pg1 was demoted"}, {"cause_level", "note"}, {"cause_alert", ""}})};
  EXPECT_EQ(Worded("PostgresNewAlert", of, "late", {}, causes), "late; at that time: pg2: it lags");
  EXPECT_EQ(Worded("PostgresFailoverPaused", of, "{{ if }}", {}, causes), "orders: Patroni is paused");
  EXPECT_EQ(Worded("PostgresNeedsAttention", of, "{{ if }}", {}, causes),
            "orders: needs attention; at that time: Patroni is paused; pg2: it lags");
  EXPECT_EQ(Worded("PostgresNewAlert", of, "late{{ range query \"ha_cause_info\" }}", {}, causes),
            "late; at that time: Patroni is paused; pg1 was demoted; pg2: it lags");
}

TEST(Summary, QuotesAllCausesOfAnExporterThatNamesNoAlerts) {
  Series cause = Cause({{"is", "it lags"}});
  cause.labels.erase("cause_level");
  const Labels of = {{"scope", "orders"}};
  EXPECT_EQ(Worded("PostgresNewAlert", of, "late{{ range query \"ha_cause_level_info\" }}", {}, {cause}),
            "late; at that time: it lags");
  EXPECT_EQ(Worded("PostgresNewAlert", of, "late", {}, {cause}), "late");
}

TEST(Summary, ListsACauseOnceIfTwoMetricsHaveIt) {
  const Alert alert{.name = "SiteCheckDown", .priority = "P1", .subject = "orders"};
  const auto query = [](const std::string& text) {
    const char* label = text.starts_with("site_check_cause_info") ? "check" : "who";
    return std::vector{Cause({{label, "api"}, {"is", "it lags"}})};
  };
  EXPECT_THAT(FindingsOf(alert, "", query), testing::ElementsAre("api: it lags"));
}

TEST(Summary, ListsAtMostTwentyFindings) {
  std::vector<Series> causes;
  for (int i = 100; i < 200; ++i) causes.push_back(Cause({{"is", std::to_string(i)}}));
  EXPECT_THAT(Worded("PostgresNoLeader", {{"scope", "orders"}}, "", {}, causes),
              testing::EndsWith("; 118; 119; and 80 more"));
}

constexpr std::string_view kOnSite =
    R"({{ if ne $labels.target_site "local" }} on site {{ $labels.target_site }}{{ end }})";

// Whether the first action that is not a label or the value begins an addition to a complete clause.
bool HasPlainBeginning(std::string summary) {
  std::size_t cut = summary.find("{{");
  while (cut != summary.npos && summary.at(summary.find_first_not_of(" {", cut)) == '$')
    cut = summary.find("{{", cut + 2);
  if (cut == summary.npos) return true;
  // A report adds the site by itself, so the clause may end with it.
  if (summary.compare(cut, kOnSite.size(), kOnSite) == 0) summary.erase(cut, kOnSite.size());
  if (cut == summary.size()) return cut > 0;
  std::size_t addition = cut;
  while (summary.compare(addition, 2, "{{") == 0) addition = summary.find("}}", addition) + 2;
  summary.erase(0, addition);
  return cut > 0 && (summary.find_first_of(";,:") == 0 || summary.starts_with(" ("));
}

// The name and the summary of each alert rule that is shipped.
std::vector<std::pair<std::string, std::string>> ShippedSummaries() {
  std::vector<std::pair<std::string, std::string>> summaries;
  for (const auto& file : std::filesystem::recursive_directory_iterator(SOURCE_DIR "/alerts")) {
    if (file.path().extension() != ".yml") continue;
    const std::string text = ReadText(file.path());
    const std::vector<std::string_view> words = SplitWords(text);
    const std::string rules = Join({words.begin(), words.end()}, " ");
    for (std::size_t at = rules.find("- alert: "); at != rules.npos; at = rules.find("- alert: ", at + 1)) {
      const auto between = [&](const std::string& before, const std::string& after) {
        const std::size_t begin = rules.find(before, at) + before.size();
        return std::string(Trim(rules.substr(begin, rules.find(after, begin) - begin), ">- \""));
      };
      summaries.emplace_back(between("alert: ", " "), between(" summary: ", " description: "));
    }
  }
  EXPECT_GT(summaries.size(), 100u);
  return summaries;
}

TEST(Summary, NoAlertOfTheSuiteIsCutOffInMidSentence) {
  for (const auto& [name, summary] : ShippedSummaries()) {
    const bool has_row = !Worded(name, {}, "").empty();
    EXPECT_TRUE(has_row || HasPlainBeginning(summary))
        << name << " belongs in alerts/src/rule_sources/report_summaries.py";
  }
}

// If this fails, update the alerts of that metric in kFindings.
TEST(Summary, AReportReadsTheSameFindingsAsTheNotification) {
  const auto shipped = ShippedSummaries();
  std::map<std::string, std::set<std::string>> readers;  // The alerts for which a report reads each metric.
  for (const auto& rule : shipped)
    FindingsOf({.name = rule.first, .priority = "P1", .subject = ""}, rule.second, [&](const std::string& query) {
      readers[query.substr(0, query.find('{'))].insert(rule.first);
      return std::vector<Series>();
    });
  EXPECT_TRUE(readers.contains("site_check_cause_info"));
  readers.erase("ha_cause_level_info");  // Every other alert gets its own causes.
  for (const auto& [metric, alerts] : readers)
    for (const auto& [name, summary] : shipped)
      EXPECT_EQ(alerts.contains(name), summary.find(metric) != summary.npos) << name << ", " << metric;
}

}  // namespace sentinelctl::summary_test
