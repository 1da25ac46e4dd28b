#pragma once
#include <string>
#include <vector>

#include "common/app/app.h"
#include "common/app/flags.h"

// An exporter is a drop-in when the variables or flags of the usual exporter name its server. It then also listens on
// that exporter's port, so that the user's scrape job continues. These functions read and set the environment, so call
// them before any thread starts.

struct SplitArguments {
  std::vector<std::string> own;            // The command line without the flags of the usual exporter.
  std::vector<std::string> usual_flags;    // Those flags, without their values.
  std::vector<std::string> flag_warnings;  // One for each that has a secret, or is ignored and not switched off.
};

// Takes the usual exporter's flags out of a command line, and sets the variables of those that are obeyed. Fails if one
// lacks its value.
absl::StatusOr<SplitArguments> TakeUsualFlags(const Exporter& exporter, const std::vector<std::string>& arguments);

// Whether a variable of the usual exporter names a server.
bool NamesUsualServer(const UsualExporter& usual);

// Our own configuration file and variables take precedence. Any flag of the usual exporter suffices, because that
// exporter may have a default address.
bool IsDropIn(const Exporter& exporter, const std::string& config_file, bool has_usual_flags = false);

// Also true if the usual exporter's variable for the server is empty, so that it cannot be a drop-in.
bool IsMeantAsDropIn(const Exporter& exporter, const std::string& config_file);

// Takes --config.file out of `flags` if the exporter is otherwise a drop-in, and the file has no key but the usual
// exporter's. We would refuse such a file.
void IgnoreUsualConfigFile(const Exporter& exporter, std::vector<Flag>& flags, SplitArguments& arguments);

// Returns a sentence for each variable that is set and not switched off, but has no effect.
std::vector<std::string> IgnoredVariables(const Exporter& exporter, const std::string& config_file,
                                          bool has_usual_flags = false);

// Returns the name of the usual exporter's first variable for that use, or "".
std::string_view UsualVariable(const UsualExporter& usual, UsualSetting::Use use);

// Returns the value of that variable, or "".
std::string UsualValue(const UsualExporter& usual, UsualSetting::Use use);
