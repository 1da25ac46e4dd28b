#include "common/app/listening.h"

#include "common/app/drop_in.h"
#include "common/app/self.h"
#include "common/log.h"

namespace {

std::vector<WebListener> ListenersOf(const Exporter& exporter, const Flag& flag, bool is_drop_in) {
  if (is_drop_in) {
    const std::string by_variable = UsualValue(exporter.replaces.value(), UsualSetting::kListenAddress);
    if (!flag.given.empty() && !by_variable.empty() && by_variable != flag.value)
      Log(Level::kWarn,
          "the usual series are at the address of their variable, and not at that of --web.listen-address");
    return DropInListeners(exporter, flag.given.empty() ? std::nullopt : std::optional(flag.value));
  }
  if (exporter.replaces && HasPort(flag.value, exporter.replaces->port))
    Log(Level::kWarn, "a scrape job for " + std::string(exporter.replaces->name) +
                          " gets none of its series from this port: " + "start with its variables, or use /discovery");
  return {{flag.value}};
}

std::string SeriesText(const Exporter& exporter, ServedSeries series) {
  if (series == ServedSeries::kOwn) return "the exporter's own series";
  return "the series of " + std::string(exporter.replaces.value().name);
}

}  // namespace

absl::StatusOr<Running::HttpServers> StartListening(const Exporter& exporter, const Flag& flag, bool is_drop_in,
                                                    Running& running, WebGuard& guard) {
  const std::vector<WebListener> listeners = ListenersOf(exporter, flag, is_drop_in);
  Running::HttpServers servers;
  for (const WebListener& listener : listeners) {
    const auto respond = [&running, &guard, series = listener.series](const HttpRequest& request) {
      return guard.Answer(request, [&](auto& allowed) { return running.Answer(allowed, series); });
    };
    auto server = HttpServer::Start(listener.addresses, respond, guard.tls());
    const bool is_last_chance = servers.empty() && &listener == &listeners.back();
    if (!server.ok() && (listener.is_required || is_last_chance)) return server.status();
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
