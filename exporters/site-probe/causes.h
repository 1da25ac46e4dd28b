#pragma once
#include "common/verdict/cause.h"
#include "exporters/site-probe/evidence.h"

// The causes that the status page, ha_cause_info and the alerts report.

// Why a request failed. It has the level of a check that does not page.
Found CauseOf(Reason reason);
Found CauseOf(const CheckResult& result);
// "reports that its database is down", for the path "/database" under `needs`.
std::string LackInWords(const std::string& need);
// The fault as which a result of CauseOfPath() counts, for a path that is down.
const Cause& FaultOfPath(const Cause& why, bool others_serve);

// Why the clients of a resolver are not served, or not known to be. `result` is what the look's request proves, and
// `has_responded` is whether the resolver has ever given a conclusive response. Null if the request passed.
const Cause* CauseOfPath(const PathLook& look, Result result, bool has_responded);

// For a resolver that responds with REFUSED.
extern const Cause kResolverRefuses;
// For a site that is up.
extern const Cause kAddressFails, kSomeRequestsFail, kSlow, kStandbyNotReady, kProviderCheckFails;
// For a standby that lacks only what its promotion will provide, and for the clients that are sent there.
extern const Cause kAwaitsPromotion, kProviderCheckMisleads, kSentToStandby, kDnsReturnAwaited;
// For a site that is down.
extern const Cause kActiveSiteDown, kAllSitesDown, kFormerSiteDown, kFailoverIsOverdue;
// For a site whose state is unknown.
extern const Cause kStateUnknown, kNeverSeenFromInside, kNoIpv6, kOnlyRedirects, kBehindProxy;
// For the public name, if its outages keep recurring. See downtime.h.
extern const Cause kOftenDown, kFailsOften;
// Likewise for a site, a resolver, a check and a tunnel.
extern const Cause kActiveSiteOftenFails, kSiteOftenFails, kSiteFailsOften, kStandbyOftenNotReady, kResolverFailsOften,
    kPagingCheckOftenFails, kCheckFailsOften, kTunnelOftenDown;
// For a check.
extern const Cause kOtherAddressFails, kOwnNetworkFails, kPagingCheckFails, kCheckIsUnknown, kDependencyFails,
    kCertificateOverdue, kCheckIsSlow, kPagingCheckFailsInTurn;
// For the exporter's other sources.
extern const Cause kTunnelDown, kTunnelTooNarrow, kTunnelsUnwatched, kAnchorFails, kTargetsSkipped;
// For a measurement that keeps failing while the others succeed.
extern const Cause kNeedUnwatched, kAddressUnwatched, kResolverUnwatched, kResolverWithoutResult, kAnchorUnwatched;
// For an authoritative name server that differs from another one.
extern const Cause kNameServerKeepsFailedSite, kNameServerLacksName, kNameServerDisagrees, kNameServerFails;
// For each authoritative name server, while caches or other servers still serve the clients.
extern const Cause kAllNameServersFail;
