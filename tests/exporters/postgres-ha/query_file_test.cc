// tests/compatibility/drop-in/queries compares the series of such files with those of postgres_exporter.
#include "exporters/postgres-ha/query_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace query_file_test {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;

TEST(QueryFiles, TakeTheTextAsItIsWritten) {
  const QueryFile file = ParseQueryFile("q.yml", "a:\n  query: \"select $$${HOME}$$, 'x://u:p@h'\n    from: t\"\n");
  EXPECT_THAT(file.errors, IsEmpty());
  EXPECT_EQ(file.queries.at(0).text, "select $$${HOME}$$, 'x://u:p@h' from: t");
}

TEST(QueryFiles, AnErrorHasItsLineAndLosesOnlyItsQuery) {
  for (const std::string bad :
       {"master: perhaps", "cache_seconds: -1", "cache_seconds: nan", "metrics: {a: b}", "metrics: [a]",
        "metrics: [{a: GAUGE}]", "metrics: [{a: {usage: [GAUGE]}}]", "metrics: [{__name__: {usage: LABEL}}]",
        "metrics: [{a-b: {usage: LABEL}, a_b: {usage: LABEL}}]",
        "metrics: [{le: {usage: LABEL}, a: {usage: HISTOGRAM}}]"}) {
    const QueryFile file = ParseQueryFile("q.yml", "good: {query: select 1}\nbad: {query: select 1, " + bad + "}\n");
    EXPECT_THAT(file.errors, ElementsAre(StartsWith("q.yml:2: "))) << bad;
    EXPECT_THAT(file.queries, ElementsAre(testing::Field(&CustomQuery::name, "good"))) << bad;
  }
  EXPECT_THAT(ParseQueryFile("q.yml", "a:\n  query: b: c\n").errors, ElementsAre(StartsWith("q.yml:2: ")));
}

TEST(QueryFiles, WhatPostgresExporterIgnoresIsAWarning) {
  for (const std::string text :
       {"a: {query: select 1,\n mastr: true}", "a: {query: select 1, metrics:\n [{b: {usage: gauge}}]}",
        "a: {query: select 2}\na: {query: select 1}", "a: {query: select 1}\nb: {metrics: []}",
        "a: {query: select 1}\n---\nb: {query: select 2}"}) {
    const QueryFile file = ParseQueryFile("q.yml", text);
    EXPECT_THAT(file.errors, IsEmpty()) << text;
    EXPECT_THAT(file.warnings, ElementsAre(StartsWith("q.yml:2: "))) << text;
    EXPECT_THAT(file.queries, ElementsAre(testing::Field(&CustomQuery::text, "select 1"))) << text;
  }
}

}  // namespace query_file_test
