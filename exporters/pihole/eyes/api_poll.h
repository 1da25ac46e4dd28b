#pragma once
#include <optional>

#include "exporters/pihole/evidence.h"
#include "exporters/pihole/eyes/current_poll.h"
#include "exporters/pihole/eyes/legacy_poll.h"

// Asks one Pi-hole's API, whatever its version: version 6 answers /api/info/login, version 5 has
// only /admin/api.php, and to all else says 404, or until 5.14 shows a page. Over one connection to one port: a second one is never tried. While no login
// may be tried, /api/info/login tells whether it is alive, and whether its DNS engine is: if not,
// blocking is Blocking::kFailure, as /api/dns/blocking would say. So the state of the look is that
// of the failed login only as long as it is alive; it is kBadResponse if a login got no answer.
class ApiPoll {
 public:
  ApiPoll(const ApiOptions& api, const ApiIntervals& intervals, const DriftOptions& drift,
          SessionMeans means);
  // How long a poll may take, Target::look_deadline of its eye: a login alone takes a slow Pi-hole
  // 10 s, and over a slow link a poll takes some timeouts of a request. No scrape waits for either.
  static Duration LookDeadline(const ApiOptions& options);

  struct Result {
    absl::Status status;
    ApiLook look;
    ItemTexts texts;  // see CurrentPoll::TakeTexts()
  };
  Result Poll(const Deadline& deadline, const PollScrape& scrape = {});
  void Leave(const Deadline& deadline);
  Instant next_login() const { return session_.next_login(); }  // if it is shut out

 private:
  absl::Status FindVersion(const Deadline& deadline);
  // After a change of the server, these two make the parts due that would otherwise describe the former one for minutes.
  void FollowName(const Deadline& deadline);
  void NoteIdentity();
  absl::Status PollCurrent(const Deadline& deadline, const PollScrape& scrape);
  absl::Status AskIfAlive(const absl::Status& denied, const Deadline& deadline);

  const ApiOptions options_;
  const Duration fast_;
  const std::function<Instant()> clock_;
  ApiClient client_;
  ApiSession session_;
  CurrentPoll current_;
  LegacyPoll legacy_;
  std::optional<ApiMode> mode_;  // kV6 or kV5, once known
  ApiSnapshot snapshot_;
  bool has_named_missing_series_ = false;
  // These identify the server of the last poll.
  std::vector<std::string> addresses_;
  std::string sid_;
  std::optional<Instant> started_;
};
