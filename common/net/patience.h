#pragma once
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "common/endpoint/query_timeout.h"

// Decides how long a client waits for one server, so that a failure on the LAN is noticed at once, and a lost packet
// on a distant link is no failure.
//
// A near server gets the limit of the QueryTimeout for each query, and for each step of a new connection. A distant one
// gets 2 s at least, which covers two retransmissions at a round trip of 300 ms. A configured limit is never extended
// for a query.
//
// The responses show the distance, because a proxy hides it from TCP. A server is near while it responds within 20 ms
// now and then. It is taken to be distant until its first response or timeout. All clients of one address in the
// process share that knowledge. Thread-safe.
class Patience {
 public:
  // `server` is HOST:PORT or a path. Without a timeout, only the caller's deadlines apply.
  Patience(std::string server, std::optional<QueryTimeout> timeout);

  // Both begin now, and end with `poll` at the latest.
  Deadline ForConnectionStep(const Deadline& poll) const;
  Deadline ForQuery(const Deadline& poll) const;

  // For a client that tries the addresses of `host` in turn. Each needs a round trip, although the server may not be
  // known to be distant.
  Deadline ForDialling(const std::string& host, const Deadline& poll) const;

  bool IsDistant() const;  // False until a response has shown it.

  // The TCP handshake on `fd` shows at once that a name now leads to a distant server.
  void NoteConnection(int fd) const;
  void NoteResponse(Duration took, Instant now = Clock::now()) const;
  // Returns `status`, with the name of the key if it is a timeout.
  absl::Status NoteResult(absl::Status status, const Deadline& poll) const;

 private:
  std::string server_;
  std::optional<QueryTimeout> timeout_;
};
