#pragma once
#include <chrono>
#include <string>
#include <vector>

// Files that another program generates, and whose change reloads the configuration. All functions are thread-safe.

// How often a running exporter calls WatchedFilesChanged().
inline constexpr std::chrono::milliseconds kWatchedFilesInterval = std::chrono::seconds(5);

// Returns the regular files that match a pattern of the shell, sorted.
std::vector<std::string> MatchingFiles(const std::string& pattern);

// Replaces the watched patterns of this process. Call it before reading their files, so that no change is missed.
void WatchFiles(std::vector<std::string> patterns);
bool WatchesFiles();
// Whether a file has appeared, changed or vanished since the last call of this function or of WatchFiles().
bool WatchedFilesChanged();
