#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <set>
#include <string>
#include <string_view>

#include "common/json.h"
#include "common/text/strings.h"
#include "common/utf8.h"
#include "exporters/redis-sentinel/probe/detail_series.h"
#include "exporters/redis-sentinel/probe/key_scan.h"
#include "exporters/redis-sentinel/probe/standard_series.h"

// Takes each reply in `text` for the response to every command.
static void AddReplies(std::string_view text, ProbePage& out) {
  constexpr std::size_t kMaxNames = 3;
  const KeyLabels key{"db0", "key"};
  KeyScan scan("*", kMaxNames);
  RespReader reader(text.size());
  reader.Feed(text).IgnoreError();
  while (const std::optional<Reply> reply = reader.Next().value_or(std::nullopt)) {
    AddSlowLogLength(*reply, out);
    AddLastSlowCommand(*reply, out);
    AddLatencySpikes(*reply, out);
    AddLatencyHistograms(*reply, text, out);
    AddStreamSeries(key, *reply, out);
    for (const ConsumerGroup& group : AddGroupSeries(key, *reply, out)) AddConsumerSeries(key, group.name, *reply, out);
    scan.Take(*reply).IgnoreError();
    if (scan.names().size() > kMaxNames) std::abort();
  }
}

// Whatever the server sends, each line of the page is a comment or a distinct redis_* series with a finite value.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  ProbePage out;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  AddInfoSeries(text, 1e9, out);
  AddFurtherErrorSeries(text, out);
  AddClusterSeries(text, out);
  AddReplies(text, out);
  if (MonitoredMastersIn(text).size() > size) std::abort();
  const std::string page = out.Render();
  if (!IsUtf8(page)) std::abort();
  std::set<std::string_view> series;
  for (std::string_view line : SplitWords(page, "\n")) {
    if (line.starts_with("# ")) continue;
    const std::size_t value = line.rfind(' ');
    const bool is_number = value != line.npos && line.find_first_not_of("0123456789+-.e", value + 1) == line.npos;
    if (!line.starts_with("redis_") || !is_number || !series.insert(line.substr(0, value)).second) std::abort();
  }
  return 0;
}
