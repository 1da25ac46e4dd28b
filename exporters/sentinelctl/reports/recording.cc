#include "exporters/sentinelctl/reports/incident.h"

#include <algorithm>
#include <cctype>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"

#include "exporters/sentinelctl/environment.h"

namespace sentinelctl {
namespace {

constexpr double kScrapeSeconds = 15;
constexpr double kChunkSeconds = 300;  // Keeps each response small.

using Page = std::map<std::string, std::string>;  // Values by series.

// The replay generates the series that only show how time passes.
bool IsRecorded(const std::string& metric, const std::set<std::string>& read_by_rules) {
  const bool generated = metric == "up" || metric.starts_with("scrape_") || metric == "ha_open_outage_seconds" ||
                         metric == "sentinel_exporter_time_seconds" || metric == "sentinel_exporter_start_time_seconds";
  if (generated) return false;
  const bool needed_for_replay =
      metric == "ha_open_outage_start_timestamp_seconds" || metric == "process_start_time_seconds";
  return needed_for_replay || read_by_rules.empty() || read_by_rules.contains(metric);
}

std::set<std::string> WordsOf(const std::string& text) {
  std::set<std::string> words;
  std::string word;
  for (char c : text + " ") {
    if (std::isalnum(static_cast<unsigned char>(c)) || c == '_')
      word += c;
    else
      words.insert(std::exchange(word, ""));
  }
  return words;
}

// Returns the series as the exporter wrote it, without the target labels that Prometheus added.
std::string NameOfSeries(const Series& series, const Series& target) {
  std::string labels;
  for (auto& [name, value] : series.labels) {
    // With honor_labels, a Kubernetes Service may have the same name as the exporter's own `service`.
    const bool is_own = name == "service" && series.Label("__name__").starts_with("ha_");
    if (name == "__name__" || (target.Label(name) == value && !is_own)) continue;
    labels += (labels.empty() ? "" : ",") + name + "=\"";
    for (char c : value) labels += c == '"' || c == '\\' ? std::string("\\") + c : std::string(1, c);
    labels += "\"";
  }
  return series.Label("__name__") + (labels.empty() ? "" : "{" + labels + "}");
}

std::string SampleText(double value) {
  std::string text = absl::StrFormat("%.2f", value);
  if (text.ends_with(".00")) text.resize(text.size() - 3);
  return text;
}

std::string DifferenceOf(const Page& before, const Page& now) {
  std::string text;
  for (auto& [series, value] : now)
    if (auto old = before.find(series); old == before.end() || old->second != value)
      text += series + " " + value + "\n";
  for (auto& [series, value] : before)
    if (!now.count(series)) text += series + " gone\n";
  return text;
}

// Recognizes an exporter by its series, because job names are arbitrary. Returns "" for the series of a port or path.
std::string ExporterOf(const Series& series) {
  if (series.labels.contains("backup")) return "backup-status";
  const std::map<std::string, std::string> by_service = {
      {"postgres", "postgres-ha"}, {"redis", "redis-sentinel"}, {"dns", "pihole"}, {"site", "site-probe"}};
  const auto found = by_service.find(series.Label("service"));
  return found == by_service.end() ? "" : found->second;
}

double SuccessfulScrapes(const Series& up) {
  double sum = 0;
  for (auto& [time, value] : up.values) sum += value;
  return sum;
}

// Returns the `up` series of each kind of exporter. Of several targets it takes the one that was up longest.
absl::StatusOr<std::map<std::string, Series>> FindTargets(const Prometheus& prometheus, double begin, double end) {
  // The search starts an hour early, for an exporter that was down throughout.
  const auto exporters = prometheus.Between(
      begin - 3600, end, 4 * kScrapeSeconds,
      "count by (job, instance, service, exported_service, backup) "
      R"(({__name__=~"ha_look_interval_seconds|ha_service_up|backup_(deadline_timestamp|retention_objective)_seconds"}))"
      R"( or label_replace(count by (job, instance) (site_down_objective_seconds), "service", "site", "", ""))");
  if (!exporters.ok()) return exporters.status();
  std::map<std::string, std::set<Labels>> candidates;
  for (const Series& series : *exporters)
    candidates[ExporterOf(series)].insert({{"job", series.Label("job")}, {"instance", series.Label("instance")}});
  candidates.erase("");
  std::map<std::string, Series> targets;
  for (auto& [exporter, addresses] : candidates)
    for (const Labels& address : addresses) {
      const auto ups = prometheus.Between(begin, end, kScrapeSeconds, "up{" + Matchers(address) + "}");
      if (!ups.ok()) return ups.status();
      for (const Series& up : *ups) {
        Series& best = targets.try_emplace(exporter, up).first->second;
        if (SuccessfulScrapes(up) > SuccessfulScrapes(best)) best = up;
      }
    }
  return targets;
}

absl::StatusOr<std::string> PagesOf(const Prometheus& prometheus, const Series& target,
                                    const std::set<std::string>& read_by_rules, double begin, double end,
                                    double fault) {
  Labels selector = target.labels;
  selector.erase("__name__");
  selector.erase("service");  // With honor_labels, the exporter's own label replaces the target's.
  std::map<double, Page> pages;
  for (auto& [at, up] : target.values)
    if (up == 0) pages[at]["up"] = "0";
  for (double from = begin; from < end; from += kChunkSeconds) {
    auto all = prometheus.Between(from, std::min(end, from + kChunkSeconds - kScrapeSeconds), kScrapeSeconds,
                                  "{" + Matchers(selector) + "}");
    if (!all.ok()) return all.status();
    for (auto& series : *all) {
      const std::string name = series.Label("__name__");
      if (!IsRecorded(name, read_by_rules)) continue;
      const bool is_time = name.ends_with("_timestamp_seconds") || name.ends_with("_start_time_seconds");
      for (auto& [at, value] : series.values)
        pages[at][NameOfSeries(series, target)] = SampleText(value - (is_time ? fault : 0));
    }
  }
  std::string text;
  Page before;
  for (auto& [at, page] : pages) {
    const Page now = page.count("up") ? Page{{"up", "0"}} : page;
    text += absl::StrFormat("at %.1f\n", at - fault) + DifferenceOf(before, now);
    before = now;
  }
  return text;
}

}  // namespace

absl::StatusOr<std::map<std::string, std::string>> RecordingOf(const Prometheus& prometheus, double begin, double end,
                                                               double fault) {
  // A server without rules, such as a remote store, gets all metrics recorded.
  std::set<std::string> read_by_rules;
  for (const Rule& rule : prometheus.Rules().value_or(std::vector<Rule>())) read_by_rules.merge(WordsOf(rule.query));
  const auto targets = FindTargets(prometheus, begin, end);
  if (!targets.ok()) return targets.status();
  std::map<std::string, std::string> files;
  for (auto& [exporter, target] : *targets) {
    auto pages = PagesOf(prometheus, target, read_by_rules, begin, end, fault);
    if (!pages.ok()) return pages.status();
    files[exporter + ".txt"] = *std::move(pages);
  }
  if (files.empty()) return absl::NotFoundError("Prometheus has no scrapes of an exporter from that period");
  return files;
}

}  // namespace sentinelctl
