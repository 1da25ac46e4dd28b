#pragma once
#include "common/metric.h"
#include "exporters/site-probe/config.h"
#include "exporters/site-probe/verdict/resolved_names.h"

// Adds the fingerprints of the public name, the resolvers and the configured checks.
void ExportTargets(const SitesOptions& options, const ResolvedNames& names, Samples& out);
