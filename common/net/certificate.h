#pragma once
#include <optional>

#include "common/endpoint/peer_certificate.h"

struct ssl_ctx_st;  // SSL_CTX
struct ssl_st;      // SSL

// What a client learns about certificates in a TLS handshake, whether or not the handshake succeeds.
struct TlsHandshake {
  std::optional<PeerCertificate> certificate;  // The server's. A resumed session shows none.
  std::optional<NegotiatedTls> negotiated;
  bool client_certificate_requested = false;
  bool client_certificate_rejected = false;  // Also set if the server requires one and the client has none.
};

// Records the handshakes of `context` in `handshake`, which must outlive them. It does not change what is trusted.
void ObserveHandshake(ssl_ctx_st* context, TlsHandshake* handshake);

// The server's certificate on a client connection whose handshake has ended, also with a failed verification.
std::optional<PeerCertificate> CertificateOf(const ssl_st* connection);

// What a completed handshake has agreed on.
NegotiatedTls NegotiatedOf(const ssl_st* connection);

// Whether OpenSSL holds the rest of a record that was read in part, which poll(2) does not show. False for null.
bool HasPendingBytes(const ssl_st* connection);

// Whether a server's TLS alert rejects the client's certificate. `requested` says whether the server asked for one.
bool RejectsClientCertificate(int alert, bool requested);
