#include "exporters/redis-sentinel/probe/prober.h"

#include <algorithm>
#include <functional>

#include "common/system/errors.h"
#include "common/text/strings.h"
#include "exporters/redis-sentinel/probe/detail_series.h"
#include "exporters/redis-sentinel/probe/standard_series.h"

namespace {

// A Sentinel's batch is INFO and SENTINEL MASTERS, followed by the commands of MasterReplies for each master.
constexpr std::size_t kCommandsBeforeMasters = 2;
constexpr const char* kCommandsPerMaster[] = {"REPLICAS", "SENTINELS", "CKQUORUM"};

Batch ProbeBatch(const std::vector<std::string>& masters) {
  Batch batch = {{"INFO", "ALL"}};
  if (!masters.empty()) batch.push_back({"SENTINEL", "MASTERS"});
  for (auto& master : masters)
    for (auto* command : kCommandsPerMaster) batch.push_back({"SENTINEL", command, master});
  return batch;
}

void AddMasters(const std::vector<std::string>& names, const Results& results, ProbePage& out) {
  const auto masters = ParseMasters(results[1]);
  if (!masters.ok()) return;
  for (auto& master : *masters) {
    const auto index = static_cast<std::size_t>(std::ranges::find(names, master.name) - names.begin());
    if (index == names.size()) continue;
    const std::size_t first = kCommandsBeforeMasters + index * std::size(kCommandsPerMaster);
    AddMasterSeries(master, {results[first], results[first + 1], results[first + 2]}, out);
  }
}

// A command that an older server does not know would count as an error there.
bool HasVersion(std::string_view info, std::string_view field, int major, int minor) {
  const std::vector<std::string_view> parts = Split(FieldOfInfo(info, field), '.');
  const auto number = [&](std::size_t index) { return ParseExact<int>(parts.at(index)).value_or(0); };
  return parts.size() >= 2 && std::pair(number(0), number(1)) >= std::pair(major, minor);
}

RedisConnectionOptions ForDropIn(RedisConnectionOptions options, Duration timeout) {
  options.pause_after_rejection = {};
  options.timeout = {.limit = timeout, .key = "REDIS_EXPORTER_CONNECTION_TIMEOUT"};
  return options;
}

QueryTimeout ProbeTimeout(QueryTimeout of_polls) {
  return of_polls.AtLeast(ServerProber::kPollTimeoutsPerProbe * of_polls.limit);
}

// A full page takes up to a second to be compressed and sent.
Deadline BeforeRendering(const Deadline& scrape) {
  return Deadline(scrape.at() - std::min<Duration>(std::chrono::seconds(1), scrape.Left() / 5));
}

}  // namespace

ServerProber::ServerProber(std::shared_ptr<DeploymentBoard> board, std::string server, RedisConnectionOptions options,
                           QueryTimeout poll_timeout, SeriesOptions series, std::optional<Duration> drop_in_timeout)
    : board_(std::move(board)),
      is_drop_in_(drop_in_timeout.has_value()),
      timeout_(drop_in_timeout.value_or(ProbeTimeout(poll_timeout).LongestPoll())),
      series_(std::move(series)),
      session_(std::move(server), drop_in_timeout ? ForDropIn(std::move(options), *drop_in_timeout)
                                                  : WithTimeout(std::move(options), ProbeTimeout(poll_timeout))),
      keys_(session_, series_) {}

absl::Status ServerProber::Probe(const Deadline& deadline, ProbePage& out) {
  const Deadline end = deadline.AtMost(timeout_);
  session_.BeginScrape(Clock::now());
  const absl::StatusOr<std::string> info = is_drop_in_ ? QueryWithoutPolls(end, out) : Query(end, out);
  AddUpSeries(info.status(), out);
  if (!info.ok()) keys_.ReportUnread(out);
  const bool is_node = info.ok() && FieldOfInfo(*info, "sentinel_masters").empty();
  if (is_node) QueryNode(*info, BeforeRendering(deadline).AtMost(timeout_), out);
  // A connection that was open during a network failure may be dead without any sign of it.
  if (!info.ok() || is_drop_in_) session_.connection().Close();
  session_.connection().RenewIfOld(end);
  return info.status();
}

void ServerProber::QueryNode(std::string_view info, const Deadline& deadline, ProbePage& out) {
  const std::string role(FieldOfInfo(info, "role"));
  const std::string identity = std::string(FieldOfInfo(info, "run_id")) + role;
  if (std::exchange(run_id_and_role_, identity) != identity) {
    session_.ForgetDenials();
    keys_.NoteOtherServer(/*can_scan_by_type=*/HasVersion(info, "redis_version", 6, 0));
  }
  if (series_.reads_details) QueryDetails(info, deadline, out);
  // A replica in a Redis Cluster redirects the commands for all keys, and would count each as an error.
  if (role == "slave" && IsClusterNode(info))
    keys_.ReportUnread(out, absl::FailedPreconditionError("a replica in a Redis Cluster serves no keys"));
  else if (role == "slave" || !series_.skips_keys_on_master)
    keys_.Read(Clock::now(), deadline, out);
  AddFurtherErrorSeries(info, out);
}

void ServerProber::QueryDetails(std::string_view info, const Deadline& deadline, ProbePage& out) {
  Batch commands;
  std::vector<std::function<void(const Reply&, ProbePage&)>> readers;
  const auto add = [&](Command command, auto reader) {
    commands.push_back(std::move(command));
    readers.emplace_back(reader);
  };
  if (!series_.skips_latency) {
    // This comes first, so that it counts nearly the same calls as INFO, which has its sums.
    if (HasVersion(info, "redis_version", 7, 0))
      add({"LATENCY", "HISTOGRAM"}, [&](auto& reply, auto& page) { AddLatencyHistograms(reply, info, page); });
    add({"LATENCY", "LATEST"}, AddLatencySpikes);
  }
  if (!series_.skips_slow_log) {
    add({"SLOWLOG", "LEN"}, AddSlowLogLength);
    add({"SLOWLOG", "GET", "1"}, AddLastSlowCommand);
  }
  if (!series_.skips_command_log && HasVersion(info, "valkey_version", 8, 1))
    for (const char* log : {"slow", "large-request", "large-reply"})
      add({"COMMANDLOG", "LEN", log}, std::bind_front(AddCommandLogLength, log));
  // A key that counts as used is evicted later.
  if (!series_.keys.empty() && HasVersion(info, "redis_version", 7, 2))
    add(ProbeSession::kNoTouch, [](auto&, auto&) {});
  const auto take = [&](std::size_t position, const absl::StatusOr<Reply>& reply) {
    if (reply.ok()) readers[position](*reply, out);
  };
  // If the session fails here, the keys get a new one, and report their own error.
  session_.Send({}, commands, deadline, take).IgnoreError();
}

absl::StatusOr<std::string> ServerProber::QueryInfo(const std::vector<std::string>& masters, const Deadline& deadline,
                                                    ProbePage& out) {
  RedisConnection& connection = session_.connection();
  auto results = connection.Run(ProbeBatch(masters), deadline);
  if (!results.ok()) return results.status();
  absl::StatusOr<Reply>& info = results->front();
  if (!info.ok()) return Named(connection.name() + ": INFO ALL", info.status());
  if (info->type != Reply::kString) return absl::DataLossError(connection.name() + ": invalid response to INFO ALL");
  AddInfoSeries(info->text, Now::Read().unix_seconds, out, series_.skips_empty_databases);
  if (!masters.empty()) AddMasters(masters, *results, out);
  return std::move(info->text);
}

absl::StatusOr<std::string> ServerProber::Query(const Deadline& deadline, ProbePage& out) {
  const DeploymentBoard::LastPoll poll = board_->LastPollOf(session_.server());
  if (!poll.failure.ok()) return poll.failure;
  return QueryInfo(poll.masters, deadline, out);
}

// INFO shows what else there is to query. A failure of that costs only its own series.
absl::StatusOr<std::string> ServerProber::QueryWithoutPolls(const Deadline& deadline, ProbePage& out) {
  auto info = QueryInfo({}, deadline, out);
  if (!info.ok()) return info;
  if (const std::vector<std::string> masters = MonitoredMastersIn(*info); !masters.empty())
    QueryMasters(masters, deadline, out);
  const auto add_cluster = [&](std::size_t, const absl::StatusOr<Reply>& reply) {
    if (reply.ok()) AddClusterSeries(reply->text, out);
  };
  if (IsClusterNode(*info)) session_.Send({}, {{"CLUSTER", "INFO"}}, deadline, add_cluster).IgnoreError();
  return info;
}

// Each master has its own batch, because a Sentinel never forgets a replica, so that one list may be very long.
void ServerProber::QueryMasters(const std::vector<std::string>& names, const Deadline& deadline, ProbePage& out) {
  RedisConnection& connection = session_.connection();
  const auto list = connection.Run({{"SENTINEL", "MASTERS"}}, deadline);
  if (!list.ok()) return;
  for (const MonitoredMaster& master : ParseMasters(list->front()).value_or(std::vector<MonitoredMaster>())) {
    if (std::ranges::count(names, master.name) == 0) continue;
    Batch commands;
    for (auto* command : kCommandsPerMaster) commands.push_back({"SENTINEL", command, master.name});
    auto replies = connection.Run(commands, deadline);
    if (absl::IsDataLoss(replies.status())) replies = Results(commands.size(), replies.status());
    if (!replies.ok()) return;
    AddMasterSeries(master, {replies->at(0), replies->at(1), replies->at(2)}, out);
  }
}
