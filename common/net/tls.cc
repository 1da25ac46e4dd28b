#include "common/net/tls.h"

#include <errno.h>
#include <sys/socket.h>

#include <map>

#include "absl/strings/str_format.h"
#include "common/system/network_fault.h"
#include "openssl/err.h"
#include "openssl/x509v3.h"

#include "common/guarded.h"
#include "common/net/ca_store.h"
#include "common/net/certificate.h"
#include "common/system/file.h"

namespace {

using Context = std::shared_ptr<SSL_CTX>;

// What OpenSSL says of the first error, which is the cause of the others.
std::string Reason(unsigned long error) {
  const char* text = ERR_reason_error_string(error);
  return text ? text : "unknown error";
}

absl::Status BadFile(const std::string& file, const std::string& what) {
  return absl::InternalError(
      absl::StrFormat("tls: %s %s (%s)", file, what, Reason(ERR_peek_error())));
}

absl::Status LoadFiles(SSL_CTX* context, const TlsOptions& o) {
  auto trusted = CaStore(o.ca_file);
  if (!trusted.ok()) return absl::InternalError(trusted.status().message());
  SSL_CTX_set1_cert_store(context, trusted->get());
  ERR_clear_error();
  if (o.cert_file.empty()) return absl::OkStatus();
  const std::string& key_file = o.key_file.empty() ? o.cert_file : o.key_file;
  if (SSL_CTX_use_certificate_chain_file(context, o.cert_file.c_str()) != 1)
    return BadFile("'" + o.cert_file + "'", "is not a usable certificate");
  if (SSL_CTX_use_PrivateKey_file(context, key_file.c_str(), SSL_FILETYPE_PEM) != 1)
    return BadFile("'" + key_file + "'", "is not a usable key for " + o.cert_file);
  // OpenSSL decodes its extensions when it is first used, in whichever thread.
  X509_check_purpose(SSL_CTX_get0_certificate(context), -1, 0);
  return absl::OkStatus();
}

absl::StatusOr<Context> MakeContext(const TlsOptions& o) {
  Context context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  if (context == nullptr) return absl::ResourceExhaustedError("tls: out of memory");
  SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION);
  SSL_CTX_set_mode(context.get(), SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_RELEASE_BUFFERS |
                                      SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  // Without one OpenSSL asks for the passphrase of a key on the terminal, and waits.
  SSL_CTX_set_default_passwd_cb(context.get(), [](char*, int, int, void*) { return -1; });
  bool verify = o.verify != TlsOptions::Verify::kNone;
  SSL_CTX_set_verify(context.get(), verify ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, nullptr);
  auto loaded = LoadFiles(context.get(), o);
  if (!loaded.ok()) return loaded;
  return context;
}

absl::StatusOr<Context> ContextFor(const TlsOptions& o) {
  static auto* all = new Guarded<std::map<std::string, std::weak_ptr<SSL_CTX>>>();
  std::string key = absl::StrFormat("%d\n", static_cast<int>(o.verify)) + FileStamp(o.ca_file) +
                    FileStamp(o.cert_file) + FileStamp(o.key_file);
  Context known = all->With([&](auto& contexts) {
    std::erase_if(contexts, [](auto& entry) { return entry.second.expired(); });
    auto at = contexts.find(key);
    return at == contexts.end() ? nullptr : at->second.lock();
  });
  if (known != nullptr) return known;
  auto made = MakeContext(o);
  if (made.ok()) all->With([&](auto& contexts) { contexts[key] = *made; });
  return made;
}

std::string VerifyText(long result, const std::string& server_name) {
  switch (result) {
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH: return "the certificate is not for " + server_name;
    case X509_V_ERR_CERT_HAS_EXPIRED: return "the certificate has expired";
    case X509_V_ERR_CERT_NOT_YET_VALID: return "the certificate is not valid yet";
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
      return absl::StrFormat("the issuer of the certificate is not trusted (%s)",
                             X509_verify_cert_error_string(result));
    default:
      return std::string("the certificate is refused: ") + X509_verify_cert_error_string(result);
  }
}

}  // namespace

struct TlsClient::State {
  Context context;
  SSL* ssl = nullptr;
  std::string name, server_name;
  bool has_certificate = false;
  bool asked = false;   // the peer wants to see our certificate
  bool shaken = false;  // the handshake is over
  bool heard = false;   // a first byte came after it
  int fd = -1;
  BIO* out = nullptr;     // what OpenSSL has to say, of `ssl`
  std::size_t sent = 0;   // of that
  std::size_t taken = 0;  // by OpenSSL, of a Write() whose bytes are not all sent yet
  ~State() { SSL_free(ssl); }

  // A peer that asked for a certificate and leaves without a word did not like it: its alert may be
  // lost, because it closes with our first bytes unread.
  absl::Status Ended(absl::Status otherwise) const {
    if (!asked || heard) return otherwise;
    return absl::PermissionDeniedError(
        name + (has_certificate
                    ? ": the peer rejects the client certificate"
                    : ": the peer requires a client certificate, and none is configured"));
  }

  absl::Status Alert(unsigned long error) const {
    int alert = ERR_GET_REASON(error) - SSL_AD_REASON_OFFSET;
    std::string detail = " (" + Reason(error) + ")";
    if (!RejectsClientCertificate(alert, asked))
      return absl::DataLossError(name + ": the peer rejects the TLS handshake" + detail);
    std::string status(Ended(absl::OkStatus()).message());
    return absl::PermissionDeniedError(
        (status.empty() ? name + ": the peer rejects the client certificate" : status) + detail);
  }

  // What a call that returned `result` came to; `os_error` is the errno it left.
  absl::StatusOr<IoStep> Judge(int result, int os_error) const {
    int kind = SSL_get_error(ssl, result);
    if (kind == SSL_ERROR_WANT_READ) return IoStep{0, POLLIN};
    if (kind == SSL_ERROR_WANT_WRITE) return IoStep{0, POLLOUT};
    unsigned long error = ERR_peek_error();
    bool end = kind == SSL_ERROR_ZERO_RETURN || (kind == SSL_ERROR_SYSCALL && os_error == 0) ||
               (error != 0 && ERR_GET_REASON(error) == SSL_R_UNEXPECTED_EOF_WHILE_READING);
    if (end) {
      return Ended(absl::UnavailableError(
          name + (shaken ? ": closed by the peer" : ": closed by the peer in the TLS handshake")));
    }
    if (kind == SSL_ERROR_SYSCALL) return Ended(SystemError(name, os_error));
    if (ERR_GET_REASON(error) == SSL_R_CERTIFICATE_VERIFY_FAILED) {
      const long verified = SSL_get_verify_result(ssl);
      return WithFault(absl::PermissionDeniedError(name + ": " + VerifyText(verified, server_name)),
                       verified == X509_V_ERR_CERT_HAS_EXPIRED ? NetworkFault::kCertificateExpired : NetworkFault::kNone);
    }
    if (ERR_GET_REASON(error) >= SSL_AD_REASON_OFFSET) return Alert(error);
    return absl::DataLossError(name + ": the peer does not speak TLS (" + Reason(error) + ")");
  }

  // Sends what OpenSSL has written; what waits is POLLOUT while the socket takes no more.
  absl::StatusOr<IoStep> Flush() {
    char* bytes = nullptr;
    const std::size_t size = static_cast<std::size_t>(BIO_get_mem_data(out, &bytes));
    while (sent < size) {
      const ssize_t n = send(fd, bytes + sent, size - sent, MSG_DONTWAIT | MSG_NOSIGNAL);
      if (n < 0 && errno == EAGAIN) return IoStep{0, POLLOUT};
      if (n < 0 && errno != EINTR) return Ended(SystemError(name, errno));
      if (n > 0) sent += static_cast<std::size_t>(n);
    }
    if (size > 0) BIO_reset(out);
    sent = 0;
    return IoStep{};
  }

  template <class Call>
  absl::StatusOr<IoStep> Try(Call&& call) {
    ERR_clear_error();
    errno = 0;
    int n = call();
    int os_error = errno;
    if (n <= 0) return Judge(n, os_error);
    return IoStep{static_cast<std::size_t>(n), 0};
  }

  // The same, where OpenSSL waits for an answer to what it wrote, or has an alert for the peer.
  template <class Call>
  absl::StatusOr<IoStep> TryAndTell(Call&& call) {
    if (auto told = Flush(); !told.ok() || told->wait != 0) return told;
    auto step = Try(call);
    if (step.ok() && step->wait == 0) return step;
    const auto told = Flush();
    return !step.ok() || (told.ok() && told->wait == 0) ? step : told;
  }

  bool SetServerName(TlsOptions::Verify verify) {
    bool numeric = IsNumeric(server_name);
    if (!numeric && SSL_set_tlsext_host_name(ssl, server_name.c_str()) != 1) return false;
    if (verify != TlsOptions::Verify::kFull) return true;
    if (!numeric) return SSL_set1_host(ssl, server_name.c_str()) == 1;
    return X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), server_name.c_str()) == 1;
  }
};

TlsClient::TlsClient(std::unique_ptr<State> state) : state_(std::move(state)) {}
TlsClient::~TlsClient() = default;

absl::StatusOr<std::unique_ptr<TlsClient>> TlsClient::Create(const TlsOptions& options,
                                                               const std::string& host,
                                                               const std::string& name, int fd) {
  auto context = ContextFor(options);
  if (!context.ok()) return context.status();
  auto state = std::make_unique<State>();
  state->context = *std::move(context);
  state->ssl = SSL_new(state->context.get());
  state->name = name;
  state->server_name = options.server_name.empty() ? host : options.server_name;
  state->has_certificate = !options.cert_file.empty();
  state->fd = fd;
  state->out = state->ssl != nullptr ? BIO_new(BIO_s_mem()) : nullptr;
  if (state->out == nullptr) return absl::ResourceExhaustedError(name + ": out of memory");
  SSL_set0_wbio(state->ssl, state->out);
  if (SSL_set_rfd(state->ssl, fd) != 1) return absl::ResourceExhaustedError(name + ": out of memory");
  if (!state->SetServerName(options.verify))
    return absl::InternalError(name + ": the server's name cannot be used: " + state->server_name);
  auto note = [](SSL*, void* self) {
    static_cast<State*>(self)->asked = true;
    return 1;
  };
  SSL_set_cert_cb(state->ssl, note, state.get());
  return std::unique_ptr<TlsClient>(new TlsClient(std::move(state)));
}

absl::StatusOr<IoStep> TlsClient::Handshake() {
  if (!state_->shaken) {
    auto step = state_->TryAndTell([&] { return SSL_connect(state_->ssl); });
    state_->shaken = step.ok() && step->wait == 0;
    if (!state_->shaken) return step;
  }
  return state_->Flush();
}

absl::StatusOr<IoStep> TlsClient::Read(char* buffer, std::size_t size) {
  int n = static_cast<int>(std::min<std::size_t>(size, 1 << 20));
  auto step = state_->TryAndTell([&] { return SSL_read(state_->ssl, buffer, n); });
  if (step.ok() && step->wait == 0) state_->heard = true;
  return step;
}

absl::StatusOr<IoStep> TlsClient::Write(const char* bytes, std::size_t size) {
  int n = static_cast<int>(std::min<std::size_t>(size, 1 << 20));
  if (state_->taken == 0) {
    auto step = state_->Try([&] { return SSL_write(state_->ssl, bytes, n); });
    if (!step.ok() || step->wait != 0) return step;
    state_->taken = step->bytes;
  }
  const auto told = state_->Flush();
  if (!told.ok() || told->wait != 0) return told;
  return IoStep{std::exchange(state_->taken, 0), 0};
}

std::optional<PeerCertificate> TlsClient::certificate() const { return CertificateOf(state_->ssl); }

NegotiatedTls TlsClient::negotiated() const { return NegotiatedOf(state_->ssl); }

void OmitCloseNotify(ssl_st* connection) {
  if (connection != nullptr) SSL_set_quiet_shutdown(connection, 1);
}
