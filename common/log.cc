#include "common/log.h"

#include <math.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>

#include "absl/strings/str_format.h"

#include "common/deadline.h"
#include "common/text/json_writer.h"
#include "common/text/redact.h"
#include "common/text/utc_text.h"
#include "common/utf8.h"

namespace {

constexpr std::size_t kMaxValueBytes = 1000;

std::atomic<Level> g_level{Level::kInfo};
std::atomic<LogFormat> g_format{LogFormat::kLogfmt};

const char* LevelName(Level level) {
  static constexpr const char* kNames[] = {"debug", "info", "warn", "error"};
  return kNames[static_cast<int>(level)];
}

std::string TimeText(double unix_seconds) {
  long long ms = llround(unix_seconds * 1000);
  return UtcText(static_cast<double>(ms / 1000), "%FT%T") + absl::StrFormat(".%03dZ", ms % 1000);
}

// Whether a reader of logfmt would misread the value without quotes.
bool NeedsQuotes(std::string_view value) {
  auto special = [](unsigned char c) { return c <= ' ' || c >= 0x7f || c == '"' || c == '='; };
  return value.empty() || std::ranges::any_of(value, special);
}

void AddLogfmt(std::string& line, std::string_view key, std::string_view value) {
  if (!line.empty()) line += ' ';
  for (char c : key) line += NeedsQuotes(std::string_view(&c, 1)) ? '_' : c;
  line += '=';
  line += NeedsQuotes(value) ? JsonQuote(value) : std::string(value);
}

}  // namespace

void ConfigureLog(Level level, LogFormat format) {
  g_level = level;
  g_format = format;
}

std::string LogLine(LogFormat format, double unix_seconds, Level level, std::string_view message,
                    const std::vector<std::pair<std::string_view, std::string>>& fields) {
  std::string line;
  JsonObject json;
  auto add = [&](std::string_view key, std::string_view value) {
    if (format == LogFormat::kJson) json.emplace_back(key, value);
    else AddLogfmt(line, key, value);
  };
  add("time", TimeText(unix_seconds));
  add("level", LevelName(level));
  add("msg", Abbreviate(Redacted(message), kMaxValueBytes));
  for (const auto& [key, value] : fields) add(key, Abbreviate(Redacted(value), kMaxValueBytes));
  return (format == LogFormat::kJson ? JsonValue(json).text() : line) + "\n";
}

bool Logs(Level level) { return level >= g_level; }

void Log(Level level, std::string_view message,
         const std::vector<std::pair<std::string_view, std::string>>& fields) {
  if (!Logs(level)) return;
  std::string line = LogLine(g_format, Now::Read().unix_seconds, level, message, fields);
  // A log that cannot be written has nowhere to say so.
  [[maybe_unused]] ssize_t written = write(STDERR_FILENO, line.data(), line.size());
}

bool OncePer(double seconds, double& last) {
  double now = Seconds(Clock::now().time_since_epoch());
  if (last != 0 && now - last < seconds) return false;
  last = now;
  return true;
}
