#pragma once
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "common/deadline.h"
#include "common/endpoint/tls_options.h"
#include "common/net/net.h"

// A connected byte stream that obeys deadlines: plain TCP, TLS over it, or a Unix socket.
//
// Errors, beside those of net.h (whose reasons are timeout, unreachable and internal):
// PermissionDenied (a certificate was refused, the peer's by us or ours by the peer), DataLoss (the
// peer does not speak TLS, or none that we speak), Internal (our certificate files cannot be used).
// Messages name the peer: "tls 10.0.0.1:6379: the certificate is not for redis.example".

struct StreamOptions {
  std::string host;  // name or numeric address; "/...": the path of a Unix socket
  int port = 0;
  std::optional<TlsOptions> tls = {};  // none: plain TCP
  bool operator==(const StreamOptions&) const = default;
};

class TlsClient;
struct TlsHandshake;

// Not for two threads at once. After an error it can only be closed or connected anew, except that
// DeadlineExceeded of Receive() means no more than that: nothing came.
class Stream {
 public:
  explicit Stream(StreamOptions options);
  ~Stream();
  Stream(const Stream&) = delete;
  Stream& operator=(const Stream&) = delete;

  // Looks the name up, connects and, for TLS, shakes hands; closes an older connection. With TLS
  // 1.3 a peer that refuses our certificate says so only afterwards: Receive() tells.
  absl::Status Connect(const Deadline& deadline);
  // The two steps of Connect(), for a caller that gives each a deadline. A handshake that has timed out can be
  // continued by the next call.
  absl::Status ConnectSocket(const Deadline& deadline);
  absl::Status ContinueHandshake(const Deadline& deadline);
  // Continues a plain connection with TLS, for protocols that agree on that first. A caller that passes
  // `seen` judges the certificate itself, so it is not noted in net/server_certificates.h.
  absl::Status StartTls(const TlsOptions& tls, const Deadline& deadline, TlsHandshake* seen = nullptr);
  // Sends all of `bytes`.
  absl::Status Send(std::string_view bytes, const Deadline& deadline);
  // Waits until there is something, and reads up to `size` bytes of it: at least one. With a
  // deadline that is over it takes what is there. A peer that ended the stream is Unavailable.
  absl::StatusOr<std::size_t> Receive(char* buffer, std::size_t size, const Deadline& deadline);

  void Close();
  bool open() const { return socket_.open(); }
  // To sleep on; -1 when not connected. poll(2) does not see the rest of a TLS record (16 KiB) that was read in part.
  int fd() const { return socket_.fd(); }
  // "10.0.0.1:6379", "tls redis.example:6379": how errors name the peer.
  const std::string& name() const { return name_; }

 private:
  absl::Status Shake(const TlsOptions& options, const Deadline& deadline);
  void NoteCertificate() const;
  const StreamOptions options_;
  const std::string name_;
  Socket socket_;
  std::unique_ptr<TlsClient> tls_;  // null: plain
};
