#pragma once
#include <string>
#include <vector>

#include "common/forecast/differences.h"
#include "common/forecast/without.h"
#include "exporters/redis-sentinel/verdict/diagnosis/snapshot.h"

constexpr double kElectionSeconds = 2;  // Election, promotion and announcement took 1.2 to 1.7 s in tests.

// Predicts the impact of losing each node, Sentinel, machine and site now.
std::vector<Forecast> ForecastsOf(const SetSnapshot& set);

// CausesOf(), and what is known to spoil the next failover.
std::vector<Found> CausesWithObstacles(const SetSnapshot& set);

// The longest down-after, if no failover can meet the objective with it. RedisDownAfterTooLong compares the same.
std::optional<double> ExcessiveDownAfterSeconds(const SetSnapshot& set);

// Compares the master with every connected replica that the Sentinels may promote.
std::vector<ServerComparison> ComparisonsOf(const SetSnapshot& set);

// Why it is unknown whether the replicas with renamed commands can be promoted.
std::string RenamedCommandsText(const QuorumState& quorum);

// The machines on which none of the nodes and Sentinels of this master responds.
std::vector<std::string> FailedMachinesOf(const SetSnapshot& set);

// The name of a Sentinel in a forecast.
inline std::string SentinelPart(const std::string& sentinel) { return "Sentinel " + sentinel; }
