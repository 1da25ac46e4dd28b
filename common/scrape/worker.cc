#include "common/scrape/worker.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <system_error>
#include <utility>

#include "common/log.h"
#include "common/system/internal_error.h"
#include "common/system/threads.h"

using namespace std::chrono_literals;

namespace {

const Metric kSuccess("sentinel_exporter_collector_success", Type::kGauge,
                      "Whether the target responded without an error at this scrape.", "collector",
                      "target");
const Metric kDuration("sentinel_exporter_collector_duration_seconds", Type::kGauge,
                       "How long the last collection from the target took, or the last poll if "
                       "nothing is collected from it.",
                       "collector", "target");
const Metric kFailures("sentinel_exporter_collector_failures_total", Type::kCounter,
                       "Polls and collections that failed, by reason.", "collector", "target",
                       "reason");
const Metric kDoubted("sentinel_exporter_collector_doubted", Type::kGauge,
                      "Whether scrapes do not wait for this target, because it did not respond last time. It is "
                      "still polled.",
                      "collector", "target");
const Metric kLastSuccess("sentinel_exporter_collector_last_success_timestamp_seconds",
                          Type::kGauge, "When a poll or collection last succeeded.", "collector",
                          "target");
const Metric kDropped("sentinel_exporter_collector_samples_dropped_total", Type::kCounter,
                      "Samples dropped because the target had too many.", "collector", "target");

constexpr std::string_view kReasons[] = {"timeout", "unreachable", "denied", "protocol",
                                         "internal"};
// A collection may hold back the looks of its own eye, so it may not take long.
constexpr Duration kCollectAtMost = 2s;
constexpr Duration kLeaveAtMost = 1s, kWakeAtMost = 200ms;
constexpr Duration kRetryAfterBug = 1s;
constexpr double kLogEverySeconds = 10;
constexpr std::size_t kMostCauses = 8;

bool Silent(const absl::Status& s) { return absl::IsDeadlineExceeded(s) || absl::IsUnavailable(s); }

}  // namespace

void ExportDroppedSamples(std::string_view collector, std::string_view target, double total, Samples& out) {
  out.Add(kDropped, {collector, target}, total);
}

std::string_view Reason(const absl::Status& status) {
  switch (status.code()) {
    case absl::StatusCode::kDeadlineExceeded: return "timeout";
    case absl::StatusCode::kUnavailable: return "unreachable";
    case absl::StatusCode::kUnauthenticated:
    case absl::StatusCode::kPermissionDenied: return "denied";
    case absl::StatusCode::kInternal:
    case absl::StatusCode::kResourceExhausted: return "internal";
    default: return "protocol";
  }
}

bool Health::Blind() const { return Silent(look); }
bool Health::Doubted() const { return Silent(look) || Silent(collection); }

bool Health::IsNews(bool is_look, double unix_seconds) {
  if (look.ok() && collection.ok()) return !std::exchange(logged, {}).empty();
  // A collection fails with the looks.
  const absl::Status& status = is_look ? look : collection;
  if (status.ok() || (!is_look && !look.ok())) return false;
  std::string cause(status.message());
  std::erase_if(cause, [](unsigned char c) { return std::isdigit(c); });  // how long, how many
  if (logged.count(cause) > 0 || logged.size() >= kMostCauses) return false;
  if (std::abs(unix_seconds - last_logged) < kLogEverySeconds) return false;
  last_logged = unix_seconds;
  logged.insert(std::move(cause));
  return true;
}

Worker::Worker(Target t, std::string g, std::shared_ptr<Worker> predecessor)
    : target{t.name, t.kind, t.what, t.labels, t.collects, t.shares_threads, t.look_deadline, nullptr, t.made_from,
             t.host},
      group(std::move(g)),
      collector_(std::move(t.collector)),
      predecessor_(std::move(predecessor)),
      wake_(t.shares_threads ? -1 : eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {
  health_.With([](Health& h) {
    for (auto reason : kReasons) h.failures[reason] = 0;
  });
  try {
    if (target.shares_threads) share_ = std::make_unique<PoolWork>([this] { return TakeTurn(); });
    else thread_ = NewThread("polling", [this] { Run(); });
  } catch (const std::system_error&) {
    inbox_.With([](Inbox& i) { i.stopped = Clock::now(); });
    ended_.With([](bool& ended) { ended = true; });
    Note(absl::ResourceExhaustedError("cannot start a thread for it"), true, 0, 0);
  }
}

Worker::~Worker() {
  Stop();
  if (thread_.joinable()) thread_.join();
}

void Worker::Wake() {
  if (share_) share_->Hurry();
  else eventfd_write(wake_.fd(), 1);
}

void Worker::Stop() {
  inbox_.With([](Inbox& i) {
    if (!i.stopped) i.stopped = Clock::now();
  });
  Wake();
}

bool Worker::ended() {
  return ended_.With([](bool& ended) { return ended; });
}

Instant Worker::Inbox::EndsBy() const {
  if (!stopped) return Instant::max();
  return std::max(busy_until.value_or(*stopped), *stopped) + kLeaveAtMost + kWakeAtMost;
}

bool Worker::AwaitEnd(const Deadline& deadline) {
  auto is_true = [](bool& ended) { return ended; };
  // A call may have begun just before it was stopped, and the last one comes after that.
  for (Instant until, before = Instant::min();; before = until) {
    until = inbox_.With([&](Inbox& i) { return std::min(deadline.at(), i.EndsBy()); });
    if (until == before) return ended();
    if (ended_.Await(until, is_true, is_true)) return true;
  }
}

void Worker::Poke() {
  inbox_.With([](Inbox& i) { i.poked = true; });
  Wake();
}

void Worker::Offer(const std::shared_ptr<Round>& round, std::size_t index) {
  if (!target.collects) return round->Expect(index, Round::Wait::kNot);
  bool doubted = health_.With([](Health& h) { return h.Doubted(); });
  auto [busy, overdue] = inbox_.With([](Inbox& i) {
    return std::pair(i.busy_until.has_value(), i.Overdue());
  });
  auto wait = overdue || (doubted && busy) ? Round::Wait::kNot
              : doubted                    ? Round::Wait::kBriefly
                                           : Round::Wait::kFully;
  round->Expect(index, wait);
  bool refused = inbox_.With([&](Inbox& i) {
    std::erase_if(i.errands, [](Errand& e) { return !e.round->awaited(); });
    if (!i.stopped) i.errands.push_back({round, index});
    return i.stopped.has_value();
  });
  if (refused) round->Put(index, {});
  Wake();
}

// Two at once would have two connections, and two seats where a server counts those.
void Worker::AwaitPredecessor() {
  if (predecessor_) predecessor_->AwaitEnd(Deadline::In(predecessor_->target.look_deadline + kLeaveAtMost));
  predecessor_ = nullptr;
}

void Worker::Run() {
  AwaitPredecessor();
  while (Sleep()) Work();
  Leave();
}

Instant Worker::TakeTurn() {
  AwaitPredecessor();
  const bool stopped = inbox_.With([](Inbox& i) { return i.stopped.has_value(); });
  if (stopped) return Leave(), PoolWork::kOver;
  Work();
  return next_.at;
}

void Worker::Work() {
  auto errands = inbox_.With([](Inbox& i) { return std::exchange(i.errands, {}); });
  if (!errands.empty()) {
    // One that failed may have closed the descriptor that we would wait for.
    if (!CollectOnce(errands) && next_.fd >= 0) next_.at = Clock::now();
  }
  if (DueForLook()) next_ = LookOnce();
  inbox_.With([](Inbox& i) {
    if (!i.stopped) i.busy_until.reset();
  });
}

void Worker::Leave() {
  auto rest = inbox_.With([](Inbox& i) { return std::exchange(i.errands, {}); });
  for (auto& errand : rest) errand.round->Put(errand.index, {});
  const Deadline deadline = Deadline::In(kLeaveAtMost);
  inbox_.With([&](Inbox& i) { i.busy_until = deadline.at(); });
  Contain("leaving a target", [&] { collector_->Leave(deadline); }).IgnoreError();
  collector_.reset();
  ended_.Change([](bool& ended) { ended = true; });
}

bool Worker::Sleep() {
  const long most = wake_.open() ? 3'600'000 : 100;  // without descriptors nobody can wake us
  while (true) {
    auto [stop, work] = inbox_.With(
        [](Inbox& i) { return std::pair(i.stopped, !i.errands.empty() || i.poked); });
    if (stop) return false;
    auto left = std::chrono::ceil<std::chrono::milliseconds>(next_.at - Clock::now()).count();
    if (work || fd_ready_ || left <= 0) return true;
    pollfd fds[] = {{wake_.fd(), POLLIN, 0}, {next_.fd, next_.events, 0}};
    poll(fds, 2, static_cast<int>(std::min<long>(left, most)));
    eventfd_t ignored;
    if (fds[0].revents) eventfd_read(wake_.fd(), &ignored);
    fd_ready_ = fds[1].revents != 0;
  }
}

bool Worker::DueForLook() {
  bool poked = inbox_.With([](Inbox& i) { return std::exchange(i.poked, false); });
  bool fd_ready = std::exchange(fd_ready_, false);
  return poked || fd_ready || Clock::now() >= next_.at;
}

Next Worker::LookOnce() {
  Instant begin = Clock::now();
  Deadline deadline(begin + target.look_deadline);
  inbox_.With([&](Inbox& i) { i.busy_until = deadline.at(); });
  Next next;
  if (auto bug = Contain("polling", [&] { next = collector_->Look(deadline); }); !bug.ok())
    next = {bug, Clock::now() + kRetryAfterBug};
  if (next.tried && !absl::IsUnimplemented(next.status)) Note(next.status, true, Seconds(Clock::now() - begin), 0);
  health_.With([&](Health& h) {
    h.settled = true;
    h.tried = next.tried;
    h.next_try = std::max(next.at, next.asks_again);
  });
  return next;
}

bool Worker::CollectOnce(const std::vector<Errand>& errands) {
  Deadline latest = errands.front().round->deadline;
  for (auto& errand : errands)
    latest = Deadline(std::max(latest.at(), errand.round->deadline.at()));
  if (latest.Over()) {
    for (auto& errand : errands) errand.round->Put(errand.index, {});
    return true;
  }
  // While looks get no answer a collection gets none either: it must not hold up the next look.
  bool blind = health_.With([](Health& h) { return h.Blind(); });
  Deadline deadline = latest.AtMost(blind ? Round::kBrief : kCollectAtMost);
  inbox_.With([&](Inbox& i) { i.busy_until = deadline.at(); });
  auto samples = std::make_shared<Samples>(target.labels);
  Instant begin = Clock::now();
  absl::Status status;
  if (auto bug = Contain("collecting", [&] { status = collector_->Collect(deadline, *samples); }); !bug.ok()) status = bug;
  double seconds = Seconds(Clock::now() - begin);
  Note(status, false, seconds, samples->dropped());
  for (auto& errand : errands)
    errand.round->Put(errand.index, {.samples = samples, .ok = status.ok(), .seconds = seconds});
  return status.ok();
}

void Worker::Note(const absl::Status& status, bool is_look, double seconds, int dropped) {
  double unix_seconds = Now::Read().unix_seconds;
  bool news = health_.With([&](Health& h) {
    if (is_look && status.ok() && h.Blind()) h.collection = {};  // it was hardly tried meanwhile
    (is_look ? h.look : h.collection) = status;
    h.settled = h.known = true;
    h.dropped += dropped;
    if (is_look) h.look_seconds = seconds;
    // What is collected may be of a look that was not tried again.
    if (status.ok() && (is_look || h.tried)) h.last_success_unix_seconds = unix_seconds;
    if (!status.ok()) ++h.failures[Reason(status)];
    return h.IsNews(is_look, unix_seconds);
  });
  if (!news) return;
  std::vector<std::pair<std::string_view, std::string>> fields = {{"collector", target.kind},
                                                                  {"target", target.name}};
  if (status.ok()) return Log(Level::kInfo, "target has recovered", fields);
  fields.push_back({"error", std::string(status.message())});
  Log(Level::kWarn, is_look ? "poll failed" : "collection failed", fields);
}

bool Worker::Overdue() {
  return inbox_.With([](Inbox& i) { return i.Overdue(); });
}

void Worker::Report(Samples& self, const Round::Slot& slot) {
  bool overdue = Overdue();
  bool look_only = !target.collects;
  health_.With([&](Health& h) {
    bool ok = look_only ? h.look.ok() && !overdue : slot.ok;
    double seconds = look_only ? h.look_seconds : slot.seconds;
    if (h.known || overdue || !look_only) self.Add(kSuccess, {target.kind, target.name}, ok);
    if (seconds > 0) self.Add(kDuration, {target.kind, target.name}, seconds);
    self.Add(kDoubted, {target.kind, target.name}, h.Doubted() || overdue);
    if (h.last_success_unix_seconds > 0)
      self.Add(kLastSuccess, {target.kind, target.name}, h.last_success_unix_seconds);
    ExportDroppedSamples(target.kind, target.name, h.dropped, self);
    for (auto& [reason, n] : h.failures) self.Add(kFailures, {target.kind, target.name, reason}, n);
  });
}

TargetState Worker::state() {
  bool overdue = Overdue() && !ended();
  std::string what = target.what.empty() ? target.kind : target.what;
  std::replace(what.begin(), what.end(), '_', ' ');
  const Now now = Now::Read();
  return health_.With([&](Health& h) {
    const absl::Status& bad = h.look.ok() ? h.collection : h.look;
    return TargetState{target.kind,
                       target.name,
                       h.known || overdue,
                       bad.ok() && !overdue,
                       h.Doubted() || overdue,
                       overdue ? "the poll is stuck" : std::string(bad.message()),
                       h.last_success_unix_seconds,
                       h.next_try == Instant::max() ? 0 : now.Unix(h.next_try),
                       h.tried,
                       what,
                       absl::IsDeadlineExceeded(h.look)};
  });
}

bool Worker::denied() {
  return health_.With([](Health& h) { return Reason(h.look.ok() ? h.collection : h.look) == "denied"; });
}

bool Worker::ready() {
  return Overdue() || health_.With([](Health& h) { return h.settled; });
}
