#pragma once
#include <set>
#include <string>
#include <vector>

#include "common/topology/machine_directory.h"

// Decides from the reports of all exporters whether a whole site has failed, or the link to it. No exporter can do that
// by itself: the database servers of a lost site are as silent as those behind a broken link.

// Members of PostgreSQL have this role if they would accept writes beside the new leader once they are started.
inline constexpr char kFormerLeaderRole[] = "former leader";
// The subject of the fault that clients are sent to a standby site that awaits its promotion.
inline constexpr char kUnpromotedStandby[] = "unpromoted standby";

enum class FailureExtent {
  kPart,        // The site is up and responds. It is listed only because it has a former leader.
  kLink,        // The site serves the public name, but nothing else there responds.
  kSiteOrLink,  // Nothing there responds, and it is unknown whether the site serves the public name.
  kSite,        // The site is down, and its database servers are silent or have been replaced.
};

struct SiteFailure {
  std::string site;
  std::string public_name = {};  // See PublicNameOf().
  FailureExtent extent = FailureExtent::kPart;
  Tri up = {};                                // Whether it serves the public name, according to site-probe.
  std::set<std::string> leaders = {};         // The PostgreSQL members there that were the last to lead.
  std::set<std::string> former_leaders = {};  // Those that a member on another site has replaced.
  std::set<std::string> serving_sites = {};   // The sites that serve the users now, as far as that is known.
  std::set<std::string> exporter_urls = {};   // Of the exporters that run there.
};

// "www.example.org", as the cards of its exporters call it. It is "the public name" unless they give exactly one.
std::string PublicNameOf(const std::vector<Reporter>& reporters);

// Returns nothing if all sites are healthy, or if only parts have failed.
std::vector<SiteFailure> SiteFailuresOf(const std::vector<Reporter>& reporters, const MachineDirectory& machines);
