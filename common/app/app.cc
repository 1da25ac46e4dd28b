#include "common/app/app.h"

#include <malloc.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>

#include "common/app/configuration.h"
#include "common/app/flags.h"
#include "common/app/installation.h"
#include "common/app/running.h"
#include "common/app/self.h"
#include "common/app/service_manager.h"
#include "common/app/web_config.h"
#include "common/endpoint/host_port.h"
#include "common/endpoint/http_proxy.h"
#include "common/log.h"
#include "common/system/internal_error.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/verdict/cause.h"

namespace {

std::string WithoutFile(const Exporter& exporter) {
  const std::string variables = exporter.variables.empty() ? "" : " or the variables below";
  return exporter.local ? "default: monitor the servers on this host" + (variables.empty() ? "" : "," + variables)
                        : "required:" + (variables.empty() ? " there is no default" : " this" + variables);
}

// What --help says after the flags.
std::string Variables(const Exporter& exporter) {
  const std::string required = exporter.second_variable_suffices ? "one of the first two" : "the first one";
  std::string text = exporter.variables.empty() ? "" : "\nWithout --config.file, the exporter reads these variables if " + required + " is set:\n";
  std::size_t width = 0;
  for (auto& [name, meaning] : exporter.variables) width = std::max(width, name.size());
  for (auto& [name, meaning] : exporter.variables)
    text += "  " + name + std::string(width + 2 - name.size(), ' ') + meaning + '\n';
  return "\nPEER_URLS is a comma-separated list of other exporters for the page /service. The key `peers` overrides it.\n" + text;
}

std::vector<Flag> Flags(const Exporter& exporter) {
  const char* set = std::getenv("STATE_DIRECTORY");
  std::string state = set != nullptr ? set : "";
  state = state.substr(0, state.find(':'));  // systemd may give several
  return {
      {"web.listen-address", "ADDRESS",
       "listen on :PORT or HOST:PORT; port 0 picks a free port; may be given several times",
       ":" + std::to_string(exporter.port), "", true},
      {"web.config.file", "FILE", "TLS and basic authentication, in the format of the Prometheus exporter toolkit"},
      {"web.telemetry-path", "PATH", "path of the metrics", "/metrics"},
      {"web.enable-lifecycle", "", "allow POST /-/reload"},
      {"config.file", "FILE", "configuration (YAML); " + WithoutFile(exporter)},
      {"check-config", "[connect]", "check the configuration and exit; connect: also query every server", "",
       "config.check"},
      {"list-metrics", "[json]", "print all metrics as a Markdown table or JSON and exit"},
      {"list-causes", "", "print all causes with their levels and alerts as JSON and exit"},
      {"state.dir", "DIRECTORY", "directory for state that survives a restart; default: $STATE_DIRECTORY", state},
      {"log.level", "LEVEL", "lowest level to log: debug, info, warn or error", "info"},
      {"log.format", "FORMAT", "logfmt or json", "logfmt"},
      {"version", "", "print the version and exit"},
      {"help", "", "print this help and exit", "", "h"},
  };
}

int Complain(const std::string& program, const std::string& what, int code) {
  std::fprintf(stderr, "%s: %s\n", program.c_str(), Redacted(what).c_str());
  return code;
}

// Why the log cannot be like that, "" if it can.
std::string SetUpLog(const std::string& level, const std::string& format) {
  constexpr std::string_view kLevels[] = {"debug", "info", "warn", "error"};
  auto at = std::find(std::begin(kLevels), std::end(kLevels), level == "warning" ? "warn" : level);
  if (at == std::end(kLevels)) return "--log.level must be debug, info, warn or error, not '" + level + "'";
  if (format != "logfmt" && format != "json")
    return "--log.format must be logfmt or json, not '" + format + "'";
  ConfigureLog(static_cast<Level>(at - std::begin(kLevels)),
               format == "json" ? LogFormat::kJson : LogFormat::kLogfmt);
  return "";
}

void PrepareProcess() {
  mallopt(M_ARENA_MAX, 1);  // one per thread would cost more memory than all else
  // A page is built and freed at every scrape: giving its memory back each time would interrupt
  // every core for it, and fetching it again clears pages.
  mallopt(M_TRIM_THRESHOLD, 1 << 20);
  mallopt(M_MMAP_THRESHOLD, 1 << 20);
  std::signal(SIGPIPE, SIG_IGN);
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
    limit.rlim_cur = limit.rlim_max;
    setrlimit(RLIMIT_NOFILE, &limit);
  }
  // Before any thread starts, so that only the main one takes them, when it asks.
  sigset_t signals;
  sigemptyset(&signals);
  for (int s : {SIGTERM, SIGINT, SIGHUP}) sigaddset(&signals, s);
  sigprocmask(SIG_BLOCK, &signals, nullptr);
}

// Why the values of the flags cannot be used, "" if they can; sets up the log.
std::string Use(const std::vector<Flag>& flags) {
  auto& list = Value(flags, "list-metrics");
  if (!list.empty() && list != "true" && list != "json") return "--list-metrics takes json or no value";
  if (!Value(flags, "web.telemetry-path").starts_with('/'))
    return "--web.telemetry-path must begin with /";
  auto& check = Value(flags, "check-config");
  if (!check.empty() && check != "true" && check != "connect")
    return "--check-config takes connect or no value, not '" + check + "'";
  return SetUpLog(Value(flags, "log.level"), Value(flags, "log.format"));
}

constexpr char kProxyVariablesIgnored[] = "proxy variables are ignored: only site-probe-exporter uses a proxy, by its key proxy";

// Runs until a signal; never returns, because other threads may still be at work.
[[noreturn]] void Run(const Exporter& exporter, const std::vector<Flag>& flags) {
  PrepareProcess();
  Running::Options options{Value(flags, "config.file"), Value(flags, "state.dir"),
                           Value(flags, "web.telemetry-path"),
                           !Value(flags, "web.enable-lifecycle").empty()};
  if (options.state_directory.empty()) SetInstallationId(Value(flags, "web.listen-address"));
  // Never destroyed: threads of it may be stuck in a system call when the program ends.
  auto* running = new Running(exporter, std::move(options));
  auto guard = WebGuard::Open(Value(flags, "web.config.file"));
  if (!guard.ok()) _exit(Complain(exporter.name, std::string(guard.status().message()), 1));
  if (!running->Load().empty()) _exit(1);
  const auto tls = (*guard)->tls();
  auto answer = [running, guard = guard->release()](const HttpRequest& request) {
    return guard->Answer(request, [&](auto& allowed) { return running->Answer(allowed); });
  };
  auto server = HttpServer::Start(Value(flags, "web.listen-address"), answer, tls);
  if (!server.ok()) _exit(Complain(exporter.name, std::string(server.status().message()), 1));
  Log(Level::kInfo, "listening", {{"program", exporter.name}, {"version", LongVersion()},
                                  {"address", Value(flags, "web.listen-address")},
                                  {"port", std::to_string((*server)->port())}});
  if (auto names = UnusedProxyVariables(); !names.empty())
    Log(Level::kWarn, kProxyVariablesIgnored, {{"variables", names}});
  running->Serve(**server);
  _exit(0);
}

}  // namespace

int Main(const Exporter& exporter, int argc, char** argv) {
  const auto defaults = Flags(exporter);
  auto flags = defaults;
  if (auto parsed = ParseFlags(argc, argv, flags); !parsed.ok())
    return Complain(exporter.name, std::string(parsed.message()), 2);
  auto on = [&](std::string_view name) { return !Value(flags, name).empty(); };
  if (on("help"))
    return std::fputs((Usage(exporter.name, exporter.summary, defaults) + Variables(exporter)).c_str(), stdout), 0;
  if (on("version"))
    return std::printf("%s %s\n", exporter.name.c_str(), LongVersion().c_str()), 0;
  if (auto wrong = Use(flags); !wrong.empty()) return Complain(exporter.name, wrong, 2);
  if (on("list-metrics"))
    return std::fputs(ListMetrics(Value(flags, "list-metrics") == "json").c_str(), stdout), 0;
  if (on("list-causes")) return std::fputs(ListCauses().c_str(), stdout), 0;
  if (on("check-config")) {
    PrepareProcess();
    ConfigureLog(Level::kError, LogFormat::kLogfmt);  // what is wrong stands in the answer
    if (auto said = BecomeService(exporter.name, Value(flags, "config.file")); !said.empty())
      std::printf("%s\n", said.c_str());
    for (const std::string_view address : Split(Value(flags, "web.listen-address"), ','))
      if (const auto parsed = ParseHostPort(address); !parsed.ok())
        return Complain(exporter.name, "--web.listen-address: " + std::string(parsed.status().message()), 1);
    if (auto web = WebGuard::Open(Value(flags, "web.config.file")); !web.ok())
      return Complain(exporter.name, std::string(web.status().message()), 1);
    if (auto names = UnusedProxyVariables(); !names.empty())
      std::fprintf(stderr, "warning: %s (%s)\n", kProxyVariablesIgnored, names.c_str());
    const bool connect = Value(flags, "check-config") == "connect";
    int code = 1;
    Contain("checking the configuration", [&] { code = CheckConfig(exporter, Value(flags, "config.file"), connect); })
        .IgnoreError();
    std::fflush(nullptr);
    _exit(code);  // a target may be stuck in a system call
  }
  Run(exporter, flags);
}
