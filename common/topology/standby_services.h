#pragma once
#include <vector>

#include "common/topology/forecast_snapshot.h"

// Sets `harms_no_user` where a failure stops a standby site's own service. All its servers must be at that site, and
// site-probe must forecast no impact for the loss of the site. Nothing shows which service an application uses, so
// the configured names must also say that the active site has a working counterpart:
//
//   redis STANDBY/NAME   redis ACTIVE/NAME
//   backup NAME-copy     backup NAME
void MarkStandbyServices(std::vector<ReportedForecast>& forecasts);
