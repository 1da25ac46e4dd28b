#include "exporters/redis-sentinel/probe/key_scan.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "common/scrape/probe_page.h"

// Such a step takes the server less than a millisecond, so it neither delays a client nor enters the slow log.
Command KeyScan::NextCommand(bool only_streams) const {
  Command command = {"SCAN", cursor_, "MATCH", pattern_, "COUNT", "1000"};
  if (only_streams) command.insert(command.end(), {"TYPE", "stream"});
  return command;
}

absl::Status KeyScan::Take(const Reply& reply) {
  absl::Status taken = TakeNames(reply);
  if (taken.ok() && is_in_pass()) return taken;
  if (taken.ok() || of_this_pass_.size() == max_names_) names_ = std::move(of_this_pass_);
  if (has_skipped_a_name_)
    taken.Update(absl::ResourceExhaustedError(
        absl::StrCat("it matches a name of more than ", ProbePage::kMaxLabelValueBytes, " bytes")));
  AbandonPass();
  return taken;
}

void KeyScan::AbandonPass() {
  cursor_ = "0";
  of_this_pass_.clear();
  has_skipped_a_name_ = false;
}

absl::Status KeyScan::TakeNames(const Reply& reply) {
  const bool is_valid =
      reply.items.size() == 2 && reply.items[0].type == Reply::kString && reply.items[1].type == Reply::kArray;
  if (!is_valid) return absl::DataLossError("invalid response to SCAN");
  cursor_ = reply.items[0].text;
  for (const Reply& name : reply.items[1].items) {
    // No label could hold it, and many such names would exhaust the memory.
    if (name.text.size() > ProbePage::kMaxLabelValueBytes) {
      has_skipped_a_name_ = true;
      continue;
    }
    if (of_this_pass_.size() == max_names_ && !of_this_pass_.contains(name.text))
      return absl::ResourceExhaustedError(absl::StrCat("it matches more than ", max_names_, " keys"));
    of_this_pass_.insert(name.text);
    if (names_.size() < max_names_) names_.insert(name.text);
  }
  return absl::OkStatus();
}
