#include "exporters/pihole/health_check.h"

#include <cstdio>

#include "common/app/drop_in.h"
#include "common/endpoint/host_port.h"
#include "common/http/client.h"
#include "common/text/redact.h"
#include "common/text/strings.h"

namespace {

constexpr Duration kHealthCheckTimeout = std::chrono::seconds(5);

std::string LivenessUrl(const UsualExporter& usual) {
  const std::string host(Trim(UsualValue(usual, UsualSetting::kListenHost), "[]"));
  const std::string port = UsualValue(usual, UsualSetting::kListenPort);
  const bool is_wildcard = host.empty() || host == "0.0.0.0" || host == "::";
  return "http://" + (is_wildcard ? "127.0.0.1" : Bracketed(host)) + ":" +
         (port.empty() ? std::to_string(usual.port) : port) + "/liveness";
}

absl::Status RequestLiveness(const Exporter& exporter, const std::vector<std::string>& arguments) {
  if (const auto taken = TakeUsualFlags(exporter, arguments); !taken.ok()) return taken.status();
  const std::string url = LivenessUrl(exporter.replaces.value());
  const auto reply = HttpClient().Get(url, Deadline::In(kHealthCheckTimeout));
  if (!reply.ok() || reply->code == 200) return reply.status();
  return absl::UnavailableError(url + ": HTTP status " + std::to_string(reply->code));
}

}  // namespace

bool AsksForHealthCheck(const std::vector<std::string>& arguments) {
  return arguments.size() > 1 && (arguments[1] == "-healthcheck" || arguments[1] == "--healthcheck");
}

int CheckHealth(const Exporter& exporter, const std::vector<std::string>& arguments) {
  const absl::Status status = RequestLiveness(exporter, arguments);
  if (status.ok()) return 0;
  const std::string reason = Redacted(std::string(status.message()));
  std::fprintf(stderr, "%s: the health check failed: %s\n", exporter.name.c_str(), reason.c_str());
  return 1;
}
