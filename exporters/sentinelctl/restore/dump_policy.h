#pragma once
// Decides which parts of a dump run in the scratch server, and which errors do not mean that the dump is damaged.
#include <optional>
#include <string>

#include "exporters/sentinelctl/restore/session.h"
#include "exporters/sentinelctl/restore/sql_script.h"

namespace sentinelctl::restore {

enum class Treatment {
  kExecute,
  kCopyIn,   // executes, with the data that follows
  kConnect,  // changes to another database of the scratch server
  kIgnore,   // has no effect on the restored data
  kSkip,     // acts outside the server; the drill leaves it out and says so
  kRefuse,   // may change the restored data, but cannot run safely; the drill fails
};

// Unless the kernel limits the server's file access, only the kinds of statement that pg_dump writes are executed.
Treatment TreatmentOf(const ScriptItem& item, bool files_are_limited);

// Whether the error follows only from restoring into an empty server, as the DROP statements of `pg_dump --clean` do.
bool IsHarmless(const ScriptItem& statement, const SqlError& error, bool tables_were_created);

// Whether the statement failed because it needs another server, as a view on a foreign table does.
bool NeedsRemoteServer(const ScriptItem& statement, const SqlError& error);

// The role or tablespace that the error reports as missing. The dump of a single database contains neither.
std::optional<std::string> MissingRole(const SqlError& error);
std::optional<std::string> MissingTablespace(const SqlError& error);

// The name in CREATE EXTENSION, if the statement is one.
std::optional<std::string> CreatedExtension(const ScriptItem& statement);

// Whether the statement changes a setting of the session.
bool ChangesSession(const ScriptItem& statement);

// Names an item by known keywords only. Arguments may hold passwords, and in a damaged dump an item may be a row.
std::string KindOf(const ScriptItem& item);

}  // namespace sentinelctl::restore
