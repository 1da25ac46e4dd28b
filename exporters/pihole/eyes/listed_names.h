#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/deadline.h"
#include "exporters/pihole/answer_types.h"

// Which names a Pi-hole's lists should block.

// Advertising and tracking hosts that most blocklists contain and that resolve without a filter. No list has all of
// them, but the first dozen are on nearly every list.
extern const std::vector<std::string> kWellKnownAds;

// Chooses the name that replaces "{listed}" in a probe: one that this Pi-hole's lists should block.
//
// FTL compares a name with its lists at the first query, and caches the decision until the lists are reloaded or the
// name has not been queried for a day. A repeated name therefore shows that blocking is on, but nothing about the
// lists. Looks repeat one name, and rotate to a name that has not been queried for a day, so that each has its turn
// once in 25 hours. They also rotate at once when the API shows that FTL has lost or regained its lists. While nothing
// is blocked, they rotate after two seconds and then ever more rarely, because FTL also caches that it did not block a
// name. A wildcard entry ("{random}.NAME") yields a new name each time.
//
// Some servers block with NXDOMAIN or by not responding. One such name proves nothing, because advertisers come and go.
// But if none of a dozen resolves while other names do, they count as blocked, and several of them take turns.
class ListedNames {
 public:
  ListedNames();
  // Takes the names that the API found, or null. Until there are any, the well-known ads are used.
  void Learn(std::shared_ptr<const ListedAnswer> found, Instant now);
  // The name for a look at `now`.
  const std::string& At(Instant now);
  // More names to query when the current one is no longer blocked. One blocked name is enough, because no list has all
  // names and lists change. Together they are a dozen, or three that the API found. `changed` means that the current
  // name's result has changed. Names are then returned even while none is blocked, but ever more rarely.
  std::vector<std::string> Others(bool changed, Instant now);
  bool none_is_blocked() const { return failing_; }
  // Records that this name was queried and is not blocked.
  void NotBlocked(const std::string& name, Instant now) { open_[name] = now; }
  // Records the result of a look: `name` is blocked, or none is if it is empty.
  void Judged(const std::string& name, Instant now);
  // Records that these names count as blocked because none of them resolves.
  void JudgedByTheirAbsence(std::vector<std::string> names, Instant now);
  bool by_absence() const { return !absent_.empty(); }
  // Whether the lists should block such names: several were blocked in the last day, or the API found them there. A
  // single one may be an individual rule, and malware lists contain no ads.
  bool ShouldBeBlocked(Instant now) const;
  // Whether that holds for the dozen names with which a new eye begins, before the API has reported any.
  bool ShouldBeBlockedAfterRestart(Instant now) const;
  // More names to query when one is blocked, to count how many are. This happens once if the API reports nothing, and
  // whenever it was unknown that any should be blocked. Count() records a blocked one.
  std::vector<std::string> ToBeCounted(Instant now);
  void SkipFirstCount() { counted_ = true; }  // The rotation then takes half an hour to show the same.
  void Count(const std::string& blocked, Instant now);
  // Whether it was unknown so far that any name should be blocked, because the lists have no ads or cannot be read.
  bool WasUnknown(Instant now) const { return failing_ && !ShouldBeBlocked(now); }
  // Records that only `name` is blocked, by an individual rule, and rotates to another name.
  void BlockedAlone(const std::string& name, Instant now);

 private:
  // The next names whose result would be meaningful.
  std::vector<std::string> NextOnes(std::size_t most, Instant now) const;
  Duration Turn() const;
  Duration FirstRetry() const;
  // Whether FTL may have cached that it did not block this name.
  bool IsOpen(const std::string& name, Instant now) const;

  std::vector<std::string> names_;
  std::shared_ptr<const ListedAnswer> found_;
  std::size_t at_ = 0;
  std::optional<Instant> next_;  // When to rotate. Absent before the first look.
  Duration retry_, others_pause_;
  std::optional<Instant> others_;  // While nothing is blocked, Others() is empty until then.
  bool begun_ = false, first_time_ = false, failing_ = false;
  std::vector<std::string> absent_;         // See JudgedByTheirAbsence().
  std::size_t turn_ = 0;                    // The position in absent_.
  std::map<std::string, Instant> blocked_;  // When each was last blocked or found on the lists.
  std::map<std::string, Instant> open_;     // When each was queried and not blocked.
  bool counted_ = false;
};

// Finds out which of the well-known ads are on a Pi-hole's lists, through /api/search.
//
// It uses only exact searches, which an index answers as cheaply as a DNS query. A partial search would find more
// names, but it scans a million rows over the database connection that DNS waits for. After the start and after each
// gravity update, it searches a dozen names per poll until all are done. Then it repeats one search per poll for a name
// that was found: if that is gone, FTL cannot read its lists.
class ListedSearch {
 public:
  // Returns the names to search for now. `lists_unix` is the time of the last gravity update, if known.
  std::vector<std::string> Due(std::optional<double> lists_unix);
  // Records the list entry that blocks `name`, as ReadListed() returns it. Absent if there is none.
  void Found(const std::string& name, const std::optional<std::string>& entry);
  // The names found so far. Null if none of the first dozens is listed.
  std::shared_ptr<const ListedAnswer> answer() const { return answer_; }

 private:
  void Publish(ListedAnswer answer);

  std::size_t asked_ = 0;  // How many well-known names were searched since the last gravity update.
  std::optional<double> lists_unix_;
  std::map<std::string, std::string> entries_;  // By the name that was searched.
  std::string checked_;                         // The last name that was searched alone.
  std::shared_ptr<const ListedAnswer> answer_;
};
