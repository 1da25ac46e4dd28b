#pragma once
#include <string>
#include <vector>

#include "common/deadline.h"
#include "common/verdict/restore_range.h"

// The section "What can be restored": for each backup, a strip from its oldest time until now, and its rows. It is
// empty without ranges.
std::string RestoreRangesHtml(const std::vector<RestoreRange>& ranges, const Now& now);
