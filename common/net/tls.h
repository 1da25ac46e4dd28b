#pragma once
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "common/endpoint/peer_certificate.h"
#include "common/net/stream.h"

struct ssl_st;  // SSL

// Makes a library's TLS connection end without a notice to the peer. It does nothing for null.
void OmitCloseNotify(ssl_st* connection);

// The rest is the TLS of stream.h, step by step. Only for stream.cc.

// What one step that does not wait came to: done with `bytes`, or poll(2) for `wait` and try again.
struct IoStep {
  std::size_t bytes = 0;
  short wait = 0;
};

// The client's end of one TLS connection over a connected, non-blocking socket that it does not
// own. Errors as in stream.h, named by `name`.
class TlsClient {
 public:
  // Sessions with the same files share one context, and so one copy of the CAs.
  static absl::StatusOr<std::unique_ptr<TlsClient>> Create(const TlsOptions& options,
                                                            const std::string& host,
                                                            const std::string& name, int fd);
  ~TlsClient();
  TlsClient(const TlsClient&) = delete;
  TlsClient& operator=(const TlsClient&) = delete;

  absl::StatusOr<IoStep> Handshake();
  absl::StatusOr<IoStep> Read(char* buffer, std::size_t size);
  absl::StatusOr<IoStep> Write(const char* bytes, std::size_t size);  // some of them
  std::optional<PeerCertificate> certificate() const;  // the server's, once the handshake has ended
  NegotiatedTls negotiated() const;                    // once it has succeeded

 private:
  struct State;
  explicit TlsClient(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};
