#pragma once
#include <functional>

// The threads in which all HTTP servers of the process run their handlers. One is permanent, so that requests are
// served even if no further thread can be started. The others exist only while requests overlap. Thread-safe.

// With the threads that poll one server, this stays below a limit of 64 processes.
inline constexpr int kMaxHandlerThreads = 32;

// Starts the permanent thread, unless it is running. Throws std::system_error if it cannot.
void StartHandlerThread();

// Runs `job` as soon as a thread is free. It must not throw.
void RunInHandlerThread(std::function<void()> job);
