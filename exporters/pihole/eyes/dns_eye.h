#pragma once
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>
#include <algorithm>
#include <optional>

#include "common/dns/client.h"
#include "common/scrape/scrape.h"
#include "exporters/pihole/config.h"
#include "exporters/pihole/eyes/listed_names.h"
#include "exporters/pihole/eyes/poll_times.h"
#include "exporters/pihole/verdict/dns_pace.h"
#include "exporters/pihole/verdict/verdict.h"
#include "exporters/pihole/evidence.h"

// Decides how long a look waits for responses over UDP. A short wait measures an outage precisely, but cannot tell a
// slow upstream from a dead one. So if a Pi-hole responds to some queries and not to others, the next look waits as
// long as clients do. The long wait stays in use while responses are late. Otherwise it is tried once a minute.
class ReplyWait {
 public:
  explicit ReplyWait(Duration timeout) : timeout_(timeout) {}

  // Chooses the wait for the look that begins now.
  void BeginLook(Instant now);
  void EndLook(const DnsLook& look, Instant now);

  // The fastest response of this look, or else that of the last one with any.
  Duration RoundTrip(const DnsLook& look) const;
  // During a failure, each poll asks one query, and sends it at most this many times. A LAN server that keeps timing
  // out gets no retry, which would halve the poll rate. In all other cases, a retry keeps one lost packet from
  // changing the result.
  int sends_of_knock() const { return extended_ || timeouts_ == 0 || is_distant_ ? 2 : 1; }
  Duration wait() const { return extended_ ? std::max(timeout_, std::min(3 * timeout_, kClientTimeout)) : timeout_; }

 private:
  static constexpr Duration kClientTimeout = std::chrono::seconds(5);  // The default of resolv.conf.

  const Duration timeout_;
  bool extended_ = false;
  bool responsive_ = false;  // The last look with several queries got at least one response.
  bool is_distant_ = false;  // For a minute, no response has come as fast as on a LAN.
  int timeouts_ = 0;         // Consecutive looks in which a query timed out.
  Duration round_trip_{};
  std::optional<Instant> last_late_, last_extended_, last_near_;
};

// The eye on one Pi-hole over DNS: what is due (dns_pace.h), asked together, so that a silent one
// costs one timeout and not one for each. Over TCP it asks after UDP, and only one that answered
// that: who says nothing at all is not waited for twice.
//
// A stale answer is no failure yet. A Pi-hole gives the first who asks for an expired name what it
// has, and only then asks upstream (dnsmasq's use-stale-cache, Pi-hole's dns.cache.optimizer). So
// within the look it is asked again, after a quarter of a second and 0.75 s after that: a name that
// is still stale then has no upstream. If the question that no cache can answer fails in the same
// look that is known already. Twice, because a name may be kept for a second only.
//
// No single name decides, for any name may be blocked, or gone, here or everywhere: see dns_follow_up.cc.
class DnsEye : public Collector {
 public:
  using AskFunction = std::function<std::vector<DnsOutcome>(const DnsServer&, const std::vector<DnsQuery>&,
                                                            const Deadline&, DnsTransport)>;
  // `interval` and `counters_interval`: see DnsPace. `ask`: another one in tests.
  DnsEye(std::shared_ptr<PiholesBoard> board, std::string pihole, DnsServer server,
         const std::vector<ProbeOptions>& probes, Duration interval, Duration counters_interval,
         AskFunction ask = AskDnsTogether);
  Next Look(const Deadline& due) override;

  // Takes in what the API found on the lists, and whether it reports that nothing is blocked.
  void Learn(std::shared_ptr<const ListedAnswer> found, Instant now, bool blocks_nothing = false);
  // The inside of a look: asks what is due at `now`, as if it were that time.
  DnsLook Ask(const Deadline& deadline, Instant now);
  // From the begin of the last look to that of the next, as things stand at `now`.
  Duration Pause(Instant now) const { return pace_.Pause(now); }
  // When the next look begins: after that pause during a failure, and otherwise as PollTimes says.
  Instant NextLook(Instant begin, Instant end) const;

 private:
  using Probes = std::vector<const ProbeOptions*>;
  struct Asked {
    const ProbeOptions* probe;
    ProbeSeen* seen;
  };
  // Those of the look for which `f(probe)` holds.
  template <class F>
  static std::vector<Asked> Which(const Probes& probes, DnsLook& look, F&& f);

  // Returns whether a spot check was due and has passed. If it fails, a whole poll must follow to judge that.
  bool PassesSpotCheck(const Deadline& deadline, Instant now, DnsLook& look);
  // Asks what is due; of one that fails only that question, as long as it ends as before.
  Probes AskDue(const Deadline& deadline, Instant now, bool& counters, DnsLook& look) const;
  // Adds what comes of them, and of the counters, to `look`; says why if nothing is answered.
  absl::Status AskAll(const Probes& probes, DnsTransport transport, bool counters,
                      const Deadline& deadline, DnsLook& look, int sends = 2) const;
  DnsQuery QueryFor(const ProbeOptions& probe) const;
  // As JudgeAnswer; and by the addresses that this eye has learned to know.
  ProbeSeen Judge(const ProbeOptions& probe, const DnsOutcome& outcome) const;
  // Again, for the name that is now listed_.
  void AskAgain(const ProbeOptions& probe, const Deadline& deadline, ProbeSeen& seen) const;
  // Those of the look that were stale; until none is.
  void AskStaleAgain(const Probes& probes, const Deadline& deadline, DnsLook& look) const;
  std::vector<DnsOutcome> Send(const std::vector<DnsQuery>& queries, DnsTransport transport,
                               const Deadline& deadline, Duration allowance = {}) const;

  // dns_follow_up.cc: what is asked once more in the same look, because one name alone proves nothing.

  // Some of the names that everybody knows, each time others; with `below`, new ones below them.
  std::vector<std::string> KnownNames(std::size_t n, bool below);
  // Whether what an address comes for is that address, whatever the name: a router does so that has lost its
  // line. Where only names that do not exist lead there, it is nobody's fault.
  void JudgeSameAddress(const Probes& probes, const Deadline& deadline, Instant now, DnsLook& look);
  // Whether most of the names that everybody knows lead there, or to one of its kind; unknown if none has an address.
  Tri KnownLeadTo(const std::string& address, const Deadline& deadline, DnsLook& look);
  // Whether a name leads where all do.
  bool LeadsEverywhere(const std::string& address) const;
  // Whether other names resolve where one does not. The one that does is asked for from then on.
  void AskForOthers(const Probes& probes, const Deadline& deadline, Instant now, DnsLook& look);
  // Whether a listed name is blocked; if not, whether others are (ListedNames).
  void JudgeListed(const Probes& probes, const Deadline& deadline, Instant now, DnsLook& look);
  // Whether that one is blocked tells that ads are, and at the first time how many.
  bool AreBlocked(const ProbeOptions& probe, const Deadline& deadline, Instant now, DnsLook& look);
  // What an answer to the question for an ad says of it.
  enum class Ad { kBlocked, kFound, kAbsent };
  Ad AdBy(const ProbeOptions& probe, const ProbeSeen& seen, const Deadline& deadline, DnsLook& look);
  // Learns whether what leads to `address` does not exist, or is blocked.
  void LearnPlace(const ProbeOptions& probe, const std::string& address, const Deadline& deadline, DnsLook& look);
  // Whether other ads are blocked where that one is not; listed_ is then one of them. `changed`: it did not end as
  // in the last look.
  bool IsAnyBlocked(const Asked& unblocked, bool changed, const Deadline& deadline, Instant now, DnsLook& look);
  // Whether that is the address of the Pi-hole, where it leads what it blocks in mode IP. Asked for once, and
  // when blocking seems to end.
  bool IsOwnAddress(const ProbeOptions& probe, const std::string& address, const Deadline& deadline,
                    DnsLook& look);

  const std::shared_ptr<PiholesBoard> board_;
  const std::string pihole_;
  const DnsServer server_;
  ReplyWait udp_wait_;
  const Duration tcp_timeout_;  // of the slowest probe
  const std::vector<ProbeOptions> probes_;
  const std::string eye_;
  const AskFunction ask_;
  DnsPace pace_;
  PollTimes times_;
  ListedNames names_;
  absl::Status status_;                 // of the last look that asked more than one question
  std::string listed_;                  // the name that this look asks for
  struct AdsWere {
    bool blocked = false, found = false;  // by some of the questions for it
    bool operator==(const AdsWere&) const = default;
  } ads_were_;                            // in the last look
  std::map<DnsType, std::string> own_;  // the Pi-hole's addresses, where they were asked for
  std::map<std::string, std::string> instead_;  // what is asked for in place of a probe's own question
  std::size_t known_ = 0;                       // whose turn it is of the known names
  bool api_doubts_blocking_ = false, api_has_changed_ = false;  // A change makes the next poll a whole one.
  bool api_tells_ = false;              // what some of the counters do
  bool all_counters_ = true;            // are asked for, if any
  Instant all_counted_ = Instant();     // when they were, last
  Instant ask_others_ = Instant(), ask_known_ = Instant();  // not again before
  std::string everywhere_;              // the address that every name has by now, or one of them; "" = none
  // Where names lead that do not exist, and those that are blocked; the first is known of zero.
  std::set<std::string> of_missing_, of_blocked_ = {"0.0.0.0", "::"};
};
