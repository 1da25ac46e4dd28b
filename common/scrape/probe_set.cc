#include "common/scrape/probe_set.h"

#include <cstdint>

#include "common/log.h"
#include "common/system/internal_error.h"
#include "common/text/json_writer.h"

// Runs the probes of one target, one at a time.
class ProbeSet::Runner {
 public:
  explicit Runner(ProbeTarget target) : target_(std::move(target)) {}

  const MadeFrom& made_from() const { return target_.made_from; }

  absl::StatusOr<SharedPage> Run(const Deadline& deadline) {
    const auto [was_running, finished_before] = progress_.With([](Progress& p) {
      p.waiting += p.running ? 1 : 0;
      return std::pair(std::exchange(p.running, true), p.finished);
    });
    if (was_running) return AwaitPageAfter(finished_before, deadline);
    const SharedPage page = ProbeOnce(deadline);
    progress_.Change([&](Progress& p) {
      p = {.finished = p.finished + 1, .waiting = p.waiting, .last_page = p.waiting > 0 ? page : nullptr};
    });
    return page;
  }

 private:
  struct Progress {
    bool running = false;
    std::uint64_t finished = 0;
    int waiting = 0;                 // Requests that will share the page of the running probe.
    SharedPage last_page = nullptr;  // Only while some do, because the pages of many targets would add up.
  };
  static constexpr double kLogIntervalSeconds = 60;

  absl::StatusOr<SharedPage> AwaitPageAfter(std::uint64_t finished_before, const Deadline& deadline) {
    const auto has_page = [&](const Progress& p) { return p.finished > finished_before; };
    return progress_.Await(deadline.at(), has_page, [&](Progress& p) -> absl::StatusOr<SharedPage> {
      const SharedPage page = --p.waiting > 0 ? p.last_page : std::exchange(p.last_page, nullptr);
      if (has_page(p)) return page;
      return absl::DeadlineExceededError("an earlier probe of this target is still running");
    });
  }

  SharedPage ProbeOnce(const Deadline& deadline) {
    ProbePage page;
    absl::Status status;
    const absl::Status bug = Contain("probing", [&] { status = target_.prober->Probe(deadline, page); });
    status.Update(bug);
    if (page.truncated()) status.Update(DoesNotFit("the rest"));
    LogChange(status);
    page.Finish(status.ok() ? "" : "error: " + JsonQuote(std::string(status.message())));
    return std::make_shared<const ProbePage>(std::move(page));
  }

  // Logs each kind of failure once, and the recovery. Messages are not compared, because they may contain durations.
  void LogChange(const absl::Status& status) {
    if (status.code() == logged_code_) return;
    if (status.ok())
      Log(Level::kInfo, "probe succeeds again", {{"target", target_.name}});
    else if (OncePer(kLogIntervalSeconds, last_warning_seconds_))
      Log(Level::kWarn, "probe failed", {{"target", target_.name}, {"error", std::string(status.message())}});
    else
      return;
    logged_code_ = status.code();
  }

  Guarded<Progress> progress_;
  // Only the thread that has set `running` calls the prober and uses the fields below it.
  const ProbeTarget target_;
  absl::StatusCode logged_code_ = absl::StatusCode::kOk;
  double last_warning_seconds_ = 0;
};

void ProbeSet::Set(const std::vector<Group>& groups) {
  // This copy also ensures that no prober is destroyed under the lock.
  const Entries before = entries_.With([](Entries& entries) { return entries; });
  Entries after;
  std::shared_ptr<const ProbeIndex> index;
  for (const Group& group : groups) {
    if (!group.probes) continue;
    for (ProbeTarget& target : group.probes()) {
      if (after.contains(target.name)) {
        Log(Level::kError, "two probe targets have the same name: ignoring the second",
            {{"target", target.name}, {"group", group.name}});
        continue;
      }
      if (const auto* prober = dynamic_cast<const IndexedProber*>(target.prober.get())) index = prober->index();
      const auto old = before.find(target.name);
      const bool unchanged = old != before.end() && old->second.runner->made_from() == target.made_from;
      Entry& entry = after[target.name];
      entry.labels = target.labels;
      entry.runner = unchanged ? old->second.runner : std::make_shared<Runner>(std::move(target));
    }
  }
  entries_.With([&](Entries& entries) { entries = std::move(after); });
  index_.With([&](auto& current) { current = std::move(index); });
}

absl::StatusOr<std::string> ProbeSet::NameOf(const ProbeRequest& request) const {
  const auto index = index_.With([](auto& current) { return current; });
  const bool is_name = request.module.empty() && request.hostname.empty() &&
                       entries_.With([&](Entries& entries) { return entries.contains(request.target); });
  if (!index || request.is_by_name || (is_name && !index->IsAmbiguous(request.target))) return request.target;
  return index->Find(request);
}

absl::StatusOr<ProbeSet::SharedPage> ProbeSet::Probe(const std::string& name, const Deadline& deadline) {
  const auto runner = entries_.With([&](Entries& entries) {
    const auto entry = entries.find(name);
    return entry == entries.end() ? nullptr : entry->second.runner;
  });
  // The name is not repeated, because a job of another exporter may send a URL with a password.
  if (!runner) return absl::NotFoundError("unknown target: /discovery lists the targets");
  return runner->Run(deadline);
}

std::optional<std::string> ProbeSet::DiscoveryJson(const std::string& address, bool tls) const {
  const auto index = index_.With([](auto& current) { return current; });
  JsonArray groups;
  for (auto& [name, entry] : entries_.With([](Entries& entries) { return entries; })) {
    if (name.starts_with(kUsualPortOnly)) continue;
    JsonObject labels = {{"__metrics_path__", "/probe"}, {"__param_target", name}, {"instance", name}};
    if (index && index->IsAmbiguous(name)) labels.emplace_back("__param_by", "name");
    if (tls) labels.emplace_back("__scheme__", "https");
    for (auto& [label, value] : entry.labels)
      if (!value.empty()) labels.emplace_back(label, value);
    groups.push_back(JsonObject{{"targets", JsonArray(1, JsonValue(address))}, {"labels", labels}});
  }
  if (groups.empty()) return std::nullopt;
  return JsonValue(groups).text() + "\n";
}
