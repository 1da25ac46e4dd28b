// What FTL answered since it started, what is in its cache, and its upstreams.
#include "common/metric_table.h"
#include "exporters/pihole/page/show_details.h"

namespace {

const Metric kReplies("pihole_dns_replies_total", Type::kCounter,
                      "Replies since FTL started, by source: local, forwarded, optimized (expired "
                      "names from the cache), unanswered, auth.",
                      "pihole", "source");
const Metric kEntries("pihole_dns_cache_entries", Type::kGauge,
                      "Cached names, by record type and state.", "pihole", "type", "state");
const MetricTable<UpstreamAnswer, 2> kUpstream({"pihole", "upstream"}, {
    {"pihole_upstream_queries", Type::kGauge, "Queries of the last 24 hours that were sent to the upstream.",
     &UpstreamAnswer::queries},
    {"pihole_upstream_response_seconds", Type::kGauge, "Average response time of the upstream.",
     &UpstreamAnswer::response_seconds},
});

}  // namespace

void ShowReplies(const std::string& pihole, const ApiSnapshot& api, const Now& now, Samples& out) {
  if (auto* upstreams = api.upstreams.Fresh(now.at))
    for (auto& u : *upstreams) kUpstream.Add(out, {pihole, u.upstream}, u);
  auto* replies = api.replies.Fresh(now.at);
  if (replies == nullptr) return;
  auto add = [&](std::string_view source, const std::optional<double>& n) {
    if (n) out.Add(kReplies, {pihole, source}, *n);
  };
  add("local", replies->local);
  add("forwarded", replies->forwarded);
  add("optimized", replies->optimized);
  add("unanswered", replies->unanswered);
  add("auth", replies->authoritative);
  for (auto& content : replies->cache_content) {
    out.Add(kEntries, {pihole, content.type, "valid"}, content.valid);
    out.Add(kEntries, {pihole, content.type, "stale"}, content.stale);
  }
}
