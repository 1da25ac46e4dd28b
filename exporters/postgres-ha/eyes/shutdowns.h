#pragma once
#include <memory>
#include <optional>
#include <string>

#include "exporters/postgres-ha/eyes/connection.h"

// A smart shutdown waits for every session to end, and tells only new clients about it. So the check that logs in
// announces it to those that keep a session. A server is known by its start time, whichever address leads to it.
// All functions are thread-safe.

struct SmartShutdown {
  Instant announced;
  Instant last_login;  // When the server last admitted a new session, or Instant::min().
};

// Whether a login has failed for that reason.
bool IsShuttingDown(Answer answer, const std::string& error);
// Also closes the parked connections to that server.
void AnnounceShutdown(double start_unix_seconds, Instant last_login);
// A session that began after an announcement disproves it.
std::optional<SmartShutdown> ShutdownSince(double start_unix_seconds, Instant since);

// DROP DATABASE and similar commands lock the database, and then wait 5 s for its sessions to end. The polls announce
// that in the same way, which also closes the parked connections.
void AnnounceDatabaseLock(double start_unix_seconds);
// Returns the time of the last announcement, unless that was before `since`.
std::optional<Instant> DatabaseLockSince(double start_unix_seconds, Instant since);

// Holds a connection while no thread attends to it, as between two requests to /probe.
class ParkedConnection {
 public:
  ParkedConnection() = default;
  ParkedConnection(const ParkedConnection&) = delete;
  ParkedConnection& operator=(const ParkedConnection&) = delete;
  ~ParkedConnection() { Take(); }

  // Returns null if none was parked, or if its server has announced a shutdown or a lock.
  std::unique_ptr<Connection> Take();
  void Park(std::unique_ptr<Connection> connection, double start_unix_seconds);

 private:
  Instant taken_;
};
