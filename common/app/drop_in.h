#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/app/app.h"

// An exporter is a drop-in when the variables or flags of the usual exporter name its server. It then also listens on
// that exporter's port, so that the user's scrape job continues. These functions read and set the environment, so call
// them before any thread starts.

struct SplitArguments {
  std::vector<std::string> own;            // The command line without the flags of the usual exporter.
  std::vector<std::string> usual_flags;    // Those flags, without their values.
  std::vector<std::string> flag_warnings;  // One for each that is ignored.
};

// Takes the usual exporter's flags out of a command line, and sets the variables of those that are obeyed. Fails if one
// lacks its value, or has a secret.
absl::StatusOr<SplitArguments> TakeUsualFlags(const Exporter& exporter, const std::vector<std::string>& arguments);

// Our own configuration file and variables take precedence.
bool IsDropIn(const Exporter& exporter, const std::string& config_file);

// Returns a sentence for each variable that is set, but has no effect.
std::vector<std::string> IgnoredVariables(const Exporter& exporter, const std::string& config_file);

// Returns the value of the usual exporter's variable for that use, or "".
std::string UsualValue(const UsualExporter& usual, UsualSetting::Use use);

// Which series the path of the metrics has.
enum class Series { kOwn, kUsual, kBoth };

struct Listener {
  std::string addresses;  // Separated by commas.
  Series series = Series::kOwn;
  bool is_required = true;  // The exporter starts without the others, as long as it can listen somewhere.
  bool operator==(const Listener&) const = default;
};

// Returns where a drop-in listens. `given` is the value of --web.listen-address, if the flag is there.
std::vector<Listener> DropInListeners(const Exporter& exporter, const std::optional<std::string>& given);
