#include "exporters/pihole/eyes/topology_eyes.h"

#include "common/dns/client.h"
#include "common/endpoint/host_port.h"
#include "common/text/strings.h"

namespace {

// A lost datagram would hide the holder of a route. This is enough to send a query three times to a distant server.
constexpr Duration kCounterTimeout = std::chrono::seconds(1);
// A result that differs from the last one may be a coincidence, so it is repeated early.
constexpr Duration kConfirmAfter = std::chrono::seconds(4);

std::optional<long long> ReadHits(const DnsServer& server, const Deadline& deadline, int& sent) {
  const DnsQuery query{.question = {"hits.bind", DnsType::kTxt, DnsClass::kChaos}};
  const auto [answer, datagrams] = AskDnsTogether(server, {query}, deadline.AtMost(kCounterTimeout)).at(0);
  sent += datagrams;
  if (!answer.ok() || answer->message.answers.empty() || answer->message.answers.front().texts.empty())
    return std::nullopt;
  return ParseExact<long long>(answer->message.answers.front().texts.front());
}

}  // namespace

bool AreOneServer(const HitCounts& earlier, const HitCounts& later) {
  return earlier.first && earlier.first < later.first && later.first < earlier.second && earlier.second < later.second;
}

Duration IdentityEye::LookDeadline(const Addresses& addresses) {
  return (2 * std::ssize(addresses) + 1) * kCounterTimeout;
}

Next IdentityEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  if (begin < not_before_) return {.status = {}, .at = not_before_};  // The board wakes all eyes at each failure.
  not_before_ = begin + kConfirmAfter;
  IdentityLook look;
  std::vector<HitCounts> hits(addresses_.size());
  const auto read = [&](std::size_t i) {
    return ReadHits(addresses_[i].second, deadline, look.sent[addresses_[i].first]);
  };
  for (std::size_t i = 0; i < hits.size(); ++i) hits[i].first = read(i);
  for (std::size_t i = 0; i < hits.size(); ++i)
    if (hits[i].first) hits[i].second = read(i);
  for (std::size_t later = 0; later < hits.size(); ++later)
    for (std::size_t earlier = 0; earlier < later; ++earlier)
      if (AreOneServer(hits[earlier], hits[later]))
        look.same.emplace_back(addresses_[earlier].first, addresses_[later].first);
  const bool changed = std::exchange(last_, look.same) != look.same;
  board_->Post({{"identity", begin, Clock::now()}, "", std::move(look)});
  return {.status = {}, .at = begin + (changed ? kConfirmAfter : interval_)};
}

UpstreamEye::UpstreamEye(std::shared_ptr<EyeBoard<PiholeEvidence>> board, std::string pihole, DnsServer upstream,
                         std::vector<ProbeOptions> probes, Duration interval)
    : board_(std::move(board)),
      pihole_(std::move(pihole)),
      upstream_(std::move(upstream)),
      probes_(std::move(probes)),
      interval_(interval) {
  std::erase_if(probes_, [](auto& probe) {
    return !probe.mandatory || probe.expect == ProbeExpectation::kBlocked || IsLocalName(probe);
  });
}

Next UpstreamEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  std::vector<DnsQuery> queries;
  queries.reserve(probes_.size());
  for (auto& probe : probes_) queries.push_back(QueryOf(probe));
  const std::vector<DnsOutcome> outcomes = AskDnsTogether(upstream_, queries, deadline);
  bool resolves = !probes_.empty();
  for (std::size_t i = 0; i < probes_.size(); ++i)
    resolves = resolves && JudgeAnswer(probes_[i], outcomes[i]).outcome == ProbeOutcome::kPassed;
  const std::string eye = "upstream " + pihole_ + " " + ToText(HostPort{upstream_.host, upstream_.port});
  board_->Post({{eye, begin, Clock::now()}, pihole_, UpstreamLook{upstream_, resolves}});
  return {absl::OkStatus(), begin + interval_};
}
