#include "exporters/site-probe/footprint.h"

#include "absl/strings/str_format.h"

namespace {

// These include what the kernel charges to a cgroup for threads, page tables and sockets.
// tests/exporters/site-probe/wide_outage_test compares them with a real process, and with the packaged limits.
constexpr int kBaseKibibytes = 48 << 10;
constexpr int kKibibytesPerTlsCheck = 220;
constexpr int kKibibytesPerOtherCheck = 140;
constexpr int kThreadsPerCheck = 2;      // One waits for the resolver.
constexpr int kDescriptorsPerCheck = 4;  // The connection, libcurl's pair for wake-ups, and the resolver's socket.
constexpr int kSpare = 500;              // Threads and descriptors for everything else.
constexpr int kPackagedMebibytes = 512;
constexpr int kFewChecks = 200;

// Any request may be redirected to HTTPS, and any dialogue may start TLS.
bool MayUseTls(const CheckOptions& check) {
  if (const auto* tcp = std::get_if<TcpCheck>(&check.what))
    return tcp->greeting != Greeting::kNone || !tcp->dialogue.empty();
  return std::holds_alternative<HttpCheck>(check.what);
}

}  // namespace

std::optional<std::string> FootprintInWords(const SitesOptions& options) {
  int count = 0;
  int kibibytes = kBaseKibibytes;
  const auto add = [&](const std::vector<CheckOptions>& checks) {
    count += static_cast<int>(checks.size());
    for (const CheckOptions& check : checks)
      kibibytes += MayUseTls(check) ? kKibibytesPerTlsCheck : kKibibytesPerOtherCheck;
  };
  add(options.checks);
  for (const SiteOptions& site : options.sites) add(site.checks);
  if (count <= kFewChecks) return std::nullopt;
  const int mebibytes = kibibytes / 1024 + 1;
  std::string text =
      absl::StrFormat("if all %d checks hang, the exporter needs %d MiB of memory, %d tasks and %d open files", count,
                      mebibytes, kSpare + kThreadsPerCheck * count, kSpare + kDescriptorsPerCheck * count);
  if (mebibytes <= kPackagedMebibytes) return text;
  return absl::StrFormat(
      "Warning: %s. The unit and the chart allow %d MiB: raise MemoryMax, and if needed TasksMax and "
      "LimitNOFILE, or the container's limits.",
      text, kPackagedMebibytes);
}
