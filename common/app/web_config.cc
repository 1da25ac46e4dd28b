#include "common/app/web_config.h"

using namespace std::chrono_literals;

namespace {

using Pem = ServerTlsOptions::Pem;
using Clients = ServerTlsOptions::Clients;

// Reads PEM text from `key`, or a file name from `key`_file.
Pem ReadPem(Fields& fields, const std::string& key) {
  Pem pem{fields.String(key + "_file"), fields.Confidential(key)};
  if (!pem.file.empty() && !pem.text.empty()) fields.Error(key, "give " + key + " or " + key + "_file, not both");
  return pem;
}

std::optional<ServerTlsOptions> ReadServerTls(Fields fields) {
  ServerTlsOptions o;
  o.certificate = ReadPem(fields, "cert");
  o.key = ReadPem(fields, "key");
  o.client_ca = ReadPem(fields, "client_ca");
  o.clients = fields.Choice("client_auth_type", Clients::kNothing,
                            {{"NoClientCert", Clients::kNothing},
                             {"RequestClientCert", Clients::kRequested},
                             {"RequireAnyClientCert", Clients::kAnyCertificate},
                             {"RequireClientCert", Clients::kAnyCertificate},  // The older name.
                             {"VerifyClientCertIfGiven", Clients::kVerifiedIfGiven},
                             {"RequireAndVerifyClientCert", Clients::kVerified}});
  fields.AllowEmpty({"client_allowed_sans"});  // An empty name admits no client, whereas no names admit all.
  o.client_names = fields.Strings("client_allowed_sans");
  o.min_version = fields.Choice("min_version", 12, {{"TLS10", 10}, {"TLS11", 11}, {"TLS12", 12}, {"TLS13", 13}});
  o.max_version = fields.Choice("max_version", 13, {{"TLS10", 10}, {"TLS11", 11}, {"TLS12", 12}, {"TLS13", 13}});
  o.cipher_suites = fields.Strings("cipher_suites");
  o.curves = fields.Strings("curve_preferences");
  o.prefer_server_ciphers = fields.Bool("prefer_server_cipher_suites", true);

  if (!o.certificate.given() && !o.key.given() && !o.client_ca.given() && o.clients == Clients::kNothing)
    return std::nullopt;
  if (!o.certificate.given()) fields.Error("", "'cert_file' is missing");
  if (!o.key.given()) fields.Error("", "'key_file' is missing");
  if (o.clients == Clients::kVerified && !o.client_ca.given()) fields.Error("client_auth_type", "needs client_ca_file");
  if (o.clients == Clients::kNothing && o.client_ca.given())
    fields.Error(o.client_ca.file.empty() ? "client_ca" : "client_ca_file",
                 "needs client_auth_type: RequireAndVerifyClientCert");
  if (!o.client_names.empty() && o.clients != Clients::kVerified && o.clients != Clients::kAnyCertificate)
    fields.Error("client_allowed_sans", "needs client_auth_type: RequireAndVerifyClientCert");
  if (o.min_version > o.max_version) fields.Error("min_version", "is above max_version");
  return o;
}

std::string ReadHeaders(Fields fields) {
  std::string headers;
  auto add = [&](const std::string& name, const std::string& value) {
    if (value.find_first_of("\r\n") != value.npos)
      fields.Error(name, "must be a single line");
    else if (!value.empty())
      headers += name + ": " + value + "\r\n";
  };
  add("X-Frame-Options", fields.Choice("X-Frame-Options", "", {"deny", "sameorigin"}));
  add("X-Content-Type-Options", fields.Choice("X-Content-Type-Options", "", {"nosniff"}));
  for (std::string name : {"Content-Security-Policy", "X-XSS-Protection", "Strict-Transport-Security"})
    add(name, fields.Confidential(name));
  return headers;
}

}  // namespace

// crypt(3) would treat any other text as a weak DES hash.
bool IsBcryptHash(const std::string& text) { return text.starts_with("$2") && text.size() == 60; }

absl::StatusOr<WebConfig> ReadWebConfig(Fields fields) {
  WebConfig config;
  config.tls = ReadServerTls(fields.Map("tls_server_config"));
  Fields http = fields.Map("http_server_config");
  http.Bool("http2", true);  // Accepted for compatibility. The server speaks only HTTP/1.1.
  config.headers = ReadHeaders(http.Map("headers"));
  Fields users = fields.Map("basic_auth_users");
  for (const std::string& name : users.Keys()) {
    const std::string hash = users.String(name);
    if (!IsBcryptHash(hash)) users.Error(name, "not a bcrypt hash (like htpasswd -nBC 10 USER prints)");
    config.users[name] = hash;
  }
  Fields limit = fields.Map("rate_limit");
  const double interval = Seconds(limit.Time("interval", 0s, 0s, 1h));
  config.requests_per_second = interval > 0 ? 1 / interval : 0;
  config.burst = limit.Integer("burst", 1, 1, 1'000'000);
  auto read = fields.Finish();
  if (!read.ok()) return read;
  return config;
}
