#include "exporters/site-probe/eyes/check_eyes.h"

#include <algorithm>

#include "common/net/net.h"
#include "exporters/site-probe/eyes/check.h"

using namespace std::chrono_literals;

namespace {

constexpr std::size_t kMaxForeignAddresses = 4;
constexpr std::size_t kMaxProvenAddresses = 256;  // A private load balancer may change its addresses every day.

// If DNS returns several sites, the result with the highest severity stands for the path. A refused connection ranks
// lowest, because clients then go on to the next address.
enum class Severity { kRefused, kServed, kUnknown, kNotServed };

Severity SeverityOf(const CheckResult& result) {
  const PollOutcome outcome = result.outcome();
  if (outcome == PollOutcome::kRefusingWork || outcome == PollOutcome::kSilent) return Severity::kNotServed;
  if (outcome == PollOutcome::kRejectsExporter || outcome == PollOutcome::kLocalError) return Severity::kUnknown;
  return result.passed() ? Severity::kServed : Severity::kRefused;
}

// Returns the site to which the addresses belong, even if there are foreign ones among them. Otherwise it returns
// kSeveralSites, kForeignAddress or kNoAddress.
std::string DestinationOf(const DnsResult& dns, const SiteAddresses& sites) {
  std::string destination;
  for (auto& address : dns.addresses) {
    const std::string here = SiteAt(address, sites);
    if (!destination.empty() && !here.empty() && here != destination) return kSeveralSites;
    if (!here.empty()) destination = here;
  }
  if (!destination.empty()) return destination;
  return dns.addresses.empty() ? kNoAddress : kForeignAddress;
}

bool HasPublicAddress(const SiteAddresses& sites) {
  for (auto& [site, addresses] : sites)
    for (auto& address : addresses)
      if (IsNumeric(address) && !IsPrivate(address)) return true;
  return false;
}

}  // namespace

// For a site that is configured by name, replaces the name's current or last known addresses by that name. Returns
// false if one of the remaining addresses might belong to a name that has never been resolved.
bool PathEye::ReplaceBySiteNames(std::vector<std::string>& addresses, const Deadline& deadline) {
  bool all_resolved = true;
  for (auto& [site, entries] : sites_) {
    for (auto& name : entries) {
      if (IsNumeric(name)) continue;
      std::vector<std::string>& known = last_addresses_[name];
      if (auto current = AddressesOf(name, network_, deadline); current.ok()) known = *std::move(current);
      auto belongs_to_name = [&](auto& address) {
        return std::any_of(known.begin(), known.end(), [&](auto& own) { return SameAddress(own, address); });
      };
      std::replace_if(addresses.begin(), addresses.end(), belongs_to_name, name);
      all_resolved = all_resolved && !known.empty();
    }
  }
  return all_resolved ||
         std::ranges::none_of(addresses, [&](auto& address) { return SiteAt(address, sites_).empty(); });
}

DnsResult PathEye::Resolve(const Deadline& deadline) {
  const Duration timeout = maybe_slow_ ? std::max(check_.timeout, kResolverTimeout) : check_.timeout;
  const std::string name = HostOf(check_);
  DnsResult dns = QueryAddresses(server_, name, network_, deadline.AtMost(timeout), &edns_);
  maybe_slow_ = dns.responded ? dns.took > check_.timeout : !maybe_slow_;
  if (ReplaceBySiteNames(dns.addresses, deadline.AtMost(check_.timeout / 4))) return dns;
  return {.detail = resolver_ + " may lead to a site whose name has no address here"};
}

bool PathEye::HasTimeForRequest(const Deadline& deadline) const {
  return deadline.Left() >= check_.timeout + ReserveForDistance(check_);
}

CheckResult PathEye::ClassifyForeign(const std::string& address, CheckResult result) {
  const std::string leads_there = resolver_ + " leads to " + address;
  // For the resolver's clients this may be a server in their own network, and for the exporter another host or none.
  if (IsPrivate(address) && HasPublicAddress(sites_)) {
    if (result.passed() && proven_private_addresses_.size() >= kMaxProvenAddresses) proven_private_addresses_.clear();
    if (result.passed()) proven_private_addresses_.insert(address);
    if (!proven_private_addresses_.contains(address))
      return {.reason = Reason::kLocalError,
              .detail = leads_there + ", a private address, which may be another host for its clients",
              .at_doubtful_address = result.outcome() != PollOutcome::kRejectsExporter};
  }
  // These reasons are kept, because the verdict may trace them to the exporter's own URL, clock or CA certificates.
  const bool maybe_local_cause = result.reason == Reason::kRedirect || result.reason == Reason::kCertificateExpired ||
                                 HasUnknownIssuer(result.reason);
  const bool fails = result.outcome() == PollOutcome::kRefusingWork || result.outcome() == PollOutcome::kClosed;
  if (!fails || maybe_local_cause) return result;
  result.detail = leads_there + ", which belongs to no site: " + std::string(ReasonWords(result.reason));
  result.reason = Reason::kDnsForeign;
  return result;
}

// Also requests an address that belongs to no site, because a proxy may serve clients there. It gets no credentials.
std::optional<SharedEndpoint::Response> PathEye::RequestAt(const std::string& address, bool regular,
                                                           const Deadline& deadline) {
  CheckOptions check = AtAddress(check_, address);
  const bool foreign = SiteAt(address, sites_).empty();
  if (foreign) std::get<HttpCheck>(check.what).ForgetSecrets();
  if (foreign && !network_.Allows(address, HostOf(check))) {
    // If only the configuration forbids the address, clients may be served there. No server has one like 0.0.0.0.
    const Reason reason = NetworkPolicy().Allows(address, HostOf(check)) ? Reason::kAddressDenied : Reason::kDnsForeign;
    const std::string detail = resolver_ + " leads to " + address + ": " + std::string(ReasonWords(reason));
    return SharedEndpoint::Response{{reason, detail}, Clock::now(), Clock::now()};
  }
  endpoint_ = SharedEndpointFor(check, network_);
  auto response = endpoint_->Poll("path " + resolver_, deadline, regular);
  if (!response || response->pending) return std::nullopt;
  if (foreign) response->result = ClassifyForeign(address, std::move(response->result));
  return response;
}

// Clients try a site's addresses in turn, so they are served if one works. The site's own check reports the others.
// `times` grows to include each request, which another eye may have sent earlier.
std::optional<CheckResult> PathEye::RequestSite(const std::string& site, const DnsResult& dns, ::Look& times,
                                                const Deadline& deadline) {
  std::optional<CheckResult> result;
  bool regular = true;
  for (auto& address : dns.addresses) {
    const bool is_first = &address == &dns.addresses.front();
    const bool may_try_more = !site.empty() && HasTimeForRequest(deadline);
    if ((!is_first && !may_try_more) || SiteAt(address, sites_) != site) continue;
    auto response = RequestAt(address, std::exchange(regular, false), deadline);
    if (!response) continue;
    times.begin = std::min(times.begin, response->begin);
    times.end = std::max(times.end, response->end);
    if (!result || response->result.outcome() != PollOutcome::kLocalError) result = std::move(response->result);
    if (result->passed()) break;
  }
  return result;
}

// If DNS returns several sites, each receives a share of the clients, so each is requested.
std::optional<CheckResult> PathEye::RequestAsClient(const PathLook& look, ::Look& times, const Deadline& deadline) {
  // No other eye may hold the endpoint of a foreign address, which knows its distance and its pending request.
  const auto previous = std::exchange(endpoint_, nullptr);
  if (look.dns.addresses.empty()) return CheckResult{look.dns.reason, look.dns.detail};
  std::set<std::string> requested;
  std::optional<CheckResult> worst;
  for (auto& address : look.dns.addresses) {
    const std::string site = SiteAt(address, sites_);
    const bool foreign_beside_site = site.empty() && look.destination != kForeignAddress;
    if (foreign_beside_site || !requested.insert(site).second) continue;
    std::optional<CheckResult> result = RequestSite(site, look.dns, times, deadline);
    if (!result || !worst || SeverityOf(*result) > SeverityOf(*worst)) worst = std::move(result);
    if (!worst) break;  // The site has not responded yet.
  }
  // The sites that work must not be polled faster because one fails.
  if (requested.size() > 1) endpoint_.reset();
  return worst;
}

// Also posts a look without any address, so that the verdict forgets those that are gone.
void PathEye::CheckForeignAddresses(const PathLook& look, const Deadline& deadline) {
  ForeignAddressLook foreign{resolver_, look.destination, {}};
  const Instant begin = Clock::now();
  const bool sends_clients_to_site = has_clients_ && look.destination != kForeignAddress;
  for (auto& address : look.dns.addresses) {
    const bool is_beside_site = sends_clients_to_site && SiteAt(address, sites_).empty();
    if (!is_beside_site || foreign.results.size() >= kMaxForeignAddresses) continue;
    auto response = HasTimeForRequest(deadline) ? RequestAt(address, true, deadline) : std::nullopt;
    foreign.results[address] = response ? std::optional(std::move(response->result)) : std::nullopt;
  }
  board_->Post({{"foreign " + resolver_, begin, Clock::now()}, std::move(foreign)});
}

Instant PathEye::NextPoll(const DnsResult& dns, Instant begin) const {
  const Instant regular = schedule_.After(begin, check_.interval);
  if (endpoint_) return endpoint_->RetryAt().value_or(regular);
  if (dns.reason == Reason::kPassed) return regular;
  if (IsRefusal(OutcomeOf(dns.reason))) return regular + check_.interval;
  return begin + std::max<Duration>(1s, 2 * check_.interval / 3);  // 1.5 times the normal rate.
}

Next PathEye::Look(const Deadline& due) {
  const std::string eye = "path " + resolver_;
  const auto [called, deadline] = BeginPoll(*board_, eye, due);
  PathLook look{resolver_, Resolve(deadline), "", std::nullopt};
  look.destination = DestinationOf(look.dns, sites_);
  ::Look times{eye, called, Clock::now()};
  if (has_clients_) look.http = RequestAsClient(look, times, deadline);
  if (!look.http) times.end = Clock::now();

  Next next{.status = {}, .at = NextPoll(look.dns, called), .tried = !has_clients_ || look.http};
  if (look.http)
    next.status = look.http->ToStatus();
  else if (!look.dns.responded)
    next.status = absl::DeadlineExceededError(look.dns.detail);
  board_->Post({times, look, look.dns.server_address.empty() ? ResolvedName() : JustResolved(server_.host)});
  // These come last, so that they cannot delay the result for the site.
  if (look.dns.conclusive()) CheckForeignAddresses(look, deadline);
  return next;
}
