#include "common/net/certificate.h"

#include <time.h>

#include <memory>

#include "absl/strings/str_format.h"
#include "common/text/strings.h"
#include "openssl/ssl.h"
#include "openssl/x509v3.h"

namespace {

double UnixSeconds(const ASN1_TIME* time) {
  tm parts{};
  return ASN1_TIME_to_tm(time, &parts) == 1 ? static_cast<double>(timegm(&parts)) : 0;
}

CertificateFault FaultOf(int error) {
  switch (error) {
    case X509_V_OK:
      return CertificateFault::kNone;
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return CertificateFault::kExpired;
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return CertificateFault::kNotYetValid;
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
      return CertificateFault::kSelfSigned;
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return CertificateFault::kWrongName;
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
      return CertificateFault::kUntrusted;
    default:
      return CertificateFault::kOther;
  }
}

void SetFirstExpiry(const X509* own, const STACK_OF(X509) * chain, PeerCertificate& out) {
  const X509* first = own;
  for (int i = 0; i < sk_X509_num(chain); ++i) {
    const X509* other = sk_X509_value(chain, i);
    if (UnixSeconds(X509_get0_notAfter(other)) < UnixSeconds(X509_get0_notAfter(first))) first = other;
  }
  out.chain_not_after_unix_seconds = UnixSeconds(X509_get0_notAfter(first));
  out.chain_validity_seconds = out.chain_not_after_unix_seconds - UnixSeconds(X509_get0_notBefore(first));
}

std::string HexOf(const unsigned char* bytes, std::size_t size) {
  return LowerHex({reinterpret_cast<const char*>(bytes), size});
}

std::string DistinguishedName(const X509_NAME* name) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> out(BIO_new(BIO_s_mem()), BIO_free);
  if (!out || X509_NAME_print_ex(out.get(), name, 0, XN_FLAG_RFC2253 & ~ASN1_STRFLGS_ESC_MSB) <= 0) return "";
  char* text = nullptr;
  const long size = BIO_get_mem_data(out.get(), &text);
  return std::string(text, static_cast<std::size_t>(size));
}

std::vector<std::string> DnsNames(const X509* certificate) {
  const std::unique_ptr<GENERAL_NAMES, decltype(&GENERAL_NAMES_free)> all(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)),
      GENERAL_NAMES_free);
  std::vector<std::string> names;
  for (int i = 0; i < sk_GENERAL_NAME_num(all.get()); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(all.get(), i);
    if (name->type != GEN_DNS) continue;
    names.emplace_back(reinterpret_cast<const char*>(ASN1_STRING_get0_data(name->d.dNSName)),
                       static_cast<std::size_t>(ASN1_STRING_length(name->d.dNSName)));
  }
  return names;
}

PeerCertificate Describe(X509* own, const STACK_OF(X509) * chain, const SSL* connection) {
  PeerCertificate c;
  c.not_before_unix_seconds = UnixSeconds(X509_get0_notBefore(own));
  c.not_after_unix_seconds = UnixSeconds(X509_get0_notAfter(own));
  SetFirstExpiry(own, chain, c);
  c.sent_not_after_unix_seconds = c.chain_not_after_unix_seconds;
  c.chain_length = sk_X509_num(chain);
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  X509_digest(own, EVP_sha256(), digest, &size);
  c.fingerprint = HexOf(digest, size);
  c.subject = DistinguishedName(X509_get_subject_name(own));
  c.issuer = DistinguishedName(X509_get_issuer_name(own));
  const ASN1_INTEGER* serial = X509_get0_serialNumber(own);
  c.serial_number = HexOf(ASN1_STRING_get0_data(serial), static_cast<std::size_t>(ASN1_STRING_length(serial)));
  c.dns_names = DnsNames(own);
  const char* requested = SSL_get_servername(connection, TLSEXT_NAMETYPE_host_name);
  c.is_for_other_name = requested != nullptr && X509_check_host(own, requested, 0, 0, nullptr) == 0;
  return c;
}

int VerifyAndDescribe(X509_STORE_CTX* store, void* handshake) {
  std::optional<PeerCertificate>& seen = static_cast<TlsHandshake*>(handshake)->certificate;
  X509* own = X509_STORE_CTX_get0_cert(store);
  const auto* connection = static_cast<SSL*>(X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()));
  if (own != nullptr) seen = Describe(own, X509_STORE_CTX_get0_untrusted(store), connection);
  const int result = X509_verify_cert(store);
  if (seen) seen->fault = FaultOf(X509_STORE_CTX_get_error(store));
  // Only the verified chain matters. The server may send further certificates that have long expired.
  if (seen && seen->fault == CertificateFault::kNone) SetFirstExpiry(own, X509_STORE_CTX_get0_chain(store), *seen);
  return result;
}

int OnCertificateRequest(SSL*, void* handshake) {
  static_cast<TlsHandshake*>(handshake)->client_certificate_requested = true;
  return 1;
}

int HandshakeIndex() {
  static const int index = SSL_CTX_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
  return index;
}

void OnTlsEvent(const SSL* ssl, int where, int value) {
  if (where != SSL_CB_READ_ALERT && where != SSL_CB_HANDSHAKE_DONE) return;
  auto& handshake = *static_cast<TlsHandshake*>(SSL_CTX_get_ex_data(SSL_get_SSL_CTX(ssl), HandshakeIndex()));
  if (where == SSL_CB_HANDSHAKE_DONE) {
    handshake.negotiated = NegotiatedOf(ssl);
    return;
  }
  const int alert = value & 0xff;  // The high byte is its level.
  if (RejectsClientCertificate(alert, handshake.client_certificate_requested))
    handshake.client_certificate_rejected = true;
}

}  // namespace

void ObserveHandshake(ssl_ctx_st* context, TlsHandshake* handshake) {
  SSL_CTX_set_cert_verify_callback(context, VerifyAndDescribe, handshake);
  SSL_CTX_set_cert_cb(context, OnCertificateRequest, handshake);
  SSL_CTX_set_ex_data(context, HandshakeIndex(), handshake);
  SSL_CTX_set_info_callback(context, OnTlsEvent);
}

bool HasPendingBytes(const ssl_st* connection) { return connection != nullptr && SSL_pending(connection) > 0; }

std::optional<PeerCertificate> CertificateOf(const ssl_st* connection) {
  const STACK_OF(X509)* sent = connection != nullptr ? SSL_get_peer_cert_chain(connection) : nullptr;
  if (sk_X509_num(sent) <= 0) return std::nullopt;
  X509* own = sk_X509_value(sent, 0);
  PeerCertificate certificate = Describe(own, sent, connection);
  certificate.fault = FaultOf(static_cast<int>(SSL_get_verify_result(connection)));
  if (certificate.fault == CertificateFault::kNone)
    SetFirstExpiry(own, SSL_get0_verified_chain(connection), certificate);
  return certificate;
}

NegotiatedTls NegotiatedOf(const ssl_st* connection) {
  const char* cipher = SSL_CIPHER_standard_name(SSL_get_current_cipher(connection));
  return {absl::StrFormat("TLS 1.%d", SSL_version(connection) - TLS1_VERSION), cipher != nullptr ? cipher : ""};
}

bool RejectsClientCertificate(int alert, bool requested) {
  switch (alert) {
    case SSL_AD_BAD_CERTIFICATE:
    case SSL_AD_UNSUPPORTED_CERTIFICATE:
    case SSL_AD_CERTIFICATE_REVOKED:
    case SSL_AD_CERTIFICATE_EXPIRED:
    case SSL_AD_CERTIFICATE_UNKNOWN:
    case SSL_AD_UNKNOWN_CA:
    case SSL_AD_ACCESS_DENIED:
    case SSL_AD_CERTIFICATE_REQUIRED:
      return true;
    case SSL_AD_HANDSHAKE_FAILURE:  // TLS 1.2 sends this if the certificate is missing.
    case SSL_AD_DECRYPT_ERROR:
      return requested;
    default:
      return false;
  }
}
