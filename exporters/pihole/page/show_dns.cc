// The metrics of what a Pi-hole reports over DNS: probes, CHAOS counters and its cache.
#include "common/metric_table.h"
#include "exporters/pihole/page/page.h"

namespace {

std::optional<bool> SuccessOf(const ProbeSeen& seen) {
  if (seen.outcome == ProbeOutcome::kPassed) return true;
  return IsFailure(seen.outcome) ? std::optional(false) : std::nullopt;
}

const MetricTable<ProbeSeen, 3> kProbeResult({"pihole", "probe", "transport"},
                                             {
                                                 {"pihole_probe_success", Type::kGauge,
                                                  "Whether the last probe passed. Absent if the response is "
                                                  "inconclusive, for example because this Pi-hole blocks the name.",
                                                  SuccessOf},
                                                 {"pihole_probe_duration_seconds", Type::kGauge,
                                                  "How long the last answered probe took.", &ProbeSeen::seconds},
                                             });
const Metric kFailures("pihole_probe_failures_total", Type::kCounter, "Failed probes, by reason.", "pihole", "probe",
                       "reason");
const MetricTable<ProbeSeen, 2> kProbeAnswer(
    {"pihole", "probe"},
    {
        {"pihole_probe_answer_ttl_seconds", Type::kGauge, "TTL of the last answer.", &ProbeSeen::ttl_seconds},
        {"pihole_probe_answer_stale", Type::kGauge,
         "Whether the last answer was an expired one from the cache. For a probe that expects an address, 1 means that "
         "the repeated query also got an expired answer, so the upstream does not respond.",
         [](const ProbeSeen& seen) { return seen.answered ? std::optional(seen.stale) : std::nullopt; }},
    });
const MetricTable<DnsFacts::Probe, 2> kProbe(
    {"pihole", "probe"},
    {
        {"pihole_probe_last_success_timestamp_seconds", Type::kGauge, "When the probe last passed.",
         [](const DnsFacts::Probe& probe) { return probe.seen.passed_unix_seconds; }},
        {"pihole_probe_interval_seconds", Type::kGauge, "How often the probe is sent in normal operation.",
         [](const DnsFacts::Probe& probe) { return Seconds(probe.options.interval); }},
    });
const Metric kSent("pihole_probes_sent_total", Type::kCounter,
                   "DNS queries that the exporter sent. Except for those for pi.hole, they count in the Pi-hole's "
                   "statistics.",
                   "pihole", "transport");
const MetricTable<DnsFacts::Sent, 1> kOwnQueries(
    {"pihole"},
    {
        {"pihole_probes_counted_total", Type::kCounter,
         "The exporter's own DNS queries that pihole_queries_observed_total includes: all except those for pi.hole.",
         &DnsFacts::Sent::counted},
        {"pihole_probes_blocked_total", Type::kCounter,
         "The exporter's own DNS queries that were blocked as expected. pihole_queries_observed_total includes them.",
         &DnsFacts::Sent::blocked},
    });
const MetricTable<ChaosCounters, 1> kChaos(
    {"pihole"},
    {
        {"pihole_dns_cache_hits_total", Type::kCounter,
         "Queries answered without an upstream since FTL started (CHAOS hits.bind): cached, local and blocked names.",
         &ChaosCounters::hits},
        {"pihole_dns_cache_misses_total", Type::kCounter,
         "Queries forwarded upstream since FTL started (CHAOS misses.bind).", &ChaosCounters::misses},
    });
const MetricTable<UpstreamCounters, 2> kUpstreamCounters(
    {"pihole", "upstream"},
    {
        {"pihole_upstream_sent_total", Type::kCounter,
         "Queries sent to the upstream since FTL started (CHAOS servers.bind).", &UpstreamCounters::sent},
        {"pihole_upstream_failed_total", Type::kCounter,
         "Queries that the upstream answered with SERVFAIL, or refused while another upstream was available. FTL "
         "counts neither timeouts nor refusals by the only upstream: see ha_cause_info.",
         &UpstreamCounters::failed},
    });
const Metric kFtlInfo("pihole_ftl_info", Type::kInfo, "Version of FTL (CHAOS version.ftl).", "pihole", "version");

const MetricTable<CacheFacts::Counters, 1> kCache(
    {"pihole"},
    {
        {"pihole_dns_cache_size", Type::kGauge, "How many names fit into the cache.", &CacheFacts::Counters::size},
        {"pihole_dns_cache_inserted_total", Type::kCounter, "Names added to the cache since FTL started.",
         &CacheFacts::Counters::inserted},
        {"pihole_dns_cache_evicted_total", Type::kCounter,
         "Names that were evicted from the cache before they expired, because the cache is too small.",
         &CacheFacts::Counters::evicted},
    });

std::string_view TransportName(DnsTransport transport) { return transport == DnsTransport::kTcp ? "tcp" : "udp"; }

void ExportChaos(const std::string& pihole, const ChaosCounters& chaos, Samples& out) {
  kChaos.Add(out, {pihole}, chaos);
  if (chaos.version) out.Add(kFtlInfo, {pihole, *chaos.version}, 1);
  if (!chaos.upstreams) return;
  for (auto& upstream : *chaos.upstreams) kUpstreamCounters.Add(out, {pihole, upstream.upstream}, upstream);
}

}  // namespace

void ExportDns(const std::string& pihole, const DnsFacts& dns, const Now& now, Samples& out) {
  out.Add(kSent, {pihole, "udp"}, dns.sent().udp);
  out.Add(kSent, {pihole, "tcp"}, dns.sent().tcp);
  kOwnQueries.Add(out, {pihole}, dns.sent());
  for (auto& probe : dns.probes()) {
    const std::string& name = probe.options.name;
    kProbe.Add(out, {pihole, name}, probe);
    for (auto& [reason, n] : probe.seen.failures) out.Add(kFailures, {pihole, name, reason}, n);
    const ProbeSeen* last = probe.seen.last.At(now.at);
    if (last == nullptr) continue;
    kProbeResult.Add(out, {pihole, name, TransportName(last->transport)}, *last);
    kProbeAnswer.Add(out, {pihole, name}, *last);
  }
  if (const ChaosCounters* chaos = dns.chaos(now.at)) ExportChaos(pihole, *chaos, out);
}

void ExportCache(const std::string& pihole, const CacheFacts& cache, const Now& now, Samples& out) {
  if (const CacheFacts::Counters* counters = cache.At(now.at)) kCache.Add(out, {pihole}, *counters);
}
