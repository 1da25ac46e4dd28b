// A small exporter for the tests of Main(): its targets do what its configuration says.
#include <poll.h>

#include <memory>
#include <stdexcept>
#include <utility>

#include "common/app/app.h"
#include "common/app/configuration.h"
#include "common/guarded.h"
#include "common/log.h"
#include "common/scrape/probe_page.h"

using namespace std::chrono_literals;

namespace {

const Metric kValue("test_exporter_value", Type::kGauge, "Lines of a target.", "line");
const Metric kLooks("test_exporter_looks_before", Type::kGauge,
                    "Looks that earlier processes saw.");
const Metric kLoads("test_exporter_loads", Type::kGauge, "How often the judge was handed on.");

// Counts looks and keeps the count as its facts; at the first look it discovers a target.
class Counter : public Judge {
 public:
  void SetHooks(Hooks hooks) override { hooks_ = std::move(hooks); }
  void Show(const Now&, Samples& out) override {
    State now = state_.With([](State& s) { return s; });
    out.Add(kLooks, now.before);
    out.Add(kLoads, now.loads);
  }
  std::vector<Report> Reports(const Now&) override {
    if (reports_throw) throw std::out_of_range("in reports");
    return {{{grade, "It works", "", {}, ""}, {}, {}, {}, Stories()}};
  }
  std::vector<Story> News() override {
    const bool news = state_.With([](State& s) { return s.looks > 0 && !std::exchange(s.told, true); });
    return news ? Stories() : std::vector<Story>();
  }
  absl::Status Restore(const std::string& facts, const Now&) override {
    if (facts.find_first_not_of("0123456789") != facts.npos || facts.empty())
      return absl::InvalidArgumentError("not a number");
    state_.With([&](State& s) { s.before = std::stod(facts); });
    return absl::OkStatus();
  }

  void Loaded() {
    state_.With([](State& s) { ++s.loads; });
  }
  void Looked() {
    int looks = state_.With([&](State& s) {
      ++s.looks;
      hooks_.save(std::to_string(static_cast<int>(s.before) + s.looks));
      return s.looks;
    });
    if (looks == 1) hooks_.refresh();
    if (looks == 1) hooks_.tell();
  }
  Grade grade = Grade::kGood;  // set before anybody reads it
  bool reports_throw = false;  // Likewise.
  bool discovered() {
    return state_.With([](State& s) { return s.looks > 0; });
  }

 private:
  struct State {
    double before = 0, loads = 0;
    int looks = 0;
    bool told = false;
  };
  static std::vector<Story> Stories() { return {{1'000'000'000, "a <b>story</b>", "PostgresNoLeader"}}; }

  Hooks hooks_;
  Guarded<State> state_;
};

struct Plan {
  Duration delay;
  int lines;
  Duration leave, look;
  bool refused = false, idle = false;
  int timeouts = 0;  // So many of the first polls time out.
};

class Eye : public Collector {
 public:
  Eye(std::shared_ptr<Counter> counter, Plan plan) : counter_(std::move(counter)), plan_(plan) {}
  absl::Status Collect(const Deadline& deadline, Samples& out) override {
    deadline.AtMost(plan_.delay).Sleep();
    for (int i = 0; i < plan_.lines; ++i) out.Add(kValue, {std::to_string(i)}, i);
    return deadline.Over() ? absl::DeadlineExceededError("no response in time") : absl::OkStatus();
  }
  Next Look(const Deadline& deadline) override {
    counter_->Looked();
    deadline.AtMost(plan_.look).Sleep();
    if (plan_.refused) return {absl::PermissionDeniedError("wrong password")};
    if (plan_.timeouts-- > 0) return {absl::DeadlineExceededError("no response"), Clock::now() + 200ms};
    Next next;
    next.tried = !plan_.idle;
    return next;
  }
  void Leave(const Deadline& deadline) override {
    deadline.AtMost(plan_.leave).Sleep();
    if (plan_.leave > 0s && !deadline.Over()) Log(Level::kInfo, "left");
  }

 private:
  std::shared_ptr<Counter> counter_;
  Plan plan_;
};

class CountingProber : public Prober {
 public:
  CountingProber(const std::shared_ptr<Counter>&, int lines, Duration delay) : lines_(lines), delay_(delay) {}
  absl::Status Probe(const Deadline& deadline, ProbePage& out) override {
    deadline.AtMost(delay_).Sleep();
    out.Add({"usual_up", ProbeType::kGauge, "Whether it responded."}, !deadline.Over());
    out.Add({"usual_probes", ProbeType::kCounter, "Calls of this prober."}, ++probes_);
    for (int i = 0; i < lines_; ++i) out.Add({"usual_line", ProbeType::kUntyped, "A line."}, {{"n", std::to_string(i)}}, i);
    return deadline.Over() ? absl::DeadlineExceededError("no response\nin time") : absl::OkStatus();
  }

 private:
  const int lines_;
  const Duration delay_;
  int probes_ = 0;
};

std::vector<ProbeTarget> MakeProbes(const std::vector<std::string>& names, const std::shared_ptr<Counter>& counter, Plan plan) {
  std::vector<ProbeTarget> probes;
  for (auto& name : names) {
    probes.push_back({name, {{"group", "the/group"}, {"target_site", ""}}});
    probes.back().Make<CountingProber>(counter, plan.lines, plan.delay);
  }
  return probes;
}

Target MakeTarget(const std::string& name, const std::shared_ptr<Counter>& counter, Plan plan) {
  Target target;
  target.name = name;
  target.kind = "test";
  target.labels = TargetLabels{{"target", name}};
  target.made_from = MadeFrom(std::tuple(plan.lines, plan.delay));
  target.look_deadline = std::max(target.look_deadline, plan.look);
  target.collector = std::make_unique<Eye>(counter, plan);
  return target;
}

absl::StatusOr<std::vector<Group>> Load(Fields& config, const std::vector<Group>& running) {
  auto names = config.Strings("targets");
  bool discover = config.Bool("discover", false);
  Plan plan{config.Time("delay", 0s, 0s, 1h), config.Integer("lines", 1, 0, 5000),
            config.Time("leave", 0s, 0s, 1h), config.Time("look", 0s, 0s, 1h), config.Bool("refused", false), config.Bool("idle", false)};
  plan.timeouts = config.Integer("timeouts", 0, 0, 1000);
  const bool down = config.Bool("down", false);
  const std::string bug = config.String("bug");
  if (auto status = config.Finish(); !status.ok()) return status;
  if (bug == "load") throw std::out_of_range("in load");
  auto counter = std::make_shared<Counter>();
  if (!running.empty()) counter = std::static_pointer_cast<Counter>(running[0].judge);
  counter->grade = down ? Grade::kDown : Grade::kGood;
  if (bug == "reports") counter->reports_throw = true;
  counter->Loaded();
  return std::vector<Group>{{"the/group", counter, [=] {
                               std::vector<Target> targets;
                               for (auto& name : names)
                                 targets.push_back(MakeTarget(name, counter, plan));
                               if (discover && counter->discovered())
                                 targets.push_back(MakeTarget("discovered", counter, plan));
                               return targets;
                             }, [=] {
                               auto known = names;
                               if (discover && counter->discovered()) known.push_back("discovered");
                               return MakeProbes(known, counter, plan);
                             }, nullptr, nullptr, names}};
}

}  // namespace

int main(int argc, char** argv) {
  return Main({"test-exporter", "Exports what its tests want.", 0, Load,
               {{"TEST_TARGETS", "their names"}, {"TEST_LINES", "how many"}},
               [] { return MapOf({GivenList("targets", "TEST_TARGETS"), Given("lines", "TEST_LINES", "2")}); }},
              argc, argv);
}
