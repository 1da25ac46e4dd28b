#pragma once
#include <string_view>

// The text of page.js.
extern const std::string_view kPageScript;
