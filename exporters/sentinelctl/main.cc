// sentinelctl answers questions about the whole service, which no single exporter can.
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <map>
#include <string_view>

#include "exporters/sentinelctl/command.h"

namespace sentinelctl {
namespace {

constexpr char kSynopsis[] = R"usage(usage: sentinelctl status [--json] [--exporter URL]...
       sentinelctl whatif [NAME...] [--planned] [--explain] [--json] [--wait DURATION] [--part]
                          [--exporter URL]... [--prometheus URL]
       sentinelctl incident [--last | --at TIME] [--from TIME] [--html] [--record DIR] --prometheus URL
       sentinelctl month [--from TIME] [--to TIME] [--target PERCENT] [--html | --csv] --prometheus URL
       sentinelctl drill NAME --prometheus URL [OPTION...]
       sentinelctl restore-drill NAME [OPTION...]
       sentinelctl --version

Reports the status, failure forecasts, incidents and availability of the monitored services.

Commands:
  status         shows whether each service is up and would survive the next failure
  whatif         shows what would happen if NAME failed now: a machine, a site or a part of a service
  incident       writes a report of the last incident, or of the one at TIME, as Markdown
  month          reports the availability, outages, failover drills and restore drills since the first of the month
  drill          watches a failover drill and scores it; see drill --help
  restore-drill  restores a backup into a scratch server; see restore-drill --help

whatif evaluates each NAME separately, and lists all failures if there is none. It can guard a reboot:

    sentinelctl whatif --planned "$(hostname)" && reboot

TIME is in UTC: "2026-12-24 03:06", "2026-12-24" or Unix seconds.

Options:
)usage";

constexpr char kExitStatuses[] = R"usage(
Exit status:
  status    0 all services are healthy and would survive the next failure; 1 one is not, or would not
  whatif    0 all preconditions are met, given the printed assumptions;
            1 manual action would be needed, an objective would be missed, or --planned needs a switchover
  incident  0 the report was written; 1 there was no incident
  any       2 the answer is unknown, information is missing, stale or partial, or an error occurred
)usage";

std::vector<Flag> CommandFlags() {
  return {{"exporter", "URL", "an exporter to query; repeatable; default: those on this machine"},
          {"json", "", "print the result as JSON"},
          {"explain", "", "list the preconditions of each forecast, with their evidence"},
          {"planned", "", "for planned work: say yes only if NAME has no active role, so that no failover is needed"},
          {"wait", "DURATION", "repeat until the answer is yes, at most for this long, such as 10m"},
          {"part", "", "NAME is only a process, such as the member pg1, and its machine stays up"},
          {"max-age", "DURATION", "the age at which a forecast in Prometheus is stale", "90s"},
          {"last", "", "report the last incident, which is the default"},
          {"at", "TIME", "report the incident at this time, or the next one within a day"},
          {"record", "DIR", "also save the exporters' series, in the format of tests/alerts/incidents"},
          {"from", "TIME", "ignore what ended before this time; default for month: its first day"},
          {"to", "TIME", "the end of the period, exclusive; default: now"},
          {"target", "PERCENT", "the availability target", "99.9"},
          {"html", "", "write the report as one HTML file"},
          {"csv", "", "write the report of the month as CSV"}};
}

std::string HelpText() { return kSynopsis + OptionHelp(CommandFlags()) + kExitStatuses; }

// Rejects options that would otherwise be ignored although the user relies on them.
absl::Status CheckOptionsApply(std::string_view verb, const CommandLine& command) {
  const std::map<std::string, std::vector<std::string_view>> verbs_by_option = {
      {"json", {"status", "whatif"}}, {"explain", {"whatif"}},
      {"wait", {"whatif"}},           {"part", {"whatif"}},
      {"planned", {"whatif"}},        {"max-age", {"whatif"}},
      {"last", {"incident"}},         {"at", {"incident"}},
      {"record", {"incident"}},       {"prometheus", {"whatif", "incident", "month"}}};
  for (auto& [option, verbs] : verbs_by_option)
    if (command.Has(option) && std::count(verbs.begin(), verbs.end(), verb) == 0)
      return absl::InvalidArgumentError("--" + option + " does not apply to " + std::string(verb));
  return absl::OkStatus();
}

Result RunCommand(const std::vector<std::string_view>& words) {
  if (std::any_of(words.begin(), words.end(), [](auto word) { return word == "--help" || word == "-h"; }))
    return Print(HelpText(), Result::kYes);
  const std::map<std::string_view, Result (*)(const CommandLine&)> commands = {
      {"status", RunStatus}, {"whatif", RunWhatIf}, {"incident", RunIncident}, {"month", RunMonth}};
  if (words.empty()) {
    std::fputs(HelpText().c_str(), stderr);
    return Result::kUnknown;
  }
  const auto run = commands.find(words[0]);
  if (run == commands.end()) return Fail("unknown command '" + std::string(words[0]) + "' (see --help)");
  const auto command = ReadCommandLine({words.begin() + 1, words.end()}, CommandFlags());
  const absl::Status status = command.ok() ? CheckOptionsApply(words[0], *command) : command.status();
  return status.ok() ? run->second(*command) : Fail(status);
}

}  // namespace
}  // namespace sentinelctl

// No thread may start before the dispatch, because the restore drill forks. _exit() does not wait for a thread that is
// still resolving a name.
int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);
  const std::vector<std::string_view> words(argv + 1, argv + argc);
  const std::string called = std::filesystem::path(argc > 0 ? argv[0] : "").filename();
  const std::string_view verb = words.empty() ? "" : words[0];
  if (verb == "--version") return std::printf("sentinelctl %s (revision %s)\n", VERSION, REVISION) < 0;
  if (called == "sentinel-drill") _exit(sentinelctl::RunDrill(called, words));
  if (called == "sentinel-restore-drill") _exit(sentinelctl::RunRestoreDrill(called, words));
  if (verb == "drill") _exit(sentinelctl::RunDrill("sentinelctl drill", {words.begin() + 1, words.end()}));
  if (verb == "restore-drill")
    _exit(sentinelctl::RunRestoreDrill("sentinelctl restore-drill", {words.begin() + 1, words.end()}));
  _exit(static_cast<int>(sentinelctl::RunCommand(words)));
}
