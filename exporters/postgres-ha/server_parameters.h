#pragma once
#include <map>
#include <string>
#include <string_view>

// The parameters of the server that a client sets for its session, such as search_path. The names are in lower case. A
// value may be a secret.
using ServerParameters = std::map<std::string, std::string>;

struct ServerOptions {
  ServerParameters parameters = {};
  bool has_other_words = false;  // Such as the switch -e.
};

// Reads the value of `options` or PGOPTIONS: words such as `-c NAME=VALUE` and `--NAME=VALUE`, in which a backslash
// escapes a blank. The last value of a name counts.
ServerOptions ParseServerOptions(std::string_view text);

// Removes PGOPTIONS, PGTZ and the like from the environment, and keeps their values. libpq would send them with the
// login of every poll, also to a pooler. Call it before any thread starts.
void TakeParameterVariables();
// Returns what those variables set. A connection string's `options` take the place of PGOPTIONS.
ServerOptions OptionsOfVariables(const std::string& options = "");

// Whether the text has only characters that the name of a parameter can have.
bool IsParameterName(std::string_view text);
