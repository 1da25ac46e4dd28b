#include "common/app/app.h"
#include "common/app/configuration.h"
#include "exporters/postgres-ha/groups.h"
#include "exporters/postgres-ha/server_parameters.h"
#include "exporters/postgres-ha/usual_exporter.h"

namespace {

// What `docker run -e` gives.
std::string FromVariables() {
  return WithAdvisedKeys({
                MapOf("defaults", {Given("user", "PGUSER"), GivenSecret("password", "PGPASSWORD")}),
                "clusters: [" + MapOf({Given("name", "PATRONI_SCOPE", "postgres"),
                                       GivenKey("accept_data_loss"), GivenKey("expected_members"), GivenKey("query_timeout"),
                                       GivenKey("transient"), Given("database", "SENTINEL_POSTGRES_DATABASE"),
                                       GivenList("patroni", "PATRONI_URL", "http"),
                                       MapOf("routes", {Given("rw", "ROUTE_RW"), Given("ro", "ROUTE_RO")}),
                                       IsSet("ETCD_URL") ? MapOf("etcd", {GivenList("endpoints", "ETCD_URL", "http"), "watch: true"})
                                                         : ""}) +
                    "]"});
}

}  // namespace

int main(int argc, char** argv) {
  TakeParameterVariables();
  return Main({.name = "postgres-ha-exporter",
               .summary = "Monitors PostgreSQL servers and clusters, and measures their outages and failovers.",
               .port = 10061,
               .load = LoadGroups,
               .variables = {{"PATRONI_URL", "the Patroni URL of one member, or several separated by commas"},
                             {"PATRONI_SCOPE", "the name of the cluster [postgres]"},
                             {"PGUSER", "the exporter's role"},
                             {"PGPASSWORD", "its password; or PGPASSWORD_FILE"},
                             {"SENTINEL_POSTGRES_DATABASE", "the application's database, whose loss pages"},
                             {"ROUTE_RW", "HOST:PORT to which applications write"},
                             {"ROUTE_RO", "HOST:PORT from which they read"},
                             {"ETCD_URL", "the URLs of the etcd members, separated by commas; requires PATRONI_SCOPE"}},
               .from_variables = FromVariables,
               .replaces = PostgresExporter(),
               .advised_keys = {"accept_data_loss", "accept_differences", "expected_members", "forget_after",
                                "objectives.lock_queue", "objectives.rto", "query_timeout", "transient"}},
              argc, argv);
}
