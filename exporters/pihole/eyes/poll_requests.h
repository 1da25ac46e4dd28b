#pragma once
#include <optional>

#include "common/guarded.h"
#include "common/system/descriptor.h"
#include "exporters/pihole/evidence.h"

// Lets a scrape of the usual series read their part of one Pi-hole's API, so that rates are true at any scrape
// interval. The eye still sends all requests, because the API has few sessions and can hang when it is queried in
// parallel. Thread-safe.
class PollRequests {
 public:
  PollRequests();

  // Requests a poll, and returns its result. At the deadline, it returns what that poll has read so far, if anything.
  // Scrapes within a second share one poll.
  std::optional<ApiLook> Await(const Deadline& deadline);
  // What has been read last. While a poll is under way, it is newer than the board's snapshot. May be null.
  std::shared_ptr<const ApiSnapshot> Latest();

  // The eye calls the following functions. This descriptor is readable while a request waits.
  int fd() const { return wake_.fd(); }
  // Returns whether a request was waiting. The eye must then serve it.
  bool Take();
  void Advance(Instant begin, const ApiSnapshot& so_far, bool is_complete);
  void Finish(Instant begin, const ApiLook& look);

 private:
  struct Progress {
    Instant requested = Instant();
    Instant begin = Instant();  // Of the poll that has yielded `look`.
    ApiLook look = {};
    bool is_finished = false;
  };

  const Descriptor wake_;
  Guarded<Progress> progress_;
};
