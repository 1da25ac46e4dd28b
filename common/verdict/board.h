#pragma once
#include <concepts>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/guarded.h"
#include "common/system/internal_error.h"
#include "common/verdict/evidence_queue.h"
#include "common/verdict/eye_board.h"
#include "common/verdict/judge.h"
#include "common/verdict/sampled_causes.h"

// What a board requires of its verdict. A verdict touches neither network nor clock, so that recorded evidence can be
// replayed through it.
template <class V>
concept BoardVerdict =
    std::derived_from<typename V::Evidence, Look> &&
    requires(V& verdict, const V& reader, typename V::Evidence evidence, const Now& now, const std::string& saved) {
      verdict.Step(std::move(evidence), now);
      { reader.pace() } -> std::same_as<Pace>;
      // Grows when all eyes are to poll at once.
      { reader.looks_revision() } -> std::same_as<int>;
      // Grows when the set of targets changes.
      { reader.targets_revision() } -> std::same_as<int>;
      // Grows when the result of Save() changes, or an event occurs.
      { reader.saved_revision() } -> std::same_as<int>;
      // The contents of the state file, as JSON.
      { reader.Save(now) } -> std::same_as<std::string>;
      { verdict.Restore(saved, now) } -> std::same_as<absl::Status>;
    };

// Renders a verdict as metrics, as sections of the status page, and as events for the log. An exporter's page/ folder
// provides these functions, so its verdict does not depend on them.
template <class Verdict>
struct Renderer {
  std::function<void(const Verdict&, const Now&, Samples&)> metrics;
  std::function<std::vector<Report>(const Verdict&, const Now&)> reports;
  std::function<std::vector<Story>(const Verdict&, const Now&)> events;
};

// The renderer of a verdict whose pages need only its Snapshot(), and that has one report.
template <class Verdict, class Snapshot>
Renderer<Verdict> SnapshotRenderer(void (*metrics)(const Snapshot&, Samples&), Report (*report)(const Snapshot&),
                                   std::vector<Story> (*events)(const Snapshot&)) {
  return {[=](const Verdict& verdict, const Now& now, Samples& out) { metrics(verdict.Snapshot(now), out); },
          [=](const Verdict& verdict, const Now& now) { return std::vector{report(verdict.Snapshot(now))}; },
          [=](const Verdict& verdict, const Now& now) { return events(verdict.Snapshot(now)); }};
}

// Where the eyes of a group post what they saw, and where it is judged. The verdict is a fold over
// the evidence in the order of its ends, see EvidenceQueue.
template <BoardVerdict Verdict>
class Board : public Judge, public EyeBoard<typename Verdict::Evidence> {
 public:
  using Evidence = typename Verdict::Evidence;
  Board(Verdict verdict, Renderer<Verdict> renderer)
      : renderer_(std::move(renderer)), state_(State{std::move(verdict), {}, {}, {}}) {}

  void SetHooks(Hooks hooks) override {
    state_.With([&](State& s) { s.hooks = std::make_shared<Hooks>(std::move(hooks)); });
  }

  Instant Begin(const std::string& eye, const Deadline& deadline) override {
    return Begin(eye, deadline, Clock::now());
  }
  // Now is read here, not as a default argument: a caller's end of the look, read in the same call, would be
  // later, and what ends in the future has to wait.
  void Post(Evidence evidence) override { Post(std::move(evidence), Now::Read()); }
  // `now` is an argument for the sake of replays.
  Instant Begin(const std::string& eye, const Deadline& deadline, Instant now) {
    state_.With([&](State& s) { s.queue.Expect(eye, now, deadline.at()); });
    return now;
  }
  void Post(Evidence evidence, const Now& now) {
    Apply([&](State& s) {
      s.queue.Add(std::move(evidence));
      Settle(s, now);
      if (s.hooks) s.causes.SampleIfDue(now, MetricsOf(s, now));
    }, now);
  }
  void Show(const Now& now, Samples& out) override {
    Apply([&](State& s) { Settle(s, now); }, now);
    Apply([&](State& s) { s.causes.Sample(now, MetricsOf(s, now), out); }, now);
  }
  std::vector<Report> Reports(const Now& now) override {
    Apply([&](State& s) { s.causes.SampleForPage(now, MetricsOf(s, now)); }, now);
    return state_.With([&](State& s) { return s.causes.AddTo(renderer_.reports(s.verdict, now)); });
  }
  // Adds the history of causes to `events`, for a report that another judge renders.
  std::vector<Story> WithCauses(std::vector<Story> events, const Now& now) {
    Apply([&](State& s) { s.causes.SampleForPage(now, MetricsOf(s, now)); }, now);
    return state_.With([&](State& s) { return s.causes.AddTo(std::move(events)); });
  }
  std::vector<Story> News() override {
    return state_.With([&](State& s) {
      return TakeNews(s.causes.AddTo(renderer_.events(s.verdict, Now::Read())), s.told);
    });
  }
  absl::Status Restore(const std::string& saved, const Now& now) override {
    return state_.With([&](State& s) {
      absl::Status status = s.verdict.Restore(saved, now);
      if (status.ok()) s.causes.Restore(saved, now);
      return status;
    });
  }
  Pace pace() override { return state_.With([](State& s) { return s.verdict.pace(); }); }
  // Reads or reconfigures the verdict under the board's lock.
  template <class F>
  auto With(F&& f) {
    return state_.With([&](State& s) { return f(s.verdict); });
  }

 private:
  struct State {
    Verdict verdict;
    EvidenceQueue<Evidence> queue;
    std::shared_ptr<Hooks> hooks;
    std::vector<Story> told;  // to the log
    std::optional<Now> changed = {};  // The time of the newest change that has yet to be logged and saved.
    bool publishing = false;
    SampledCauses causes = {};
  };

  SampledCauses::Render MetricsOf(const State& s, const Now& now) const {
    return [this, &s, &now](Samples& out) { renderer_.metrics(s.verdict, now, out); };
  }

  static void Settle(State& s, const Now& now) {
    s.queue.Take(now.at, [&](Evidence&& evidence) {
      // If this throws, the evidence is lost, and what it would have confirmed expires.
      Contain("evaluating a poll", [&] { s.verdict.Step(std::move(evidence), now); }).IgnoreError();
    });
  }

  // Changes the state under the lock, then sets in motion what the change asks for without it.
  template <class F>
  void Apply(F&& change, const Now& now) {
    bool poke = false, refresh = false, publish = false;
    auto hooks = state_.With([&](State& s) {
      auto before = RevisionsOf(s);
      change(s);
      auto after = RevisionsOf(s);
      poke = before.pace != after.pace || before.looks != after.looks;
      refresh = before.targets != after.targets;
      publish = before.saved != after.saved;
      if (publish) s.changed = now;
      return s.hooks;
    });
    if (!hooks) return;
    if (poke) hooks->poke();
    if (refresh) hooks->refresh();
    if (publish) Publish(*hooks);
  }
  // Logs and saves the changes. That takes the lock for a time that grows with the services, and a failed machine changes
  // hundreds of them. So one thread does it for all changes that come meanwhile, and the others go on.
  void Publish(const Hooks& hooks) {
    if (state_.With([](State& s) { return std::exchange(s.publishing, true); })) return;
    auto take_change = [](State& s) {
      s.publishing = s.changed.has_value();
      return std::exchange(s.changed, std::nullopt);
    };
    while (const std::optional<Now> now = state_.With(take_change))
      Contain("saving the state", [&] {
        hooks.tell();
        hooks.save(state_.With([&](State& s) { return s.causes.AddToStateFile(s.verdict.Save(*now)); }));
      }).IgnoreError();
  }

  struct Revisions {
    Pace pace;
    int looks, targets, saved;
  };
  static Revisions RevisionsOf(const State& s) {
    const Verdict& v = s.verdict;
    return {v.pace(), v.looks_revision(), v.targets_revision(), v.saved_revision() + s.causes.revision()};
  }

  const Renderer<Verdict> renderer_;
  Guarded<State> state_;
};
