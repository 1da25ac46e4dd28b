#pragma once
#include "common/app/usual_exporter.h"

// The settings of postgres_exporter, versions 0.8 to 0.20, and the configuration that they stand for.
UsualExporter PostgresExporter();

// Returns a configuration with these top-level entries, and those that the variables of advised keys give.
std::string WithAdvisedKeys(std::vector<std::string> entries);
