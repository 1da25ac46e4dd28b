#pragma once
#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "common/app/app.h"
#include "common/app/listen_addresses.h"
#include "common/app/peers.h"
#include "common/pages/report_page.h"
#include "common/guarded.h"
#include "common/http/server.h"
#include "common/scrape/probe_set.h"
#include "common/system/descriptor.h"
#include "common/system/state_files.h"

// Inside of Main(): the program while it runs. One thread, the main one, owns the groups and
// changes the set of targets; everybody else asks it to.
class Running {
 public:
  // How long a shutdown waits for the polls that are still running.
  static constexpr Duration kLeaveAtMost = std::chrono::seconds(20);

  using HttpServers = std::vector<std::unique_ptr<HttpServer>>;

  struct Options {
    std::string config_file, state_directory, metrics_path;
    bool lifecycle = false;
    UsualConfiguration drop_in = {};  // Empty unless the exporter is one.
    std::string usual_metrics_path = {};
  };
  Running(const Exporter& exporter, Options options);

  // Reads the configuration and puts it in force. Returns "", or what is wrong, one error a line:
  // then nothing has changed, and it was logged.
  std::string Load();
  // Answers HTTP; called by many threads.
  HttpResponse Answer(const HttpRequest& request, ServedSeries series);
  // Runs until SIGTERM or SIGINT, which the main thread has blocked. `listening` serve Answer.
  void Serve(const HttpServers& listening);

 private:
  struct Reload {
    int asked = 0, done = 0;
    std::string error;
  };
  void ClaimState();
  std::string LockedOutText() const;
  std::string ReadAndApply();  // Load() without its handling of exceptions
  void Wire(Group& group);
  void NoteConfigured(const std::string& errors);
  void Refresh();
  std::vector<Unmatched> KnownMismatches() const;  // what MatchMachines() does not find itself
  void ShowOwnSeries(Samples& out);
  ExporterState OwnState(const std::vector<Report>& reports, const Now& now);
  void Reloaded(int asked, const std::string& error);  // answers the requests up to `asked`
  void Drain(const HttpServers& listening);
  std::string StatePath(const std::string& group) const;
  void Wake() const;
  std::string_view Phase();  // starting, ok, draining
  std::string OwnSeries(const Deadline& deadline, Format format);
  HttpResponse Metrics(const HttpRequest& request);
  HttpResponse UsualMetrics(const HttpRequest& request, bool with_own_series);
  HttpResponse RouteOnUsualPort(const HttpRequest& request, ServedSeries series);
  HttpResponse AskReload(const HttpRequest& request);
  HttpResponse Route(const HttpRequest& request);
  HttpResponse StatusPage(const HttpRequest& request);

  const Exporter& exporter_;
  const Options options_;
  std::vector<Group> groups_;  // the main thread's
  std::size_t targets_ = 0;    // and how many it has made of them
  std::vector<std::string> omissions_;  // of the configuration in force; the main thread's
  Scraper scraper_;
  ProbeSet probes_;
  Peers peers_;
  StateWriter writer_;
  Descriptor wake_;                // eventfd
  std::atomic<bool> refresh_ = false, draining_ = false, was_ready_ = false;
  Guarded<Reload> reload_;
  // The configuration: when the one in use was read, and why a newer one was not taken.
  struct Configured {
    double since_unix_seconds = 0, rejected_unix_seconds = 0;
    std::string errors;  // one a line
  };
  Guarded<Configured> configured_;
};
