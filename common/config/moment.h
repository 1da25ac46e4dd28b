#pragma once
#include <string_view>

#include "common/config/config.h"

// Reads a time such as 2026-03-01T12:00:00Z as Unix seconds, or 0 if the key is absent or empty. It may have another
// offset, and a space for the T, because programs that rewrite YAML write it so. A future time is a warning.
double ReadMoment(Fields& fields, std::string_view key);
