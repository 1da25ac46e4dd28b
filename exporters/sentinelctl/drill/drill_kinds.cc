#include "exporters/sentinelctl/drill/parts.h"

namespace sentinelctl {
namespace {

constexpr char kPostgres[] = R"(service="postgres",scope=$scope)";
constexpr char kWritePort[] = R"(service="postgres_rw",scope=$scope)";
constexpr char kRedis[] = R"(service="redis",scope=$scope)";
constexpr char kUsers[] = R"(service="site",scope="all")";
constexpr char kAnySite[] = R"(service="site")";
constexpr char kDatabases[] = R"(service="postgres")";

std::string Selector(const std::string& metric, const std::string& labels) { return metric + "{" + labels + "}"; }

// Selects the timestamps that lie within this drill, after correcting the exporters' clocks. Prometheus replicas repeat
// job and instance, so the offset is aggregated.
std::string AfterStart(const std::string& when, const std::string& labels) {
  const std::string series = Selector(when, labels);
  return "(" + series + " - on (job, instance) group_left () max by (job, instance) (sentinel_exporter_time_seconds" +
         " - timestamp(sentinel_exporter_time_seconds)) or " + series + ") > $start";
}

// Returns the worst value that any exporter measured during this drill.
std::string SinceStart(const std::string& metric, const std::string& when, const std::string& labels) {
  return "max(" + Selector(metric, labels) + " and " + AfterStart(when, labels) + ")";
}

std::string Unmeasured(const std::string& events) {
  return "label_replace(" + events + R"(, "unmeasured", "yes", "", ""))";
}

// An event is measured if any exporter has an upper bound for it.
std::string Events(const std::string& bound, const std::string& when, const std::string& labels) {
  const std::string event = AfterStart(when, labels);
  return "max by (scope) (" + event + " and " + Selector(bound, labels) + ") or on (scope) " +
         Unmeasured("max by (scope) (" + event + ")");
}

std::string OutageBegan(const std::string& labels) {
  return Selector("ha_open_outage_start_timestamp_seconds", labels) + " or " +
         AfterStart("ha_last_outage_end_timestamp_seconds", labels);
}

std::string Failover(const std::string& labels) {
  return Selector("ha_last_failover_info", labels + R"(,kind="failover")") + " and on (instance) " +
         AfterStart("ha_last_failover_timestamp_seconds", labels);
}

// Has a result if the count is positive, and not below its value at the start.
std::string AsMany(const std::string& metric) { return "sum(" + metric + ") >= sum(" + metric + " @ $start) > 0"; }

std::string Objective(const std::string& metric, const std::string& labels) {
  return "min(" + Selector(metric, labels) + ")";
}

Criterion Rto(const std::string& name, const std::string& labels) {
  constexpr char kBound[] = "ha_last_outage_high_seconds";
  return {.name = name + " (RTO)",
          .measured = SinceStart(kBound, "ha_last_outage_end_timestamp_seconds", labels),
          .limit = Objective("ha_rto_objective_seconds", labels),
          .events = Events(kBound, "ha_last_outage_start_timestamp_seconds", labels)};
}

Criterion Rpo(const std::string& labels) {
  constexpr char kBound[] = "ha_last_failover_lost_high_seconds";
  return {.name = "writes lost (RPO)",
          .measured = SinceStart(kBound, "ha_last_failover_timestamp_seconds", labels),
          .limit = Objective("ha_rpo_objective_seconds", labels),
          .events = Events(kBound, "ha_last_failover_timestamp_seconds", labels)};
}

Criterion Optional(Criterion criterion) {
  criterion.is_optional = true;
  return criterion;
}

std::string Restored(const std::string& aggregate, const std::string& metric) {
  return aggregate + "(" + metric + "{drill=$scope} and backup_drill_timestamp_seconds{drill=$scope} > $start)";
}

DrillKind DatabaseFailover() {
  return {"database-failover",
          "Kill the leader, as in step 4 of test-1-database-failover.md",
          "Start the old leader, as in step 6",
          R"(ha_look_interval_seconds{service="postgres"})",
          "scope",
          "PostgresFailover|PostgresNoFailoverCandidate|PostgresStandbyMissing|PostgresReadRouteDown",
          "pg_cluster",
          {{"the database or its write port is down",
            R"(min(ha_service_up{service=~"postgres|postgres_rw",scope=$scope}) == 1)"},
           {"there is no failover candidate", AsMany("postgres_ha_patroni_failover_candidates{pg_cluster=$scope}")},
           {"failover is paused", "max(postgres_ha_patroni_paused{pg_cluster=$scope}) == 0"}},
          OutageBegan(kPostgres),
          {{"failover to another member", Failover(kPostgres)},
           Rto("database down", kPostgres),
           Optional(Rto("write port down", kWritePort)),
           Rpo(kPostgres)}};
}

DrillKind RedisFailover() {
  return {"redis-failover",
          "Kill the master, as in step 4 of test-2-redis-failover.md",
          "Start the old master, as in step 6",
          R"(ha_look_interval_seconds{service="redis"})",
          "scope",
          "RedisFailover|RedisReplicaMissing",
          "master_name",
          {{"Redis is down", "min(" + Selector("ha_service_up", kRedis) + ") == 1"},
           {"no failover is possible", "min(redis_sentinel_failover_possible{master_name=$scope}) == 1"},
           {"a replica is missing", AsMany("redis_sentinel_eligible_replicas{master_name=$scope}")}},
          OutageBegan(kRedis),
          {{"failover to a replica", Failover(kRedis)}, Rto("Redis down", kRedis)}};
}

DrillKind SiteFailover() {
  // A database without a failover has lost nothing, provided that it is up in the end.
  const std::string state = Selector("ha_service_up", kDatabases);
  Criterion lost = Optional(Rpo(kDatabases));
  const std::string objectives = Selector("ha_rpo_objective_seconds", kDatabases);
  lost.limit = "min by (scope) (" + objectives + ")";
  lost.measured = "max(" + Selector("ha_last_failover_lost_high_seconds", kDatabases) + " and " +
                  AfterStart("ha_last_failover_timestamp_seconds", kDatabases) + " unless on (scope) min by (scope) (" +
                  objectives + " @ $start) > $limit) or max(" + state + " == 1) * 0";
  return {"site-failover",
          "Disconnect the preferred site, as in step 5 of test-2-site-failover.md",
          "Check that no standby has replaced a leader of that site, then reconnect it, as in step 7",
          "",
          "",
          "SiteDown|SiteFailoverAwaited",
          "",
          {{"a site is down", R"(min(ha_service_up{service="site"}) == 1)"},
           {"clients are not all sent to the preferred site", R"(max(site_mode{mode="normal"}) == 1)"},
           {"a database is down, or its state is unknown",
            "absent(last_over_time(" + state + "[10m] @ $start) unless on (scope) " + state + " == 1)"}},
          OutageBegan(kAnySite),
          {{"failover to the other site", Failover(kAnySite)}, Rto("clients without the site", kUsers), lost}};
}

DrillKind BackupRestore() {
  return {"backup-restore",
          "Run sentinel-restore-drill, as in step 4 of test-3-backup-restore.md",
          "Nothing needs repair",
          R"(backup_drill_age_objective_seconds{drill!~".+-failover|backup-restore|dns-autonomy"})",
          "drill",
          "BackupDrillFailed",
          "drill",
          {{"the last backup failed", "min(backup_last_run_success) == 1"}},
          "backup_drill_timestamp_seconds{drill=$scope} > $start",
          {{"restore verified", Restored("min", "backup_drill_success") + " == 1"},
           {"tables restored", Restored("min", "backup_drill_tables"), "vector(1)", "", true},
           {"rows restored", Restored("min", "backup_drill_rows"), "vector(1)", "", true},
           Optional({"time to restore (RTO)", Restored("max", "backup_drill_restore_seconds"),
                     Objective("backup_drill_restore_objective_seconds", "drill=$scope")}),
           Optional({"age of the newest data (RPO)", Restored("max", "backup_drill_lost_seconds"),
                     Objective("backup_drill_lost_objective_seconds", "drill=$scope")})}};
}

DrillKind DnsAutonomy() {
  // An exporter that restarts has missed some time, and counts from 0 again.
  const std::string all_restarted =
      "min(changes(sentinel_exporter_start_time_seconds[$elapsed]) and on (job, instance) pihole_configured) > 0";
  return {"dns-autonomy",
          "Stop everything else, then all Pi-holes but one, as in steps 4 to 6 of test-4-dns-autonomy.md",
          "Check that no other site was promoted meanwhile, then start everything again, as in step 7",
          "",
          "",
          "(Postgres|Redis|Site|Backup).+|Piholes?Down",
          "",
          {{"a Pi-hole does not resolve or block", "min(pihole_filtering) == max(pihole_configured)"},
           {"another service is down", "(min(ha_service_up) or vector(1)) == 1"}},
          "min(pihole_filtering) < max(pihole_configured)",
          {{"everything else was down", R"((count(ha_service_up{service!~"dns|dns_route"} == 1) or vector(0)) == 0)"},
           {"one Pi-hole alone served for a minute", "max(max_over_time(pihole_filtering[1m])) == 1"},
           {.name = "time without a resolving and blocking Pi-hole",
            .measured = R"(max(ha_unavailable_seconds_total{service="dns",scope="all"} - )"
                        R"(ha_unavailable_seconds_total{service="dns",scope="all"} @ $start))",
            .limit = "vector(0)",
            .events = Unmeasured(all_restarted)},
           {"fewest resolving and blocking Pi-holes", "min(min_over_time(pihole_filtering[$elapsed]))", "vector(1)", "",
            true}}};
}

}  // namespace

const std::vector<DrillKind>& DrillKinds() {
  static const auto* all =
      new std::vector<DrillKind>{DatabaseFailover(), RedisFailover(), SiteFailover(), BackupRestore(), DnsAutonomy()};
  return *all;
}

}  // namespace sentinelctl
