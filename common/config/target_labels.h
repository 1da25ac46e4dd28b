#pragma once
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/config/config.h"
#include "common/metric.h"

bool IsTargetLabelName(const std::string& name);

// Reads the map `labels`, which /discovery passes on to Prometheus. It replaces values of the same name. `own` are the
// labels that the exporter sets itself. In a file that was written `for_prometheus`, those that steer scrapes are
// skipped.
void ReadTargetLabels(Fields& parent, const std::vector<std::string_view>& own, TargetLabels& labels,
                      bool for_prometheus = false);
