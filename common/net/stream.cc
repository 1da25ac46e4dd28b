#include "common/net/stream.h"

#include <errno.h>
#include <sys/socket.h>

#include "common/endpoint/host_port.h"
#include "common/net/certificate.h"
#include "common/net/server_certificates.h"
#include "common/net/tls.h"

namespace {

bool IsPath(const std::string& host) { return host.starts_with('/'); }

std::string NameOf(const StreamOptions& o) {
  if (IsPath(o.host)) return o.host;
  return (o.tls ? "tls " : "") + ToText({o.host, o.port});
}

// The outcome of send(2) or recv(2).
absl::StatusOr<IoStep> ToStep(ssize_t n, short wait, const std::string& name) {
  if (n >= 0) return IoStep{static_cast<std::size_t>(n), 0};
  if (errno == EAGAIN || errno == EINTR) return IoStep{0, wait};
  return SystemError(name, errno);
}

absl::StatusOr<IoStep> ReadPlain(int fd, char* buffer, std::size_t size, const std::string& name) {
  ssize_t n = recv(fd, buffer, size, MSG_DONTWAIT);
  if (n == 0) return absl::UnavailableError(name + ": closed by the peer");
  return ToStep(n, POLLIN, name);
}

absl::StatusOr<IoStep> WritePlain(int fd, std::string_view bytes, const std::string& name) {
  return ToStep(send(fd, bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL), POLLOUT, name);
}

// Whether there is a point in another try. A peer that keeps the socket ready must not keep us.
bool Await(int fd, short events, const Deadline& deadline) {
  return !deadline.Over() && deadline.Wait(fd, events) != 0;
}

}  // namespace

Stream::Stream(StreamOptions options) : options_(std::move(options)), name_(NameOf(options_)) {}
Stream::~Stream() = default;

void Stream::Close() {
  tls_ = nullptr;
  socket_.Close();
}

absl::Status Stream::Connect(const Deadline& deadline) {
  if (auto connected = ConnectSocket(deadline); !connected.ok()) return connected;
  return options_.tls ? StartTls(*options_.tls, deadline) : absl::OkStatus();
}

absl::Status Stream::ConnectSocket(const Deadline& deadline) {
  Close();
  auto socket = IsPath(options_.host) ? Dial(options_.host, deadline)
                                      : Dial(options_.host, options_.port, deadline);
  if (socket.ok()) socket_ = *std::move(socket);
  return socket.status();
}

absl::Status Stream::ContinueHandshake(const Deadline& deadline) {
  if (!options_.tls) return absl::OkStatus();
  auto shaken = Shake(*options_.tls, deadline);
  NoteCertificate();
  return shaken;
}

absl::Status Stream::StartTls(const TlsOptions& tls, const Deadline& deadline, TlsHandshake* seen) {
  auto shaken = Shake(tls, deadline);
  if (seen != nullptr)
    *seen = {tls_ ? tls_->certificate() : std::nullopt, shaken.ok() ? std::optional(tls_->negotiated()) : std::nullopt};
  else
    NoteCertificate();
  if (!shaken.ok()) Close();
  return shaken;
}

void Stream::NoteCertificate() const {
  if (const auto certificate = tls_ ? tls_->certificate() : std::nullopt)
    NoteServerCertificate(ToText({options_.host, options_.port}), *certificate);
}

absl::Status Stream::Shake(const TlsOptions& options, const Deadline& deadline) {
  if (!tls_) {
    auto tls = TlsClient::Create(options, options_.host, name_, fd());
    if (!tls.ok()) return tls.status();
    tls_ = *std::move(tls);
  }
  while (true) {
    auto step = tls_->Handshake();
    if (!step.ok()) return step.status();
    if (step->wait == 0) return absl::OkStatus();
    if (Await(fd(), step->wait, deadline)) continue;
    return absl::DeadlineExceededError(
        name_ + ": the TLS handshake timed out (does this port speak TLS?)");
  }
}

absl::Status Stream::Send(std::string_view bytes, const Deadline& deadline) {
  if (!open()) return absl::UnavailableError(name_ + ": not connected");
  while (!bytes.empty()) {
    auto step = tls_ ? tls_->Write(bytes.data(), bytes.size()) : WritePlain(fd(), bytes, name_);
    if (!step.ok()) return step.status();
    bytes.remove_prefix(step->bytes);
    if (step->wait == 0 || Await(fd(), step->wait, deadline)) continue;
    return absl::DeadlineExceededError(name_ + ": the server does not read the request");
  }
  return absl::OkStatus();
}

absl::StatusOr<std::size_t> Stream::Receive(char* buffer, std::size_t size,
                                            const Deadline& deadline) {
  if (!open()) return absl::UnavailableError(name_ + ": not connected");
  while (true) {
    auto step = tls_ ? tls_->Read(buffer, size) : ReadPlain(fd(), buffer, size, name_);
    if (!step.ok()) return step.status();
    if (step->wait == 0) return step->bytes;
    if (Await(fd(), step->wait, deadline)) continue;
    return absl::DeadlineExceededError(name_ + ": no response in time");
  }
}
