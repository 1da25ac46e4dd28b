#pragma once
#include "common/app/usual_exporter.h"

// The settings of eko/pihole-exporter, and what they mean for this exporter.
UsualExporter EkoExporter();
