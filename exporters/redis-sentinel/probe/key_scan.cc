#include "exporters/redis-sentinel/probe/key_scan.h"

#include <utility>

#include "absl/strings/str_cat.h"

// Such a step takes the server less than a millisecond, so it neither delays a client nor enters the slow log.
Command KeyScan::NextCommand() const { return {"SCAN", cursor_, "MATCH", pattern_, "COUNT", "1000"}; }

absl::StatusOr<bool> KeyScan::Take(const absl::StatusOr<Reply>& reply) {
  const absl::Status taken = reply.ok() ? TakeNames(*reply) : reply.status();
  if (taken.ok() && is_in_pass()) return false;
  if (taken.ok() || of_this_pass_.size() == max_names_) names_ = std::move(of_this_pass_);
  AbandonPass();
  if (!taken.ok()) return taken;
  return true;
}

void KeyScan::AbandonPass() {
  cursor_ = "0";
  of_this_pass_.clear();
}

absl::Status KeyScan::TakeNames(const Reply& reply) {
  const bool is_valid =
      reply.items.size() == 2 && reply.items[0].type == Reply::kString && reply.items[1].type == Reply::kArray;
  if (!is_valid) return absl::DataLossError("invalid response to SCAN");
  cursor_ = reply.items[0].text;
  for (const Reply& name : reply.items[1].items) {
    if (of_this_pass_.size() == max_names_ && !of_this_pass_.contains(name.text))
      return absl::ResourceExhaustedError(absl::StrCat("it matches more than ", max_names_, " keys"));
    of_this_pass_.insert(name.text);
    if (names_.size() < max_names_) names_.insert(name.text);
  }
  return absl::OkStatus();
}
