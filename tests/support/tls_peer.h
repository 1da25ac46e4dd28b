#pragma once
// Certificates made on the spot, and the server's side of TLS.
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include <gtest/gtest.h>

#include "common/net/net.h"
#include "openssl/pem.h"
#include "openssl/ssl.h"
#include "openssl/x509v3.h"

// A self-signed certificate with its key in PEM files. They exist only in memory, so nothing remains even if the
// process ends without running destructors, as an isolated test does. Other processes of the user can read them, too.
class Certificate {
 public:
  // `names` like "DNS:localhost,IP:127.0.0.1"; valid from an hour ago for `seconds` from now.
  explicit Certificate(const std::string& names, long seconds = 3600) {
    EVP_PKEY* key = EVP_EC_gen("P-256");
    X509* x = X509_new();
    X509_set_version(x, 2);
    ASN1_INTEGER_set(X509_get_serialNumber(x), 1);
    X509_gmtime_adj(X509_getm_notBefore(x), -3600);
    X509_gmtime_adj(X509_getm_notAfter(x), seconds);
    X509_set_pubkey(x, key);
    X509_NAME* name = X509_get_subject_name(x);
    X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC,
                               reinterpret_cast<const unsigned char*>("test"), -1, -1, 0);
    X509_set_issuer_name(x, name);
    X509_EXTENSION* san =
        X509V3_EXT_conf_nid(nullptr, nullptr, NID_subject_alt_name, names.c_str());
    X509_add_ext(x, san, -1);
    X509_EXTENSION_free(san);
    EXPECT_GT(X509_sign(x, key, EVP_sha256()), 0);
    cert_.Write([&](FILE* f) { PEM_write_X509(f, x); });
    key_.Write([&](FILE* f) {
      PEM_write_PrivateKey(f, key, nullptr, nullptr, 0, nullptr, nullptr);
    });
    X509_free(x);
    EVP_PKEY_free(key);
  }
  const char* cert_file() const { return cert_.path.c_str(); }
  const char* key_file() const { return key_.path.c_str(); }

 private:
  struct MemoryFile {
    template <class F>
    void Write(F&& write) {
      EXPECT_EQ(fchmod(fileno(file.get()), 0600), 0);
      write(file.get());
      EXPECT_EQ(fflush(file.get()), 0);
    }
    std::unique_ptr<FILE, int (*)(FILE*)> file{fdopen(memfd_create("pem", MFD_CLOEXEC), "w"), fclose};
    std::string path = std::filesystem::canonical("/proc/self/fd") / std::to_string(fileno(file.get()));
  };
  MemoryFile cert_;
  MemoryFile key_;
};

// The server's end of a TLS connection; its handshake may fail.
class TlsSession {
 public:
  // `client_ca`: a certificate that clients must show. `http2`: selects that protocol in the handshake.
  TlsSession(const Socket& s, const Certificate& own, const Certificate* client_ca = nullptr, bool http2 = false)
      : context_(SSL_CTX_new(TLS_server_method())), ssl_(nullptr) {
    SSL_CTX_use_certificate_file(context_, own.cert_file(), SSL_FILETYPE_PEM);
    SSL_CTX_use_PrivateKey_file(context_, own.key_file(), SSL_FILETYPE_PEM);
    // All have the same, as a server does: a client may resume a session of an earlier one.
    unsigned char tickets[80] = {};
    SSL_CTX_set_tlsext_ticket_keys(context_, tickets, sizeof tickets);
    if (client_ca != nullptr) {
      SSL_CTX_load_verify_file(context_, client_ca->cert_file());
      SSL_CTX_set_verify(context_, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    }
    if (http2) SSL_CTX_set_alpn_select_cb(context_, SelectHttp2, nullptr);
    signal(SIGPIPE, SIG_IGN);  // OpenSSL may write after the client has closed the connection.
    ssl_ = SSL_new(context_);
    SSL_set_fd(ssl_, s.fd());
    ok_ = SSL_accept(ssl_) == 1;
  }
  ~TlsSession() {
    SSL_free(ssl_);
    SSL_CTX_free(context_);
  }
  bool ok() const { return ok_; }
  bool resumed() const { return SSL_session_reused(ssl_) == 1; }
  // Reads one request, "" if there is none, and sends `reply`.
  std::string Answer(std::string_view reply) {
    std::string request = Read();
    if (!request.empty()) Write(reply);
    return request;
  }
  std::string Read() {
    char buffer[8192];
    const int n = ok_ ? SSL_read(ssl_, buffer, sizeof buffer) : 0;
    return std::string(buffer, static_cast<std::size_t>(std::max(n, 0)));
  }
  void Write(std::string_view reply) { SSL_write(ssl_, reply.data(), static_cast<int>(reply.size())); }
  void SendCloseNotify() { SSL_shutdown(ssl_); }

 private:
  static int SelectHttp2(SSL*, const unsigned char** out, unsigned char* size, const unsigned char*, unsigned, void*) {
    *out = reinterpret_cast<const unsigned char*>("h2");
    *size = 2;
    return SSL_TLSEXT_ERR_OK;
  }

  SSL_CTX* context_;
  SSL* ssl_;
  bool ok_ = false;
};
