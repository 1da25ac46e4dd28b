#include "exporters/redis-sentinel/sentinel_event.h"

#include "common/text/strings.h"
#include "exporters/redis-sentinel/answer_text.h"

SentinelEvent ParseSentinelEvent(std::string_view channel, std::string_view text) {
  SentinelEvent event;
  event.name = channel;
  const auto words = SplitWords(text, " ");
  const auto address_at = [&](std::size_t i) {
    return i + 1 < words.size() ? ToAddress(words[i], words[i + 1]) : std::nullopt;
  };
  if (channel == "+switch-master") {
    if (address_at(1)) event.address = address_at(3);
    if (event.address) event.master_name = words[0];
    return event;
  }
  const bool is_master = !words.empty() && words[0] == "master";
  const bool is_other = words.size() >= 8 && (words[0] == "slave" || words[0] == "sentinel") && words[4] == "@";
  if (is_master || is_other) event.address = address_at(2);
  if (!event.address) return event;
  event.instance_type = words[0];
  event.master_name = is_master ? words[1] : words[5];
  return event;
}

bool AnnouncesMaster(const SentinelEvent& event) {
  return event.address && (event.name == "+switch-master" || event.name == "+promoted-slave");
}
