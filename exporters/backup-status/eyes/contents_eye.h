#pragma once
#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "common/deadline.h"
#include "common/scrape/scrape.h"
#include "exporters/backup-status/config.h"
#include "exporters/backup-status/evidence.h"
#include "exporters/backup-status/eyes/read_whole.h"

// A thread with the lowest CPU and I/O priority that runs one job at a time. A job must not take a lock that other
// threads need, because they would have to wait for it.
class QuietThread {
 public:
  // The job should return when `stop` becomes true.
  using Job = std::function<void(const std::atomic<bool>& stop)>;
  QuietThread();
  ~QuietThread();                        // Sets `stop`, but does not wait for a job, which may hang.
  void Start(Job job);                   // The previous job must have finished.
  bool Await(const Deadline& deadline);  // Returns whether the job has finished.
  void Stop();

 private:
  struct State;
  std::shared_ptr<State> state_;
};

// Reads the files of all backups, one at a time and in turn, in a thread of the lowest priority, and posts the
// findings.
//
// A read from a hanging mount never returns and cannot be cancelled. When a read stops making progress, its thread is
// set aside and another one serves the other backups. The affected backup gets no second thread, and its files are
// reported as unreadable until the read returns. The same holds for a download that waits for S3 to recover.
class ContentsEye : public Collector {
 public:
  static constexpr Duration kLookAtMost = std::chrono::seconds(10);

  struct Task {
    BackupFile file;
    BackupOptions options;
  };
  // One backup: where its next file comes from, and where the findings go.
  struct Client {
    std::function<std::optional<Task>()> next;
    std::shared_ptr<EyeBoard<BackupEvidence>> board;
  };
  struct Timeouts {
    Duration set_aside;  // Without progress, until the other backups are served.
    Duration report;     // Without progress, until the file is reported as unreadable.
  };
  static constexpr Timeouts kTimeouts = {std::chrono::seconds(10), std::chrono::seconds(45)};

  ContentsEye(std::vector<Client> clients, double max_rate, Timeouts timeouts = kTimeouts,
              std::function<std::unique_ptr<Source>(const SourceOptions&, const FileNames&)> open = OpenSource);
  Next Look(const Deadline& deadline) override;
  void Leave(const Deadline& deadline) override;

 private:
  // Shared with the reading thread, which may outlive the eye.
  struct Result {
    std::atomic<Instant> progress{Clock::now()};
    std::optional<Finding> finding;  // Valid once the thread is idle again.
  };
  struct Read {
    std::size_t client;
    BackupFile file;
    SourceOptions source;
    Instant begin;
    std::shared_ptr<Result> result;
    Duration idle() const { return Clock::now() - result->progress.load(); }
  };
  struct StalledRead {
    Read read;
    std::unique_ptr<QuietThread> thread;
  };
  bool StartNext();
  void Start(const Task& task);
  void PostResult(const Read& read);

  const std::vector<Client> clients_;
  const double max_rate_;
  const Timeouts timeouts_;
  const std::function<std::unique_ptr<Source>(const SourceOptions&, const FileNames&)> open_;
  std::size_t turn_ = 0;  // The client that was served last.
  std::optional<Read> current_;
  std::unique_ptr<QuietThread> thread_ = std::make_unique<QuietThread>();
  std::vector<StalledRead> stalled_;
};
