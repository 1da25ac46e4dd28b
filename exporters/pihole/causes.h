#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/verdict/cause.h"
#include "common/verdict/tri.h"
#include "exporters/pihole/state.h"

// Why a Pi-hole is unhealthy or its state is unknown. The status page, the log, ha_cause_info and the alerts share it.
struct PiholeCause : Cause {
  std::string_view client_impact;  // Completes the sentence "Its clients ...".
  int rank() const;                // Higher is worse.
  bool is_known() const;           // False if the cause only explains why the state is unknown.
  bool spares_clients() const;     // Whether `client_impact` says that they notice nothing.
};

// The faults that clients notice although the Pi-hole counts as up.
struct Degradation {
  bool queries_fail = false;  // Some queries fail while others succeed.
  bool slow = false;
  std::vector<std::string> local_names, other_names;  // The names for which optional probes keep failing.
  // From FTL's own warnings and lists.
  std::vector<std::string> limited_clients = {}, ignored_clients = {};
  bool too_many_queries = false;
  bool low_space = false;
  bool lists_not_loaded = false;
  bool queries_refused = false;  // The exporter or a router is refused again and again, and served in between.

  // Whether it might fail the clients of another Pi-hole.
  bool any() const {
    const bool probes_fail = queries_fail || slow || !local_names.empty() || !other_names.empty();
    return probes_fail || queries_refused || too_many_queries || !ignored_clients.empty() || lists_not_loaded;
  }
};

// The faults that only the API shows.
struct Upkeep {
  std::vector<std::string> unwatched;                     // Each subject with the path of the API that keeps failing.
  std::vector<std::string> failing_paths, working_paths;  // Of those that an alert depends on.
  std::vector<std::string> drift;
  std::optional<double> lists_age_seconds;
  bool lists_old = false;
  std::vector<std::string> failing_lists;
  double sessions = 0;
  bool few_sessions_left = false;
};

struct CauseFacts {
  std::optional<PiholeState> state;
  StateFacts known;
  Tri resolves;
  ProbeOutcome upstream = ProbeOutcome::kPassed;  // The outcome of the query that only an upstream can answer.
  std::vector<std::string> upstreams, refused_routers;
  bool was_polled = false;
  bool unsent = false;         // No query left this host, for lack of a route or an address.
  bool lookup_failed = false;  // In the last poll, for the name of the Pi-hole itself.
  bool refuses_us = false;
  bool never_responded = false;   // Over DNS, so its silence proves nothing.
  std::string api_error;          // Of its last poll.
  bool may_have_crashed = false;  // DNS may have failed together with the API.
  bool lists_empty = false, lists_unreadable = false;
  bool default_group_off = false;
  bool is_paused = false;  // Blocking is disabled, but not yet for longer than the objective.
  bool keeps_restarting = false;
  bool blocks_everything = false;
  Degradation degradation;
  Upkeep upkeep;
};

// Considers only the responses of one look. Null if they show no fault.
const PiholeCause* CauseOf(const std::vector<ProbeOptions>& probes, const std::vector<ProbeSeen>& look);

// A cause with the details that belong to it.
struct Diagnosis {
  const PiholeCause* cause = nullptr;
  std::optional<ApiState> api_error = {};  // How the API rejects the exporter.
  std::vector<std::string> subjects = {};  // The upstreams, names, clients or settings that it concerns.
  const Cause* judged_as = nullptr;        // See Found.
  std::string detail = {};                 // For the status page only. It never becomes a label.

  const Cause& fault() const { return judged_as != nullptr ? *judged_as : *cause; }
  bool is_note() const { return fault().level == FaultLevel::kNote; }
  bool operator==(const Diagnosis&) const = default;
};

// Returns all that is wrong with a Pi-hole, so that no fault hides another. The first one explains its state. Of one
// that does not resolve names, the faults that may follow from that are left out.
std::vector<Diagnosis> DiagnosesOf(const CauseFacts& facts);

// Outages that keep recurring: of one Pi-hole or route, and of the DNS that clients get. See downtime.h.
extern const PiholeCause &kFailsRepeatedly, &kDnsOftenDown;
// The same for the times in which two or more Pi-holes are down at once.
extern const Cause kSeveralOftenDown;
extern const Cause kOutageUnnoticed, kNoDns;
// The general causes of PiholeFilteringBroken, PiholeBlockingOff and PiholeBlockingUnknown.
extern const PiholeCause &kAdsPass, &kBlockingDisabled, &kBlockingUnknown;

// How many Pi-holes or routes resolve new names.
struct Resolving {
  int yes = 0, no = 0, unknown = 0;
};
// The fault of DNS as a whole, or null. It decides whether the faults of the Pi-holes page.
const Cause* CauseOfAll(const Resolving& piholes, const Resolving& routes);

// What the Pi-holes show that bears on a shared address.
struct BehindRoute {
  bool a_pihole_resolves = false;
  const Cause* unfiltered = nullptr;  // The worst fault for which one of them resolves names and blocks none.
};
// Turns the diagnoses of a shared address, made as if it were a Pi-hole, into those that fit a route.
std::vector<Diagnosis> DiagnoseRoute(std::vector<Diagnosis> as_pihole, std::optional<PiholeState> state, Tri resolves,
                                     const BehindRoute& piholes);

// Returns a clause such as "its upstream does not answer (10.0.0.1#53)".
std::string Explain(const Diagnosis& diagnosis);
