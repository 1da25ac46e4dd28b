#include "common/app/listen_addresses.h"

#include <algorithm>
#include <set>

#include "common/app/configuration.h"
#include "common/app/drop_in.h"
#include "common/endpoint/host_port.h"
#include "common/text/strings.h"

namespace {

std::vector<HostPort> ValidAddresses(const std::string& list) {
  std::vector<HostPort> addresses;
  for (const std::string_view text : Split(list, ','))
    if (const auto address = ParseHostPort(text); address.ok()) addresses.push_back(*address);
  return addresses;
}

// Returns the hosts of a list with another port, or all hosts for an empty list.
std::string WithPort(const std::string& list, const std::string& port) {
  std::set<std::string> addresses;
  for (const HostPort& address : ValidAddresses(list)) addresses.insert(Bracketed(address.host) + ":" + port);
  return addresses.empty() ? ":" + port : Join({addresses.begin(), addresses.end()}, ",");
}

bool SharesAPort(const std::string& a, const std::string& b) {
  return std::ranges::any_of(ValidAddresses(a),
                             [&](const HostPort& at) { return at.port != 0 && HasPort(b, at.port); });
}

// The usual exporters listen on IPv4 and IPv6 for either wildcard address.
std::string WithBothFamilies(const std::string& addresses) {
  const auto address = ParseHostPort(addresses);
  const bool is_wildcard = address.ok() && (address->host == "0.0.0.0" || address->host == "::");
  return is_wildcard ? ":" + std::to_string(address->port) : addresses;
}

// Returns `port` on the host that the usual exporter's variables choose, or else on the hosts of `or_else`.
std::string OnUsualHost(const UsualExporter& usual, const std::string& port, const std::string& or_else) {
  const std::string address = UsualValue(usual, UsualSetting::kListenAddress);
  if (!address.empty()) return WithPort(WithBothFamilies(address), port);
  const std::string host(Trim(UsualValue(usual, UsualSetting::kListenHost), "[]"));
  return host.empty() ? WithPort(or_else, port) : WithBothFamilies(Bracketed(host) + ":" + port);
}

// Where the usual exporter would listen by its variables. If they name no host, it gets the hosts of `or_else`.
std::string UsualAddresses(const UsualExporter& usual, const std::string& or_else) {
  const std::string address = WithBothFamilies(UsualValue(usual, UsualSetting::kListenAddress));
  const std::string port = UsualValue(usual, UsualSetting::kListenPort);
  return address.empty() ? OnUsualHost(usual, port.empty() ? std::to_string(usual.port) : port, or_else) : address;
}

// The addresses of --web.listen-address, each list separated by commas.
struct GivenAddresses {
  std::string all, on_own_port, others;
};

GivenAddresses ReadGivenAddresses(const Exporter& exporter, const std::string& given) {
  if (given.empty()) return {};
  const UsualExporter& usual = *exporter.replaces;
  // With the variable's port, the flag is that of the usual exporter, in which it overrides the variable.
  const bool overrides_variable = SharesAPort(given, UsualValue(usual, UsualSetting::kListenAddress));
  const std::string all = overrides_variable ? given : WithUsualHost(usual, given);
  const bool is_own_port_taken = HasPort(UsualAddresses(usual, ""), exporter.port);
  std::vector<std::string> on_own_port, others;
  for (const std::string_view address : Split(all, ',')) {
    const bool is_own = !is_own_port_taken && HasPort(std::string(address), exporter.port);
    (is_own ? on_own_port : others).emplace_back(address);
  }
  return {.all = all, .on_own_port = Join(on_own_port, ","), .others = Join(others, ",")};
}

}  // namespace

bool HasPort(const std::string& addresses, int port) {
  return std::ranges::any_of(ValidAddresses(addresses), [&](const HostPort& address) { return address.port == port; });
}

absl::Status CheckUsualHost(const UsualExporter& usual) {
  const std::string addresses = UsualValue(usual, UsualSetting::kListenAddress);
  const auto use = addresses.empty() ? UsualSetting::kListenHost : UsualSetting::kListenAddress;
  const std::string list = addresses.empty() ? OnUsualHost(usual, "0", "") : addresses;
  for (const std::string_view text : Split(list, ','))
    if (!ParseHostPort(text).ok())
      return absl::InvalidArgumentError(std::string(UsualVariable(usual, use)) + " is not " +
                                        (addresses.empty() ? "a host" : "HOST:PORT") + ": '" + UsualValue(usual, use) +
                                        "'");
  return absl::OkStatus();
}

std::string WithUsualHost(const UsualExporter& usual, const std::string& addresses) {
  std::vector<std::string> restricted;
  for (const std::string_view text : Split(addresses, ',')) {
    const auto address = ParseHostPort(text);
    const bool lacks_host = address.ok() && address->host.empty();
    restricted.push_back(lacks_host ? OnUsualHost(usual, std::to_string(address->port), "") : std::string(text));
  }
  return Join(restricted, ",");
}

std::vector<WebListener> DropInListeners(const Exporter& exporter, const std::string& given,
                                         const WebListener& loopback) {
  const UsualExporter& usual = exporter.replaces.value();
  const auto [all, on_own_port, others] = ReadGivenAddresses(exporter, given);
  const WebListener own = on_own_port.empty() ? loopback : WebListener{on_own_port};

  if (others.empty()) {
    // A socket unit of systemd may have restricted the usual exporter to any host.
    const std::string addresses = UsualAddresses(usual, all.empty() && IsSet("LISTEN_FDS") ? "127.0.0.1:0" : all);
    if (HasPort(addresses, exporter.port)) return {{addresses, ServedSeries::kBoth}};
    return {own, {.addresses = addresses, .series = ServedSeries::kUsual, .is_required = false}};
  }

  const bool usual_has_the_flag = !UsualVariable(usual, UsualSetting::kListenAddress).empty();
  // In the usual exporter the flag overrides the variable, whose port then stays closed. No job can scrape port 0.
  const bool has_variable = !UsualValue(usual, UsualSetting::kListenAddress).empty();
  const bool is_usual_flag = usual_has_the_flag && !(has_variable && HasPort(others, 0));
  if (!is_usual_flag && !SharesAPort(others, UsualAddresses(usual, "")))
    return {{all}, {.addresses = UsualAddresses(usual, others), .series = ServedSeries::kUsual, .is_required = false}};

  // The other addresses may have been meant for either exporter, so they get the series of both.
  const WebListener both = {usual_has_the_flag ? WithBothFamilies(others) : others, ServedSeries::kBoth};
  // An address that was certainly given as ours replaces the default one, which another exporter may need.
  const bool replaces_default = !usual_has_the_flag || HasPort(others, exporter.port) || HasPort(others, 0);
  if (replaces_default && on_own_port.empty()) return {both};
  return {both, own};
}
