#pragma once
#include <string>
#include <vector>

// Why a certificate was rejected. kWrongName is set by the client, which knows the name that it requested.
enum class CertificateFault { kNone, kExpired, kNotYetValid, kSelfSigned, kUntrusted, kWrongName, kOther };

// The certificate that a TLS server presented, whether it was trusted or not.
struct PeerCertificate {
  CertificateFault fault = CertificateFault::kNone;
  double not_before_unix_seconds = 0, not_after_unix_seconds = 0;
  // The earliest expiry in the verified chain. If verification failed, it covers all certificates that were sent.
  double chain_not_after_unix_seconds = 0;
  int chain_length = 0;                    // 1 means that the server sent no intermediate certificate.
  std::string fingerprint;                 // SHA-256 in hexadecimal.
  double sent_not_after_unix_seconds = 0;  // The earliest expiry of all that were sent, needed or not.
  std::string subject = {};                // As in RFC 2253, like the issuer.
  std::string issuer = {};
  std::string serial_number = {};  // In hexadecimal.
  std::vector<std::string> dns_names = {};
  double chain_validity_seconds = 0;  // The whole validity period of the one that expires at chain_not_after.
  bool is_for_other_name = false;     // Whatever its fault. False if the client requested an address instead of a name.
};

// What a completed TLS handshake has agreed on.
struct NegotiatedTls {
  std::string version;  // "TLS 1.3"
  std::string cipher;   // The IANA name.
};
