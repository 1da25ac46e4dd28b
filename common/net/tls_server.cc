#include "common/net/tls_server.h"

#include <arpa/inet.h>

#include <algorithm>
#include <functional>

#include "openssl/err.h"
#include "openssl/pem.h"
#include "openssl/ssl.h"
#include "openssl/x509v3.h"

#include "common/guarded.h"
#include "common/log.h"
#include "common/system/file.h"

namespace {

using ServerContext = std::shared_ptr<SSL_CTX>;
using Clients = ServerTlsOptions::Clients;

constexpr std::size_t kMaxPemBytes = 1 << 20;

absl::Status Unusable(const ServerTlsOptions::Pem& pem, const std::string& why) {
  const std::string name = pem.file.empty() ? "the PEM text" : "'" + pem.file + "'";
  const char* reason = ERR_reason_error_string(ERR_peek_error());
  return absl::InvalidArgumentError(name + " " + why + (reason ? std::string(" (") + reason + ")" : ""));
}

// Passes the contents of `pem` to `use`. If that returns false, `otherwise` is the error.
absl::Status Load(const ServerTlsOptions::Pem& pem, const std::string& otherwise,
                  const std::function<bool(BIO*)>& use) {
  ERR_clear_error();
  auto text = pem.file.empty() ? absl::StatusOr<std::string>(pem.text) : ReadFile(pem.file, kMaxPemBytes);
  if (!text.ok()) return Unusable(pem, std::string(text.status().message()));
  std::unique_ptr<BIO, int (*)(BIO*)> bio(BIO_new_mem_buf(text->data(), static_cast<int>(text->size())), BIO_free);
  return use(bio.get()) ? absl::OkStatus() : Unusable(pem, otherwise);
}

int EachCertificate(BIO* bio, const std::function<bool(X509*)>& use) {
  int count = 0;
  while (X509* x = PEM_read_bio_X509(bio, nullptr, nullptr, nullptr)) {
    const bool used = use(x);
    X509_free(x);
    if (!used) return 0;
    ++count;
  }
  ERR_clear_error();  // Reaching the end of the text is no error.
  return count;
}

// Returns the subject alternative names of a certificate: DNS names, IP addresses, mail addresses and URIs.
std::vector<std::string> NamesIn(X509* x) {
  std::vector<std::string> names;
  auto* all = static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(x, NID_subject_alt_name, nullptr, nullptr));
  for (int i = 0; i < sk_GENERAL_NAME_num(all); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(all, i);
    const ASN1_STRING* value = name->type == GEN_DNS || name->type == GEN_EMAIL || name->type == GEN_URI ? name->d.ia5
                               : name->type == GEN_IPADD ? name->d.iPAddress
                                                         : nullptr;
    if (value == nullptr) continue;
    const auto size = static_cast<std::size_t>(ASN1_STRING_length(value));
    if (name->type != GEN_IPADD) {
      names.emplace_back(reinterpret_cast<const char*>(ASN1_STRING_get0_data(value)), size);
      continue;
    }
    char text[INET6_ADDRSTRLEN] = "";
    inet_ntop(size == 4 ? AF_INET : AF_INET6, ASN1_STRING_get0_data(value), text, sizeof text);
    names.emplace_back(text);
  }
  GENERAL_NAMES_free(all);
  return names;
}

// Where a context has its options. The HTTP server's library takes the index 0 for itself.
int OptionsIndex() {
  static const int index = SSL_CTX_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
  return index;
}

int Verify(int verified, X509_STORE_CTX* chain) {
  const auto* ssl = static_cast<SSL*>(X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx()));
  const auto& o = *static_cast<const ServerTlsOptions*>(SSL_CTX_get_ex_data(SSL_get_SSL_CTX(ssl), OptionsIndex()));
  if (o.clients == Clients::kRequested || o.clients == Clients::kAnyCertificate) verified = 1;
  if (!verified || o.client_names.empty() || X509_STORE_CTX_get_error_depth(chain) > 0) return verified;
  const auto names = NamesIn(X509_STORE_CTX_get_current_cert(chain));
  return std::any_of(names.begin(), names.end(),
                     [&](auto& name) { return std::count(o.client_names.begin(), o.client_names.end(), name) > 0; });
}

int ModeOf(Clients clients) {
  switch (clients) {
    case Clients::kNothing:
      return SSL_VERIFY_NONE;
    case Clients::kRequested:
    case Clients::kVerifiedIfGiven:
      return SSL_VERIFY_PEER;
    case Clients::kAnyCertificate:
    case Clients::kVerified:
      break;
  }
  return SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
}

absl::Status SetNames(SSL_CTX* context, const ServerTlsOptions& o) {
  std::string ciphers, curves;
  for (auto& name : o.cipher_suites) {
    const std::string known = OPENSSL_cipher_name(name.c_str());
    if (known == "(NONE)") return absl::InvalidArgumentError("unknown cipher suite '" + name + "'");
    // The suites of TLS 1.3 are not configurable, because none of them is weak.
    if (!known.starts_with("TLS_")) ciphers += (ciphers.empty() ? "" : ":") + known;
  }
  if (ciphers.empty() && !o.cipher_suites.empty()) {
    if (o.max_version < 13)
      return absl::InvalidArgumentError("all cipher suites belong to TLS 1.3, which max_version forbids");
    SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  }
  for (auto& name : o.curves)
    curves += (curves.empty() ? "" : ":") + (name.starts_with("CurveP") ? "P-" + name.substr(6) : name);
  if (!ciphers.empty() && SSL_CTX_set_cipher_list(context, ciphers.c_str()) != 1)
    return absl::InvalidArgumentError("no cipher suite of the list can be used");
  if (!curves.empty() && SSL_CTX_set1_groups_list(context, curves.c_str()) != 1)
    return absl::InvalidArgumentError("not a list of curves: " + curves);
  return absl::OkStatus();
}

absl::StatusOr<ServerContext> MakeServerContext(const ServerTlsOptions& o) {
  constexpr int kVersions[] = {TLS1_VERSION, TLS1_1_VERSION, TLS1_2_VERSION, TLS1_3_VERSION};
  ServerContext context(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
  SSL_CTX* c = context.get();
  if (c == nullptr) return absl::ResourceExhaustedError("tls: out of memory");
  SSL_CTX_set_min_proto_version(c, kVersions[o.min_version - 10]);
  SSL_CTX_set_max_proto_version(c, kVersions[o.max_version - 10]);
  // Sessions are never resumed, so that the current certificates and rules apply to every connection.
  SSL_CTX_set_session_cache_mode(c, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_options(
      c, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION | (o.prefer_server_ciphers ? SSL_OP_CIPHER_SERVER_PREFERENCE : 0));
  SSL_CTX_set_ex_data(c, OptionsIndex(), const_cast<ServerTlsOptions*>(&o));
  SSL_CTX_set_verify(c, ModeOf(o.clients), Verify);
  if (auto set = SetNames(c, o); !set.ok()) return set;

  auto loaded = Load(o.certificate, "is not a usable certificate", [&](BIO* bio) {
    bool first = true;
    return EachCertificate(bio, [&](X509* x) {
             return std::exchange(first, false) ? SSL_CTX_use_certificate(c, x) == 1
                                                : SSL_CTX_add1_chain_cert(c, x) == 1;
           }) > 0;
  });
  if (!loaded.ok()) return loaded;
  loaded = Load(o.key, "is not a usable key for the certificate", [&](BIO* bio) {
    // Without a callback OpenSSL asks for a passphrase on the terminal, and waits.
    auto none = [](char*, int, int, void*) { return -1; };
    std::unique_ptr<EVP_PKEY, void (*)(EVP_PKEY*)> key(PEM_read_bio_PrivateKey(bio, nullptr, none, nullptr),
                                                       EVP_PKEY_free);
    return key != nullptr && SSL_CTX_use_PrivateKey(c, key.get()) == 1;
  });
  if (!loaded.ok() || !o.client_ca.given()) return loaded.ok() ? absl::StatusOr<ServerContext>(context) : loaded;
  loaded = Load(o.client_ca, "contains no usable certificate", [&](BIO* bio) {
    return EachCertificate(bio, [&](X509* x) {
             return X509_STORE_add_cert(SSL_CTX_get_cert_store(c), x) == 1 && SSL_CTX_add_client_CA(c, x) == 1;
           }) > 0;
  });
  if (!loaded.ok()) return loaded;
  return context;
}

}  // namespace

struct ServerTls::State {
  struct Current {
    std::string stamp;
    ServerContext context;
  };
  ServerTlsOptions options;
  ServerContext initial;  // The server holds this one. Each connection switches to the newest.
  Guarded<Current> current;

  std::string Stamp() const {
    return FileStamp(options.certificate.file) + FileStamp(options.key.file) + FileStamp(options.client_ca.file);
  }
  ServerContext Newest() {
    const Current known = current.With([](Current& now) { return now; });
    Current newest{Stamp(), known.context};
    if (newest.stamp == known.stamp) return known.context;
    auto made = MakeServerContext(options);
    if (made.ok())
      newest.context = *made;
    else
      Log(Level::kError, "the old certificate remains in use", {{"error", std::string(made.status().message())}});
    current.With([&](Current& now) { now = newest; });
    return newest.context;
  }
};

absl::StatusOr<std::unique_ptr<ServerTls>> ServerTls::Create(ServerTlsOptions options) {
  auto state = std::make_unique<State>();
  state->options = std::move(options);
  const std::string stamp = state->Stamp();
  auto made = MakeServerContext(state->options);
  if (!made.ok()) return made.status();
  state->initial = *made;
  state->current.With([&](State::Current& now) { now = {stamp, *made}; });
  auto choose = [](SSL* ssl, int*, void* argument) {
    SSL_set_SSL_CTX(ssl, static_cast<State*>(argument)->Newest().get());
    return SSL_CLIENT_HELLO_SUCCESS;
  };
  SSL_CTX_set_client_hello_cb(state->initial.get(), choose, state.get());
  return std::unique_ptr<ServerTls>(new ServerTls(std::move(state)));
}

ServerTls::ServerTls(std::unique_ptr<State> state) : state_(std::move(state)) {}
ServerTls::~ServerTls() = default;
void* ServerTls::context() const { return state_->initial.get(); }
