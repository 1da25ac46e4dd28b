#include "exporters/sentinelctl/environment.h"

#include <algorithm>
#include <cctype>
#include <set>

#include "common/text/json_writer.h"
#include "common/text/strings.h"

namespace sentinelctl {
namespace {

bool IsSuiteMetric(std::string_view word) {
  constexpr std::string_view kPrefixes[] = {"ha_",   "postgres_ha_", "redis_sentinel_",    "pihole_",
                                            "site_", "backup_",      "sentinel_exporter_", "month:"};
  return word == "up" || word == "ALERTS" ||
         std::any_of(std::begin(kPrefixes), std::end(kPrefixes), [&](auto prefix) { return word.starts_with(prefix); });
}

bool IsNameCharacter(unsigned char c) { return std::isalnum(c) || c == '_' || c == ':'; }

// Returns the string literal, name or single character at the start of `query`.
std::string_view FirstToken(std::string_view query) {
  std::size_t end = 1;
  if (query[0] == '"') {
    while (end < query.size() && query[end] != '"') end += query[end] == '\\' ? 2 : 1;
    ++end;
  } else if (IsNameCharacter(query[0])) {
    while (end < query.size() && IsNameCharacter(query[end])) ++end;
  }
  return query.substr(0, end);
}

constexpr char kLabelsFrom[] = "labels_from";

// The alert has the check's value of `env` in `check_env`, too, and the exporter's in `exporter_env`.
Labels WithExportersLabels(const Labels& alert) {
  constexpr std::string_view kOfCheck = "check_";
  Labels labels = alert;
  for (const auto& [name, value] : alert) {
    if (!name.starts_with(kOfCheck)) continue;
    const std::string kept = name.substr(kOfCheck.size());
    if (LabelOf(alert, kept) != value) continue;  // Thanos has replaced it with an external label.
    labels[kept] = LabelOf(alert, "exporter_" + kept);
  }
  std::erase_if(labels, [](const auto& label) { return label.second.empty(); });
  return labels;
}

}  // namespace

Labels EnvironmentOf(const Series& series, const LabelNames& kept) {
  Labels environment;
  for (const std::string& name : kept) environment[name] = series.Label(name);
  return environment;
}

std::string EnvironmentText(const Labels& environment) {
  std::vector<std::string> pairs;
  for (auto& [name, value] : environment)
    if (!value.empty()) pairs.push_back(name + "=" + value);
  return pairs.empty() && !environment.empty() ? "no environment labels" : Join(pairs, ", ");
}

std::string InventoryQuery(const LabelNames& kept) {
  return "count by (service, exported_service, scope, backup, " + Join({kept.begin(), kept.end()}, ", ") + ") " +
         R"(({__name__=~"ha_look_interval_seconds|ha_service_up|backup_deadline_timestamp_seconds"}))";
}

std::vector<Labels> SeparateEnvironments(const std::vector<Series>& inventory, const LabelNames& kept) {
  std::set<Labels> all;
  std::map<std::string, std::set<Labels>> by_name;
  for (const Series& series : inventory) {
    const std::string name = series.labels.contains("backup") ? "backup " + series.Label("backup")
                                                              : series.Label("service") + " " + series.Label("scope");
    by_name[name].insert(EnvironmentOf(series, kept));
    all.insert(EnvironmentOf(series, kept));
  }
  const bool ambiguous = std::any_of(by_name.begin(), by_name.end(), [](auto& item) { return item.second.size() > 1; });
  if (!ambiguous) return {Labels()};
  return {all.begin(), all.end()};
}

std::string Matchers(const Labels& labels) {
  std::vector<std::string> matchers;
  for (auto& [name, value] : labels) matchers.push_back(name + "=" + JsonQuote(value));
  return Join(matchers, ",");
}

std::string RestrictQuery(std::string_view query, const Labels& selector, const std::string& of_exporters) {
  const std::string of_rules = Matchers(selector);
  const std::string of_scrapes = of_rules + (of_rules.empty() || of_exporters.empty() ? "" : ",") + of_exporters;
  std::string restricted;
  for (std::string_view previous; !query.empty();) {
    const std::string_view token = FirstToken(query);
    query.remove_prefix(token.size());
    restricted += token;
    const std::string_view metric = token == "{" ? previous : token;
    const std::string& matchers = metric == "ALERTS" || metric.find(':') != metric.npos ? of_rules : of_scrapes;
    previous = token;
    if (matchers.empty()) continue;
    if (token == "{")
      restricted += matchers + ",";
    else if (IsSuiteMetric(token) && !query.starts_with('{'))
      restricted += "{" + matchers + "}";
  }
  return restricted;
}

std::string RestrictQueryExceptCheckAlerts(std::string_view query, Labels selector, const std::string& of_exporters) {
  if (selector.empty() || query.find("ALERTS{") == query.npos) return RestrictQuery(query, selector, of_exporters);
  selector[kLabelsFrom] = "";
  return "(" + RestrictQuery(query, selector, of_exporters) + ") or (" +
         RestrictQuery(query, {{kLabelsFrom, "check"}}, of_exporters) + ")";
}

std::vector<Series> RestrictCheckAlerts(std::vector<Series> all, const Labels& selector) {
  for (Series& series : all)
    if (series.labels.contains(kLabelsFrom)) series.labels = WithExportersLabels(series.labels);
  std::erase_if(all, [&](const Series& series) {
    const auto differs = [&](const auto& label) { return series.Label(label.first) != label.second; };
    return series.labels.contains(kLabelsFrom) && std::ranges::any_of(selector, differs);
  });
  return all;
}

}  // namespace sentinelctl
