#include "exporters/redis-sentinel/probe/key_series.h"

#include <algorithm>
#include <functional>
#include <span>
#include <utility>

#include "common/text/strings.h"
#include "exporters/redis-sentinel/probe/detail_series.h"
#include "exporters/redis-sentinel/usual_values.h"

namespace {

// The server runs a batch without a break, so its other clients wait for that long.
constexpr std::size_t kKeysPerBatch = 250;
constexpr std::size_t kListsPerBatch = 50;    // Of groups or consumers.
constexpr std::size_t kLongList = 100;        // A longer one gets a batch of its own.
constexpr std::size_t kStreamsPerBatch = 10;  // Each reply to XINFO STREAM holds two entries.

constexpr std::size_t kMaxValueBytes = 512;  // The largest number has 309 digits.
// A longer list cannot be read, because each consumer takes at least seven items.
constexpr std::size_t kMaxConsumers = RespReader::kMaxItems / 7;
// Each costs a new login, and makes the server copy megabytes.
constexpr std::size_t kOversizedStreamsPerScrape = 5;
constexpr std::size_t kSeriesPerStream = 8, kSeriesPerConsumer = 2;

constexpr std::string_view kStreamCommand = "XINFO STREAM";
// The commands that measure each type in constant time. PFCOUNT is not among them, because it writes to its key.
const std::map<std::string, std::string_view> kLengthCommands = {
    {"list", "LLEN"},   {"zset", "ZCARD"},    {"set", "SCARD"},    {"hash", "HLEN"},
    {"stream", "XLEN"}, {"string", "STRLEN"}, {"array", "ARCOUNT"}};

struct KeyRequest {
  SelectedKey* key;
  std::string_view command;  // With its subcommand.
  std::optional<std::string> group = {};
  std::size_t list_length = 0;  // Of the reply, if it is known.

  Command ToCommand() const {
    Command words;
    for (const std::string_view word : Split(command, ' ')) words.emplace_back(word);
    words.emplace_back(key->name);
    if (group) words.push_back(*group);
    return words;
  }
};
using KeyRequests = std::vector<KeyRequest>;

int DatabaseOf(const SelectedKey& key) { return key.source->key.database; }
int DatabaseOf(const KeyRequest& request) { return DatabaseOf(*request.key); }
KeyLabels LabelsOfKey(const SelectedKey& key) { return {key.source->database_label, key.name}; }

// Splits keys or requests into batches, each of one database.
template <class Item>
std::vector<std::span<Item>> BatchesOf(std::span<Item> items, std::size_t max_size) {
  std::vector<std::span<Item>> batches;
  for (auto first = items.begin(); first != items.end(); first += std::ssize(batches.back())) {
    const auto limit = first + std::min(static_cast<std::ptrdiff_t>(max_size), items.end() - first);
    const auto is_elsewhere = [&](const Item& item) { return DatabaseOf(item) != DatabaseOf(*first); };
    batches.emplace_back(first, std::find_if(first, limit, is_elsewhere));
  }
  return batches;
}

template <class Predicate>
KeyRequests RequestsFor(std::span<SelectedKey> keys, std::string_view command, Predicate is_wanted) {
  KeyRequests requests;
  for (SelectedKey& key : keys)
    if (std::invoke(is_wanted, key)) requests.push_back({&key, command});
  return requests;
}

bool WantsSize(const SelectedKey& key) { return key.source->key.series != WatchedKey::kStream; }
bool WantsMemory(const SelectedKey& key) { return WantsSize(key) && !key.type.empty() && key.type != "none"; }
bool WantsStream(const SelectedKey& key) { return key.type == "stream" && key.source->key.series != WatchedKey::kSize; }

// A denied key is not requested again for a while. It says nothing about the other keys of its pattern.
bool IsPaused(const KeyRequest& request) {
  const auto& denials = request.key->source->denials;
  if (!denials) return false;
  const auto keys = denials->keys_by_command.find(request.command);
  return keys != denials->keys_by_command.end() && keys->second.contains(request.key->name);
}

// The work of one scrape. Every request goes through Send(), and every series through Add(). Both note what is missing.
class KeyScrape {
 public:
  KeyScrape(const SeriesOptions& options, ProbeSession& session, Instant now, const Deadline& deadline, ProbePage& out)
      : options_(options), session_(session), now_(now), deadline_(deadline), out_(out) {}

  void Read(std::vector<KeySelection>& selections) {
    std::ranges::stable_sort(selections, {}, std::ranges::size);
    for (KeySelection& keys : selections)
      for (const std::span<SelectedKey> batch : BatchesOf(std::span(keys), kKeysPerBatch)) ReadSizes(batch);
    if (!options_.reads_details) return;
    std::vector<KeyRequests> consumers = ReadGroups(selections);
    std::multimap<std::size_t, std::function<void()>> parts;  // By their number of samples.
    for (std::size_t i = 0; i < selections.size(); ++i) {
      const KeySelection& keys = selections[i];
      std::size_t consumer_count = 0;
      for (const KeyRequest& group : consumers[i]) consumer_count += group.list_length;
      const auto streams = static_cast<std::size_t>(std::ranges::count_if(keys, WantsStream));
      parts.emplace(keys.size(), [&, i] { ReadMemory(selections[i]); });
      parts.emplace(kSeriesPerStream * streams, [&, i] { ReadStreams(selections[i]); });
      // Consumers come last among the parts of their streams, so that a few with many cost the others nothing.
      const std::size_t consumers_rank = std::max(keys.size(), kSeriesPerStream * streams);
      parts.emplace(consumers_rank + kSeriesPerConsumer * consumer_count, [&, i] { ReadConsumers(consumers[i]); });
    }
    for (const auto& [samples, read] : parts) read();
  }

 private:
  using TakeReply = std::function<void(const KeyRequest&, const Reply&)>;

  bool WantsValue(const SelectedKey& key) const {
    return key.type == "string" && key.source->key.series == WatchedKey::kSize && !options_.skips_values;
  }

  void ReadSizes(std::span<SelectedKey> keys) {
    Send(RequestsFor(keys, "TYPE", [](auto&) { return true; }), kKeysPerBatch, deadline_,
         [](const KeyRequest& request, const Reply& reply) { request.key->type = reply.text; });
    ReadShortStrings(keys);
    KeyRequests lengths, values;
    for (SelectedKey& key : keys) {
      // Redis deletes a queue that becomes empty. As in redis_exporter 1.45, only a named key then keeps its series.
      if (key.type == "none" && WantsSize(key) && !key.source->key.is_pattern)
        Add(key, [&] { AddKeySize(LabelsOfKey(key), 0, out_); });
      const auto command = kLengthCommands.find(key.type);
      if (command != kLengthCommands.end() && !key.has_size && (WantsSize(key) || key.type == "stream"))
        lengths.push_back({&key, command->second});
    }
    Send(lengths, kKeysPerBatch, deadline_, [&](const KeyRequest& request, const Reply& reply) {
      if (reply.type != Reply::kInteger) return;
      SelectedKey& key = *request.key;
      Add(key, [&] {
        if (WantsSize(key)) AddKeySize(LabelsOfKey(key), reply.integer, out_);
        if (key.type == "stream") AddStreamLength(LabelsOfKey(key), reply.integer, out_);
      });
      if (WantsValue(key) && std::cmp_less_equal(reply.integer, kMaxValueBytes)) values.push_back({&key, "GET"});
    });
    ReadValues(values);
  }

  // STRLEN and GET would each count as a use of the key. MEMORY USAGE does not, and shows where GET alone is safe.
  void ReadShortStrings(std::span<SelectedKey> keys) {
    if (!options_.reads_details) return;
    MeasureMemory(RequestsFor(keys, "MEMORY USAGE", [&](const SelectedKey& key) { return WantsValue(key); }));
    ReadValues(RequestsFor(keys, "GET", [](const SelectedKey& key) {
      return key.memory_bytes && std::cmp_less_equal(*key.memory_bytes, key.name.size() + kMaxValueBytes);
    }));
  }

  void ReadValues(const KeyRequests& requests) {
    Send(requests, kKeysPerBatch, deadline_, [&](const KeyRequest& request, const Reply& reply) {
      if (reply.type != Reply::kString) return;
      SelectedKey& key = *request.key;
      key.has_size = true;
      Add(key, [&] {
        AddKeySize(LabelsOfKey(key), std::ssize(reply.text), out_);
        if (const auto number = ParseKeyValue(reply.text)) AddKeyValue(LabelsOfKey(key), *number, out_);
      });
    });
  }

  void MeasureMemory(const KeyRequests& requests) {
    Send(requests, kKeysPerBatch, deadline_, [](const KeyRequest& request, const Reply& reply) {
      if (reply.type == Reply::kInteger) request.key->memory_bytes = reply.integer;
    });
  }

  void ReadMemory(KeySelection& keys) {
    MeasureMemory(RequestsFor(keys, "MEMORY USAGE", [](auto& key) { return WantsMemory(key) && !key.memory_bytes; }));
    for (const SelectedKey& key : keys)
      if (key.memory_bytes) Add(key, [&] { AddKeyMemory(LabelsOfKey(key), *key.memory_bytes, out_); });
  }

  // Returns the requests for the consumers of each selection.
  std::vector<KeyRequests> ReadGroups(std::vector<KeySelection>& selections) {
    std::vector<KeyRequests> consumers(selections.size()), postponed(selections.size());
    for (std::size_t i = 0; i < selections.size(); ++i)
      Send(RequestsFor(selections[i], "XINFO GROUPS", WantsStream), kListsPerBatch, deadline_,
           [&](const KeyRequest& request, const Reply& reply) {
             // To request a long list again takes less memory than to keep it.
             if (reply.items.size() > kLongList)
               postponed[i].push_back({request.key, request.command, std::nullopt, reply.items.size()});
             else
               AddGroups(*request.key, reply, consumers[i]);
           });
    for (std::size_t i = 0; i < selections.size(); ++i) {
      std::ranges::stable_sort(postponed[i], {}, &KeyRequest::list_length);
      Send(postponed[i], 1, deadline_,
           [&](const KeyRequest& request, const Reply& reply) { AddGroups(*request.key, reply, consumers[i]); });
    }
    return consumers;
  }

  void AddGroups(SelectedKey& stream, const Reply& reply, KeyRequests& consumers) {
    std::vector<ConsumerGroup> groups;
    const bool is_added = Add(stream, [&] { groups = AddGroupSeries(LabelsOfKey(stream), reply, out_); });
    if (!is_added || options_.skips_consumers) return;
    for (ConsumerGroup& group : groups) {
      if (group.consumers <= kMaxConsumers && group.name.size() <= ProbePage::kMaxLabelValueBytes)
        consumers.push_back({&stream, "XINFO CONSUMERS", std::move(group.name), group.consumers});
      else
        stream.source->error.Update(absl::ResourceExhaustedError("a group has too many consumers, or too long a name"));
    }
  }

  void ReadConsumers(KeyRequests& groups) {
    std::ranges::stable_sort(groups, {}, &KeyRequest::list_length);
    const auto first_long = std::ranges::upper_bound(groups, kLongList, {}, &KeyRequest::list_length);
    const auto take = [&](const KeyRequest& request, const Reply& reply) {
      Add(*request.key, [&] { AddConsumerSeries(LabelsOfKey(*request.key), request.group.value(), reply, out_); });
    };
    Send({groups.begin(), first_long}, kListsPerBatch, deadline_, take);
    Send({first_long, groups.end()}, 1, deadline_, take);
  }

  // The streams whose entries were too long come last, and take turns.
  void ReadStreams(KeySelection& keys) {
    KeyRequests usual, retried;
    std::multimap<Instant, KeyRequest> oversized;
    for (const KeyRequest& request : RequestsFor(keys, kStreamCommand, WantsStream)) {
      const auto& known = request.key->source->oversized_streams;
      if (const auto found = known.find(request.key->name); found != known.end())
        oversized.emplace(found->second, request);
      else
        usual.push_back(request);
    }
    for (const SelectedKey& key : keys) key.source->oversized_streams.clear();
    for (const auto& [last_tried, request] : oversized) {
      if (retried.size() < kOversizedStreamsPerScrape)
        retried.push_back(request);
      else
        NoteOversized(*request.key, last_tried);
    }
    // The size of entries is not known beforehand, so they must leave time for the parts that follow.
    const Deadline deadline = deadline_.AtMost(deadline_.Left() / 2);
    const auto take = [&](const KeyRequest& request, const Reply& reply) {
      Add(*request.key, [&] { AddStreamSeries(LabelsOfKey(*request.key), reply, out_); });
    };
    Send(usual, kStreamsPerBatch, deadline, take);
    Send(retried, 1, deadline, take);
  }

  static void NoteOversized(const SelectedKey& stream, Instant tried) {
    stream.source->oversized_streams.emplace(stream.name, tried);
    stream.source->error.Update(
        absl::DataLossError("the first and the last entry of a stream are too long to be read"));
  }

  // Gives up the remaining requests once the session has failed, or the page is full.
  void Send(std::span<const KeyRequest> requests, std::size_t batch_size, const Deadline& deadline,
            const TakeReply& take) {
    obstacle_ = absl::OkStatus();
    for (const std::span<const KeyRequest> batch : BatchesOf(requests, batch_size)) {
      std::vector<const KeyRequest*> sent;
      Batch commands;
      for (const KeyRequest& request : batch) {
        KeySource& source = *request.key->source;
        if (!obstacle_.ok() || IsPaused(request)) {
          source.error.Update(obstacle_.ok() ? source.denials.value().error : obstacle_);
          continue;
        }
        sent.push_back(&request);
        commands.push_back(request.ToCommand());
      }
      const auto take_any = [&](std::size_t position, const absl::StatusOr<Reply>& reply) {
        if (reply.ok())
          take(*sent[position], *reply);
        else
          NoteError(*sent[position], reply.status());
      };
      obstacle_.Update(session_.Send(DatabaseOf(batch.front()), commands, deadline, take_any));
    }
  }

  void NoteError(const KeyRequest& request, const absl::Status& error) const {
    if (HasVanished(error)) return;
    if (request.command == kStreamCommand && absl::IsDataLoss(error)) NoteOversized(*request.key, now_);
    KeySource& source = *request.key->source;
    source.error.Update(error);
    if (!IsDenial(error) || !ConcernsOneKey(error)) return;
    if (!source.denials) source.denials = KeyDenials{error, now_ + ProbeSession::kPauseAfterDenial};
    source.denials->keys_by_command[request.command].emplace(request.key->name);
  }

  // Adds all series of `add`, or none.
  bool Add(const SelectedKey& key, const std::function<void()>& add) {
    if (out_.AddWhole(add)) return true;
    obstacle_ = DoesNotFit("a part of the series");
    key.source->error.Update(obstacle_);
    return false;
  }

  const SeriesOptions& options_;
  ProbeSession& session_;
  const Instant now_;
  const Deadline deadline_;
  ProbePage& out_;
  absl::Status obstacle_;  // Of the current call of Send().
};

}  // namespace

void ReadKeySeries(std::vector<KeySelection> selections, const SeriesOptions& options, ProbeSession& session,
                   Instant now, const Deadline& deadline, ProbePage& out) {
  KeyScrape(options, session, now, deadline, out).Read(selections);
}
