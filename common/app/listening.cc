#include "common/app/listening.h"

#include "common/app/drop_in.h"
#include "common/app/self.h"
#include "common/log.h"

namespace {

std::vector<WebListener> ListenersOf(const Exporter& exporter, const Flag& flag, Replacement replacement) {
  const std::string by_variable =
      replacement == Replacement::kNone ? "" : UsualValue(exporter.replaces.value(), UsualSetting::kListenAddress);
  if (replacement == Replacement::kDropIn) {
    if (!flag.given.empty() && !by_variable.empty() && by_variable != flag.value)
      Log(Level::kWarn, "the usual series are at the port of their variable, and not at that of --web.listen-address");
    return DropInListeners(exporter, flag.given.empty() ? std::nullopt : std::optional(flag.value));
  }
  if (exporter.replaces && HasPort(flag.value, exporter.replaces->port))
    Log(Level::kWarn, "a scrape job for " + std::string(exporter.replaces->name) +
                          " gets none of its series from this port: " + "start with its variables, or use /discovery");
  const bool has_chosen_host =
      replacement != Replacement::kNone && !UsualValue(exporter.replaces.value(), UsualSetting::kListenHost).empty();
  if ((by_variable.empty() && !has_chosen_host) || !flag.given.empty()) return {{flag.value}};
  return {{DropInListeners(exporter, std::nullopt).at(0).addresses, ServedSeries::kOwn, false}};
}

std::string SeriesText(const Exporter& exporter, ServedSeries series) {
  if (series == ServedSeries::kOwn) return "the exporter's own series";
  return "the series of " + std::string(exporter.replaces.value().name);
}

}  // namespace

WebConfig UsualWebConfig(const UsualExporter& usual, std::vector<std::string>& warnings) {
  using enum UsualSetting::Use;
  WebConfig config;
  const std::string user = UsualValue(usual, kWebUser);
  const std::string password = UsualValue(usual, kWebPassword);
  const std::string hash(Trim(UsualValue(usual, kWebPasswordHash)));  // A secret often ends in a newline.
  const bool has_password = !password.empty() || !hash.empty();
  if (user.empty() == has_password)
    warnings.emplace_back("basic authentication is IGNORED without both a user name and a password");
  else if (!hash.empty())
    config.users[user] = hash;
  else if (has_password)
    config.plain_login = user + ":" + password;

  ServerTlsOptions tls;
  tls.certificate.file = UsualValue(usual, kWebCertificateFile);
  tls.key.file = UsualValue(usual, kWebKeyFile);
  tls.client_ca.file = UsualValue(usual, kWebClientCaFile);
  if (tls.client_ca.given()) tls.clients = ServerTlsOptions::Clients::kVerified;
  const std::map<std::string, int> versions = {{"TLS1.0", 10}, {"TLS1.1", 11}, {"TLS1.2", 12}, {"", 12}};
  const auto version = versions.find(UsualValue(usual, kWebMinTlsVersion));
  tls.min_version = version == versions.end() ? tls.max_version : version->second;  // A typo must not weaken it.
  if (tls.certificate.given() && tls.key.given())
    config.tls = tls;
  else if (tls.certificate.given() || tls.key.given() || tls.client_ca.given())
    warnings.emplace_back("the TLS settings of the scrape are IGNORED without both a certificate and a key");
  return config;
}

absl::StatusOr<Running::HttpServers> StartListening(const Exporter& exporter, const Flag& flag, Replacement replacement,
                                                    Running& running, WebGuard& guard) {
  std::vector<WebListener> listeners = ListenersOf(exporter, flag, replacement);
  // The last resort is for a variable that names an address which this machine lacks.
  listeners.push_back({"127.0.0.1:" + std::to_string(exporter.port)});
  Running::HttpServers servers;
  for (const WebListener& listener : listeners) {
    if (&listener == &listeners.back() && !servers.empty()) break;
    const auto respond = [&running, &guard, series = listener.series](const HttpRequest& request) {
      return guard.Answer(request, [&](auto& allowed) { return running.Answer(allowed, series); });
    };
    auto server = HttpServer::Start(listener.addresses, respond, guard.tls());
    if (!server.ok() && listener.is_required) return server.status();
    if (!server.ok()) {
      Log(Level::kWarn, "starting without the port for " + SeriesText(exporter, listener.series),
          {{"error", std::string(server.status().message())}});
      continue;
    }
    const std::string port = std::to_string((*server)->port());
    if (servers.empty())
      Log(Level::kInfo, "listening",
          {{"program", exporter.name}, {"version", LongVersion()}, {"address", listener.addresses}, {"port", port}});
    if (!servers.empty() || listener.series != ServedSeries::kOwn)
      Log(Level::kInfo, "serving " + SeriesText(exporter, listener.series),
          {{"address", listener.addresses}, {"port", port}});
    servers.push_back(*std::move(server));
  }
  return servers;
}
