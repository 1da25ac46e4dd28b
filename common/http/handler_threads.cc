#include "common/http/handler_threads.h"

#include <deque>
#include <system_error>
#include <utility>

#include "common/guarded.h"
#include "common/system/threads.h"

namespace {

struct HandlerQueue {
  std::deque<std::function<void()>> jobs;
  int unfinished = 0;  // The jobs that wait or run.
  int threads = 1;
};

// The queue is never destroyed, because its threads may outlive main().
Guarded<HandlerQueue>& TheHandlerQueue() {
  static auto* queue = new Guarded<HandlerQueue>();
  return *queue;
}

void RunHandlerJobs(bool is_permanent) {
  const auto has_job = [](HandlerQueue& queue) { return !queue.jobs.empty(); };
  const auto take = [&](HandlerQueue& queue) -> std::function<void()> {
    if (queue.jobs.empty()) {
      if (!is_permanent) --queue.threads;
      return nullptr;
    }
    auto job = std::move(queue.jobs.front());
    queue.jobs.pop_front();
    return job;
  };
  while (true) {
    const auto job = TheHandlerQueue().Await(Clock::now() + std::chrono::hours(is_permanent ? 1 : 0), has_job, take);
    if (!job && !is_permanent) return;
    if (!job) continue;
    job();
    TheHandlerQueue().With([](HandlerQueue& queue) { --queue.unfinished; });
  }
}

void StartThreadForJobs(bool is_permanent) {
  NewThread("serving requests", [is_permanent] { RunHandlerJobs(is_permanent); }).detach();
}

}  // namespace

void StartHandlerThread() { [[maybe_unused]] static const bool started = (StartThreadForJobs(true), true); }

void RunInHandlerThread(std::function<void()> job) {
  const bool needs_thread = TheHandlerQueue().Change([&](HandlerQueue& queue) {
    queue.jobs.push_back(std::move(job));
    if (++queue.unfinished <= queue.threads || queue.threads == kMaxHandlerThreads) return false;
    ++queue.threads;
    return true;
  });
  if (!needs_thread) return;
  try {
    StartThreadForJobs(false);
  } catch (const std::system_error&) {
    TheHandlerQueue().With([](HandlerQueue& queue) { --queue.threads; });
  }
}
