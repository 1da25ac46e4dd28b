#include "exporters/site-probe/causes.h"

#include <deque>

const Cause kAddressFails{"address_fails", "this address fails, while another address of the site is up",
                          "Remove this address from DNS, or repair the server behind it.", "SiteAddressDown",
                          FaultLevel::kDanger};
const Cause kSomeRequestsFail{"some_requests_fail", "some requests fail, and others are served",
                              "Look for one broken server of several behind the load balancer.", "SiteRequestsFail",
                              FaultLevel::kDanger};
const Cause kSlow{"slow", "responds, but slower than the timeout of the checks", "", "SiteSlow", FaultLevel::kDefect};
const Cause kNeverSeenFromInside{"never_seen_from_inside",
                                 "has never responded to this exporter, which runs inside it: many routers do not "
                                 "support hairpin NAT",
                                 "Run an exporter outside of this site.", "SiteNobodyLooking", FaultLevel::kDanger};
const Cause kNoIpv6{"no_ipv6", "has not responded, nor has any other IPv6 server: the exporter's host may lack IPv6",
                    "Configure an anchor with an IPv6 address.", "SiteNobodyLooking", FaultLevel::kDanger};
const Cause kOnlyRedirects{"only_redirects",
                           "has only ever redirected: the target of the redirect may be the real public URL",
                           "Configure that URL under public, or follow the redirect with redirects: 1.",
                           "SiteNobodyLooking", FaultLevel::kDanger};
const Cause kBehindProxy{
    "behind_proxy",
    "does not respond to this exporter, while clients are served at another address: it may accept only a proxy",
    "Allow requests from the exporter's address at the site.", "SiteNobodyLooking", FaultLevel::kDanger};
const Cause kOtherAddressFails{"address_fails", "one address of its name fails, while another one serves", "",
                               "SiteDependencyDown", FaultLevel::kDefect};
const Cause kOwnNetworkFails{"own_network_fails",
                             "no anchor responds either, so the exporter's own network may be down",
                             "Check the network of the exporter's host.", "SiteNobodyLooking", FaultLevel::kDanger};
const Cause kNameServerKeepsFailedSite{
    "name_server_keeps_failed_site", "still returns a site that is down, unlike another name server of the zone",
    "Update the zone on that name server.", "SiteClientsNotServed", FaultLevel::kOutage};
const Cause kNameServerLacksName{"name_server_lacks_name",
                                 "has no address for the public name, unlike another name server of the zone",
                                 "Update the zone on that name server.", "SiteClientsNotServed", FaultLevel::kOutage};
const Cause kNameServerDisagrees{"name_server_disagrees", "returns another site than another name server of the zone",
                                 "Check the zone transfers to that name server.", "SiteResolverStale",
                                 FaultLevel::kDefect};
const Cause kNameServerFails{"name_server_fails", "gives no usable response, unlike another name server of the zone",
                             "Check that this name server runs, has the zone, and admits the exporter.",
                             "SiteResolverDown", FaultLevel::kDefect};
const Cause kAllNameServersFail{
    "name_server_fails", "gives no address for the public name, nor does any other listed name server of the zone",
    "Check the name servers before the caches expire: they may be down, lack the record, or reject the exporter.",
    "SiteResolverDown", FaultLevel::kDefect};

const Cause kActiveSiteDown{"site_down", "does not serve the clients that are sent to it", "", "SiteDown",
                            FaultLevel::kOutage};
const Cause kAllSitesDown{"site_down", "is down, like all other sites", "", "SitesDown", FaultLevel::kOutage};
const Cause kFormerSiteDown{"former_site_down", "is down, and its clients have moved to another site", "", "SiteDown",
                            FaultLevel::kDanger};
const Cause kStandbyNotReady{"standby_not_ready", "fails the DNS provider's check, so DNS would not fail over to it",
                             "", "SiteStandbyNotReady", FaultLevel::kDanger};
const Cause kStateUnknown{"state_unknown", "its state is unknown", "", "SiteNobodyLooking", FaultLevel::kDanger};
const Cause kFailoverIsOverdue{"failover_overdue", "is down, and DNS still returns it after the failover was due", "",
                               "SiteFailoverOverdue", FaultLevel::kOutage};
const Cause kProviderCheckFails{"provider_check_fails", "serves clients, but fails the DNS provider's check",
                                "Compare provider_url with what the provider checks, and let the exporter request it.",
                                "SiteNeedsAttention", FaultLevel::kDefect};
const Cause kAwaitsPromotion{"awaits_promotion", "awaits its promotion", "", "", FaultLevel::kNote};
const Cause kProviderCheckMisleads{
    "provider_check_misleads", "passes the DNS provider's check, although it cannot serve users before its promotion",
    "Let the provider check a URL that fails without the database, such as /health/ready, and set provider_url to it.",
    "SiteProviderCheckMisleads", FaultLevel::kDefect};
const Cause kSentToStandby{
    "sent_to_standby", "sends clients to a standby that awaits its promotion",
    "If another site is up, move DNS back there, and do not promote. If none is up, wait for the "
    "lost site, or promote the standby as the procedure for a lost site describes.",
    "SiteUnreachable", FaultLevel::kOutage};
const Cause kDnsReturnAwaited{"dns_return_awaited", "sends clients to a standby, although a preferred site is up again",
                              "Wait for DNS to return to the site that is up again. Do not promote the standby.",
                              "SiteUnreachable", FaultLevel::kOutage};
constexpr char kCompareOutages[] =
    "Look for what the outages on the status page have in common, and read the server's log at those times.";
const Cause kOftenDown{"often_down", "users are without the service again and again", kCompareOutages, "SiteOftenDown",
                       FaultLevel::kOutage};
const Cause kFailsOften{"fails_often", "users are without the service now and then", kCompareOutages,
                        "ServiceFailsOften", FaultLevel::kDefect};
const Cause kActiveSiteOftenFails{"often_down", "fails its users again and again", kCompareOutages, "SiteRequestsFail",
                                  FaultLevel::kOutage};
const Cause kSiteOftenFails{"often_down", "fails again and again", kCompareOutages, "SiteRequestsFail",
                            FaultLevel::kDanger};
const Cause kSiteFailsOften{"fails_often", "its requests fail now and then", kCompareOutages, "ServiceFailsOften",
                            FaultLevel::kDefect};
const Cause kStandbyOftenNotReady{"often_down", "fails again and again, so DNS may not fail over to this site", "",
                                  "SiteStandbyNotReady", FaultLevel::kDanger};
const Cause kResolverFailsOften{"fails_often", "fails its clients repeatedly", kCompareOutages, "ServiceFailsOften",
                                FaultLevel::kDefect};
const Cause kPagingCheckOftenFails{"often_down", "fails again and again", "", "SiteCheckDown", FaultLevel::kOutage};
const Cause kTunnelOftenDown{"fails_often", "traffic is lost again and again", "", "SiteVpnDown", FaultLevel::kDefect};
const Cause kPagingCheckFails{"check_fails", "fails", "", "SiteCheckDown", FaultLevel::kOutage};
const Cause kPagingCheckFailsInTurn{"some_requests_fail", "many attempts fail while others pass", "", "SiteCheckDown",
                                    FaultLevel::kOutage};
const Cause kCheckIsUnknown{"check_unknown", "has no result", "", "SiteCheckUnknown", FaultLevel::kDefect};
const Cause kCheckFailsOften{"check_fails_often", "some attempts fail while others pass", "", "SiteCheckFailsOften",
                             FaultLevel::kDefect};
const Cause kCheckIsSlow{"slow", "keeps taking at least half of its timeout", "", "SiteSlow", FaultLevel::kDefect};
const Cause kDependencyFails{"dependency_fails", "reports that a dependency is down", "", "SiteDependencyDown",
                             FaultLevel::kDefect};
const Cause kCertificateOverdue{"certificate_overdue", "a certificate is overdue for renewal", "",
                                "SiteCertificateExpiring", FaultLevel::kDefect};
const Cause kTunnelDown{"tunnel_down", "no traffic passes through the VPN tunnel", "", "SiteVpnDown",
                        FaultLevel::kDefect};
const Cause kTunnelTooNarrow{"tunnel_mtu", "small packets pass through the VPN tunnel, but large ones do not",
                             "Compare the MTU of the tunnel with the check's bytes, and with what the link carries.",
                             "SiteVpnDown", FaultLevel::kDefect};
const Cause kTunnelsUnwatched{"tunnels_unwatched", "the state of the VPN tunnels is no longer updated", "",
                              "SiteVpnUnwatched", FaultLevel::kDefect};
const Cause kAnchorFails{"anchor_fails", "this anchor does not respond", "", "SiteAnchorDown", FaultLevel::kDefect};
const Cause kTargetsSkipped{"targets_skipped", "a file is skipped wholly or in part, because it has errors",
                            "Correct the file. The log names each error.", "SiteNeedsAttention", FaultLevel::kDefect};

constexpr char kAllowExporter[] = "Allow queries from this host at the resolver, or configure another resolver.";
const Cause kResolverRefuses{"resolver_refuses", "refuses the queries of this exporter", kAllowExporter,
                             "SiteNobodyLooking", FaultLevel::kDanger};
const Cause kResolverUnwatched{"resolver_unwatched",
                               "has begun to refuse the queries of this exporter, so its clients are not watched",
                               kAllowExporter, "SiteNeedsAttention", FaultLevel::kDefect};
const Cause kResolverWithoutResult{"resolver_unwatched", "its polls no longer give a result, so it is not watched",
                                   "Read the error in the exporter's log.", "SiteNeedsAttention", FaultLevel::kDefect};
const Cause kNeedUnwatched{
    "need_unwatched", "its response does not report the health of one of its needs, which is therefore not watched",
    "Compare the paths under needs with the response of the public URL.", "SiteNeedsAttention", FaultLevel::kDefect};
const Cause kAddressUnwatched{
    "address_unwatched", "the requests to one of its addresses are inconclusive, so that address is not watched",
    "Let that address admit the exporter. The log has the error.", "SiteNeedsAttention", FaultLevel::kDefect};
const Cause kAnchorUnwatched{"anchor_unwatched",
                             "the exporter cannot send a request to this anchor, so it is not watched",
                             "Correct the anchor, or allow the exporter to ping. The log has the error.",
                             "SiteNeedsAttention", FaultLevel::kDefect};

namespace {

constexpr char kCheckRecord[] = "Check that the record still exists at your DNS provider.";

const Cause kNameGone{"name_gone", "reports that the public name does not exist", kCheckRecord, "SiteUnreachable",
                      FaultLevel::kOutage};
const Cause kNameWithoutAddress{"name_without_address", "has no address for the public name", kCheckRecord,
                                "SiteUnreachable", FaultLevel::kOutage};
const Cause kNameError{"name_error", "responds with an error to queries for the public name",
                       "Check that the name servers of the zone respond, and that its DNSSEC signatures are valid.",
                       "SiteUnreachable", FaultLevel::kOutage};
const Cause kWrongAddress{
    "name_leads_astray", "sends clients to an address that belongs to no site and does not serve them",
    "If that address is a proxy or CDN, check it and its way to the sites. Otherwise correct the record.",
    "SiteUnreachable", FaultLevel::kOutage};
const Cause kNameBlocked{"name_blocked", "blocks the public name", "Allow the name there.", "SiteClientsNotServed",
                         FaultLevel::kOutage};
const Cause kResolverTimesOut{"resolver_silent", "does not respond", "", "SiteResolverDown", FaultLevel::kDefect};
const Cause kResolverNeverResponded{"never_answered",
                                    "has never responded to this exporter, but may serve its own clients",
                                    kAllowExporter, "SiteNobodyLooking", FaultLevel::kDanger};
const Cause kResolverDeniesAll{"resolver_denies_all", "has no address for any name",
                               "Check that resolver and its upstreams.", "SiteClientsNotServed", FaultLevel::kOutage};
const Cause kDestinationFails{"site_fails", "sends clients to a site that does not serve them", "", "SiteUnreachable",
                              FaultLevel::kOutage};
const Cause kPrivateRecord{
    "name_leads_astray", "returns a private address from the public record, which belongs to no site",
    "Correct the record, and the DNS updater that wrote it.", "SiteUnreachable", FaultLevel::kOutage};
const Cause kPrivateAddress{
    "path_unproven", "sends clients to a private address that belongs to no site and does not serve the exporter",
    "If the public record has that address, correct it. Otherwise run an exporter in that network.",
    "SiteNobodyLooking", FaultLevel::kDanger};
const Cause kNoClientServed{"no_client_served", "does not serve its clients, nor does any other resolver", "",
                            "SiteUnreachable", FaultLevel::kOutage};
const Cause kSomeClientsNotServed{"clients_not_served", "does not serve its clients", "", "SiteClientsNotServed",
                                  FaultLevel::kDanger};
const Cause kPathUnproven{"path_unproven", "sends clients to an address that the exporter cannot verify", "",
                          "SiteNobodyLooking", FaultLevel::kDanger};

// It has an entry for each reason, in their order.
const std::deque<Cause> kFailedRequests = [] {
  std::deque<Cause> causes;
  for (int index = 0; index <= static_cast<int>(Reason::kLocalError); ++index) {
    const auto reason = static_cast<Reason>(index);
    const char* do_now = reason == Reason::kClockWrong ? "Set the clock of the exporter's host." : "";
    causes.emplace_back(ReasonName(reason), ReasonWords(reason), do_now, "SiteDependencyDown",
                        reason == Reason::kPassed ? FaultLevel::kNote : FaultLevel::kDefect);
  }
  return causes;
}();

}  // namespace

Found CauseOf(Reason reason) { return {&kFailedRequests.at(static_cast<std::size_t>(reason))}; }

Found CauseOf(const CheckResult& result) {
  const Reason reason = result.reason;
  Found found = CauseOf(reason);
  if (reason == Reason::kDependencyDown) found.wording = result.detail;
  const bool is_about_status = reason == Reason::kStatus || reason == Reason::kDenied || reason == Reason::kRedirect;
  if (is_about_status && result.status > 0)
    found.wording = std::string(found.cause->is) + " (" + std::to_string(result.status) + ")";
  return found;
}

std::string LackInWords(const std::string& need) { return "reports that its " + need.substr(1) + " is down"; }

const Cause& FaultOfPath(const Cause& why, bool others_serve) {
  if (!others_serve) return kNoClientServed;
  const bool clients_fall_back = &why == &kResolverTimesOut || &why == &kNameError;
  return clients_fall_back ? kResolverTimesOut : kSomeClientsNotServed;
}

const Cause* CauseOfPath(const PathLook& look, Result result, bool has_responded) {
  if (look.http->passed()) return nullptr;
  if (look.dns.reason == Reason::kDnsRefused) return &kResolverRefuses;
  if (look.dns.reason == Reason::kDnsDeniesAll) return &kResolverDeniesAll;
  if (!look.dns.responded) return has_responded ? &kResolverTimesOut : &kResolverNeverResponded;
  if (look.http->at_doubtful_address) return result == Result::kFail ? &kPrivateRecord : &kPrivateAddress;
  if (result != Result::kFail) return &kPathUnproven;
  const std::string address = look.dns.addresses.empty() ? "" : look.dns.addresses.front();
  if (address == "0.0.0.0" || address == "::") return &kNameBlocked;
  switch (look.http->reason) {
    case Reason::kNameNotFound:
      return &kNameGone;
    case Reason::kDnsNoAddress:
      return &kNameWithoutAddress;
    case Reason::kDnsError:
      return &kNameError;
    case Reason::kDnsForeign:
      return &kWrongAddress;
    default:
      return look.destination == kForeignAddress ? &kWrongAddress : &kDestinationFails;
  }
}
