#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/verdict/cause.h"
#include "exporters/pihole/state.h"

// Why a Pi-hole is unhealthy or its state is unknown. The status page, the log, ha_cause_info and the alerts share it.
struct PiholeCause : Cause {
  std::string_view client_impact;  // Completes the sentence "Its clients ...".
  int rank() const;                // Higher is worse.
  bool is_known() const;           // False if the cause only explains why the state is unknown.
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
  // The names or clients that its worst fault concerns.
  std::vector<std::string> Subjects() const;
};

struct CauseFacts {
  std::optional<PiholeState> state;
  StateFacts known;
  ProbeOutcome upstream = ProbeOutcome::kPassed;  // The outcome of the query that only an upstream can answer.
  bool unsent = false;                            // No query left this host, for lack of a route or an address.
  bool refuses_us = false;
  bool never_responded = false;  // Over DNS, so its silence proves nothing.
  bool api_reached = false;      // The API has responded at least once.
  bool lists_empty = false, lists_unreadable = false;
  bool default_group_off = false;
  bool intermittent = false;  // Its failures add up to an outage, whatever the last poll showed.
  bool blocks_everything = false;
  Degradation degradation;
};

// Null if the Pi-hole is healthy or has not been polled yet.
const PiholeCause* CauseOf(const CauseFacts& facts);
// Considers only the responses of one look.
const PiholeCause* CauseOf(const std::vector<ProbeOptions>& probes, const std::vector<ProbeSeen>& look);

// A cause with the details that belong to it.
struct Diagnosis {
  const PiholeCause* cause = nullptr;
  std::optional<ApiState> api_error = {};  // How the API rejects the exporter.
  std::vector<std::string> subjects = {};  // The upstreams, names, clients or settings that it concerns.
  bool operator==(const Diagnosis&) const = default;
};

// The faults that only the API shows, of a Pi-hole that resolves and blocks.
struct Upkeep {
  bool engine_failed = false;
  bool api_path_fails = false;
  std::vector<std::string> drift;
  bool lists_old = false;
  bool list_fails = false;
  bool few_sessions_left = false;
};
// Returns the worst of these faults, unless the diagnosis has one that clients notice.
Diagnosis WithUpkeep(Diagnosis diagnosis, const Upkeep& upkeep);

// Outages that keep recurring: of one Pi-hole or route, and of the DNS that clients get. See downtime.h.
extern const Cause kFailsRepeatedly, kDnsOftenDown;

// How many Pi-holes or routes resolve new names.
struct Resolving {
  int yes = 0, no = 0, unknown = 0;
};
// The fault of DNS as a whole, or null. It decides whether the faults of the Pi-holes page.
const Cause* CauseOfAll(const Resolving& piholes, const Resolving& routes);

// Turns the diagnosis of a shared address, made as if it were a Pi-hole, into one that fits a route.
Diagnosis DiagnoseRoute(Diagnosis as_pihole, std::optional<PiholeState> state, Tri resolves, bool a_pihole_resolves);

// Returns a clause such as "its upstream does not answer (10.0.0.1#53)". Empty without a cause.
std::string Explain(const Diagnosis& diagnosis);
std::string_view ApiStateWords(ApiState state);
