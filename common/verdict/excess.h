#pragma once
#include <optional>

#include "common/deadline.h"

// Decides whether a value is above its objective, so that one that swings around it is one fault. Once an excess has
// lasted for as long as its ticket waits, it ends only at a share of the objective, or after five minutes below it.
class Excess {
 public:
  // `wait` is the waiting time of the ticket.
  static Excess OfLag(Duration wait) { return {wait, 0.5}; }
  // Ordinary work may use half of a limit, so the ticket on a cured fault must end above that.
  static Excess OfLimit(Duration wait) { return {wait, 0.9}; }

  void Observe(double value, double objective, Instant at);
  bool Holds(double value, double objective, Instant now) const;

 private:
  struct Episode {
    double objective;     // Another one, after a reload, begins a new episode.
    Instant first, last;  // The polls that found the value above it.
    Instant held;         // The last poll at which the excess held.
  };
  Excess(Duration wait, double end_ratio) : wait_(wait), end_ratio_(end_ratio) {}
  bool HasLasted() const;

  Duration wait_;
  double end_ratio_;
  std::optional<Episode> episode_;
};
