#include "exporters/postgres-ha/usual_exporter.h"

#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <tuple>

#include "absl/strings/ascii.h"
#include "common/app/configuration.h"
#include "common/endpoint/host_port.h"
#include "common/endpoint/machines.h"
#include "common/endpoint/ssl_mode.h"
#include "common/system/file.h"
#include "common/text/strings.h"
#include "exporters/postgres-ha/config.h"
#include "exporters/postgres-ha/data_source.h"

namespace {

using Warnings = std::vector<std::string>;

constexpr int kDefaultPostgresPort = 5432;
constexpr std::size_t kMaxSettingFileBytes = 64 << 10;
constexpr const char* kPartsOfDataSource[] = {"DATA_SOURCE_URI",       "DATA_SOURCE_URI_FILE", "DATA_SOURCE_USER",
                                              "DATA_SOURCE_USER_FILE", "DATA_SOURCE_PASS",     "DATA_SOURCE_PASS_FILE"};

// Returns nothing if the variable is neither true nor false, as Go spells these.
std::optional<bool> SwitchVariable(const std::string& name) {
  const std::string value = AsciiLower(Trim(VariableText(name), " \"'"));
  if (value == "true" || value == "t" || value == "1") return true;
  if (value == "false" || value == "f" || value == "0") return false;
  return std::nullopt;
}

std::vector<std::string> ListVariable(const std::string& name) {
  std::vector<std::string> items;
  for (const std::string& item : Listed(name))
    if (const std::string_view bare = Trim(item, " \"'"); !bare.empty()) items.emplace_back(bare);
  return items;
}

// postgres_exporter has only flags for its collectors. These are the variables that they set here.
std::string CollectorVariable(std::string_view collector) {
  return "PG_EXPORTER_COLLECTOR_" + absl::AsciiStrToUpper(std::string(collector));
}

// The file that NAME_FILE names wins over NAME, and the blanks around its text do not count.
absl::StatusOr<std::string> FileOrVariable(const std::string& name) {
  if (!IsSet(name + "_FILE")) return VariableText(name);
  const auto text = ReadFile(VariableText(name + "_FILE"), kMaxSettingFileBytes);
  if (!text.ok()) return absl::InvalidArgumentError(name + "_FILE: the file " + std::string(text.status().message()));
  return std::string(Trim(*text));
}

// Whether the key password_file finds this password in the file. A pipe can be read only once.
bool CanBeReadAgain(const std::string& file, const std::string& password) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(file, ignored) && ReadSecret(file).value_or("") == password;
}

// The servers that the variables name, as they are given.
struct GivenSources {
  std::string variable;
  std::vector<DataSource> sources;
  std::string password_file = {};  // If there is one, it holds the password of all sources.
};

absl::StatusOr<GivenSources> ParseSourceVariable(const std::string& variable, const std::string& text) {
  auto sources = ParseDataSources(text, /*needs_scheme=*/variable == "DATA_SOURCE_NAME");
  if (sources.ok()) return GivenSources{variable, *std::move(sources)};
  return absl::InvalidArgumentError(variable +
                                    " is not a connection string: " + std::string(sources.status().message()));
}

absl::StatusOr<GivenSources> ReadSourceInParts() {
  const auto uri = FileOrVariable("DATA_SOURCE_URI");
  const auto user = FileOrVariable("DATA_SOURCE_USER");
  const auto password = FileOrVariable("DATA_SOURCE_PASS");
  for (const auto* part : {&uri, &user, &password})
    if (!part->ok()) return part->status();
  auto given = ParseSourceVariable(IsSet("DATA_SOURCE_URI_FILE") ? "DATA_SOURCE_URI_FILE" : "DATA_SOURCE_URI", *uri);
  if (!given.ok()) return given;
  for (DataSource& source : given->sources) {
    if (!user->empty()) source.user = *user;
    if (!password->empty()) source.password = *password;
  }
  const std::string file = VariableText("DATA_SOURCE_PASS_FILE");
  if (!password->empty() && CanBeReadAgain(file, *password)) given->password_file = file;
  return given;
}

absl::StatusOr<GivenSources> ReadGivenSources(Warnings& warnings) {
  if (!IsSet("DATA_SOURCE_NAME") && !IsSet("DATA_SOURCE_URI") && !IsSet("DATA_SOURCE_URI_FILE"))
    return absl::InvalidArgumentError("a flag of postgres_exporter is given, but no server: set DATA_SOURCE_NAME");
  if (!IsSet("DATA_SOURCE_NAME")) return ReadSourceInParts();
  for (const std::string part : kPartsOfDataSource)
    if (IsSet(part)) warnings.push_back(part + " is ignored, because DATA_SOURCE_NAME is set");
  return ParseSourceVariable("DATA_SOURCE_NAME", VariableText("DATA_SOURCE_NAME"));
}

std::string IgnoredParameterWarning(const std::string& variable, const std::string& parameter) {
  static constexpr std::pair<std::string_view, std::string_view> kEquivalents[] = {
      {"connect_timeout", "a scrape waits for at most 8 s"}, {"passfile", "set PGPASSFILE"}};
  if (parameter.empty())
    return variable + ": an unknown parameter is ignored; if it is part of the password, escape or quote that";
  const std::string ignored = variable + ": the parameter " + parameter + " is ignored";
  for (auto& [name, equivalent] : kEquivalents)
    if (name == parameter) return ignored + ": " + std::string(equivalent);
  return ignored;
}

// Returns the file of the system's certificate authorities. Before version 16, libpq has no name for them.
std::string SystemCaFile() {
  if (IsSet("SSL_CERT_FILE")) return VariableText("SSL_CERT_FILE");
  for (const char* file : {"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt"})
    if (access(file, R_OK) == 0) return file;
  return "system";
}

std::string NameOfOwnUser() {
  const passwd* entry = getpwuid(geteuid());
  return entry != nullptr ? entry->pw_name : "postgres";
}

// Fills in libpq's variables, and then the defaults of postgres_exporter's driver, some of which are not libpq's.
DataSource WithDefaults(DataSource source) {
  const auto complete = [](std::string& field, const std::string& variable, const std::string& or_else) {
    if (field.empty()) field = IsSet(variable) ? VariableText(variable) : or_else;
  };
  complete(source.host, "PGHOST", "localhost");
  if (source.port == 0) source.port = ParseExact<int>(VariableText("PGPORT")).value_or(kDefaultPostgresPort);
  complete(source.user, "PGUSER", NameOfOwnUser());
  complete(source.database, "PGDATABASE", source.user);
  const auto libpq = LibpqDefaults();
  complete(source.sslrootcert, "PGSSLROOTCERT", libpq.at("sslrootcert"));
  complete(source.sslmode, "PGSSLMODE", libpq.at("sslmode").starts_with("verify-") ? libpq.at("sslmode") : "require");
  source.sslmode = SslModeThatVerifies(source.sslmode, source.sslrootcert);
  const bool has_own_cas = access((VariableText("HOME") + "/.postgresql/root.crt").c_str(), R_OK) == 0;
  const bool lacks_cas = source.sslrootcert.empty() && source.sslmode.starts_with("verify-") && !has_own_cas;
  if (lacks_cas || source.sslrootcert == "system") source.sslrootcert = SystemCaFile();
  return source;
}

// Returns the parameters that the server would give a session of postgres_exporter.
ServerParameters SessionParameters(const DataSource& source, Warnings& warnings) {
  auto [parameters, has_other_words] = OptionsOfVariables(source.options);
  if (has_other_words)
    warnings.push_back((source.options.empty() ? "PGOPTIONS" : "the parameter options") +
                       std::string(": a word is ignored, because it is not -c NAME=VALUE"));
  for (const auto& [name, value] : source.server_parameters) parameters[name] = value;
  return parameters;
}

// The rules take exporters that report the same pg_cluster for observers of one cluster. So a local server is named
// after this machine.
std::string ClusterNameOf(const DataSource& source) {
  const bool is_local =
      source.host.starts_with('/') || source.host == "localhost" || source.host == "127.0.0.1" || source.host == "::1";
  const std::string host = is_local ? HostName() : source.host;
  return source.port == kDefaultPostgresPort ? host : ToText({host, source.port});
}

std::vector<std::string> ConstantLabels(Warnings& warnings) {
  std::map<std::string, std::string> labels;
  for (const std::string& item : ListVariable("PG_EXPORTER_CONSTANT_LABELS")) {
    const std::vector<std::string_view> parts = Split(item, '=');
    const std::string name(Trim(parts[0]));
    if (parts.size() == 2 && IsSeriesLabelName(name))
      labels[name] = Trim(parts[1], " \"'");
    else
      warnings.push_back(
          "PG_EXPORTER_CONSTANT_LABELS: an item is ignored, because it is not name=value or the name is reserved");
  }
  std::vector<std::string> entries;
  for (auto& [name, value] : labels)
    if (!value.empty()) entries.push_back(Quoted(name) + ": " + Quoted(value));
  return entries;
}

// postgres_exporter takes 0 for the default.
std::string GivenUnlessZero(const std::string& key, const std::string& variable) {
  return VariableText(variable) == "0" ? "" : Given(key, variable);
}

std::string StatementsYaml() {
  const std::string prefix = CollectorVariable("stat_statements");
  return MapOf("statements", {GivenUnlessZero("limit", prefix + "_LIMIT"),
                              SwitchVariable(prefix + "_INCLUDE_QUERY") == true ? "texts: true" : "",
                              GivenUnlessZero("text_length", prefix + "_QUERY_LENGTH"),
                              "skip_databases: " + QuotedList(ListVariable(prefix + "_EXCLUDE_DATABASES")),
                              "skip_users: " + QuotedList(ListVariable(prefix + "_EXCLUDE_USERS"))});
}

// The entries of `probe` that all servers share.
std::vector<std::string> ProbeEntries(Warnings& warnings) {
  std::vector<std::string> skipped;
  for (std::string_view collector : kProbeCollectors)
    if (SwitchVariable(CollectorVariable(collector)) == false) skipped.emplace_back(collector);
  if (SwitchVariable("PG_EXPORTER_DISABLE_SETTINGS_METRICS") == true) skipped.emplace_back("settings");
  return {"direct: true",
          "tolerate_broken_queries: true",
          MapOf("labels", ConstantLabels(warnings)),
          "skip_collectors: " + QuotedList(skipped),
          "skip_databases: " + QuotedList(ListVariable("PG_EXPORTER_EXCLUDE_DATABASES")),
          StatementsYaml(),
          GivenUnlessZero("long_transaction", CollectorVariable("long_running_transactions") + "_THRESHOLD")};
}

std::vector<std::string> AddedCollectors() {
  std::vector<std::string> added;
  for (std::string_view collector : kOptionalCollectors) {
    const bool is_default = collector == "stat_progress_vacuum";
    if (SwitchVariable(CollectorVariable(collector)).value_or(is_default)) added.emplace_back(collector);
  }
  return added;
}

std::string QueryFilePath() { return std::string(Trim(VariableText("PG_EXPORTER_EXTEND_QUERY_PATH"), " \"'")); }

std::vector<std::string> DiscoveredDatabases() {
  if (SwitchVariable("PG_EXPORTER_AUTO_DISCOVER_DATABASES") != true) return {};
  std::vector<std::string> included = ListVariable("PG_EXPORTER_INCLUDE_DATABASES");
  if (included.empty()) return {"*"};
  for (const std::string& excluded : ListVariable("PG_EXPORTER_EXCLUDE_DATABASES")) std::erase(included, excluded);
  return included;
}

// One server, which several connection strings may name with different databases. The first gives the login.
struct UsualServer {
  DataSource login;
  std::string cluster;
  std::vector<std::string> databases;
  std::map<std::string, ServerParameters> parameters = {};  // By database.

  bool has_parameters() const {
    return std::ranges::any_of(parameters, [](auto& of_database) { return !of_database.second.empty(); });
  }
  std::string member() const { return ToText({login.host, login.port}); }
};

absl::StatusOr<std::vector<UsualServer>> GroupByServer(const std::vector<DataSource>& sources, Warnings& warnings) {
  const auto protection = [](const DataSource& s) { return std::tie(s.sslmode, s.sslrootcert, s.safeguards); };
  std::vector<UsualServer> servers;
  for (const DataSource& given : sources) {
    const DataSource source = WithDefaults(given);
    auto server =
        std::ranges::find_if(servers, [&](const UsualServer& known) { return known.cluster == ClusterNameOf(source); });
    if (server == servers.end()) server = servers.insert(server, {source, ClusterNameOf(source), {}});
    if (protection(source) != protection(server->login))
      return absl::InvalidArgumentError("DATA_SOURCE_NAME: the connection strings for " + server->member() +
                                        " share one login, so give them the same sslmode and other TLS parameters");
    if (source.user != server->login.user)
      warnings.push_back("DATA_SOURCE_NAME: the database " + source.database + " is read as " + server->login.user +
                         ", so its tables and custom queries have no series unless that role may read them");
    server->databases.push_back(source.database);
    const ServerParameters parameters = SessionParameters(source, warnings);
    if (server->parameters.emplace(source.database, parameters).first->second != parameters)
      warnings.push_back("DATA_SOURCE_NAME: custom queries run once in the database " + source.database +
                         ", with the parameters of its first connection string");
  }
  if (IsSet("PATRONI_SCOPE")) servers.at(0).cluster = VariableText("PATRONI_SCOPE");
  return servers;
}

std::string QuerySessionsYaml(const UsualServer& server) {
  std::vector<std::string> sessions;
  for (const auto& [database, parameters] : server.parameters) {
    std::vector<std::string> entries;
    for (const auto& [name, value] : parameters) entries.push_back(Quoted(name) + ": " + Quoted(value));
    sessions.push_back(MapOf({"database: " + Quoted(database), MapOf("parameters", entries)}));
  }
  return server.has_parameters() ? ListOf("query_sessions", sessions) : "";
}

std::string ClusterYaml(const UsualServer& server, const std::string& password_file, std::vector<std::string> probe) {
  const auto entry = [](const std::string& key, const std::string& value) {
    return value.empty() ? "" : key + ": " + Quoted(value);
  };
  const DataSource& login = server.login;
  std::string password =
      password_file.empty() ? entry("password", login.password) : entry("password_file", password_file);
  if (password.empty()) password = GivenSecret("password", "PGPASSWORD");
  const std::string member =
      MapOf({entry("name", server.member()), entry("host", login.host), "port: " + std::to_string(login.port)});
  std::vector<std::string> databases = DiscoveredDatabases();
  probe.push_back("query_databases: " + QuotedList(databases));
  probe.push_back("master_databases: " + QuotedList(server.databases));
  probe.push_back(QuerySessionsYaml(server));
  databases.insert(databases.end(), server.databases.begin(), server.databases.end());
  // Nothing tells how far away the server is, so the polls wait as long as for another site.
  std::vector<std::string> entries = {entry("name", server.cluster),
                                      ListOf("members", {member}),
                                      entry("user", login.user),
                                      password,
                                      entry("database", login.database),
                                      entry("sslmode", login.sslmode),
                                      entry("sslrootcert", login.sslrootcert),
                                      entry("sslcert", login.sslcert),
                                      entry("sslkey", login.sslkey),
                                      Given("query_timeout", "SENTINEL_QUERY_TIMEOUT", "2s"),
                                      GivenKey("accept_data_loss"),
                                      GivenKey("transient"),
                                      GivenKey("expected_members"),
                                      "table_statistics: " + QuotedList(databases),
                                      "collectors: " + QuotedList(AddedCollectors()),
                                      entry("queries_file", QueryFilePath()),
                                      MapOf("probe", probe)};
  for (const auto& [key, value] : login.safeguards) entries.push_back(entry(key, value));
  return MapOf(entries);
}

absl::StatusOr<UsualConfiguration> ReadUsualConfiguration() {
  Warnings warnings;
  const auto given = ReadGivenSources(warnings);
  if (!given.ok()) return given.status();
  for (const DataSource& source : given->sources)
    for (const std::string& parameter : source.other_parameters)
      warnings.push_back(IgnoredParameterWarning(given->variable, parameter));

  const auto servers = GroupByServer(given->sources, warnings);
  if (!servers.ok()) return servers.status();
  if (QueryFilePath().empty() && std::ranges::any_of(*servers, &UsualServer::has_parameters))
    warnings.push_back(
        "the session's parameters, such as application_name, options and search_path, are ignored: "
        "they apply only to custom queries");
  const std::vector<std::string> probe = ProbeEntries(warnings);
  std::vector<std::string> clusters;
  std::vector<std::string> targets;
  for (const UsualServer& server : *servers) {
    clusters.push_back(ClusterYaml(server, given->password_file, probe));
    const std::string target = server.cluster + "/" + server.member();
    // The series of two servers would collide on one page.
    if (targets.empty())
      targets.push_back(target);
    else
      warnings.push_back(given->variable + ": the usual port serves only the first server; scrape " + server.member() +
                         " through /discovery on the exporter's own port");
  }
  // Each poll counts as a commit in the user's graphs, and each test of the disk as a temporary file.
  const std::string watch = MapOf("watch", {"interval: 1s", "disk_test: auto"});
  return UsualConfiguration{.yaml = WithAdvisedKeys({ListOf("clusters", clusters), watch}),
                            .targets = targets,
                            .warnings = warnings,
                            .errors = QueryFilePath().empty() ? Warnings() : ReadQueryFile(QueryFilePath()).errors};
}

// The texts live as long as the program.
std::vector<UsualSetting> CollectorSettings() {
  static const auto* const kNames = [] {
    auto* names = new std::map<std::string, std::string>();
    for (std::string_view collector : kProbeCollectors)
      names->emplace(CollectorVariable(collector), "collector." + std::string(collector));
    for (std::string_view collector : kOptionalCollectors)
      names->emplace(CollectorVariable(collector), "collector." + std::string(collector));
    return names;
  }();
  std::vector<UsualSetting> settings;
  for (auto& [variable, flag] : *kNames)
    settings.push_back({.use = UsualSetting::kObeyed, .variable = variable, .flag = flag, .is_switch = true});
  return settings;
}

}  // namespace

std::string WithAdvisedKeys(std::vector<std::string> entries) {
  entries.insert(entries.end(),
                 {GivenKey("forget_after"), GivenList("accept_differences", "SENTINEL_ACCEPT_DIFFERENCES"),
                  MapOf("objectives", {GivenKey("objectives.rto"), GivenKey("objectives.lock_queue")})});
  return MapOf(entries);
}

UsualExporter PostgresExporter() {
  using enum UsualSetting::Use;
  constexpr std::string_view kOwnTimeouts = "the statistics may take 8 s, and custom queries as long as the scrape";
  std::vector<UsualSetting> settings = CollectorSettings();
  settings.insert(
      settings.end(),
      {{kServer, "DATA_SOURCE_NAME", "", "postgresql://USER:PASSWORD@HOST:PORT/DATABASE?sslmode=MODE, or key=value"},
       {kServer, "DATA_SOURCE_URI", "datasource.uri",
        "HOST:PORT/DATABASE, with DATA_SOURCE_USER and DATA_SOURCE_PASS or their _FILE"},
       {kServer, "DATA_SOURCE_URI_FILE", "datasource.uri-file", "a file that holds DATA_SOURCE_URI"},
       {kObeyed, "DATA_SOURCE_USER"},
       {kObeyed, "DATA_SOURCE_USER_FILE", "datasource.user-file"},
       {kSecret, "DATA_SOURCE_PASS"},
       {kObeyed, "DATA_SOURCE_PASS_FILE", "datasource.pass-file"},
       {kObeyed, "PATRONI_SCOPE"},
       {kListenAddress, "PG_EXPORTER_WEB_LISTEN_ADDRESS", "web.listen-address"},
       {kMetricsPath, "PG_EXPORTER_WEB_TELEMETRY_PATH", "web.telemetry-path"},
       {kObeyed, "PG_EXPORTER_AUTO_DISCOVER_DATABASES", "auto-discover-databases", "", true},
       {kObeyed, "PG_EXPORTER_INCLUDE_DATABASES", "include-databases"},
       {kObeyed, "PG_EXPORTER_EXCLUDE_DATABASES", "exclude-databases"},
       {kObeyed, "PG_EXPORTER_CONSTANT_LABELS", "constantLabels"},
       {kObeyed, "PG_EXPORTER_DISABLE_SETTINGS_METRICS", "disable-settings-metrics", "", true},
       {kObeyed, "PG_EXPORTER_EXTEND_QUERY_PATH", "extend.query-path"},
       {kObeyed, "PG_EXPORTER_COLLECTOR_STAT_STATEMENTS_LIMIT", "collector.stat_statements.limit"},
       {kObeyed, "PG_EXPORTER_COLLECTOR_STAT_STATEMENTS_INCLUDE_QUERY", "collector.stat_statements.include_query", "",
        true},
       {kObeyed, "PG_EXPORTER_COLLECTOR_STAT_STATEMENTS_QUERY_LENGTH", "collector.stat_statements.query_length"},
       {kObeyed, "PG_EXPORTER_COLLECTOR_STAT_STATEMENTS_EXCLUDE_DATABASES",
        "collector.stat_statements.exclude_databases"},
       {kObeyed, "PG_EXPORTER_COLLECTOR_STAT_STATEMENTS_EXCLUDE_USERS", "collector.stat_statements.exclude_users"},
       {kObeyed, "PG_EXPORTER_COLLECTOR_LONG_RUNNING_TRANSACTIONS_THRESHOLD",
        "collector.long_running_transactions.threshold"},
       {kIgnored, "PG_EXPORTER_DISABLE_DEFAULT_METRICS", "disable-default-metrics",
        "no series is lost; to serve fewer, use --no-collector.NAME", true},
       {kIgnored, "PG_EXPORTER_METRIC_PREFIX", "metric-prefix",
        "the series with any prefix but pg will be missing; rename those of pg with metric_relabel_configs"},
       {kIgnored, "PG_EXPORTER_COLLECTION_TIMEOUT", "collection-timeout", kOwnTimeouts},
       {kIgnored, "", "collector.xlog_location",
        "pg_xlog_location_bytes will be missing, which only servers before version 10 have", true},
       {kIgnored, "", "collector.*", "the series that it adds will be missing", true},
       {kIgnored, "", "auto-discover-databases.max-concurrency", "the databases are read one at a time"},
       {kIgnored, "", "wrap-large-counters", "counters never wrap", true},
       {kIgnored, "", "web.max-requests", "simultaneous scrapes share one result"},
       {kIgnored, "", "web.disable-exporter-metrics", "of those series, only process_* are served", true},
       {kIgnored, "", "web.systemd-socket", "disable the socket unit, and use --web.listen-address", true},
       {kIgnored, "", "dumpmaps", "", true},
       {kIgnored, "PGCONNECT_TIMEOUT", "", "a scrape waits for at most 8 s"},
       {kIgnored, "PG_EXPORTER_*"},
       {kIgnored, "DATA_SOURCE_*"}});
  return {.name = "postgres_exporter",
          .port = 9187,
          .settings = settings,
          .configuration = ReadUsualConfiguration,
          .config_keys = {"auth_modules"}};
}
