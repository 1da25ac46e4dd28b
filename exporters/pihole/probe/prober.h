#pragma once
#include <memory>
#include <string>

#include "common/scrape/probe_page.h"
#include "common/scrape/scrape.h"
#include "exporters/pihole/eyes/poll_requests.h"
#include "exporters/pihole/verdict/verdict.h"

// The series of /probe, under the names, types and labels of eko/pihole-exporter. They have no label `pihole`, which
// tells them from the two series of /metrics that have the same names.
void AddStandardSeries(std::string_view hostname, const ApiSnapshot& api, const Now& now, ProbePage& out);

// Serves /probe for one Pi-hole from a poll of its API that the scrape starts. Parts that are late keep their last
// value.
class PiholeProber : public Prober {
 public:
  // `hostname` is the value of that label.
  PiholeProber(std::shared_ptr<PiholesBoard> board, std::string pihole, std::string hostname, bool shows_top_lists,
               std::shared_ptr<PollRequests> requests);
  absl::Status Probe(const Deadline& deadline, ProbePage& out) override;

 private:
  // Returns null unless the poll has succeeded.
  std::shared_ptr<const ApiSnapshot> Poll(const Deadline& deadline);

  const std::shared_ptr<PiholesBoard> board_;
  const std::string pihole_;
  const std::string hostname_;
  const bool shows_top_lists_;
  const std::shared_ptr<PollRequests> requests_;
};
