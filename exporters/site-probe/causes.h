#pragma once
#include "common/verdict/cause.h"
#include "exporters/site-probe/evidence.h"

// The causes that the status page, ha_cause_info and the alerts report.

// The cause for a site whose last request failed for this reason.
const Cause& CauseOf(Reason reason);

// Why the clients of a resolver are not served, or not known to be. `result` is what the look's request proves, and
// `has_responded` is whether the resolver has ever given a conclusive response. Null if the request passed.
const Cause* CauseOfPath(const PathLook& look, Result result, bool has_responded);

// For a site that is up.
extern const Cause kAddressFails, kSomeRequestsFail, kSlow;
// For a site whose state is unknown.
extern const Cause kNeverSeenFromInside, kNoIpv6, kOnlyRedirects, kBehindProxy;
// For a check.
extern const Cause kOtherAddressFails, kOwnNetworkFails;
// For an authoritative name server that differs from another one.
extern const Cause kNameServerKeepsFailedSite, kNameServerLacksName, kNameServerDisagrees, kNameServerFails;
// For each authoritative name server, while caches or other servers still serve the clients.
extern const Cause kAllNameServersFail;
