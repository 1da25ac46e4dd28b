#pragma once
#include "common/app/usual_exporter.h"

// The settings of postgres_exporter, versions 0.8 to 0.20, and the configuration that they stand for.
UsualExporter PostgresExporter();

// The key `objectives` as its variables give it, in YAML.
std::string GivenObjectives();
