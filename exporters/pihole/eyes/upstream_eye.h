#pragma once
#include <memory>
#include <string>
#include <vector>

#include "common/dns/server.h"
#include "common/scrape/scrape.h"
#include "exporters/pihole/evidence.h"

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
