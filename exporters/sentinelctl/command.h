#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "common/app/flags.h"
#include "exporters/sentinelctl/client.h"
#include "exporters/sentinelctl/environment.h"
#include "exporters/sentinelctl/series.h"

// The commands, and the options, output and exit statuses that they share.

namespace sentinelctl {

// The exit status. kUnknown also stands for any error, so that a script never mistakes one for an answer.
enum class Result { kYes = 0, kNo = 1, kUnknown = 2 };

// A definite no outranks unknown, which outranks yes.
constexpr Result Worse(Result a, Result b) {
  if (a == Result::kNo || b == Result::kNo) return Result::kNo;
  return a == Result::kYes ? b : a;
}

struct CommandLine {
  std::vector<Flag> flags;
  std::vector<std::string> operands = {};
  // From the connection options:
  std::string prometheus = {};
  Labels selector = {};
  LabelNames kept_labels = kDefaultKeptLabels;
  Access access = {};

  bool Has(std::string_view name) const { return !FindFlag(flags, name).given.empty(); }
  const std::string& Get(std::string_view name) const { return Value(flags, name); }
};

// Describes `flags` and the connection options: --prometheus, --select, and those for credentials and TLS.
std::string OptionHelp(std::vector<Flag> flags);

// Parses `flags` and the connection options, and reads the credentials from their files or variables.
absl::StatusOr<CommandLine> ReadCommandLine(const std::vector<std::string_view>& words, std::vector<Flag> flags);

// Returns the URL of option `name` without trailing slashes. It must not contain a password, which `ps` would show.
absl::StatusOr<std::string> ServerUrl(std::string_view name, std::string url);

// Writes a line to standard error.
void Warn(std::string_view message);
// The same, for an error that ends the command.
Result Fail(std::string_view message);
Result Fail(const absl::Status& error);
// Writes `text` to standard output, without the terminal escape codes that a quoted message may contain. Returns
// `result`, or fails if the text could not be written.
Result Print(std::string text, Result result);

Result RunStatus(const CommandLine& command);
Result RunWhatIf(const CommandLine& command);
Result RunIncident(const CommandLine& command);
Result RunMonth(const CommandLine& command);

// The drills have options and exit statuses of their own. The first argument is the name for the usage text.
// Watches a drill of a failover, a restore or DNS, and scores it.
int RunDrill(const std::string& called, const std::vector<std::string_view>& words);
// Restores a backup into a scratch server. The process must have no other threads.
int RunRestoreDrill(const std::string& program, const std::vector<std::string_view>& words);

}  // namespace sentinelctl
