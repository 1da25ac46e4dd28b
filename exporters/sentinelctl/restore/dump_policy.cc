#include "exporters/sentinelctl/restore/dump_policy.h"

#include <algorithm>
#include <initializer_list>
#include <span>

#include "common/text/strings.h"
#include "exporters/sentinelctl/restore/messages.h"

namespace sentinelctl::restore {
namespace {

using WordList = std::initializer_list<std::string_view>;

bool IsOneOf(std::string_view word, WordList list) { return std::find(list.begin(), list.end(), word) != list.end(); }

bool BeginsWith(const ScriptItem& item, WordList prefix) {
  return item.words.size() >= prefix.size() && std::equal(prefix.begin(), prefix.end(), item.words.begin());
}

bool HasWords(const ScriptItem& item, WordList sequence) {
  return std::search(item.words.begin(), item.words.end(), sequence.begin(), sequence.end()) != item.words.end();
}

Treatment TreatmentOfMetaCommand(const ScriptItem& item) {
  const std::string& name = item.words.front();
  if (IsOneOf(name, {"c", "connect"})) return Treatment::kConnect;
  if (IsOneOf(name, {"restrict", "unrestrict", "encoding", "set", "unset", "echo", "qecho", "warn", "pset", "timing"}))
    return Treatment::kIgnore;
  if (name.starts_with('!') || IsOneOf(name, {"o", "out", "w", "write", "cd", "setenv"})) return Treatment::kSkip;
  return Treatment::kRefuse;
}

Treatment TreatmentOfCopy(const ScriptItem& item) {
  // A file or a program is always given as a string.
  const bool names_outside = HasWords(item, {"FROM", "?"}) || HasWords(item, {"TO", "?"}) ||
                             HasWords(item, {"TO", "PROGRAM"}) || HasWords(item, {"FROM", "PROGRAM"});
  if (HasWords(item, {"FROM", "STDIN"}) && !names_outside) return Treatment::kCopyIn;
  return HasWords(item, {"FROM"}) ? Treatment::kRefuse : Treatment::kSkip;
}

// Creating, refreshing or dropping a subscription can create, advance or drop a slot on the real publisher.
bool ConcernsSubscription(const ScriptItem& item) {
  if (item.words.size() > 1 && item.words[1] == "SUBSCRIPTION")
    return IsOneOf(item.words[0], {"CREATE", "ALTER", "DROP"});
  return BeginsWith(item, {"COMMENT", "ON", "SUBSCRIPTION"}) ||
         (BeginsWith(item, {"SECURITY", "LABEL"}) && HasWords(item, {"ON", "SUBSCRIPTION"}));
}

bool IsWrittenByPgDump(const ScriptItem& item) {
  if (BeginsWith(item, {"SELECT"}))
    return HasWords(item, {"PG_CATALOG"}) && AsciiLower(item.text).find("lo_export") == std::string::npos;
  return IsOneOf(item.words[0], {"SET", "RESET", "CREATE", "ALTER", "DROP", "INSERT", "UPDATE", "COMMENT", "GRANT",
                                 "REVOKE", "SECURITY", "BEGIN", "COMMIT", "ANALYZE"});
}

std::optional<std::string> MissingName(const SqlError& error, std::string_view kind) {
  // 22023 is what SET reports for the name of a missing object.
  if (!IsOneOf(error.state, {"42704", "22023"})) return std::nullopt;
  return TextBetween(error.message, std::string(kind) + " \"", "\" does not exist");
}

}  // namespace

Treatment TreatmentOf(const ScriptItem& item, bool files_are_limited) {
  if (item.is_meta_command) return TreatmentOfMetaCommand(item);
  if (item.words.empty()) return item.text == ";" ? Treatment::kIgnore : Treatment::kRefuse;
  if (BeginsWith(item, {"COPY"})) return TreatmentOfCopy(item);
  // A tablespace is created in the scratch folder once a statement needs it.
  if (BeginsWith(item, {"CREATE", "TABLESPACE"})) return Treatment::kIgnore;
  if (BeginsWith(item, {"ALTER", "SYSTEM"}) || ConcernsSubscription(item)) return Treatment::kSkip;
  // The query of a materialized view may call any function.
  if (!files_are_limited && BeginsWith(item, {"REFRESH"})) return Treatment::kSkip;
  return files_are_limited || IsWrittenByPgDump(item) ? Treatment::kExecute : Treatment::kRefuse;
}

bool IsHarmless(const ScriptItem& statement, const SqlError& error, bool tables_were_created) {
  // The states of a missing table, object, function, column, schema and database.
  const bool object_is_missing = IsOneOf(error.state, {"42P01", "42704", "42883", "42703", "3F000", "3D000"});
  const bool removes_object = BeginsWith(statement, {"DROP"}) ||
                              (BeginsWith(statement, {"ALTER"}) && HasWords(statement, {"DROP"})) ||
                              BeginsWith(statement, {"SELECT", "PG_CATALOG", "LO_UNLINK"});
  // pg_dump --clean breaks a circular dependency by replacing a view with a dummy.
  const bool empties_view = !tables_were_created && BeginsWith(statement, {"CREATE", "OR", "REPLACE", "VIEW"});
  if (object_is_missing && (removes_object || empties_view)) return true;

  // The scratch server has a role, databases and the schema "public" of its own, and may be using them.
  if (BeginsWith(statement, {"CREATE", "ROLE"})) return error.state == "42710";
  if (BeginsWith(statement, {"CREATE", "DATABASE"})) return error.state == "42P04";
  if (BeginsWith(statement, {"CREATE", "SCHEMA", "PUBLIC"})) return error.state == "42P06";
  if (BeginsWith(statement, {"DROP", "DATABASE"}) || BeginsWith(statement, {"DROP", "ROLE"}))
    return error.state == "55006";
  // From version 16 on, a role membership names its grantor, which may be the original server's first superuser.
  if (BeginsWith(statement, {"GRANT"}) && HasWords(statement, {"GRANTED", "BY"})) return error.state == "42501";
  // A newer pg_dump sets parameters that this server does not know.
  return BeginsWith(statement, {"SET"}) && error.message.starts_with("unrecognized configuration parameter");
}

bool NeedsRemoteServer(const ScriptItem& statement, const SqlError& error) {
  if (IsOneOf(error.state, {"08001", "HV00N"})) return true;
  if (!BeginsWith(statement, {"REFRESH"})) return false;
  // A materialized view may read a file or a program through file_fdw, or another view that was left unpopulated.
  const bool is_denied_outside = error.state == "42501" && error.message.starts_with("could not ");
  const bool wrapper_failed = error.state.starts_with("HV") || error.state.starts_with("08");
  return is_denied_outside || wrapper_failed || IsOneOf(error.state, {"58P01", "38000", "55000"});
}

std::optional<std::string> MissingRole(const SqlError& error) { return MissingName(error, "role"); }

std::optional<std::string> MissingTablespace(const SqlError& error) {
  if (auto name = MissingName(error, "tablespace")) return name;
  return MissingName(error, "Tablespace");
}

std::optional<std::string> CreatedExtension(const ScriptItem& statement) {
  if (!BeginsWith(statement, {"CREATE", "EXTENSION"})) return std::nullopt;
  const std::size_t position = BeginsWith(statement, {"CREATE", "EXTENSION", "IF", "NOT", "EXISTS"}) ? 5 : 2;
  if (position >= statement.words.size()) return std::nullopt;
  if (statement.words[position] == "?") return TextBetween(statement.text, "\"", "\"");
  return AsciiLower(statement.words[position]);
}

bool ChangesSession(const ScriptItem& statement) {
  return BeginsWith(statement, {"SET"}) || BeginsWith(statement, {"RESET"}) ||
         BeginsWith(statement, {"SELECT", "PG_CATALOG", "SET_CONFIG"});
}

std::string KindOf(const ScriptItem& item) {
  if (item.words.empty()) return "a statement";
  const std::string& first = item.words[0];
  if (item.is_meta_command) {
    if (first.starts_with('!')) return "\\!";
    const bool is_known = IsOneOf(first, {"i", "ir", "include", "include_relative", "copy", "g", "gexec", "gset", "o",
                                          "out", "w", "write", "cd", "setenv", "lo_import", "lo_export"});
    return is_known ? "\\" + first : "a backslash command";
  }
  if (!IsOneOf(first, {"ALTER",  "ANALYZE",  "BEGIN",  "CALL",  "COMMENT",  "COMMIT", "COPY",    "CREATE",
                       "DELETE", "DO",       "DROP",   "GRANT", "INSERT",   "LOAD",   "REFRESH", "RESET",
                       "REVOKE", "SECURITY", "SELECT", "SET",   "TRUNCATE", "UPDATE"}))
    return "a statement";
  if (first == "COPY" && TreatmentOfCopy(item) != Treatment::kCopyIn) return "COPY with a file or a program";
  if (HasWords(item, {"MATERIALIZED", "VIEW"})) return first + " MATERIALIZED VIEW";
  if (!IsOneOf(first, {"CREATE", "ALTER", "DROP"})) return first;
  // One word such as UNIQUE or UNLOGGED may come between.
  for (const std::string& word : std::span(item.words).first(std::min<std::size_t>(item.words.size(), 3)))
    if (IsOneOf(word, {"COLLATION", "DATABASE",    "DOMAIN",     "EXTENSION", "FUNCTION", "INDEX",  "POLICY",
                       "PROCEDURE", "PUBLICATION", "ROLE",       "SCHEMA",    "SEQUENCE", "SERVER", "SUBSCRIPTION",
                       "SYSTEM",    "TABLE",       "TABLESPACE", "TRIGGER",   "TYPE",     "VIEW"}))
      return first + " " + word;
  return first;
}

}  // namespace sentinelctl::restore
