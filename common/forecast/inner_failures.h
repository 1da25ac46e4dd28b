#pragma once
#include <string>
#include <vector>

#include "common/verdict/report.h"

// A smaller failure can be the worse one: a DNS provider notices a lost site, but not the lost machine behind its
// proxy. Returns the sentences that say so if a machine or part within `whole` has a worse outcome, downtime or loss,
// or "".
std::string WhyMilder(const Forecast& whole, const std::vector<const Forecast*>& all);
