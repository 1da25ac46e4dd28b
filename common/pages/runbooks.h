#pragma once
#include <string_view>
#include <vector>

// Returns alerts/runbooks/NAME.md as it was at build time, or "" if there is none. The ".md" is optional. The runbooks
// are built in, so that links to them work on every machine, even while all others are down.
std::string_view Runbook(std::string_view name);

std::vector<std::string_view> RunbookNames();  // "PostgresNoLeader", "procedures/site-lost"
