#pragma once
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "exporters/postgres-ha/evidence.h"

// Distinguishes the failure of a server from the failure of one network path to it.
//
// The exporter can reach a server by several paths: its own address, other names, and the open sessions through the
// read and write ports. A failed connection is therefore held until the other paths have been polled again. If one of
// them saw the same server throughout, its observations replace those of the failed path. Otherwise the failure is
// released unchanged, so an outage that all paths see is reported a moment later, with the same bounds.
class Corroborator {
 public:
  // Accepts evidence in the order of end times. Returns the evidence that is ready for evaluation, in the same order.
  std::vector<Evidence> Add(Evidence evidence);
  std::size_t paths() const { return paths_.size(); }

 private:
  struct Path {
    std::string server;  // The server that it reached last, as ServerOf() identifies it.
    bool up = false;
    Instant up_since;
    Instant last_begin;
    Instant last_end;
    std::optional<Evidence> excused_failure;  // Set while other paths stand in for this one.
  };
  struct Held {
    Evidence evidence;
    bool tests_path = false;     // The evidence says whether its path works.
    std::string reached_server;  // Empty if no server responded.
    std::string missed_server;   // Set if the connection failed, and the path may be the cause.
  };
  enum class Corroboration { kServerUp, kNone, kPending };

  Held Record(Evidence evidence);
  Corroboration Corroborate(const Held& held) const;
  void Release(Held held, std::vector<Evidence>& ready);

  std::map<std::string, Path> paths_;  // By eye.
  std::deque<Held> held_;
};
