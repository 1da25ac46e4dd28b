#pragma once
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/scrape/scrape.h"
#include "common/text/strings.h"

// What an exporter's groups.cc needs to turn its configuration into boards, targets and groups.

// What all targets of one eye have in common. Target explains the fields.
struct TargetKind {
  std::string_view label;
  std::string_view what = {};
  bool collects = false;
  bool shares_threads = false;
};

// Appends a target that still needs its eye: AddTarget(targets, kEtcd, name, deadline).Make<EtcdEye>(board, url).
inline Target& AddTarget(std::vector<Target>& targets, const TargetKind& kind, std::string name, Duration look_deadline,
                         TargetLabels labels = {}) {
  Target& target = targets.emplace_back();
  target.name = std::move(name);
  target.kind = kind.label;
  target.what = kind.what;
  target.labels = std::move(labels);
  target.collects = kind.collects;
  target.shares_threads = kind.shares_threads;
  target.look_deadline = look_deadline;
  return target;
}

// Returns a line of Group::summary, such as "cluster shop: Patroni at db1:8008, db2:8008; etcd at db3:2379". A kind
// without values is left out.
inline std::string SummaryLine(const std::string& service,
                               const std::vector<std::pair<std::string, std::vector<std::string>>>& values_by_kind) {
  std::vector<std::string> phrases;
  for (const auto& [kind, values] : values_by_kind)
    if (!values.empty()) phrases.push_back(kind + " " + Join(values, ", "));
  return service + (phrases.empty() ? "" : ": ") + Join(phrases, "; ");
}

// Returns `text_of(item)` for each item.
template <class Items, class TextOf>
std::vector<std::string> TextsOf(const Items& items, TextOf text_of) {
  std::vector<std::string> texts;
  texts.reserve(items.size());
  for (const auto& item : items) texts.push_back(std::invoke(text_of, item));
  return texts;
}

// Returns the board of the group `name`. After a reload that is the running board with the new options, so that it
// keeps what it knows. Otherwise it is `make_board(options)`.
template <class Options, class MakeBoard>
auto BoardFor(const std::vector<Group>& running, const std::string& name, const Options& options,
              MakeBoard make_board) {
  using BoardType = typename decltype(make_board(options))::element_type;
  for (const Group& group : running) {
    const auto board = group.name == name ? std::dynamic_pointer_cast<BoardType>(group.judge) : nullptr;
    if (!board) continue;
    board->With([&](auto& verdict) { verdict.Configure(options); });
    return board;
  }
  return make_board(options);
}

// Returns a group whose targets are `targets_of(board, arguments...)`, and whose probers are `probes_of(...)` likewise.
// Its gaps in coverage are `gaps_of(verdict, arguments...)`, which runs under the board's lock.
template <class BoardType, class TargetsOf, class ProbesOf, class GapsOf, class... Arguments>
Group GroupOf(std::string name, std::shared_ptr<BoardType> board, TargetsOf targets_of, ProbesOf probes_of,
              GapsOf gaps_of, Arguments... arguments) {
  const auto gaps_of_verdict = [=](const auto& verdict) { return gaps_of(verdict, arguments...); };
  return {.name = std::move(name),
          .judge = board,
          .targets = [=] { return targets_of(board, arguments...); },
          .probes = [=] { return probes_of(board, arguments...); },
          .gaps = [=] { return board->With(gaps_of_verdict); }};
}
