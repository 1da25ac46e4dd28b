#pragma once
#include <string>

// A name, a shared address or a proxy may lead to another server while the former one keeps running, and keeps its
// sessions. The exporters log in anew every few seconds anyway. Those logins note here which server they reach, and a
// kept session is replaced once they keep reaching another. It is never replaced on a timer, because a server that
// refuses new sessions can only be watched through an old one.
//
// `address` is HOST:PORT as it is dialled, and `server` tells one server process from all others. Thread-safe.

void NoteNewSession(const std::string& address, const std::string& server);

// The server of the newest session, or "".
std::string LastServerAt(const std::string& address);

enum class Move {
  kNone,
  kPossible,  // A few more sessions will decide.
  kCertain,   // The last 5 sessions have reached another server. A load balancer needs more, because it alternates.
};
Move MoveAwayFrom(const std::string& address, const std::string& server);

// Whether the kept session on `fd` is to be replaced: after a certain move, or if `host` no longer has the session's IP
// address and no new session succeeds that could show more.
bool HasMoved(const std::string& host, const std::string& address, const std::string& server, int fd);
