#include "exporters/sentinelctl/prometheus.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/str_format.h"

#include "common/json.h"
#include "common/system/errors.h"
#include "common/text/strings.h"
#include "common/verdict/words.h"
#include "exporters/sentinelctl/environment.h"

namespace sentinelctl {
namespace {

// A longer range is split. At one point a minute, a week stays below the limits of Prometheus (11,000 points) and of
// VictoriaMetrics, which also counts the points of subqueries.
constexpr double kMaxRangeSeconds = 7 * 86'400;

std::string InstantPath(std::optional<double> time, const std::string& query) {
  return "query?query=" + PercentEncoded(query) + (time ? absl::StrFormat("&time=%.3f", *time) : "");
}

// Without nocache, VictoriaMetrics moves start and end to multiples of the step. Other servers ignore the parameter.
std::string RangePath(double begin, double end, double step, const std::string& query) {
  return "query_range?query=" + PercentEncoded(query) +
         absl::StrFormat("&start=%.3f&end=%.3f&step=%.3f&nocache=1", begin, end, step);
}

}  // namespace

Prometheus Prometheus::Within(const Labels& environment) const {
  Prometheus restricted = *this;
  restricted.selector_.insert(environment.begin(), environment.end());
  return restricted;
}

absl::Status Prometheus::IgnoreForeignTargets(double from, double to) {
  constexpr double kDaySeconds = 86'400;
  const auto daily_and_now = [&](const std::string& query) {
    auto found = Between(from, to + kDaySeconds, kDaySeconds, query);
    if (!found.ok()) return found;
    auto recent = At(std::nullopt, query);
    if (recent.ok()) recent->insert(recent->end(), found->begin(), found->end());
    return recent;
  };
  return own_targets_.Discover(daily_and_now, "1d");
}

absl::StatusOr<std::vector<Series>> Prometheus::Query(const std::string& path) const {
  const auto body = Fetch(access_, {.url = url_ + "/api/v1/" + path}, deadline_, clients_.get());
  if (!body.ok()) return body.status();
  auto result = ParseQueryResult(*body);
  if (!result.ok()) return Named(url_, result.status());
  if (!result->partial.empty()) partial_ = result->partial;
  return RestrictCheckAlerts(std::move(result->series), selector_);
}

absl::StatusOr<std::vector<Series>> Prometheus::At(std::optional<double> time, const std::string& query) const {
  return Query(InstantPath(time, RestrictQueryExceptCheckAlerts(query, selector_, own_targets_.Matchers())));
}

absl::StatusOr<std::vector<Series>> Prometheus::RuleQueryAt(double time, const std::string& query) const {
  return Query(InstantPath(time, query));
}

absl::StatusOr<std::vector<Series>> Prometheus::Between(double begin, double end, double step,
                                                        const std::string& query) const {
  const std::string restricted = RestrictQueryExceptCheckAlerts(query, selector_, own_targets_.Matchers());
  const double chunk = std::floor(kMaxRangeSeconds / step) * step;
  std::map<Labels, Series> joined;
  for (double from = begin; from <= end; from += chunk + step) {
    const auto part = Query(RangePath(from, std::min(end, from + chunk), step, restricted));
    if (!part.ok()) return part.status();
    for (const Series& series : *part) {
      auto& values = joined.try_emplace(series.labels, Series{series.labels, {}}).first->second.values;
      values.insert(values.end(), series.values.begin(), series.values.end());
    }
  }
  std::vector<Series> all;
  for (auto& [labels, series] : joined) all.push_back(std::move(series));
  return all;
}

absl::StatusOr<std::vector<Rule>> Prometheus::Rules() const {
  const auto body = Fetch(access_, {.url = url_ + "/api/v1/rules"}, deadline_, clients_.get());
  if (!body.ok()) return body.status();
  const auto json = Json::Parse(*body);
  if (!json.ok()) return absl::DataLossError(url_ + ": the list of rules is not JSON");
  std::vector<Rule> rules;
  const auto text = [](JsonView value) { return std::string(value.String().value_or("")); };
  for (JsonView group : json->view()["data"]["groups"].Items())
    for (JsonView rule : group["rules"].Items()) {
      rules.push_back({text(rule["name"]), text(rule["query"]), OneLine(text(rule["annotations"]["summary"]))});
      for (const char* name : {"component", "priority", "severity"})
        rules.back().labels[name] = text(rule["labels"][name]);
    }
  return rules;
}

}  // namespace sentinelctl
