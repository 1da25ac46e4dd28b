#include "common/app/listening.h"

#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>

#include "common/app/drop_in.h"
#include "common/app/listen_addresses.h"
#include "common/app/self.h"
#include "common/log.h"
#include "common/system/descriptor.h"

namespace {

bool HasIpv6Loopback() {
  const Descriptor trial(socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in6 address{};
  address.sin6_family = AF_INET6;
  address.sin6_addr = in6addr_loopback;
  return trial.open() && bind(trial.fd(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
}

// A client may resolve `localhost` to either family.
WebListener LoopbackListener(int port) {
  const std::string suffix = ":" + std::to_string(port);
  return {.addresses = "127.0.0.1" + suffix + (HasIpv6Loopback() ? ",[::1]" + suffix : ""), .is_required = false};
}

std::vector<WebListener> ListenersOf(const Exporter& exporter, const std::vector<Flag>& flags, bool is_drop_in) {
  const Flag& flag = FindFlag(flags, "web.listen-address");
  // An empty address fails the start, because it may have been meant to restrict the host.
  if (!exporter.replaces || flag.value.empty()) return {{flag.value}};
  const UsualExporter& usual = *exporter.replaces;
  const std::string given = flag.given.empty() ? "" : flag.value;
  const WebListener loopback = LoopbackListener(exporter.port);
  std::vector<WebListener> listeners = {{WithUsualHost(usual, flag.value)}};
  if (is_drop_in) {
    listeners = DropInListeners(exporter, given, loopback);
  } else if (given.empty() && IsMeantAsDropIn(exporter, Value(flags, "config.file"))) {
    listeners = {loopback};  // A mistake in a drop-in's settings must not open a port either.
  } else if (HasPort(given, usual.port)) {
    Log(Level::kWarn, "a scrape job for " + std::string(usual.name) +
                          " gets none of its series from this port: " + "start with its variables, or use /discovery");
  }
  if (std::ranges::count(listeners, loopback) > 0)
    Log(Level::kInfo, "the exporter's own port is only on loopback: to open it, add --web.listen-address=:" +
                          std::to_string(exporter.port));
  return listeners;
}

std::string SeriesText(const Exporter& exporter, ServedSeries series) {
  if (series == ServedSeries::kOwn) return "the exporter's own series";
  return "the series of " + std::string(exporter.replaces.value().name);
}

// Fails if the variable of `given` is set, but that of `needed` is not.
absl::Status CheckPair(const UsualExporter& usual, UsualSetting::Use given, UsualSetting::Use needed) {
  if (UsualValue(usual, given).empty() || !UsualValue(usual, needed).empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(std::string(UsualVariable(usual, given)) + " cannot protect the exporter without " +
                                    std::string(UsualVariable(usual, needed)) + ": set both or neither");
}

std::optional<ServerTlsOptions> UsualTls(const UsualExporter& usual) {
  using enum UsualSetting::Use;
  ServerTlsOptions tls;
  tls.certificate.file = UsualValue(usual, kWebCertificateFile);
  tls.key.file = UsualValue(usual, kWebKeyFile);
  tls.client_ca.file = UsualValue(usual, kWebClientCaFile);
  if (tls.client_ca.given()) tls.clients = ServerTlsOptions::Clients::kVerified;
  const std::map<std::string, int> versions = {{"TLS1.0", 10}, {"TLS1.1", 11}, {"TLS1.2", 12}, {"", 12}};
  const auto version = versions.find(UsualValue(usual, kWebMinTlsVersion));
  tls.min_version = version == versions.end() ? tls.max_version : version->second;  // A typo must not weaken it.
  return tls.certificate.given() ? std::optional(tls) : std::nullopt;
}

}  // namespace

absl::StatusOr<WebConfig> UsualProtection(const UsualExporter& usual) {
  using enum UsualSetting::Use;
  const std::string user = UsualValue(usual, kWebUser);
  const std::string hash(Trim(UsualValue(usual, kWebPasswordHash)));  // A secret often ends in a newline.
  absl::Status status = CheckUsualHost(usual);
  if (hash.empty()) status.Update(CheckPair(usual, kWebUser, kWebPassword));
  for (const auto secret : {kWebPassword, kWebPasswordHash}) status.Update(CheckPair(usual, secret, kWebUser));
  status.Update(CheckPair(usual, kWebCertificateFile, kWebKeyFile));
  for (const auto file : {kWebKeyFile, kWebClientCaFile}) status.Update(CheckPair(usual, file, kWebCertificateFile));
  if (!status.ok()) return status;

  WebConfig config;
  config.tls = UsualTls(usual);
  if (!hash.empty())
    config.users[user] = hash;
  else if (!user.empty())
    config.plain_login = user + ":" + UsualValue(usual, kWebPassword);
  return config;
}

absl::StatusOr<Running::HttpServers> StartListening(const Exporter& exporter, const std::vector<Flag>& flags,
                                                    bool is_drop_in, Running& running, WebGuard& guard) {
  const std::vector<WebListener> listeners = ListenersOf(exporter, flags, is_drop_in);
  Running::HttpServers servers;
  for (const WebListener& listener : listeners) {
    const auto respond = [&running, &guard, series = listener.series](const HttpRequest& request) {
      return guard.Answer(request, [&](auto& allowed) { return running.Answer(allowed, series); });
    };
    auto server = HttpServer::Start(listener.addresses, respond, guard.tls());
    const bool is_last_chance = servers.empty() && &listener == &listeners.back();
    // The usual exporter would not start either, and its service manager would try again once the address exists.
    const bool lacks_usual_host = listener.series == ServedSeries::kUsual && absl::IsNotFound(server.status());
    if (!server.ok() && (listener.is_required || is_last_chance || lacks_usual_host)) return server.status();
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
