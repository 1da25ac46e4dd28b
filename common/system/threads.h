#pragma once
#include <chrono>
#include <functional>
#include <string_view>
#include <thread>

// Starts a thread like std::thread, and throws std::system_error likewise, but first logs the failure with its usual
// cause. `purpose` is a constant, such as "polling". Thread-safe.
std::thread NewThread(std::string_view purpose, std::function<void()> work);

// The CPU time that the calling thread has used.
std::chrono::nanoseconds ThreadCpuTime();
