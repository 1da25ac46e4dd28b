#pragma once
#include <optional>

#include "common/guarded.h"
#include "common/system/descriptor.h"
#include "exporters/pihole/evidence.h"

// Lets a scrape of the usual series start the next poll of one Pi-hole's API, so that rates are true at any scrape
// interval. The eye still sends all requests, because the API has few sessions and can hang when it is queried in
// parallel. Thread-safe.
class PollRequests {
 public:
  PollRequests();

  // Requests a poll, and returns its result. At the deadline, it returns what that poll has read so far, if anything.
  // Scrapes within a second share one poll.
  std::optional<ApiLook> Await(const Deadline& deadline);

  // The eye calls the following functions. This descriptor is readable while a request waits.
  int fd() const { return wake_.fd(); }
  // Returns whether a request was waiting. A poll must then begin.
  bool Take();
  void Advance(Instant begin, const ApiSnapshot& so_far);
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
