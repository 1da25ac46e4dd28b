#include "common/verdict/sampled_causes.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "common/system/internal_error.h"
#include "common/system/state_files.h"
#include "common/system/threads.h"
#include "common/verdict/cause_history.h"

namespace {

constexpr Duration kShortestSampleInterval = std::chrono::seconds(2);
// A healthy service should cost next to nothing, and hardly any cause pages sooner.
constexpr Duration kHealthySampleInterval = std::chrono::seconds(6);
constexpr Duration kLongestSampleInterval = std::chrono::seconds(60);
constexpr int kSampleIntervalPerCpuTime = 500;
constexpr int kPageSamplesPerInterval = 8;

// The first report also gets the causes of a service that is gone, or of a group whose services were not known yet.
void AddCausesWithoutReport(const CauseHistory& history, std::vector<Report>& reports) {
  std::set<std::pair<double, std::string>> reported;
  for (const Report& report : reports)
    for (const Story& story : history.AddTo({}, report.name)) reported.emplace(story.unix_seconds, story.text);
  std::vector<Story>& events = reports.at(0).events;
  for (Story& story : history.AddTo({}))
    if (!reported.contains({story.unix_seconds, story.text})) events.push_back(std::move(story));
  events = NewestFirst(std::move(events));
}

}  // namespace

SampledCauses::SampledCauses() : history_(std::make_unique<CauseHistory>()) {}
SampledCauses::SampledCauses(SampledCauses&&) noexcept = default;
SampledCauses::~SampledCauses() = default;

void SampledCauses::Sample(const Now& now, const Render& render, Samples& out) {
  sampled_ = now.at;
  const Duration cpu_time_before = ThreadCpuTime();
  PresentCauses present;
  out.present_causes = &present;
  const absl::Cleanup detach = [&out] { out.present_causes = nullptr; };
  render(out);
  const Duration shortest = present.causes.empty() ? kHealthySampleInterval : kShortestSampleInterval;
  history_->Observe(std::move(present), now);
  interval_ =
      std::clamp(kSampleIntervalPerCpuTime * (ThreadCpuTime() - cpu_time_before), shortest, kLongestSampleInterval);
}

void SampledCauses::SampleIfDue(const Now& now, const Render& render) { SampleIfOlderThan(interval_, now, render); }

void SampledCauses::SampleForPage(const Now& now, const Render& render) {
  SampleIfOlderThan(interval_ / kPageSamplesPerInterval, now, render);
}

void SampledCauses::SampleIfOlderThan(Duration age, const Now& now, const Render& render) {
  if (sampled_ && now.at - *sampled_ < age) return;
  Samples discarded({}, 0);
  if (!Contain("listing causes", [&] { Sample(now, render, discarded); }).ok()) interval_ = kLongestSampleInterval;
}

std::vector<Report> SampledCauses::AddTo(std::vector<Report> reports) const {
  for (Report& report : reports) {
    const auto scope = reports.size() > 1 ? std::optional(report.name) : std::nullopt;
    report.events = history_->AddTo(std::move(report.events), scope);
  }
  if (reports.size() > 1) AddCausesWithoutReport(*history_, reports);
  return reports;
}

std::vector<Story> SampledCauses::AddTo(std::vector<Story> events) const { return history_->AddTo(std::move(events)); }

std::string SampledCauses::AddToStateFile(std::string file) const { return history_->AddToStateFile(std::move(file)); }

int SampledCauses::revision() const { return history_->revision(); }

void SampledCauses::Restore(const std::string& state_file, const Now& now) {
  if (const auto json = ParseState(state_file); json.ok()) history_->Restore(json->view(), now);
}
