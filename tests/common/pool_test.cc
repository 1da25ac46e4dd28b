#include "common/scrape/pool.h"

#include <gtest/gtest.h>
#include <pthread.h>

#include <atomic>
#include <filesystem>
#include <memory>
#include <thread>
#include <vector>

#include "tests/common/isolated.h"
#include "tests/common/scraping.h"

using namespace std::chrono_literals;

namespace pool_test {

std::ptrdiff_t Threads() {
  return std::distance(std::filesystem::directory_iterator("/proc/self/task"), std::filesystem::directory_iterator());
}

TEST(PoolWork, RunsWhenItIsDue) {
  std::vector<Instant> calls;
  Gate enough;
  const auto work = std::make_unique<PoolWork>([&] {
    calls.push_back(Clock::now());
    if (calls.size() < 5) return calls.back() + 30ms;
    enough.Open();
    return PoolWork::kOver;
  });
  ASSERT_TRUE(enough.Wait());
  for (std::size_t i = 1; i < calls.size(); ++i) EXPECT_GE(calls[i] - calls[i - 1], 30ms);
}

// Each task waits for the last one, so all must run at the same time.
TEST(PoolWork, ABlockedTaskDelaysNoOther) {
  constexpr int kAtOnce = 40;
  std::atomic<int> running = 0;
  Gate all;
  std::vector<std::unique_ptr<PoolWork>> works;
  for (int i = 0; i < kAtOnce; ++i) {
    works.push_back(std::make_unique<PoolWork>([&] {
      if (++running == kAtOnce) all.Open();
      EXPECT_TRUE(all.Wait());
      return PoolWork::kOver;
    }));
  }
  works.clear();
  EXPECT_EQ(running, kAtOnce);
}

// No thread can start with a stack of this size.
void ForbidNewThreads() {
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, SIZE_MAX / 2);
  CHECK_THAT(pthread_setattr_default_np(&attributes) == 0);
}

void RunMoreBlockingTasksThanThreads() {
  constexpr int kThreads = 20, kTasks = 100;
  std::atomic<int> begun = 0;
  Gate released;
  std::vector<std::unique_ptr<PoolWork>> works;
  const auto add = [&] {
    works.push_back(std::make_unique<PoolWork>([&] {
      ++begun;
      released.Wait();
      return PoolWork::kOver;
    }));
  };
  std::thread([] {}).join();  // A sanitizer starts a thread of its own with the first one.
  const auto outside_the_pool = Threads();
  while (works.size() < kThreads) add();
  CHECK_THAT(Eventually([&] { return begun == kThreads; }));
  ForbidNewThreads();
  while (works.size() < kTasks) add();
  // The pool meets the limit only once its spare threads have taken a task, too.
  CHECK_THAT(Eventually([&] { return begun >= static_cast<int>(Threads() - outside_the_pool); }));
  const auto at_the_limit = Threads();
  released.Open();
  works.clear();
  CHECK_THAT(begun == kTasks);
  CHECK_THAT(Eventually([&] { return Threads() <= at_the_limit - kThreads / 4; }));
  _exit(0);
}

TEST(PoolWork, AtTheLimitOfThreadsRunsEveryTaskAndLeavesSomeThreadsToOthers) {
  testing::FLAGS_gtest_death_test_style = "threadsafe";
  EXPECT_EXIT(RunMoreBlockingTasksThanThreads(), testing::ExitedWithCode(0), "cannot start a thread");
}

TEST(PoolWork, HundredsOfIdleTasksNeedFewThreads) {
  std::atomic<int> begun = 0, over = 0;
  std::atomic<bool> end = false;
  std::vector<std::unique_ptr<PoolWork>> works;
  const auto before = Threads();
  for (int i = 0; i < 300; ++i)
    works.push_back(std::make_unique<PoolWork>([&] {
      const bool ends = end;
      ++(ends ? over : begun);
      return ends ? PoolWork::kOver : Clock::now() + 1h;
    }));
  ASSERT_TRUE(Eventually([&] { return begun == 300; }));
  EXPECT_LT(Threads() - before, 100);
  end = true;
  for (auto& work : works) work->Hurry();
  works.clear();
  EXPECT_EQ(over, 300);
}

// The running call may have begun before there was new work.
TEST(PoolWork, ATaskHurriedWhileRunningRunsAgain) {
  Gate working, hurried, again;
  int calls = 0;
  PoolWork work([&] {
    if (++calls == 2) {
      again.Open();
      return PoolWork::kOver;
    }
    working.Open();
    EXPECT_TRUE(hurried.Wait());
    return Clock::now() + 1h;
  });
  ASSERT_TRUE(working.Wait());
  work.Hurry();
  hurried.Open();
  EXPECT_TRUE(again.Wait());
}

// The earliest task runs first, even if the threads were already sleeping for later ones.
TEST(PoolWork, AHurriedTaskRunsBeforeLaterOnes) {
  Gate first, second;
  std::atomic<int> calls = 0;
  PoolWork later([&] { return calls++ == 0 ? Clock::now() + 1h : PoolWork::kOver; });
  PoolWork sooner([&] {
    first.Open();
    return PoolWork::kOver;
  });
  EXPECT_TRUE(first.Wait());
  ASSERT_TRUE(Eventually([&] { return calls == 1; }));
  later.Hurry();
  EXPECT_TRUE(Eventually([&] { return calls == 2; }));
}

}  // namespace pool_test
