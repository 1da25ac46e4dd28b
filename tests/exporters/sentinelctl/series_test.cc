#include "exporters/sentinelctl/series.h"

#include <gtest/gtest.h>

#include "exporters/sentinelctl/environment.h"
#include "exporters/sentinelctl/reports/document.h"

namespace sentinelctl::series_test {

TEST(QueryResult, RestoresARenamedServiceLabelAndDropsTheCopy) {
  const auto result = ParseQueryResult(R"({"data":{"result":[
      {"metric":{"service":"redis"},"value":[2,"0"]},
      {"metric":{"service":"exporter","exported_service":"redis"},"value":[1,"1"]}]}})");
  ASSERT_TRUE(result.ok()) << result.status();
  ASSERT_EQ(result->series.size(), 1u);
  EXPECT_EQ(result->series[0].labels, (Labels{{"service", "redis"}}));
  EXPECT_EQ(result->series[0].last(), 1);
  EXPECT_FALSE(ParseQueryResult("{}").ok());
}

TEST(Environment, RestrictsEverySelectorAndNothingElse) {
  EXPECT_EQ(
      RestrictQuery(R"(min by (backup) (backup_restorable[5m] offset 1m) or {a="ha_x{\""} or up{b="c"})",
                    {{"env", "a\"b"}}),
      R"(min by (backup) (backup_restorable{env="a\"b"}[5m] offset 1m) or {env="a\"b",a="ha_x{\""} or up{env="a\"b",b="c"})");
}

TEST(Environment, IsSeparateOnlyIfANameOccursTwice) {
  const auto service = [](const std::string& name, const std::string& space, const std::string& site) {
    return Series{{{"service", name}, {"scope", "main"}, {"namespace", space}, {"site", site}}, {{0, 1}}};
  };
  std::vector<Series> inventory = {service("redis", "cache", "a"), service("redis", "cache", "b"),
                                   service("postgres", "db", "a")};
  EXPECT_EQ(SeparateEnvironments(inventory, kDefaultKeptLabels), std::vector<Labels>(1));
  inventory.push_back(service("redis", "staging", "a"));
  EXPECT_EQ(SeparateEnvironments(inventory, kDefaultKeptLabels).size(), 3u);
}

TEST(Environment, OfAnAlertWithTheLabelsOfItsCheckIsThatOfTheExporter) {
  const Labels own = {{"labels_from", "check"}, {"env", "staging"}, {"check_env", "staging"}};
  const auto environments = [&](Labels labels, const Labels& selector) {
    labels.insert(own.begin(), own.end());
    std::vector<std::string> found;
    for (const Series& alert : RestrictCheckAlerts({{labels, {{0, 1}}}}, selector)) found.push_back(alert.Label("env"));
    return found;
  };
  using Found = std::vector<std::string>;
  EXPECT_EQ(environments({{"exporter_env", "prod"}}, {{"env", "prod"}}), Found{"prod"});
  EXPECT_EQ(environments({{"exporter_env", "prod"}}, {{"env", "staging"}}), Found{});
  EXPECT_EQ(environments({}, {{"env", ""}}), Found{""});
  EXPECT_EQ(environments({{"env", "external"}}, {{"env", "external"}}), Found{"external"});
}

TEST(Document, KeepsOutsideTextFromBecomingMarkdown) {
  Document document("__nightly__ ~~a~~ &amp; pg_cluster");
  document.List({{"- a"}, {"1. b"}, {"# c"}, {{"d", "javascript:e"}}, {{"f", "https://docs.test/a b)"}}});
  EXPECT_EQ(document.markdown(),
            "# \\_\\_nightly\\_\\_ \\~\\~a\\~\\~ \\&amp; pg_cluster\n\n"
            "- \\- a\n- 1\\. b\n- \\# c\n- d\n- [f](https://docs.test/a%20b%29)\n");
}

}  // namespace sentinelctl::series_test
