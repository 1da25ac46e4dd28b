#include "exporters/redis-sentinel/probe/prober.h"

#include <algorithm>

#include "common/log.h"
#include "common/system/errors.h"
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

// The commands that measure each type in constant time.
const std::map<std::string, std::string> kLengthCommands = {{"list", "LLEN"}, {"zset", "ZCARD"},  {"set", "SCARD"},
                                                            {"hash", "HLEN"}, {"stream", "XLEN"}, {"string", "STRLEN"}};

// One command for each key, in its database.
class KeyBatch {
 public:
  // `selects`: some key is outside database 0, so the session may be in any database.
  explicit KeyBatch(bool selects) : selects_(selects) {}

  void Add(const std::string& command, const WatchedKey& key) {
    if (selects_ && (entries_.empty() || entries_.back().key.database != key.database)) {
      select_ = batch_.size();
      batch_.push_back({"SELECT", std::to_string(key.database)});
    }
    entries_.push_back({key, select_, batch_.size()});
    batch_.push_back({command, key.name});
  }

  // Returns the replies by key, and updates `error` for the keys that are missing.
  std::map<WatchedKey, Reply> Run(RedisConnection& connection, const Deadline& deadline, absl::Status& error) const {
    std::map<WatchedKey, Reply> replies;
    if (entries_.empty()) return replies;
    const auto results = connection.Run(batch_, deadline);
    error.Update(results.ok() ? FirstError(*results) : results.status());
    if (!results.ok()) return replies;
    for (auto& [key, select, position] : entries_)
      if (results->at(select).ok() && results->at(position).ok()) replies.emplace(key, *results->at(position));
    return replies;
  }

 private:
  struct Entry {
    WatchedKey key;
    std::size_t select, position;  // In the batch.
  };
  const bool selects_;
  // If every command of a batch were denied, the connection would leave the server alone for a while.
  Batch batch_ = {{"INFO", "cluster"}};
  std::size_t select_ = 0;
  std::vector<Entry> entries_;
};

RedisConnectionOptions ForDropIn(RedisConnectionOptions options, Duration timeout) {
  options.pause_after_rejection = {};
  options.timeout = {.limit = timeout, .key = "REDIS_EXPORTER_CONNECTION_TIMEOUT"};
  return options;
}

QueryTimeout ProbeTimeout(QueryTimeout of_polls) {
  return of_polls.AtLeast(ServerProber::kPollTimeoutsPerProbe * of_polls.limit);
}

}  // namespace

ServerProber::ServerProber(std::shared_ptr<DeploymentBoard> board, std::string server, RedisConnectionOptions options,
                           QueryTimeout poll_timeout, std::set<WatchedKey> keys,
                           std::optional<Duration> drop_in_timeout)
    : board_(std::move(board)),
      server_(std::move(server)),
      is_drop_in_(drop_in_timeout.has_value()),
      timeout_(drop_in_timeout.value_or(ProbeTimeout(poll_timeout).LongestPoll())),
      keys_(std::move(keys)),
      connection_(drop_in_timeout ? ForDropIn(std::move(options), *drop_in_timeout)
                                  : WithTimeout(std::move(options), ProbeTimeout(poll_timeout))) {}

absl::Status ServerProber::Probe(const Deadline& deadline, ProbePage& out) {
  const Deadline end = deadline.AtMost(timeout_);
  const absl::Status status = is_drop_in_ ? QueryWithoutPolls(end, out) : Query(end, out);
  out.Add(kRedisUp, status.ok());
  if (status.ok() && !keys_.empty()) {
    // A key that cannot be read costs only its own series.
    const absl::Status keys = QueryKeys(deadline.AtMost(timeout_), out);
    if (!keys.ok() && !keys_failed_)
      Log(Level::kWarn, "cannot read the length of a key", {{"node", server_}, {"error", std::string(keys.message())}});
    keys_failed_ = !keys.ok();
  }
  // A connection that was open during a network failure may be dead without any sign of it.
  if (!status.ok() || is_drop_in_) connection_.Close();
  connection_.RenewIfOld(end);
  return status;
}

absl::Status ServerProber::QueryKeys(const Deadline& deadline, ProbePage& out) {
  const bool selects = keys_.rbegin()->database != 0;
  absl::Status error;
  KeyBatch type_batch(selects), length_batch(selects);
  for (auto& key : keys_) type_batch.Add("TYPE", key);
  const std::map<WatchedKey, Reply> types = type_batch.Run(connection_, deadline, error);
  for (auto& [key, type] : types) {
    // Redis deletes a queue that becomes empty.
    if (type.text == "none") AddKeySeries(key, type.text, 0, out);
    if (const auto command = kLengthCommands.find(type.text); command != kLengthCommands.end())
      length_batch.Add(command->second, key);
  }
  for (auto& [key, length] : length_batch.Run(connection_, deadline, error))
    if (length.type == Reply::kInteger) AddKeySeries(key, types.at(key).text, length.integer, out);
  return error;
}

absl::StatusOr<Results> ServerProber::QueryInfo(const std::vector<std::string>& masters, const Deadline& deadline,
                                                ProbePage& out) {
  auto results = connection_.Run(ProbeBatch(masters), deadline);
  if (!results.ok()) return results;
  const absl::StatusOr<Reply>& info = results->front();
  if (!info.ok()) return Named(connection_.name() + ": INFO ALL", info.status());
  if (info->type != Reply::kString) return absl::DataLossError(connection_.name() + ": invalid response to INFO ALL");
  AddInfoSeries(info->text, Now::Read().unix_seconds, out);
  if (!masters.empty()) AddMasters(masters, *results, out);
  return results;
}

absl::Status ServerProber::Query(const Deadline& deadline, ProbePage& out) {
  const DeploymentBoard::LastPoll poll = board_->LastPollOf(server_);
  return poll.failure.ok() ? QueryInfo(poll.masters, deadline, out).status() : poll.failure;
}

// INFO shows what else there is to query. A failure of that costs only its own series.
absl::Status ServerProber::QueryWithoutPolls(const Deadline& deadline, ProbePage& out) {
  const auto results = QueryInfo({}, deadline, out);
  if (!results.ok()) return results.status();
  const std::string& info = results->front()->text;
  if (const std::vector<std::string> masters = MonitoredMastersIn(info); !masters.empty())
    if (const auto replies = connection_.Run(ProbeBatch(masters), deadline); replies.ok())
      AddMasters(masters, *replies, out);
  if (IsClusterNode(info))
    if (const auto replies = connection_.Run({{"CLUSTER", "INFO"}, {"INFO", "cluster"}}, deadline);
        replies.ok() && replies->front().ok())
      AddClusterSeries(replies->front()->text, out);
  return absl::OkStatus();
}
