#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace sentinelctl::restore {

// Both print one line. They replace control characters, because messages quote file names and the contents of backups.
void PrintProgress(std::string_view message);
void PrintFailure(const absl::Status& failure);

// Attaches another program's error to a failure. PrintFailure() passes it on to the error output, where it would go
// without the drill. It is no part of the message, and so stays out of the report.
absl::Status WithErrorOutput(absl::Status failure, const std::string& program, const std::string& line);

// Returns the text between the first `before` and the next `after`.
std::optional<std::string> TextBetween(std::string_view text, std::string_view before, std::string_view after);

}  // namespace sentinelctl::restore
