#pragma once
#include <deque>
#include <optional>
#include <string>
#include <string_view>

#include "common/deadline.h"
#include "common/json.h"
#include "common/metric.h"
#include "common/text/json_writer.h"
#include "common/verdict/cause.h"
#include "common/verdict/outage.h"

// What is often down is down. This rule judges failures that come and go over many minutes, for every service, route
// and check. FailureWindow and the rule on a flapping write port cover shorter spans. alerts/METHOD.md has the reasons.

enum class Frequency {
  kRare,     // It includes one long outage, a rolling restart, and a few switchovers.
  kLasting,  // Failures take a twentieth of the time, and have done so for a while: a ticket.
  kOften,    // They take about a quarter of the time or more. That has the priority of the outage itself.
};

struct Downtime {
  std::optional<double> ratio =
      {};           // The share of the window in which it failed. Absent without a result in the window.
  int outages = 0;  // In the window, however short they were.
  double window_seconds = 0;
  std::optional<double> since_failure_seconds = {};  // Absent if no failure is remembered.
  Frequency frequency = Frequency::kRare;
};

// The failures of one operation in the last hour. Not thread-safe.
class DowntimeWindow {
 public:
  // The window is ten minutes, or 40 intervals if that is longer. Nothing is assumed about the time between two
  // attempts that are more than `patience` apart.
  void Configure(Duration interval, Duration patience);
  // Only kOk and kFail count.
  void Add(const Attempt& attempt);
  // For a poll of several tries, such as pings: the share of them that failed.
  void Add(Instant begin, Instant end, double failed_ratio);
  Downtime At(Instant now) const;

  // Grows when there is something new to save.
  int revision() const { return revision_; }
  // Returns null if there is nothing to remember. It keeps the `most` newest outages.
  JsonValue Save(Instant now, std::size_t most) const;
  // `saved_at` is when Save() ran, on the clock of this process. Anything that is not valid is ignored.
  void Restore(JsonView saved, Instant saved_at);

 private:
  // One outage, or several that began within a few seconds.
  struct Episode {
    Instant begin, end;
    double failed_seconds = 0;
    int outages = 1;
  };
  struct Sample {
    Instant begin, end;
    double failed_ratio;
  };

  void BeginOutage(Instant at);
  double LongestOrdinarySeconds(std::size_t typical_rank) const;
  double FailedRatio(Instant now, Duration span, std::optional<std::size_t> typical_rank) const;
  Duration DowntimeByChance() const;
  bool IsOver(Instant now) const;
  Frequency JudgeShare(Instant now) const;
  Frequency Judge(Instant now) const;

  Duration window_ = std::chrono::minutes(10);
  Duration interval_{};
  Duration patience_ = std::chrono::minutes(1);
  std::deque<Episode> episodes_;  // The oldest is first.
  std::optional<Sample> last_;
  Frequency frequency_ = Frequency::kRare;  // At the last attempt. A fault ends at a lower share than it begins.
  int revision_ = 0;
};

// The causes that an exporter reports for each frequency. Without `often`, the outage itself is only a ticket.
struct DowntimeCauses {
  const Cause* lasting = nullptr;
  const Cause* often = nullptr;
};

// "37 % of the last 10 min"
std::string ShareInWords(const Downtime& downtime);

// Returns the fault, if the failures are not rare. Its detail has the share: "37 % of the last 10 min, in 5 outages".
std::optional<Found> FaultOf(const Downtime& downtime, const DowntimeCauses& causes);

// Adds the share, what the alerts need to know about recent failures, and the cause if there is a fault.
void ShowDowntime(std::string_view service, std::string_view scope, const Downtime& downtime,
                  const DowntimeCauses& causes, Samples& out);
