#pragma once
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

// Returns the files and folders below `folder` for which a process has a descriptor, including deleted ones.
inline std::vector<std::string> OpenFilesBelow(const std::string& folder, pid_t pid = getpid()) {
  std::vector<std::string> paths;
  for (const auto& descriptor : std::filesystem::directory_iterator("/proc/" + std::to_string(pid) + "/fd")) {
    std::error_code closed_meanwhile;
    const std::string path = std::filesystem::read_symlink(descriptor, closed_meanwhile);
    if (path.starts_with(folder)) paths.push_back(path);
  }
  std::sort(paths.begin(), paths.end());
  return paths;
}
