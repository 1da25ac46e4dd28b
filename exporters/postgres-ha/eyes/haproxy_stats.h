#pragma once
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "exporters/postgres-ha/evidence.h"

// The servers in HAProxy's statistics, as `show stat` on its socket and ;csv behind the URL of its
// statistics page give them (management guide, "CSV format"). Columns are found by their names, so
// that new ones do not matter; a field that is empty or no number is absent. Of two servers of one
// name in one proxy the first counts. DataLoss when it is not such an
// answer, or breaks off in the middle of a line; the size of `csv` is the caller's to bound.
absl::StatusOr<std::vector<HaproxyServer>> ParseHaproxyStats(std::string_view csv);
