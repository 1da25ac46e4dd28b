#pragma once
#include <functional>
#include <memory>

#include "common/deadline.h"

// A recurring task that runs in a shared thread pool. The pool has one thread for each running task, and one or two
// that sleep until the next task is due, so a task that blocks delays no other. Each thread runs the task that it slept
// for. That avoids handing work over, and reuses the thread that ran last. If the process may not have enough
// threads, the tasks run late, in the order in which they were due.
class PoolWork {
 public:
  // Calls `turn` now, and again at the time that it returned, until that is kOver. The calls never overlap.
  // Throws std::system_error when the pool has no thread at all.
  explicit PoolWork(std::function<Instant()> turn);
  static constexpr Instant kOver = Instant::min();
  // Waits until a call has returned kOver.
  ~PoolWork();
  PoolWork(const PoolWork&) = delete;
  PoolWork& operator=(const PoolWork&) = delete;
  // Makes the next call due now, or right after the current one.
  void Hurry();

  struct Task;

 private:
  const std::shared_ptr<Task> task_;
};
