#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/deadline.h"
#include "common/verdict/restore_range.h"
#include "common/verdict/tri.h"

// The contents of a status page as plain data, which report_page.h renders as HTML. All strings are plain text, so
// nothing from outside can become markup. Texts are short, complete sentences and name no metric.

// What leads from an event to the alerts and runbooks. Both are empty if the cause is unknown.
struct CauseLabel {
  std::string name = {};     // The label `cause`, such as "disk_full".
  std::string runbook = {};  // The name of an alert.

  auto operator<=>(const CauseLabel&) const = default;
};

// An event, described in one sentence.
struct Story {
  struct Outage {
    std::string service, scope;
    std::optional<double> end_unix_seconds;  // Absent while it lasts.
    bool has_cause;                          // The text names one.
  };
  struct FurtherCause {
    std::string text;
    CauseLabel label;
  };

  double unix_seconds;
  std::string text;
  std::string runbook = {};     // The name of an alert, or empty.
  std::string cause_name = {};  // See CauseLabel.
  std::optional<Outage> outage = {};
  std::vector<FurtherCause> causes = {};  // Those that belong to it, and that the text does not name.
};

enum class Grade { kGood, kWarn, kDown, kUnknown };
std::string_view GradeName(Grade grade);  // good, warn, down, unknown

// The heading of each row with advice begins with this. /report marks such rows for other programs.
inline constexpr char kAdviceHeading[] = "Do now";

// A row that reports the fault of one server or check. Programs read `subject`, and never parse the text.
struct CardFault {
  std::string subject, text;
};

// A conclusion followed by its reasons. Each row is a heading and a text: {"Do now", "Call the site."}.
struct ReportCard {
  Grade grade = Grade::kUnknown;
  std::string title, lead;
  std::vector<std::pair<std::string, std::string>> rows;
  std::string runbook;  // The name of an alert, or empty.
  std::vector<CardFault> faults = {};

  void AddFault(std::string heading, const CardFault& fault) {
    rows.emplace_back(std::move(heading), fault.text);
    faults.push_back(fault);
  }
};

// Whether a service would survive the next failure. kNotJudged is for a report without that card, for example because
// no redundancy is intended. kWithExceptions is a yes that names the machines or sites to which it does not apply.
enum class Survival { kNotJudged, kYes, kWithExceptions, kNo, kUnknown };
std::string_view SurvivalName(Survival survival);  // not_judged, yes, with_exceptions, no, unknown

// The card on the next failure. Programs read `survival`, and never the title. next_failure.h makes such cards.
struct SurvivalCard : ReportCard {
  Survival survival = Survival::kNotJudged;
  bool has_general_title = false;  // The title speaks of any failure, so it has to agree with all forecasts.
};

struct ReportCell {
  std::string text;
  bool bad = false;        // The value needs attention.
  std::string small = {};  // A detail in smaller type, such as an address.
};

// The first cell of a row names it.
struct ReportTable {
  std::string title;
  std::vector<std::string> columns;
  std::vector<std::vector<ReportCell>> rows;
  std::string note;
};

// The availability of a service in the last 24 hours, in Unix seconds and as text. The time before `watched_since` is
// drawn as unknown, and so are the periods in `unknown`.
struct ReportStrip {
  std::string name;
  double watched_since = 0;
  std::vector<std::pair<double, double>> outages;
  std::string words;
  std::vector<std::pair<double, double>> unknown = {};
};

// The impact of a failure, from harmless to worst. Unknown ranks high because it may need manual action.
enum class After { kWorks, kTakesOver, kByHand, kUnknown, kDown };
std::string_view AfterName(After after);  // works, takes_over, by_hand, unknown, down

// One entry in the checklist of a forecast. See checklist.h.
struct Precondition {
  std::string name;  // A stable identifier, such as "store_quorum".
  Tri met;
  std::string evidence;
  std::optional<double> age_seconds = {};  // Of the evidence. Absent if it does not come from a poll.
  std::string remedy = {};                 // For an unknown entry: what would settle it.
};
std::string_view StateName(const Precondition& precondition);  // met, failed, unknown

// A server that could take over in a forecast.
struct Successor {
  std::string name;
  std::optional<double> took_over_unix_seconds = {};  // When it last did. Absent if the exporter has no record of that.
};

// The predicted impact of losing one part, machine or site. See without.h.
struct Forecast {
  std::string service, scope;
  std::string_view by;  // part, machine, site
  std::string gone;     // The name of the part, machine or site.
  After after = After::kUnknown;
  std::string why = {};                              // A complete sentence.
  std::optional<double> seconds = {};                // The expected downtime, if known. A commit stall counts.
  std::optional<double> measured_unix_seconds = {};  // The time of the failover that `seconds` comes from, if any.
  std::optional<double> lost_seconds = {};           // The expected loss of writes, if known.
  std::optional<bool> within_objectives = {};        // Covers both RTO and RPO. Absent if unknown.
  std::string remedy = {};                           // What would settle the first unknown precondition.
  std::string machine = {};                          // For a part: the machine that it runs on, if known.
  std::vector<Precondition> preconditions = {};
  std::vector<std::string> assumptions = {};  // What the outcome depends on and was not checked, as sentences.
  std::vector<Successor> successors = {};
  std::string active_part = {};  // The failed part that has an active role now, if any.
  std::string switchover = {};   // The command that moves that role elsewhere.
  std::string site = {};         // For a part or machine: where it is, if known.
  std::string role = {};         // For a part, like `healthy`: see ServicePart.
  Tri healthy = {};
  std::vector<std::string> general_assumptions = {};  // Those of `assumptions` that every such set-up has.
};

struct Report {
  ReportCard now;     // Is the service up?
  SurvivalCard next;  // Would it survive the next failure?
  std::vector<ReportTable> tables;
  std::vector<ReportStrip> strips;
  std::vector<Story> events;  // Newest first.
  // For an exporter with several reports: the name of this one ("orders") and of all ("PostgreSQL clusters").
  std::string name = {}, all = {};
  std::vector<Forecast> forecasts = {};
  // One sentence for each objective that the servers' own settings cannot meet, for --check-config=connect.
  std::vector<std::string> unmet_objectives = {};
  std::vector<std::string> failed_machines = {};  // See failed_machines.h.
  bool is_unprotected = false;     // Backups lack data. That is no outage, but fails --check-config=connect.
  bool awaits_first_read = false;  // The status is unknown only until a backup has been read. That check passes.
  std::vector<RestoreRange> restore_ranges = {};  // One for each backup.
};

std::vector<Story> NewestFirst(std::vector<Story> stories);

// Returns the events that the log has yet to report: those missing from `logged`, or worded differently there. A change
// of the figures alone does not count. Replaces `logged` with `stories`.
std::vector<Story> TakeNews(std::vector<Story> stories, std::vector<Story>& logged);

// Formats a time, with the date unless it is today: "03:06:02 UTC", "17 Dec 13:10 UTC", "17 Dec 2028 13:10 UTC".
// page.js adds the reader's local time to each such text, and to "2028-12-17 13:10:05 UTC".
std::string ClockText(double unix_seconds, const Now& now);
// The same, but always with the seconds: "17 Dec 13:10:05 UTC".
std::string ExactClockText(double unix_seconds, const Now& now);
// "4 min 22 s ago", "for 4 min 22 s (since 03:06:02 UTC)". For an outage, use the ForSince() of service.h.
std::string AgoText(double unix_seconds, const Now& now);
std::string ForSince(double unix_seconds, const Now& now);
// Formats "a, b and c". More than six names become "a, b, c, d and 26 others".
std::string Joined(const std::vector<std::string>& names);
