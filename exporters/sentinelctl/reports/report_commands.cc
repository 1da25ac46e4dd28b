// The commands about the past: incident and month.
#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "absl/time/time.h"

#include "common/text/strings.h"
#include "common/text/utc_text.h"
#include "exporters/sentinelctl/command.h"
#include "exporters/sentinelctl/environment.h"
#include "exporters/sentinelctl/reports/incident.h"
#include "exporters/sentinelctl/reports/month.h"

namespace sentinelctl {
namespace {

constexpr Duration kConnectTimeout = std::chrono::seconds(20);
constexpr Duration kReportTimeout = std::chrono::seconds(120);  // For all queries together.
constexpr double kEarliestTime = 1e9;                           // So that "2026" is not taken for Unix seconds.
constexpr double kClockSkewSeconds = 60;

std::optional<double> ParseTypedTime(const std::string& text) {
  if (text.find_first_not_of("0123456789") == text.npos) return std::strtod(text.c_str(), nullptr);
  return ParseTime(text, {"%Y-%m-%d %H:%M:%S", "%Y-%m-%d %H:%M", "%Y-%m-%dT%H:%M:%SZ", "%Y-%m-%d"});
}

absl::StatusOr<double> TimeOption(const CommandLine& command, const std::string& name, double latest) {
  const std::optional<double> time = ParseTypedTime(command.Get(name));
  if (!time || *time < kEarliestTime)
    return absl::InvalidArgumentError("--" + name + " needs a time such as \"2026-12-24 03:06\", not '" +
                                      command.Get(name) + "'");
  if (*time > latest) return absl::InvalidArgumentError("--" + name + " is in the future");
  return *time;
}

double FirstOfMonth(double time, int months_later = 0) {
  const absl::TimeZone utc = absl::UTCTimeZone();
  const absl::CivilMonth month = absl::ToCivilMonth(absl::UnixEpoch() + absl::Seconds(time), utc);
  return static_cast<double>(absl::ToUnixSeconds(absl::FromCivil(month + months_later, utc)));
}

struct EnvironmentClient {
  std::string name;  // Empty unless there are several.
  Prometheus prometheus;
};

// Returns a client for each environment that must be reported separately in the given period.
absl::StatusOr<std::vector<EnvironmentClient>> ConnectToEnvironments(const CommandLine& command, double from,
                                                                     double to) {
  const auto client = [&](Duration timeout) {
    return Prometheus(command.access, command.prometheus, command.selector, Deadline::In(timeout));
  };
  // The first query has a short timeout, so that an unreachable server is reported soon.
  if (const auto reached = client(kConnectTimeout).At(to, "vector(1)"); !reached.ok()) return reached.status();
  Prometheus prometheus = client(kReportTimeout);
  if (const absl::Status status = prometheus.IgnoreForeignTargets(from, to); !status.ok()) return status;
  // An exporter with only checks has no service. All its checks count as one.
  const std::string query = InventoryQuery(command.kept_labels) + " or count by (" +
                            Join({command.kept_labels.begin(), command.kept_labels.end()}, ", ") +
                            ") (site_down_objective_seconds unless on (job, instance) ha_look_interval_seconds)";
  auto inventory = prometheus.At(to, query);
  if (!inventory.ok()) return inventory.status();
  const auto earlier = prometheus.Between(from, to, std::max(300.0, std::ceil((to - from) / 2000)), query);
  if (!earlier.ok()) return earlier.status();
  inventory->insert(inventory->end(), earlier->begin(), earlier->end());
  std::vector<EnvironmentClient> clients;
  for (const Labels& environment : SeparateEnvironments(*inventory, command.kept_labels))
    clients.push_back({EnvironmentText(environment), prometheus.Within(environment)});
  return clients;
}

absl::Status SaveRecording(const Prometheus& prometheus, const Incident& incident, const std::string& folder) {
  const double end = std::min(Now::Read().unix_seconds, incident.End() + 600);
  const auto files = RecordingOf(prometheus, incident.Begin() - 30, end, incident.Begin());
  if (!files.ok()) return files.status();
  std::error_code error;
  if (!std::filesystem::create_directories(folder, error))
    return absl::UnavailableError(folder + (error ? " cannot be created: " + error.message() : " already exists"));
  for (auto& [name, text] : *files) {
    std::ofstream file(std::filesystem::path(folder) / name);
    if (!(file << text << std::flush)) return absl::UnavailableError(folder + "/" + name + " cannot be written");
  }
  return absl::OkStatus();
}

struct LocatedIncident {
  Incident incident;
  const Prometheus* prometheus;
};

// Returns the latest incident of all environments, or the one nearest to `at`.
absl::StatusOr<LocatedIncident> FindInAnyEnvironment(const std::vector<EnvironmentClient>& environments,
                                                     std::optional<double> at, double since, double now) {
  const auto distance = [&](const Incident& incident) {
    return at ? std::max({0.0, incident.Begin() - *at, *at - incident.End()}) : now - incident.Begin();
  };
  absl::StatusOr<LocatedIncident> best = absl::FailedPreconditionError(kNoExporterData);
  for (auto& [name, prometheus] : environments) {
    auto incident = FindIncident(prometheus, at, since, now);
    if (incident.ok()) {
      incident->environment = name;
      if (!best.ok() || distance(*incident) < distance(best->incident))
        best = LocatedIncident{*std::move(incident), &prometheus};
    } else if (absl::IsNotFound(incident.status())) {
      if (!prometheus.partial().empty())
        return absl::UnavailableError("the response of Prometheus is partial: " + prometheus.partial());
      if (!best.ok()) best = incident.status();
    } else if (!absl::IsFailedPrecondition(incident.status())) {
      return incident.status();
    }
  }
  return best;
}

absl::StatusOr<Period> ChosenPeriod(const CommandLine& command) {
  const double now = Now::Read().unix_seconds;
  const auto to = command.Has("to") ? TimeOption(command, "to", now + kClockSkewSeconds) : now;
  if (!to.ok()) return to.status();
  const double last_month = FirstOfMonth(std::ceil(*to) - 1);  // The end is exclusive.
  const auto from = command.Has("from") ? TimeOption(command, "from", now + kClockSkewSeconds) : last_month;
  if (!from.ok()) return from.status();
  if (*from >= *to) return absl::InvalidArgumentError("--from must be before --to");
  return Period{*from, *to, *from == last_month ? FirstOfMonth(last_month, 1) : *to};
}

}  // namespace

Result RunIncident(const CommandLine& command) {
  if (command.prometheus.empty()) return Fail("incident needs --prometheus URL");
  if (command.Has("last") && command.Has("at")) return Fail("--last and --at exclude each other");
  const double now = Now::Read().unix_seconds;
  std::optional<double> at;
  if (command.Has("at")) {
    const auto time = TimeOption(command, "at", now);
    if (!time.ok()) return Fail(time.status());
    at = *time;
  }
  const absl::StatusOr<double> since = command.Has("from") ? TimeOption(command, "from", now) : 0.0;
  if (!since.ok()) return Fail(since.status());
  const auto [from, to] = IncidentSearchRange(at, now);
  const auto environments = ConnectToEnvironments(command, from, to);
  if (!environments.ok()) return Fail(environments.status());
  const auto found = FindInAnyEnvironment(*environments, at, *since, now);
  if (!found.ok()) {
    Warn(std::string(found.status().message()));
    return absl::IsNotFound(found.status()) ? Result::kNo : Result::kUnknown;
  }
  if (command.Has("record"))
    if (const auto saved = SaveRecording(*found->prometheus, found->incident, command.Get("record")); !saved.ok())
      return Fail(saved);
  const Document report = ReportOf(found->incident);
  return Print(command.Has("html") ? report.Html() : report.markdown(), Result::kYes);
}

Result RunMonth(const CommandLine& command) {
  if (command.prometheus.empty()) return Fail("month needs --prometheus URL");
  const auto period = ChosenPeriod(command);
  if (!period.ok()) return Fail(period.status());
  char* end = nullptr;
  const double target = std::strtod(command.Get("target").c_str(), &end) / 100;
  if (*end != '\0' || !(target > 0 && target <= 1))
    return Fail("--target needs a percentage such as 99.9, not '" + command.Get("target") + "'");

  const auto environments = ConnectToEnvironments(command, period->from, period->to);
  if (!environments.ok()) return Fail(environments.status());
  std::vector<Month> months;
  std::string partial;
  for (auto& [name, prometheus] : *environments) {
    auto month = ReadMonth(prometheus, *period);
    if (!month.ok()) return Fail(month.status());
    month->environment = name;
    if (!month->partial.empty()) partial = month->partial;
    if (!month->services.empty() || !month->drills.empty()) months.push_back(*std::move(month));
  }
  if (months.empty()) return Fail(kNoExporterData);
  if (command.Has("csv")) {
    // The other formats say in their text that data may be missing. A table for programs cannot.
    const Result result = partial.empty() ? Result::kYes : Fail("the response of Prometheus is partial: " + partial);
    return Print(ToCsv(months, target), result);
  }
  const Document report = ReportOf(months, target);
  return Print(command.Has("html") ? report.Html() : report.markdown(), Result::kYes);
}

}  // namespace sentinelctl
