#pragma once
#include "exporters/postgres-ha/eyes/connection.h"
#include "exporters/postgres-ha/server_parameters.h"

// The server cancels a custom query this long before the deadline, so that its error arrives in time.
constexpr Duration kTimeForCancellation = std::chrono::milliseconds(200);

// Runs a user's query in a read-only transaction, which has the role's own settings and then `parameters`. They cannot
// lengthen its timeouts, nor change the date style or the encoding, in which the result is read. A pooler's session
// loses them with the transaction. Any other must serve only queries with the same parameters, and then end.
absl::StatusOr<Rows> RunCustomQuery(Connection& connection, const std::string& text, const ServerParameters& parameters,
                                    const Deadline& deadline);
