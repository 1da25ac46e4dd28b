#include "exporters/pihole/probe/prober.h"

#include <algorithm>
#include <map>

#include "common/text/strings.h"

namespace {

// Adds gauges with the label `hostname`. A value that the Pi-hole did not report has no series.
class HostGauges {
 public:
  HostGauges(std::string_view hostname, ProbePage& page) : hostname_(hostname), page_(page) {}

  void Add(std::string_view name, std::string_view help, std::optional<double> value,
           std::vector<ProbeLabel> labels = {}) const {
    labels.emplace_back("hostname", hostname_);
    if (value) page_.Add({name, ProbeType::kGauge, help}, labels, *value);
  }

 private:
  std::string_view hostname_;
  ProbePage& page_;
};

std::string ReplyLabel(const std::string& reply) {
  static const std::map<std::string, std::string> kWithUnderscore = {{"NODATA", "no_data"},
                                                                     {"NXDOMAIN", "nx_domain"},
                                                                     {"RRNAME", "rr_name"},
                                                                     {"SERVFAIL", "serv_fail"},
                                                                     {"NOTIMP", "not_imp"}};
  const auto found = kWithUnderscore.find(reply);
  return found == kWithUnderscore.end() ? AsciiLower(reply) : found->second;
}

void AddDestination(std::string_view address, std::string_view name, const UpstreamAnswer& upstream,
                    const HostGauges& out) {
  const std::vector<ProbeLabel> labels = {{"destination", address}, {"destination_name", name}};
  out.Add("pihole_forward_destinations", "Queries of the last 24 hours by what answered them.", upstream.queries,
          labels);
  out.Add("pihole_forward_destinations_responsetime", "The mean response time in seconds. 0: not measured.",
          upstream.response_seconds.value_or(0), labels);
  out.Add("pihole_forward_destinations_responsevariance", "The spread of the response time. 0: not measured.",
          upstream.response_variance.value_or(0), labels);
}

// The labels have no port, so the queries of upstreams on one host are added up.
void AddDestinations(const std::vector<UpstreamAnswer>& upstreams, const HostGauges& out) {
  std::map<std::string, UpstreamAnswer> by_address;
  for (auto& upstream : upstreams) {
    const auto [entry, is_new] =
        by_address.try_emplace(upstream.upstream.substr(0, upstream.upstream.rfind('#')), upstream);
    if (!is_new) entry->second.queries += upstream.queries;
  }
  for (auto& [address, upstream] : by_address) AddDestination(address, upstream.name, upstream, out);
}

void AddSummarySeries(const QuerySummary& summary, const HostGauges& out) {
  out.Add("pihole_domains_being_blocked", "Domains on the blocklists.", summary.gravity_domains);
  for (auto* name : {"pihole_dns_queries_today", "pihole_dns_queries_all_types"})
    out.Add(name, "Queries of the last 24 hours.", summary.total);
  out.Add("pihole_ads_blocked_today", "Blocked queries of the last 24 hours.", summary.blocked);
  if (summary.total && summary.blocked)
    out.Add("pihole_ads_percentage_today", "Blocked queries as a percentage of all queries of the last 24 hours.",
            100 * *summary.blocked / std::max(*summary.total, 1.0));
  out.Add("pihole_queries_forwarded", "Queries of the last 24 hours that were forwarded upstream.", summary.forwarded);
  out.Add("pihole_queries_cached", "Queries of the last 24 hours that were answered from the cache.", summary.cached);
  out.Add("pihole_unique_domains", "Distinct names queried in the last 24 hours.", summary.unique_domains);
  out.Add("pihole_unique_clients", "Clients of the last 24 hours.", summary.clients_active);
  out.Add("pihole_clients_ever_seen", "Clients that the Pi-hole knows.", summary.clients_known);
  out.Add("pihole_request_rate", "Queries per second.", summary.frequency);
  for (auto& [type, count] : summary.types)
    out.Add("pihole_querytypes", "Queries of the last 24 hours by record type.", count, {{"type", type}});
  for (auto& [reply, count] : summary.replies)
    out.Add("pihole_reply", "Queries of the last 24 hours by type of reply.", count, {{"type", ReplyLabel(reply)}});
  // The Pi-hole lists these two among its upstreams, with the same counts.
  if (summary.blocked) AddDestination("blocklist", "blocklist", {"", *summary.blocked, {}}, out);
  if (summary.cached) AddDestination("cache", "cache", {"", *summary.cached, {}}, out);
}

// The Pi-hole also lists the slot in progress, and may list later ones. Its last slot is never over, whatever the
// exporter's clock says.
void AddLastFullSlot(const std::vector<HistorySlot>& history, double polled_unix_seconds, const HostGauges& out) {
  constexpr double kHalfSlotSeconds = 300;
  const HistorySlot* full = nullptr;
  for (std::size_t i = 0; i + 1 < history.size(); ++i)
    if (static_cast<double>(history[i].unix_seconds) + kHalfSlotSeconds <= polled_unix_seconds) full = &history[i];
  if (full == nullptr) return;
  out.Add("pihole_queries_last_10min", "Queries in the last full slot of ten minutes.", full->total);
  out.Add("pihole_ads_last_10min", "Blocked queries in the last full slot of ten minutes.", full->blocked);
}

void AddTopLists(const ApiSnapshot& api, Instant now, const HostGauges& out) {
  if (const TopList* permitted = api.top_permitted.Fresh(now))
    for (auto& domain : *permitted)
      out.Add("pihole_top_queries", "Queries for the most frequent permitted domains.", domain.queries,
              {{"domain", domain.key}});
  if (const TopList* blocked = api.top_blocked.Fresh(now))
    for (auto& domain : *blocked)
      out.Add("pihole_top_ads", "Queries for the most frequent blocked domains.", domain.queries,
              {{"domain", domain.key}});
  if (const TopList* clients = api.top_clients.Fresh(now))
    for (auto& client : *clients)
      out.Add("pihole_top_sources", "Queries of the most active clients.", client.queries,
              {{"source", client.key}, {"source_name", client.name}});
  if (const TopList* clients = api.top_blocked_clients.Fresh(now))
    for (auto& client : *clients)
      out.Add("pihole_top_sources_blocked", "Blocked queries of the clients that have the most.", client.queries,
              {{"source", client.key}, {"source_name", client.name}});
}

}  // namespace

void AddStandardSeries(std::string_view hostname, const ApiSnapshot& api, const Now& now, ProbePage& page) {
  const HostGauges out(hostname, page);
  if (const BlockingAnswer* status = api.blocking.Fresh(now.at);
      status != nullptr && status->blocking != Blocking::kUnknown)
    out.Add("pihole_status", "Whether blocking is enabled.", status->blocking == Blocking::kEnabled);
  if (const QuerySummary* summary = api.summary.Fresh(now.at)) AddSummarySeries(*summary, out);
  if (const auto* upstreams = api.upstreams.Fresh(now.at)) AddDestinations(*upstreams, out);
  if (const auto* history = api.history.Fresh(now.at)) AddLastFullSlot(*history, now.Unix(api.history.at), out);
  AddTopLists(api, now.at, out);
}

PiholeProber::PiholeProber(std::shared_ptr<PiholesBoard> board, std::string pihole, std::string hostname,
                           bool shows_top_lists, std::shared_ptr<PollRequests> requests)
    : board_(std::move(board)),
      pihole_(std::move(pihole)),
      hostname_(std::move(hostname)),
      shows_top_lists_(shows_top_lists),
      requests_(std::move(requests)) {}

std::shared_ptr<const ApiSnapshot> PiholeProber::Poll(const Deadline& deadline) {
  // The short wait lets the first scrape after an outage show that it is over.
  constexpr std::chrono::milliseconds kWaitIfUp(2000), kWaitIfDown(200);
  // The usual port serves several Pi-holes in turn, so those that hang must leave time for the others.
  constexpr int kShareOfDeadline = 4;
  const std::optional<ApiFacts> api = board_->With([&](const Piholes& piholes) { return piholes.api_facts(pihole_); });
  if (!api) return nullptr;
  const std::optional<ApiState> last_state = api->state(Clock::now());
  const bool was_down = last_state && last_state != ApiState::kOk;
  const Duration wait = std::min(was_down ? kWaitIfDown : kWaitIfUp, deadline.Left() / kShareOfDeadline);
  if (const auto look = requests_->Await(deadline.AtMost(wait)))
    return look->state == ApiState::kOk ? look->snapshot : nullptr;
  if (last_state != ApiState::kOk) return nullptr;
  const std::shared_ptr<const ApiSnapshot> latest = requests_->Latest();
  return latest ? latest : std::make_shared<const ApiSnapshot>(api->snapshot());
}

absl::Status PiholeProber::Probe(const Deadline& deadline, ProbePage& out) {
  const std::shared_ptr<const ApiSnapshot> api = Poll(deadline);
  HostGauges(hostname_, out).Add("pihole_up", "Whether the last poll of the API succeeded.", api != nullptr);
  if (!api) return absl::UnavailableError(hostname_ + ": no recent poll of the API succeeded; see the status page");
  ApiSnapshot shown = *api;
  if (!shows_top_lists_) shown.top_permitted = shown.top_blocked = shown.top_clients = shown.top_blocked_clients = {};
  AddStandardSeries(hostname_, shown, Now::Read(), out);
  return absl::OkStatus();
}
