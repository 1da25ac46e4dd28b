#include "common/app/app.h"

#include <malloc.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <system_error>

#include "common/app/configuration.h"
#include "common/app/drop_in.h"
#include "common/app/flags.h"
#include "common/app/installation.h"
#include "common/app/listen_addresses.h"
#include "common/app/listening.h"
#include "common/app/running.h"
#include "common/app/self.h"
#include "common/app/service_manager.h"
#include "common/app/web_config.h"
#include "common/endpoint/host_port.h"
#include "common/endpoint/http_proxy.h"
#include "common/log.h"
#include "common/system/internal_error.h"
#include "common/system/state_files.h"
#include "common/text/key_variable.h"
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
  return "\nPEER_URLS is a comma-separated list of other exporters for the service map, /service. The key `peers` overrides it.\n" + text;
}

std::string DropInHelp(const Exporter& exporter) {
  if (!exporter.replaces) return "";
  const UsualExporter& usual = *exporter.replaces;
  std::string text = "\nOtherwise it replaces " + std::string(usual.name) + " if that exporter's settings name a server, and also serves\n" +
                     "the usual series on port " + std::to_string(usual.port) + ":\n";
  for (const UsualSetting& setting : usual.settings) {
    if (setting.use != UsualSetting::kServer) continue;
    const std::string flag = setting.flag.empty() ? "" : "; or --" + std::string(setting.flag);
    text += "  " + std::string(setting.variable) + "  " + std::string(setting.text) + flag + '\n';
  }
  return text + "Its own port is then only on loopback, unless you add --web.listen-address=:" + std::to_string(exporter.port) + ".\n";
}

std::string AdvisedKeysHelp(const Exporter& exporter) {
  std::string text = exporter.advised_keys.empty() ? "" : "\nWhere variables name the servers, these stand for keys of the file:\n";
  for (const std::string_view key : exporter.advised_keys) text += "  " + VariableOfKey(key) + "  " + std::string(key) + '\n';
  return text;
}

std::vector<Flag> Flags(const Exporter& exporter) {
  std::string state = VariableText("STATE_DIRECTORY");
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

// Returns the configuration of a drop-in, which is empty for another exporter, and the warnings about ignored settings.
absl::StatusOr<UsualConfiguration> ReadUsualSettings(const Exporter& exporter, const std::string& config_file,
                                                     const SplitArguments& arguments, bool has_usual_port) {
  // The usual port in --web.listen-address may be all that a sidecar was given.
  const bool has_usual_flags = !arguments.usual_flags.empty() || (has_usual_port && exporter.replaces->has_default_server);
  auto read = IsDropIn(exporter, config_file, has_usual_flags) ? exporter.replaces->configuration() : UsualConfiguration();
  if (!read.ok()) return read;
  for (auto& more : {IgnoredVariables(exporter, config_file, has_usual_flags), arguments.flag_warnings})
    read->warnings.insert(read->warnings.end(), more.begin(), more.end());
  if (!read->yaml.empty() || (config_file.empty() && HasOwnVariables(exporter))) return read;
  for (const std::string_view key : exporter.advised_keys)
    if (const std::string name = VariableOfKey(key); IsSet(name) && ReadFileToString(config_file).value_or("").find(name) == name.npos)
      read->warnings.push_back(name + " is ignored unless variables name the servers: set " + std::string(key) + " in the file");
  return read;
}

// Runs until a signal; never returns, because other threads may still be at work.
[[noreturn]] void Run(const Exporter& exporter, const std::vector<Flag>& flags, const UsualConfiguration& drop_in,
                      const WebConfig& usual_web) {
  PrepareProcess();
  for (auto& warning : drop_in.warnings) Log(Level::kWarn, warning);
  for (auto& error : drop_in.errors) Log(Level::kError, error);
  const bool is_drop_in = !drop_in.yaml.empty();
  if (exporter.replaces && !is_drop_in && Value(flags, "config.file").empty() && !HasOwnVariables(exporter))
    Log(Level::kInfo, "to replace " + std::string(exporter.replaces->name) + ", name the server in " +
                          std::string(UsualVariable(*exporter.replaces, UsualSetting::kServer)) + ", even if it is on this host");
  Running::Options options{Value(flags, "config.file"), Value(flags, "state.dir"),
                           Value(flags, "web.telemetry-path"),
                           !Value(flags, "web.enable-lifecycle").empty(), drop_in};
  if (is_drop_in) options.usual_metrics_path = UsualValue(*exporter.replaces, UsualSetting::kMetricsPath);
  if (options.usual_metrics_path.empty()) options.usual_metrics_path = options.metrics_path;
  if (options.state_directory.empty()) SetInstallationId(Value(flags, "web.listen-address"));
  // Never destroyed: threads of it may be stuck in a system call when the program ends.
  auto* running = new Running(exporter, std::move(options));
  auto guard = WebGuard::Open(Value(flags, "web.config.file"), usual_web);
  if (!guard.ok()) _exit(Complain(exporter.name, std::string(guard.status().message()), 1));
  if (!running->Load().empty()) _exit(1);
  auto servers = StartListening(exporter, flags, is_drop_in, *running, **guard);
  if (!servers.ok()) _exit(Complain(exporter.name, std::string(servers.status().message()), 1));
  if (auto names = UnusedProxyVariables(); !names.empty())
    Log(Level::kWarn, kProxyVariablesIgnored, {{"variables", names}});
  running->Serve(*servers);
  _exit(0);
}

}  // namespace

int Main(const Exporter& exporter, int argc, char** argv) {
  const auto defaults = Flags(exporter);
  auto flags = defaults;
  auto arguments = TakeUsualFlags(exporter, {argv, argv + argc});
  if (!arguments.ok()) return Complain(exporter.name, std::string(arguments.status().message()), 2);
  std::vector<char*> own = ArgumentPointers(arguments->own);
  if (auto parsed = ParseFlags(static_cast<int>(arguments->own.size()), own.data(), flags); !parsed.ok())
    return Complain(exporter.name, std::string(parsed.message()), 2);
  auto on = [&](std::string_view name) { return !Value(flags, name).empty(); };
  if (on("help"))
    return std::fputs((Usage(exporter.name, exporter.summary, defaults) + Variables(exporter) + DropInHelp(exporter) + AdvisedKeysHelp(exporter)).c_str(), stdout), 0;
  if (on("version"))
    return std::printf("%s %s\n", exporter.name.c_str(), LongVersion().c_str()), 0;
  if (auto wrong = Use(flags); !wrong.empty()) return Complain(exporter.name, wrong, 2);
  if (on("list-metrics"))
    return std::fputs(ListMetrics(Value(flags, "list-metrics") == "json").c_str(), stdout), 0;
  if (on("list-causes")) return std::fputs(ListCauses().c_str(), stdout), 0;
  IgnoreUsualConfigFile(exporter, flags, *arguments);
  if (!arguments->usual_flags.empty() && !IsDropIn(exporter, Value(flags, "config.file"), true))
    return Complain(exporter.name, arguments->usual_flags.front() + " is a flag of " + std::string(exporter.replaces->name) +
                                       ", and cannot be combined with --config.file or this exporter's own variables", 2);
  const bool has_usual_port = exporter.replaces && HasPort(Value(flags, "web.listen-address"), exporter.replaces->port);
  auto drop_in = ReadUsualSettings(exporter, Value(flags, "config.file"), *arguments, has_usual_port);
  // The variable may be meant for another program, so a command that started without it must still start. The usual
  // port then stays closed, which its scrape job reports.
  if (!drop_in.ok() && !on("check-config") && arguments->usual_flags.empty() &&
      !(has_usual_port && NamesUsualServer(*exporter.replaces))) {
    Log(Level::kError, "cannot replace " + std::string(exporter.replaces->name) + ": its series are not served",
        {{"error", Redacted(std::string(drop_in.status().message()))}});
    drop_in = UsualConfiguration();
  }
  if (!drop_in.ok()) return Complain(exporter.name, std::string(drop_in.status().message()), 1);
  const auto usual_web = exporter.replaces ? UsualProtection(*exporter.replaces) : WebConfig();
  if (!usual_web.ok()) return Complain(exporter.name, std::string(usual_web.status().message()), 1);
  if (on("check-config")) {
    PrepareProcess();
    ConfigureLog(Level::kError, LogFormat::kLogfmt);  // what is wrong stands in the answer
    if (auto said = BecomeService(exporter.name, Value(flags, "config.file")); !said.empty())
      std::printf("%s\n", said.c_str());
    for (const std::string_view address : Split(Value(flags, "web.listen-address"), ','))
      if (const auto parsed = ParseHostPort(address); !parsed.ok())
        return Complain(exporter.name, "--web.listen-address: " + std::string(parsed.status().message()), 1);
    if (const auto web = WebGuard::Open(Value(flags, "web.config.file"), *usual_web); !web.ok())
      return Complain(exporter.name, std::string(web.status().message()), 1);
    if (auto names = UnusedProxyVariables(); !names.empty())
      std::fprintf(stderr, "warning: %s (%s)\n", kProxyVariablesIgnored, names.c_str());
    for (auto& warning : drop_in->warnings) std::fprintf(stderr, "warning: %s\n", warning.c_str());
    for (auto& error : drop_in->errors) std::fprintf(stderr, "%s\n", error.c_str());
    if (!drop_in->errors.empty()) return 1;
    const bool connect = Value(flags, "check-config") == "connect";
    int code = 1;
    Contain("checking the configuration", [&] { code = CheckConfig(exporter, Value(flags, "config.file"), drop_in->yaml, connect); })
        .IgnoreError();
    std::fflush(nullptr);
    _exit(code);  // a target may be stuck in a system call
  }
  try {
    Run(exporter, flags, *drop_in, *usual_web);
  } catch (const std::system_error& error) {  // NewThread() has logged what to do.
    _exit(Complain(exporter.name, std::string("cannot start: ") + error.what(), 1));
  }
}
