// What --check-config=connect says about the application's databases. It logs in itself, because the check ends before
// the polls have measured the databases, and scrapes no /probe.
#include <algorithm>

#include "common/app/configuration.h"
#include "common/text/strings.h"
#include "common/verdict/lost_data.h"
#include "exporters/postgres-ha/eyes/session.h"
#include "exporters/postgres-ha/eyes/size_survey.h"
#include "exporters/postgres-ha/groups.h"

namespace {

constexpr Duration kCheckTimeout = std::chrono::seconds(5);

// What the polls have found.
struct Leader {
  DataSetOptions options;
  SiteOptions site;
  MemberAddress address;
  std::optional<MemberAddress> address_for_clients;
};

std::optional<Leader> LeaderOf(const DataSet& data_set) {
  const auto member = data_set.members().all().find(data_set.history().leader());
  if (member == data_set.members().all().end() || !member->second.Writable()) return std::nullopt;
  return Leader{.options = data_set.options(),
                .site = *data_set.options().Site(member->first.site),
                .address = member->second.address,
                .address_for_clients = data_set.AddressForClients(member->second.poll.last.end)};
}

// A survey that fails returns the databases that it has measured so far.
DataSize SurveyOf(const ConnectionOptions& login) {
  const Deadline deadline = Deadline::In(kCheckTimeout);
  Connection connection(login);
  SizeSurvey survey(std::chrono::seconds(1));
  std::optional<DataSize> size;
  while (!size) {
    const auto responses = connection.Run({survey.NextStep()}, deadline);
    size = survey.Record(responses.ok() ? responses->back() : responses.status(), Clock::now());
  }
  return *size;
}

// Returns the largest database that may be the application's, or a word for the user to replace.
std::string LikelyDatabaseOf(const Leader& leader) {
  auto databases = SurveyOf(At(leader.site.connection, leader.address)).databases;
  std::erase_if(databases, [&](auto& item) {
    const auto& [name, size] = item;
    const bool is_unused = size.oid < kFirstUserOid && !(size.rows > 0) && !(size.bytes > 0);
    return is_unused || size.is_template || IsTransient(leader.options.transient, name);
  });
  const auto largest = std::ranges::max_element(databases, {}, [](auto& item) {
    return std::tuple(item.second.bytes, item.first != kFallbackDatabase, item.second.is_used);
  });
  return largest == databases.end() ? "APP_DATABASE" : largest->first;
}

void AddMissingDeclaration(const Leader& leader, std::vector<CoverageGap>& gaps) {
  const DataSetOptions& options = leader.options;
  const std::set<std::string> declared = options.DeclaredDatabases();
  // Many users name `postgres` only because it is always there.
  const bool declares_any = declared.size() > declared.count(kFallbackDatabase);
  if (declares_any || std::ranges::count(options.transient, "*") > 0) return;
  const std::string likely = LikelyDatabaseOf(leader);
  if (declared.contains(likely)) return;
  const bool is_plain = likely.find_first_not_of("abcdefghijklmnopqrstuvwxyz_0123456789") == likely.npos;
  std::string why = "Name the application's database, so that it pages when it is emptied or dropped.";
  why += leader.site.probe.direct ? " Without a file, name it in the connection string."
                                  : " Without a file, set SENTINEL_POSTGRES_DATABASE.";
  gaps.push_back({.why = why,
                  .lines = {"database: " + (is_plain || likely == "APP_DATABASE" ? likely : Quoted(likely))},
                  .entry = {"clusters", options.name, options.sites.size() > 1 ? leader.site.name : ""}});
}

// Returns the login with which the rows of this database are counted, if there is one.
std::optional<ConnectionOptions> CountingLoginOf(const Leader& leader, const std::string& database) {
  const DataSetOptions& options = leader.options;
  const bool is_applications = options.application && options.application->connection.database == database;
  const auto is_skipped = [&](const char* name) {
    return std::ranges::count(leader.site.probe.skipped_collectors, name) > 0;
  };
  const bool reads_tables = std::ranges::count(options.table_databases, database) > 0 &&
                            !(is_skipped("stat_user_tables") && is_skipped("statio_user_tables"));
  ConnectionOptions login = At(leader.site.connection, leader.address);
  login.may_fall_back = false;
  if (is_applications) return At(options.application->connection, leader.address_for_clients.value_or(leader.address));
  if (login.database == database) return login;
  login.database = database;
  return reads_tables ? std::optional(login) : std::nullopt;
}

std::string GrantConnect(const std::string& database, const ConnectionOptions& login) {
  return "GRANT CONNECT ON DATABASE " + QuoteIdentifier(database) + " TO " +
         (login.user.empty() ? "EXPORTER_ROLE" : QuoteIdentifier(login.user)) + ";";
}

void AddUncountedRows(const Leader& leader, const std::string& database, std::vector<CoverageGap>& gaps) {
  const std::string rows = "The rows of database " + database + " in " + leader.options.name;
  const std::string uncounted = rows + " are not counted, so it may be emptied unnoticed";
  const std::optional<ConnectionOptions> login = CountingLoginOf(leader, database);
  if (!login) {
    gaps.push_back({.why = uncounted + ". Name it in the key database of each site, or in application."});
    return;
  }
  Connection connection(*login);
  const Deadline deadline = Deadline::In(kCheckTimeout);
  absl::Status status = connection.Open(deadline);
  if (status.ok()) status = MeasureDatabase(connection, deadline).status();
  connection.CloseAtServer();
  const bool is_own = database == leader.site.connection.database;
  const bool is_applications =
      leader.options.application && leader.options.application->connection.database == database;
  if (status.ok()) {
    if (!is_own && !is_applications)
      gaps.push_back({.why = rows + " are counted only while Prometheus scrapes the series of its tables."});
    return;
  }
  const std::string error(status.message());
  const std::string words = ServerWords(error);
  CoverageGap& gap =
      gaps.emplace_back(CoverageGap{.why = uncounted + ": " + words + (words.ends_with('.') ? "" : ".")});
  if (!BarsFromDatabase(error)) return;
  if (is_own && !is_applications && leader.site.connection.may_fall_back)
    gap.why += " The exporter connects to postgres instead.";
  gap.why += " Allow the role for that database in pg_hba.conf, run this as a superuser, and restart the exporter:";
  gap.commands = {GrantConnect(database, *login)};
}

// Returns why a lasting session at this address stays in the configured database, if it does. That of the polls
// does no harm without a pooler, because it leaves when an operator locks the database.
std::optional<std::string> ConfinementOf(const ConnectionOptions& login, bool is_route) {
  const Deadline deadline = Deadline::In(2 * kCheckTimeout);
  Session session(login, kCheckTimeout, is_route);
  SqlLook look;
  while (session.See(deadline, look).ok() && look.is_leaving) session.GiveWay(look, deadline);
  return is_route || session.connection().shares_session() ? session.renewal().confinement() : std::nullopt;
}

void AddSessionsInTheWay(const Leader& leader, std::vector<CoverageGap>& gaps) {
  const ConnectionOptions login = WithTimeout(leader.site.connection, leader.site.query_timeout.AtLeast(kCheckTimeout));
  if (login.database == kFallbackDatabase) return;
  const std::string harm =
      "The exporter keeps a session in database " + login.database + " of " + leader.options.name +
      ". So DROP DATABASE, pg_restore --clean --create, renaming it and using it as a template may fail. "
      "Stop the exporter before them";
  std::vector<std::pair<MemberAddress, bool>> addresses = {{leader.address, false}};
  for (const RouteOptions& route : leader.site.routes)
    if (route.kind == RouteKind::kReadWrite) addresses.push_back({{route.host, route.port}, true});
  for (const auto& [address, is_route] : addresses) {
    const std::optional<std::string> why = ConfinementOf(At(login, address), is_route);
    if (!why) continue;
    gaps.push_back({.why = harm + ", or let it use the database postgres at " + ToText({address.host, address.port}) +
                           " (" + *why +
                           "). For that, the role needs a free slot, and access to postgres in pg_hba.conf and in any "
                           "pooler. Run this as a "
                           "superuser, and restart the exporter:",
                    .commands = {GrantConnect(kFallbackDatabase, login)}});
    return;
  }
}

std::vector<CoverageGap> GapsWithoutLeader(const DataSet& data_set) {
  const auto is_standby = [](auto& item) { return item.second.sql && item.second.sql->in_recovery; };
  if (data_set.options().DeclaredDatabases().empty() || std::ranges::none_of(data_set.members().all(), is_standby))
    return {};
  return {{.why = "In " + data_set.options().name +
                  ", only standbys respond. Lost data is noticed only on the primary, so monitor that, too."}};
}

}  // namespace

std::vector<CoverageGap> DataGapsOf(DataSetBoard& board) {
  const std::optional<Leader> leader = board.With(LeaderOf);
  if (!leader) return board.With(GapsWithoutLeader);
  std::vector<CoverageGap> gaps;
  AddMissingDeclaration(*leader, gaps);
  for (const std::string& database : leader->options.DeclaredDatabases()) AddUncountedRows(*leader, database, gaps);
  AddSessionsInTheWay(*leader, gaps);
  if (std::ranges::count(leader->options.table_databases, "*") > 0)
    gaps.push_back({.why = "In " + leader->options.name +
                           ", \"*\" in table_statistics declares no database. Add the names of those that must last."});
  return gaps;
}
