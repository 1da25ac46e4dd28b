#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <set>

#include "absl/strings/str_format.h"

#include "common/json.h"
#include "common/text/json_writer.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/text/utc_text.h"
#include "common/verdict/words.h"
#include "exporters/sentinelctl/command.h"
#include "exporters/sentinelctl/drill/parts.h"
#include "exporters/sentinelctl/environment.h"
#include "exporters/sentinelctl/public_reason.h"

namespace sentinelctl {
namespace {

constexpr char kDrillSynopsis[] = R"usage( NAME --prometheus URL [OPTION...]

Watches a failover drill and scores it by the exporters' measurements. You cause the fault, following the drill's
procedure, when this command tells you to. It runs until the service is healthy again.

NAME also names the report for backup-status-exporter. The drills and their procedures are:
  database-failover  test-1-database-failover.md
  redis-failover     test-2-redis-failover.md
  site-failover      test-2-site-failover.md
  backup-restore     test-3-backup-restore.md
  dns-autonomy       test-4-dns-autonomy.md

Options:
)usage";

constexpr char kDrillExitStatuses[] = R"usage(
Exit status: 0 all criteria passed; 1 one failed; 2 the drill did not begin, and no report was written.
)usage";

constexpr Duration kDrillPollInterval = std::chrono::seconds(1);

std::vector<Flag> DrillFlags() {
  return {{"alertmanager", "URL", "silence the expected alerts there during the drill"},
          {"scope", "SCOPE", "the cluster, Redis master or restore drill, if there are several"},
          {"report", "NAME", "another name for the report, such as that of the cluster"},
          {"minutes", "N", "how long to wait, first for a healthy service and then for the drill", "60"}};
}

struct DrillOptions {
  CommandLine command;
  const DrillKind* kind;
  Duration timeout;
  DrillServer prometheus;
  std::optional<DrillServer> alertmanager = {};
};

absl::StatusOr<DrillServer> ServerOption(const CommandLine& command, const std::string& kind) {
  const std::string option = AsciiLower(kind);
  const auto url = ServerUrl(option, command.Get(option));
  if (!url.ok()) return url.status();
  if (!url->starts_with("http://") && !url->starts_with("https://"))
    return absl::InvalidArgumentError("--" + option + " needs a URL that begins with http:// or https://");
  return DrillServer{kind, *url, command.access};
}

absl::StatusOr<DrillOptions> ReadDrillOptions(const std::vector<std::string_view>& words) {
  const auto command = ReadCommandLine(words, DrillFlags());
  if (!command.ok()) return command.status();
  if (command->operands.size() != 1 || command->prometheus.empty())
    return absl::InvalidArgumentError("the name of one drill and --prometheus URL are required (see --help)");
  const std::string& name = command->operands[0];
  const auto& kinds = DrillKinds();
  const auto kind = std::find_if(kinds.begin(), kinds.end(), [&](auto& one) { return one.name == name; });
  if (kind == kinds.end()) return absl::InvalidArgumentError("unknown drill '" + name + "' (see --help)");
  char* end = nullptr;
  const double minutes = std::strtod(command->Get("minutes").c_str(), &end);
  if (*end != '\0' || !(minutes > 0 && minutes <= 24 * 60))
    return absl::InvalidArgumentError("--minutes must be more than 0, and at most a day");
  const auto prometheus = ServerOption(*command, "Prometheus");
  if (!prometheus.ok()) return prometheus.status();
  DrillOptions options{*command, &*kind, FromSeconds(60 * minutes), *prometheus};
  if (!command->Has("alertmanager")) return options;
  const auto alertmanager = ServerOption(*command, "Alertmanager");
  if (!alertmanager.ok()) return alertmanager.status();
  options.alertmanager = *alertmanager;
  return options;
}

// Unlike abseil, the C library obeys a rule in TZ, such as CET-1CEST.
std::string LocalTimeText(double unix_seconds, const char* format) {
  const time_t at = static_cast<time_t>(unix_seconds);
  tm local{};
  localtime_r(&at, &local);
  return UtcText(unix_seconds + static_cast<double>(local.tm_gmtoff), format);
}

std::string DeadlineText(const Deadline& deadline) { return LocalTimeText(Now::Read().Unix(deadline.at()), "%H:%M"); }

void Announce(const std::string& text) {
  std::printf("%s %s\n", LocalTimeText(Now::Read().unix_seconds, "%H:%M:%S").c_str(), OneLine(text).c_str());
  std::fflush(stdout);
}

// A drill must not be scored by the measurements of another environment, nor silence its alerts.
absl::Status CheckOneEnvironment(const DrillQueries& queries, const LabelNames& kept) {
  const auto inventory = queries.Run(InventoryQuery(kept));
  if (!inventory.ok()) return inventory.status();
  std::vector<std::string> names;
  for (const Labels& environment : SeparateEnvironments(*inventory, kept))
    names.push_back(EnvironmentText(environment));
  if (names.size() == 1) return absl::OkStatus();
  return absl::InvalidArgumentError("choose an environment with --select: " + Join(names, "; "));
}

absl::StatusOr<std::string> ChooseScope(const DrillKind& kind, const DrillQueries& queries, const std::string& wanted) {
  if (kind.scopes.empty()) return "";
  const auto all = queries.Run(kind.scopes);
  if (!all.ok()) return all.status();
  std::set<std::string> found;
  for (const Series& series : *all)
    if (series.labels.contains(kind.scopes_label)) found.insert(series.Label(kind.scopes_label));
  if (found.contains(wanted)) return wanted;
  if (wanted.empty() && found.size() == 1) return *found.begin();
  if (found.empty()) return absl::NotFoundError("there is nothing to test: " + kind.scopes + " has no result");
  return absl::InvalidArgumentError("--scope must be one of: " + Join({found.begin(), found.end()}, " "));
}

absl::Status WaitUntilHealthy(const DrillKind& kind, const DrillQueries& queries, const StopSignals& stop,
                              const Deadline& deadline) {
  std::string announced;
  while (true) {
    const auto problem = FindProblem(kind, queries);
    if (!problem.ok() || problem->empty()) return problem.status();
    if (deadline.Over()) return absl::DeadlineExceededError("the drill did not begin, because " + *problem);
    if (*problem != announced) Announce("Waiting, because " + *problem + ".");
    announced = *problem;
    if (stop.ArriveWithin(kDrillPollInterval)) return absl::CancelledError("stopped");
  }
}

// Runs this command again under sentinel-backup-run, which writes the report. Returns only on failure.
absl::Status RestartWithReport(const DrillOptions& options, const std::vector<std::string_view>& words,
                               const StopSignals& stop) {
  std::error_code ignored;
  const std::filesystem::path program = std::filesystem::read_symlink("/proc/self/exe", ignored);
  const std::string reporter = program.parent_path() / "sentinel-backup-run";
  const std::string report = options.command.Has("report") ? options.command.Get("report") : options.kind->name;
  std::vector<std::string> arguments = {reporter, report, "--", program, "drill"};
  arguments.insert(arguments.end(), words.begin(), words.end());
  std::signal(SIGPIPE, SIG_DFL);
  stop.Unblock();
  execv(reporter.c_str(), ArgumentPointers(arguments).data());
  return absl::NotFoundError(reporter + ", which writes the report, cannot be started");
}

// Silences the alerts that the fault causes until the deadline, and returns the silence's ID. A signal does not
// interrupt the request, because the ID is needed to remove the silence.
absl::StatusOr<std::string> CreateSilence(const DrillOptions& options, const std::string& scope,
                                          const Deadline& deadline) {
  const DrillKind& kind = *options.kind;
  Labels labels = options.command.selector;
  if (!kind.alerts_label.empty()) labels[kind.alerts_label] = scope;
  JsonArray matchers;
  // Other teams' alerts must stay audible, even if their names begin like the suite's.
  const Labels patterns = {{"alertname", Join(SuiteAlertsMatching(kind.alerts), "|")},
                           {"component", "postgres|redis|dns|backup|site"},
                           {"priority", "P[0-3]|none"}};
  for (auto& [name, pattern] : patterns)
    matchers.push_back(JsonObject{{"name", name}, {"value", pattern}, {"isRegex", true}});
  for (auto& [name, value] : labels)
    matchers.push_back(JsonObject{{"name", name}, {"value", value}, {"isRegex", false}});
  const Now now = Now::Read();
  const JsonObject silence = {{"matchers", matchers},
                              {"startsAt", UtcText(now.unix_seconds, "%FT%T+00:00")},
                              {"endsAt", UtcText(now.Unix(deadline.at()), "%FT%T+00:00")},
                              {"createdBy", "sentinel-drill"},
                              {"comment", kind.fault}};
  const auto body = Request(*options.alertmanager,
                            {.method = "POST", .url = "/api/v2/silences", .json = JsonValue(silence).text()}, nullptr);
  if (!body.ok()) return body.status();
  const auto json = Json::Parse(*body);
  const auto id = json.ok() ? json->view()["silenceID"].String() : std::nullopt;
  if (!id)
    return absl::DataLossError("Alertmanager at " + options.alertmanager->url + ": the response has no silenceID");
  return std::string(*id);
}

void RemoveSilence(const DrillServer& alertmanager, const std::string& id, const Deadline& deadline) {
  const auto body = Request(alertmanager, {.method = "DELETE", .url = "/api/v2/silence/" + id}, nullptr);
  Announce(body.ok()
               ? "The silence was removed."
               : "The silence stays until " + DeadlineText(deadline) + ". " + std::string(body.status().message()));
}

// Returns when the drill is over, at the deadline, or after a signal.
void WatchDrill(const DrillKind& kind, DrillQueries& queries, const StopSignals& stop, const Deadline& deadline,
                DrillScore& score) {
  std::set<std::string> announced;
  const auto announce_once = [&](const std::string& text) {
    if (announced.insert(text).second) Announce(text);
  };
  bool failing = false;
  // Scripts wait for the tags [fault] and [repair].
  Announce("[fault] " + kind.fault + ". Watching until " + DeadlineText(deadline) + ".");
  while (!score.Over(queries.now()) && !deadline.Over()) {
    const absl::Status status = UpdateScore(kind, queries, score);
    if (absl::IsCancelled(status)) return;
    if (!status.ok() && !failing) Announce(std::string(status.message()) + ". Retrying.");
    failing = !status.ok();
    if (score.fault_seen) announce_once("The fault was observed.");
    if (score.Complete()) {
      announce_once("[repair] All criteria were measured. " + kind.repair + ".");
      if (!score.problem.empty()) announce_once("Not healthy yet: " + score.problem + ".");
    }
    if (stop.ArriveWithin(kDrillPollInterval)) return;
  }
}

void ReportFailure(const std::string& reason) {
  if (const char* details = std::getenv("SENTINEL_REPORT_DETAILS")) std::ofstream(details) << FailureDetails(reason);
}

// Returns the exit status.
int PrintScore(const std::string& name, const DrillScore& score) {
  std::string text = "\n" + name + ":\n";
  int passed = 0;
  for (const Measurement& measurement : score.measurements) {
    passed += measurement.Passed();
    text += (measurement.Passed() ? "  passed  " : "  FAILED  ") + measurement.Describe() + "\n";
  }
  for (const std::string& skipped : score.skipped) text += "  -       " + skipped + ": there is no objective\n";
  text += absl::StrFormat("%d of %d passed\n", passed, score.measurements.size());
  const bool printed = Print(text, Result::kYes) == Result::kYes;
  const std::vector<std::string> failures = score.Failures();
  if (!failures.empty()) {
    std::fprintf(stderr, "sentinel-drill: %s\n", Join(failures, "; ").c_str());
    ReportFailure(Join(failures, "; "));
  }
  return printed && failures.empty() ? 0 : 1;
}

absl::StatusOr<int> ScoreDrill(const DrillOptions& options, const std::string& scope, DrillQueries& queries,
                               const StopSignals& stop, const Deadline& deadline) {
  const DrillKind& kind = *options.kind;
  const auto silence = options.alertmanager ? CreateSilence(options, scope, deadline) : std::string();
  if (!silence.ok()) return silence.status();
  if (options.alertmanager && !stop.ArriveWithin(Duration::zero()))
    Announce("Silenced until " + DeadlineText(deadline) + " at the latest: " + kind.alerts);
  auto score = BeginScore(kind, queries);
  if (score.ok()) WatchDrill(kind, queries, stop, deadline, *score);
  if (options.alertmanager) RemoveSilence(*options.alertmanager, *silence, deadline);
  if (!score.ok()) return score.status();
  return PrintScore(kind.name, *score);
}

// The first invocation only waits until the drill can begin, so that a drill that never begins leaves no report.
absl::StatusOr<int> Drill(const DrillOptions& options, const std::vector<std::string_view>& words) {
  const StopSignals stop;
  const Deadline deadline = Deadline::In(options.timeout);
  DrillQueries queries(options.prometheus, options.command.selector, stop);
  if (const absl::Status status = queries.Begin(); !status.ok()) return status;
  const auto scope = ChooseScope(*options.kind, queries, options.command.Get("scope"));
  if (!scope.ok()) return scope.status();
  queries.SetScope(*scope);
  if (std::getenv("SENTINEL_REPORT_DETAILS") != nullptr) return ScoreDrill(options, *scope, queries, stop, deadline);

  if (const absl::Status status = CheckOneEnvironment(queries, options.command.kept_labels); !status.ok())
    return status;
  if (options.alertmanager)
    if (const auto body = Request(*options.alertmanager, {.url = "/api/v2/status"}, &stop); !body.ok())
      return body.status();
  if (const absl::Status status = WaitUntilHealthy(*options.kind, queries, stop, deadline); !status.ok()) return status;
  return RestartWithReport(options, words, stop);
}

}  // namespace

int RunDrill(const std::string& called, const std::vector<std::string_view>& words) {
  if (std::any_of(words.begin(), words.end(), [](auto word) { return word == "-h" || word == "--help"; })) {
    const std::string help = "usage: " + called + kDrillSynopsis + OptionHelp(DrillFlags()) + kDrillExitStatuses;
    return static_cast<int>(Print(help, Result::kYes));
  }
  const auto options = ReadDrillOptions(words);
  const auto exit_status = options.ok() ? Drill(*options, words) : options.status();
  if (exit_status.ok()) return *exit_status;
  const absl::Status& error = exit_status.status();
  const std::string why(absl::IsCancelled(error) ? "stopped before the drill began" : error.message());
  std::fprintf(stderr, "sentinel-drill: %s\n", Redacted(why).c_str());
  ReportFailure("the drill did not begin");  // `why` may quote a server.
  return 2;
}

}  // namespace sentinelctl
