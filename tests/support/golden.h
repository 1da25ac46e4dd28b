#pragma once
// Golden pages: what an exporter says for recorded answers at a fixed clock, byte by byte.
// `tests/run --update-golden` writes them anew.
#include <cstdlib>
#include <memory>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <absl/strings/str_format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/app/matching.h"
#include "common/app/self.h"
#include "common/net/server_certificates.h"
#include "common/scrape/scrape.h"
#include "tests/support/files.h"

// Copies the samples of one metric without what differs between runs.
inline void AddZeroed(const MetricBase& metric, const Samples& from, Samples& to) {
  for (Samples::Sample sample : from.of(metric)) {
    std::vector<std::string_view> labels(sample.label_values.begin(), sample.label_values.end());
    const bool is_certificate = metric.name.starts_with("sentinel_exporter_certificate_");
    if (is_certificate && labels.at(0) != "golden:443") continue;           // Another test has noted it.
    if (metric.name == "sentinel_exporter_build_info") labels.at(1) = "0";  // The revision.
    if (auto* histogram = std::get_if<Histogram>(&sample.value)) {
      for (auto& [bound, count] : histogram->buckets) count = 0;
      to.AddHistogram(metric, labels, {.buckets = histogram->buckets});
    } else {
      to.AddRaw(metric, labels, 0);
    }
  }
}

// What the core says of itself and of a target, with every value 0: names and labels count.
inline Samples GoldenSelf(const std::string& kind, const std::string& name) {
  NoteStateDirectory(true);
  NoteReload(true, 1'700'000'000);
  CountHttpRequest("/metrics", 200);
  NoteServerCertificate("golden:443", {});
  Samples samples;
  Scraper scraper([&](Samples& self) {
    ShowSelf(self);
    for (auto* metric : MetricBase::Catalogue()) AddZeroed(*metric, self, samples);
  });
  Target target;
  target.kind = kind;
  target.name = name;
  target.host = "localhost";
  target.collector = std::make_unique<Collector>();
  std::vector<Target> targets;
  targets.push_back(std::move(target));
  Group group{"group", nullptr, [&] { return std::exchange(targets, {}); }};
  scraper.Set({group});
  scraper.Scrape(Deadline::In(std::chrono::seconds(5)), Format::kText);
  DeclareMachines({{"db1", "north"}});
  ShowMatching({{{Unmatched::kMachineWithoutServer, "db1", ""}}, {"db1"}}, samples);
  DeclareMachines({});
  return samples;
}

// The first line of `text` that `golden` does not have there, and golden's.
inline std::string FirstDifference(const std::string& text, const std::string& golden) {
  std::istringstream ours(text), theirs(golden);
  std::string our, their;
  do our.clear(), their.clear(), std::getline(ours, our), std::getline(theirs, their);
  while (our == their && ours && theirs);
  return "now:    " + our + "\ngolden: " + their;
}

// Versions of prometheus-cpp spell numbers differently, with 16 or 17 digits. A golden page has one spelling.
inline std::string WithShortestNumbers(const std::string& page) {
  std::string shortest;
  std::istringstream lines(page);
  for (std::string line; std::getline(lines, line); shortest += line + "\n") {
    if (line.starts_with("#")) continue;
    const std::size_t begin = line.rfind(' ') + 1;
    const double value = std::stod(absl::StrFormat("%.16g", std::stod(line.substr(begin))));
    line.resize(begin);
    AppendNumber(line, value);
  }
  return shortest;
}

// `path` below the top of the tree holds `text`. With UPDATE_GOLDEN in the environment it is made
// so.
inline void ExpectGolden(const std::string& path, std::string text) {
  if (path.ends_with(".prom")) text = WithShortestNumbers(text);
  const std::string file = std::string(SOURCE_DIR "/") + path;
  if (std::getenv("UPDATE_GOLDEN")) WriteText(file, text);
  const std::string golden = ReadText(file);
  EXPECT_TRUE(text == golden) << file << "\n"
                              << FirstDifference(text, golden)
                              << "\nif this is what you want: tests/run --update-golden";
}

// METRICS.md of the exporter is its catalogue.
inline void ExpectDocumented(const std::string& exporter) {
  ExpectGolden("exporters/" + exporter + "/METRICS.md",
               "# Metrics of " + exporter + "-exporter\n\n" + ListMetrics(false));
}

inline void ExpectWholeCatalogue(const std::string& page) {
  for (auto* metric : MetricBase::Catalogue())
    EXPECT_NE(page.find("# TYPE " + std::string(metric->name) + " "), std::string::npos) << metric->name;
}

inline void ExpectNoSeriesTwice(const std::string& page) {
  std::set<std::string> seen;
  std::istringstream lines(page);
  for (std::string line; std::getline(lines, line);) {
    bool is_new = line.starts_with("#") || seen.insert(line.substr(0, line.rfind(' '))).second;
    EXPECT_TRUE(is_new) << line;
  }
}
