
#include <algorithm>

#include "common/dns/client.h"
#include "common/system/errors.h"
#include "exporters/site-probe/eyes/check.h"

namespace {

Reason ReasonOfFailure(const absl::Status& status) {
  if (absl::IsDeadlineExceeded(status)) return Reason::kNoReply;
  if (absl::IsDataLoss(status)) return Reason::kDnsError;
  if (absl::IsUnavailable(status)) return IsRefused(status) ? Reason::kConnectRefused : Reason::kUnreachable;
  return Reason::kLocalError;
}

bool Has(DnsType type, const DnsMessage& message) {
  return std::ranges::any_of(message.authority, [&](auto& record) { return record.type == type; });
}

// A server that is not authoritative and does not recurse refuses the exporter, even with an empty response or a
// referral.
bool IsEvasive(const DnsMessage& message) {
  if (message.authoritative || Has(DnsType::kSoa, message)) return false;
  return !message.recurses || Has(DnsType::kNs, message);
}

bool FindsNothing(const DnsMessage& message) {
  return FollowDnsChain(message).records.empty() && (message.rcode == kRcodeNoError || message.rcode == kRcodeNxDomain);
}

// Some forwarders deny every name when they have no upstream. A query for a name that certainly exists reveals that.
bool DeniesAll(const DnsServer& server, const Deadline& deadline) {
  const auto known = AskDns(server, {{"example.com", DnsType::kA}}, deadline);
  return known.ok() && FindsNothing(known->message);
}

Reason ReasonWithoutAddress(const DnsMessage& message) {
  constexpr int kRcodeNotAuth = 9;
  switch (message.rcode) {
    case kRcodeNoError:
      return IsEvasive(message) ? Reason::kDnsRefused : Reason::kDnsNoAddress;
    case kRcodeNxDomain:
      return Reason::kNameNotFound;
    case kRcodeRefused:
    case kRcodeNotAuth:
      return Reason::kDnsRefused;
    default:
      return Reason::kDnsError;
  }
}

DnsRecordCounts CountRecords(const DnsMessage& message) {
  return {static_cast<int>(message.answers.size()), static_cast<int>(message.authority.size()),
          static_cast<int>(message.additional.size())};
}

bool RefusesEdns(const DnsOutcome& outcome) {
  if (!outcome.answer.ok()) return false;
  const int rcode = outcome.answer->message.rcode;
  return rcode == kRcodeFormErr || rcode == kRcodeNotImp;
}

}  // namespace

DnsResult QueryAddresses(const DnsServer& server, const std::string& name, const NetworkPolicy& network,
                         const Deadline& deadline, bool* edns) {
  const Instant called = Clock::now();
  auto addresses = AddressesOf(server.host, network, deadline);
  const Instant begin = Clock::now();
  DnsResult dns{.lookup = begin - called};
  if (!addresses.ok()) {
    dns.reason = ReasonOfLookup(addresses.status());
    dns.detail = std::string(addresses.status().message());
    return dns;
  }
  std::vector<DnsQuery> queries = {DnsQuery{{name, DnsType::kA}}, DnsQuery{{name, DnsType::kAaaa}}};
  for (DnsQuery& query : queries) query.edns = edns == nullptr || *edns;
  auto outcomes = AskDnsTogether({addresses->front(), server.port}, queries, deadline);
  auto timed_out = [](const DnsOutcome& outcome) { return absl::IsDeadlineExceeded(outcome.answer.status()); };
  if (edns != nullptr && std::all_of(outcomes.begin(), outcomes.end(), timed_out)) *edns = !*edns;
  // Some load balancers reject EDNS. Clients then repeat the query without it (RFC 6891, section 7).
  if (std::any_of(outcomes.begin(), outcomes.end(), RefusesEdns)) {
    for (DnsQuery& query : queries) query.edns = false;
    outcomes = AskDnsTogether({addresses->front(), server.port}, queries, deadline);
  }
  dns.took = Clock::now() - begin;
  dns.server_address = addresses->front();
  if (const auto& first = outcomes.front().answer; first.ok()) dns.records = CountRecords(first->message);
  absl::Status lost;  // The error of a query without a response.
  Reason reason = Reason::kDnsNoAddress;
  bool proven = false;  // The denial comes from the zone that should hold the name.
  for (auto& outcome : outcomes) {
    if (!outcome.answer.ok()) {
      if (lost.ok()) lost = outcome.answer.status();
      continue;
    }
    const DnsMessage& message = outcome.answer->message;
    const DnsChain chain = FollowDnsChain(message);
    for (auto& record : chain.records) dns.addresses.push_back(record.value);
    if (!chain.records.empty() && chain.ttl_seconds)
      dns.ttl_seconds = std::min(dns.ttl_seconds.value_or(*chain.ttl_seconds), *chain.ttl_seconds);
    proven = proven || Has(DnsType::kSoa, message);
    if (const Reason why = ReasonWithoutAddress(message); why != Reason::kDnsNoAddress) reason = why;
  }
  if (!dns.addresses.empty()) {
    dns.responded = true;
    dns.reason = Reason::kPassed;
  } else if (!lost.ok()) {  // The missing response may have held the addresses.
    dns.reason = ReasonOfFailure(lost);
    dns.detail = std::string(lost.message());
  } else {
    dns.responded = true;
    const bool denied = reason == Reason::kDnsNoAddress || reason == Reason::kNameNotFound;
    if (denied && !proven && DeniesAll({addresses->front(), server.port}, deadline)) reason = Reason::kDnsDeniesAll;
    dns.reason = reason;
    dns.detail = "dns " + ToText({server.host, server.port}) + " " + name + ": " + std::string(ReasonWords(reason));
  }
  return dns;
}

CheckResult TryDns(const DnsCheck& check, const NetworkPolicy& network, const Deadline& deadline) {
  const DnsResult dns = QueryAddresses(check.server, check.query, network, deadline);
  CheckResult result{
      .reason = dns.reason, .detail = dns.detail, .wire = {.address = dns.server_address, .records = dns.records}};
  result.phases[0] = dns.lookup;
  result.phases[static_cast<std::size_t>(HttpPhase::kWait)] = dns.took;
  return result;
}
