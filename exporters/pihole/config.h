#pragma once
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/config/config.h"
#include "common/config/target_labels.h"
#include "common/dns/server.h"
#include "common/endpoint/tls_options.h"
#include "exporters/pihole/probe.h"

// What the configuration says: the Pi-holes, what each is asked over DNS, and how its API is read.

enum class ApiMode {
  kAuto,    // found by asking: v6 answers /api/info/login, v5 does not have it
  kV6,
  kV5,      // /admin/api.php
  kOff,     // DNS alone
};

struct ApiOptions {
  ApiMode mode = ApiMode::kAuto;
  // "http://10.0.0.2", "https://pihole2.lan:443": one scheme and one port. Pi-hole's web server can
  // stop for good when two of its ports are asked at once: a second one is never tried.
  std::string url;
  Secret password;                      // v6: password or app password
  Secret token;                         // v5: sha256(sha256(password)), WEBPASSWORD
  std::string host_header;              // "" = that of the URL; v5 wants a name it knows: pi.hole
  std::string proxy_user;               // Basic authentication of a reverse proxy. Empty for none.
  Secret proxy_password;
  std::vector<std::pair<std::string, Secret>> headers;  // Further ones that a reverse proxy requires.
  TlsOptions tls;                       // its CA is Pi-hole's own
  Duration timeout{};                   // of one request
  bool allows_for_distance = false;     // The timeout is the default. See common/net/distance.h.
  bool top_lists = false;               // Whether to read the top domains and clients, which are personal data.
  int top_clients = 0;                  // The length of the two lists of clients.
  bool drop_in = false;                 // The top lists are also read for the port of eko/pihole-exporter, and shown only there.
  bool operator==(const ApiOptions&) const = default;
};

struct PiholeOptions {
  std::string name;  // label `pihole`, and the scope
  DnsServer dns;
  ApiOptions api;
  std::vector<DnsServer> upstreams;  // Those that resolve public names. Only forecasts use them.
  TargetLabels labels = {};
};

// How often what is asked; three times as long it counts as known.
struct ApiIntervals {
  Duration fast{};   // counters, blocking, upstreams
  Duration slow{};   // database, seats, messages, lists
  Duration rare{};   // versions, system
  Duration drift{};  // groups, lists, rules, clients, settings; 0: never
  bool operator==(const ApiIntervals&) const = default;
};
struct PollIntervals : ApiIntervals {
  Duration dns{};    // the probes that have no interval of their own, while all is well
  Duration chaos{};  // the counters over DNS; 0: never
};

struct DriftOptions {
  std::string reference;          // a Pi-hole's name; the first one if not given
  std::vector<std::string> components;  // of kDriftComponents; others are not compared. {}: all
  int max_domain_rules = 0;       // /api/domains stalls DNS: with more rules it is not asked for
  bool include_comments = false;
  bool Compares(std::string_view component) const;
  bool operator==(const DriftOptions&) const = default;
};

// What is still well; shown as metrics, so that rules carry no numbers of their own.
struct PiholeObjectives {
  double rto_seconds = 0;                 // of ha_*
  double gravity_age_seconds = 0;         // how old the lists may be
  double blocking_off_seconds = 0;        // how long blocking may be off
  double drift_seconds = 0;               // how long they may differ: some intervals of the sync
  double seats_ratio = 0;                 // of the API's seats in use
};

struct PiholesOptions {
  std::vector<PiholeOptions> piholes;
  std::vector<PiholeOptions> routes;  // Shared addresses in front of them. They have no API and no upstreams.
  std::vector<ProbeOptions> probes;  // the same for all
  std::vector<std::string> routers;  // Clients that forward the queries of a whole network.
  PollIntervals intervals;
  DriftOptions drift;
  PiholeObjectives objectives;
};

// Reads the whole file; `fields` without keys gives the local default: a Pi-hole on this host, DNS
// at 127.0.0.1:53, API at http://127.0.0.1 without a password. Errors as Fields::Finish() says
// them. A Pi-hole may not be called "all": that is the scope of all of them together.
absl::StatusOr<PiholesOptions> ReadPiholes(Fields& fields);

// Reads `probes`: those of the list and no others, or without it the default ones. What is
// mandatory has no interval of its own: it is asked at every look, so that each look tells whether
// a Pi-hole works. A list needs a mandatory one for an address and one for an ad: "up" means that a
// Pi-hole resolves and blocks, which nobody can tell without asking both.
std::vector<ProbeOptions> ReadProbes(Fields& fields, Duration interval);
