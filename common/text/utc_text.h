#pragma once
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

// Times as text. They are Unix seconds, and the formats are those of absl::FormatTime, which extends strftime.

std::string UtcText(double unix_seconds, const char* format);

// Reads all of `text` in the first format that fits. A time without an offset is in UTC.
std::optional<double> ParseTime(std::string_view text, std::initializer_list<const char*> formats);

// Reads a time with its offset, such as 2026-11-22T17:27:13.738491+05:30 or 2026-11-22 17:27:13Z.
std::optional<double> ParseIsoTime(std::string_view text);
