#include "exporters/redis-sentinel/probe/detail_series.h"

#include <algorithm>
#include <charconv>
#include <optional>

#include "common/text/strings.h"
#include "exporters/redis-sentinel/answer_text.h"
#include "exporters/redis-sentinel/probe/standard_series.h"

namespace {

using OptionalValue = std::optional<double>;

// A field of a reply to XINFO, and its series.
struct XinfoField {
  std::string_view field;
  OptionalValue (*read)(const Reply&);
  ProbeMetric metric;
};

OptionalValue IntegerIn(const Reply& reply) {
  return reply.type == Reply::kInteger ? OptionalValue(reply.integer) : std::nullopt;
}

OptionalValue IntegerOrZeroIn(const Reply& reply) { return reply.type == Reply::kNil ? 0 : IntegerIn(reply); }

OptionalValue SecondsOfMilliseconds(const Reply& reply) {
  const OptionalValue milliseconds = IntegerIn(reply);
  return milliseconds ? OptionalValue(*milliseconds / 1e3) : std::nullopt;
}

// An ID such as "1767225600000-3" begins with a time in milliseconds.
OptionalValue TimeOfId(const Reply& id) {
  const auto time = ParseExact<unsigned long long>(std::string_view(id.text).substr(0, id.text.find('-')));
  return time ? OptionalValue(*time) : std::nullopt;
}

// An empty stream has no entry.
OptionalValue TimeOfEntry(const Reply& entry) { return entry.items.empty() ? 0 : TimeOfId(entry.items.front()); }

// clang-format off
constexpr XinfoField kStreamFields[] = {
    {"radix-tree-keys", IntegerIn, GaugeSeries("redis_stream_radix_tree_keys", "Keys in the stream's radix tree.")},
    {"radix-tree-nodes", IntegerIn, GaugeSeries("redis_stream_radix_tree_nodes", "Nodes in the stream's radix tree.")},
    {"groups", IntegerIn, GaugeSeries("redis_stream_groups", "Consumer groups of the stream.")},
    {"entries-added", IntegerIn, CounterSeries("redis_stream_entries_added_total", "Entries added to the stream.")},
    {"last-generated-id", TimeOfId,
     GaugeSeries("redis_stream_last_generated_id", "The milliseconds in the ID that was generated last.")},
    {"max-deleted-entry-id", TimeOfId,
     GaugeSeries("redis_stream_max_deleted_entry_id", "The milliseconds in the highest ID that was deleted.")},
    {"first-entry", TimeOfEntry,
     GaugeSeries("redis_stream_first_entry_id", "The milliseconds in the ID of the first entry. 0: there is none.")},
    {"last-entry", TimeOfEntry,
     GaugeSeries("redis_stream_last_entry_id", "The milliseconds in the ID of the last entry. 0: there is none.")},
};

constexpr XinfoField kGroupFields[] = {
    {"consumers", IntegerIn, GaugeSeries("redis_stream_group_consumers", "Consumers in the group.")},
    {"pending", IntegerIn,
     GaugeSeries("redis_stream_group_messages_pending", "Entries that were delivered, but not acknowledged.")},
    {"last-delivered-id", TimeOfId,
     GaugeSeries("redis_stream_group_last_delivered_id", "The milliseconds in the ID that was delivered last.")},
    {"entries-read", IntegerOrZeroIn, GaugeSeries("redis_stream_group_entries_read", "Entries that the group has read.")},
    // The server does not know the lag after XDEL, and 0 would then hide a backlog.
    {"lag", IntegerIn, GaugeSeries("redis_stream_group_lag", "Entries that have not been delivered to the group yet.")},
};

constexpr XinfoField kConsumerFields[] = {
    {"pending", IntegerIn,
     GaugeSeries("redis_stream_group_consumer_messages_pending", "Entries that the consumer has not acknowledged.")},
    {"idle", SecondsOfMilliseconds,
     GaugeSeries("redis_stream_group_consumer_idle_seconds", "Time since the consumer's last request.")},
};
// clang-format on

// `map` is an array of names and values in turn. Returns null if it lacks the name.
const Reply* ValueInMap(const Reply& map, std::string_view name) {
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2)
    if (map.items[i].text == name) return &map.items[i + 1];
  return nullptr;
}

void AddIfKnown(const ProbeMetric& metric, std::initializer_list<ProbeLabel> labels, OptionalValue value,
                ProbePage& out) {
  if (value) out.Add(metric, labels, *value);
}

void AddXinfoFields(std::span<const XinfoField> fields, std::initializer_list<ProbeLabel> labels, const Reply& map,
                    ProbePage& out) {
  for (auto& [field, read, metric] : fields)
    if (const Reply* value = ValueInMap(map, field)) AddIfKnown(metric, labels, read(*value), out);
}

// Prometheus 2 compares the label `le` as text, so this writes a bound as Go does.
std::string BucketBound(double bound) {
  char text[32];
  const auto format = bound < 1e6 ? std::chars_format::fixed : std::chars_format::scientific;
  return {text, std::to_chars(text, text + sizeof text, bound, format).ptr};
}

}  // namespace

void AddSlowLogLength(const Reply& reply, ProbePage& out) {
  AddIfKnown(GaugeSeries("redis_slowlog_length", "Entries in the slow log."), {}, IntegerIn(reply), out);
}

// An entry begins with its ID, its time, and its duration in microseconds.
void AddLastSlowCommand(const Reply& reply, ProbePage& out) {
  if (reply.type != Reply::kArray) return;
  OptionalValue id = 0, microseconds = 0;
  if (!reply.items.empty()) {
    const std::vector<Reply>& entry = reply.items.front().items;
    if (entry.size() < 3) return;
    id = IntegerIn(entry[0]);
    microseconds = IntegerIn(entry[2]);
  }
  AddIfKnown(GaugeSeries("redis_slowlog_last_id", "The ID of the slow log's latest entry, or 0."), {}, id, out);
  if (microseconds)
    out.Add(GaugeSeries("redis_last_slow_execution_duration_seconds", "How long the latest slow command took, or 0."),
            *microseconds / 1e6);
}

void AddCommandLogLength(std::string_view log, const Reply& reply, ProbePage& out) {
  const std::string name = "redis_commandlog_" + std::string(log) + "_length";
  AddIfKnown(GaugeSeries(name, "Entries in this command log."), {}, IntegerIn(reply), out);
}

// An event has its name, and the time and the milliseconds of its latest spike.
void AddLatencySpikes(const Reply& reply, ProbePage& out) {
  for (const Reply& event : reply.items) {
    if (event.items.size() < 3) continue;
    const ProbeLabel name("event_name", event.items[0].text);
    AddIfKnown(GaugeSeries("redis_latency_spike_last", "The Unix time of the event's latest spike."), {name},
               IntegerIn(event.items[1]), out);
    AddIfKnown(GaugeSeries("redis_latency_spike_duration_seconds", "How long the event's latest spike took."), {name},
               SecondsOfMilliseconds(event.items[2]), out);
  }
}

void AddLatencyHistograms(const Reply& reply, std::string_view info, ProbePage& out) {
  constexpr ProbeMetric kLatencies{"redis_commands_latencies_usec", ProbeType::kHistogram,
                                   "Execution time of the command in microseconds."};
  const std::string_view statistics = info.substr(std::min(info.find("\ncmdstat_"), info.size()));
  for (std::size_t i = 0; i + 1 < reply.items.size(); i += 2) {
    const std::string& command = reply.items[i].text;
    const Reply* calls = ValueInMap(reply.items[i + 1], "calls");
    const Reply* buckets = ValueInMap(reply.items[i + 1], "histogram_usec");
    const auto sum = ParseExact<long long>(Subfield(FieldOfInfo(statistics, "cmdstat_" + command), "usec"));
    if (calls == nullptr || calls->type != Reply::kInteger || buckets == nullptr || !sum) continue;
    const ProbeLabel cmd("cmd", command);
    for (std::size_t bucket = 0; bucket + 1 < buckets->items.size(); bucket += 2) {
      const OptionalValue bound = IntegerIn(buckets->items[bucket]), count = IntegerIn(buckets->items[bucket + 1]);
      if (bound && count) out.AddPart(kLatencies, "_bucket", {cmd, {"le", BucketBound(*bound)}}, *count);
    }
    out.AddPart(kLatencies, "_bucket", {cmd, {"le", "+Inf"}}, static_cast<double>(calls->integer));
    out.AddPart(kLatencies, "_sum", {cmd}, static_cast<double>(*sum));
    out.AddPart(kLatencies, "_count", {cmd}, static_cast<double>(calls->integer));
  }
}

void AddKeySize(const KeyLabels& key, long long size, ProbePage& out) {
  out.Add(GaugeSeries("redis_key_size",
                      "The number of elements of the key, or the bytes of a string. 0: it does not exist."),
          {{"db", key.database}, {"key", key.name}}, static_cast<double>(size));
}

void AddKeyValue(const KeyLabels& key, double value, ProbePage& out) {
  out.Add(GaugeSeries("redis_key_value", "The value of the key, if it is a number."),
          {{"db", key.database}, {"key", key.name}}, value);
}

void AddKeyMemory(const KeyLabels& key, long long bytes, ProbePage& out) {
  out.Add(GaugeSeries("redis_key_memory_usage_bytes", "The estimated memory of the key and its value."),
          {{"db", key.database}, {"key", key.name}}, static_cast<double>(bytes));
}

void AddStreamLength(const KeyLabels& stream, long long length, ProbePage& out) {
  out.Add(GaugeSeries("redis_stream_length", "The number of entries in the stream."),
          {{"db", stream.database}, {"stream", stream.name}}, static_cast<double>(length));
}

void AddPatternComplete(const KeyLabels& pattern, bool is_complete, ProbePage& out) {
  out.AddAlways(
      GaugeSeries("redis_key_pattern_complete",
                  "Whether the last scan finished, and all series of its keys are served. The log says why not."),
      {{"db", pattern.database}, {"pattern", pattern.name}}, is_complete);
}

void AddStreamSeries(const KeyLabels& stream, const Reply& reply, ProbePage& out) {
  AddXinfoFields(kStreamFields, {{"db", stream.database}, {"stream", stream.name}}, reply, out);
}

std::vector<ConsumerGroup> AddGroupSeries(const KeyLabels& stream, const Reply& reply, ProbePage& out) {
  std::vector<ConsumerGroup> with_consumers;
  for (const Reply& group : reply.items) {
    const Reply* name = ValueInMap(group, "name");
    if (name == nullptr) continue;
    if (const Reply* consumers = ValueInMap(group, "consumers"); consumers != nullptr && consumers->integer > 0)
      with_consumers.push_back({name->text, static_cast<std::size_t>(consumers->integer)});
    AddXinfoFields(kGroupFields, {{"db", stream.database}, {"stream", stream.name}, {"group", name->text}}, group, out);
  }
  return with_consumers;
}

void AddConsumerSeries(const KeyLabels& stream, std::string_view group, const Reply& reply, ProbePage& out) {
  for (const Reply& consumer : reply.items)
    if (const Reply* name = ValueInMap(consumer, "name"))
      AddXinfoFields(kConsumerFields,
                     {{"db", stream.database}, {"stream", stream.name}, {"group", group}, {"consumer", name->text}},
                     consumer, out);
}
