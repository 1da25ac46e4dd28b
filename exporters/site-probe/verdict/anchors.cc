#include "exporters/site-probe/verdict/own_host.h"

namespace {

constexpr std::size_t kKeptPolls = 64;
constexpr Duration kAnchorDownAfter = std::chrono::minutes(1);

}  // namespace

void Anchors::Configure(const std::vector<CheckOptions>& anchors) {
  std::map<std::string, Anchor> configured;
  for (auto& anchor : anchors) configured[anchor.name] = std::move(anchors_[anchor.name]);
  anchors_ = std::move(configured);
}

void Anchors::Observe(const AnchorLook& look, Instant begin, Instant end) {
  const auto found = anchors_.find(look.anchor);
  if (found == anchors_.end()) return;
  Anchor& anchor = found->second;
  anchor.testable = !look.responded.IsUnknown();
  if (!anchor.testable) return;
  anchor.polls.push_back({begin, end, look.responded.IsYes()});
  if (anchor.polls.size() > kKeptPolls) anchor.polls.pop_front();
  if (look.responded.IsNo()) return;
  anchor.responded = begin;
  NoteOutsideResponse(begin);
}

bool Anchors::Counts(const Anchor& anchor) const {
  if (!anchor.testable) return false;
  if (!outside_responded_) return true;
  return anchor.responded && *anchor.responded + kAnchorDownAfter >= *outside_responded_;
}

Tri Anchors::NetworkWorked(Instant begin, Instant end) const {
  bool any_counts = false;
  bool undecided = false;
  for (auto& [name, anchor] : anchors_) {
    if (!Counts(anchor)) continue;
    any_counts = true;
    bool missed = false;
    bool covers_period = false;
    for (auto& poll : anchor.polls) {
      missed = missed || (!poll.responded && poll.end > begin);
      covers_period = poll.begin >= end;
      if (covers_period) break;
    }
    if (!missed && covers_period) return true;
    undecided = undecided || !missed;
  }
  return undecided ? Tri() : Tri(!any_counts);
}

bool Anchors::Isolated() const {
  bool any_counts = false;
  for (auto& [name, anchor] : anchors_) {
    if (!Counts(anchor) || anchor.polls.empty()) continue;
    if (anchor.polls.back().responded) return false;
    any_counts = true;
  }
  return any_counts;
}

AnchorsSnapshot Anchors::Snapshot() const {
  AnchorsSnapshot snapshot;
  for (auto& [name, anchor] : anchors_) {
    if (!anchor.testable) snapshot.untestable.push_back(name);
    if (anchor.testable && !anchor.polls.empty()) snapshot.up[name] = anchor.polls.back().responded;
  }
  if (!anchors_.empty()) snapshot.isolated = Isolated();
  return snapshot;
}
