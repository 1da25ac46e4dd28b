// The clock of the unit tests. It runs while the test waits, and stands still while the test or one of its child
// processes is ready to run but does not get a processor. A deadline therefore passes only because a peer is silent,
// never because the machine is busy, and the difference of two readings says how long the code has waited.
//
// Linking this file is enough: it replaces clock_gettime(CLOCK_BOOTTIME), which is what `Clock` reads. All other clocks
// stay real. A separate process moves the time, so that the test has no additional thread or descriptor.
#include <dlfcn.h>
#include <poll.h>
#include <sys/shm.h>
#include <sys/wait.h>

#include <atomic>
#include <cstdlib>
#include <string>
#include <utility>

#include "tests/support/clock/process_family.h"

namespace {

using namespace std::chrono_literals;
using std::chrono::nanoseconds;

// A child process that links this file finds the clock of its parent through this variable.
constexpr char kSegmentVariable[] = "TEST_CLOCK_SEGMENT";
constexpr std::chrono::milliseconds kTick = 2ms;
// Computing takes a part of its processor time. Without that, a loop that spins until a deadline would never end.
constexpr int kProcessorSpeedup = 4;

struct SharedTime {
  std::atomic<nanoseconds::rep> now_nanoseconds;
  std::atomic<bool> is_simulated;
};
SharedTime* shared = nullptr;

int ReadRealClock(clockid_t id, timespec* time) {
  static const auto next = reinterpret_cast<decltype(&clock_gettime)>(dlsym(RTLD_NEXT, "clock_gettime"));
  return next(id, time);
}

nanoseconds RealNow() {
  timespec time{};
  ReadRealClock(CLOCK_BOOTTIME, &time);
  return std::chrono::seconds(time.tv_sec) + nanoseconds(time.tv_nsec);
}

// No step is longer than the real time that it covers. So the simulated clock is never ahead, and a change to the real
// clock never goes backwards.
void MoveTimeUntilTheEndOf(pid_t test) {
  ProcessFamily family(test);
  bool was_waiting = false;
  for (nanoseconds before = RealNow(); family.HasRoot();) {
    poll(nullptr, 0, static_cast<int>(kTick.count()));  // Deadline::Sleep would wait for this loop.
    const nanoseconds now = RealNow();
    const nanoseconds passed = now - std::exchange(before, now);
    const ProcessFamily::Activity activity = family.Observe();
    nanoseconds step = activity.processor_time / kProcessorSpeedup;
    if (was_waiting && activity.is_waiting) {
      // If something ran in between, an unknown part of the time went to waiting for a processor.
      step = activity.processor_time == 0ns ? passed : 2 * kTick;
    }
    shared->now_nanoseconds += std::min(step, passed).count();
    was_waiting = activity.is_waiting;
  }
  shared->is_simulated = false;
}

SharedTime* Attach(int segment) {
  void* const address = shmat(segment, nullptr, 0);
  return address == reinterpret_cast<void*>(-1) ? nullptr : static_cast<SharedTime*>(address);
}

// Without shared memory or /proc, the tests run on the real clock.
[[gnu::constructor(101)]] void Start() {
  if (const char* const inherited = std::getenv(kSegmentVariable)) {
    shared = Attach(std::atoi(inherited));
    return;
  }
  const pid_t test = getpid();
  if (!ProcessFamily::CanObserve()) return;
  const int segment = shmget(IPC_PRIVATE, sizeof(SharedTime), 0600);
  shared = Attach(segment);
  if (shared == nullptr) return;
  shmctl(segment, IPC_RMID, nullptr);  // Linux keeps it while it is attached.
  setenv(kSegmentVariable, std::to_string(segment).c_str(), 1);

  // The second fork keeps the process out of the children that a test may wait for.
  const pid_t child = fork();
  if (child == 0) {
    const pid_t mover = fork();
    if (mover != 0) _exit(mover > 0 ? 0 : 1);
    for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) close(fd);
    MoveTimeUntilTheEndOf(test);
    _exit(0);
  }
  int status = 1;
  if (child > 0) waitpid(child, &status, 0);
  shared->now_nanoseconds = RealNow().count();
  shared->is_simulated = status == 0;
}

}  // namespace

extern "C" int clock_gettime(clockid_t id, timespec* time) noexcept {
  if (id != CLOCK_BOOTTIME || shared == nullptr || !shared->is_simulated) return ReadRealClock(id, time);
  // Each reading is later than the one before, as on the real clock.
  const std::lldiv_t now = std::lldiv(++shared->now_nanoseconds, 1'000'000'000);
  *time = {.tv_sec = now.quot, .tv_nsec = now.rem};
  return 0;
}
