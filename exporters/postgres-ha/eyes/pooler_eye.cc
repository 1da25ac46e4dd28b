#include "exporters/postgres-ha/eyes/client_eyes.h"

#include <algorithm>
#include <span>

#include "common/endpoint/host_port.h"

namespace {

constexpr Duration kPoolerInterval = std::chrono::seconds(2);
constexpr std::size_t kMaxComparedDatabases = 100;

std::optional<std::string> FieldOf(const Rows& rows, const Row& row, std::string_view column) {
  const auto index = static_cast<std::size_t>(std::ranges::find(rows.columns, column) - rows.columns.begin());
  return index < row.size() ? row[index] : std::nullopt;
}

}  // namespace

absl::StatusOr<std::vector<PoolerLook::Pool>> ReadWaitingPools(const Rows& show_pools) {
  std::vector<PoolerLook::Pool> pools;
  for (auto& row : show_pools.rows) {
    const auto field = [&](std::string_view column) { return FieldOf(show_pools, row, column); };
    const auto waiting = ToInteger(field("cl_waiting"));
    const auto seconds = ToNumber(field("maxwait"));
    if (!waiting || !seconds) return absl::DataLossError("SHOW POOLS lacks cl_waiting or maxwait; is this PgBouncer?");
    if (*waiting <= 0) continue;
    pools.push_back({.database = field("database").value_or(""),
                     .user = field("user").value_or(""),
                     .waiting = static_cast<int>(*waiting),
                     .longest_wait_seconds = *seconds + ToNumber(field("maxwait_us")).value_or(0) / 1e6});
  }
  std::ranges::stable_sort(pools, std::greater(), &PoolerLook::Pool::longest_wait_seconds);
  pools.resize(std::min(pools.size(), PoolerLook::kMaxWaitingPools));
  return pools;
}

void AddLastResponses(const Rows& show_servers, std::vector<PoolerLook::Pool>& pools) {
  for (auto& row : show_servers.rows) {
    const auto field = [&](std::string_view column) { return FieldOf(show_servers, row, column).value_or(""); };
    if (field("state") == "new") continue;  // A login that is retried serves no client.
    const std::string database = field("database");
    const std::string user = field("user");
    for (auto& pool : pools)
      if (pool.database == database && pool.user == user)
        pool.last_response = std::max(pool.last_response, field("request_time"));
  }
}

std::map<std::string, std::string> ReadPoolerSettings(const Rows& show_config, const Rows& show_databases) {
  std::map<std::string, std::string> settings;
  for (auto& row : show_config.rows)
    settings["pgbouncer " + FieldOf(show_config, row, "key").value_or("")] =
        FieldOf(show_config, row, "value").value_or("");
  for (auto& row : std::span(show_databases.rows).first(std::min(show_databases.rows.size(), kMaxComparedDatabases))) {
    const std::string prefix = "pgbouncer database " + FieldOf(show_databases, row, "name").value_or("") + " ";
    for (auto* column : {"database", "force_user", "pool_size", "pool_mode", "max_connections", "paused", "disabled"})
      settings[prefix + column] = FieldOf(show_databases, row, column).value_or("");
  }
  return settings;
}

PoolerEye::PoolerEye(std::shared_ptr<EyeBoard<Evidence>> board, const ConnectionOptions& console,
                     Duration settings_interval)
    : board_(std::move(board)),
      address_(ToText({console.host, console.port})),
      settings_interval_(settings_interval),
      connection_(console) {}

void PoolerEye::RefreshSettings(const Deadline& deadline) {
  if (settings_interval_ == Duration::zero() || (settings_ && Clock::now() < settings_due_)) return;
  settings_ = nullptr;
  const auto config = connection_.RunSimple({"SHOW CONFIG", "SHOW CONFIG"}, deadline);
  if (!config.ok()) return;
  const auto databases = connection_.RunSimple({"SHOW DATABASES", "SHOW DATABASES"}, deadline);
  if (!databases.ok()) return;
  settings_ = std::make_shared<std::map<std::string, std::string>>(ReadPoolerSettings(*config, *databases));
  settings_due_ = Clock::now() + settings_interval_;
}

absl::StatusOr<std::vector<PoolerLook::Pool>> PoolerEye::Ask(const Deadline& deadline) {
  const auto show_pools = connection_.RunSimple({"SHOW POOLS", "SHOW POOLS"}, deadline);
  if (!show_pools.ok()) return show_pools.status();
  auto pools = ReadWaitingPools(*show_pools);
  if (!pools.ok() || pools->empty()) return pools;
  const auto show_servers = connection_.RunSimple({"SHOW SERVERS", "SHOW SERVERS"}, deadline);
  if (!show_servers.ok()) return show_servers.status();
  AddLastResponses(*show_servers, *pools);
  return pools;
}

Next PoolerEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  const auto pools = Ask(deadline);
  PoolerLook look{address_};
  if (pools.ok()) {
    look.waiting_pools = *pools;
    RefreshSettings(deadline);
  } else {
    look.error = ServerWords(std::string(pools.status().message()));
    settings_ = nullptr;  // It may start again with others.
  }
  if (connection_.HoldsUpPooler()) connection_.Close();
  look.settings = settings_;
  board_->Post({{"pgbouncer " + address_, begin, Clock::now()}, {}, std::move(look)});
  return {.status = pools.status(), .at = begin + kPoolerInterval, .asks_again = connection_.asks_again()};
}
