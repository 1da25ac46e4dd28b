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

// Returns the hosts of a list with another port. So a second port is reachable only from where the first one is.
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

// Where the usual exporter would listen by its variables, but by default only on the hosts of `own`.
std::string UsualAddresses(const Exporter& exporter, const std::string& own) {
  const UsualExporter& usual = *exporter.replaces;
  const std::string address = WithBothFamilies(UsualValue(usual, UsualSetting::kListenAddress));
  const std::string port = UsualValue(usual, UsualSetting::kListenPort);
  if (address.empty()) return OnUsualHost(usual, port.empty() ? std::to_string(usual.port) : port, own);
  // In the usual exporter the flag overrides the variable, so it may be what restricts the host.
  const bool may_be_usual_flag = !HasPort(own, exporter.port) && !HasPort(own, 0);
  return may_be_usual_flag && address.starts_with(':') ? WithPort(WithBothFamilies(own), address.substr(1)) : address;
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

std::vector<WebListener> DropInListeners(const Exporter& exporter, const std::optional<std::string>& given) {
  const UsualExporter& usual = exporter.replaces.value();
  const std::string own_port = std::to_string(exporter.port);
  const std::string by_variable = UsualValue(usual, UsualSetting::kListenAddress);
  // A socket unit of systemd may have restricted the usual exporter to any host.
  std::string own = OnUsualHost(usual, own_port, IsSet("LISTEN_FDS") ? "127.0.0.1:0" : "");
  // With the variable's port, the flag is that of the usual exporter, in which it overrides the variable.
  if (given) own = SharesAPort(*given, by_variable) ? *given : WithUsualHost(usual, *given);
  const std::string for_usual_series = UsualAddresses(exporter, own);
  // The flag may have been meant for either exporter, so its address gets the series of both.
  const bool shares_the_flag = !UsualVariable(usual, UsualSetting::kListenAddress).empty();
  const bool flag_is_ambiguous = shares_the_flag && by_variable.empty() && !HasPort(own, exporter.port);
  if (!flag_is_ambiguous && !SharesAPort(own, for_usual_series))
    return {{own, ServedSeries::kOwn, given.has_value()}, {for_usual_series, ServedSeries::kUsual, false}};
  // An address that was certainly given as ours replaces the default one, which another exporter may need.
  if (!shares_the_flag || HasPort(own, exporter.port) || HasPort(own, 0)) return {{own, ServedSeries::kBoth}};
  const std::string shared = WithBothFamilies(own);
  return {{shared, ServedSeries::kBoth}, {WithPort(shared, own_port), ServedSeries::kOwn, false}};
}
