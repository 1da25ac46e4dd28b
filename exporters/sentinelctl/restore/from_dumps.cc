// Restores the newest dumps into a new cluster.
#include <unistd.h>

#include <set>

#include "common/system/errors.h"
#include "common/system/network_fault.h"
#include "common/text/strings.h"
#include "exporters/sentinelctl/restore/dump_policy.h"
#include "exporters/sentinelctl/restore/dump_reader.h"
#include "exporters/sentinelctl/restore/locales.h"
#include "exporters/sentinelctl/restore/messages.h"
#include "exporters/sentinelctl/restore/restored.h"
#include "exporters/sentinelctl/restore/sql_script.h"
#include "exporters/sentinelctl/restore/sql_states.h"

namespace sentinelctl::restore {
namespace {

// A dump of roles could change or drop a superuser with a common name.
constexpr char kScratchSuperuser[] = "sentinel_restore_drill";
constexpr char kFirstDatabase[] = "restored";

// Runs dumps in a started scratch server. It supplies what a dump takes for granted, as an operator would before a
// real restore: roles, tablespaces, locales and preloaded libraries.
class DumpLoader {
 public:
  DumpLoader(const Workspace& workspace, ScratchServer& server, ScratchServer::Launch launch)
      : workspace_(workspace), server_(server), launch_(std::move(launch)) {}

  // Creates `database` and runs the dump in it. The dump may go on to other databases.
  absl::Status Load(const Dump& dump, const std::string& database);

 private:
  absl::Status CreateDatabase(const Dump& dump, const std::string& database);
  absl::Status Connect(const std::string& database);
  absl::Status Apply(const ScriptItem& item, SqlScript& script);
  absl::Status FollowConnect(const ScriptItem& command);
  absl::Status CopyIn(const ScriptItem& statement, SqlScript& script);
  absl::Status Execute(const ScriptItem& statement);
  absl::Status Judge(const ScriptItem& statement, const SqlError& error);
  void ReportSkipped(const ScriptItem& item, const std::string& reason);

  // Each returns whether the failed statement is worth another attempt.
  bool SupplyMissing(const ScriptItem& statement, const SqlError& error);
  bool ExecuteAsSuperuser(const std::string& statement);
  bool CreateTablespace(const std::string& name);
  bool RestartWithLibrary(const std::string& extension);
  bool RestartWithLocale(const std::string& locale);
  bool CreateSystemCollation(const std::string& name);
  bool Restart();

  const Workspace& workspace_;
  ScratchServer& server_;
  ScratchServer::Launch launch_;
  std::optional<Session> session_;
  std::vector<std::string> session_settings_;  // the statements to repeat after a restart
  std::set<std::string> libraries_;
  std::set<std::string> reported_;
  absl::Status lacking_locale_;  // replaces the error of the statement, which would blame the dump
  bool tables_were_created_ = false;
};

absl::Status DumpLoader::Load(const Dump& dump, const std::string& database) {
  if (absl::Status created = CreateDatabase(dump, database); !created.ok()) return Named(dump.name, created);
  if (absl::Status connected = Connect(database); !connected.ok()) return connected;
  auto stream = DumpStream::Open(dump.sql);
  if (!stream.ok()) return stream.status();

  SqlScript script(stream->file());
  while (const auto item = script.Next(session_->has_standard_strings())) {
    const absl::Status applied = Apply(*item, script);
    // At the end of the input, the error is only a symptom of the truncation.
    if (!applied.ok() && !script.at_end()) return Named(dump.name + ", line " + std::to_string(item->line), applied);
  }
  session_.reset();
  if (absl::Status finished = stream->Finish(); !finished.ok()) return Named(dump.name, finished);
  if (!script.complete()) return absl::DataLossError(dump.name + " has no end: it was cut off or is damaged");
  return absl::OkStatus();
}

// The database gets the encoding of the dump, because an SQL_ASCII database may hold bytes that are not valid UTF-8.
absl::Status DumpLoader::CreateDatabase(const Dump& dump, const std::string& database) {
  const auto head = ReadHead(dump.sql, kFormatHeadBytes);
  if (!head.ok()) return head.status();
  const bool is_sql_ascii = TextBetween(*head, "SET client_encoding = '", "'") == "SQL_ASCII";
  const std::string encoding = is_sql_ascii ? " ENCODING 'SQL_ASCII'" : "";
  const std::string statement = "CREATE DATABASE " + QuoteIdentifier(database) + " TEMPLATE template0" + encoding;
  return server_.QueryValue("postgres", statement).status();
}

absl::Status DumpLoader::Connect(const std::string& database) {
  auto session = server_.Connect(database);
  if (!session.ok()) return session.status();
  session_ = *std::move(session);
  session_settings_.clear();
  tables_were_created_ = false;
  return absl::OkStatus();
}

absl::Status DumpLoader::Apply(const ScriptItem& item, SqlScript& script) {
  switch (TreatmentOf(item, workspace_.sandbox.limits_files())) {
    case Treatment::kExecute:
      return Execute(item);
    case Treatment::kCopyIn:
      return CopyIn(item, script);
    case Treatment::kConnect:
      return FollowConnect(item);
    case Treatment::kSkip:
      ReportSkipped(item, "it can act outside the scratch server");
      break;
    case Treatment::kRefuse:
      return absl::PermissionDeniedError("the drill does not run " + KindOf(item) + ", which pg_dump does not write");
    case Treatment::kIgnore:
      break;
  }
  return absl::OkStatus();
}

absl::Status DumpLoader::FollowConnect(const ScriptItem& command) {
  const std::vector<std::string>& words = command.words;
  const std::size_t position = words.size() > 1 && words[1].starts_with("-reuse-previous") ? 2 : 1;
  const bool names_database = position < words.size() && words[position] != "-";
  const std::optional<std::string> database = names_database ? DatabaseNameIn(words[position]) : std::nullopt;
  return Connect(database.value_or(session_->database()));
}

absl::Status DumpLoader::CopyIn(const ScriptItem& statement, SqlScript& script) {
  bool data_remains = true;
  const auto next_line = [&] {
    const std::optional<std::string_view> line = script.NextCopyLine();
    data_remains = line.has_value();
    return line;
  };
  const std::optional<SqlError> error = session_->CopyIn(statement.text, next_line);
  while (data_remains) next_line();
  return error ? Judge(statement, *error) : absl::OkStatus();
}

absl::Status DumpLoader::Execute(const ScriptItem& statement) {
  std::optional<SqlError> error = session_->Execute(statement.text);
  while (error && !IsHarmless(statement, *error, tables_were_created_) && SupplyMissing(statement, *error))
    error = session_->Execute(statement.text);
  if (error) return lacking_locale_.ok() ? Judge(statement, *error) : lacking_locale_;
  if (ChangesSession(statement)) session_settings_.push_back(statement.text);
  if (KindOf(statement) == "CREATE TABLE") tables_were_created_ = true;
  return absl::OkStatus();
}

absl::Status DumpLoader::Judge(const ScriptItem& statement, const SqlError& error) {
  if (IsHarmless(statement, error, tables_were_created_)) return absl::OkStatus();
  const std::optional<std::string> extension = CreatedExtension(statement);
  const std::string failure = KindOf(statement) + (extension ? " " + *extension : "") + " failed" +
                              (error.copy_row ? " at its row " + std::to_string(*error.copy_row) : "") + ": " +
                              SqlStateInWords(error.state);
  // A dump has amounts in the notation of its server, and does not say which that is.
  if (error.message.starts_with("invalid input syntax for type money"))
    return absl::DataLossError(failure +
                               ". The type is money. Install the locale that `SHOW lc_monetary` names on the "
                               "original server, and add --setting lc_monetary=LOCALE");
  if (!NeedsRemoteServer(statement, error)) return absl::DataLossError(failure);
  // Rows that belong in a local table must arrive, even if one of its constraints asks another server.
  const bool loads_rows = statement.words[0] == "COPY" || statement.words[0] == "INSERT";
  const bool table_is_foreign = error.message.starts_with("could not connect to server \"");
  if (loads_rows && !table_is_foreign) return absl::DataLossError(failure);
  ReportSkipped(statement, "it needs data from outside the scratch server");
  return absl::OkStatus();
}

void DumpLoader::ReportSkipped(const ScriptItem& item, const std::string& reason) {
  if (reported_.insert(KindOf(item)).second)
    PrintProgress("skipping " + KindOf(item) + " (first in line " + std::to_string(item.line) + "): " + reason);
}

bool DumpLoader::SupplyMissing(const ScriptItem& statement, const SqlError& error) {
  // The real role's rights are unknown, and must not be the reason why a restore fails.
  if (const auto role = MissingRole(error))
    return ExecuteAsSuperuser("CREATE ROLE " + QuoteIdentifier(*role) + " SUPERUSER");
  if (const auto tablespace = MissingTablespace(error)) return CreateTablespace(*tablespace);
  if (const auto locale = MissingLocale(error.message)) return RestartWithLocale(*locale);
  if (const auto collation = MissingSystemCollation(error.message)) return CreateSystemCollation(*collation);
  if (const auto extension = CreatedExtension(statement)) return RestartWithLibrary(*extension);
  return false;
}

// The dump's own session may have changed its role.
bool DumpLoader::ExecuteAsSuperuser(const std::string& statement) {
  const absl::Status executed = server_.QueryValue(session_->database(), statement).status();
  if (!executed.ok()) PrintProgress(statement + " failed: " + std::string(executed.message()));
  return executed.ok();
}

bool DumpLoader::CreateTablespace(const std::string& name) {
  const auto folder = workspace_.CreateTablespaceFolder();
  return folder.ok() && ExecuteAsSuperuser("CREATE TABLESPACE " + QuoteIdentifier(name) + " LOCATION " +
                                           session_->QuoteLiteral(*folder));
}

// Extensions such as pg_cron and TimescaleDB can be created only if their library is preloaded.
bool DumpLoader::RestartWithLibrary(const std::string& extension) {
  const bool is_plain_name = extension.find_first_of("/,\"") == extension.npos;
  if (!is_plain_name || !libraries_.insert(extension).second) return false;
  launch_.settings.push_back("shared_preload_libraries=" + Join({libraries_.begin(), libraries_.end()}, ","));
  if (extension == "pg_cron") launch_.settings.push_back("cron.database_name=" + session_->database());
  return Restart();
}

bool DumpLoader::RestartWithLocale(const std::string& locale) {
  lacking_locale_ = SupplyLocale(workspace_, locale);
  return lacking_locale_.ok() && Restart();
}

// initdb creates a collation for each locale of its host, and one more without the name of the encoding.
bool DumpLoader::CreateSystemCollation(const std::string& name) {
  const std::string locale = name.find('.') == name.npos ? name + ".utf8" : name;
  const std::string statement =
      "CREATE COLLATION pg_catalog." + QuoteIdentifier(name) + " (locale = " + session_->QuoteLiteral(locale) + ")";
  const bool is_supplied = access((workspace_.locales + "/" + locale).c_str(), F_OK) == 0;
  return (is_supplied || RestartWithLocale(locale)) && ExecuteAsSuperuser(statement);
}

bool DumpLoader::Restart() {
  const std::string database = session_->database();
  const std::vector<std::string> settings = session_settings_;
  if (!server_.Start(launch_).ok() || !Connect(database).ok()) return false;
  for (const std::string& setting : settings) session_->Execute(setting);
  session_settings_ = settings;
  return true;
}

absl::Status CreateCluster(const Workspace& workspace, const std::string& programs) {
  if (absl::Status created = workspace.CreateFolder(workspace.data, workspace.sandbox.account()); !created.ok())
    return created;
  if (absl::Status created = workspace.CreateFolder(workspace.tablespaces, std::nullopt); !created.ok()) return created;
  Command initdb =
      workspace.sandbox.Unconfined({programs + "/initdb", "--pgdata", workspace.data, "--username", kScratchSuperuser,
                                    "--auth=trust", "--encoding=UTF8", "--locale=C", "--no-sync"});
  initdb.shows_errors = true;
  return RunToEnd(initdb).status();
}

// An older server rejects the syntax of a newer pg_dump, which says nothing about the dump.
absl::Status WithVersions(const absl::Status& error, const Dump& dump, const std::string& programs) {
  const std::string head = ReadHead(dump.sql, kFormatHeadBytes).value_or("");
  const int of_dump = std::atoi(TextBetween(head, "-- Dumped by pg_dump version ", "\n").value_or("").c_str());
  const int of_server = MajorVersionOf(programs);
  const bool is_unknown_archive = error.message().find("unsupported version") != std::string::npos;
  if (of_dump <= of_server && !is_unknown_archive) return error;
  const std::string writer = of_dump > 0 ? "pg_dump " + std::to_string(of_dump) : "a newer pg_dump";
  return Reworded(error, std::string(error.message()) + ". The dump is from " + writer +
                             ", but the newest installed PostgreSQL is " + std::to_string(of_server));
}

std::optional<DataTime> TimeOfFiles(const std::vector<Dump>& dumps) {
  std::optional<DataTime> oldest;
  for (const Dump& dump : dumps)
    if (dump.scope != Dump::Scope::kGlobals && (!oldest || dump.modified_at < oldest->at))
      oldest = DataTime{dump.modified_at, "file"};
  return oldest;
}

}  // namespace

absl::StatusOr<Restored> RestoreDumps(const Options& options, const Workspace& workspace, ScratchServer& server) {
  const auto programs = FindServerPrograms("");
  if (!programs.ok()) return programs.status();
  if (absl::Status created = workspace.CreateFolder(workspace.input, std::nullopt); !created.ok()) return created;

  // Unpacking an archive is part of the time that a restore takes.
  const Instant began = Clock::now();
  DumpReader reader(workspace, *programs, DecryptCommand(options));
  const auto dumps = NewestDumps(options.dumps, options.names, reader);
  if (!dumps.ok()) return dumps.status();

  if (absl::Status created = CreateCluster(workspace, *programs); !created.ok()) return created;
  const ScratchServer::Launch launch{*programs, kScratchSuperuser, options.settings};
  if (absl::Status started = server.Start(launch); !started.ok()) return started;
  DumpLoader loader(workspace, server, launch);
  int databases = 0;
  int globals = 0;
  for (const Dump& dump : *dumps) {
    PrintProgress("restoring " + dump.name);
    const bool is_globals = dump.scope == Dump::Scope::kGlobals;
    const int number = is_globals ? ++globals : ++databases;
    const std::string database =
        (is_globals ? "restored_globals" : kFirstDatabase) + (number == 1 ? "" : "_" + std::to_string(number));
    if (absl::Status loaded = loader.Load(dump, database); !loaded.ok()) return WithVersions(loaded, dump, *programs);
  }
  return Restored{.began = began, .default_database = kFirstDatabase, .newest_data = TimeOfFiles(*dumps)};
}

}  // namespace sentinelctl::restore
