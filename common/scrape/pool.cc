#include "common/scrape/pool.h"

#include <algorithm>
#include <set>
#include <system_error>
#include <thread>
#include <utility>

#include "common/guarded.h"
#include "common/system/threads.h"

using namespace std::chrono_literals;

struct PoolWork::Task {
  explicit Task(std::function<Instant()> t) : turn(std::move(t)) {}
  const std::function<Instant()> turn;
  Instant at = Clock::now();
  bool running = false;
  bool hurried = false;
  bool over = false;
};

namespace {

bool StartThread();

using Task = std::shared_ptr<PoolWork::Task>;

// Surplus threads end only after this time, because starting and ending one costs more than letting it sleep.
constexpr Duration kIdleThreadLifetime = 10s;
// Tasks that hang would take every thread that the process may have. At that limit, the pool gives a quarter of its
// threads back, so that names are still resolved and scrapes served. It tries to grow again after this time.
constexpr Duration kLimitHolds = 1min;

struct Pool {
  std::set<std::pair<Instant, Task>> due;  // The tasks for which no thread sleeps.
  int idle = 0;                            // The number of threads that run no task.
  int changes = 0;                         // Incremented to make sleeping threads choose again.
  Instant needed_all{};                    // When the last idle thread got a task.
  int threads = 0;
  int most_threads = 0;  // It applies until `limited_until`.
  Instant limited_until = Instant::min();

  bool HasRoomFor(int count, Instant now) const { return now >= limited_until || count <= most_threads; }
};

// The pool is never destroyed, because its threads may outlive main().
Guarded<Pool>& ThePool() {
  static auto* pool = new Guarded<Pool>();
  return *pool;
}

// What an idle thread waits for.
struct Sleep {
  bool needed = false;  // If false, the thread ends.
  Task task = nullptr;  // Null if every task is running or has a thread.
  Instant until{};
  int changes = 0;
};

Sleep Choose(Pool& pool) {
  const Instant now = Clock::now();
  const bool has_spare_threads = pool.idle > 2;
  const bool is_surplus = has_spare_threads && now - pool.needed_all > kIdleThreadLifetime;
  if (is_surplus || !pool.HasRoomFor(pool.threads, now)) {
    --pool.idle;
    --pool.threads;
    return Sleep();
  }
  if (pool.due.empty()) return {true, nullptr, now + (has_spare_threads ? kIdleThreadLifetime : 1h), pool.changes};
  Task first = pool.due.extract(pool.due.begin()).value().second;
  const Instant until = std::min<Instant>(first->at, now + 1h);  // A distant time would overflow the wait.
  return {true, std::move(first), until, pool.changes};
}

// Sleeps until a task is due, and returns it. Returns null if this thread is no longer needed.
Task Await(bool& was_last) {
  while (true) {
    const Sleep sleep = ThePool().With(Choose);
    if (!sleep.needed) break;
    const bool due = ThePool().Await(
        sleep.until, [&](Pool& pool) { return pool.changes != sleep.changes; },
        [&](Pool& pool) {
          if (!sleep.task) return false;
          const Instant now = Clock::now();
          const Instant at = sleep.task->at;
          if (at > now) {  // Another task may be due earlier now.
            pool.due.emplace(at, sleep.task);
            return false;
          }
          sleep.task->running = true;
          was_last = --pool.idle == 0;
          if (was_last) pool.needed_all = now;
          return true;
        });
    if (due) return sleep.task;
  }
  ThePool().Change([](Pool& pool) { ++pool.changes; });  // Another thread must wait for the next task.
  return nullptr;
}

void Serve() {
  bool was_last = false;
  while (const Task task = Await(was_last)) {
    if (was_last) StartThread();
    const Instant next = task->turn();
    const auto put_back = [&](Pool& pool) {
      ++pool.idle;
      task->running = false;
      task->over = next == PoolWork::kOver;
      task->at = std::exchange(task->hurried, false) ? Clock::now() : next;
      if (!task->over) pool.due.emplace(task->at, task);
      return task->over;
    };
    // The destructor may be waiting for this.
    if (ThePool().With(put_back)) ThePool().Change([](Pool&) {});
  }
}

// Starts another idle thread, and returns whether it could. If not, the existing threads run the tasks late.
bool StartThread() {
  const bool has_room = ThePool().With([](Pool& pool) {
    if (!pool.HasRoomFor(pool.threads + 1, Clock::now())) return false;
    ++pool.idle;
    ++pool.threads;
    return true;
  });
  if (!has_room) return false;
  try {
    NewThread("polling", Serve).detach();
    return true;
  } catch (const std::system_error&) {
    ThePool().With([](Pool& pool) {
      --pool.idle;
      --pool.threads;
      pool.most_threads = std::max(1, pool.threads - pool.threads / 4);
      pool.limited_until = Clock::now() + kLimitHolds;
    });
    return false;
  }
}

}  // namespace

PoolWork::PoolWork(std::function<Instant()> turn) : task_(std::make_shared<Task>(std::move(turn))) {
  const bool all_busy = ThePool().Change([&](Pool& pool) {
    pool.due.emplace(task_->at, task_);
    ++pool.changes;
    return pool.idle == 0;
  });
  if (!all_busy || StartThread()) return;
  const bool will_run = ThePool().With([&](Pool& pool) {
    return pool.threads > 0 || pool.due.erase({task_->at, task_}) == 0;
  });
  if (!will_run) throw std::system_error(EAGAIN, std::system_category());
}

PoolWork::~PoolWork() {
  while (!ThePool().Await(
      Clock::now() + 1h, [&](Pool&) { return task_->over; }, [&](Pool&) { return task_->over; })) {
  }
}

void PoolWork::Hurry() {
  ThePool().Change([&](Pool& pool) {
    if (task_->over) return;
    const bool waits = pool.due.erase({task_->at, task_}) > 0;
    task_->hurried = task_->running;
    task_->at = Clock::now();
    if (waits) pool.due.emplace(task_->at, task_);
    ++pool.changes;
  });
}
