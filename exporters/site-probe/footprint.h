#pragma once
#include <optional>
#include <string>

#include "exporters/site-probe/config.h"

// Says what the process needs while all checks hang. Returns nothing for a configuration that needs little.
std::optional<std::string> FootprintInWords(const SitesOptions& options);
