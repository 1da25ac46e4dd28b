#pragma once
#include <string>

#include "common/verdict/report.h"

namespace sentinelctl {

// What to do before the failure of `forecast` is safe, or "". An exporter gives a remedy only for what it does not
// know, so that of a failed precondition follows from its name.
std::string RemedyOf(const Forecast& forecast);

}  // namespace sentinelctl
