#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "common/scrape/probe_page.h"
#include "exporters/redis-sentinel/resp.h"

// The series of redis_exporter that come from other commands than INFO. Each function takes the reply to the command in
// its comment. A value that is missing or garbled costs only its own series. No argument of a slow command, and no
// field of a stream's entry, is ever served.

void AddSlowLogLength(const Reply& reply, ProbePage& out);                           // SLOWLOG LEN
void AddLastSlowCommand(const Reply& reply, ProbePage& out);                         // SLOWLOG GET 1
void AddCommandLogLength(std::string_view log, const Reply& reply, ProbePage& out);  // COMMANDLOG LEN
void AddLatencySpikes(const Reply& reply, ProbePage& out);                           // LATENCY LATEST
// LATENCY HISTOGRAM, whose sums are in the response to INFO ALL.
void AddLatencyHistograms(const Reply& reply, std::string_view info, ProbePage& out);

struct KeyLabels {
  std::string_view database;  // Such as "db0".
  std::string_view name;
};

void AddKeySize(const KeyLabels& key, long long size, ProbePage& out);
void AddKeyValue(const KeyLabels& key, double value, ProbePage& out);
void AddKeyMemory(const KeyLabels& key, long long bytes, ProbePage& out);
void AddStreamLength(const KeyLabels& stream, long long length, ProbePage& out);
// Adds it even to a full page.
void AddPatternComplete(const KeyLabels& pattern, bool is_complete, ProbePage& out);
void AddStreamSeries(const KeyLabels& stream, const Reply& reply, ProbePage& out);  // XINFO STREAM
struct ConsumerGroup {
  std::string name;
  std::size_t consumers = 0;
};
// XINFO GROUPS. Returns the groups that have consumers.
std::vector<ConsumerGroup> AddGroupSeries(const KeyLabels& stream, const Reply& reply, ProbePage& out);
// XINFO CONSUMERS
void AddConsumerSeries(const KeyLabels& stream, std::string_view group, const Reply& reply, ProbePage& out);
