#pragma once
#include <deque>
#include <optional>

#include "common/deadline.h"
#include "exporters/redis-sentinel/info.h"

// Counts the reads and writes of keys that the masters of one replication set have accepted. Monitoring, replication
// and health checks touch no key, so an idle server does no work.
class AcceptedWork {
 public:
  // Takes two consecutive responses of the master. `own_writes` are those of the canary in between.
  void Add(const Info& before, const Info& after, double own_writes);
  double reads() const { return reads_; }
  double writes() const { return writes_; }

 private:
  double reads_ = 0, writes_ = 0;
};

// Some clients send HELLO before AUTH, and ignore its NOAUTH. Others give up then, so a login has to follow.
class EarlyGreetings {
 public:
  // Takes the master's counters, and returns how many of its NOAUTH errors were harmless in this way.
  long long Count(const Info& info, const RejectedCalls& calls);

 private:
  long long greetings_ = 0, logins_ = 0, harmless_ = 0;
};

// Compares one kind of request that a node rejects with the accepted work. It learns no usual rate, so an exporter that
// starts during a fault judges it as one that has been running.
class Rejections {
 public:
  // Both are running totals. `excused_per_second` of the rejections have another explanation.
  void Observe(long long rejected, double accepted, double excused_per_second, Instant at);

  // Whether they are a third of the requests or more, in some period up to the latest poll of at most 90 s.
  bool AreHarmful(Instant now) const;
  // Whether they have recurred for longer than clients need to follow a failover.
  bool Persist(Instant now) const;

 private:
  struct Sample {
    Instant at;
    double rejected, accepted;
  };
  struct Episode {
    Instant first, last;
  };
  long long count_ = 0;  // As the node last reported it.
  std::deque<Sample> samples_;
  std::optional<Episode> episode_;
};
