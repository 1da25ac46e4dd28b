#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "common/scrape/scrape.h"
#include "exporters/pihole/config.h"
#include "exporters/pihole/eyes/api_poll.h"
#include "exporters/pihole/eyes/poll_requests.h"
#include "exporters/pihole/verdict/verdict.h"

// The eye on one Pi-hole's API. It polls on its own clock and posts what it knows as a snapshot: a
// scrape of its own series never asks a Pi-hole. One of the usual series reads what they need. One poll is one after the
// other over one kept connection: each 15 s replies, summary, blocking, upstreams and history; each
// minute the database's counts, seats, messages and lists; each five minutes versions and system;
// and as often groups, lists, clients, settings and, if there are few, rules, for the drift. A
// request that fails for the whole Pi-hole (no connection, no answer) ends the poll. Over a slow
// link each request has its turn in one of the next polls. While we are not let in, /api/info/login
// still tells whether it is alive. Finds out by itself whether it is version 6 or 5.
// When poked it polls at once, but never twice within two seconds.
class ApiEye : public Collector {
 public:
  ApiEye(std::shared_ptr<PiholesBoard> board, std::string pihole, ApiOptions api,
         const ApiIntervals& intervals, DriftOptions drift,
         std::shared_ptr<PollRequests> requests = std::make_shared<PollRequests>());
  Next Look(const Deadline& deadline) override;
  void Leave(const Deadline& deadline) override;

 private:
  void NameDrift(const ItemTexts& texts) const;
  SessionMeans Means();
  bool JoinsWholePoll(Instant scrape) const;
  Duration Slack() const;

  const std::shared_ptr<PiholesBoard> board_;
  const std::string pihole_;
  const ApiOptions api_;
  const ApiIntervals intervals_;
  const DriftOptions drift_;
  const std::shared_ptr<PollRequests> requests_;
  std::optional<ApiPoll> poll_;
  absl::Status status_;
  Instant last_whole_poll_ = Instant::min();
  std::optional<Instant> last_scrape_;
  Instant due_ = Instant::min(), not_before_ = Instant::min();
};

// Names in the log, at level debug, what `pihole` has and those that it is compared with have not:
// a line for each component that differs, with 20 items at most. What it lacks is said when the
// other one is read. Names of clients and of domains are in it: that is why it is no label, and not
// in the log as it is usually configured.
void LogDrift(const std::string& pihole, const ItemTexts& texts,
              const std::map<std::string, std::shared_ptr<const ConfigItems>>& others);
