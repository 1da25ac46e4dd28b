// Serves /probe for the members of a data set.
#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "common/endpoint/host_port.h"
#include "common/text/strings.h"
#include "exporters/postgres-ha/eyes/connection.h"
#include "exporters/postgres-ha/eyes/login_handover.h"
#include "exporters/postgres-ha/eyes/optional_functions.h"
#include "exporters/postgres-ha/eyes/row_counter.h"
#include "exporters/postgres-ha/eyes/shutdowns.h"
#include "exporters/postgres-ha/groups.h"
#include "exporters/postgres-ha/probe/custom_queries.h"
#include "exporters/postgres-ha/probe/database_sizes.h"
#include "exporters/postgres-ha/probe/short_logins.h"
#include "exporters/postgres-ha/probe/standard_series.h"
#include "exporters/postgres-ha/probe/table_statistics.h"

namespace {

constexpr ProbeMetric kPgUp{"pg_up", ProbeType::kGauge, "Whether the server responds to the exporter's queries."};
constexpr ProbeMetric kProbeError{
    "pg_exporter_last_scrape_error", ProbeType::kGauge,
    "Whether series are missing from this response because of an error other than a lack of rights."};
constexpr ProbeMetric kProbeDuration{"pg_exporter_last_scrape_duration_seconds", ProbeType::kGauge,
                                     "How long it took to collect this response."};
constexpr ProbeMetric kProbeRequests{"pg_exporter_scrapes_total", ProbeType::kCounter,
                                     "How often these series were collected."};
constexpr ProbeMetric kCollectorSuccess{"pg_scrape_collector_success", ProbeType::kGauge,
                                        "Whether all queries for this group of series succeeded."};
constexpr ProbeMetric kQueryFileError{"pg_exporter_user_queries_load_error", ProbeType::kGauge,
                                      "Whether the file of custom queries is unreadable or has an error."};

// A busy server may miss one poll. It is reported as down only after it has been silent for this long.
constexpr Duration kSilenceUntilDown = std::chrono::seconds(2);
constexpr Duration kLongestProbe = std::chrono::seconds(8);
constexpr Duration kLongestProbeThroughProxy = kLongestProxiedSession * 2 / 3;  // Only the next request can end it.
// No further database of that kind is begun after this time, nor after half of what the request had left.
constexpr std::pair<TableStatistics::Wanted, Duration> kTablesBudgets[] = {
    {TableStatistics::Wanted::kByName, std::chrono::seconds(4)},
    {TableStatistics::Wanted::kByPattern, std::chrono::seconds(2)}};
// The server keeps a few kilobytes for each table and index that a session has measured.
constexpr std::size_t kMostTablesOfKeptSession = 1000;

// A database in SQL_ASCII refuses to send names that are not UTF-8, unless the client's encoding is SQL_ASCII, too.
constexpr Statement kProbeSetup = {
    "probe_setup",
    "select set_config('client_encoding', 'SQL_ASCII', false) where getdatabaseencoding() = 'SQL_ASCII'"};
constexpr Statement kProbeContext = {"probe_context",
                                     "select extract(epoch from pg_postmaster_start_time()),"
                                     " extract(epoch from clock_timestamp()), current_setting('server_version_num'),"
                                     " has_function_privilege(to_regprocedure('pg_ls_waldir()')::oid, 'execute')"};

constexpr Statement kTransactionTimeouts = {
    "probe_timeouts", "select set_config('statement_timeout', '2s', true), set_config('lock_timeout', '200ms', true)"};

// Extensions are wherever the search_path led before the exporter replaced it. The server may be behind a pooler, so
// nothing lasts.
constexpr Statement kDatabaseSetup = {
    "database_setup",
    "select case when pg_catalog.current_setting('search_path') = 'pg_catalog'"
    " then pg_catalog.set_config('search_path', null, true) end, pg_catalog.set_config('statement_timeout', '2s', "
    "true),"
    " pg_catalog.set_config('lock_timeout', '200ms', true), case when pg_catalog.getdatabaseencoding() = 'SQL_ASCII'"
    " then pg_catalog.set_config('client_encoding', 'SQL_ASCII', true) end"};

// Runs groups of one statement each, and begins each transaction with `setup`.
absl::StatusOr<Responses> RunAfter(const Statement& setup, Connection& connection, StatementGroups groups,
                                   const Deadline& deadline) {
  for (auto& group : groups) group.insert(group.begin(), setup);
  auto answers = connection.Run(groups, deadline);
  if (!answers.ok()) return answers;
  Responses wanted;
  for (std::size_t i = 1; i < answers->size(); i += 2) wanted.push_back(std::move(answers->at(i)));
  return wanted;
}

// Behind a pooler the session has no timeouts, so each transaction sets its own.
absl::StatusOr<Responses> RunWithTimeouts(Connection& connection, const StatementGroups& groups,
                                          const Deadline& deadline) {
  return connection.shares_session() ? RunAfter(kTransactionTimeouts, connection, groups, deadline)
                                     : connection.Run(groups, deadline);
}

// Whether only this session may be slow, or have found no place.
bool MayAffectOnlyThisSession(Answer answer) {
  return IsTimeout(answer) || answer == Answer::kAnswered || answer == Answer::kFull || answer == Answer::kLimited;
}

std::string SqlNames(std::vector<std::string> names) {
  for (std::string& name : names) name = SqlLiteral(name);
  return "array[" + Join(names, ", ") + "]::name[]";
}

std::string TextOf(const StatisticsQuery& query, const ProbeOptions& probe) {
  const StatementOptions& options = probe.statements;
  return absl::StrReplaceAll(
      query.statement.text,
      {{"$limit", std::to_string(options.limit)},
       {"$text_length", std::to_string(options.text_length)},
       {"$skipped_databases", SqlNames(options.skipped_databases)},
       {"$skipped_users", SqlNames(options.skipped_users)},
       {"$long_transaction", absl::StrFormat("interval '%.3f s'", Seconds(probe.long_transaction))}});
}

// Each query is a group of its own, so that an error affects no other one. The statements point into `texts`.
StatementGroups GroupsOf(const std::vector<const StatisticsQuery*>& queries, const ProbeOptions& probe,
                         std::deque<std::string>& texts) {
  StatementGroups groups;
  for (auto* query : queries)
    groups.push_back({{query->statement.name, texts.emplace_back(TextOf(*query, probe)).c_str()}});
  return groups;
}

// The name of a database is in the last column.
Rows WithoutDatabases(Rows list, const std::vector<std::string>& names) {
  std::erase_if(list.rows, [&](const Row& row) { return !row.empty() && std::ranges::count(names, row.back()) > 0; });
  return list;
}

// Each member has a session of its own, so that a slow statistics query never delays a poll. The
// session is opened at the first request. Unless the probe is direct, that happens only while the polls find the server
// up.
//
// The server's statistics take one round trip. A second one follows when database sizes are due. What only another
// database shows is read through a short login.
class PostgresProber : public Prober {
 public:
  PostgresProber(std::shared_ptr<DataSetBoard> board, MemberId member, ConnectionOptions options,
                 std::vector<std::string> table_databases, ProbeOptions probe);
  absl::Status Probe(const Deadline& deadline, ProbePage& out) override;

 private:
  // What the polls know about the server.
  struct Polled {
    absl::Status status = {};  // An error if they find it down.
    int version = 0;
    double start_unix_seconds = 0;
    bool is_member = true;  // A server that only the state file names is not polled.
    bool uses_fallback = false;
    bool is_confined = false;  // They stay in the configured database.
  };
  // The results of the first round trip.
  struct Results {
    double start_unix_seconds = 0;
    double server_unix_seconds = 0;
    int version = 0;
    absl::StatusOr<Rows> databases;
    absl::StatusOr<Rows> readable_databases;
    std::map<const StatisticsQuery*, absl::StatusOr<Rows>> statistics;
  };

  using Collectors = std::map<std::string_view, absl::Status>;

  bool Serves(std::string_view collector) const;
  // A database may have settings of its own.
  bool NeedsDatabase(const StatisticsQuery& query) const {
    return query.needs_database || (probe_.direct && query.collector == "settings");
  }
  bool ListsDatabases() const { return tables_.enabled() || !probe_.query_databases.empty(); }
  std::string_view ServerLabel() const;
  std::vector<const StatisticsQuery*> ServedQueries(int version) const;
  Polled ReadPolls() const;
  absl::Status MayLogIn() const;
  void TakeTestLogin(Connection& connection, const Deadline& deadline);
  absl::StatusOr<Responses> RunStatistics(const StatementGroups& groups, const Deadline& deadline);
  absl::StatusOr<Results> Query(int version, const Deadline& deadline);
  absl::StatusOr<Results> QueryPolledServer(const Polled& polled, const Deadline& deadline);
  absl::StatusOr<Results> QueryDirectly(const Polled& polled, const Deadline& deadline);
  bool MayBeUpDespite(const absl::Status& failure) const;
  absl::Status QueryDatabase(Results& results, const Deadline& deadline);
  absl::Status MeasureSizes(const Results& results, const Deadline& deadline);
  bool NeedsCount(const std::string& database) const;
  void ReadTablesOf(const TableStatistics::Reading& reading, Instant begin, const Deadline& deadline);
  absl::Status AddTables(const Results& results, const Deadline& deadline, ProbePage& out);
  absl::Status AddQuery(const StatisticsQuery& query, const absl::StatusOr<Rows>& rows, ProbePage& out) const;
  absl::StatusOr<Collectors> AddResults(Results& results, const Deadline& deadline, ProbePage& out);
  const ServerParameters& ParametersIn(const std::string& database) const;
  absl::Status AddCustomSeries(const Results& results, const Deadline& deadline, ProbePage& out);

  const std::shared_ptr<DataSetBoard> board_;
  const MemberId member_;
  const std::string address_;
  const ConnectionOptions options_;
  const ProbeOptions probe_;
  const std::vector<std::string> table_databases_;
  TableStatistics tables_;
  CustomQueries custom_;
  std::unique_ptr<Connection> connection_;  // Between requests it is in `parked_`.
  ParkedConnection parked_;
  ShortLogins logins_;
  LoginHandover handover_;
  OptionalFunctions functions_;
  bool may_list_wal_ = false;       // As of the last request.
  bool has_failing_query_ = false;  // Likewise.
  double start_unix_seconds_ = 0;   // Identifies the server that `sizes_` and `tables_` describe.
  DatabaseSizes sizes_;
  double polled_start_unix_seconds_ = 0;  // As of the last direct request.
  double requests_ = 0;
};

PostgresProber::PostgresProber(std::shared_ptr<DataSetBoard> board, MemberId member, ConnectionOptions options,
                               std::vector<std::string> table_databases, ProbeOptions probe)
    : board_(std::move(board)),
      member_(std::move(member)),
      address_(ToText(HostPort{options.host, options.port})),
      options_(std::move(options)),
      probe_(std::move(probe)),
      table_databases_(std::move(table_databases)),
      tables_(table_databases_, options_.database, /*has_total_size=*/probe_.direct),
      custom_(probe_.queries, address_),
      logins_(options_, probe_.direct, [this] { return MayLogIn(); }),
      handover_(options_) {}

bool PostgresProber::Serves(std::string_view collector) const {
  const bool is_wanted = std::ranges::count(kOptionalCollectors, collector) == 0 ||
                         std::ranges::count(probe_.added_collectors, collector) > 0;
  return is_wanted && std::ranges::count(probe_.skipped_collectors, collector) == 0;
}

std::string_view PostgresProber::ServerLabel() const {
  for (const auto& [name, value] : probe_.labels)
    if (name == "server") return value;
  return address_;
}

std::vector<const StatisticsQuery*> PostgresProber::ServedQueries(int version) const {
  std::vector<const StatisticsQuery*> queries = StatisticsQueries(version);
  std::erase_if(queries, [&](auto* query) { return !Serves(query->collector); });
  if (!probe_.statements.shows_texts) std::erase_if(queries, [](auto* query) { return query->shows_texts; });
  return queries;
}

PostgresProber::Polled PostgresProber::ReadPolls() const {
  return board_->With([&](const DataSet& data_set) -> Polled {
    const Members& members = data_set.members().all();
    const auto found = members.find(member_);
    if (found == members.end()) return {.is_member = false};
    if (!found->second.sql) return {};
    const Member& member = found->second;
    const SqlLook& poll = *member.sql;
    Polled polled{absl::OkStatus(), poll.version, member.server.start_unix_seconds};
    polled.uses_fallback = poll.uses_fallback;
    polled.is_confined = poll.IsConfined();
    if (!member.poll.failing_since) return polled;
    const bool may_be_busy = IsTimeout(poll.answer) || !poll.direct_path_error.empty();
    if (!may_be_busy || Clock::now() - *member.poll.failing_since >= kSilenceUntilDown)
      polled.status = absl::UnavailableError(poll.direct_path_error.empty() ? poll.error : poll.direct_path_error);
    return polled;
  });
}

absl::Status PostgresProber::MayLogIn() const {
  const Instant now = Clock::now();
  const LoginPace::Request request{.check = LoginPace::Check::kStatistics, .member = member_};
  if (now >= board_->With([&](const DataSet& d) { return d.logins().NextLogin(request, now); }))
    return absl::OkStatus();
  return absl::ResourceExhaustedError(address_ +
                                      ": the server has too many clients, so no session is opened for statistics");
}

// Call it before the request's first login to the configured database.
void PostgresProber::TakeTestLogin(Connection& connection, const Deadline& deadline) {
  const bool is_short_login = probe_.direct && connection.database() != kFallbackDatabase;
  if (is_short_login && connection.fd() < 0) handover_.Take(connection, deadline);
}

// Each transaction counts as a commit in the user's graphs. So in a drop-in the groups share one while none fails.
absl::StatusOr<Responses> PostgresProber::RunStatistics(const StatementGroups& groups, const Deadline& deadline) {
  const auto has_failed = [](const absl::StatusOr<Rows>& rows) { return !rows.ok(); };
  if (probe_.direct && !has_failing_query_ && connection_->owns_session()) {
    std::vector<Statement> all;
    for (auto& group : groups) all.insert(all.end(), group.begin(), group.end());
    auto answers = connection_->Run({all}, deadline);
    if (!answers.ok() || std::ranges::none_of(*answers, has_failed)) return answers;
  }
  auto answers = RunWithTimeouts(*connection_, groups, deadline);
  has_failing_query_ = !answers.ok() || std::ranges::any_of(*answers, has_failed);
  return answers;
}

absl::StatusOr<PostgresProber::Results> PostgresProber::Query(int version, const Deadline& deadline) {
  if (!connection_->Listen().ok()) {
    if (auto allowed = MayLogIn(); !allowed.ok()) return allowed;
    TakeTestLogin(*connection_, deadline);
    if (auto opened = connection_->Open(deadline); !opened.ok()) return opened;
  }
  std::vector<const StatisticsQuery*> queries = ServedQueries(version);
  std::erase_if(queries, [&](auto* query) { return NeedsDatabase(*query); });
  // A query that is certain to be denied would only fill the server's log.
  if (!may_list_wal_) std::erase_if(queries, [](auto* query) { return query->lists_wal_files; });
  if (auto tested = functions_.TestIfDue(*connection_, deadline); !tested.ok()) return tested;
  std::erase_if(queries, [&](auto* query) { return functions_.IsRejectedIn(query->statement.text); });
  std::deque<std::string> texts;
  StatementGroups groups = GroupsOf(queries, probe_, texts);
  groups.push_back({DatabaseSizes::kList});
  if (ListsDatabases()) groups.push_back({TableStatistics::kList});
  groups.push_back({kProbeContext});
  // Behind a pooler the settings would remain on server sessions that other clients use.
  const bool sets_up = !connection_->shares_session();
  if (sets_up) groups.insert(groups.begin(), {kProbeSetup});

  auto answers = RunStatistics(groups, deadline);
  if (!answers.ok()) return answers.status();
  const auto has_changed = functions_.Examine(*connection_, groups, *answers, deadline);
  if (!has_changed.ok()) return has_changed.status();
  if (*has_changed && !deadline.Over()) return Query(version, deadline);
  auto answer = answers->begin() + (sets_up ? 1 : 0);
  Results results;
  for (auto* query : queries) results.statistics.emplace(query, std::move(*answer++));
  results.databases = std::move(*answer++);
  if (ListsDatabases()) results.readable_databases = std::move(*answer++);
  const absl::StatusOr<Rows>& context = *answer;
  if (!context.ok()) return context.status();
  if (context->rows.size() != 1 || context->rows[0].size() != 4)
    return absl::DataLossError(address_ + ": the server's response has unexpected columns");
  const Row& row = context->rows[0];
  results.start_unix_seconds = ToNumber(row[0]).value_or(0);
  results.server_unix_seconds = ToNumber(row[1]).value_or(0);
  results.version = static_cast<int>(ToInteger(row[2]).value_or(0));
  may_list_wal_ = row[3] == "t";
  return results;
}

// A name may have moved, or lead to several servers. The page should describe the one that the polls describe.
absl::StatusOr<PostgresProber::Results> PostgresProber::QueryPolledServer(const Polled& polled,
                                                                          const Deadline& deadline) {
  if (!polled.status.ok()) return polled.status;
  const bool omits_wal = !may_list_wal_;
  auto results = Query(polled.version, deadline);
  const auto is_other_server = [&] {
    return results.ok() && polled.start_unix_seconds != 0 && results->start_unix_seconds != polled.start_unix_seconds;
  };
  const auto is_dead_address = [&] { return !results.ok() && !connection_->open() && connection_->addresses() > 1; };
  for (std::size_t tries = 0; tries < connection_->addresses() && (is_other_server() || is_dead_address()); ++tries) {
    if (results.ok()) connection_->DialNext();  // A failed login moves on to the next address by itself.
    results = Query(polled.version, deadline);
  }
  if (!results.ok()) return results;
  const bool wrong_queries =
      StatisticsQueries(results->version) != StatisticsQueries(polled.version) || (omits_wal && may_list_wal_);
  return wrong_queries ? Query(results->version, deadline) : results;
}

// Any server at the address will do, as for a client. The kept session may be dead without a sign, and must not make a
// server that is back look down.
absl::StatusOr<PostgresProber::Results> PostgresProber::QueryDirectly(const Polled& polled, const Deadline& deadline) {
  const double polled_before = std::exchange(polled_start_unix_seconds_, polled.start_unix_seconds);
  if (polled_before != 0 && polled_before != polled.start_unix_seconds) connection_->Close();
  const Polled any_server{.version = polled.version};
  const bool was_open = connection_->open();
  auto results = QueryPolledServer(any_server, deadline);
  const bool has_lost_session = was_open && !results.ok() && connection_->answer() == Answer::kUnreachable;
  return has_lost_session ? QueryPolledServer(any_server, deadline) : results;
}

// If so, the polls decide whether the server is up.
bool PostgresProber::MayBeUpDespite(const absl::Status& failure) const {
  return !probe_.direct || absl::IsResourceExhausted(failure) || MayAffectOnlyThisSession(connection_->answer());
}

// Adds what only the configured database shows. For a direct probe, it fails if that database is gone or closed.
absl::Status PostgresProber::QueryDatabase(Results& results, const Deadline& deadline) {
  std::vector<const StatisticsQuery*> queries = ServedQueries(results.version);
  std::erase_if(queries, [&](auto* query) {
    if (!query->names_tables) return !NeedsDatabase(*query);
    const absl::StatusOr<Rows>& elsewhere = results.statistics.at(query);
    return elsewhere.ok() && elsewhere->rows.empty();
  });
  if (queries.empty() && !probe_.direct) return absl::OkStatus();
  std::deque<std::string> texts;
  StatementGroups groups = GroupsOf(queries, probe_, texts);
  if (groups.empty()) groups.push_back({{"probe_login", "select"}});  // A pooler admits a login by itself.

  const auto session = logins_.SessionIn(options_.database, deadline);
  if (session.ok()) TakeTestLogin(**session, deadline);
  const absl::Status opened = session.ok() ? logins_.Open(**session, deadline) : session.status();
  auto answers = opened.ok() ? RunAfter(kDatabaseSetup, **session, groups, deadline) : opened;
  if (probe_.direct && session.ok() && !MayAffectOnlyThisSession((*session)->answer())) return answers.status();
  for (std::size_t i = 0; i < queries.size(); ++i) {
    absl::StatusOr<Rows> rows = answers.ok() ? std::move(answers->at(i)) : answers.status();
    // The usual alerts on a full server need max_connections.
    if (!answers.ok() && queries[i]->collector == "settings" && connection_->open() && !deadline.Over()) {
      if (auto of_server = RunWithTimeouts(*connection_, {groups[i]}, deadline); of_server.ok())
        rows = std::move(of_server->at(0));
    }
    results.statistics.insert_or_assign(queries[i], std::move(rows));
  }
  return absl::OkStatus();
}

absl::Status PostgresProber::MeasureSizes(const Results& results, const Deadline& deadline) {
  if (!results.databases.ok()) return results.databases.status();
  sizes_.SetDatabases(WithoutDatabases(*results.databases, probe_.skipped_databases));
  const auto due = sizes_.DueQueries(Clock::now(), results.server_unix_seconds);
  if (due.empty()) return absl::OkStatus();
  StatementGroups groups;
  groups.reserve(due.size());
  for (auto& query : due) groups.push_back({{.name = "size", .text = query.text.c_str(), .prepare = false}});
  const auto answers = RunWithTimeouts(*connection_, groups, deadline);
  for (std::size_t i = 0; answers.ok() && i < due.size(); ++i) sizes_.Record(due[i], answers->at(i), Clock::now());
  return answers.status();
}

bool PostgresProber::NeedsCount(const std::string& database) const {
  return board_->With(
      [&](const DataSet& d) { return d.data().IsOnServer(start_unix_seconds_) && d.data().NeedsCount(database); });
}

void PostgresProber::ReadTablesOf(const TableStatistics::Reading& reading, Instant begin, const Deadline& deadline) {
  const auto session = logins_.SessionIn(reading.database, deadline);
  const TableStatistics::Results results =
      session.ok() ? ReadTables(**session, reading, probe_.skipped_collectors, deadline) : session.status();
  tables_.Record(reading, results, begin);
  if (!reading.measures_sizes) return;
  const bool may_last = session.ok() && *session == connection_.get() && connection_->owns_session();
  if (!may_last && NeedsCount(reading.database)) {
    if (results.ok())
      CountRowsOf(**session, *board_, deadline).IgnoreError();  // It has posted the error.
    else
      PostFailedCount(reading.database, results.status(), *board_);
  }
  if (may_last && tables_.TablesOf(reading.database) > kMostTablesOfKeptSession) connection_->Close();
}

absl::Status PostgresProber::AddTables(const Results& results, const Deadline& deadline, ProbePage& out) {
  absl::Status status = results.readable_databases.status();
  const Instant begin = Clock::now();
  if (status.ok()) {
    std::vector<std::string> skipped = probe_.skipped_databases;
    for (const std::string& named : table_databases_) std::erase(skipped, named);
    status = tables_.SetDatabases(WithoutDatabases(*results.readable_databases, skipped), begin);
    board_->With([&](const DataSet& d) {
      if (d.data().IsOnServer(start_unix_seconds_))
        tables_.Hasten([&](const std::string& name) { return d.data().NeedsCountNow(name); }, begin);
    });
    for (const auto& [wanted, longest] : kTablesBudgets) {
      const Deadline budget = Deadline::In(std::min<Duration>(longest, deadline.Left() / 2));
      for (auto due = tables_.Due(wanted, begin); due && !budget.Over(); due = tables_.Due(wanted, begin))
        ReadTablesOf(*due, begin, deadline);
    }
  }
  status.Update(tables_.AddTo(out, begin));
  return status;
}

absl::Status PostgresProber::AddQuery(const StatisticsQuery& query, const absl::StatusOr<Rows>& rows,
                                      ProbePage& out) const {
  if (!rows.ok()) return WithCure(query, rows.status());
  const auto former = probe_.direct && Serves("replication_slot") ? WithFormerNames(query) : std::nullopt;
  absl::Status status;
  const bool fits = out.AddWhole([&] {
    status = AddStatistics(query, *rows, ServerLabel(), out);
    if (former) status.Update(AddStatistics(*former, *rows, ServerLabel(), out));
  });
  return fits ? status : DoesNotFit("a result of the collector " + std::string(query.collector));
}

// Adds nothing if it fails.
absl::StatusOr<PostgresProber::Collectors> PostgresProber::AddResults(Results& results, const Deadline& deadline,
                                                                      ProbePage& out) {
  if (std::exchange(start_unix_seconds_, results.start_unix_seconds) != results.start_unix_seconds) {
    sizes_ = {};
    tables_.Clear();
    custom_.Expire();
    logins_.Forget();
  }
  Collectors collectors;
  if (Serves("database")) collectors["database"] = MeasureSizes(results, deadline);
  if (auto admitted = QueryDatabase(results, deadline); !admitted.ok()) return admitted;
  collectors["database"].Update(sizes_.AddTo(out, Clock::now()));
  std::vector<const StatisticsQuery*> queries = ServedQueries(results.version);
  for (auto* query : queries)  // Only queries on the WAL may not have run.
    results.statistics.try_emplace(query, absl::UnimplementedError("the server hides its WAL"));
  // The largest query loses its series if the page is full.
  std::ranges::stable_sort(queries, {}, [&](const StatisticsQuery* query) {
    const absl::StatusOr<Rows>& rows = results.statistics.at(query);
    return rows.ok() ? rows->rows.size() * (query->metrics.size() + query->always_present.size()) : 0;
  });
  for (auto* query : queries) collectors[query->collector].Update(AddQuery(*query, results.statistics.at(query), out));
  if (tables_.enabled() && (Serves("stat_user_tables") || Serves("statio_user_tables")))
    collectors["stat_user_tables"] = collectors["statio_user_tables"] = AddTables(results, deadline, out);
  std::erase_if(collectors, [&](auto& collector) { return !Serves(collector.first); });
  return collectors;
}

const ServerParameters& PostgresProber::ParametersIn(const std::string& database) const {
  static const auto* const kNone = new ServerParameters();
  for (const std::string& name : {database, options_.database, std::string()})
    if (const auto found = probe_.query_parameters.find(name); found != probe_.query_parameters.end())
      return found->second;
  return *kNone;
}

absl::Status PostgresProber::AddCustomSeries(const Results& results, const Deadline& deadline, ProbePage& out) {
  if (probe_.queries.path.empty()) return absl::OkStatus();
  std::vector<CustomQueries::Database> databases;
  const auto add = [&](const std::string& name, bool is_master) {
    if (std::ranges::count(databases, name, &CustomQueries::Database::name) == 0)
      databases.push_back({name, is_master, &ParametersIn(name)});
  };
  add(options_.database, true);
  for (const std::string& name : probe_.master_databases) add(name, true);
  const auto is_listed = [&](const std::string& name) { return std::ranges::count(probe_.query_databases, name) > 0; };
  absl::Status status = probe_.query_databases.empty() ? absl::OkStatus() : results.readable_databases.status();
  for (const Row& row : WithoutDatabases(results.readable_databases.value_or(Rows()), probe_.skipped_databases).rows)
    if (const std::string name = row.at(0).value_or(""); is_listed(name) || is_listed("*")) add(name, false);
  custom_.Run(databases, std::bind_front(&ShortLogins::OpenDisposable, &logins_), deadline);
  logins_.EndDisposable(deadline);
  status.Update(custom_.AddTo(ServerLabel(), out));
  return status;
}

absl::Status PostgresProber::Probe(const Deadline& deadline, ProbePage& out) {
  const Instant begin = Clock::now();
  out.SetCommonLabels(probe_.labels);
  connection_ = parked_.Take();
  // A new connection does not wait out the pause after a refused login.
  if (!connection_ || (probe_.direct && connection_->asks_again() > begin)) {
    connection_ = std::make_unique<Connection>(options_);
    if (!probe_.direct) connection_->WaitOnlyWhile([this] { return ReadPolls().status.ok(); });
  }
  const Polled polled = ReadPolls();
  connection_->UseFallback(polled.uses_fallback && !logins_.lacks_slot());
  const Deadline limit = deadline.AtMost(polled.is_member || probe_.direct ? kLongestProbe : kSilenceUntilDown);
  auto results = probe_.direct ? QueryDirectly(polled, limit) : QueryPolledServer(polled, limit);
  const bool is_in_the_way =
      connection_->may_use_fallback() && (probe_.direct || (!polled.is_confined && !polled.uses_fallback));
  logins_.Begin(*connection_, is_in_the_way);
  const bool may_be_up = !results.ok() && polled.version != 0 && MayBeUpDespite(results.status());
  const auto collectors = results.ok() ? AddResults(*results, limit, out) : results.status();
  absl::Status error = collectors.status();
  absl::Status denial;
  for (auto& [collector, status] : collectors.value_or(Collectors())) {
    out.AddAlways(kCollectorSuccess, {{"collector", collector}}, status.ok());
    if (absl::IsUnimplemented(status)) continue;  // The status page reports what the server hides.
    (absl::IsPermissionDenied(status) ? denial : error).Update(status);
  }
  const absl::Status custom = collectors.ok() ? AddCustomSeries(*results, deadline, out) : absl::OkStatus();
  error.Update(custom);
  logins_.End(limit);

  // The server is also up if it responds to the polls, and only this session is slow, lost or was not admitted.
  const bool polls_succeed = polled.status.ok() && ReadPolls().status.ok();
  out.Set(kPgUp, {}, collectors.ok() || (polls_succeed && may_be_up));
  const bool holds_up_proxy = connection_->is_proxied() && connection_->age() >= kLongestProbeThroughProxy;
  // The polls may need this session's place: under the role's connection limit, or in a pooler's pool.
  if (!polls_succeed || connection_->shares_session() || is_in_the_way || holds_up_proxy)
    connection_->EndLogin(is_in_the_way, limit);
  parked_.Park(std::move(connection_),
               polled.start_unix_seconds != 0 ? polled.start_unix_seconds : start_unix_seconds_);

  // postgres_exporter reports a collector that fails only in pg_scrape_collector_success.
  const bool has_error = probe_.direct ? !collectors.ok() || !custom.ok() : !error.ok();
  out.Set(kProbeError, {}, has_error || out.truncated());
  out.Set(kProbeRequests, {}, ++requests_);
  out.Set(kProbeDuration, {}, Seconds(Clock::now() - begin));
  if (const QueryFile& file = probe_.queries; !file.path.empty())
    out.Set(kQueryFileError, {{"filename", file.path}, {"hashsum", file.sha256}}, !file.errors.empty());
  // A limit or a lack of rights is only logged. Common rules page for an error, and these may never go away.
  error.Update(tables_.CheckLimits(Clock::now()));
  error.Update(denial);
  return error;
}

}  // namespace

std::vector<ProbeTarget> ProbesOf(const std::shared_ptr<DataSetBoard>& board) {
  return board->With([&](const DataSet& d) {
    // A server that was restored from the state file is no member yet, but needs a label of its own.
    Members servers = d.members().all();
    std::set<MemberId> discovered;
    for (auto& server : d.discovered().all()) {
      const MemberId id{server.group, server.name};
      const HostPort address = ParseHostPort(server.address).value_or(HostPort());
      if (d.options().Site(id.site) == nullptr) continue;
      if (servers[id].address.host.empty()) servers[id].address = {address.host, address.port};
      discovered.insert(id);
    }
    // A direct probe remains when its name turns out to stand for several members.
    for (auto& site : d.members().configured().sites)
      for (auto& entry : site.members)
        if (site.probe.direct) servers[{site.name, entry.name}].address = {entry.host, entry.port, true};
    std::vector<ProbeTarget> probes;
    for (auto& [id, server] : servers) {
      if (!server.address.configured && !discovered.contains(id)) continue;
      const std::string label = LabelOf(servers, id);
      ProbeTarget& probe = probes.emplace_back();
      probe.name = d.options().name + "/" + label;
      probe.labels = {{"pg_cluster", d.options().name}, {"target_site", id.site}, {"member", label}};
      for (auto& given : d.options().Site(id.site)->labels) probe.labels.push_back(given);
      const ConnectionOptions& login = d.options().Site(id.site)->connection;
      probe.Make<PostgresProber>(board, id, At(login, server.address), d.options().table_databases,
                                 d.options().Site(id.site)->probe);
    }
    return probes;
  });
}
