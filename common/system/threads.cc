#include "common/system/threads.h"

#include <ctime>
#include <string>
#include <system_error>
#include <utility>

#include "common/guarded.h"
#include "common/log.h"

std::thread NewThread(std::string_view purpose, std::function<void()> work) {
  constexpr double kLogEverySeconds = 60;
  // It is never destroyed, because threads may outlive main().
  static auto* last_logged = new Guarded<double>();
  try {
    return std::thread(std::move(work));
  } catch (const std::system_error& error) {
    if (last_logged->With([](double& last) { return OncePer(kLogEverySeconds, last); }))
      Log(Level::kError, "cannot start a thread: raise the limit on processes (pids_limit, TasksMax or ulimit -u)",
          {{"for", std::string(purpose)}, {"error", error.what()}});
    throw;
  }
}

std::chrono::nanoseconds ThreadCpuTime() {
  timespec used{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
}
