#pragma once
#include "common/app/usual_exporter.h"

// The settings of oliver006/redis_exporter, and what they mean for this exporter.
UsualExporter RedisExporter();
