#pragma once
#include <string>
#include <string_view>

// The output of a job or a tool may hold passwords or rows, so the suite never repeats it. This function looks for the
// phrases of common errors in it, and returns a text such as ` (it says "Permission denied")`, or "". The result is
// made only of constants.
std::string KnownErrorIn(std::string_view output);
