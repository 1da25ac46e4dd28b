#include "common/net/moved_servers.h"

#include <deque>

#include "common/net/by_address.h"

namespace {

constexpr int kSessionsOfMove = 5;
constexpr int kSessionsOfMoveBehindBalancer = 40;
constexpr std::size_t kMaxRuns = 64;

// Consecutive new sessions that reached one server.
struct SessionRun {
  std::string server;
  int sessions = 0;
};
using SessionRuns = std::deque<SessionRun>;  // The newest comes last.

}  // namespace

void NoteNewSession(const std::string& address, const std::string& server) {
  if (server.empty()) return;
  WithRecordOf<SessionRuns>(address, [&](SessionRuns& runs) {
    if (runs.empty() || runs.back().server != server) runs.push_back({server});
    if (runs.back().sessions < kSessionsOfMoveBehindBalancer) ++runs.back().sessions;
    if (runs.size() > kMaxRuns) runs.pop_front();
  });
}

std::string LastServerAt(const std::string& address) {
  return WithRecordOf<SessionRuns>(address, [](SessionRuns& runs) { return runs.empty() ? "" : runs.back().server; });
}

Move MoveAwayFrom(const std::string& address, const std::string& server) {
  if (server.empty()) return Move::kNone;
  return WithRecordOf<SessionRuns>(address, [&](SessionRuns& runs) {
    int elsewhere = 0;  // Sessions since the last one that reached `server`.
    bool was_reached = false;
    bool is_balanced = false;
    for (const SessionRun& run : runs) {
      if (run.server != server) {
        elsewhere += run.sessions;
        continue;
      }
      is_balanced = is_balanced || (was_reached && elsewhere < kSessionsOfMove);
      was_reached = true;
      elsewhere = 0;
    }
    if (elsewhere >= (is_balanced ? kSessionsOfMoveBehindBalancer : kSessionsOfMove)) return Move::kCertain;
    return elsewhere > 0 && !is_balanced ? Move::kPossible : Move::kNone;
  });
}
