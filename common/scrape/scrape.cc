#include "common/scrape/scrape.h"

#include <algorithm>
#include <atomic>
#include <deque>
#include <limits>
#include <map>
#include <set>

#include "common/endpoint/fingerprint.h"
#include "common/endpoint/machines.h"
#include "common/guarded.h"
#include "common/log.h"
#include "common/scrape/worker.h"
#include "common/system/internal_error.h"
#include "common/text/quantity.h"
#include "common/forecast/next_failure.h"

absl::Status Collector::Collect(const Deadline&, Samples&) { return absl::OkStatus(); }
Next Collector::Look(const Deadline&) {
  return {.status = absl::UnimplementedError("never looks")};
}

void Collector::Leave(const Deadline&) {}

using Workers = std::map<std::string, std::shared_ptr<Worker>>;

struct Scraper::State {
  struct JudgedGroup {
    std::string name;
    std::shared_ptr<Judge> judge;
    int max_samples;
    std::function<std::vector<Unmatched>()> unmatched;
  };
  struct Dropped {
    std::map<std::string, double> totals;  // By the name of the group.
    std::vector<std::string> overflows;
  };
  struct Set {
    Workers workers;
    std::vector<JudgedGroup> judges;
    std::shared_ptr<Round> round;
    std::vector<std::shared_ptr<Worker>> members;  // of the round, by slot
  };
  Guarded<Set> set;
  Guarded<Dropped> dropped;
  std::vector<std::shared_ptr<Worker>> leaving;  // touched by Set() alone
  std::function<void(Samples&)> self;
  std::atomic<int> rounds = 0, shared = 0;
};

namespace {

// The limit for the verdict of one group grows with its targets, so that it lies above what any valid configuration
// needs. A check has up to 62 samples besides its dependencies, and 100 masters of a Sentinel have 7,500.
constexpr int kVerdictSamples = 50'000;
constexpr int kVerdictSamplesPerTarget = 1'000;

std::string Overflow(const std::string& source, const Samples& samples) {
  return "The last scrape lacks " + Quantity(samples.dropped(), "sample", "samples") + " of " + source +
         ", which exceeded the limit. The ha_* series are complete.";
}

const Metric kShared(
    "sentinel_exporter_scrapes_shared_total", Type::kCounter,
    "Scrapes that arrived while another one was running, and shared its results.");

const Metric kLocalServersUp(
    "sentinel_exporter_local_servers_up", Type::kGauge,
    "How many servers of this PostgreSQL cluster or Redis deployment respond, if all are on the exporter's own machine "
    "or in its containers. Absent otherwise.",
    "scope");

bool IsLoopbackOrSocket(const std::string& host) {
  return NormalHost(host) == "localhost" || IsLoopbackIp(host) || host.empty() || host.starts_with('/');
}

// A Service of Kubernetes is the same for every pod, and a declared machine may only look like a container.
bool IsOnOwnMachine(const std::string& host) {
  if (IsLoopbackOrSocket(host)) return true;
  if (!IsLocalHost(host) || NormalHost(host).ends_with(".cluster.local")) return false;
  return !FindMachine(host) || MachineOf(host) == MachineOf("localhost");
}

// No broken path explains why a local server is dead while another exporter finds its namesake up.
void ShowLocalServers(const std::vector<std::shared_ptr<Worker>>& workers, Samples& out) {
  std::map<std::string, int> responding_by_group;
  std::set<std::string> groups_with_remote_server;
  for (const auto& worker : workers) {
    if (!worker->target.host) continue;
    if (!IsOnOwnMachine(*worker->target.host)) groups_with_remote_server.insert(worker->group);
    const TargetState state = worker->state();
    // A container that only rejects this exporter may well be the one that serves the other.
    const bool rejects = worker->denied() && !IsLoopbackOrSocket(*worker->target.host);
    responding_by_group[worker->group] += state.known && (state.ok || rejects);
  }
  for (const auto& [group, responding] : responding_by_group)
    if (!groups_with_remote_server.contains(group)) out.Add(kLocalServersUp, {group}, responding);
}

// The worker of this kind and name that is to go, or goes already; null if there is none.
std::shared_ptr<Worker> Predecessor(const Workers& old,
                                    const std::vector<std::shared_ptr<Worker>>& leaving,
                                    const Target& t) {
  auto same = [&](const Worker& w) { return w.target.kind == t.kind && w.target.name == t.name; };
  for (auto& [key, worker] : old)
    if (same(*worker)) return worker;
  for (auto worker = leaving.rbegin(); worker != leaving.rend(); ++worker)
    if (same(**worker)) return *worker;
  return nullptr;
}

std::vector<Report> ReportsOrUnknown(const std::string& group, Judge& judge, const Now& now) {
  std::vector<Report> reports;
  const absl::Status bug = Contain("rendering the status page", [&] { reports = judge.Reports(now); });
  if (bug.ok()) return reports;
  Report report;
  report.now.title = "The state of " + group + " is unknown";
  report.now.rows = {{"Why", std::string(bug.message())}, {"Do now", "Check the service directly, and report this bug."}};
  report.next = CardFor(Survival::kUnknown);
  report.name = group;
  report.all = "services";
  return {report};
}

std::string Key(const std::string& group, const Target& t) {
  return group + '\0' + t.kind + '\0' + t.name;
}

}  // namespace

bool SameTarget(const Target& a, const Target& b) {
  return a.labels == b.labels && a.collects == b.collects && a.look_deadline == b.look_deadline &&
         a.host == b.host && a.made_from == b.made_from;
}

Scraper::Scraper(std::function<void(Samples&)> self) : state_(std::make_unique<State>()) {
  state_->self = std::move(self);
}

Scraper::~Scraper() {
  auto workers = state_->set.With([](State::Set& s) { return std::move(s.workers); });
  for (auto& [key, worker] : workers) worker->Stop();  // all at once, then join one by one
}

void Scraper::Set(const std::vector<Group>& groups) {
  auto old = state_->set.With([](State::Set& s) { return s.workers; });
  Workers workers;
  std::vector<State::JudgedGroup> judges;
  std::set<std::pair<std::string, std::string>> names;
  for (const Group& group : groups) {
    std::vector<Target> targets = group.targets();
    const int max_samples = kVerdictSamples + kVerdictSamplesPerTarget * static_cast<int>(targets.size());
    if (group.judge) judges.push_back({group.name, group.judge, max_samples, group.unmatched});
    for (Target& target : targets) {
      if (!names.emplace(target.kind, target.name).second) {
        Log(Level::kError, "two targets have the same name: ignoring the second",
            {{"collector", target.kind}, {"target", target.name}, {"group", group.name}});
        continue;
      }
      std::string key = Key(group.name, target);
      auto kept = old.find(key);
      // One that has ended had no thread to begin with.
      bool alive = kept != old.end() && !kept->second->ended() && SameTarget(kept->second->target, target);
      auto before = alive ? nullptr : Predecessor(old, state_->leaving, target);
      workers[key] = alive ? kept->second
                           : std::make_shared<Worker>(std::move(target), group.name, before);
    }
  }
  state_->set.With([&](State::Set& s) {
    s.workers = workers;
    s.judges = std::move(judges);
    s.round = nullptr;
  });
  for (auto& [key, worker] : old) {
    if (auto now = workers.find(key); now != workers.end() && now->second == worker) continue;
    worker->Stop();
    state_->leaving.push_back(worker);
  }
  std::erase_if(state_->leaving, [](auto& worker) { return worker->ended(); });
}

bool Scraper::Leave(const Deadline& deadline) {
  auto workers = state_->set.With([](State::Set& s) { return s.workers; });
  for (auto& [key, worker] : workers) worker->Stop();
  bool all = true;
  for (auto& [key, worker] : workers) all &= worker->AwaitEnd(deadline);
  for (auto& worker : state_->leaving) all &= worker->AwaitEnd(deadline);
  return all;
}

std::string Scraper::Scrape(const Deadline& deadline, Format format) {
  bool mine = false;
  auto [round, members, judges] = state_->set.With([&](State::Set& s) {
    mine = !s.round || !s.round->Joinable();
    if (mine) {
      s.members.clear();
      for (auto& [key, worker] : s.workers) s.members.push_back(worker);
      s.round = std::make_shared<Round>(s.members.size(), deadline);
    }
    s.round->Join();
    return std::tuple(s.round, s.members, s.judges);
  });
  ++(mine ? state_->rounds : state_->shared);
  if (mine) {
    for (std::size_t i = 0; i < members.size(); ++i) members[i]->Offer(round, i);
    round->Start();
  }
  auto slots = round->Await(deadline);

  Samples self({}, std::numeric_limits<int>::max());
  for (std::size_t i = 0; i < members.size(); ++i) members[i]->Report(self, slots[i]);
  self.Add(kShared, state_->shared);
  ShowLocalServers(members, self);
  if (state_->self) state_->self(self);
  std::vector<const Samples*> parts;
  std::vector<std::string> overflows;
  for (std::size_t i = 0; i < slots.size(); ++i) {
    const Samples* samples = slots[i].samples.get();
    if (samples == nullptr) continue;
    parts.push_back(samples);
    if (samples->dropped() > 0) overflows.push_back(Overflow(members[i]->target.name, *samples));
  }
  std::deque<Samples> verdicts;
  std::map<std::string, double> dropped_now;
  for (auto& group : judges) {
    Samples& verdict = verdicts.emplace_back(TargetLabels(), group.max_samples);
    // The samples before an exception are true, and those after it are absent, which means unknown.
    Contain("rendering metrics", [&] { group.judge->Show(Now::Read(), verdict); }).IgnoreError();
    parts.push_back(&verdict);
    dropped_now[group.name] = verdict.dropped();
    if (verdict.dropped() > 0) overflows.push_back(Overflow(group.name, verdict));
  }
  const bool is_new_overflow = state_->dropped.With([&](State::Dropped& dropped) {
    for (auto& [group, count] : dropped_now) {
      count += dropped.totals[group];
      if (count > 0) ExportDroppedSamples("verdict", group, count, self);
    }
    dropped.totals = std::move(dropped_now);
    return std::exchange(dropped.overflows, overflows).empty() && !overflows.empty();
  });
  if (is_new_overflow) Log(Level::kWarn, "too many samples: dropping the rest", {{"error", overflows.front()}});
  parts.push_back(&self);
  return RenderPage(parts, format);
}

void Scraper::Poke(const std::string& group) {
  auto workers = state_->set.With([](State::Set& s) { return s.workers; });
  for (auto& [key, worker] : workers)
    if (worker->group == group) worker->Poke();
}

std::vector<TargetState> Scraper::States() const {
  auto workers = state_->set.With([](State::Set& s) { return s.workers; });
  std::vector<TargetState> states;
  for (auto& [key, worker] : workers) states.push_back(worker->state());
  return states;
}

std::vector<std::string> Scraper::Overflows() const {
  return state_->dropped.With([](State::Dropped& dropped) { return dropped.overflows; });
}

std::vector<Report> Scraper::Reports(const Now& now) const {
  auto judges = state_->set.With([](State::Set& s) { return s.judges; });
  std::vector<Report> all;
  for (auto& group : judges)
    for (auto& report : ReportsOrUnknown(group.name, *group.judge, now)) {
      NameExceptions(report);
      all.push_back(std::move(report));
    }
  return all;
}

std::vector<Unmatched> Scraper::UnmatchedSites() const {
  std::vector<Unmatched> all;
  for (auto& group : state_->set.With([](State::Set& s) { return s.judges; }))
    if (group.unmatched)
      Contain("matching sites", [&] { std::ranges::move(group.unmatched(), std::back_inserter(all)); }).IgnoreError();
  return all;
}

bool Scraper::ready() const {
  auto workers = state_->set.With([](State::Set& s) { return s.workers; });
  return std::all_of(workers.begin(), workers.end(), [](auto& w) { return w.second->ready(); });
}

int Scraper::rounds() const { return state_->rounds; }
int Scraper::shared() const { return state_->shared; }
