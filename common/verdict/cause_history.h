#pragma once
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/deadline.h"
#include "common/json.h"
#include "common/text/json_writer.h"
#include "common/verdict/present_causes.h"
#include "common/verdict/report.h"

// When each cause that could page was present. A board keeps one, and guards it with its lock.

// A time in which a cause was present, or several of them that follow each other closely.
struct CausePeriod {
  enum class State {
    kPresent,
    kHidden,  // Its evidence is missing, so it may continue.
    kEnded,
  };
  double begin_unix_seconds = 0, end_unix_seconds = 0;  // Unless it has ended, the end is when it was last seen.
  double seconds = 0;
  int count = 1;
  std::string wording = {};
  State state = State::kPresent;
  bool is_begin_unobserved = false;
  bool is_end_unobserved = false;

  // Whether `later` is a repetition rather than another incident.
  bool IsRepeatedBy(const CausePeriod& later) const;
  void Add(const CausePeriod& later);
};

class CauseHistory {
 public:
  // The causes that ended first make way. Outages and other events are kept elsewhere, so causes never displace them.
  static constexpr std::size_t kMaxCauses = 1000;
  static constexpr std::size_t kMaxCausesOfScope = 50;
  static constexpr std::size_t kMaxPeriods = 20;  // Of one cause.

  void Observe(PresentCauses present, const Now& now);

  // Returns `events` and the causes, newest first. A cause that explains one of the events becomes a part of it.
  // Without a `scope`, it adds the causes of all.
  std::vector<Story> AddTo(std::vector<Story> events, const std::optional<std::string>& scope = {}) const;

  int revision() const { return revision_; }  // Grows when there is news to log and to save.
  // Adds the member "causes" to the state file of a verdict, with as many causes as kMaxStateBytes allows.
  std::string AddToStateFile(std::string file) const;
  void Restore(JsonView file, const Now& now);

 private:
  struct Record {
    std::vector<CausePeriod> periods;  // The oldest is first. It is never empty, and only the last may be open.
    // These describe an open period.
    Instant seen = {};
    double saved_seconds = 0;
    std::size_t usual_blind_spots = 0;  // So many entries of Unobserved have matched while the cause could be seen.
    bool is_restored = false;           // This process has not seen it yet.

    bool is_open() const { return periods.back().state != CausePeriod::State::kEnded; }
  };

  void NotePresence(const PresentCauses::Entry& entry, std::size_t blind_spots, const Now& now);
  void NoteAbsence(const PagingCause& cause, Record& record, std::size_t blind_spots, const Now& now);
  bool MakeRoomFor(const PagingCause& cause);
  bool IsStartUp(const PagingCause& cause, const CausePeriod& period) const;

  std::map<PagingCause, Record> records_;
  std::optional<Now> first_observation_;
  std::optional<Instant> last_observation_;
  std::vector<Unobserved> last_unobserved_;
  int revision_ = 0;
};
