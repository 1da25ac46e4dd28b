#include "exporters/postgres-ha/eyes/abandoned_login.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <utility>

AbandonedLogin::AbandonedLogin(Descriptor socket) : socket_(std::move(socket)) {
  shutdown(socket_.fd(), SHUT_WR);
  // Without keepalives, a host that has failed or given up its address would never end the connection.
  constexpr int kOn = 1, kProbeSeconds = 1;
  setsockopt(socket_.fd(), SOL_SOCKET, SO_KEEPALIVE, &kOn, sizeof kOn);
  for (const int option : {TCP_KEEPIDLE, TCP_KEEPINTVL})
    setsockopt(socket_.fd(), IPPROTO_TCP, option, &kProbeSeconds, sizeof kProbeSeconds);
}

bool AbandonedLogin::HasEnded() const {
  pollfd closed{.fd = socket_.fd(), .events = POLLRDHUP, .revents = 0};
  return socket_.fd() < 0 || poll(&closed, 1, 0) > 0;
}
