#pragma once
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/dns/server.h"
#include "common/scrape/scrape.h"
#include "exporters/pihole/evidence.h"

// The eyes that find out what lies in front of the Pi-holes and behind them.

// Finds out which Pi-hole holds a shared address, and whether two entries are one server.
//
// A Pi-hole reports no identity over DNS, but each query for its counter hits.bind raises that counter. The eye reads
// it at every address in turn, twice. Two addresses lead to one server if their four values rise strictly in that
// order.
class IdentityEye : public Collector {
 public:
  using Addresses = std::vector<std::pair<std::string, DnsServer>>;  // By name, with the routes last.
  static Duration LookDeadline(const Addresses& addresses);

  IdentityEye(std::shared_ptr<EyeBoard<PiholeEvidence>> board, Addresses addresses, Duration interval)
      : board_(std::move(board)), addresses_(std::move(addresses)), interval_(interval) {}
  Next Look(const Deadline& deadline) override;

 private:
  const std::shared_ptr<EyeBoard<PiholeEvidence>> board_;
  const Addresses addresses_;
  const Duration interval_;
  std::vector<std::pair<std::string, std::string>> last_;
  Instant not_before_ = Instant::min();
};

// The two values of hits.bind at one address.
struct HitCounts {
  std::optional<long long> first, second;
};
// `earlier` is the address that was queried first in each turn.
bool AreOneServer(const HitCounts& earlier, const HitCounts& later);

// Checks whether an upstream resolves public names. A Pi-hole's counters show that only for the upstream that it
// prefers. Only forecasts use the result, so a failure is no error: a firewall may admit the Pi-holes alone.
class UpstreamEye : public Collector {
 public:
  // It sends the mandatory ones among `probes` that are for public names and not for ads.
  UpstreamEye(std::shared_ptr<EyeBoard<PiholeEvidence>> board, std::string pihole, DnsServer upstream,
              std::vector<ProbeOptions> probes, Duration interval);
  Next Look(const Deadline& deadline) override;

 private:
  const std::shared_ptr<EyeBoard<PiholeEvidence>> board_;
  const std::string pihole_;
  const DnsServer upstream_;
  std::vector<ProbeOptions> probes_;
  const Duration interval_;
};
