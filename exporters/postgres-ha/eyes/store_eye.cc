#include "exporters/postgres-ha/eyes/store_eye.h"

#include <sys/socket.h>

#include "common/net/net.h"

namespace {

// The kernel accepts connections even for a frozen server, but only a running one closes them when the client does.
absl::Status CheckServerRuns(const HostPort& server, const Patience& patience, const Deadline& deadline) {
  const auto socket = Dial(server.host, server.port, patience.ForDialling(server.host, deadline));
  if (!socket.ok()) return socket.status();
  shutdown(socket->fd(), SHUT_WR);
  const Instant asked = Clock::now();
  if (patience.ForQuery(deadline).Wait(socket->fd(), POLLIN) == 0)
    return absl::DeadlineExceededError(ToText(server) + ": accepts connections, but does not respond");
  patience.NoteResponse(Clock::now() - asked);
  return absl::OkStatus();
}

}  // namespace

Next StoreEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  const absl::Status status = patience_.NoteResult(CheckServerRuns(server_, patience_, deadline), deadline);
  const std::string address = ToText(server_);
  const std::string eye = "store " + address;
  board_->Post({{eye, begin, Clock::now()}, {}, UnlessUnresolved(StoreLook{address, status.ok()}, eye, status)});
  return {status, begin + kStoreInterval};
}
