#pragma once
#include <map>
#include <string>

#include "common/deadline.h"
#include "common/endpoint/peer_certificate.h"

// The certificates of all TLS servers that this process connects to, for one warning before any of them expires. Stream
// and HttpClient note their handshakes by themselves. All functions are thread-safe.

// Of the certificate that expires first among those that a verifying client needs.
struct CertificateExpiry {
  double unix_seconds = 0;
  double remaining_seconds = 0;  // At the handshake, so that a renewal since then cannot cause a false warning.
  double validity_seconds = 0;   // From its start to its expiry.
};

// `server` is "host:port". The newest handshake with a server replaces the previous one.
void NoteServerCertificate(const std::string& server, const PeerCertificate& certificate, const Now& now = Now::Read());

// By server. The result has the 1,000 servers with the newest handshakes within the last 25 hours.
std::map<std::string, CertificateExpiry> ServerCertificates(const Now& now);
