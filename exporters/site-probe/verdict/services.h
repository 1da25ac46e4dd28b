#pragma once
#include <string>

#include "common/verdict/service.h"
#include "exporters/site-probe/check_result.h"
#include "exporters/site-probe/config.h"

// The kinds of service whose outages are measured.
ServiceOptions SiteServiceOptions(const SitesOptions& options, const std::string& site);
ServiceOptions PathServiceOptions(const SitesOptions& options, const std::string& resolver);
ServiceOptions AllClientsServiceOptions(const SitesOptions& options);
// For one of the user's own checks, whose result holds for `patience`.
ServiceOptions CheckServiceOptions(const std::string& scope, bool pages, Duration patience);

// The share of the time that intermittent failures must fill to be one outage. One broken server of three behind a load
// balancer stays below it, because the site is then degraded and a failover would be the wrong remedy.
inline constexpr double kSiteOutageShare = 0.4;

// Passes one request for the public URL to `service`. A request that is waited for beyond `timeout` covers several
// attempts, so that a server that hangs is detected as quickly as one that refuses connections.
OutageWatch::Event RecordRequest(Service& service, const Attempt& attempt, const CheckResult& result, Duration timeout,
                                 const Now& now);
