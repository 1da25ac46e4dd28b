#include "exporters/site-probe/verdict/downtimes.h"

#include <algorithm>
#include <tuple>

#include "common/system/state_files.h"

namespace {

constexpr std::size_t kMaxSavedBytes = kMaxStateBytes / 2;
constexpr std::size_t kBytesPerSavedOutage = 80;
constexpr std::size_t kFewestSavedOutages = 12;

auto SeverityOf(const Downtime& downtime) {
  return std::tuple(downtime.frequency, downtime.outages, downtime.ratio.value_or(-1));
}

}  // namespace

void Downtimes::Configure(Duration interval, Duration patience, Duration spacing) {
  interval_ = interval;
  patience_ = patience;
  spacing_ = spacing;
  for (auto& [name, entry] : entries_) entry.window.Configure(interval, patience);
}

void Downtimes::Add(const std::string& name, Instant begin, Instant end, double failed_ratio) {
  if (!Has(name)) {
    // Reloads bring new names, so those without a recent result must not pile up.
    std::erase_if(entries_, [&](auto& item) { return !item.second.window.At(end).ratio; });
    entries_[name].window.Configure(interval_, patience_);
  }
  Entry& entry = entries_.at(name);
  if (begin < entry.next_counted) return;
  entry.next_counted = begin + spacing_;
  const int revision = entry.window.revision();
  entry.window.Add(begin, end, failed_ratio);
  if (entry.window.revision() != revision) ++revision_;
}

Downtime Downtimes::Of(const std::string& name, Instant now) const {
  return Has(name) ? entries_.at(name).window.At(now) : Downtime();
}

std::pair<std::string, Downtime> Downtimes::Worst(Instant now) const {
  std::pair<std::string, Downtime> worst;
  for (auto& [name, entry] : entries_) {
    const Downtime downtime = entry.window.At(now);
    if (SeverityOf(downtime) > SeverityOf(worst.second)) worst = {name, downtime};
  }
  return worst;
}

JsonValue Downtimes::Save(Instant now, std::size_t most) const {
  JsonArray parts;
  for (auto& [name, entry] : entries_)
    parts.push_back(JsonObject{{"name", name}, {"downtime", entry.window.Save(now, most)}});
  return parts;
}

void Downtimes::Restore(JsonView saved, Instant saved_at) {
  for (JsonView part : saved.Items()) {
    DowntimeWindow& window = entries_[std::string(part["name"].String().value_or(""))].window;
    window.Configure(interval_, patience_);
    window.Restore(part["downtime"], saved_at);
  }
}

JsonValue SaveDowntimes(const std::vector<std::pair<std::string, const Downtimes*>>& by_scope, Instant now) {
  struct Failed {
    const std::string* scope;
    const Downtimes* downtimes;
    Downtime worst;
  };
  std::vector<Failed> failed;
  for (auto& [scope, downtimes] : by_scope) {
    const Downtime worst = downtimes->Worst(now).second;
    if (worst.since_failure_seconds) failed.push_back({&scope, downtimes, worst});
  }
  std::ranges::stable_sort(failed, std::greater(), [](const Failed& each) { return SeverityOf(each.worst); });

  // A blip that hits all checks must not take the space of the few that have a fault.
  const auto is_faulty = [](const Failed& each) { return each.worst.frequency != Frequency::kRare; };
  const auto faulty = static_cast<std::size_t>(std::ranges::count_if(failed, is_faulty));
  const std::size_t most = std::max(kFewestSavedOutages, kMaxSavedBytes / kBytesPerSavedOutage / (faulty + 1));
  JsonArray list;
  std::size_t bytes = 0;
  for (const Failed& each : failed) {
    JsonValue saved = JsonObject{{"scope", *each.scope}, {"parts", each.downtimes->Save(now, most)}};
    bytes += saved.text().size();
    if (bytes > kMaxSavedBytes) break;
    list.push_back(std::move(saved));
  }
  return list;
}
