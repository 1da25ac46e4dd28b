#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/guarded.h"
#include "common/scrape/probe_page.h"
#include "common/scrape/probe_request.h"
#include "common/scrape/scrape.h"

// Begins the name of a target that only a drop-in serves, on the usual exporter's port. /discovery and /probe lack it.
inline constexpr std::string_view kUsualPortOnly = "usual port: ";

// The targets of /probe and /discovery. A probe runs in the thread of its request, so it costs nothing until it is
// scraped and cannot delay a poll. Thread-safe.
class ProbeSet {
 public:
  using SharedPage = std::shared_ptr<const ProbePage>;

  // Replaces the targets by those that the groups know now. A target keeps its prober, and with it connection and
  // caches, if its name and what it was made from are unchanged. Only one thread may call this.
  void Set(const std::vector<Group>& groups);

  // Returns the name of the target that a request means, or an error of ProbeIndex::Find(). Without an index,
  // `target` is that name. With one, it is so only in a request without a module, as /discovery makes them.
  absl::StatusOr<std::string> NameOf(const ProbeRequest& request) const;

  // Returns the page of one target. A request that arrives during a probe of that target shares its result.
  // NotFound: there is no such target. DeadlineExceeded: the shared probe has a later deadline, and has not finished.
  absl::StatusOr<SharedPage> Probe(const std::string& name, const Deadline& deadline);

  // Returns the targets in the format of Prometheus' http_sd_configs. `address` is where Prometheus reaches this
  // exporter. Without `tls` the scheme is left to the scrape job, because a proxy may add TLS. Returns nothing if there
  // is no target.
  std::optional<std::string> DiscoveryJson(const std::string& address, bool tls) const;

 private:
  class Runner;
  struct Entry {
    ProbeTarget::Labels labels;
    std::shared_ptr<Runner> runner;
  };
  using Entries = std::map<std::string, Entry>;

  mutable Guarded<Entries> entries_;
  mutable Guarded<std::shared_ptr<const ProbeIndex>> index_;  // Null without an IndexedProber.
};
