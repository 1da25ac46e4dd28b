#include "common/net/moved_servers.h"

#include <netdb.h>
#include <sys/socket.h>

#include <algorithm>
#include <deque>

#include "common/net/by_address.h"
#include "common/net/lookup.h"
#include "common/net/net.h"

namespace {

constexpr int kSessionsOfMove = 5;
constexpr int kSessionsBehindBalancer = 40;
// A balancer that prefers the server with the fewest connections avoids whichever has the kept session. Each
// replacement that it causes multiplies the number of sessions for the next one.
constexpr int kBackOffFactor = 8;
constexpr int kMaxSessions = 100'000;
constexpr std::size_t kMaxRuns = 64;
constexpr Duration kLongestPauseOfLogins = std::chrono::seconds(20);

// Consecutive new sessions that reached one server.
struct SessionRun {
  std::string server;
  int sessions = 0;
  bool is_return = false;  // An earlier run has reached the same server.
};

struct NewSessions {
  std::deque<SessionRun> runs;  // The newest comes last.
  Instant last_at;
};

// How many sessions the newest run needs to be a move.
int SessionsOfMove(const std::deque<SessionRun>& runs) {
  int needed = kSessionsOfMove;
  if (!runs.back().is_return) return needed;
  for (auto run = runs.begin(); run + 1 != runs.end(); ++run) {
    if (!run->is_return) continue;
    const bool was_followed = run->sessions >= kSessionsBehindBalancer;
    needed = std::clamp(was_followed ? kBackOffFactor * needed : needed, kSessionsBehindBalancer, kMaxSessions);
  }
  return needed;
}

// Whether the address now leads to a balancer for other servers than before.
bool HasOnlyNewServers(const std::deque<SessionRun>& runs, const std::string& server) {
  const auto first_elsewhere =
      std::find_if(runs.rbegin(), runs.rend(), [&](auto& run) { return run.server == server; }).base();
  int sessions = 0;
  for (auto run = first_elsewhere; run != runs.end(); ++run) {
    if (std::ranges::count(runs.begin(), first_elsewhere, run->server, &SessionRun::server) > 0) return false;
    sessions += run->sessions;
  }
  return sessions >= kSessionsBehindBalancer;
}

bool HasLeftName(const std::string& host, int fd) {
  sockaddr_storage peer{};
  socklen_t size = sizeof peer;
  char text[NI_MAXHOST];
  auto* const any = reinterpret_cast<sockaddr*>(&peer);
  if (getpeername(fd, any, &size) != 0 || getnameinfo(any, size, text, sizeof text, nullptr, 0, NI_NUMERICHOST) != 0)
    return false;
  const auto addresses = Resolve(host, Deadline(Clock::now()));
  return addresses.ok() && std::ranges::count(*addresses, text) == 0;
}

}  // namespace

void NoteNewSession(const std::string& address, const std::string& server) {
  if (server.empty()) return;
  WithRecordOf<NewSessions>(address, [&](NewSessions& all) {
    std::deque<SessionRun>& runs = all.runs;
    if (runs.empty() || runs.back().server != server)
      runs.push_back({.server = server, .is_return = std::ranges::count(runs, server, &SessionRun::server) > 0});
    runs.back().sessions = std::min(runs.back().sessions + 1, kMaxSessions);
    if (runs.size() > kMaxRuns) runs.pop_front();
    all.last_at = Clock::now();
  });
}

std::string LastServerAt(const std::string& address) {
  return WithRecordOf<NewSessions>(address,
                                   [](NewSessions& all) { return all.runs.empty() ? "" : all.runs.back().server; });
}

Move MoveAwayFrom(const std::string& address, const std::string& server) {
  return WithRecordOf<NewSessions>(address, [&](NewSessions& all) {
    const std::deque<SessionRun>& runs = all.runs;
    if (server.empty() || runs.empty() || runs.back().server == server) return Move::kNone;
    const int needed = SessionsOfMove(runs);
    if (runs.back().sessions >= needed || HasOnlyNewServers(runs, server)) return Move::kCertain;
    return needed == kSessionsOfMove ? Move::kPossible : Move::kNone;
  });
}

bool HasMoved(const std::string& host, const std::string& address, const std::string& server, int fd) {
  if (MoveAwayFrom(address, server) == Move::kCertain) return true;
  const Instant last_login = WithRecordOf<NewSessions>(address, [](NewSessions& all) { return all.last_at; });
  return Clock::now() - last_login > kLongestPauseOfLogins && MayBeSeveralServers(host) && HasLeftName(host, fd);
}
