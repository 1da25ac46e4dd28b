// The metrics of the exporter's requests to a Pi-hole's API, and of what it derives from several polls.
#include <limits>

#include "exporters/pihole/page/page.h"
#include "exporters/pihole/page/show_details.h"

namespace {

const Metric kApiUp("pihole_api_up", Type::kGauge,
                    "Whether the last poll of the API succeeded. Absent if no API is configured.", "pihole");
const Metric kApiState("pihole_api_state", Type::kStateSet,
                       "Result of the last poll of the API; disabled: no API is configured.", "pihole", "state");
const Metric kRequests("pihole_api_requests_total", Type::kCounter,
                       "Requests to the API by HTTP status code; 0: no response.", "pihole", "code");
const Metric kErrorsTotal("pihole_api_errors_total", Type::kCounter,
                          "Requests to the API that got no response, by reason: unreachable, no_connection, timeout, "
                          "tls_error, bad_response (cut off, or not HTTP).",
                          "pihole", "reason");
const Metric kLoginsTotal("pihole_api_logins_total", Type::kCounter,
                          "Logins to the API, by result. A login costs a Pi-hole more than a hundred "
                          "polls.",
                          "pihole", "result");
const Metric kRequestDuration("pihole_api_request_duration_seconds", Type::kHistogram,
                              "Duration of the requests to the API that got a response.", "pihole");
const Metric kPart("pihole_api_part_timestamp_seconds", Type::kGauge,
                   "When this part of the data was last read from the API.", "pihole", "part");
const Metric kEndpoint("pihole_api_endpoint_up", Type::kGauge,
                       "Whether the last request for this path succeeded. If not, its series are "
                       "absent. Version 6 only.",
                       "pihole", "path");
const Metric kStart("pihole_ftl_start_timestamp_seconds", Type::kGauge, "When FTL started, within two seconds.",
                    "pihole");
const Metric kObserved("pihole_queries_observed_total", Type::kCounter,
                       "Queries that clients sent since the exporter started, by result. Read from "
                       "the Pi-hole's history, so a gap of less than a day loses nothing.",
                       "pihole", "result");

void ExportDurations(std::string_view pihole, const ApiTotals& totals, Samples& out) {
  Histogram histogram{.buckets = {}, .sum = totals.duration_sum};
  double count = 0;
  for (std::size_t i = 0; i < totals.duration_counts.size(); ++i) {
    count += totals.duration_counts.at(i);
    const bool is_last = i == ApiTotals::kBounds.size();
    histogram.buckets.emplace_back(is_last ? std::numeric_limits<double>::infinity() : ApiTotals::kBounds.at(i), count);
  }
  out.AddHistogram(kRequestDuration, std::array{pihole}, std::move(histogram));
}

void ExportPartTimes(const std::string& pihole, const ApiSnapshot& api, const Now& now, Samples& out) {
  const auto add = [&](std::string_view name, const auto& part) {
    if (part.Fresh(now.at)) out.Add(kPart, {pihole, name}, now.Unix(part.at));
  };
  add("replies", api.replies);
  add("summary", api.summary);
  add("blocking", api.blocking);
  add("upstreams", api.upstreams);
  add("history", api.history);
  add("ftl", api.ftl);
  add("seats", api.seats);
  add("seats_max", api.seats_max);
  add("messages", api.messages);
  add("lists", api.lists);
  add("version", api.version);
  add("database", api.database);
  add("system", api.system);
  add("config", api.config);
}

void ExportRequests(const std::string& pihole, const ApiFacts& api, const Now& now, Samples& out) {
  const ApiTotals& totals = api.totals();
  for (auto& [code, n] : totals.requests) out.Add(kRequests, {pihole, code}, n);
  for (auto& [error, n] : totals.errors) out.Add(kErrorsTotal, {pihole, ApiStateName(error)}, n);
  for (auto& [result, n] : totals.logins) out.Add(kLoginsTotal, {pihole, result}, n);
  ExportPartTimes(pihole, api.snapshot(), now, out);
  for (auto& [path, part] : api.snapshot().paths)
    if (auto* succeeded = part.Fresh(now.at)) out.Add(kEndpoint, {pihole, path}, *succeeded);
  ExportDurations(pihole, totals, out);
}

void ExportObserved(const std::string& pihole, const ObservedQueries& queries, Samples& out) {
  out.Add(kObserved, {pihole, "blocked"}, queries.blocked);
  out.Add(kObserved, {pihole, "other"}, queries.other);
  if (queries.cached) out.Add(kObserved, {pihole, "cached"}, *queries.cached);
  if (queries.forwarded) out.Add(kObserved, {pihole, "forwarded"}, *queries.forwarded);
}

}  // namespace

void ExportApi(const std::string& pihole, const ApiFacts& api, const Now& now, Samples& out) {
  const std::optional<ApiState> state = api.state(now.at);
  if (state) out.AddState(kApiState, {pihole, ""}, kApiStates, ApiStateName(*state));
  if (state == ApiState::kDisabled) return;
  if (state) out.Add(kApiUp, {pihole}, state == ApiState::kOk);
  ExportRequests(pihole, api, now, out);
  const ApiSnapshot& snapshot = api.snapshot();
  if (api.start_unix_seconds() && snapshot.ftl.Fresh(now.at)) out.Add(kStart, {pihole}, *api.start_unix_seconds());
  if (api.observed_queries() && snapshot.history.Fresh(now.at)) ExportObserved(pihole, *api.observed_queries(), out);
  ShowQueries(pihole, snapshot, now, out);
  ShowReplies(pihole, snapshot, now, out);
  ShowGravity(pihole, snapshot, now, out);
  ShowSystem(pihole, snapshot, now, out);
}
