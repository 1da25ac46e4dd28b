#pragma once
#include <map>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "common/dns/server.h"
#include "common/verdict/evidence_queue.h"
#include "common/verdict/eye_board.h"
#include "exporters/pihole/api_snapshot.h"
#include "exporters/pihole/chaos.h"
#include "exporters/pihole/probe.h"
#include "exporters/pihole/state.h"

// What the eyes post on the board of the Pi-holes.

// One look over DNS: the probes that were due, asked together.
struct DnsLook {
  absl::Status status;  // of the eye: not OK when nothing was answered at all
  std::vector<ProbeSeen> probes;
  std::optional<ChaosCounters> chaos;  // when they were asked for and answered
  // Questions for them, and for listed names beside that of the probes; answered or not, as ProbeSeen::sent.
  int chaos_sent = 0;
  int blocked_beside = 0;  // of these, those that were blocked
  // One query between two polls has passed (eyes/poll_times.h). Only chaos_sent is set then.
  bool is_spot_check = false;
  bool should_block_ads = false;  // See ListedNames::ShouldBeBlockedAfterRestart().
  std::vector<std::string> addresses = {};  // Of the server, if it is configured by a name that has resolved.
};

// One poll of the API. What it could not learn is absent from the snapshot, never old: parts that
// were not due this time are those of an earlier poll, with their time.
struct ApiLook {
  ApiState state = ApiState::kDisabled;
  ApiTraffic traffic;                            // since the last look
  std::shared_ptr<const ApiSnapshot> snapshot;   // never null
  std::string error = {};                        // Why the poll failed.
};

// The seat that the API at `url` gave us, to be kept over a restart; "" = none.
struct SeatLook {
  std::string url, sid;
};

// Whether one of a Pi-hole's configured upstreams resolves public names for the exporter.
struct UpstreamLook {
  DnsServer upstream;
  bool resolves = false;
};

// Which of the configured addresses lead to the same server. It concerns all Pi-holes and routes.
struct IdentityLook {
  std::vector<std::pair<std::string, std::string>> same;  // Pairs of names. A Pi-hole comes before a route.
  std::map<std::string, int> sent = {};                   // The queries that this took, by name.
};

struct PiholeEvidence : Look {
  std::string pihole;  // Or the name of a route.
  std::variant<DnsLook, ApiLook, SeatLook, UpstreamLook, IdentityLook> seen;
};
