#pragma once
#include <vector>

#include "absl/status/statusor.h"
#include "common/config/config.h"
#include "common/scrape/scrape.h"
#include "exporters/postgres-ha/verdict/verdict.h"

// Creates the board of a data set, and connects its verdict to page/.
std::shared_ptr<DataSetBoard> MakeBoard(DataSetOptions options);

// The configuration as groups to watch: one for each data set, with eyes on every member as far as
// they are known, and on the routes, proxies, stores and anchors that are configured. A data set
// that is running already keeps its board.
absl::StatusOr<std::vector<Group>> LoadGroups(Fields& config, const std::vector<Group>& running);

// The targets of /probe: the configured members, and those that were discovered.
std::vector<ProbeTarget> ProbesOf(const std::shared_ptr<DataSetBoard>& board);

// What --check-config=connect suggests.
std::vector<CoverageGap> CoverageGapsOf(const DataSet& data_set);
std::vector<CoverageGap> DataGapsOf(DataSetBoard& board);  // It logs in at the leader.
std::vector<Unmatched> SitesWithoutMember(const DataSet& data_set);
