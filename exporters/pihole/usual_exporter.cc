#include "exporters/pihole/usual_exporter.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "common/app/configuration.h"
#include "common/endpoint/host_port.h"
#include "common/scrape/probe_set.h"
#include "common/text/strings.h"
#include "exporters/pihole/advised_keys.h"
#include "exporters/pihole/answer_types.h"

namespace {

// The next four variables may be meant for another program, so a value that does not fit only causes a warning.

std::string EkoTimeout(std::vector<std::string>& warnings) {
  constexpr Duration kDefault = std::chrono::seconds(5);
  constexpr Duration kShortest = std::chrono::milliseconds(50);
  constexpr Duration kLongest = std::chrono::seconds(30);
  const absl::StatusOr<Duration> given = IsSet("TIMEOUT") ? ParseDuration(VariableText("TIMEOUT")) : kDefault;
  const Duration timeout = std::clamp(given.value_or(kDefault), kShortest, kLongest);
  std::string text = absl::StrCat(std::chrono::round<std::chrono::milliseconds>(timeout).count(), "ms");
  if (!given.ok() || *given != timeout) warnings.push_back("TIMEOUT is not between 50ms and 30s: using " + text);
  return text;
}

bool SkipsVerification() {
  const std::string skips = AsciiLower(VariableText("SKIP_TLS_VERIFICATION"));
  return skips == "true" || skips == "t" || skips == "1";
}

// As in eko's exporter, 0 stands for the default.
std::string TopClientsEntry(std::vector<std::string>& warnings) {
  if (!IsSet("TOP_CLIENTS_COUNT")) return "";
  const std::optional<unsigned> given = ParseExact<unsigned>(Trim(VariableText("TOP_CLIENTS_COUNT")));
  if (given == 0U) return "";
  const unsigned count = std::min<unsigned>(given.value_or(kDefaultTopEntries), kMaxTopEntries);
  if (given != count)
    warnings.push_back(absl::StrCat("TOP_CLIENTS_COUNT is not a number up to ", kMaxTopEntries, ": using ", count));
  return absl::StrCat("top_clients: ", count);
}

std::string PasswordFileEntry(const std::string& file, const std::string& host, std::vector<std::string>& warnings) {
  if (file.empty()) return "";
  const absl::Status readable = ReadSecret(file).status();
  if (readable.ok()) return "password_file: " + Quoted(file);
  warnings.push_back("PIHOLE_PASSWORD_FILE is ignored for " + host + ": the file " + std::string(readable.message()));
  return "";
}

absl::StatusOr<UsualConfiguration> EkoConfiguration() {
  std::vector<std::string> hosts = Listed("PIHOLE_HOSTNAME");
  if (hosts.empty()) hosts = {"127.0.0.1"};
  UsualConfiguration configuration;
  const std::string timeout = EkoTimeout(configuration.warnings);
  const std::string top_clients = TopClientsEntry(configuration.warnings);
  std::vector<NamedPihole> piholes;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const auto value = [&](const char* variable, const std::string& or_else = "") {
      return ValueForPihole(variable, i, hosts.size(), or_else);
    };
    const std::string& host = hosts[i];
    const std::string port(Trim(value("PIHOLE_PORT")));
    const std::string address = (host.starts_with('[') ? host : Bracketed(host)) + (port.empty() ? "" : ":" + port);
    const std::string scheme(Trim(value("PIHOLE_PROTOCOL", DefaultScheme(i, hosts.size()))));
    const std::string url = scheme + "://" + address;
    const std::string password_file = PasswordFileEntry(value("PIHOLE_PASSWORD_FILE"), host, configuration.warnings);
    const std::string token = value("PIHOLE_API_TOKEN");
    const std::string password = value("PIHOLE_PASSWORD", password_file.empty() ? token : "");
    const std::vector<std::string> api = {password.empty() ? password_file : "password: " + Quoted(password),
                                          token.empty() ? "" : "token: " + Quoted(token), top_clients, "drop_in: true"};
    // The name becomes the label `hostname`, which has to tell the containers of one host apart.
    const std::string name = std::ranges::count(hosts, host) > 1 ? address : host;
    piholes.push_back({.name = name,
                       .dns = host,
                       .url = url,
                       .timeout = timeout,
                       .skips_verification = SkipsVerification(),
                       .api = api});
    configuration.targets.push_back(std::string(kUsualPortOnly) + name);
  }
  configuration.yaml = PiholeConfigurationOf(piholes);
  return configuration;
}

}  // namespace

UsualExporter EkoExporter() {
  using enum UsualSetting::Use;
  return {.name = "eko/pihole-exporter",
          .port = 9617,
          .settings = {{kServer, "PIHOLE_HOSTNAME", "pihole_hostname",
                        "the hosts of the Pi-holes, with PIHOLE_PORT and PIHOLE_PROTOCOL"},
                       {kObeyed, "PIHOLE_PORT", "pihole_port"},
                       {kObeyed, "PIHOLE_PROTOCOL", "pihole_protocol"},
                       {kSecret, "PIHOLE_PASSWORD", "pihole_password"},
                       {kSecret, "PIHOLE_API_TOKEN", "pihole_api_token"},
                       {kObeyed, "PIHOLE_PASSWORD_FILE", "pihole_password_file"},
                       {kObeyed, "TOP_CLIENTS_COUNT", "top_clients_count"},
                       {kObeyed, "TIMEOUT", "timeout"},
                       {kObeyed, "SKIP_TLS_VERIFICATION", "skip_tls_verification", "", true},
                       {kListenHost, "BIND_ADDR", "bind_addr"},
                       {kListenPort, "PORT", "port"},
                       {kIgnored, "PIHOLE_ADMIN_CONTEXT", "pihole_admin_context",
                        "unless a Pi-hole 5 is under /admin, all its series but pihole_up will be missing"},
                       {kIgnored, "INTERVAL", "interval", "each scrape reads the statistics"},
                       {kIgnored, "LOG_LEVEL", "log_level", "use --log.level"},
                       {kIgnored, "DEBUG", "debug", "use --log.level=debug", true}},
          .configuration = EkoConfiguration,
          .aliases = {{"/readiness", "/-/ready"}, {"/liveness", "/-/healthy"}}};
}
