#pragma once
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "exporters/pihole/config.h"
#include "exporters/pihole/eyes/api_session.h"
#include "exporters/pihole/eyes/listed_names.h"

struct PollDeadlines {
  Deadline begin;  // after it no request is begun but the first
  Deadline end;    // of all of it, with a login if one is needed
};

// How a poll serves scrapes of the usual series. Each waits for the request under way, and goes before the others.
struct PollScrape {
  bool is_alone = false;  // The poll is not due, so it serves one scrape, and reads nothing else.
  std::function<bool()> take = [] { return false; };  // Whether a further scrape waits.
  std::function<void(const ApiSnapshot& so_far, bool is_complete)> report = [](const ApiSnapshot&, bool) {};
};

// Follows up FTL's messages about rate limits. FTL writes one when a limit begins, none when it ends, and counts no
// refused query. So the limit lasts until the query log has a newer query of that client, or FTL's own log has its end.
class LimitedClients {
 public:
  using Get = std::function<absl::StatusOr<Json>(const std::string& path)>;
  // Whether a limit is not known to have ended. Otherwise there is nothing to request.
  bool Due(const MessagesAnswer& messages) const { return !Open(messages).empty(); }
  absl::StatusOr<std::vector<LimitedClient>> Poll(const MessagesAnswer& messages, const Get& get, Instant now);

 private:
  struct Clients {
    Instant read;
    TopList active;
    std::set<std::string> gateways = {};
    std::string exporter = {};
  };
  std::vector<FtlWarning> Open(const MessagesAnswer& messages) const;
  absl::Status ReadClients(const Get& get, Instant now);
  bool IsRouter(const std::string& address) const;

  std::map<std::string, double> ended_;  // By client: the time of the message whose limit has ended.
  std::optional<Clients> clients_;
};

// The requests of one poll of version 6, one after the other:
//   fast   /api/info/metrics, stats/summary, dns/blocking, stats/upstreams, history: always
//   slow   /api/info/ftl, auth/sessions, info/messages, lists, search (see ListedSearch)
//          while a client is rate-limited also, at the fast interval, those of LimitedClients
//   rare   /api/info/version, info/database, info/sensors, info/system
//   drift  /api/groups, lists, clients, config, and domains if they are compared and info/ftl told
//          that there are few rules of each kind: 20,000 of them stall the Pi-hole's DNS for 0.2 s.
//          They are asked in a row: what the ids of groups in one mean is told by another.
// First comes what would first be too old to be shown. Over a slow link a poll does not come to all
// of them: the rest keeps value and time, is due, and has its turn in the next polls. A request
// that was begun has its whole timeout.
//
// One that is answered badly costs its own part. So does one that is forbidden, redirected or without an
// answer, when others of the same poll have succeeded. What says how the whole Pi-hole is (nothing is answered,
// not let in, a redirect) ends the poll: what it knew stays, with its time.
class CurrentPoll {
 public:
  // `session` must outlive it.
  CurrentPoll(ApiClient& client, ApiSession& session, const std::string& user_agent,
              const ApiIntervals& intervals, DriftOptions drift);
  // Also reads the most frequent domains and `clients` clients, at the slow interval. `notes_paths`: in ApiSnapshot::paths.
  void AddTopLists(int clients, bool notes_paths);
  // Fills `snapshot`. OK if anything was answered well and nothing said that the whole Pi-hole is
  // unwell; else the last error, and client.state() says which.
  absl::Status Poll(Instant now, const PollDeadlines& deadlines, ApiSnapshot& snapshot, const PollScrape& scrape = {});
  // The next poll requests every part, whatever its interval.
  void MakeAllDue() {
    for (Request& request : requests_) request.due = Instant::min();
  }
  // What the settings were, if the last poll read them and the log wants to know; once.
  ItemTexts TakeTexts() { return std::exchange(texts_, {}); }

 private:
  struct Request {
    Duration interval;
    std::function<absl::Status(const Deadline& end, ApiSnapshot& snapshot)> ask;
    Instant due = Instant::min(), tried = Instant::min();
    std::function<bool(const ApiSnapshot&)> needed = nullptr;  // Null: always.
    bool is_usual = false;     // The usual series need it.
    bool is_top_list = false;  // Its failure says nothing about the whole Pi-hole.
    absl::StatusCode result = absl::StatusCode::kOk;  // Of the last attempt.
  };
  template <class T, class Read>
  void Add(const char* path, Duration interval, Part<T> ApiSnapshot::*part, Read read, bool notes_path = true,
           const std::string& more_query = "");
  void AddLimitedClients();
  void AddSensors(Duration interval);
  std::vector<Request*> DueAt(Instant now);
  std::vector<Request*> NeededByScrape();
  absl::StatusOr<Json> Get(const std::string& path, const Deadline& end, std::size_t max_bytes);
  absl::Status AskListed(const Deadline& end, ApiSnapshot& snapshot);
  absl::Status AskDrift(const Deadline& end, ApiSnapshot& snapshot);
  bool FewRules(const ApiSnapshot& snapshot, Instant now) const;

  ApiClient& client_;
  ApiSession& session_;
  const DriftOptions drift_;
  const Duration fast_, drift_interval_;
  const Duration slow_;
  std::vector<Request> requests_;
  ListedSearch listed_;
  LimitedClients limited_;
  std::optional<Json> sensors_;  // until the system is asked
  ItemTexts texts_;
  // Of the poll under way.
  std::function<bool()> scrape_waits_;
  bool good_ = false;     // something was answered well
  bool asks_top_list_ = false;
  bool silence_ = false;  // the last request got no answer
  bool ended_ = false;    // the last answer says how the whole Pi-hole is
};
