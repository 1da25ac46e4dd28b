#include "common/app/running.h"

#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <ctime>
#include <filesystem>
#include <limits>
#include <utility>

#include "absl/strings/str_format.h"

#include "common/app/configuration.h"
#include "common/app/matching.h"
#include "common/app/probe_routes.h"
#include "common/app/self.h"
#include "common/app/service_manager.h"
#include "common/config/watched_files.h"
#include "common/log.h"
#include "common/pages/first_step.h"
#include "common/pages/html.h"
#include "common/pages/report_json.h"
#include "common/pages/report_page.h"
#include "common/pages/runbook_page.h"
#include "common/pages/service_page.h"
#include "common/system/internal_error.h"
#include "common/system/threads.h"
#include "common/text/json_writer.h"
#include "common/text/strings.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kScrapeTimeout = 9500ms;  // of a client that does not say
constexpr Duration kDrainAtMost = 12s, kFlushAtMost = 2s, kReloadAtMost = 30s;
constexpr Duration kStateFreeWithin = 2s;  // an earlier process may still be ending
constexpr Duration kLeaveAtOnce = 1s;
constexpr Duration kReadinessCheckInterval = 20ms;

// What requests are counted by, besides the path of the metrics; all others are "other".
constexpr std::string_view kPaths[] = {"/",        "/-/healthy", "/-/ready",     "/-/reload",    "/report",
                                       "/service", "/health",    "/health/live", "/health/ready", "/discovery", "/probe"};

constexpr double kOldNewsSeconds = 86'400;  // files that are found tell of long ago
constexpr std::string_view kRunbooks = "/runbooks/";

HttpResponse HtmlResponse(std::string page) { return {200, "text/html; charset=utf-8", std::move(page), PageHeaders()}; }
HttpResponse OnlyBy(const std::string& methods) {
  return TextResponse(405, "use " + methods + "\n", "Allow: " + methods + "\r\n");
}

double ThreadCpuMilliseconds() { return 1e3 * Seconds(ThreadCpuTime()); }

Deadline ScrapeDeadline(const HttpRequest& request) {
  return Deadline::In(ScrapeTimeout(request.scrape_timeout, kScrapeTimeout));
}

void LogLines(Level level, std::string_view message, const std::string& lines) {
  for (auto line : SplitWords(lines, "\n")) Log(level, message, {{"error", std::string(line)}});
}

// Those of a rejected configuration may be the reason for its errors.
void LogOmissions(const std::vector<std::string>& omissions, bool is_in_force) {
  for (const std::string& omission : omissions) Log(Level::kInfo, "an optional variable has no value", {{"effect", omission}});
  if (omissions.empty() && is_in_force) Log(Level::kInfo, "nothing is left out of the configuration any more");
}

std::vector<Story> NewsOf(Judge& judge) {
  std::vector<Story> news;
  Contain("listing events", [&] { news = judge.News(); }).IgnoreError();
  return news;
}

// What the status page tells as what happened, when it becomes true.
void LogNews(Judge& judge) {
  const Now now = Now::Read();
  for (auto& story : NewsOf(judge))
    if (!story.runbook.empty() || now.unix_seconds - story.unix_seconds < kOldNewsSeconds)
      Log(story.runbook.empty() ? Level::kInfo : Level::kWarn, story.text,
          {{"at", ClockText(story.unix_seconds, now)}});
}

// For the main thread, which takes signals.
void EndAtNextSignal() {
  sigset_t signals;
  sigemptyset(&signals);
  for (int s : {SIGTERM, SIGINT}) {
    std::signal(s, [](int) { _exit(0); });
    sigaddset(&signals, s);
  }
  pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
}

// A file that cannot be read may be another program's, or a newer version's, so the next save must not replace it.
// Returns its new name, or "". One that is `in_use` by another process also stays in its place.
std::string SetAside(const std::string& path, bool in_use) {
  const std::string kept = absl::StrFormat("%s.unreadable-%.3f", path, Now::Read().unix_seconds);
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return "";
  if (in_use) std::filesystem::copy_file(path, kept, error);
  else std::filesystem::rename(path, kept, error);
  return error ? "" : kept;
}

}  // namespace

Running::Running(const Exporter& exporter, Options options)
    : exporter_(exporter),
      options_(std::move(options)),
      scraper_([this](Samples& out) { ShowOwnSeries(out); }),
      wake_(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {
  if (!options_.state_directory.empty()) ClaimState();
}

// A process that overlaps its predecessor starts from the state that is saved now, as after a restart. It observes the
// rest of the overlap itself, so its own state replaces the predecessor's last one once the lock is free.
void Running::ClaimState() {
  const std::string& directory = options_.state_directory;
  const Deadline deadline = Deadline::In(kStateFreeWithin);
  while (!writer_.Lock(directory + "/" + exporter_.name + ".lock") && !deadline.Over()) deadline.AtMost(50ms).Sleep();
  if (writer_.locked_out()) {
    Log(Level::kWarn, LockedOutText());
  } else if (const absl::Status writable = writer_.Try(directory); !writable.ok()) {
    Log(Level::kWarn, "cannot save outages: they will be lost at a restart",
        {{"error", std::string(writable.message())}});
  }
}

std::string Running::LockedOutText() const {
  return "Another " + exporter_.name + " saves its state in " + options_.state_directory +
         ", so this one saves its own only after that has stopped. If both are to stay, give each its own --state.dir.";
}

void Running::Wake() const { eventfd_write(wake_.fd(), 1); }

// Different groups have different files, whatever they are called.
std::string Running::StatePath(const std::string& group) const {
  std::string safe;
  for (unsigned char c : group)
    safe += std::isalnum(c) || c == '-' || c == '.' ? std::string(1, static_cast<char>(c))
                                                     : absl::StrFormat("_%02x", c);
  return options_.state_directory + "/" + exporter_.name + "-" + safe + ".json";
}

// Gives a new group its state of the last time, and its ways to the rest of the program.
void Running::Wire(Group& group) {
  if (!group.judge) return;
  Hooks hooks;
  hooks.poke = [this, name = group.name] { scraper_.Poke(name); };
  hooks.refresh = [this] {
    refresh_ = true;
    Wake();
  };
  if (!options_.state_directory.empty()) {
    std::string path = StatePath(group.name);
    hooks.save = [this, path](std::string state) { writer_.Write(path, std::move(state)); };
    auto saved = ReadFileToString(path);
    absl::Status restored = saved.status();
    if (saved.ok())
      restored.Update(Contain("reading a state file", [&] { restored = group.judge->Restore(*saved, Now::Read()); }));
    if (!restored.ok() && !absl::IsNotFound(restored))
      Log(Level::kWarn, "cannot read the saved outages: starting without them",
          {{"file", path}, {"error", std::string(restored.message())},
           {"kept_as", SetAside(path, writer_.locked_out())}});
  }
  hooks.tell = [judge = group.judge.get()] { LogNews(*judge); };
  NewsOf(*group.judge);  // what an earlier process told
  group.judge->SetHooks(std::move(hooks));
}

void Running::NoteConfigured(const std::string& errors) {
  const double now = Now::Read().unix_seconds;
  NoteReload(errors.empty(), now);
  configured_.With([&](Configured& c) {
    c.errors = errors;
    (errors.empty() ? c.since_unix_seconds : c.rejected_unix_seconds) = now;
  });
}

std::string Running::Load() {
  std::string errors;
  const absl::Status bug = Contain("loading the configuration", [&] { errors = ReadAndApply(); });
  if (bug.ok()) return errors;
  NoteConfigured(std::string(bug.message()));
  return std::string(bug.message());
}

std::string Running::ReadAndApply() {
  auto config = OpenConfiguration(exporter_, options_.config_file, options_.drop_in.yaml);
  auto groups = config.ok() ? peers_.Load(exporter_, *config, groups_) : config.status();
  if (auto warnings = config.ok() ? config->Warnings() : ""; !warnings.empty())
    LogLines(Level::kWarn, "check the configuration", warnings);
  NoteConfigured(std::string(groups.status().message()));
  const std::vector<std::string> omissions = config.ok() ? config->Omissions() : omissions_;
  if (omissions != omissions_) LogOmissions(omissions, groups.ok());
  if (groups.ok()) omissions_ = omissions;
  if (!groups.ok()) {
    std::string errors(groups.status().message());
    LogLines(Level::kError, "bad configuration", errors);
    return errors;
  }
  for (Group& group : *groups) {
    if (std::ranges::count(groups_, group.judge, &Group::judge) == 0) Wire(group);
    else if (group.judge) NewsOf(*group.judge);  // new objectives change what is said of the past
  }
  const bool first = groups_.empty();
  groups_ = *std::move(groups);
  probes_.Set(groups_);
  scraper_.Set(groups_);
  targets_ = scraper_.States().size();
  const std::string& state = options_.state_directory;
  Log(Level::kInfo, first ? "configuration read" : "configuration reloaded",
      {{"file", ConfigurationName(exporter_, options_.config_file, options_.drop_in.yaml)},
       {"targets", std::to_string(targets_)},
       {"state", state.empty() ? "not saved, so a restart forgets outages and may hide lost data" : state}});
  return "";
}

// The set of targets has changed, as some tell of others.
void Running::Refresh() {
  probes_.Set(groups_);
  scraper_.Set(groups_);
  const std::size_t targets = scraper_.States().size();
  if (std::exchange(targets_, targets) != targets)
    Log(Level::kInfo, "discovery changed the targets", {{"targets", std::to_string(targets)}});
}

std::string_view Running::Phase() {
  if (draining_) return "draining";
  // Targets that a reload or a discovery adds later do not make the program unready again.
  if (!was_ready_ && scraper_.ready()) was_ready_ = true;
  return was_ready_ ? "ok" : "starting";
}

std::string Running::OwnSeries(const Deadline& deadline, Format format) {
  Instant begin = Clock::now();
  if (!options_.state_directory.empty()) NoteStateDirectory(!writer_.failing());
  std::string page = scraper_.Scrape(deadline, format);
  ObserveScrape(Seconds(Clock::now() - begin));
  return page;
}

HttpResponse Running::Metrics(const HttpRequest& request) {
  auto format = WantsOpenMetrics(request.accept) ? Format::kOpenMetrics : Format::kText;
  return {200, std::string(ContentType(format)), OwnSeries(ScrapeDeadline(request), format)};
}

HttpResponse Running::UsualMetrics(const HttpRequest& request, bool with_own_series) {
  if (draining_) return TextResponse(503, "draining\n");
  const Deadline deadline = ScrapeDeadline(request);
  // The usual exporter queries its server at each scrape, so even its first page says whether the server is up.
  const Deadline first_polls = deadline.AtMost((deadline.at() - Clock::now()) / 2);
  while (Phase() == "starting" && !first_polls.Over()) first_polls.AtMost(kReadinessCheckInterval).Sleep();
  // The page of a target describes only that server, as in the usual exporter.
  const bool with_process = request.path == options_.usual_metrics_path;
  const std::string own_series = with_own_series ? OwnSeries(deadline, Format::kText) : with_process ? ProcessSeries() : "";
  return UsualResponse(probes_, options_.drop_in.targets, own_series, deadline);
}

HttpResponse Running::RouteOnUsualPort(const HttpRequest& request, ServedSeries series) {
  const UsualExporter& usual = exporter_.replaces.value();
  if (request.method != "GET") return Route(request);
  if (request.path == options_.usual_metrics_path)
    return UsualMetrics(request, series == ServedSeries::kBoth && request.path == options_.metrics_path);
  if (usual.is_monitored != nullptr && request.path == usual.target_path) {
    if (usual.is_monitored(QueryParameter(request.query, "target"))) return UsualMetrics(request, false);
    return TextResponse(400, "this path is disabled, or the exporter was not started with that server\n");
  }
  // A job that got only our own series from this port would stay green, and see nothing.
  if (series == ServedSeries::kUsual && request.path == options_.metrics_path) return TextResponse(404, "not found\n");
  HttpRequest ours = request;
  for (const auto& [alias, path] : usual.aliases)
    if (request.path == alias) ours.path = path;
  return Route(ours);
}

HttpResponse Running::AskReload(const HttpRequest& request) {
  if (!options_.lifecycle) return TextResponse(403, "start with --web.enable-lifecycle to allow this\n");
  if (request.method != "POST") return OnlyBy("POST");
  if (draining_) return TextResponse(503, "draining\n");
  int mine = reload_.With([](Reload& r) { return ++r.asked; });
  Wake();
  std::string error = reload_.Await(
      Clock::now() + kReloadAtMost, [&](Reload& r) { return r.done >= mine; },
      [&](Reload& r) { return r.done >= mine ? r.error : std::string("the reload timed out"); });
  if (error.empty()) return TextResponse(200, "reloaded\n");
  return TextResponse(500, "the old configuration remains in use:\n" + error + "\n");
}

std::vector<Unmatched> Running::KnownMismatches() const {
  std::vector<Unmatched> all = scraper_.UnmatchedSites();
  for (Unmatched& conflict : peers_.Conflicts()) all.push_back(std::move(conflict));
  return all;
}

void Running::ShowOwnSeries(Samples& out) {
  ShowSelf(out);
  // The reports repeat all forecasts, so a scrape renders them only if they are needed.
  const auto reports = DeclaredMachines().empty() ? std::vector<Report>() : scraper_.Reports(Now::Read());
  ShowMatching(MatchMachines(reports, peers_.Known(), KnownMismatches()), out);
}

ExporterState Running::OwnState(const std::vector<Report>& reports, const Now& now) {
  const Configured configured = configured_.With([](Configured& c) { return c; });
  ExporterState state{exporter_.name, LongVersion(), options_.metrics_path, scraper_.States(),
                      configured.since_unix_seconds, {}};
  for (auto error : SplitWords(configured.errors, "\n")) state.troubles.emplace_back("Configuration", error);
  if (!configured.errors.empty())
    state.troubles.emplace_back("Configuration", "The new configuration was rejected " + AgoText(configured.rejected_unix_seconds, now) +
                                                     ". The old one remains in use.");
  if (writer_.locked_out())
    state.troubles.emplace_back("State", LockedOutText());
  else if (!options_.state_directory.empty() && writer_.failing())
    state.troubles.emplace_back("State", "Outages cannot be saved in " + options_.state_directory +
                                             ": they will be lost at a restart.");
  for (auto& overflow : scraper_.Overflows()) state.troubles.emplace_back("Metrics", overflow);
  if (InternalErrorCount() > 0)
    state.troubles.emplace_back("Bug", "The exporter had internal errors, so some results were unknown. See its log.");
  state.has_peers = !peers_.Known().empty();
  state.unmatched = MatchMachines(reports, peers_.Known(), KnownMismatches()).unmatched;
  return state;
}

HttpResponse Running::StatusPage(const HttpRequest& request) {
  const Now now = Now::Read();
  const std::vector<Report> reports = WithFirstSteps(scraper_.Reports(now));
  const ExporterState state = OwnState(reports, now);
  const bool paused = request.query == "pause";
  if (request.path == "/service") return HtmlResponse(ServicePage(reports, peers_.Known(), state, paused, now));
  const std::vector<Report> shown = WithOutcomesOfMap(reports, peers_.Known(), state, now);
  if (request.query == "explain") return HtmlResponse(ChecklistPage(shown, state, now));
  return HtmlResponse(ReportPage(shown, state, paused, now));
}

HttpResponse Running::Route(const HttpRequest& request) {
  const std::string& path = request.path;
  if (path == "/-/reload") return AskReload(request);
  if (request.method != "GET") return OnlyBy("GET, HEAD");
  if (path == options_.metrics_path)
    return draining_ ? TextResponse(503, "draining\n") : Metrics(request);
  if (path == "/-/healthy" || path == "/health/live") return TextResponse(200, "healthy\n");
  std::string phase(Phase());
  if (path == "/-/ready" || path == "/health/ready")
    return phase == "ok" ? TextResponse(200, "ready\n") : TextResponse(503, phase + "\n");
  if (path == "/discovery") return DiscoveryResponse(probes_, request, phase == "starting");
  if (path == "/probe")
    return draining_ ? TextResponse(503, "draining\n") : ProbeResponse(probes_, request, phase == "starting", ScrapeDeadline(request));
  if (path == "/health")
    return {phase == "ok" ? 200 : 503, "application/json",
            JsonValue(JsonObject{{"status", phase}, {"version", Version()}, {"revision", Revision()}}).text() + "\n"};
  if (path.starts_with(kRunbooks)) return RunbookResponse(path.substr(kRunbooks.size()), request.accept);
  if (path == kRunbooks.substr(0, kRunbooks.size() - 1)) return TextResponse(308, "", "Location: runbooks/\r\n");
  if (path == "/report") {
    const Now now = Now::Read();
    std::vector<Report> reports = WithFirstSteps(scraper_.Reports(now));
    if (request.query == "brief") DropPreconditions(reports);
    return {200, "application/json", ReportJson(reports, OwnState(reports, now), now, peers_.Known())};
  }
  if (path == "/service/")
    return TextResponse(308, "", request.query == "pause" ? "Location: ../service?pause\r\n" : "Location: ../service\r\n");
  if (path == "/" || path == "/service") {
    // page.js updates a page less often if it is expensive.
    const double before = ThreadCpuMilliseconds();
    HttpResponse response = StatusPage(request);
    response.headers += absl::StrFormat("Server-Timing: cpu;dur=%.1f\r\n", ThreadCpuMilliseconds() - before);
    return response;
  }
  return TextResponse(404, "not found\n");
}

HttpResponse Running::Answer(const HttpRequest& request, ServedSeries series) {
  HttpResponse response = series == ServedSeries::kOwn ? Route(request) : RouteOnUsualPort(request, series);
  response.headers += "X-Content-Type-Options: nosniff\r\n";
  bool known = request.path == options_.metrics_path ||
               std::count(std::begin(kPaths), std::end(kPaths), request.path) > 0;
  CountHttpRequest(known ? request.path : "other", response.code);
  return response;
}

void Running::Serve(const HttpServers& listening) {
  NotifyServiceManager("READY=1");
  sigset_t signals;
  sigemptyset(&signals);
  for (int s : {SIGTERM, SIGINT, SIGHUP}) sigaddset(&signals, s);
  Descriptor arrived(signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC));
  while (true) {
    pollfd fds[] = {{arrived.fd(), POLLIN, 0}, {wake_.fd(), POLLIN, 0}};
    poll(fds, 2, WatchesFiles() ? static_cast<int>(kWatchedFilesInterval.count()) : -1);
    eventfd_t ignored;
    eventfd_read(wake_.fd(), &ignored);
    bool reload = WatchedFilesChanged();
    signalfd_siginfo info;
    while (read(arrived.fd(), &info, sizeof info) == sizeof info) {
      if (info.ssi_signo != SIGHUP) return Drain(listening);
      reload = true;
    }
    int asked = reload_.With([](Reload& r) { return r.asked; });
    if (reload || asked > reload_.With([](Reload& r) { return r.done; })) Reloaded(asked, Load());
    if (refresh_.exchange(false)) Contain("updating the targets", [&] { Refresh(); }).IgnoreError();
  }
}

void Running::Reloaded(int asked, const std::string& error) {
  reload_.Change([&](Reload& r) {
    r.done = asked;
    r.error = error;
  });
}

void Running::Drain(const HttpServers& listening) {
  Log(Level::kInfo, "stopping");
  NotifyServiceManager("STOPPING=1");
  draining_ = true;
  Reloaded(std::numeric_limits<int>::max(), "the program is stopping");
  const Deadline requests_end = Deadline::In(kDrainAtMost);
  for (auto& server : listening) server->Drain(requests_end);
  const Deadline polls_end = Deadline::In(kLeaveAtMost);
  if (!scraper_.Leave(polls_end.AtMost(kLeaveAtOnce))) {
    Log(Level::kInfo, "waiting for the polls that are still running; another signal stops at once");
    EndAtNextSignal();
    scraper_.Leave(polls_end);
  }
  writer_.Flush(Deadline::In(kFlushAtMost));
}
