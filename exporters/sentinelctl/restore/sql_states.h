#pragma once
#include <string>
#include <string_view>

namespace sentinelctl::restore {

// Returns a text such as "SQLSTATE 23505 (a key is duplicated)". An empty state stands for a lost connection.
std::string SqlStateInWords(std::string_view state);

}  // namespace sentinelctl::restore
