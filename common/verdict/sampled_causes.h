#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/deadline.h"
#include "common/metric.h"
#include "common/verdict/report.h"

class CauseHistory;

// Feeds the history of a board from the metrics of its verdict. It renders them itself between scrapes, as often as a
// small share of one core allows.
class SampledCauses {
 public:
  using Render = std::function<void(Samples&)>;

  SampledCauses();
  SampledCauses(SampledCauses&&) noexcept;
  ~SampledCauses();

  // For a scrape, whose samples are added to `out`.
  void Sample(const Now& now, const Render& render, Samples& out);
  void SampleIfDue(const Now& now, const Render& render);
  // A cause that a page shows must be in its history, so this is due sooner.
  void SampleForPage(const Now& now, const Render& render);

  // Each of several reports gets the causes of the scope that has its name.
  std::vector<Report> AddTo(std::vector<Report> reports) const;
  // See CauseHistory.
  std::vector<Story> AddTo(std::vector<Story> events) const;
  std::string AddToStateFile(std::string file) const;
  void Restore(const std::string& state_file, const Now& now);
  int revision() const;

 private:
  void SampleIfOlderThan(Duration age, const Now& now, const Render& render);

  std::unique_ptr<CauseHistory> history_;  // Nearly every file includes this header, and few need that one.
  std::optional<Instant> sampled_;
  Duration interval_ = {};
};
