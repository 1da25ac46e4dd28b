#include "exporters/redis-sentinel/eyes/node_eye.h"

#include <algorithm>

#include "common/net/lookup.h"
#include "exporters/redis-sentinel/page/show_node.h"

using namespace std::chrono_literals;

namespace {
constexpr Duration kFastInterval = 200ms;
constexpr Duration kPingAgain = 10min;  // after it was denied

// The parts of the response `text` that could not be read. An old version has no error statistics, which is no failure.
FailedMeasurements UnreadParts(const std::string& text, const Info& info, bool watches_data) {
  FailedMeasurements failed;
  if (watches_data && !info.databases) failed["the loss of data"] = "INFO has no readable section Keyspace";
  if (watches_data && !info.offset_bytes) failed["the loss of data"] = "INFO has no master_repl_offset";
  if (info.connected_replicas && !info.replicas) failed["its replicas"] = "their list in INFO is unreadable";
  if (!info.errors_total && text.find("# Errorstats") != text.npos)
    failed["rejected requests"] = "it has stopped counting errors, until CONFIG RESETSTAT is run";
  return failed;
}

// The statistics count at least the INFO that precedes them in the batch.
absl::Status StatusOfStatistics(const absl::StatusOr<Reply>& reply) {
  if (!reply.ok() || reply->text.find("cmdstat_") != std::string::npos) return reply.status();
  return absl::DataLossError("the response has no statistics");
}
}  // namespace

NodeEye::NodeEye(std::shared_ptr<EyeBoard<RedisEvidence>> board, std::string node,
                 RedisConnectionOptions options, Duration interval, QueryTimeout timeout,
                 bool read_settings, bool has_sentinels, bool counts_flushes, bool is_drop_in)
    : board_(std::move(board)),
      node_(std::move(node)),
      eye_("redis " + node_),
      interval_(interval),
      usual_timeout_(timeout.limit),
      has_sentinels_(has_sentinels),
      counts_flushes_(counts_flushes),
      is_drop_in_(is_drop_in),
      settings_(read_settings, has_sentinels, /*is_requested=*/!IsDefaultUser(options)),
      pause_(WithTimeout(options, timeout)),
      connection_(WithTimeout(std::move(options), timeout)),
      reads_cluster_state_(is_drop_in) {}

absl::StatusOr<Info> TakeInfo(const absl::StatusOr<Reply>& reply) {
  if (!reply.ok()) return reply.status();
  if (reply->type != Reply::kString) return absl::DataLossError("invalid response to INFO");
  return ParseInfo(reply->text);
}

void NodeEye::Recognise(const Info& info) {
  connection_.Identify(info.run_id);
  const bool is_other_server = connection_.TakeMove();
  if (info.run_id.empty() || info.run_id == run_id_) return;
  restarts_ += !run_id_.empty() && !is_other_server;
  run_id_ = info.run_id;
  if (has_sentinels_) renames_.Begin();
}

Info::Yes NodeEye::ReadClusterState(const Deadline& deadline) {
  // If every command of a batch were denied, the connection would leave the server alone for a while.
  const auto results = connection_.Poll({{"CLUSTER", "INFO"}, {"INFO", "cluster"}}, deadline);
  if (!results.ok()) return {};
  const absl::StatusOr<Reply>& reply = results->front();
  if (absl::IsPermissionDenied(reply.status())) reads_cluster_state_ = false;
  if (reply.ok() && reply->text.starts_with("cluster_state:ok")) return true;
  if (reply.ok() && reply->text.starts_with("cluster_state:fail")) return false;
  return {};
}

NodeLook NodeEye::Ask(const Deadline& due, bool is_scrape) {
  const auto [begin, deadline] = BeginPoll(*board_, eye_, due, usual_timeout_);
  NodeLook look;
  look.node = node_;
  // Nobody asked for anything: it is the end.
  look.ended = connection_.open() && !connection_.awaits_late_replies() && Deadline(begin).Wait(connection_.fd(), POLLIN) != 0;
  Batch batch = {{"INFO"}};
  const bool ping = save_failed_ && begin >= ping_after_;
  if (ping) batch.push_back({"PING"});
  const bool reads_statistics = has_denied_ && begin >= statistics_after_;
  const bool reads_flushes = counts_flushes_ && !is_replicating_;
  if (reads_statistics || reads_flushes) batch.push_back({"INFO", "commandstats"});
  renames_.AddTo(batch);
  settings_.AddTo(batch, begin);
  const int before = connection_.sessions();
  auto results = connection_.Poll(batch, deadline);
  look.status = results.status();
  look.is_distant = connection_.patience().IsDistant();
  const Lookup lookup = LookupOf(connection_.host());
  look.has_several_addresses = lookup.has_several_addresses;
  if (!results.ok()) look.name_asked = lookup.asked;
  else if (connection_.sessions() != before) look.others_wait = lookup.others_wait;
  if (results.ok()) {
    look.renames = renames_.TakeFrom(*results);
    auto info = TakeInfo(results->front());
    look.is_sentinel = info.ok() && IsSentinel(*info);
    if (look.is_sentinel)
      info = absl::FailedPreconditionError("this is a Sentinel, not a Redis node: use the key 'sentinels' or the "
                                           "variable REDIS_SENTINELS");
    if (info.ok()) Recognise(*(look.info = *std::move(info)));
    else look.status = Named(connection_.name() + ": INFO", info.status());
    if (ping) look.ping = results->at(1).status();
    if (look.info) look.failed = UnreadParts(results->front()->text, *look.info, counts_flushes_);
    if (look.info && (reads_statistics || reads_flushes)) {
      const absl::StatusOr<Reply>& reply = results->at(1 + ping);
      const absl::Status status = StatusOfStatistics(reply);
      if (!status.ok()) look.failed[reads_flushes ? "flushes" : "denied writes"] = "INFO commandstats: " + std::string(status.message());
      if (reads_statistics) look.rejected = ReadRejectedCalls(reply.value_or(Reply()).text);
      if (reads_statistics && status.ok()) statistics_after_ = begin + kSettingsInterval;
      if (reads_flushes && status.ok()) ReadFlushes(reply->text, *look.info);
    }
    look.settings = settings_.TakeFrom(*results, begin);
    if (look.info) settings_.Observe(*look.info);
    look.failed.merge(settings_.Failures());
    if (reads_cluster_state_ && look.info && look.info->cluster_enabled == true)
      look.info->cluster_ok = ReadClusterState(deadline);
    if (look.info) {
      const absl::StatusOr<bool> is_paused = pause_.Step(*look.info, board_->pace() == Pace::kFast, deadline);
      if (!is_paused.ok()) look.failed["whether its writes are paused"] = std::string(is_paused.status().message());
      else if (*is_paused) look.info->paused_actions = "write";
    }
    if (look.ping && absl::IsPermissionDenied(*look.ping)) ping_after_ = begin + kPingAgain;
  }
  if (look.info) is_replicating_ = look.info->link_up == true;
  if (look.info) has_denied_ = look.info->role == Role::kMaster && DeniedCommands(*look.info) > 0;
  if (look.info) save_failed_ = look.info->role == Role::kMaster && !look.info->rdb_ok.value_or(true);
  const bool was_cut_short = is_scrape && absl::IsDeadlineExceeded(look.status) && deadline.Over();
  if (!was_cut_short) board_->Post({{eye_, begin, Clock::now()}, look});
  return look;
}

Next NodeEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  const int before = connection_.sessions();
  NodeLook look = Ask(deadline, false);
  if (is_drop_in_ && look.is_sentinel) look.status = absl::OkStatus();  // A SentinelEye takes over.
  bool fast = board_->pace() == Pace::kFast;
  if (look.status.ok() && !fast) connection_.RenewIfOld(deadline);
  Duration pause = fast ? std::min(interval_, kFastInterval) : interval_;
  // The end of a session that stood is looked into at once. One that is new may be of a server that
  // ends each after its answer.
  const int fd = connection_.sessions() == before && !connection_.awaits_late_replies() ? connection_.fd() : -1;
  return {std::move(look.status), begin + pause, fd, POLLIN, true, connection_.asks_again()};
}

absl::Status NodeEye::Collect(const Deadline& deadline, Samples& out) {
  const bool waited_for = connection_.open() && !connection_.awaits_late_replies();
  const int session = connection_.sessions();
  NodeLook look = Ask(deadline, /*is_scrape=*/true);
  ShowRestarts(restarts_, out);
  if (look.info) ShowNode(*look.info, start_.Of(*look.info, Now::Read().unix_seconds), out);
  // The descriptor that the last look waits for is closed: only a failure makes it look again.
  if (look.status.ok() && waited_for && session != connection_.sessions())
    return absl::UnavailableError(connection_.name() + ": the connection was closed and has been reopened");
  return look.status;
}
