// FTL itself, and the machine it runs on.
#include <charconv>

#include "common/metric_table.h"
#include "exporters/pihole/page/show_details.h"

namespace {

const Metric kMessages("pihole_messages", Type::kGauge,
                       "Warnings in the web interface, by type.", "pihole", "type");
const Metric kSeats("pihole_api_sessions", Type::kGauge,
                    "API sessions in use. Expired ones are counted until a new login replaces them.",
                    "pihole", "state");
const Metric kSeatsMax("pihole_api_sessions_max", Type::kGauge,
                       "Maximum number of API sessions.", "pihole");
const Metric kComponent("pihole_component_info", Type::kInfo,
                        "Installed version of a component, and the latest one.", "pihole",
                        "component", "version", "branch", "latest");
const Metric kUpdateAvailable("pihole_update_available", Type::kGauge,
                     "Whether a newer version of the component is available.", "pihole", "component");
const Metric kSize("pihole_database_size_bytes", Type::kGauge,
                   "Size of the query database.", "pihole");
const Metric kStored("pihole_database_queries", Type::kGauge, "Stored queries.", "pihole",
                     "where");
const MetricTable<FtlAnswer, 1> kFtl({"pihole"}, {
    {"pihole_privacy_level", Type::kGauge, "FTL's privacy level: 0 hides nothing, 3 everything.",
     &FtlAnswer::privacy_level},
    {"pihole_groups", Type::kGauge, "Client groups.", &FtlAnswer::groups},
});
const Metric kMemory("pihole_host_memory_bytes", Type::kGauge, "Memory of the Pi-hole's host.",
                     "pihole", "state");
const MetricTable<SystemAnswer, 1> kHost({"pihole"}, {
    {"pihole_host_load1", Type::kGauge, "Load average of one minute.", &SystemAnswer::load1},
    {"pihole_host_load5", Type::kGauge, "Load average of five minutes.", &SystemAnswer::load5},
    {"pihole_host_load15", Type::kGauge, "Load average of fifteen minutes.", &SystemAnswer::load15},
    {"pihole_host_temperature_celsius", Type::kGauge, "Temperature of the processor.",
     &SystemAnswer::temperature_celsius},
});

std::vector<int> NumbersIn(std::string_view version) {
  if (version.starts_with('v')) version.remove_prefix(1);
  std::vector<int> numbers;
  while (numbers.size() < 8) {
    int n = 0;
    auto [end, error] = std::from_chars(version.data(), version.data() + version.size(), n);
    if (error != std::errc() || n < 0) break;
    numbers.push_back(n);
    version.remove_prefix(static_cast<std::size_t>(end - version.data()));
    if (!version.starts_with('.')) break;
    version.remove_prefix(1);
  }
  // 6.4 and 6.4.0 are the same.
  while (numbers.size() > 1 && numbers.back() == 0) numbers.pop_back();
  return numbers;
}

void ShowVersions(const std::string& pihole, const VersionAnswer& answer, Samples& out) {
  for (auto& c : answer.components) {
    out.Add(kComponent, {pihole, c.component, c.version, c.branch, c.latest}, 1);
    if (auto newer = IsNewer(c.latest, c.version)) out.Add(kUpdateAvailable, {pihole, c.component}, *newer);
  }
}

}  // namespace

void ShowSystem(const std::string& pihole, const ApiSnapshot& api, const Now& now, Samples& out) {
  const auto add = [&](const Metric<2>& metric, std::string_view label, std::optional<double> value) {
    if (value) out.Add(metric, {pihole, label}, *value);
  };
  if (auto* messages = api.messages.Fresh(now.at))
    for (auto& [type, n] : messages->types) add(kMessages, type, n);
  if (auto* seats = api.seats.Fresh(now.at)) {
    add(kSeats, "valid", seats->valid);
    add(kSeats, "expired", seats->expired);
  }
  if (auto* max = api.seats_max.Fresh(now.at)) out.Add(kSeatsMax, {pihole}, *max);
  if (auto* version = api.version.Fresh(now.at)) ShowVersions(pihole, *version, out);
  if (auto* ftl = api.ftl.Fresh(now.at)) kFtl.Add(out, {pihole}, *ftl);
  if (auto* database = api.database.Fresh(now.at)) {
    if (database->bytes) out.Add(kSize, {pihole}, *database->bytes);
    add(kStored, "memory", database->queries_memory);
    add(kStored, "disk", database->queries_disk);
  }
  auto* system = api.system.Fresh(now.at);
  if (system == nullptr) return;
  add(kMemory, "total", system->memory_total_bytes);
  add(kMemory, "available", system->memory_available_bytes);
  kHost.Add(out, {pihole}, *system);
}

std::optional<bool> IsNewer(std::string_view a, std::string_view b) {
  auto first = NumbersIn(a), second = NumbersIn(b);
  if (first.empty() || second.empty()) return std::nullopt;
  return first > second;
}
