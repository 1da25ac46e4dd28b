#include "exporters/sentinelctl/restore/sql_states.h"

#include <utility>

namespace sentinelctl::restore {
namespace {

// A code comes before its class.
constexpr std::pair<std::string_view, std::string_view> kSqlStateMeanings[] = {
    {"0A000", "a feature or an extension is not available"},
    {"08", "a connection failed"},
    {"22001", "a value is too long for its column"},
    {"22003", "a number is out of range"},
    {"22007", "a date or time is invalid"},
    {"22008", "a date or time is out of range"},
    {"22021", "a byte sequence is invalid in the encoding"},
    {"22023", "a parameter has an invalid value"},
    {"22P02", "a value is invalid for its type"},
    {"22P04", "a row has too many or too few columns, or is malformed"},
    {"22P05", "a character cannot be converted to the encoding"},
    {"22", "a value is invalid"},
    {"23502", "a required value is NULL"},
    {"23503", "a foreign key refers to a missing row"},
    {"23505", "a key is duplicated"},
    {"23514", "a row violates a check constraint"},
    {"23", "a row violates a constraint"},
    {"3D000", "a database does not exist"},
    {"3F000", "a schema does not exist"},
    {"42501", "a privilege is missing"},
    {"42601", "the syntax is invalid"},
    {"42703", "a column does not exist"},
    {"42704", "a type or another object does not exist"},
    {"42710", "an object exists already"},
    {"42846", "a value has a type that cannot be converted"},
    {"42883", "a function or an operator does not exist"},
    {"42P01", "a table does not exist"},
    {"42P07", "a table exists already"},
    {"42", "the statement is invalid"},
    {"53100", "the disk with TMPDIR is full"},
    {"53200", "memory is short, or max_locks_per_transaction is too low"},
    {"53", "the server lacks resources"},
    {"54", "a limit of PostgreSQL is exceeded"},
    {"55", "an object is not in the required state"},
    {"57", "the statement was cancelled, or the server stopped"},
    {"58P01", "a file is missing, such as that of an extension or a table"},
    {"58", "a file cannot be read or written"},
    {"P0", "a function has raised an error"},
    {"XX001", "data is corrupt"},
    {"XX002", "an index is corrupt"},
    {"XX", "an internal error"},
};

}  // namespace

std::string SqlStateInWords(std::string_view state) {
  if (state.empty()) return "the connection to the scratch server was lost";
  const std::string code = "SQLSTATE " + std::string(state);
  for (const auto& [prefix, meaning] : kSqlStateMeanings)
    if (state.starts_with(prefix)) return code + " (" + std::string(meaning) + ")";
  return code;
}

}  // namespace sentinelctl::restore
