#pragma once
#include <vector>

#include "common/verdict/report.h"
#include "exporters/backup-status/verdict/snapshot.h"

// Returns for each place, S3 server and site whether a valid backup would remain without it.
std::vector<Forecast> ForecastsOf(const BackupSnapshot& backup, const Now& now);
