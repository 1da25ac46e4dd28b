#pragma once
#include <string_view>

// What the core needs to know about each kind of service. All other code in common/ asks for a trait, and compares no
// names. The traits follow from the label `service`, because Prometheus and the peers of any release supply that.

// How the name of a standby site's own service shows its counterpart on the active site.
enum class CounterpartName {
  kNone,
  kSitePrefix,  // STANDBY/NAME and ACTIVE/NAME.
  kCopySuffix,  // NAME-copy and NAME.
};

struct ServiceKind {
  std::string_view service = {};
  std::string_view program = {};
  std::string_view name_of_all = {};  // For the scope "all", or for a report that covers several services.
  // Users need it, a failover can lose its writes, and its exporter discovers its servers.
  bool is_database = false;
  // A former leader would accept writes when it returns, so it has to stay stopped.
  bool needs_fencing = false;
  // Users arrive through it, and its forecast for a site says whether that site serves them.
  bool is_entry_point = false;
  // Its parts are storage locations, such as a folder without a known machine, or a provider's bucket.
  bool is_storage = false;
  // Its servers may keep running while the rest of their site is down.
  bool outlives_site = false;
  // Its report covers other checks or services, too, so the report's status is not that of this service.
  bool shares_report = false;
  CounterpartName counterpart_name = CounterpartName::kNone;
};

// An unknown service or program has no traits.
const ServiceKind& TraitsOf(std::string_view service);
const ServiceKind& TraitsOfProgram(std::string_view program);
