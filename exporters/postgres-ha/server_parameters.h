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

// Whether the text has only characters that the name of a parameter can have.
bool IsParameterName(std::string_view text);
