#include "exporters/postgres-ha/connection_options.h"

#include <sys/stat.h>

#include <algorithm>

#include "absl/strings/str_replace.h"

namespace {

// After this long without an acknowledgement TCP itself gives the way up (milliseconds).
constexpr const char* kTcpUserTimeout = "5000";
// Should we or the way to us be gone, the server ends the session within 20 s, and not after the two hours of the kernel.
constexpr const char* kTcpOptions =
    "-c tcp_keepalives_idle=10 -c tcp_keepalives_interval=5 -c tcp_keepalives_count=2 -c tcp_user_timeout=20000";
// Should we be the one that hangs, the server ends our statements itself. The rest is what the role or the server may
// have set otherwise: where names are looked up, and an isolation that standbys refuse. They are set after the
// login. With it they would apply to a login trigger, and hide the server's values in pg_settings.
constexpr std::pair<const char*, const char*> kSessionSettings[] = {{"statement_timeout", "2000"},
                                                                    {"lock_timeout", "200"},
                                                                    {"idle_in_transaction_session_timeout", "5000"},
                                                                    {"search_path", "pg_catalog"},
                                                                    {"default_transaction_isolation", "read committed"}};

// A setting for the role takes precedence over one for the database, and one for both over either. One for the session's
// own database comes last. It hides the server's value, so PostgreSQL's default replaces it.
std::string AdoptSynchronousCommit(const std::string& database) {
  return "(select pg_catalog.set_config('synchronous_commit', case when is_own then 'on' else value end, false)"
         " from (select pg_catalog.split_part(setting, '=', 2) as value,"
         "   datname is not distinct from pg_catalog.current_database() as is_own"
         "   from pg_catalog.pg_db_role_setting left join pg_catalog.pg_database as d on d.oid = setdatabase,"
         "   pg_catalog.unnest(setconfig) as setting where setting like 'synchronous_commit=%'"
         "   and setrole in (0, (select oid from pg_catalog.pg_roles where rolname = session_user))"
         "   and (setdatabase = 0 or datname in (pg_catalog.current_database(), " + SqlLiteral(database) + "))"
         "   order by is_own, setrole desc, setdatabase desc limit 1) as chosen)";
}

}  // namespace

std::string SqlLiteral(const std::string& text) {
  return "E'" + absl::StrReplaceAll(text, {{"'", "''"}, {"\\", "\\\\"}}) + "'";
}

std::string ClaimStatement(int pid, const std::optional<std::string>& stands_in_for) {
  std::string text =
      "select pg_catalog.inet_client_port(), pg_catalog.set_config('application_name', 'sentinel_exporter', false)";
  if (stands_in_for) text += ", " + AdoptSynchronousCommit(*stands_in_for);
  for (auto& [name, value] : kSessionSettings)
    text += std::string(", pg_catalog.set_config('") + name + "', '" + value + "', false)";
  return text + " where pg_catalog.pg_backend_pid() = " + std::to_string(pid);
}

std::string WhyNoHost(const std::string& host) {
  if (host.starts_with('/')) {
    struct stat found;
    bool directory = stat(host.c_str(), &found) == 0 && S_ISDIR(found.st_mode);
    return directory ? "" : host + ": the socket directory does not exist";
  }
  if (std::count(host.begin(), host.end(), ':') == 1)
    return host + ": not a host; the port has a key of its own";
  if (host.find_first_of(", /@[]") != std::string::npos) return host + ": not a host name or address";
  return "";
}

std::vector<std::pair<std::string, std::string>> ConnectionParameters(const ConnectionOptions& o,
                                                                      const std::string& password,
                                                                      const std::string& address,
                                                                      bool with_options) {
  std::vector<std::pair<std::string, std::string>> parameters = {
      {"host", o.server_name.empty() ? o.host : o.server_name},
      {"hostaddr", address},
      {"port", o.port ? std::to_string(o.port) : ""},
      {"user", o.user},
      {"password", password},
      {"dbname", o.database},
      {"sslmode", o.sslmode},
      {"sslrootcert", o.sslrootcert},
      {"sslcert", o.sslcert},
      {"sslkey", o.sslkey},
      {"options", with_options && o.session_settings ? kTcpOptions : ""},
      {"tcp_user_timeout", kTcpUserTimeout},
      {"gssencmode", "disable"},
      {"target_session_attrs", "any"},
      {"client_encoding", "UTF8"}};
  parameters.insert(parameters.end(), o.safeguards.begin(), o.safeguards.end());  // The last value of a key counts.
  std::erase_if(parameters, [](auto& parameter) { return parameter.second.empty(); });
  return parameters;
}
