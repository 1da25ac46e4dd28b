#include "exporters/backup-status/eyes/contents_eye.h"

#include "common/system/internal_error.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kIdleInterval = 2s;
constexpr Duration kBusyInterval = 1s;

}  // namespace

ContentsEye::ContentsEye(std::vector<Client> clients, double max_rate, Timeouts timeouts,
                         std::function<std::unique_ptr<Source>(const SourceOptions&, const FileNames&)> open)
    : clients_(std::move(clients)), max_rate_(max_rate), timeouts_(timeouts), open_(std::move(open)) {}

void ContentsEye::Start(const Task& task) {
  const FilesOptions& files = task.options.files;
  const std::vector<PlaceOptions>& places = task.options.places;
  auto result = std::make_shared<Result>();
  const bool is_named = files.contents == Contents::kAuto && !files.names.takes_any();
  ReadOptions options{is_named ? Contents::kNamed : files.contents, max_rate_};
  options.on_progress = [result] { result->progress = Clock::now(); };
  if (places.front().source.s3) options.download = RetryPolicy();
  for (std::size_t copy = 1; copy < places.size(); ++copy)
    if (auto& s3 = places[copy].source.s3) options.part_sizes.insert(s3->part_bytes);
  current_ = Read{turn_, task.file, places.front().source, Clock::now(), result};
  thread_->Start([read = *current_, names = files.names, options, open = open_](auto& stop) {
    const absl::Status bug = Contain("reading a backup", [&] {
      read.result->finding = ReadWhole(*open(read.source, names), read.file, options, stop);
    });
    if (!bug.ok()) read.result->finding = Finding{.state = FileState::kUnreadable, .note = std::string(bug.message())};
  });
}

bool ContentsEye::StartNext() {
  for (std::size_t i = 0; i < clients_.size(); ++i) {
    turn_ = (turn_ + 1) % clients_.size();
    const std::optional<Task> task = clients_[turn_].next();
    if (!task) continue;
    // After a reload the backup may have another source, which does not hang.
    const auto stalled = std::find_if(stalled_.begin(), stalled_.end(), [&](const StalledRead& other) {
      return other.read.client == turn_ && other.read.source == task->options.places.front().source;
    });
    if (stalled == stalled_.end()) {
      Start(*task);
      return true;
    }
    if (stalled->read.idle() < timeouts_.report) continue;
    const std::string& name = stalled->read.file.name;
    const std::string note = stalled->read.source.s3
                                 ? "the download of " + name + " is interrupted, and waits to resume"
                                 : "reading " + name + " does not return; a network mount may be hanging";
    const Finding finding{FileState::kUnreadable, 0, {}, note};
    clients_[turn_].board->Post({{"contents", Clock::now(), Clock::now()}, ContentsLook{task->file, finding}});
  }
  return false;
}

void ContentsEye::PostResult(const Read& read) {
  // A file that changed during the read is still being written.
  const Finding finding = read.result->finding.value_or(Finding{FileState::kWriting});
  clients_[read.client].board->Post({{"contents", read.begin, Clock::now()}, ContentsLook{read.file, finding}});
}

Next ContentsEye::Look(const Deadline& deadline) {
  std::erase_if(stalled_, [&](StalledRead& stalled) {
    const bool has_returned = stalled.thread->Await(Deadline::In(0s));
    if (has_returned) PostResult(stalled.read);
    return has_returned;
  });
  const Deadline until = deadline.AtMost(kBusyInterval);
  while (!until.Over() && (current_ || StartNext())) {
    if (thread_->Await(until.AtMost(timeouts_.set_aside - current_->idle()))) {
      PostResult(*current_);
      current_.reset();
    } else if (current_->idle() >= timeouts_.set_aside) {
      stalled_.push_back({*current_, std::exchange(thread_, std::make_unique<QuietThread>())});
      current_.reset();
    }
  }
  absl::Status status;
  for (const StalledRead& stalled : stalled_)
    if (stalled.read.idle() >= timeouts_.report)
      status = absl::DeadlineExceededError("reading " + stalled.read.file.name + " does not return");
  return {status, Clock::now() + (until.Over() ? Duration::zero() : kIdleInterval)};
}

void ContentsEye::Leave(const Deadline& deadline) {
  thread_->Stop();
  thread_->Await(deadline);
}
