#pragma once
#include <dirent.h>
#include <fcntl.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// A process and its descendants, as /proc shows them.
class ProcessFamily {
 public:
  struct Activity {
    bool is_waiting = false;                    // Each thread sleeps until an event or a timeout.
    std::chrono::nanoseconds processor_time{};  // Since the observation before.
  };

  explicit ProcessFamily(pid_t root) : root_(root), processor_times_{{root, {}}} {}

  // False if /proc is missing, or belongs to another namespace.
  static bool CanObserve() {
    char self[32] = {};
    return readlink("/proc/self", self, sizeof self - 1) > 0 && std::atoi(self) == getpid();
  }

  bool HasRoot() const {
    const std::optional<Stat> stat = ReadStat(Folder(root_));
    return stat && stat->state != 'Z';
  }

  Activity Observe() {
    Activity activity{.is_waiting = AllWait(), .processor_time = TakeProcessorTime()};
    // Only a member that has run can have a new child.
    may_have_grown_ |= activity.processor_time.count() > 0;
    if (activity.is_waiting && std::exchange(may_have_grown_, false) && AdoptChildren()) activity.is_waiting = false;
    return activity;
  }

 private:
  struct Stat {
    char state = 0;
    pid_t parent = 0;
  };

  static std::string Folder(pid_t pid) { return "/proc/" + std::to_string(pid); }

  static std::optional<Stat> ReadStat(const std::string& folder) {
    const int fd = open((folder + "/stat").c_str(), O_RDONLY);
    if (fd < 0) return std::nullopt;
    char text[128] = {};
    const bool is_read = read(fd, text, sizeof text - 1) > 0;
    close(fd);
    const std::size_t name_end = std::string_view(text).rfind(')');
    Stat stat;
    if (!is_read || name_end == std::string_view::npos) return std::nullopt;
    if (std::sscanf(text + name_end, ") %c %d", &stat.state, &stat.parent) != 2) return std::nullopt;
    return stat;
  }

  // The processes or threads in a folder of /proc, in ascending order.
  static std::vector<pid_t> IdsIn(const std::string& folder) {
    std::vector<pid_t> ids;
    DIR* const directory = opendir(folder.c_str());
    if (directory == nullptr) return ids;
    while (const dirent* const entry = readdir(directory)) {
      if (const pid_t id = std::atoi(entry->d_name)) ids.push_back(id);
    }
    closedir(directory);
    std::ranges::sort(ids);
    return ids;
  }

  // A stopped root is held up from outside, as by a debugger. A stopped descendant is a server that the test has
  // frozen.
  bool AllWait() const {
    for (const auto& [pid, time] : processor_times_) {
      const std::string_view busy_states = pid == root_ ? "RDTt" : "RD";
      const std::string tasks = Folder(pid) + "/task/";
      for (const pid_t thread : IdsIn(tasks)) {
        const std::optional<Stat> stat = ReadStat(tasks + std::to_string(thread));
        if (!stat || busy_states.find(stat->state) != std::string_view::npos) return false;
      }
    }
    return true;
  }

  static std::optional<std::chrono::nanoseconds> ProcessorTime(pid_t pid) {
    clockid_t clock{};
    timespec time{};
    if (clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &time) != 0) return std::nullopt;
    return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
  }

  // Also forgets the members that have ended.
  std::chrono::nanoseconds TakeProcessorTime() {
    std::chrono::nanoseconds sum{};
    for (auto member = processor_times_.begin(); member != processor_times_.end();) {
      const auto time = ProcessorTime(member->first);
      if (!time || *time < member->second) {
        member = processor_times_.erase(member);
        continue;
      }
      sum += *time - std::exchange(member->second, *time);
      ++member;
    }
    return sum;
  }

  // Returns whether there are new members.
  bool AdoptChildren() {
    const std::size_t members = processor_times_.size();
    std::vector<pid_t> all = IdsIn("/proc");
    for (const pid_t pid : all) {
      if (pid == getpid() || std::ranges::binary_search(examined_, pid)) continue;
      const std::optional<Stat> stat = ReadStat(Folder(pid));
      if (stat && processor_times_.contains(stat->parent)) processor_times_.try_emplace(pid);
    }
    examined_ = std::move(all);
    return processor_times_.size() > members;
  }

  pid_t root_;
  std::map<pid_t, std::chrono::nanoseconds> processor_times_;  // Of each member.
  std::vector<pid_t> examined_;
  bool may_have_grown_ = true;
};
