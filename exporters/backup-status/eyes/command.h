#pragma once
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/deadline.h"

// Runs a program from PATH and returns its standard output, up to `max_bytes`. At the deadline it is killed with all
// its children. Errors name the program, but never repeat its output. They are NotFound (no such program),
// DeadlineExceeded, Unknown (it failed) and DataLoss (it wrote too much).
absl::StatusOr<std::string> RunProgram(const std::vector<std::string>& command, std::size_t max_bytes,
                                       const Deadline& deadline);

// Passes the standard output to `output` as it arrives.
absl::Status StreamProgram(const std::vector<std::string>& command, const std::function<void(std::string_view)>& output,
                           const Deadline& deadline);
