#include "common/app/self.h"

#include <dirent.h>
#include <sys/resource.h>
#include <unistd.h>

#include <fstream>
#include <sstream>

#include "common/metric_table.h"
#include "common/net/server_certificates.h"
#include "common/system/internal_error.h"
#include "prometheus/counter.h"
#include "prometheus/histogram.h"
#include "prometheus/registry.h"

#include "common/guarded.h"

namespace {

const Metric kBuild("sentinel_exporter_build_info", Type::kInfo,
                    "Version and revision of the exporter.", "version",
                    "revision");
const Metric kReload("sentinel_exporter_config_last_reload_successful", Type::kGauge,
                     "Whether the last reload succeeded. 0: the old configuration is still in use.");
const Metric kReloadTime("sentinel_exporter_config_last_reload_success_timestamp_seconds",
                         Type::kGauge, "When the configuration in use was read.");
const Metric kRequests("sentinel_exporter_http_requests_total", Type::kCounter,
                       "HTTP requests served.", "handler", "code");
const Metric kScrapes("sentinel_exporter_scrape_duration_seconds", Type::kHistogram,
                      "How long scrapes took, without the current one.");
const Metric kStateDirectory("sentinel_exporter_state_directory_writable", Type::kGauge,
                             "Whether outages and failovers can be saved for the next start. Absent "
                             "without --state.dir.");
const Metric kTime("sentinel_exporter_time_seconds", Type::kGauge,
                   "The exporter's wall clock at the scrape. All exported timestamps share its error.");
const Metric kExporterStart("sentinel_exporter_start_time_seconds", Type::kGauge, "When the exporter started.");
const Metric kInternalErrors("sentinel_exporter_internal_errors_total", Type::kCounter,
                             "Polls, forecasts and responses that failed because of a bug in the exporter. Their result "
                             "is unknown.");
const MetricTable<CertificateExpiry, 1> kCertificates(
    {"tls_server"},
    {{"sentinel_exporter_certificate_expiry_timestamp_seconds", Type::kGauge,
      "When the TLS certificate of this server expires, or an earlier one in its chain.", &CertificateExpiry::unix_seconds},
     {"sentinel_exporter_certificate_remaining_seconds", Type::kGauge,
      "The time that remained until that expiry at the last handshake.", &CertificateExpiry::remaining_seconds},
     {"sentinel_exporter_certificate_validity_seconds", Type::kGauge,
      "The whole validity period of the certificate that expires then.", &CertificateExpiry::validity_seconds}});
const Metric kCpu("process_cpu_seconds_total", Type::kCounter, "User and system CPU time.");
const Metric kResident("process_resident_memory_bytes", Type::kGauge, "Resident memory.");
const Metric kVirtual("process_virtual_memory_bytes", Type::kGauge, "Virtual memory.");
const Metric kOpenFds("process_open_fds", Type::kGauge, "Open file descriptors.");
const Metric kMaxFds("process_max_fds", Type::kGauge, "Maximum number of open file descriptors.");
const Metric kThreads("process_threads", Type::kGauge, "Threads.");
const Metric kStart("process_start_time_seconds", Type::kGauge, "When the process started.");

// What happens in this process lives in a registry, as everywhere.
struct OwnRegistry {
  prometheus::Registry registry;
  prometheus::Family<prometheus::Counter>& requests =
      prometheus::BuildCounter().Name(std::string(kRequests.name)).Register(registry);
  prometheus::Histogram& scrapes =
      prometheus::BuildHistogram().Name(std::string(kScrapes.name)).Register(registry).Add(
          {}, prometheus::Histogram::BucketBoundaries{.001, .005, .01, .05, .1, .5, 1, 2, 5, 10});
};
OwnRegistry& Own() {
  static auto* own = new OwnRegistry;
  return *own;
}

struct State {
  bool reloaded = true;
  double reload_time = 0;
  int state_directory = -1;  // unknown
};
Guarded<State> state;

void ShowHistogram(const Metric<0>& metric, const prometheus::ClientMetric::Histogram& h,
                   Samples& out) {
  Histogram histogram{.buckets = {}, .sum = h.sample_sum};
  for (auto& bucket : h.bucket) histogram.buckets.emplace_back(bucket.upper_bound, bucket.cumulative_count);
  out.AddHistogram(metric, {}, std::move(histogram));
}

void ShowRegistry(Samples& out) {
  for (auto& family : Own().registry.Collect()) {
    for (auto& metric : family.metric) {
      if (family.type == prometheus::MetricType::Histogram) {
        ShowHistogram(kScrapes, metric.histogram, out);
      } else {
        std::string_view handler, code;
        for (auto& label : metric.label) (label.name == "handler" ? handler : code) = label.value;
        out.Add(kRequests, {handler, code}, metric.counter.value);
      }
    }
  }
}

// The fields of /proc/self/stat after the program's name, which may hold anything.
std::vector<double> ProcessStat() {
  std::string line;
  std::getline(std::ifstream("/proc/self/stat"), line);
  std::vector<double> fields;
  std::size_t close = line.rfind(')');
  if (close == line.npos) return fields;
  std::istringstream rest(line.substr(close + 4));  // from field 4 (ppid) on
  for (double v; rest >> v;) fields.push_back(v);
  return fields;
}

double OpenDescriptors() {
  DIR* directory = opendir("/proc/self/fd");
  if (!directory) return -1;
  double n = -3;  // ".", ".." and the one that lists them
  while (readdir(directory)) ++n;
  closedir(directory);
  return n;
}

void ShowProcess(Samples& out) {
  auto stat = ProcessStat();
  auto field = [&](std::size_t number) { return stat.size() > number - 4 ? stat[number - 4] : 0; };
  double ticks = static_cast<double>(sysconf(_SC_CLK_TCK));
  if (!stat.empty()) {
    out.Add(kCpu, (field(14) + field(15)) / ticks);
    out.Add(kThreads, field(20));
    out.Add(kVirtual, field(23));
    out.Add(kResident, field(24) * static_cast<double>(sysconf(_SC_PAGESIZE)));
    // Since boot; /proc/stat, which knows when that was, is hidden from a hardened service.
    static const double start = Now::Read().Unix(Clock::kBoot + FromSeconds(field(22) / ticks));
    out.Add(kStart, start);
  }
  if (double n = OpenDescriptors(); n >= 0) out.Add(kOpenFds, n);
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) == 0) out.Add(kMaxFds, static_cast<double>(limit.rlim_cur));
}

}  // namespace

void CountHttpRequest(const std::string& handler, int code) {
  Own().requests.Add({{"handler", handler}, {"code", std::to_string(code)}}).Increment();
}

void ObserveScrape(double seconds) { Own().scrapes.Observe(seconds); }

void NoteReload(bool successful, double unix_seconds) {
  state.With([&](State& s) {
    s.reloaded = successful;
    if (successful) s.reload_time = unix_seconds;
  });
}

void NoteStateDirectory(bool writable) {
  state.With([&](State& s) { s.state_directory = writable; });
}

void ShowSelf(Samples& out) {
  State now = state.With([](State& s) { return s; });
  out.Add(kBuild, {VERSION, REVISION}, 1);
  out.Add(kReload, now.reloaded);
  if (now.reload_time > 0) out.Add(kReloadTime, now.reload_time);
  if (now.state_directory >= 0) out.Add(kStateDirectory, now.state_directory);
  out.Add(kTime, Now::Read().unix_seconds);
  out.Add(kInternalErrors, static_cast<double>(InternalErrorCount()));
  for (auto& [server, expiry] : ServerCertificates(Now::Read())) kCertificates.Add(out, {server}, expiry);
  ShowRegistry(out);
  ShowProcess(out);
  // Alert rules read this one, because no other job has it.
  if (const auto start = out.of(kStart); !start.empty()) out.Add(kExporterStart, std::get<double>(start[0].value));
}

std::string ProcessSeries() {
  Samples samples;
  ShowProcess(samples);
  return RenderPage({&samples}, Format::kText);
}

std::string Version() { return VERSION; }
std::string Revision() { return REVISION; }
std::string LongVersion() { return std::string(VERSION) + " (revision " + REVISION + ")"; }
