#include "exporters/pihole/eyes/api_answers.h"

#include <algorithm>

#include "exporters/pihole/eyes/answer_values.h"

namespace {

// "10.0.0.1#53". Pseudo entries have no port.
std::string UpstreamName(JsonView entry) {
  auto port = entry["port"].Integer();
  std::string ip = TextIn(entry["ip"]);
  if (!port || *port <= 0 || *port > 65535 || ip.empty()) return "";
  return ip + "#" + std::to_string(*port);
}

void AddContent(std::vector<ReplyCounters::Content>& contents, JsonView entry) {
  std::string type = TextIn(entry["name"]);
  auto valid = CountIn(entry["count"]["valid"]), stale = CountIn(entry["count"]["stale"]);
  if (type.empty() || (!valid && !stale)) return;
  if (contents.size() >= kMaxKinds) type = "other";
  auto content = std::ranges::find(contents, type, &ReplyCounters::Content::type);
  if (content == contents.end()) content = contents.insert(content, ReplyCounters::Content{type});
  content->valid += valid.value_or(0);
  content->stale += stale.value_or(0);
}

Blocking BlockingNamed(std::string_view name) {
  if (name == "enabled") return Blocking::kEnabled;
  if (name == "disabled") return Blocking::kDisabled;
  if (name == "failure" || name == "failed") return Blocking::kFailure;  // as FTL says, and its manual
  return Blocking::kUnknown;
}

bool OfDefaultGroup(JsonView entry) {
  auto groups = entry["groups"].Items();
  return std::any_of(groups.begin(), groups.end(), [](JsonView id) { return id.Integer() == 0; });
}

// Names are not shortened like other labels, because that would merge different domains.
TopList TopListIn(JsonView entries, const char* key) {
  constexpr std::size_t kMaxNameBytes = 255;
  auto name_in = [](JsonView text) { return std::string(text.String().value_or("").substr(0, kMaxNameBytes)); };
  TopList list;
  for (JsonView entry : entries.Items()) {
    const auto queries = CountIn(entry["count"]);
    if (queries && entry[key].String() && std::ssize(list) < kMaxTopEntries)
      list.push_back({name_in(entry[key]), name_in(entry["name"]), *queries});
  }
  return list;
}

}  // namespace

absl::StatusOr<ReplyCounters> ReadReplyCounters(JsonView answer) {
  JsonView dns = answer["metrics"]["dns"];
  if (!dns.IsObject()) return NotSuch("/api/info/metrics", answer);
  JsonView replies = dns["replies"], cache = dns["cache"];
  ReplyCounters counters;
  counters.local = CountIn(replies["local"]);
  counters.forwarded = CountIn(replies["forwarded"]);
  counters.optimized = CountIn(replies["optimized"]);
  counters.unanswered = CountIn(replies["unanswered"]);
  counters.authoritative = CountIn(replies["auth"]);
  counters.cache_size = CountIn(cache["size"]);
  counters.cache_inserted = CountIn(cache["inserted"]);
  counters.cache_evicted = CountIn(cache["evicted"]);
  for (JsonView entry : cache["content"].Items()) AddContent(counters.cache_content, entry);
  return counters;
}

absl::StatusOr<QuerySummary> ReadQuerySummary(JsonView answer) {
  JsonView queries = answer["queries"], clients = answer["clients"], gravity = answer["gravity"];
  if (!queries.IsObject()) return NotSuch("/api/stats/summary", answer);
  QuerySummary summary;
  summary.total = CountIn(queries["total"]);
  summary.blocked = CountIn(queries["blocked"]);
  summary.forwarded = CountIn(queries["forwarded"]);
  summary.cached = CountIn(queries["cached"]);
  summary.unique_domains = CountIn(queries["unique_domains"]);
  summary.frequency = CountIn(queries["frequency"]);
  summary.types = CountsIn(queries["types"]);
  summary.statuses = CountsIn(queries["status"]);
  summary.replies = CountsIn(queries["replies"]);
  summary.clients_active = CountIn(clients["active"]);
  summary.clients_known = CountIn(clients["total"]);
  summary.gravity_domains = CountIn(gravity["domains_being_blocked"]);
  summary.gravity_failed = CountFailed(gravity["domains_being_blocked"]);
  summary.gravity_update_unix = TimeIn(gravity["last_update"]);
  return summary;
}

absl::StatusOr<BlockingAnswer> ReadBlocking(JsonView answer) {
  auto word = answer["blocking"].String();
  if (!word) return NotSuch("/api/dns/blocking", answer);
  return BlockingAnswer{BlockingNamed(*word), CountIn(answer["timer"])};
}

absl::StatusOr<std::vector<UpstreamAnswer>> ReadUpstreams(JsonView answer) {
  if (!answer["upstreams"].IsArray()) return NotSuch("/api/stats/upstreams", answer);
  std::vector<UpstreamAnswer> upstreams;
  for (JsonView entry : answer["upstreams"].Items()) {
    UpstreamAnswer upstream{UpstreamName(entry), 0, {}};
    auto queries = CountIn(entry["count"]);
    const bool is_known = std::ranges::count(upstreams, upstream.upstream, &UpstreamAnswer::upstream) > 0;
    if (upstream.upstream.empty() || !queries || is_known || upstreams.size() >= kMaxKinds) continue;
    upstream.queries = *queries;
    // 0: FTL has measured nothing since it was started.
    auto seconds = CountIn(entry["statistics"]["response"]);
    if (seconds && *seconds > 0) upstream.response_seconds = seconds;
    upstream.response_variance = CountIn(entry["statistics"]["variance"]);
    upstream.name = TextIn(entry["name"]);
    upstreams.push_back(std::move(upstream));
  }
  return upstreams;
}

absl::StatusOr<TopList> ReadTopDomains(JsonView answer) {
  if (answer["top_domains"].IsArray()) return TopList();  // The privacy level hides them.
  if (!answer["domains"].IsArray()) return NotSuch("/api/stats/top_domains", answer);
  return TopListIn(answer["domains"], "domain");
}

absl::StatusOr<TopList> ReadTopClients(JsonView answer) {
  if (answer["top_clients"].IsArray()) return TopList();  // The privacy level hides them.
  if (!answer["clients"].IsArray()) return NotSuch("/api/stats/top_clients", answer);
  return TopListIn(answer["clients"], "ip");
}

absl::StatusOr<std::vector<HistorySlot>> ReadHistory(JsonView answer) {
  if (!answer["history"].IsArray()) return NotSuch("/api/history", answer);
  std::vector<HistorySlot> history;
  for (JsonView entry : answer["history"].Items()) {
    auto time = entry["timestamp"].Integer();
    auto total = CountIn(entry["total"]), blocked = CountIn(entry["blocked"]);
    if (!time || *time <= 0 || !total || !blocked || history.size() >= kMaxSlots) continue;
    // FTL miscounts now and then, and says -2: nothing, of a column that is there.
    auto count = [&](const char* column) -> std::optional<double> {
      auto n = entry[column].Number();
      return n ? std::optional(std::max(0.0, *n)) : std::nullopt;
    };
    history.push_back({*time, *total, *blocked, count("cached"), count("forwarded")});
  }
  return history;
}

bool IsDefaultGroupOn(JsonView groups) {
  for (JsonView group : groups["groups"].Items())
    if (group["id"].Integer() == 0) return group["enabled"].Bool().value_or(true);
  return true;
}

absl::StatusOr<std::optional<std::string>> ReadListed(JsonView answer, const std::string& name) {
  JsonView search = answer["search"];
  if (!search["gravity"].IsArray()) return NotSuch("/api/search", answer);
  std::optional<std::string> listed;
  for (JsonView rule : search["domains"].Items())
    if (rule["type"].String() == "allow" && rule["enabled"].Bool().value_or(true)) return listed;
  for (JsonView entry : search["gravity"].Items()) {
    if (!entry["enabled"].Bool().value_or(true) || !OfDefaultGroup(entry)) continue;
    if (entry["type"].String() == "allow") return std::nullopt;
    const std::string_view domain = entry["domain"].String().value_or("");
    if (domain == name && !listed) listed = name;
    if (!domain.starts_with("||") || !domain.ends_with("^")) continue;
    const std::string_view parent = domain.substr(2, domain.size() - 3);
    if (name == parent || name.ends_with("." + std::string(parent)))
      listed = "{random}." + std::string(parent);
  }
  return listed;
}
