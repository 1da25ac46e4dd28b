#pragma once
#include <memory>
#include <optional>
#include <vector>

#include "common/guarded.h"
#include "common/scrape/scrape.h"

// Resolves the host names of the declared machines in the background, to find two machines at one address. The results
// place no server.

inline constexpr char kMachineNamesKind[] = "machine_names";

using ConflictBoard = Guarded<std::vector<Unmatched>>;

// Returns the group that keeps the conflicts of the declared machines on `board`, or nothing if they have no names to
// resolve.
std::optional<Group> MachineNamesGroup(const std::shared_ptr<ConflictBoard>& board);

// Logs each conflict that is not among the `known` ones.
void LogNewConflicts(const std::vector<Unmatched>& conflicts, const std::vector<Unmatched>& known);
