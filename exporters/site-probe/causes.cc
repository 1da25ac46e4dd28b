#include "exporters/site-probe/causes.h"

const Cause kAddressFails{"address_fails", "this address fails, while another address of the site is up",
                          "Remove this address from DNS, or repair the server behind it.", "SiteAddressDown"};
const Cause kSomeRequestsFail{"some_requests_fail", "some requests fail, and others are served",
                              "Look for one broken server of several behind the load balancer.", "SiteRequestsFail"};
const Cause kSlow{"slow", "responds, but slower than the timeout of the checks", "", "SiteSlow"};
const Cause kNeverSeenFromInside{"never_seen_from_inside",
                                 "has never responded to this exporter, which runs inside it: many routers do not "
                                 "support hairpin NAT",
                                 "Run an exporter outside of this site.", "SiteNobodyLooking"};
const Cause kNoIpv6{"no_ipv6", "has not responded, nor has any other IPv6 server: the exporter's host may lack IPv6",
                    "Configure an anchor with an IPv6 address.", "SiteNobodyLooking"};
const Cause kOnlyRedirects{
    "only_redirects", "has only ever redirected: the target of the redirect may be the real public URL",
    "Configure that URL under public, or follow the redirect with redirects: 1.", "SiteNobodyLooking"};
const Cause kBehindProxy{
    "behind_proxy",
    "does not respond to this exporter, while clients are served at another address: it may accept only a proxy",
    "Allow requests from the exporter's address at the site.", "SiteNobodyLooking"};
const Cause kOtherAddressFails{"address_fails", "one address of its name fails, while another one serves", "",
                               "SiteDependencyDown"};
const Cause kOwnNetworkFails{"own_network_fails", "no anchor responds either, so the exporter's own network has failed",
                             "Check the network of the exporter's host.", "SiteNobodyLooking"};
const Cause kNameServerKeepsFailedSite{
    "name_server_keeps_failed_site", "still returns a site that is down, unlike another name server of the zone",
    "Update the zone on that name server, or stop it so that resolvers use the others.", "SiteClientsNotServed"};
const Cause kNameServerLacksName{
    "name_server_lacks_name", "has no address for the public name, unlike another name server of the zone",
    "Update the zone on that name server, or stop it so that resolvers use the others.", "SiteClientsNotServed"};
const Cause kNameServerDisagrees{"name_server_disagrees", "returns another site than another name server of the zone",
                                 "Check the zone transfers to that name server.", "SiteResolverStale"};
const Cause kNameServerFails{"name_server_fails", "gives no usable response, unlike another name server of the zone",
                             "Check that this name server runs, has the zone, and admits the exporter.",
                             "SiteResolverDown"};
const Cause kAllNameServersFail{
    "name_server_fails", "gives no address for the public name, nor does any other listed name server of the zone",
    "Check the name servers before the caches expire: they may be down, lack the record, or reject the exporter.",
    "SiteResolverDown"};

namespace {

constexpr char kCheckRecord[] = "Check that the record still exists at your DNS provider.";
constexpr char kAllowExporter[] = "Allow queries from this host at the resolver, or configure another resolver.";

constexpr Cause kNameGone{"name_gone", "reports that the public name does not exist", kCheckRecord, "SiteUnreachable"};
constexpr Cause kNameWithoutAddress{"name_without_address", "has no address for the public name", kCheckRecord,
                                    "SiteUnreachable"};
constexpr Cause kNameError{"name_error", "responds with an error to queries for the public name",
                           "Check that the name servers of the zone respond, and that its DNSSEC signatures are valid.",
                           "SiteUnreachable"};
constexpr Cause kWrongAddress{
    "name_leads_astray", "sends clients to an address that belongs to no site and does not serve them",
    "If that address is a proxy or CDN, check it and its way to the sites. Otherwise correct the record.",
    "SiteUnreachable"};
constexpr Cause kNameBlocked{"name_blocked", "blocks the public name", "Allow the name there.", "SiteClientsNotServed"};
constexpr Cause kResolverTimesOut{"resolver_silent", "does not respond", "", "SiteResolverDown"};
constexpr Cause kResolverNeverResponded{"never_answered",
                                        "has never responded to this exporter, but may serve its own clients",
                                        kAllowExporter, "SiteNobodyLooking"};
constexpr Cause kResolverRefuses{"resolver_refuses", "refuses the queries of this exporter", kAllowExporter,
                                 "SiteNobodyLooking"};
constexpr Cause kResolverDeniesAll{"resolver_denies_all", "has no address for any name",
                                   "Check that resolver and its upstreams.", "SiteResolverDown"};
constexpr Cause kDestinationFails{"site_fails", "sends clients to a site that does not serve them", "",
                                  "SiteUnreachable"};
constexpr Cause kPrivateRecord{"name_leads_astray",
                               "returns a private address from the public record, which belongs to no site",
                               "Correct the record, and the DNS updater that wrote it.", "SiteUnreachable"};
constexpr Cause kPrivateAddress{
    "path_unproven", "sends clients to a private address that belongs to no site and does not serve the exporter",
    "If the public record has that address, correct it. Otherwise run an exporter in that network.",
    "SiteNobodyLooking"};
constexpr Cause kPathUnproven{"path_unproven", "sends clients to an address that the exporter cannot verify", "",
                              "SiteNobodyLooking"};

}  // namespace

const Cause& CauseOf(Reason reason) {
  static const auto* all = [] {
    auto* causes = new std::vector<Cause>();
    for (int i = 0; i <= static_cast<int>(Reason::kLocalError); ++i) {
      const auto each = static_cast<Reason>(i);
      causes->push_back({ReasonName(each), ReasonWords(each), "", each == Reason::kPassed ? "" : "SiteDown"});
    }
    Cause& clock = (*causes)[static_cast<std::size_t>(Reason::kClockWrong)];
    clock.do_now = "Set the clock of the exporter's host.";
    clock.runbook = "SiteNobodyLooking";
    return causes;
  }();
  return (*all)[static_cast<std::size_t>(reason)];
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
