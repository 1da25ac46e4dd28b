#pragma once
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/json.h"
#include "common/metric.h"
#include "common/text/json_writer.h"
#include "common/verdict/board.h"
#include "common/verdict/downtime.h"
#include "common/verdict/loss.h"
#include "common/verdict/outage.h"
#include "common/verdict/outage_causes.h"

// The shared model: one service of one scope, its outages, its holder and its failovers, and the
// ha_* metrics that say so under the same names for every exporter.

struct ServiceOptions {
  std::string service;  // postgres, postgres_rw, redis, dns, site, ...
  std::string scope;    // equals the label that names it elsewhere (pg_cluster, master_name, ...)
  double rto_objective_seconds = 120;  // Negative if it has none.
  double rpo_objective_seconds = 300;  // negative: its holders keep nothing that could be lost
  double look_interval_seconds = 0.25;  // of the calm pace
  // How old the newest attempt may be before the state is unknown: three intervals, plus what the
  // slowest eye may hold the verdict back.
  double patience_seconds = 0.75;
  int fall = 3, rise = 3, sure = 1;  // see OutageWatch
  // Whether somebody holds the role. A route for example has no failover, no split brain and loses
  // nothing: none of that is shown then.
  bool has_holder = true;
  // What is missing in an outage, for people: "writable member" in "sentinel: no writable member".
  std::string essence = "its service";
  // Of an outage, of a change of the holder, and of one that surely lost something.
  std::string outage_runbook = {}, change_runbook = {}, loss_runbook = {};
  DowntimeCauses downtime_causes = {};  // Show() reports them under this service and scope.
};

// A service as it is now.
struct Headline {
  std::optional<bool> up;        // absent: unknown
  std::string holder;            // who holds the active role; "" if nobody or if there is none
  double down_unix_seconds = 0;  // when the open outage began; 0 without one
  bool split_brain = false;
  // How long the open outage is known to have lasted. It stops growing at the last failed poll, although the outage stays
  // open for a while, so that it never exceeds the final length.
  double down_seconds = 0;
};

// The length of the open outage, as its strip shows it: "for 39.5 s (since 03:06:02 UTC)".
std::string ForSince(const Headline& service, const Now& now);

constexpr std::size_t kKeptFacts = 20;  // outages, and failovers

// A closed outage as it is exported and kept: wall-clock times, and bounds that are absent where
// nobody can know.
struct OutageFact {
  double start_unix_seconds = 0, end_unix_seconds = 0, low_seconds = 0;
  std::optional<double> mid_seconds, high_seconds;
  bool end_unknown = false;  // nobody saw it end
  std::string cause = {};    // See Service::Explain().
  CauseLabel cause_label = {};
  bool has_gap = false;  // The estimate includes half of a time without polls.

  // The length in every text of a page.
  bool is_lower_bound() const { return !mid_seconds || has_gap; }
  double shown_seconds() const { return is_lower_bound() ? low_seconds : *mid_seconds; }
};

// Outages of which only the sum is kept. They lie between the two times.
struct OutageTally {
  double start_unix_seconds = 0, end_unix_seconds = 0;
  double count = 0, seconds = 0;
  bool is_lower_bound = false;  // There may have been more outages, or longer ones.

  static OutageTally Of(const OutageFact& outage);
  void Add(const OutageTally& later);
};

struct FailoverFact {
  double unix_seconds = 0;
  std::string from, to;
  std::string kind;  // failover, switchover, unseen
  Loss loss;
  // How long the outage took in which it lies, at least so long if nobody saw all of it; absent while that
  // is open, or if there was none.
  std::optional<double> outage_seconds = {};
};

class Service {
 public:
  explicit Service(ServiceOptions options);
  void Configure(ServiceOptions options);  // a reload: objectives and intervals may change

  // One attempt of the operation, in the order of ends. Returns what it changed. `for_clients` replaces its
  // result in the share of downtime, where a failure of the operation may be intended.
  OutageWatch::Event Attempted(const Attempt& attempt, const Now& now, std::optional<Result> for_clients = {});
  // Whoever could tell whether an open outage goes on cannot be asked: it is closed as one that nobody
  // saw end. Nothing happens without one.
  void LoseSight(const Now& now);
  // Names the cause of the outage, open or just closed, from `unix_seconds` until another one is named. Its record keeps
  // the cause that lasted longest: "10.0.0.1:6379: a script blocks it". So the text must have no running figure.
  // With an entry of the catalogue, the event of the outage has its name and its runbook.
  void Explain(double unix_seconds, const std::string& cause, const Cause* of_catalogue = nullptr);
  // The newest moment at which the slowest needed eye looked; exported, and old age means unknown.
  void Looked(Instant oldest_needed_look) { looked_ = oldest_needed_look; }
  // `holder` has the active role now; nothing is counted. "" = nobody.
  void Hold(const std::string& holder);
  // The role went over: a failover or switchover, counted and remembered.
  void Failover(FailoverFact fact);
  // More is known of the last change of the holder: what was lost, and when it was. Its kind has
  // been counted and stays.
  void Amend(FailoverFact fact);
  // A moment in which two held the role at once was proven, `seconds` more than before.
  void SplitBrain(double seconds) { split_brain_seconds_ += seconds; }
  void SetSplitBrain(bool now) { split_brain_ = now; }

  const std::string& holder() const { return holder_; }
  const std::string& last_holder() const { return last_holder_; }  // also while nobody holds it
  OutageWatch::State state() const { return watch_.state(); }
  const std::optional<Outage>& open_outage() const { return watch_.open(); }
  std::string open_cause() const { return watch_.open() ? causes_.current() : ""; }  // The present one.
  const ServiceOptions& options() const { return options_; }
  const std::deque<OutageFact>& outages() const { return outages_; }
  const std::deque<FailoverFact>& failovers() const { return failovers_; }

  // Whether only a part of the outage of this change was observed.
  bool IsOutageLowerBound(const FailoverFact& change) const;

  // Whether the newest attempt is young enough for its result to be shown.
  bool Known(const Now& now) const;
  // `holders`: who could hold the role.
  void Show(const Now& now, const std::vector<std::string>& holders, Samples& out) const;
  // The part of Show() that describes the open outage and the last finished one.
  void ShowOutages(const Now& now, Samples& out) const;
  Headline Summary(const Now& now) const;
  Downtime RecentDowntime(const Now& now) const { return downtime_.At(now.at); }
  // The fault that the status page shows if outages keep recurring.
  std::optional<Found> RepeatedOutages(const Now& now) const;
  // "Failover from a to b 14 min ago; nothing was lost.", "" if it is an hour old.
  std::string RecentChange(const Now& now) const;
  ReportStrip Day(const std::string& name, const Now& now) const;  // its last 24 hours
  std::vector<Story> Stories(const std::string& why = "") const;  // why an open outage goes on

  // What survives a restart, as one JSON object, with the `most` newest outages and failovers, and
  // back: `age_seconds` ago it was written, absent when the clocks do not tell. An outage open for
  // less than ten minutes since goes on, another is closed as unknown. Counters start at 0 again.
  int saved_revision() const { return saved_revision_ + downtime_.revision(); }
  JsonValue Save(const Now& now, std::size_t most = kKeptFacts) const;
  void Restore(JsonView saved, std::optional<double> age_seconds, const Now& now);

 private:
  void Close(const Outage& outage, const Now& now);
  void Keep(OutageFact outage);
  bool HasGap(const OutageFact& outage) const;
  double OpenSeconds() const;
  std::string OutageClause(const FailoverFact& change) const;
  void Forget(const OutageFact& outage);
  void NoteGapBefore(const Attempt& attempt);
  void FindOutageOf(FailoverFact& change) const;
  void ShowChanges(Samples& out) const;
  Outage Counted(Outage outage) const;  // the part of it that this process counts

  ServiceOptions options_;
  OutageWatch watch_;
  DowntimeWindow downtime_;
  Instant looked_ = Instant(), attempted_ = Instant();
  double watched_since_ = 0;  // by this process, in Unix seconds
  std::string holder_, last_holder_;
  std::deque<OutageFact> outages_;     // newest last, at most kKeptFacts
  std::vector<OutageTally> forgotten_;  // The last day's outages before those, hour by hour.
  std::vector<std::pair<Instant, Instant>> gaps_;  // When the state was unknown in the last day, after `watched_since_`.
  std::deque<FailoverFact> failovers_;
  double outages_total_ = 0, short_failures_total_ = 0, unavailable_seconds_ = 0;
  std::map<std::string, double> failovers_total_;
  bool split_brain_ = false;
  double split_brain_seconds_ = 0;
  double open_start_unix_seconds_ = 0;
  OutageCauses causes_;  // Of the open outage, or else of the last one, if this process has closed it.
  // The part of the open outage that is counted. What is shown once stands: proof may be taken back
  // when the outage ends, a counter may not.
  double open_counted_seconds_ = 0;
  std::optional<Instant> open_saved_;      // the last_fail that was saved
  Instant counted_from_ = Instant();  // this process counts nothing that came before
  int saved_revision_ = 0;
};

// The site of a server that could have the active role; nothing if it is not known.
void ShowSiteOfHolder(const ServiceOptions& options, std::string_view holder, std::string_view site, Samples& out);

// The envelope of a state file, with the boot id and both clocks, so that within one boot their age
// is known whatever the wall clock does. `more` are further members, for the caller to
// read again. Of many services it holds less each, to stay within kMaxStateBytes.
std::string StateFile(const std::vector<const Service*>& services, const Now& now,
                      const JsonObject& more = {});
// When a state file was written, on the clock of this process. Absent if the clocks do not tell.
std::optional<Instant> SavedAt(JsonView file, const Now& now);
// Gives each of `services` back what was saved of it.
void RestoreServices(JsonView saved, const Now& now, const std::vector<Service*>& services);
