// Blocking, and what clients asked in the window that FTL keeps (a day): gauges, no counters.
#include "exporters/pihole/page/show_details.h"

namespace {

const Metric kEnabled("pihole_blocking_enabled", Type::kGauge,
                      "Whether blocking is enabled, according to the API. ha_service_up shows the actual state.",
                      "pihole");
const Metric kBlocking("pihole_blocking_state", Type::kStateSet,
                       "State of blocking, according to the API; failure: the DNS engine failed.", "pihole",
                       "state");
const Metric kEnd("pihole_blocking_end_timestamp_seconds", Type::kGauge,
                  "When the timer enables or disables blocking again.", "pihole");
const Metric kQueries("pihole_queries", Type::kGauge, "Queries of the last 24 hours.", "pihole");
const Metric kBlocked("pihole_queries_blocked", Type::kGauge,
                      "Blocked queries of the last 24 hours.", "pihole");
const Metric kForwarded("pihole_queries_forwarded", Type::kGauge,
                        "Queries of the last 24 hours that were forwarded upstream.", "pihole");
const Metric kCached("pihole_queries_cached", Type::kGauge,
                     "Queries of the last 24 hours that were answered from the cache.", "pihole");
const Metric kFrequency("pihole_query_frequency", Type::kGauge, "Queries per second now.",
                        "pihole");
const Metric kByType("pihole_queries_by_type", Type::kGauge,
                     "Queries of the last 24 hours by record type.", "pihole", "type");
const Metric kByStatus("pihole_queries_by_status", Type::kGauge,
                       "Queries of the last 24 hours by status.", "pihole", "status");
const Metric kByReply("pihole_queries_by_reply", Type::kGauge,
                      "Queries of the last 24 hours by type of reply.", "pihole", "reply");
const Metric kActive("pihole_clients_active", Type::kGauge, "Clients of the last 24 hours.", "pihole");
const Metric kKnown("pihole_clients_known", Type::kGauge, "Clients ever seen.",
                    "pihole");
const Metric kDomainsKnown("pihole_domains_known", Type::kGauge,
                      "Different names queried in the last 24 hours.", "pihole");

std::string_view Name(Blocking blocking) {
  switch (blocking) {
    case Blocking::kEnabled: return "enabled";
    case Blocking::kDisabled: return "disabled";
    case Blocking::kFailure: return "failure";
    case Blocking::kUnknown: break;
  }
  return "unknown";
}

void ShowBlocking(const std::string& pihole, const Part<BlockingAnswer>& part, const Now& now,
                  Samples& out) {
  auto* answer = part.Fresh(now.at);
  if (answer == nullptr) return;
  out.AddState(kBlocking, {pihole, ""}, {"enabled", "disabled", "failure", "unknown"},
               Name(answer->blocking));
  if (answer->blocking != Blocking::kUnknown)
    out.Add(kEnabled, {pihole}, answer->blocking == Blocking::kEnabled);
  if (answer->timer_seconds) out.Add(kEnd, {pihole}, now.Unix(part.at) + *answer->timer_seconds);
}

void AddCounts(const Metric<2>& metric, const std::string& pihole, const Counts& counts,
               Samples& out) {
  for (auto& [kind, n] : counts) out.Add(metric, {pihole, kind}, n);
}

}  // namespace

void ShowQueries(const std::string& pihole, const ApiSnapshot& api, const Now& now, Samples& out) {
  ShowBlocking(pihole, api.blocking, now, out);
  auto* summary = api.summary.Fresh(now.at);
  if (summary == nullptr) return;
  auto add = [&](const Metric<1>& metric, const std::optional<double>& value) {
    if (value) out.Add(metric, {pihole}, *value);
  };
  add(kQueries, summary->total);
  add(kBlocked, summary->blocked);
  add(kForwarded, summary->forwarded);
  add(kCached, summary->cached);
  add(kFrequency, summary->frequency);
  add(kActive, summary->clients_active);
  add(kKnown, summary->clients_known);
  add(kDomainsKnown, summary->unique_domains);
  AddCounts(kByType, pihole, summary->types, out);
  AddCounts(kByStatus, pihole, summary->statuses, out);
  AddCounts(kByReply, pihole, summary->replies, out);
}
