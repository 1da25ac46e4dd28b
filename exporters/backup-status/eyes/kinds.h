#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "exporters/backup-status/config.h"
#include "exporters/backup-status/file_state.h"

// Classifies a file that is not a PostgreSQL dump by its first bytes. It is kWrongFormat if it is no backup at all, or
// not what its name promises. It is kNotCheckable if it may be a good backup that cannot be verified. The note
// describes it.
Finding KindOf(std::string_view name, std::string_view head, Contents wanted);

// The name of a piece from split(1): "orders.sql.gz.ab", "orders.sql.gz.part-ab", "orders.dump_003".
struct Piece {
  std::string whole;   // "orders.sql.gz"
  std::string ending;  // "ab"
};
// Returns nothing for other names. With `any`, the name need not suggest a dump, as in "ordersab".
std::optional<Piece> PieceOf(std::string_view name, bool any = false);
