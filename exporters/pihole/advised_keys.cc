#include "exporters/pihole/advised_keys.h"

#include <algorithm>

#include "common/app/configuration.h"
#include "common/text/key_variable.h"
#include "common/text/strings.h"

namespace {

// The variable has the form NAME=VALUE,NAME=VALUE.
std::string GivenPairs(std::string_view key) {
  std::vector<std::string> entries;
  for (const std::string& item : Listed(VariableOfKey(key))) {
    // An error would quote the name, so an item without one, which may be a secret, counts as a value.
    const std::size_t equals = item.find('=');
    const std::string name = equals == item.npos ? "(no name)" : item.substr(0, equals);
    entries.push_back(Quoted(name) + ": " + Quoted(item.substr(equals + 1)));  // npos + 1 is 0
  }
  return MapOf(std::string(Split(key, '.').back()), entries);
}

// Semicolons separate the lists of several Pi-holes.
std::string GivenUpstreams(std::size_t index, std::size_t piholes) {
  const std::string text = VariableText(VariableOfKey("upstreams"));
  const auto lists = Split(text, ';');
  const auto addresses = SplitWords(lists.size() == piholes ? lists[index] : std::string_view(text), ", ");
  return addresses.empty() ? "" : "upstreams: " + QuotedList({addresses.begin(), addresses.end()});
}

std::string PiholeEntry(const NamedPihole& pihole, std::size_t index, std::size_t piholes) {
  const auto given = [&](std::string_view key, const std::string& or_else = "") {
    const std::string value = ValueForPihole(VariableOfKey(key), index, piholes, or_else);
    return value.empty() ? "" : std::string(Split(key, '.').back()) + ": " + Quoted(value);
  };
  std::vector<std::string> api = {given("api.url", pihole.url),
                                  given("api.timeout", pihole.timeout),
                                  given("api.host_header"),
                                  GivenPairs("api.headers"),
                                  MapOf("basic_auth", {given("api.basic_auth.user"), given("api.basic_auth.password")}),
                                  MapOf("tls", {given("api.tls.ca_file"), given("api.tls.server_name"),
                                                pihole.skips_verification ? "verify: none" : ""})};
  api.insert(api.end(), pihole.api.begin(), pihole.api.end());
  return MapOf(
      {"name: " + Quoted(pihole.name), given("dns", pihole.dns), GivenUpstreams(index, piholes), MapOf("api", api)});
}

// An address applies to the probe of its family. A server that blocks with only one has no data for the other.
std::string GivenBlockedAs(bool is_ipv6) {
  const std::vector<std::string> values = Listed(VariableOfKey("probes.blocked_as"));
  for (const std::string& value : values)
    if (value.find(is_ipv6 ? '.' : ':') == value.npos) return "blocked_as: " + Quoted(value);
  return values.empty() ? "" : "blocked_as: nodata";
}

// The key `probes` replaces all of DefaultProbes(), so this repeats them.
std::string GivenProbes() {
  const auto is_given = [](std::string_view key) { return key.starts_with("probes.") && IsSet(VariableOfKey(key)); };
  if (std::ranges::none_of(PiholeAdvisedKeys(), is_given)) return "";
  const std::string allowed = Given("query", VariableOfKey("probes.resolve.query"), "google.com");
  const std::string blocked = Given("query", VariableOfKey("probes.blocked.query"), "{listed}");
  std::vector<std::string> probes;
  const auto add = [&](const std::string& name, const std::string& timeout, std::vector<std::string> entries) {
    entries.insert(entries.end(), {"name: " + name, Given("timeout", VariableOfKey("probes.timeout"), timeout)});
    if (std::ranges::count(Listed(VariableOfKey("probes.omit")), name) == 0) probes.push_back(MapOf(entries));
  };
  add("resolve", "1s", {allowed, "mandatory: true"});
  add("blocked", "1s", {blocked, "expect: blocked, mandatory: true", GivenBlockedAs(false)});
  add("blocked_aaaa", "1s", {blocked, "type: AAAA, expect: blocked, mandatory: true", GivenBlockedAs(true)});
  add("local", "1s", {"query: pi.hole"});
  add("uncached", "2s", {"query: '{random}.com', expect: answer, mandatory: true"});
  add("tcp", "2s", {allowed, "transport: tcp, interval: 5m"});
  return ListOf("probes", probes);
}

}  // namespace

std::vector<std::string_view> PiholeAdvisedKeys() {
  return {"accept_differences",
          "api.basic_auth.password",
          "api.basic_auth.user",
          "api.headers",
          "api.host_header",
          "api.timeout",
          "api.tls.ca_file",
          "api.tls.server_name",
          "api.url",
          "dns",
          "objectives.blocking_off",
          "objectives.drift",
          "objectives.rto",
          "probes.blocked.query",
          "probes.blocked_as",
          "probes.omit",
          "probes.resolve.query",
          "probes.timeout",
          "routers",
          "routes",
          "upstreams"};
}

std::string ValueForPihole(const std::string& variable, std::size_t index, std::size_t piholes,
                           const std::string& or_else) {
  const std::vector<std::string> filled = Listed(variable);
  if (filled.empty()) return or_else;
  if (filled.size() == piholes) return filled[index];
  std::string whole = VariableText(variable);
  const std::vector<std::string_view> values = Split(whole, ',');
  if (values.size() != piholes) return whole;
  return Trim(values[index]).empty() ? or_else : std::string(Trim(values[index]));
}

std::string DefaultScheme(std::size_t index, std::size_t piholes) {
  return ValueForPihole(VariableOfKey("api.tls.ca_file"), index, piholes, "").empty() ? "http" : "https";
}

std::string PiholeConfigurationOf(const std::vector<NamedPihole>& piholes) {
  std::vector<std::string> entries;
  for (std::size_t i = 0; i < piholes.size(); ++i) entries.push_back(PiholeEntry(piholes[i], i, piholes.size()));
  return MapOf(
      {ListOf("piholes", entries), GivenProbes(), GivenPairs("routes"), GivenList("routers", VariableOfKey("routers")),
       GivenList("accept_differences", VariableOfKey("accept_differences")),
       MapOf("objectives",
             {GivenKey("objectives.blocking_off"), GivenKey("objectives.drift"), GivenKey("objectives.rto")})});
}
