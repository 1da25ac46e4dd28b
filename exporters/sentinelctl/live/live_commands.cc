// The commands about the present: status and whatif.
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <map>

#include "common/config/config.h"
#include "common/pages/report_json.h"
#include "common/system/errors.h"
#include "common/topology/placement.h"
#include "common/verdict/words.h"
#include "exporters/sentinelctl/command.h"
#include "exporters/sentinelctl/live/local_exporters.h"
#include "exporters/sentinelctl/live/status.h"
#include "exporters/sentinelctl/live/whatif.h"

namespace sentinelctl {
namespace {

constexpr Duration kSnapshotTimeout = std::chrono::seconds(10);
constexpr Duration kResolveTimeout = std::chrono::seconds(10);
constexpr Duration kWaitPollInterval = std::chrono::seconds(1);

absl::StatusOr<std::vector<ExporterAddress>> ChosenExporters(const CommandLine& command, InDoubt in_doubt) {
  std::vector<ExporterAddress> exporters;
  for (const std::string& given : FindFlag(command.flags, "exporter").given) {
    const auto url = ServerUrl("exporter", given);
    if (!url.ok()) return url.status();
    exporters.push_back({*url, true});
  }
  if (!exporters.empty() || !command.prometheus.empty()) return exporters;
  return LocalAddresses(FoldersOfThisProcess(), in_doubt);
}

// Returns the document of --json, which ends with `members`.
std::string ResultJson(Result result, const std::vector<std::string>& gaps, JsonObject members) {
  const char* name = result == Result::kYes ? "yes" : result == Result::kNo ? "no" : "unknown";
  JsonObject json = {
      {"result", name}, {"exit_status", static_cast<int>(result)}, {"gaps", JsonArray(gaps.begin(), gaps.end())}};
  json.insert(json.end(), members.begin(), members.end());
  return JsonValue(json).text() + "\n";
}

struct WhatIfOptions {
  std::vector<ExporterAddress> exporters;
  Duration max_age;
  Duration wait;
};

absl::StatusOr<WhatIfOptions> ReadWhatIfOptions(const CommandLine& command) {
  const auto exporters = ChosenExporters(command, InDoubt::kRequire);
  if (!exporters.ok()) return exporters.status();
  const auto max_age = ParseDuration(command.Get("max-age"));
  if (!max_age.ok()) return Named("--max-age", max_age.status());
  if (*max_age < std::chrono::seconds(1) || *max_age > std::chrono::hours(1))
    return absl::InvalidArgumentError("--max-age must be between 1s and 1h");
  const auto wait = command.Has("wait") ? ParseDuration(command.Get("wait")) : Duration::zero();
  if (!wait.ok()) return Named("--wait", wait.status());
  if (*wait > std::chrono::weeks(1)) return absl::InvalidArgumentError("--wait must be at most 1w");
  if (command.Has("wait") && command.operands.empty()) return absl::InvalidArgumentError("--wait needs a NAME");
  if (command.Has("planned") && command.operands.empty()) return absl::InvalidArgumentError("--planned needs a NAME");
  if (command.Has("explain") && exporters->empty())
    return absl::InvalidArgumentError("--explain needs --exporter, because Prometheus does not store the checklists");
  return WhatIfOptions{*exporters, *max_age, *wait};
}

struct WhatIfAnswer {
  Result result = Result::kYes;
  std::vector<std::string> gaps = {};
  std::vector<std::pair<std::string, std::vector<ReportedForecast>>> by_name = {};  // The name is empty for all.
  std::set<std::string> incomplete_failures = {};  // In the list of all: those whose forecasts leave a gap.
};

// For the list of all failures.
std::vector<ReportedForecast> WithDependencies(const std::vector<ReportedForecast>& forecasts) {
  std::map<std::string, std::vector<ReportedForecast>> by_failure;
  for (const ReportedForecast& forecast : forecasts)
    if (!forecast.is_from_peer) by_failure[FailureName(forecast)].push_back(forecast);
  std::vector<ReportedForecast> all;
  for (auto& [failure, together] : by_failure) {
    ApplyDependencies(together);
    all.insert(all.end(), together.begin(), together.end());
  }
  return all;
}

// The list must call no failure harmless for which the question about its name gives an unknown answer.
std::set<std::string> IncompleteFailures(const Topology& topology) {
  std::set<std::string> asked;
  std::set<std::string> incomplete;
  for (const ReportedForecast& forecast : topology.forecasts) {
    if (!HasNoImpact(forecast) || !asked.insert(FailureName(forecast)).second) continue;
    const std::string name = forecast.by == "machine" ? HostOf(forecast) : forecast.gone;
    const bool is_complete =
        forecast.by == "part" ? topology.Gaps(/*for_part=*/true).empty() : IsSafe(WhatIf(topology, {name})).IsYes();
    if (!is_complete) incomplete.insert(FailureName(forecast));
  }
  return incomplete;
}

WhatIfAnswer EvaluateWhatIf(const CommandLine& command, const WhatIfOptions& options) {
  const Deadline deadline = Deadline::In(kSnapshotTimeout);
  Snapshot snapshot = ReadExportersAndPeers(command.access, options.exporters, deadline);
  if (!command.prometheus.empty()) {
    const Snapshot stored = ReadPrometheus({command.access, command.prometheus, command.selector, deadline},
                                           command.kept_labels, options.max_age);
    snapshot.forecasts.insert(snapshot.forecasts.end(), stored.forecasts.begin(), stored.forecasts.end());
    snapshot.gaps.insert(snapshot.gaps.end(), stored.gaps.begin(), stored.gaps.end());
    snapshot.machine_lists.insert(snapshot.machine_lists.end(), stored.machine_lists.begin(),
                                  stored.machine_lists.end());
    snapshot.unmatched.insert(snapshot.unmatched.end(), stored.unmatched.begin(), stored.unmatched.end());
    snapshot.silent_peers.clear();  // Prometheus has their forecasts, or knows that they are missing.
  }
  const Topology topology(std::move(snapshot));
  WhatIfAnswer answer{.gaps = topology.gaps};
  if (std::ranges::all_of(topology.forecasts, &ReportedForecast::is_from_peer)) {
    if (answer.gaps.empty()) answer.gaps.push_back("the exporters have no forecasts");
  } else if (command.operands.empty()) {
    answer.by_name.emplace_back("", WithDependencies(topology.forecasts));
    answer.incomplete_failures = IncompleteFailures(topology);
    if (std::ranges::any_of(topology.forecasts, &ReportedForecast::stale))
      answer.gaps.push_back("some forecasts are stale");
    if (const std::string gap = SharedAddressGap(topology, "", {}); !gap.empty()) answer.gaps.push_back(gap);
  } else {
    answer.gaps = topology.Gaps(command.Has("part"));
    const Deadline resolving = Deadline::In(kResolveTimeout);
    const Resolver resolve = [&](const std::string& host) { return NamesOf(host, resolving); };
    for (const std::string& name : command.operands) {
      Selection selection = WhatIf(
          topology,
          {.name = name, .part_only = command.Has("part"), .is_planned = command.Has("planned"), .resolve = resolve});
      answer.result = Worse(answer.result, ResultOf(selection));
      if (!selection.gap.empty() && std::ranges::count(answer.gaps, selection.gap) == 0)
        answer.gaps.push_back(selection.gap);
      answer.by_name.emplace_back(name, std::move(selection.forecasts));
    }
    if (resolving.Over()) answer.gaps.push_back("name resolution timed out, so some forecasts may not have matched");
  }
  if (!answer.gaps.empty()) answer.result = Worse(answer.result, Result::kUnknown);
  return answer;
}

std::string FirstObstacle(const WhatIfAnswer& answer) {
  for (auto& [name, forecasts] : answer.by_name)
    for (const ReportedForecast& forecast : forecasts)
      if (ResultOf(forecast) != Result::kYes) return ServiceText(forecast) + ": " + ForecastDetails(forecast);
  return answer.gaps.empty() ? "" : answer.gaps.front();
}

// The width of a terminal, or a readable one for a file.
int ColumnsOf(int descriptor) {
  winsize size{};
  if (ioctl(descriptor, TIOCGWINSZ, &size) != 0) return 100;
  return size.ws_col > 0 ? size.ws_col : 80;
}

// Replaces the last line of a terminal. A log gets no progress.
void ShowProgress(const std::string& text) {
  if (!isatty(STDERR_FILENO)) return;
  std::fprintf(stderr, "\r\033[K%.*s", ColumnsOf(STDERR_FILENO) - 1, OneLine(text).c_str());
}

bool IsProvisionalYes(const WhatIfAnswer& answer, Duration since_question) {
  if (answer.result != Result::kYes) return false;
  for (auto& [name, forecasts] : answer.by_name)
    for (const ReportedForecast& forecast : forecasts)
      if (!name.empty() && AwaitsPoll(forecast, since_question)) return true;
  return false;
}

// Repeats the question until the answer is no longer yes, or the exporters have polled the servers again.
WhatIfAnswer ConfirmedAnswer(const CommandLine& command, const WhatIfOptions& options) {
  const Instant asked = Clock::now();
  for (Instant repeated = asked;; repeated = Clock::now()) {
    WhatIfAnswer answer = EvaluateWhatIf(command, options);
    if (!IsProvisionalYes(answer, repeated - asked)) return answer;
    ShowProgress("Waiting for the next poll of the servers.");
    Deadline::In(kWaitPollInterval).Sleep();
  }
}

WhatIfAnswer WaitForYes(const CommandLine& command, const WhatIfOptions& options) {
  const Instant end = Clock::now() + options.wait;
  WhatIfAnswer answer = ConfirmedAnswer(command, options);
  while (answer.result != Result::kYes && Clock::now() < end) {
    const Duration left = end - Clock::now();
    ShowProgress("Waiting, " + RoundedInWords(Seconds(left)) + " left. " + FirstObstacle(answer));
    Deadline(end).AtMost(kWaitPollInterval).Sleep();
    answer = ConfirmedAnswer(command, options);
  }
  ShowProgress("");
  return answer;
}

std::string WhatIfJson(const WhatIfAnswer& answer, const std::string& sentence) {
  JsonArray items;
  for (auto& [name, forecasts] : answer.by_name)
    for (const ReportedForecast& forecast : forecasts) {
      JsonObject item = ForecastJson(forecast);
      item.emplace_back("exporter_host", forecast.exporter_host);
      if (!name.empty()) item.emplace_back("name", name);
      if (forecast.harms_no_user) item.emplace_back("harms_no_user", true);
      if (!forecast.environment.empty()) item.emplace_back("environment", forecast.environment);
      items.push_back(item);
    }
  return ResultJson(answer.result, answer.gaps, {{"answer", sentence}, {"forecasts", items}});
}

// `all` has the forecasts for all names.
std::string WhatIfText(const WhatIfAnswer& answer, const std::vector<ReportedForecast>& all, bool explain,
                       const std::string& sentence) {
  const std::size_t columns = ColumnsOf(STDOUT_FILENO);
  const bool has_names = !answer.by_name.empty() && !answer.by_name.front().first.empty();
  std::string text;
  if (explain) {
    text = Checklists(all, columns);
  } else if (!has_names) {
    text = FailureList(all, columns, answer.incomplete_failures);
  } else {
    for (auto& [name, forecasts] : answer.by_name) {
      if (answer.by_name.size() > 1 && !forecasts.empty()) text += "If " + name + " fails:\n";
      text += ImpactList(forecasts, DecidingForecast(answer.result, all), columns);
    }
    if (answer.result == Result::kYes) text += AssumptionsText(all, columns);
  }
  if (!text.empty()) text += "\n";
  // Scripts read the last line.
  return text + (isatty(STDOUT_FILENO) ? Wrapped("", sentence, columns) : sentence + "\n");
}

}  // namespace

Result RunStatus(const CommandLine& command) {
  if (!command.operands.empty()) return Fail("status takes no NAME");
  const auto exporters = ChosenExporters(command, InDoubt::kSkip);
  if (!exporters.ok()) return Fail(exporters.status());
  const Snapshot snapshot = ReadExportersAndPeers(command.access, *exporters, Deadline::In(kSnapshotTimeout));
  // The text lists the gaps itself.
  if (command.Has("json"))
    for (const std::string& gap : snapshot.gaps) Warn(gap);
  Result result = snapshot.gaps.empty() ? Result::kYes : Result::kUnknown;
  JsonArray items;
  for (const Report& service : snapshot.services) {
    result = Worse(result, ResultOf(service));
    JsonObject item = {{"name", service.name},
                       {"exit_status", static_cast<int>(ResultOf(service))},
                       {"now", CardJson(service.now)},
                       {"next", CardJson(service.next)}};
    AddRestoreRanges(service, item);
    items.push_back(item);
  }
  if (command.Has("json")) return Print(ResultJson(result, snapshot.gaps, {{"services", items}}), result);
  return Print(StatusWithSitesText(snapshot), result);
}

Result RunWhatIf(const CommandLine& command) {
  const auto options = ReadWhatIfOptions(command);
  if (!options.ok()) return Fail(options.status());
  const WhatIfAnswer answer = WaitForYes(command, *options);
  std::vector<ReportedForecast> all;
  for (auto& [name, forecasts] : answer.by_name) all.insert(all.end(), forecasts.begin(), forecasts.end());
  const std::string sentence =
      AnswerSentence(answer.result, command.operands, all, answer.gaps.empty() ? "" : answer.gaps.front());
  // A terminal shows both streams, so it would have the gap in the answer twice.
  for (const std::string& gap : answer.gaps)
    if (!isatty(STDOUT_FILENO) || sentence.find(gap) == sentence.npos) Warn(gap);
  if (command.Has("wait") && answer.result != Result::kYes) Warn("gave up after " + command.Get("wait"));
  if (command.Has("json")) return Print(WhatIfJson(answer, sentence), answer.result);
  return Print(WhatIfText(answer, all, command.Has("explain"), sentence), answer.result);
}

}  // namespace sentinelctl
