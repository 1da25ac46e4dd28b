#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/deadline.h"
#include "common/dns/outcome.h"

// A question that a Pi-hole is asked over DNS, what is expected of the answer, and what the answer
// proves. Nothing here touches the network.

// What every Pi-hole answers by itself, with its own address.
constexpr std::string_view kOwnName = "pi.hole";

enum class ProbeExpectation {
  kAddress,   // NOERROR with an address that is not zero; if `address` is given, with that one
  kBlocked,   // blocked, see JudgeAnswer
  kNxdomain,  // no such name
  kAnswer,    // NOERROR or NXDOMAIN: somebody who knows was asked
};

// How an attempt ended.
enum class ProbeOutcome {
  kPassed, kTimeout, kConnectionRefused, kUnreachable, kServfail, kRefused, kNxdomain, kNodata,
  kNotBlocked, kUnexpectedAnswer, kStale, kMalformed,
  // These prove nothing:
  kBlocked,   // the name is blocked here: nobody else was asked
  kUnlisted,  // an ad that is not blocked, and nobody knows that the lists should have it
  kLocalError,      // our own fault (no descriptors)
};

struct ProbeOptions {
  std::string name;   // label `probe`: resolve, blocked, blocked_aaaa, local, uncached, tcp
  // A domain name. "{random}" becomes 16 letters that are new each time; "{listed}" is one that the
  // Pi-hole's lists should block, see ListedNames.
  std::string query;
  DnsType type = DnsType::kA;
  DnsTransport transport = DnsTransport::kUdp;
  ProbeExpectation expect = ProbeExpectation::kAddress;
  std::string address;     // of kAddress: that one, "" = any; of kBlocked: blocks, beside zero
  bool mandatory = false;  // must pass for the Pi-hole to resolve at all (kBlocked: to filter)
  Duration interval{};     // while it passes; of a mandatory one that of the looks, except in a drop-in
  Duration timeout{};      // An answer that takes longer is late. See ReplyWait for how long a look waits.
  // Of kBlocked: kNxdomain, kNodata or kRefused is what blocks, too, for a server that blocks so and sends
  // no extended error. A name that nobody registered then looks blocked.
  std::optional<ProbeOutcome> blocked_as;
  bool operator==(const ProbeOptions&) const = default;
};

// The probes that work without any configuration:
//   resolve       A google.com          mandatory
//   blocked       A {listed}            mandatory
//   blocked_aaaa  AAAA {listed}         mandatory
//   local         A pi.hole             what the Pi-hole knows by itself, no upstream needed. The
//                                       bit AA is not looked at: no recording of a real one proves
//                                       that it is always set, and forwarders in between clear it
//   uncached      A {random}.com        mandatory: new names resolve. A warm cache hides that they do not.
//                                       2 s: a resolver may have to open a connection upstream first
//   tcp           A google.com          over TCP, every five minutes: the server forks for it
std::vector<ProbeOptions> DefaultProbes(Duration interval);

// The one probe that best shows whether names resolve.
// The query for a new name is preferred, because it also fails with the upstream. Null if there is no suitable probe.
const ProbeOptions* ProbeOfSpotChecks(const std::vector<ProbeOptions>& probes);

// Whether each question is for a name that nobody asked for before, so that no cache has it.
bool IsUncached(const ProbeOptions& probe);
bool IsListed(const ProbeOptions& probe);
// Whether the probe is for a record of the local network, by its expected address or its domain.
bool IsLocalName(const ProbeOptions& probe);
// 16 letters that nobody had before; "" if there are no random numbers.
std::string RandomLetters();
// What to ask now, with a new random name.
DnsQuery QueryOf(const ProbeOptions& probe, const std::string& listed = "listed.example");

// Their names, a closed set: "passed", else label `reason`.
std::string_view ProbeOutcomeName(ProbeOutcome outcome);
// Whether no server on the Internet has the address: it is of this host, this link or this network.
bool IsNear(const std::string& address);
// Whether it proves that something is wrong.
bool IsFailure(ProbeOutcome outcome);
extern const std::vector<std::string_view> kProbeFailures;  // the names of those

struct ProbeSeen {
  std::string probe;
  DnsTransport transport = DnsTransport::kUdp;
  ProbeOutcome outcome = ProbeOutcome::kLocalError;
  bool answered = false;     // by a DNS message, whatever it says
  std::optional<double> seconds;  // round trip of an answer
  std::optional<uint32_t> ttl_seconds;
  bool stale = false;        // served from the cache beyond its time: EDE 3, or 19
  bool refused = false;      // by its own word, not because it has nobody to ask (EDE 14)
  bool refuses_us = false;   // and others not: see JudgeRefusals
  bool unsent = false;       // nothing left this host: no route, or its name is not found
  bool lookup_failed = false;  // The resolver gave neither an address of the Pi-hole nor "no such name".
  std::string address;       // the first one in the answer
  bool late = false;         // The answer took longer than the probe's timeout.
  // How the probe failed before a query for another name took its place.
  std::optional<ProbeOutcome> first_failure;
  int sent = 0;              // datagrams and TCP queries: they count in the Pi-hole's statistics
};

// What the answer to `probe` proves. Blocked is a zero address (mode NULL), or extended error 15 (the
// other modes, but not of version 5, nor with dns.blocking.edns = NONE), or what the probe itself calls so
// (`address`, `blocked_as`); for a listed name also an address that no server on the Internet has (mode IP;
// what only the Pi-hole knows to be its own is for dns_eye.h).
// NXDOMAIN or no data without any of that is not: a name that nobody registered would look blocked (but see
// listed_names.h). REFUSED with error 15 is not either: so version 5 answers who asks too often. Where something
// else is expected, a blocked answer says nothing: kBlocked. A stale answer fails with
// kStale where an address is expected, or `blocked_as`, or what nobody can have cached: it says
// that the upstream is dead, or was not asked yet (see dns_eye.h).
ProbeSeen JudgeAnswer(const ProbeOptions& probe, const DnsOutcome& outcome);
