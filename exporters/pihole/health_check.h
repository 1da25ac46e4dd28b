#pragma once
#include <string>
#include <vector>

#include "common/app/app.h"

// Whether the first argument after the program's name is -healthcheck, as eko/pihole-exporter takes it.
bool AsksForHealthCheck(const std::vector<std::string>& arguments);

// Requests /liveness from the drop-in that the same variables and flags have started. Returns the exit status: 0 if it
// responds with 200, and otherwise 1.
int CheckHealth(const Exporter& exporter, const std::vector<std::string>& arguments);
