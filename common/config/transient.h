#pragma once
#include <string>
#include <vector>

#include "common/config/config.h"

// Reads the key `transient`. Commas separate the patterns as well, so that a variable can hold several.
std::vector<std::string> ReadTransient(Fields& fields);

// The line of --check-config, such as "  declared data: shop; transient: jobs, preview*".
std::string DataSummary(const std::vector<std::string>& declared, const std::vector<std::string>& transient);
