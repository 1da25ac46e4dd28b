#include "exporters/redis-sentinel/probe/key_reader.h"

#include <algorithm>
#include <deque>
#include <map>
#include <utility>

#include "common/log.h"
#include "exporters/redis-sentinel/probe/detail_series.h"

namespace {

// The server runs a batch without a break, so its other clients wait for that long. Each reply about a stream holds
// two of its entries.
constexpr std::size_t kKeysPerBatch = 250;
constexpr std::size_t kStreamsPerBatch = 10;

// The commands that measure each type in constant time. PFCOUNT is not among them, because it writes to its key.
const std::map<std::string, std::string> kLengthCommands = {
    {"list", "LLEN"},   {"zset", "ZCARD"},    {"set", "SCARD"},    {"hash", "HLEN"},
    {"stream", "XLEN"}, {"string", "STRLEN"}, {"array", "ARCOUNT"}};

// Splits keys into batches, each of one database.
template <class Key>
std::vector<std::span<Key>> BatchesOf(std::vector<Key>& keys, std::size_t max_size) {
  std::vector<std::span<Key>> batches;
  for (auto first = keys.begin(); first != keys.end(); first += std::ssize(batches.back())) {
    const auto limit = first + std::min(static_cast<std::ptrdiff_t>(max_size), keys.end() - first);
    const auto is_elsewhere = [&](const Key& key) { return key.entry->key.database != first->entry->key.database; };
    batches.emplace_back(first, std::find_if(first, limit, is_elsewhere));
  }
  return batches;
}

std::string DatabaseLabel(const WatchedKey& key) { return "db" + std::to_string(key.database); }

}  // namespace

KeyReader::KeyReader(ProbeSession& session, const SeriesOptions& options) : session_(session), options_(options) {
  const auto patterns = static_cast<std::size_t>(std::ranges::count(options.keys, true, &WatchedKey::is_pattern));
  for (const WatchedKey& key : options.keys) {
    entries_.push_back({key});
    if (key.is_pattern) entries_.back().scan.emplace(key.name, kMaxMatches / patterns);
  }
}

void KeyReader::NoteOtherServer() {
  for (Entry& entry : entries_) {
    entry.paused_until = {};
    if (entry.scan) entry.scan->AbandonPass();
  }
}

// If any key is outside database 0, the session may be in any database.
std::optional<int> KeyReader::ToSelect(int database) const {
  return entries_.back().key.database == 0 ? std::nullopt : std::optional(database);
}

// The cheapest series come first, because the time may not suffice for all.
void KeyReader::Read(Instant now, const Deadline& deadline, ProbePage& out) {
  now_ = now;
  streams_.clear();
  for (Entry& entry : entries_)
    if (now >= entry.paused_until) entry.read_error = absl::OkStatus();
  absl::Status status = ReadNames(deadline, out);
  if (status.ok() && now >= next_scan_) Scan(deadline);
  for (Entry& entry : entries_) {
    if (!entry.scan) continue;
    if (status.ok()) status = ReadMatches(entry, deadline, out);
    entry.read_error.Update(status);
  }
  for (const std::span<Key> streams : BatchesOf(streams_, kStreamsPerBatch)) {
    if (status.ok()) status = ReadStreams(streams, deadline, out);
    for (const Key& stream : streams) stream.entry->read_error.Update(status);
  }
  Report(out);
}

// The patterns take turns, so that one in a large database does not keep the others from finishing.
void KeyReader::Scan(const Deadline& deadline) {
  next_scan_ = now_ + kScanInterval;
  const Deadline last_step = Deadline::In(std::min<Duration>(kLongestScan, deadline.Left() / 3));
  const absl::Status unfinished = absl::DeadlineExceededError(
      "the database has too many keys for one scan, so a new key may be found many minutes late: name each key");
  std::deque<Entry*> waiting;
  for (Entry& entry : entries_) {
    if (!entry.scan || now_ < entry.paused_until) continue;
    entry.scan_error = entry.scan->is_in_pass() ? unfinished : absl::OkStatus();
    waiting.push_back(&entry);
  }
  absl::Status status;
  while (!waiting.empty() && !last_step.Over()) {
    Entry& entry = *waiting.front();
    // A failure of SELECT must not count as a denial of SCAN, which the other patterns need.
    const auto results = session_.Send(ToSelect(entry.key.database), {entry.scan->NextCommand()}, deadline);
    status = results.status();
    if (!status.ok()) break;
    waiting.pop_front();
    const absl::StatusOr<Reply>& reply = results->front();
    const absl::StatusOr<bool> is_over = entry.scan->Take(reply);
    if (!is_over.ok()) entry.scan_error = is_over.status();
    if (is_over.ok() && !*is_over) waiting.push_back(&entry);
    if (!reply.ok() && !absl::IsUnavailable(reply.status())) entry.paused_until = now_ + ProbeSession::kRetryKeysAfter;
  }
  for (Entry* entry : waiting) entry->scan_error = status.ok() ? unfinished : status;
}

absl::Status KeyReader::ReadNames(const Deadline& deadline, ProbePage& out) {
  std::vector<Key> keys;
  for (Entry& entry : entries_)
    if (!entry.scan && now_ >= entry.paused_until) keys.push_back({&entry, entry.key.name});
  absl::Status status;
  for (const std::span<Key> batch : BatchesOf(keys, kKeysPerBatch)) {
    if (status.ok()) status = ReadKeys(batch, deadline, out);
    for (const Key& key : batch) key.entry->read_error.Update(status);
  }
  return status;
}

absl::Status KeyReader::ReadMatches(Entry& entry, const Deadline& deadline, ProbePage& out) {
  std::vector<Key> keys;
  for (const std::string& name : entry.scan->names()) keys.push_back({&entry, name});
  absl::Status status;
  for (const std::span<Key> batch : BatchesOf(keys, kKeysPerBatch))
    if (status.ok() && now_ >= entry.paused_until) status = ReadKeys(batch, deadline, out);
  return status;
}

absl::Status KeyReader::ReadKeys(std::span<Key> keys, const Deadline& deadline, ProbePage& out) {
  absl::Status status = ReadTypes(keys, deadline);
  if (status.ok()) status = ReadLengths(keys, deadline, out);
  if (!status.ok() || !options_.reads_details) return status;
  for (const Key& key : keys)
    if (key.type == "stream" && key.entry->key.series != WatchedKey::kSize) streams_.push_back(key);
  return ReadMemory(keys, deadline, out);
}

// This is the first command for each key, so a rejection concerns the key or its database, and not the command.
absl::Status KeyReader::ReadTypes(std::span<Key> keys, const Deadline& deadline) {
  Batch commands;
  for (const Key& key : keys) commands.push_back({"TYPE", key.name});
  const auto results = session_.Send(ToSelect(keys.front().entry->key.database), std::move(commands), deadline);
  if (!results.ok()) return results.status();
  for (auto type = results->begin(); Key & key : keys) {
    if (absl::IsUnavailable(type->status())) return type->status();
    if (type->ok()) {
      key.type = (*type)->text;
    } else {
      key.entry->read_error = type->status();
      key.entry->paused_until = now_ + ProbeSession::kRetryKeysAfter;
    }
    ++type;
  }
  return absl::OkStatus();
}

absl::Status KeyReader::ReadLengths(std::span<const Key> keys, const Deadline& deadline, ProbePage& out) {
  const WatchedKey& first = keys.front().entry->key;
  const std::string database = DatabaseLabel(first);
  Batch commands;
  std::vector<const Key*> measured;
  for (const Key& key : keys) {
    const bool has_size = key.entry->key.series != WatchedKey::kStream;
    // Redis deletes a queue that becomes empty. As in redis_exporter, only a named key then keeps its series.
    if (key.type == "none" && has_size && !key.entry->scan) AddKeySize({database, key.name}, 0, out);
    const auto command = kLengthCommands.find(key.type);
    if (command == kLengthCommands.end() || (!has_size && key.type != "stream")) continue;
    commands.push_back({command->second, key.name});
    measured.push_back(&key);
  }
  const auto results =
      session_.SendAllowed(ToSelect(first.database), std::move(commands), ProbeSession::Retry::kLater, deadline);
  if (!results.ok()) return results.status();
  for (std::size_t i = 0; i < measured.size(); ++i) {
    const Key& key = *measured[i];
    const absl::StatusOr<Reply>& length = results->at(i);
    key.entry->read_error.Update(length.status());
    if (!length.ok() || length->type != Reply::kInteger) continue;
    if (key.entry->key.series != WatchedKey::kStream) AddKeySize({database, key.name}, length->integer, out);
    if (key.type == "stream") AddStreamLength({database, key.name}, length->integer, out);
  }
  return absl::OkStatus();
}

absl::Status KeyReader::ReadMemory(std::span<const Key> keys, const Deadline& deadline, ProbePage& out) {
  const WatchedKey& first = keys.front().entry->key;
  Batch commands;
  for (const Key& key : keys)
    if (!key.type.empty() && key.type != "none" && key.entry->key.series != WatchedKey::kStream)
      commands.push_back({"MEMORY", "USAGE", key.name});
  const auto results =
      session_.SendAllowed(ToSelect(first.database), commands, ProbeSession::Retry::kAfterRestart, deadline);
  if (!results.ok()) return results.status();
  const std::string database = DatabaseLabel(first);
  for (std::size_t i = 0; i < commands.size(); ++i)
    if (results->at(i).ok()) AddKeyMemory({database, commands[i].back()}, *results->at(i), out);
  return absl::OkStatus();
}

absl::Status KeyReader::ReadStreams(std::span<const Key> streams, const Deadline& deadline, ProbePage& out) {
  const WatchedKey& first = streams.front().entry->key;
  const std::string database = DatabaseLabel(first);
  const auto send = [&](const Batch& commands) {
    return session_.SendAllowed(ToSelect(first.database), commands, ProbeSession::Retry::kAfterRestart, deadline);
  };
  Batch about_streams, about_groups;
  for (const Key& stream : streams)
    for (const char* subcommand : {"STREAM", "GROUPS"}) about_streams.push_back({"XINFO", subcommand, stream.name});
  const auto results = send(about_streams);
  if (!results.ok()) return results.status();
  for (std::size_t i = 0; i < streams.size(); ++i) {
    const KeyLabels labels{database, streams[i].name};
    if (const auto& stream = results->at(2 * i); stream.ok()) AddStreamSeries(labels, *stream, out);
    if (const auto& groups = results->at(2 * i + 1); groups.ok())
      for (std::string& group : AddGroupSeries(labels, *groups, out))
        about_groups.push_back({"XINFO", "CONSUMERS", streams[i].name, std::move(group)});
  }
  if (options_.skips_consumers) return absl::OkStatus();
  const auto consumers = send(about_groups);
  if (!consumers.ok()) return consumers.status();
  for (std::size_t i = 0; i < about_groups.size(); ++i)
    if (consumers->at(i).ok())
      AddConsumerSeries({database, about_groups[i].at(2)}, about_groups[i].at(3), *consumers->at(i), out);
  return absl::OkStatus();
}

// Logs each kind of failure once, and for only one of the names, which mostly fail together. The matches of a pattern
// are never logged, because they may hold personal data.
void KeyReader::Report(ProbePage& out) {
  bool has_logged_a_name = false;
  for (Entry& entry : entries_) {
    const absl::Status& error = entry.read_error.ok() ? entry.scan_error : entry.read_error;
    const std::string database = DatabaseLabel(entry.key);
    if (entry.scan) AddPatternComplete({database, entry.key.name}, error.ok(), out);
    if (std::exchange(entry.logged, error.code()) == error.code() || error.ok()) continue;
    if (!entry.scan && std::exchange(has_logged_a_name, true)) continue;
    Log(Level::kWarn, entry.scan ? "cannot serve every key of a pattern" : "cannot read a key",
        {{"node", session_.server()},
         {"key", database + "=" + entry.key.name},
         {"error", std::string(error.message())}});
  }
}
