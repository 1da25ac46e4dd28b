#pragma once
#include <any>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "common/deadline.h"
#include "common/endpoint/unmatched.h"
#include "common/metric.h"
#include "common/verdict/judge.h"

// What a look answers: how it went, and when to look again: at `at`, or as soon as `fd` has
// `events`, or when the board pokes. A time that is over means at once.
struct Next {
  absl::Status status;
  Instant at = Instant::max();
  int fd = -1;
  short events = 0;
  bool tried = true;  // false: nothing was asked, and what is known of the target stays
  // Looks before this repeat why the last one failed, and ask nothing: whoever refused us is left alone.
  Instant asks_again = Instant::min();
};

// The eye on one target. Everything runs in the target's own thread or in one that it shares, one call at a time, so
// that an eye needs no lock for what it owns. The constructor does no I/O.
class Collector {
 public:
  virtual ~Collector() = default;
  // Adds the target's samples to `out`. Returns by `deadline`, keeping what it has. The default has
  // nothing to add and says OK. Only one that fails may close the descriptor that the last look
  // waits for: a look follows it at once.
  virtual absl::Status Collect(const Deadline& deadline, Samples& out);
  // Looks at the target and posts what it saw on its board. Returns by `deadline`. The default says
  // Unimplemented: it never looks.
  virtual Next Look(const Deadline& deadline);
  // The last call: the target was removed from the set, or the program ends. For what others should
  // not have to wait out, as a seat that is given back. Returns by `deadline`. The default does
  // nothing.
  virtual void Leave(const Deadline& deadline);
};

// What a collector was made from: values of any types, to compare at a reload.
class MadeFrom {
 public:
  MadeFrom() = default;
  template <class... Values>
  explicit MadeFrom(std::tuple<Values...> values)
      : values_(std::move(values)), equal_([](const std::any& a, const std::any& b) {
          using All = std::tuple<Values...>;
          const All* other = std::any_cast<All>(&b);
          return other != nullptr && *std::any_cast<All>(&a) == *other;
        }) {}
  bool operator==(const MadeFrom& other) const {
    return equal_ ? equal_(values_, other.values_) : !other.equal_;
  }

 private:
  std::any values_;
  bool (*equal_)(const std::any&, const std::any&) = nullptr;
};

struct Target {
  std::string name;         // unique for its kind in the whole program; label `target`
  std::string kind;         // label `collector`: postgres, patroni, ...
  std::string what = {};    // the kind, for people: "new login"
  TargetLabels labels;      // of all its samples
  bool collects = true;     // false: it only looks, and no scrape waits for it
  // For one of hundreds, whose looks wait for a time and for no descriptor: it needs no thread while it sleeps.
  bool shares_threads = false;
  Duration look_deadline = std::chrono::milliseconds(500);
  std::unique_ptr<Collector> collector;
  MadeFrom made_from;
  // Of the server that it polls. Absent if that is no server of the service, or if another target stands for it.
  std::optional<std::string> host = {};

  Target& Polls(std::string server_host) {
    host = std::move(server_host);
    return *this;
  }

  // Makes the collector, and remembers what from: a reload replaces it if any of that has changed, and
  // else keeps it. The board goes on, and does not count.
  template <class Eye, class Board, class... Arguments>
  void Make(const std::shared_ptr<Board>& board, const Arguments&... arguments) {
    collector = std::make_unique<Eye>(board, arguments...);
    made_from = MadeFrom(std::tuple<Arguments...>(arguments...));
  }
};

// Whether a reload goes on with the collector of `a` for `b`, of the same group, kind and name.
bool SameTarget(const Target& a, const Target& b);

class ProbePage;

// Produces the page of /probe?target=NAME: one server, under the metric names of its usual exporter. The constructor
// does no I/O, and the destructor does not block.
class Prober {
 public:
  virtual ~Prober() = default;
  // Runs in the thread of the HTTP request, one call at a time, and returns by `deadline`. The page is served even if
  // the result is an error, so it always needs the series that says whether the server is up. A prober does not wait
  // for a server that the polls have found down.
  virtual absl::Status Probe(const Deadline& deadline, ProbePage& out) = 0;
};

// One entry of /discovery.
struct ProbeTarget {
  using Labels = TargetLabels;

  std::string name;    // Unique in the program. It is the value of ?target= and of the label `instance`.
  Labels labels = {};  // Further target labels. Those with an empty value are left out.
  std::unique_ptr<Prober> prober = nullptr;
  MadeFrom made_from = {};

  // Makes the prober. A running prober of this name is kept while the board and the arguments stay the same.
  template <class P, class Board, class... Arguments>
  void Make(const std::shared_ptr<Board>& board, const Arguments&... arguments) {
    prober = std::make_unique<P>(board, arguments...);
    made_from = MadeFrom(std::tuple<std::shared_ptr<Board>, Arguments...>(board, arguments...));
  }
};

// Something that the exporter would check if its configuration or its rights allowed it. Words in capitals stand for
// values that only the user knows, and are valid as they are.
struct CoverageGap {
  // An entry of a list in the configuration, such as one of `clusters`. Without a list, it is the top level.
  struct Entry {
    std::string list = {}, name = {}, site = {};
    bool operator==(const Entry&) const = default;
  };

  std::string why;                         // Complete sentences.
  std::vector<std::string> lines = {};     // YAML for the entry.
  Entry entry = {};
  std::vector<std::string> commands = {};  // For the servers. `why` says where to run them.
  bool operator==(const CoverageGap&) const = default;
};

// Targets that are judged together: a PostgreSQL data set, a Redis master, the Pi-holes, a site.
struct Group {
  std::string name;
  std::shared_ptr<Judge> judge;                  // may be null: nothing to judge
  std::function<std::vector<Target>()> targets;  // as known now; asked again after Hooks::refresh
  std::function<std::vector<ProbeTarget>()> probes = nullptr;  // likewise; may be null
  std::function<std::vector<CoverageGap>()> gaps = nullptr;    // for --check-config=connect; may be null
  std::function<std::vector<Unmatched>()> unmatched = nullptr;  // its own sites and their servers; may be null
  std::vector<std::string> summary = {};  // For --check-config: a line for each service, without any secret.
};

// How a target fares, for the status page.
struct TargetState {
  std::string kind, name;
  bool known = false, ok = false, doubted = false;
  std::string error;                     // of the last look or collection; "" when ok
  double last_success_unix_seconds = 0;  // 0: never
  double next_try_unix_seconds = 0;      // 0: when something happens
  bool tried = true;                     // false: there was nothing to ask this time
  std::string what = {};                 // its kind, for people
  bool timed_out = false;                // Its last poll got no response in time.
};

// Runs every target in a thread of its own, or in one that it has while it is at work, lets it look, and renders pages. A
// target that hangs holds its one thread and nothing else. Thread-safe.
class Scraper {
 public:
  // `self` adds the exporter's own metrics to every page, when all targets are in.
  explicit Scraper(std::function<void(Samples&)> self = nullptr);
  ~Scraper();  // waits for the calls under way; their deadlines bound that

  // The set of targets is one call, whoever knows better: start, reload, discovery. A target of the
  // same group, kind and name as before keeps thread, connection and state if SameTarget() says so
  // (the new collector is dropped); others start; those that are gone leave after their current call.
  // One that takes the place of another of its kind and name waits until that has left. Of two with
  // one kind and name the first counts. Not for two threads at once.
  void Set(const std::vector<Group>& groups);

  // Ends all targets: each leaves after its current call, all at the same time. Returns when they
  // have, or at `deadline`, and whether they have: one that does not return from a call by the
  // call's deadline is not waited for. Nothing is collected afterwards. It may be called again, to
  // wait longer. For the thread that calls Set().
  bool Leave(const Deadline& deadline);

  // The page with what was collected by `deadline`. A request that comes within a second of another
  // one that is still waiting shares its collection. A target whose last look or collection got no
  // answer is doubted: asked every time, but waited for 50 ms, or not at all while its eye is busy.
  // One that does not return from a call is not waited for either.
  std::string Scrape(const Deadline& deadline, Format format);

  // Ends the sleep of all eyes of a group: they look at once.
  void Poke(const std::string& group);

  std::vector<TargetState> States() const;
  std::vector<std::string> Overflows() const;  // A sentence for each limit that the last scrape exceeded.
  std::vector<Report> Reports(const Now& now) const;  // of all judges
  std::vector<Unmatched> UnmatchedSites() const;      // of all groups
  bool ready() const;                  // the first look at every target is over
  int rounds() const;                  // collections made so far
  int shared() const;                  // scrapes that joined the collection of another one

 private:
  struct State;
  std::unique_ptr<State> state_;
};
