#include <algorithm>

#include "common/endpoint/cidr.h"
#include "exporters/pihole/eyes/api_answers.h"
#include "exporters/pihole/eyes/current_poll.h"

namespace {

constexpr std::size_t kMaxFollowedClients = 4;
constexpr Duration kClientsReadEvery = std::chrono::minutes(5);
// A message has whole seconds, and the last accepted query may lie in the same one.
constexpr double kMessageToleranceSeconds = 2;
// A limited client has had queries accepted shortly before. This bounds the rows that FTL has to search.
constexpr long long kQueryLogSeconds = 600;
// A few hosts often query a Pi-hole directly although its router forwards for all others.
constexpr int kMaxClientsBesideAGateway = 2;

// Whether FTL's newest line on the limit of this client reports its end. The oldest line comes first.
bool HasLoggedEnd(JsonView ftl_log, const std::string& address) {
  bool has_ended = false;
  for (JsonView line : ftl_log["log"].Items()) {
    const std::string_view message = line["message"].String().value_or("");
    if (message.starts_with("Rate-limiting " + address + " ")) has_ended = false;
    if (message == "Ending rate-limitation of " + address) has_ended = true;
  }
  return has_ended;
}

}  // namespace

std::vector<FtlWarning> LimitedClients::Open(const MessagesAnswer& messages) const {
  std::vector<FtlWarning> open;
  for (auto& warning : messages.warnings) {
    const auto ended = ended_.find(warning.address);
    const bool has_ended = ended != ended_.end() && ended->second == warning.unix_seconds;
    if (warning.kind == FtlWarning::Kind::kRateLimit && !has_ended && open.size() < kMaxFollowedClients)
      open.push_back(warning);
  }
  return open;
}

absl::Status LimitedClients::ReadClients(const Get& get, Instant now) {
  if (clients_ && now - clients_->read < kClientsReadEvery) return absl::OkStatus();
  const auto top = get("/api/stats/top_clients");
  const auto active = top.ok() ? ReadTopClients(top->view()) : top.status();
  if (!active.ok()) return active.status();
  Clients clients{now, *active};
  const auto exporter = get("/api/info/client");
  if (!exporter.ok()) return exporter.status();
  clients.exporter = exporter->view()["remote_addr"].String().value_or("");
  // FTL cannot read the routes in every container, and the list of clients often suffices.
  if (const auto routes = get("/api/network/gateway"); routes.ok())
    for (JsonView gateway : routes->view()["gateway"].Items())
      clients.gateways.emplace(gateway["address"].String().value_or(""));
  clients_ = std::move(clients);
  return absl::OkStatus();
}

// The number of its queries proves nothing, because one noisy client may send more than all others together. The
// exporter's own address can be a router's, too, because container NAT gives all clients one address.
bool LimitedClients::IsRouter(const std::string& address) const {
  const auto others = std::ranges::count_if(clients_->active, [&](const TopEntry& client) {
    const bool is_the_pihole = IsLoopbackIp(client.key) || client.key == "::";
    return client.key != address && client.key != clients_->exporter && !is_the_pihole;
  });
  if (clients_->gateways.contains(address)) return others <= kMaxClientsBesideAGateway;
  const bool is_listed = std::ranges::count(clients_->active, address, &TopEntry::key) > 0;
  return is_listed && others == 0 && !IsLoopbackIp(address);
}

absl::StatusOr<std::vector<LimitedClient>> LimitedClients::Poll(const MessagesAnswer& messages, const Get& get,
                                                                Instant now) {
  std::erase_if(
      ended_, [&](auto& item) { return std::ranges::count(messages.warnings, item.first, &FtlWarning::address) == 0; });
  if (const absl::Status read = ReadClients(get, now); !read.ok()) return read;
  std::vector<LimitedClient> limited;
  for (const FtlWarning& warning : Open(messages)) {
    const long long from = static_cast<long long>(std::clamp(warning.unix_seconds, 1e3, 1e11)) - kQueryLogSeconds;
    const auto log = get("/api/queries?length=1&client_ip=" + warning.address + "&from=" + std::to_string(from));
    if (!log.ok()) return log.status();
    // The newest query comes first. Without any, the privacy level or excludeClients hides this client.
    const std::vector<JsonView> queries = log->view()["queries"].Items();
    const std::optional<double> accepted = queries.empty() ? std::nullopt : queries.front()["time"].Number();
    bool refused = accepted && *accepted <= warning.unix_seconds + kMessageToleranceSeconds;
    // The client may have stopped sending. Without FTL's log, the limit still counts.
    if (refused) {
      const auto ftl_log = get("/api/logs/ftl");
      refused = !ftl_log.ok() || !HasLoggedEnd(ftl_log->view(), warning.address);
    }
    if (!refused) ended_[warning.address] = warning.unix_seconds;
    limited.push_back({warning.address, refused, IsRouter(warning.address)});
  }
  return limited;
}
