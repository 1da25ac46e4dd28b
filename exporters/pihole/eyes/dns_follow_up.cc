// The follow-up queries of a look. One name alone proves nothing, because it may be blocked or gone.
#include <algorithm>
#include <utility>

#include "exporters/pihole/eyes/dns_eye.h"
#include "exporters/pihole/verdict/judge_look.h"

using namespace std::chrono_literals;

namespace {

// Popular names that are rarely blocked. They give a second opinion when another name fails, because that failure may
// concern the one name alone. None of them is signed, so a resolver cannot synthesize NXDOMAIN for a name below them.
const std::vector<std::string> kKnownNames = {"wikipedia.org", "github.com",  "microsoft.com", "bbc.com",
                                              "apple.com",     "nytimes.com", "amazon.com",    "stackoverflow.com",
                                              "yahoo.com",     "reuters.com", "python.org",    "ibm.com"};

constexpr std::size_t kAlternatives = 2, kControlNames = 3;
constexpr Duration kNotAgainFor = 2min;
// This many ads with one address indicate a block page, because no advertiser has that many hosts.
constexpr std::size_t kOnOnePage = 3;
// The thresholds for a server that blocks without returning an address. Some of the dozen ads are on no list.
constexpr std::size_t kAbsentAtLeast = 3, kAbsentForOneFound = 3;

// Whether the probe only needs some existing or some unused name, so that another name would do as well.
bool TakesAnyName(const ProbeOptions& probe) {
  return probe.expect != ProbeExpectation::kBlocked && probe.transport == DnsTransport::kUdp && probe.address.empty() &&
         probe.query != kOwnName && probe.mandatory;
}

bool ResolvesBy(const std::vector<ProbeOptions>& probes, const DnsLook& look) {
  return ProvenBy(probes, look.probes).resolve == ProbeOutcome::kPassed;
}

// An alternative name takes the place of the probe's own if its outcome proves more.
enum class Proof { kNone, kOfFailure, kOfSuccess };

Proof ProofOf(ProbeOutcome outcome) {
  if (outcome == ProbeOutcome::kPassed) return Proof::kOfSuccess;
  return IsFailure(outcome) ? Proof::kOfFailure : Proof::kNone;
}

// Two routers that respond in turn each return their own address.
bool AreOfOneKind(const std::string& a, const std::string& b) { return a == b || (IsNear(a) && IsNear(b)); }

// The address in a response. Empty if there is none or the name is blocked.
std::string AddressIn(const DnsOutcome& outcome) {
  ProbeOptions any;
  const ProbeSeen seen = JudgeAnswer(any, outcome);
  return seen.outcome == ProbeOutcome::kBlocked ? "" : seen.address;
}

// The address that most names share, if those are several. Otherwise empty.
std::string SharedBy(const std::vector<std::string>& addresses) {
  for (auto& address : addresses) {
    const auto there = static_cast<std::size_t>(std::count(addresses.begin(), addresses.end(), address));
    if (there >= kOnOnePage && 2 * there > addresses.size()) return address;
  }
  return "";
}

void Remember(const std::string& address, std::set<std::string>& addresses) {
  constexpr std::size_t kMaxAddresses = 64;  // A server may return a new address each time.
  if (addresses.size() >= kMaxAddresses) addresses.clear();
  addresses.insert(address);
}

}  // namespace

template <class F>
std::vector<DnsEye::Asked> DnsEye::Which(const Probes& probes, DnsLook& look, F&& f) {
  std::vector<Asked> which;
  for (auto* probe : probes)
    for (auto& seen : look.probes)
      if (seen.probe == probe->name && f(*probe)) which.push_back({probe, &seen});
  return which;
}

std::vector<std::string> DnsEye::KnownNames(std::size_t n, bool below) {
  std::vector<std::string> names;
  for (; names.size() < n; ++known_)
    names.push_back((below ? "{random}." : "") + kKnownNames[known_ % kKnownNames.size()]);
  return names;
}

Tri DnsEye::KnownLeadTo(const std::string& address, const Deadline& deadline, DnsLook& look) {
  std::vector<DnsQuery> queries;
  for (auto& name : KnownNames(kControlNames, false)) queries.push_back({.question = {name}, .sends = 1});
  int resolved = 0;
  int there = 0;
  for (auto& outcome : Send(queries, DnsTransport::kUdp, deadline)) {
    look.chaos_sent += outcome.sent;
    const std::string found = AddressIn(outcome);
    if (found.empty()) continue;
    ++resolved;
    if (AreOfOneKind(found, address)) ++there;
  }
  return resolved == 0 ? Tri() : Tri(2 * there > resolved);
}

void DnsEye::JudgeSameAddress(const Probes& probes, const Deadline& deadline, Instant now, DnsLook& look) {
  std::string address;
  for (auto& [probe, seen] : Which(probes, look, [](auto& p) { return TakesAnyName(p) && IsUncached(p); })) {
    if (!seen->answered || ProofOf(seen->outcome) == Proof::kNone) continue;
    address = seen->address;
    if (address.empty() && seen->outcome == ProbeOutcome::kPassed) everywhere_.clear();
  }
  if (address.empty()) return;
  const auto known = Which(probes, look, [](auto& p) { return TakesAnyName(p) && !IsUncached(p); });
  const bool same =
      std::any_of(known.begin(), known.end(), [&](auto& asked) { return AreOfOneKind(asked.seen->address, address); });
  const bool only_for_missing_names = !same && of_missing_.contains(address);
  const bool is_settled = LeadsEverywhere(address) ? now < ask_known_ : only_for_missing_names;
  if (is_settled) return;
  ask_known_ = now + kNotAgainFor;
  const Tri known_lead_there = KnownLeadTo(address, deadline, look);
  if (known_lead_there.IsUnknown()) return;
  const bool everywhere = known_lead_there.IsYes();
  everywhere_ = everywhere ? address : "";
  if (!everywhere) Remember(address, of_missing_);
  for (auto& [probe, seen] : Which(probes, look, TakesAnyName))
    if (AreOfOneKind(seen->address, address) && probe->expect != ProbeExpectation::kNxdomain)
      seen->outcome = everywhere ? ProbeOutcome::kUnexpectedAnswer : ProbeOutcome::kPassed;
}

bool DnsEye::LeadsEverywhere(const std::string& address) const {
  return !everywhere_.empty() && AreOfOneKind(address, everywhere_);
}

void DnsEye::AskForOthers(const Probes& probes, const Deadline& deadline, Instant now, DnsLook& look) {
  auto failed = Which(probes, look, TakesAnyName);
  std::erase_if(failed, [](auto& asked) {
    return asked.seen->outcome == ProbeOutcome::kPassed || asked.seen->outcome == ProbeOutcome::kLocalError;
  });
  if (failed.empty()) ask_others_ = Instant();
  if (failed.empty() || std::ranges::none_of(look.probes, &ProbeSeen::answered) || now < ask_others_) return;
  ask_others_ = now + kNotAgainFor;
  std::vector<std::string> names;
  std::vector<DnsQuery> queries;
  for (auto& [probe, seen] : failed)
    for (auto& name : KnownNames(kAlternatives, IsUncached(*probe))) {
      ProbeOptions other = *probe;
      other.query = name;
      names.push_back(name);
      queries.push_back(QueryOf(other));
      queries.back().sends = 1;
    }
  const auto outcomes = Send(queries, DnsTransport::kUdp, deadline);
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    auto& [probe, seen] = failed[i / kAlternatives];
    ProbeSeen other = Judge(*probe, outcomes[i]);
    look.chaos_sent += other.sent;
    other.sent = seen->sent;
    if (ProofOf(other.outcome) <= ProofOf(seen->outcome)) continue;
    instead_[probe->query] = names[i];
    other.first_failure = IsFailure(seen->outcome) ? seen->outcome : seen->first_failure;
    *seen = other;
  }
}

bool DnsEye::IsOwnAddress(const ProbeOptions& probe, const std::string& address, const Deadline& deadline,
                          DnsLook& look) {
  if (!own_.count(probe.type) || !names_.none_is_blocked()) {
    const DnsOutcome outcome = Send({{{std::string(kOwnName), probe.type}}}, probe.transport, deadline)[0];
    look.chaos_sent += outcome.sent;
    own_[probe.type] = JudgeAnswer(probe, outcome).address;
  }
  return !address.empty() && own_[probe.type] == address;
}

void DnsEye::LearnPlace(const ProbeOptions& probe, const std::string& address, const Deadline& deadline,
                        DnsLook& look) {
  if (address.empty() || address == everywhere_ || of_missing_.count(address) || of_blocked_.count(address)) return;
  DnsQuery missing = QueryOf(probe, KnownNames(1, true)[0]);
  const DnsOutcome outcome = Send({missing}, DnsTransport::kUdp, deadline)[0];
  look.chaos_sent += outcome.sent;
  Remember(address, AddressIn(outcome) == address ? of_missing_ : of_blocked_);
  ask_others_ = Instant();  // A name that seemed to resolve may be blocked.
}

DnsEye::Ad DnsEye::AdBy(const ProbeOptions& probe, const ProbeSeen& seen, const Deadline& deadline, DnsLook& look) {
  const std::string& address = seen.address;
  const bool blocked = seen.outcome == ProbeOutcome::kPassed;
  // An address that is returned for ads, but not for nonexistent names, is the block page.
  if (blocked) LearnPlace(probe, address, deadline, look);
  if (!address.empty() && (address == everywhere_ || of_missing_.count(address))) return Ad::kAbsent;
  if (blocked) return Ad::kBlocked;
  return seen.outcome == ProbeOutcome::kNotBlocked ? Ad::kFound : Ad::kAbsent;
}

bool DnsEye::IsAnyBlocked(const Asked& unblocked, bool changed, const Deadline& deadline, Instant now, DnsLook& look) {
  const bool resolves = ResolvesBy(probes_, look);
  const bool listed_found = unblocked.seen->outcome == ProbeOutcome::kNotBlocked;
  names_.NotBlocked(listed_, now);
  const std::vector<std::string> names = names_.Others(changed, now);
  std::vector<DnsQuery> queries;
  for (auto& name : names) queries.push_back(QueryOf(*unblocked.probe, name));
  std::vector<std::string> absent;
  if (!listed_found) absent.push_back(listed_);
  std::vector<std::string> found;  // The addresses of the ads that resolve.
  if (listed_found) found.push_back(unblocked.seen->address);
  std::map<std::string, std::string> at;  // One such ad for each address.
  const auto outcomes = Send(queries, unblocked.probe->transport, deadline);
  for (auto& outcome : outcomes) look.chaos_sent += outcome.sent;
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    const ProbeSeen seen = Judge(*unblocked.probe, outcomes[i]);
    const Ad is = AdBy(*unblocked.probe, seen, deadline, look);
    if (is == Ad::kBlocked) {
      look.blocked_beside += outcomes[i].sent;
      listed_ = names[i];
      names_.Judged(listed_, now);
      return true;
    }
    names_.NotBlocked(names[i], now);
    if (is == Ad::kFound) {
      found.push_back(seen.address);
      at[seen.address] = names[i];
    } else {
      absent.push_back(names[i]);
    }
  }
  const std::string page = SharedBy(found);
  if (!page.empty() && KnownLeadTo(page, deadline, look).IsNo()) LearnPlace(*unblocked.probe, page, deadline, look);
  if (of_blocked_.count(page)) {
    listed_ = at[page];
    names_.Judged(listed_, now);
    return true;
  }
  const bool mostly_absent = absent.size() >= std::max(kAbsentAtLeast, kAbsentForOneFound * found.size());
  // Many names have no IPv6 address anyway.
  if (!resolves || unblocked.probe->type != DnsType::kA || !mostly_absent) return false;
  listed_ = absent[0];
  names_.JudgedByTheirAbsence(std::move(absent), now);
  return true;
}

bool DnsEye::AreBlocked(const ProbeOptions& probe, const Deadline& deadline, Instant now, DnsLook& look) {
  const bool was_unknown = names_.WasUnknown(now);
  const std::vector<std::string> names = names_.ToBeCounted(now);
  std::vector<DnsQuery> queries;
  for (auto& name : names) queries.push_back(QueryOf(probe, name));
  const auto outcomes = Send(queries, DnsTransport::kUdp, deadline);
  std::string last = listed_;
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    look.chaos_sent += outcomes[i].sent;
    if (AdBy(probe, Judge(probe, outcomes[i]), deadline, look) != Ad::kBlocked) continue;
    look.blocked_beside += outcomes[i].sent;
    last = names[i];
    names_.Count(last, now);
  }
  names_.Count(listed_, now);
  if (was_unknown && !names_.ShouldBeBlocked(now)) {
    names_.BlockedAlone(listed_, now);
    return false;
  }
  names_.Judged(listed_, now);
  names_.Count(last, now);  // The next name in the rotation is then unused.
  return true;
}

void DnsEye::JudgeListed(const Probes& probes, const Deadline& deadline, Instant now, DnsLook& look) {
  auto ads = Which(probes, look, IsListed);
  const Asked *found = nullptr, *absent = nullptr;
  bool blocked = false;
  for (auto& ad : ads) {
    if (ad.seen->outcome == ProbeOutcome::kLocalError) return;
    Ad is = AdBy(*ad.probe, *ad.seen, deadline, look);
    if (is == Ad::kFound && IsOwnAddress(*ad.probe, ad.seen->address, deadline, look)) is = Ad::kBlocked;
    blocked = blocked || is == Ad::kBlocked;
    if (is == Ad::kBlocked)
      ad.seen->outcome = ProbeOutcome::kPassed;
    else if (is == Ad::kFound)
      found = found ? found : &ad;
    else
      absent = absent ? absent : &ad;
  }
  if (found == nullptr && absent == nullptr && !blocked) return;
  const AdsWere were = std::exchange(ads_were_, {blocked, found != nullptr});
  // Without an upstream, a missing address says nothing about blocking.
  if (found == nullptr && !blocked && !ResolvesBy(probes_, look)) return;
  auto end = [&](ProbeOutcome outcome) {
    for (auto& ad : ads) ad.seen->outcome = outcome;
  };
  auto pass = [&] { end(ProbeOutcome::kPassed); };
  // A blocked name may have addresses of only one family.
  if (found == nullptr && blocked)
    return end(AreBlocked(*ads[0].probe, deadline, now, look) ? ProbeOutcome::kPassed : ProbeOutcome::kUnlisted);
  if (found == nullptr && names_.by_absence()) {
    names_.JudgedByTheirAbsence({}, now);
    return pass();
  }
  if (IsAnyBlocked(found ? *found : *absent, were != ads_were_, deadline, now, look)) {
    if (names_.by_absence()) return pass();
    for (auto& ad : ads) AskAgain(*ad.probe, deadline, *ad.seen);
    for (auto& ad : ads) {
      const Ad is = AdBy(*ad.probe, *ad.seen, deadline, look);
      // The block page may have an address in each family.
      const bool page =
          is == Ad::kFound && !of_blocked_.count(ad.seen->address) && IsAnyBlocked(ad, true, deadline, now, look);
      if (page) AskAgain(*ad.probe, deadline, *ad.seen);
      if (is == Ad::kAbsent) ad.seen->outcome = ProbeOutcome::kPassed;
    }
    return;
  }
  const bool should = blocked || names_.ShouldBeBlocked(now);
  for (auto& ad : ads)
    if (ad.seen->outcome != ProbeOutcome::kPassed)
      ad.seen->outcome = should ? ProbeOutcome::kNotBlocked : ProbeOutcome::kUnlisted;
  names_.Judged("", now);
}
