# Mistakes that people make with such rules. rule: where it is made; old, new: what (all of its places
# in the rule); alert: whose tests must notice, if the rule is a record. The script adds a forgotten `for` to them.

# ---- Evidence: leader and routes
- {rule: "postgres:service_up:fresh", alert: PostgresNoLeader, name: minimum over observers,
   old: max by, new: min by}
- {rule: "postgres:service_up:fresh", alert: PostgresNoLeader, name: no freshness guard,
   old: "fresh(", new: "("}
- {rule: "postgres:open_outage_seconds:fresh", alert: PostgresNoLeader,
   name: an outage that only one observer sees counts, old: "and on (service, scope)",
   new: "or on (service, scope)"}
- {rule: "postgres:open_outage_seconds:fresh", alert: PostgresNoLeader, name: the earliest of the beginnings,
   old: "min by", new: "max by"}
- {rule: "postgres:open_outage_seconds:fresh", alert: PostgresNoLeader, name: an outage grows while nobody scrapes,
   old: "fresh(ha_open_outage_seconds{service=~\"postgres.*\"})",
   new: "time() - (timestamp(ha_open_outage_seconds) - ha_open_outage_seconds)"}
- {rule: "postgres:promotion_patience_seconds", alert: PostgresNoLeader, name: ttl without loop_wait,
   old: "postgres_ha_patroni_ttl_seconds + postgres_ha_patroni_loop_wait_seconds",
   new: postgres_ha_patroni_ttl_seconds}
- {rule: "postgres:promotion_patience_seconds", alert: PostgresNoLeader,
   name: silent without Patroni, old: "or on (scope) 0 *", new: "and on (scope) 0 *"}
- {rule: PostgresNoLeader, name: boundary, old: "> on", new: ">= on"}
- {rule: "postgres:planned_outage", alert: PostgresNoLeader, name: a shutdown excuses any outage, old: "- on", new: "+ on"}
- {rule: PostgresNoLeader, name: no margin,
   old: "group_left () postgres:promotion_patience_seconds",
   new: "group_left () (postgres:promotion_patience_seconds - 15)"}
- {rule: PostgresNoLeader, name: no keep_firing_for, old: "keep_firing_for: 2m", new: "keep_firing_for: 0s"}
- {rule: PostgresNoLeader, name: a number instead of the metric,
   old: "group_left () postgres:promotion_patience_seconds",
   new: "group_left () (0 * postgres:promotion_patience_seconds + 50)"}
- {rule: PostgresNoLeader, name: the cause of another data set, old: "scope=%q}", new: "scope!=%q}"}
- {rule: PostgresNoLeader, name: of every service, old: '{service="postgres"}', new: '{service=~"postgres_rw"}'}
- {rule: PostgresPromoteByHand, name: also where somebody takes over, old: "about_to_take_over|", new: ""}
- {rule: PostgresPromoteByHand, name: at once, old: "> scalar(postgres:promotion_margin_seconds)", new: "> 0"}
- {rule: "postgres:split_brain_seconds:recent", alert: PostgresSplitBrain, name: the gauge alone,
   old: "ha_split_brain_seconds_total{service=\"postgres\"}\n              - min_over_time(ha_split_brain_seconds_total{service=\"postgres\"}[5m]) > 0",
   new: "vector(1) < 0"}
- {rule: "postgres:split_brain_seconds:recent", alert: PostgresSplitBrain, name: a growth that is extrapolated,
   old: "ha_split_brain_seconds_total{service=\"postgres\"}\n              - min_over_time(ha_split_brain_seconds_total{service=\"postgres\"}[5m]) > 0",
   new: "increase(ha_split_brain_seconds_total{service=\"postgres\"}[5m]) > 0"}
- {rule: "postgres:split_brain_seconds:recent", alert: PostgresSplitBrain, name: the first seconds of a young process are missed,
   old: "and on (job, instance)", new: "unless on (job, instance)"}
- {rule: "postgres:split_brain_seconds:recent", alert: PostgresSplitBrain, name: the counter's value instead of its increase,
   old: "and on (job, instance) postgres:young_exporters",
   new: ""}
- {rule: "postgres:split_brain_seconds:recent", alert: PostgresSplitBrain, name: no gauge, old: '{service="postgres"} == 1', new: '{service="postgres"} == 2'}
- {rule: "postgres:split_brain_seconds:recent", alert: PostgresSplitBrain, name: no freshness guard,
   old: "< scalar(postgres:freshness_seconds)", new: ">= 0"}
- {rule: "postgres:split_brain_seconds:recent", alert: PostgresSplitBrain, name: both observers must have seen it, old: "max by (service, scope) (",
   new: "min by (service, scope) (0 * ha_split_brain_seconds_total or "}
- {rule: "postgres:routes_at_fault", alert: PostgresWriteRouteDown, name: also without a leader,
   old: "and on (job, instance, scope) ha_service_up{service=\"postgres\"} == 1", new: ""}
- {rule: "postgres:routes_at_fault", alert: PostgresWriteRouteDown, name: another observer sees the leader,
   old: "and on (job, instance, scope) ha_service_up{service=\"postgres\"} == 1", new: "and on (scope) ha_service_up{service=\"postgres\"} == 1"}
- {rule: "postgres:routes_at_fault", alert: PostgresWriteRouteDown, name: the leader has just come back,
   old: "<= scalar(postgres:route_patience_seconds)", new: "< 0"}
- {rule: PostgresWriteRouteDown, name: also for the wrong role,
   old: "unless on (scope) postgres:write_route_wrong_role_seconds:increase3m", new: ""}
- {rule: PostgresWriteRouteDown, name: one scrape is enough,
   old: "> scalar(postgres:route_patience_seconds)", new: "> 15"}
- {rule: "postgres:write_route_wrong_role_seconds:increase3m", alert: PostgresWriteRouteDown,
   name: the route for reading counts, old: 'route="rw",', new: ""}
- {rule: "postgres:write_route_wrong_role_seconds:increase3m", alert: PostgresWriteRouteReadOnly,
   name: 0 seconds count, old: "> 0", new: ">= 0"}
- {rule: "postgres:write_route_wrong_role_seconds:increase3m", alert: PostgresWriteRouteReadOnly, name: a range of one scrape a minute,
   old: "[3m]", new: "[1m]"}
- {rule: "postgres:routes_at_fault", alert: PostgresWriteRouteReadOnly, name: also without a leader,
   old: "and on (job, instance, scope) ha_service_up{service=\"postgres\"} == 1", new: ""}
- {rule: "postgres:routes_at_fault", alert: PostgresReadRouteDown, name: also without a leader,
   old: "and on (job, instance, scope) ha_service_up{service=\"postgres\"} == 1", new: ""}

# ---- Evidence: standbys
- {rule: "postgres:replication_lag_seconds:fresh", alert: PostgresReplicationLag,
   name: an observer that does not see the member is believed, old: "and postgres_ha_member_up == 1",
   new: ""}
- {rule: "postgres:replication_lag_seconds:fresh", alert: PostgresReplicationLag,
   name: minimum over observers, old: max by, new: min by}
- {rule: "postgres:replication_lag_seconds:fresh", alert: PostgresReplicationLag,
   name: a member that nobody sees lags,
   old: "and on (pg_cluster, target_site, member) postgres:member_up:fresh == 1", new: ""}
- {rule: "postgres:replication_lag_seconds:fresh", alert: PostgresReplicationLag, name: no freshness guard,
   old: "fresh(", new: "("}
- {rule: "postgres:replication_lag_seconds:fresh", alert: PostgresReplicationLag,
   name: only by an observer that sees leader and member, old: "or\n", new: "and\n"}
- {rule: PostgresReplicationLag, name: boundary, old: "> on", new: ">= on"}
- {rule: PostgresReplicationLag, name: a number instead of the metric,
   old: "> on (pg_cluster) group_left ()\n          max by (pg_cluster) (postgres_ha_replication_lag_objective_seconds)",
   new: "> 10"}
- {rule: "postgres:delayed_on_purpose", alert: PostgresReplicationLag, name: a delay on purpose counts as lag,
   old: "- on (pg_cluster, target_site, member) (", new: "+ on (pg_cluster, target_site, member) ("}
- {rule: "postgres:delayed_on_purpose", alert: PostgresReplicationLag, name: a delay on purpose hides all lag,
   old: "<= on (pg_cluster) group_left ()", new: ">= on (pg_cluster) group_left () -1 +"}
- {rule: PostgresReplicationLag, name: for of one scrape a minute and its delay,
   old: "for: 90s", new: "for: 75s"}
- {rule: PostgresReplicationLag, name: one that is fed from the archive lags,
   old: "unless on (pg_cluster, member) postgres:lagging_on_purpose", new: ""}
- {rule: "postgres:replication_lag_seconds:fresh", alert: PostgresReplicationLag, name: samples of a scrape a minute are too old,
   old: "fresh(postgres_ha_replication_lag_seconds)", new: "(postgres_ha_replication_lag_seconds and time() - timestamp(postgres_ha_replication_lag_seconds) < 60)"}
- {rule: "postgres:replication_lag_seconds:fresh", alert: PostgresReplicationLag, name: one that streams lags for who does not see it,
   old: "unless on (pg_cluster, target_site, member) postgres_ha_replication_receiver_streaming == 1", new: ""}
- {rule: "postgres:archive_fed", alert: PostgresReplicationLag, name: an old leader is fed from the archive,
   old: "unless on (pg_cluster, target_site, member)\n          max_over_time(postgres_ha_member_writable[1d]) == 1",
   new: ""}
- {rule: "postgres:archive_fed", alert: PostgresReplicationLag, name: a broken stream is none for ever,
   old: "[1d])) == 0", new: "[15s])) == 0"}
- {rule: PostgresNoFailoverCandidate, name: absent instead of 0,
   old: "postgres:failover_candidates:fresh == 0", new: "absent(postgres:failover_candidates:fresh)"}
- {rule: "postgres:failover_candidates:fresh", alert: PostgresNoFailoverCandidate, name: minimum over observers,
   old: "max by (pg_cluster, target_site) (fresh", new: "min by (pg_cluster, target_site) (fresh"}
- {rule: "postgres:failover_candidates:fresh", alert: PostgresNoFailoverCandidate,
   name: the other site's, old: "and on (pg_cluster, target_site) fresh(postgres_ha_member_writable) == 1",
   new: ""}
- {rule: "postgres:sites_expecting_standby", alert: PostgresNoFailoverCandidate,
   name: a site of one member, old: "> 1", new: ">= 1"}
- {rule: "postgres:own_replicas", alert: PostgresNoFailoverCandidate, name: a standby cluster has none to promote here,
   old: 'unless on (pg_cluster, target_site) postgres_ha_patroni_role{role="standby_leader"} == 1', new: ""}
- {rule: "postgres:failover_candidates:fresh", alert: PostgresNoFailoverCandidate, name: together with a site without any,
   old: "unless on (pg_cluster) postgres:sites_without_standby", new: ""}
- {rule: "postgres:healthy_members:count", alert: PostgresStandbyMissing, name: missing details counted as down,
   old: "unless on (pg_cluster, target_site, member) (\n              max by (pg_cluster, target_site, member) (\n                postgres_ha_replication_receiver_streaming) == 0\n              unless",
   new: "and on (pg_cluster, target_site, member) (\n              max by (pg_cluster, target_site, member) (\n                postgres_ha_replication_receiver_streaming) == 1\n              unless"}
- {rule: "postgres:healthy_members:count", alert: PostgresSiteWithoutStandby, name: one that is fed from the archive is none,
   old: "unless on (pg_cluster, target_site, member) postgres:archive_fed", new: ""}
- {rule: "postgres:healthy_members:count", alert: PostgresStandbyMissing,
   name: a diverged one is healthy, old: "(postgres_ha_member_diverged) == 1", new: "(postgres_ha_member_diverged) == 2"}
- {rule: "postgres:healthy_members:count", alert: PostgresStandbyMissing,
   name: one of another data set is healthy, old: "(postgres_ha_member_foreign) == 1", new: "(postgres_ha_member_foreign) == 2"}
- {rule: "postgres:member_up:fresh", alert: PostgresStandbyMissing, name: minimum over observers,
   old: max by, new: min by}
- {rule: "postgres:member_up:fresh", alert: PostgresStandbyMissing, name: no freshness guard,
   old: "fresh(", new: "("}
- {rule: "postgres:healthy_members:count", alert: PostgresSiteWithoutStandby,
   name: a count of none is missing, old: "or 0 * max by (pg_cluster, target_site) (postgres_ha_expected_members)",
   new: ""}
- {rule: PostgresStandbyMissing, name: also without a leader,
   old: "and on (pg_cluster) postgres:leader_up:fresh == 1", new: ""}
- {rule: PostgresStandbyMissing, name: together with no failover candidate,
   old: "unless on (pg_cluster, target_site) postgres:failover_candidates:fresh == 0", new: "",
   alert: PostgresNoFailoverCandidate}
- {rule: PostgresStandbyMissing, name: together with a site without any,
   old: "unless on (pg_cluster, target_site) postgres:sites_without_standby", new: ""}
- {rule: PostgresStandbyMissing, name: boundary, old: ") > 0\n          and", new: ") >= 0\n          and"}
- {rule: PostgresStandbyMissing, name: wrong join, old: "- on (pg_cluster, target_site)",
   new: "- on (pg_cluster)", alert: PostgresSiteWithoutStandby}
- {rule: PostgresSiteWithoutStandby, name: also without a leader,
   old: "and on (pg_cluster) postgres:leader_up:fresh == 1", new: ""}
- {rule: PostgresSiteWithoutStandby, name: plain absent,
   old: "postgres:sites_without_standby and", new: "absent(postgres_ha_member_up == 1) and"}
- {rule: "postgres:sites_without_standby", alert: PostgresSiteWithoutStandby, name: the silence of one observer is enough,
   old: "unless on (pg_cluster, target_site) (",
   new: "and on (pg_cluster, target_site) (0 * postgres_ha_expected_members or "}
- {rule: "postgres:sites_without_standby", alert: PostgresSiteWithoutStandby, name: any site will do,
   old: "postgres:member_up:fresh == 0\n            and on (pg_cluster, member)",
   new: "postgres:member_up:fresh == 1\n            and on (pg_cluster, member)"}
- {rule: "postgres:site_prospective_loss_seconds:fresh", alert: PostgresRpoAtRisk,
   name: the site's worst member, old: "min by (pg_cluster, target_site)", new: "max by (pg_cluster, target_site)"}
- {rule: "postgres:site_prospective_loss_seconds:fresh", alert: PostgresRpoAtRisk,
   name: an observer that does not see the member is believed, old: "and postgres_ha_member_up == 1",
   new: ""}
- {rule: "postgres:site_prospective_loss_seconds:fresh", alert: PostgresRpoAtRisk, name: no freshness guard,
   old: "fresh(", new: "("}
- {rule: "postgres:site_prospective_loss_seconds:fresh", alert: PostgresRpoAtRisk, name: one that streams lacks much for who does not see it,
   old: "postgres_ha_replication_receiver_streaming == 1",
   new: "postgres_ha_replication_receiver_streaming == 2"}
- {rule: "postgres:loss_beyond_rpo_seconds", alert: PostgresRpoAtRisk, name: boundary, old: "> on", new: ">= on"}
- {rule: PostgresMemberDiverged, name: no merging of observers,
   old: "max by (pg_cluster, target_site, member) (", new: "("}
- {rule: PostgresMemberDiverged, name: bytes without proof, old: "and postgres_ha_member_diverged == 1",
   new: ""}
- {rule: PostgresMemberDiverged, name: no freshness guard,
   old: "fresh(", new: "("}

# ---- Evidence: servers, and upkeep
- {rule: "postgres:canary_up:fresh", alert: PostgresHungPostmaster, name: minimum over observers,
   old: max by, new: min by}
- {rule: "postgres:canary_up:fresh", alert: PostgresHungPostmaster, name: no freshness guard,
   old: "fresh(", new: "("}
- {rule: PostgresClientsBlocked, name: boundary, old: ">= scalar", new: "> scalar"}
- {rule: PostgresClientsBlocked, name: minimum over observers, old: max by, new: min by}
- {rule: PostgresClientsBlocked, name: no freshness guard, old: "fresh(", new: "("}
- {rule: PostgresHungPostmaster, name: also when the member is down,
   old: "and on (pg_cluster, target_site, member) postgres:member_up:fresh == 1", new: ""}
- {rule: "postgres:etcd_healthy:count", alert: PostgresDcsWithoutQuorum, name: missing endpoints counted as down,
   old: "sum by (pg_cluster, target_site) (\n", new: "sum by (pg_cluster, target_site) (0 * postgres_ha_etcd_endpoints or\n"}
- {rule: "postgres:etcd_healthy:count", alert: PostgresDcsWithoutQuorum, name: up is enough,
   old: "(postgres_ha_etcd_healthy or postgres_ha_etcd_up)", new: postgres_ha_etcd_up}
- {rule: "postgres:etcd_healthy:count", alert: PostgresDcsMemberDown, name: minimum over observers,
   old: max by, new: min by}
- {rule: PostgresDcsMemberDown, name: together with the lost quorum,
   old: "(postgres:etcd_healthy:count > 0)", new: "postgres:etcd_healthy:count"}
- {rule: PostgresDcsWithoutQuorum, name: the silence of all is enough though Patroni reaches them,
   old: "max by (pg_cluster, target_site) (postgres_ha_etcd_up) == 0",
   new: "max by (pg_cluster, target_site) (postgres_ha_etcd_up) == 2"}
- {rule: PostgresDcsWithoutQuorum, name: what Patroni saw long ago counts,
   old: "[2m])) > 0", new: "[2m])) >= 0"}
- {rule: PostgresDcsWithoutQuorum, name: Patroni knows better than a member that cannot commit,
   old: "max by (pg_cluster, target_site) (postgres_ha_etcd_up) == 0",
   new: "max by (pg_cluster, target_site) (postgres_ha_etcd_up) >= 0"}
- {rule: PostgresArchiverFailing, name: standbys too,
   old: "and on (pg_cluster, target_site, member) postgres:member_writable:fresh == 1", new: ""}
- {rule: PostgresArchiverFailing, name: archiving off,
   old: "and on (pg_cluster, target_site, member) postgres_ha_archiver_enabled == 1", new: ""}
- {rule: "postgres:unarchived_seconds", alert: PostgresArchiverFailing, name: never archived is no failure, old: "unless max by", new: "and max by"}
- {rule: "postgres:unarchived_seconds", alert: PostgresArchiverFailing, name: the counter's increase instead of the times,
   old: "max by (pg_cluster, target_site, member) (\n                postgres_ha_archiver_last_success_timestamp_seconds)\n              <",
   new: "            time() - increase(postgres_ha_archiver_failed_total[5m]) <"}
- {rule: "postgres:unarchived_seconds", alert: PostgresArchiverFailing, name: boundary, old: "            < max by", new: "            <= max by"}
- {rule: "postgres:unarchived_seconds", alert: PostgresArchiverFailing, name: boundary of those that wait, old: "> scalar", new: ">= scalar"}
- {rule: PostgresSlotRetention, name: sum over observers, old: "max by (pg_cluster, target_site, member, slot)",
   new: "sum by (pg_cluster, target_site, member, slot)"}
- {rule: PostgresSlotRetention, name: boundary, old: "> on", new: ">= on"}
- {rule: PostgresOldTransaction, name: an old sample of one observer,
   old: "            max by (pg_cluster, target_site, member) (\n              postgres_ha_oldest_transaction",
   new: "            min by (pg_cluster, target_site, member) (\n              postgres_ha_oldest_transaction"}
- {rule: PostgresOldTransaction, name: prepared ones forgotten, old: _oldest_prepared_transaction_,
   new: _oldest_other_transaction_}
- {rule: PostgresOldTransaction, name: an open one hides the prepared one,
   old: '"of", "prepared", "", ""', new: '"of", "", "", ""'}
- {rule: PostgresOldTransaction, name: boundary, old: "> on", new: ">= on"}
- {rule: PostgresWraparoundApproaching, name: boundary, old: "> max by", new: ">= max by"}
- {rule: PostgresSequenceRunningOut, name: boundary, old: ">= scalar", new: "> scalar"}
- {rule: PostgresDcsAlarm, name: boundary, old: "> 0", new: ">= 0"}

# ---- Blindness
- {rule: "postgres:without_verdict", alert: PostgresNobodyLooking, name: plain absent,
   old: "max by (service, scope) (ha_look_interval_seconds{service=~\"postgres|postgres_r.\"})\n          unless on (service, scope) postgres:service_up:fresh",
   new: "absent(ha_service_up{service=\"postgres\"})"}
- {rule: "postgres:unseen_members:count", alert: PostgresNobodyLooking, name: a member for each observer,
   old: "max by (pg_cluster, member, state)", new: "max by (pg_cluster, member, state, instance)"}
- {rule: "postgres:unseen_members:count", alert: PostgresNobodyLooking, name: whoever answers is unseen, too,
   old: '{state!~"primary|read_only|standby"}', new: ""}
- {rule: PostgresNobodyLooking, name: an alert for each service, old: "max by (scope) (postgres:without_verdict)",
   new: "postgres:without_verdict"}
- {rule: "postgres:without_verdict", alert: PostgresNobodyLooking, name: joined by scope alone, old: "unless on (service, scope)", new: "unless on (scope)"}
- {rule: "postgres:without_verdict", alert: PostgresNobodyLooking, name: seen down is taken for blindness,
   old: "postgres:service_up:fresh", new: "postgres:service_up:fresh == 1"}
- {rule: "postgres:without_verdict", alert: PostgresNobodyLooking, name: a leftover verdict is believed,
   old: "postgres:service_up:fresh", new: "max by (service, scope) (ha_service_up)"}
- {rule: "postgres:without_verdict", alert: PostgresNobodyLooking, name: no merging of observers,
   old: "max by (service, scope) (ha_look_interval_seconds{service=~\"postgres|postgres_r.\"})",
   new: "ha_look_interval_seconds{service=~\"postgres|postgres_r.\"}"}
- {rule: "postgres:without_verdict", alert: PostgresNobodyLooking, name: who watches only standbys is blind,
   old: "unless on (service, scope) postgres:leader_elsewhere", new: ""}
- {rule: "postgres:leader_elsewhere", alert: PostgresNobodyLooking, name: also if no member answers,
   old: "postgres:member_up:fresh == 1", new: "postgres:member_up:fresh"}
- {rule: PostgresNoExporter, name: silent while one of them is known,
   old: "} == 1 or", new: "} or"}
- {rule: PostgresNoExporter, name: any exporter of any kind, old: 'up{job="postgres-ha"}', new: up}
- {rule: PostgresExporterDown, name: also the only one, old: 'and on (job) up{job="postgres-ha"} == 1', new: ""}
- {rule: PostgresReloadFailed, name: of every exporter,
   old: "and on (job, instance)", new: "unless on (job, instance) 0 >"}
- {rule: PostgresReloadFailed, name: all of them together, old: "max by (job, instance)", new: "max by (job)"}
- {rule: PostgresLagUnknown, name: also without a leader,
   old: "and on (pg_cluster) postgres:leader_up:fresh == 1", new: ""}
- {rule: PostgresLagUnknown, name: also of primaries, old: ') == 1', new: ') >= 0'}

# ---- Events
- {rule: PostgresFailover, name: changes of the counter instead of the time,
   old: "time() - topk by (service, scope) (1,\n            max_over_time(postgres:last_failover_timestamp_seconds{kind!=\"switchover\"}[1h]))\n          < scalar(postgres:event_window_seconds)",
   new: "changes(ha_failovers_total[1h]) > 0"}
- {rule: PostgresFailover, name: a switchover ends it,
   old: "max_over_time(postgres:last_failover_timestamp_seconds{kind!=\"switchover\"}[1h])",
   new: "postgres:last_failover_timestamp_seconds{kind!=\"switchover\"}"}
- {rule: PostgresFailover, name: a switchover alarms, old: '{kind!="switchover"}', new: ""}
- {rule: "postgres:last_failover_timestamp_seconds", alert: PostgresFailover, name: no merging of observers,
   old: "max by (service, scope, from, to, kind) (", new: "("}
- {rule: "postgres:last_failover_timestamp_seconds", alert: PostgresFailover, name: the oldest that is known,
   old: topk by, new: bottomk by}
- {rule: PostgresFailover, name: boundary, old: "< scalar", new: "<= scalar"}
- {rule: PostgresLeaderCrashing, name: one crash more, old: ">= scalar", new: "> scalar"}
- {rule: "postgres:crashes:increase1h", alert: PostgresLeaderCrashing, name: old crashes count,
   old: "- min_over_time", new: "- 0 * min_over_time"}
- {rule: PostgresRtoMissed, name: boundary, old: "> on", new: ">= on"}
- {rule: PostgresRtoMissed, name: a number instead of the metric,
   old: "> on (service, scope) postgres:rto_objective_seconds", new: "> 120"}
- {rule: PostgresRtoMissed, name: closed outages only,
   old: "postgres:overdue_outage_seconds or", new: ""}
- {rule: PostgresRtoMissed, name: a short open outage hides the long one,
   old: "postgres:overdue_outage_seconds or (postgres:reportable_outage_seconds >", new: "((min by (service, scope) (ha_open_outage_seconds) or postgres:reportable_outage_seconds) >"}
- {rule: "postgres:rto_objective_seconds", alert: PostgresRtoMissed, name: reading counts, too,
   old: "postgres|postgres_rw", new: "postgres.*"}
- {rule: "postgres:outage_limit_seconds", alert: PostgresRtoMissed, name: maximum over observers,
   old: "2 * ha_last_outage_high", new: "999 * ha_last_outage_high"}
- {rule: "postgres:last_outage_low_seconds", alert: PostgresRtoMissed, name: an outage of long ago,
   old: "and time() - postgres:end_timestamp_seconds < scalar(postgres:event_window_seconds)", new: ""}
- {rule: "postgres:outage_limit_seconds", alert: PostgresRtoMissed, name: an exporter that started during the outage limits it,
   old: "< on (service, scope) group_left () postgres:outage_start_timestamp_seconds", new: "< 1e12"}
- {rule: "postgres:outage_limit_seconds", alert: PostgresRtoMissed, name: a wide range is a limit,
   old: "2 * ha_last_outage_high_seconds - ha_last_outage_low_seconds", new: "ha_last_outage_high_seconds + 0"}
- {rule: "postgres:outage_limit_seconds", alert: PostgresRtoMissed, name: a lower bound is a limit, old: "+ 1e9", new: "+ 0"}
- {rule: "postgres:outage_limit_seconds", alert: PostgresRtoMissed, name: a blind exporter is a witness,
   old: ">= count_over_time(ha_look_interval_seconds[5m])", new: ">= 0"}
- {rule: "postgres:witnessed_outage_seconds", alert: PostgresRtoMissed, name: an exporter that joins late counts,
   old: "or on (service, scope) ha_open", new: "or ha_open"}
- {rule: "postgres:reportable_outage_seconds", alert: PostgresRtoMissed, name: an acceptable outage is forgotten in a gap,
   old: "acceptable_outage_end_timestamp_seconds[65m]", new: "acceptable_outage_end_timestamp_seconds[5m]"}
- {rule: "postgres:reportable_outage_seconds", alert: PostgresRtoMissed, name: the end of an outage is the same in each scrape,
   old: "[65m]) + 5", new: "[65m]) + 0.001"}
- {rule: "postgres:acceptable_outage_end_timestamp_seconds", alert: PostgresRtoMissed, name: acceptable before all were scraped,
   old: "< time() - 90", new: "<= time()"}
- {rule: PostgresRtoMissed, name: a short outage ends it,
   old: "max_over_time(postgres:missed_outage_end_timestamp_seconds[1h])",
   new: "postgres:missed_outage_end_timestamp_seconds"}
- {rule: "postgres:missed_outage_end_timestamp_seconds", alert: PostgresRtoMissed, name: a minute in which one was not yet scraped is remembered,
   old: "offset 90s", new: "offset 1s"}
- {rule: PostgresRtoMissed, name: remembered for ever,
   old: "time() - max_over_time(postgres:missed_outage_end_timestamp_seconds[1h])\n                < scalar",
   new: "time() - max_over_time(postgres:missed_outage_end_timestamp_seconds[1h])\n                < 2 * scalar"}
- {rule: "postgres:lost_bytes:max1h", alert: PostgresDataLost, name: the next change ends it,
   old: "max_over_time(postgres:lost_bytes:low[1h])", new: "postgres:lost_bytes:low"}
- {rule: "postgres:lost_seconds:max1h", alert: PostgresDataLost, name: the next change ends it,
   old: "max_over_time(postgres:lost_seconds:low[1h])", new: "postgres:lost_seconds:low"}
- {rule: "postgres:lost_bytes:max1h", alert: PostgresDataLost, name: two hours,
   old: "< scalar(postgres:event_window_seconds)", new: "< 7200"}
- {rule: "postgres:lost_seconds:missed", alert: PostgresDataLost, name: boundary, old: "> on", new: ">= on"}
- {rule: "postgres:lost_seconds:low", alert: PostgresDataLost, name: minimum over observers, old: max by, new: min by}
- {rule: "postgres:lost_seconds:low", alert: PostgresDataLost, name: of long ago,
   old: "< scalar(postgres:event_window_seconds),", new: ">= 0,"}
- {rule: "postgres:lost_bytes:low", alert: PostgresDataLost, name: the best estimate instead of what is proven,
   old: ha_last_failover_lost_low_bytes, new: ha_last_failover_lost_bytes}
- {rule: "postgres:lost_bytes:low", alert: PostgresDataLost, name: incidents forgotten,
   old: postgres_ha_last_incident_lost_low_bytes, new: postgres_ha_last_incident_nothing}
- {rule: PostgresDataLost, name: a failover to an older timeline pages twice, old: "<= on (pg_cluster)", new: "> on (pg_cluster)"}
- {rule: PostgresDataLost, name: nothing proven counts, old: "> 0", new: ">= 0"}
- {rule: "postgres:loss_timestamp_seconds", alert: PostgresDataLost, name: an older timeline needs a known loss,
   old: postgres_ha_incidents_total, new: postgres_ha_nothing}

# ---- Redis, evidence: the master, and what the Sentinels could do
- {rule: "redis:service_up:fresh", alert: RedisNoMaster, name: minimum over observers, old: max by, new: min by}
- {rule: "redis:service_up:fresh", alert: RedisNoMaster, name: no freshness guard,
   old: "fresh(", new: "("}
- {rule: "redis:service_up:fresh", alert: RedisNobodyLooking, name: an old verdict is one,
   old: "fresh(", new: "("}
- {rule: "redis:open_outage_seconds:fresh", alert: RedisNoMaster,
   name: an outage that only one observer sees counts, old: "and on (service, scope)",
   new: "or on (service, scope)"}
- {rule: "redis:open_outage_seconds:fresh", alert: RedisNoMaster, name: the earliest of the beginnings,
   old: "min by", new: "max by"}
- {rule: "redis:open_outage_seconds:fresh", alert: RedisNoMaster, name: an outage grows while nobody scrapes,
   old: "fresh(ha_open_outage_seconds{service=\"redis\"})",
   new: "time() - (timestamp(ha_open_outage_seconds) - ha_open_outage_seconds)"}
- {rule: RedisNoMaster, name: boundary, old: "> on", new: ">= on"}
- {rule: RedisNoMaster, name: the cause of another master, old: "scope=%q,who!=''", new: "scope!=%q,who!=''"}
- {rule: RedisNoMaster, name: no margin, old: " + scalar(redis:failover_margin_seconds)", new: ""}
- {rule: RedisNoMaster, name: no keep_firing_for, old: "keep_firing_for: 2m", new: "keep_firing_for: 0s"}
- {rule: RedisNoMaster, name: a number instead of the metric,
   old: "> on (service, scope) redis:rto_objective_seconds", new: "> 10"}
- {rule: RedisSplitBrain, name: any second with two masters, old: "> scalar(redis:demotion_seconds)", new: "> 0"}
- {rule: RedisSplitBrain, name: boundary, old: "> scalar(redis:demotion_seconds)",
   new: ">= scalar(redis:demotion_seconds)"}
- {rule: "redis:split_brain_seconds:before_episode", alert: RedisSplitBrain, name: two masters that came back one after the other add up,
   old: "ha_split_brain{service=\"redis\"} == 1", new: "ha_split_brain{service=\"redis\"}"}
- {rule: "redis:split_brain_seconds:before_episode", alert: RedisSplitBrain, name: each scrape begins a new episode,
   old: "ha_split_brain{service=\"redis\"} == 1", new: "ha_split_brain{service=\"redis\"} == 2"}
- {rule: "redis:split_brain_baseline", alert: RedisSplitBrain, name: "the counter's value instead of its increase",
   old: "and on (job, instance) redis:young_exporters", new: ""}
- {rule: "redis:split_brain_baseline", alert: RedisSplitBrain, name: a young process is not believed,
   old: "and on (job, instance)", new: "unless on (job, instance)"}
- {rule: RedisSentinelsDisagree, name: minimum over observers, old: max by, new: min by}
- {rule: RedisSentinelsDisagree, name: no freshness guard,
   old: "fresh(", new: "("}
- {rule: RedisSentinelsDisagree, name: for of one scrape a minute, old: "for: 90s", new: "for: 45s"}
- {rule: RedisSentinelsDisagree, name: one address is one too many, old: "> 1", new: "> 0"}
- {rule: "redis:failover_possible:fresh", alert: RedisFailoverNotPossible, name: minimum over observers,
   old: max by, new: min by}
- {rule: "redis:failover_possible:fresh", alert: RedisFailoverNotPossible, name: no freshness guard,
   old: "fresh(", new: "("}
- {rule: "redis:failover_blocked:fresh", alert: RedisFailoverNotPossible, name: reasons that do not hold,
   old: ") == 1", new: ") >= 0"}
- {rule: RedisFailoverNotPossible, name: absent instead of 0, old: "redis:failover_possible:fresh == 0",
   new: "redis:failover_blocked:fresh unless on (master_name) redis:failover_possible:fresh"}
- {rule: RedisFailoverNotPossible, name: the reason as a label starts the minute anew,
   old: "redis:failover_possible:fresh == 0", new: "redis:failover_blocked:fresh and on (master_name) redis:failover_possible:fresh == 0"}
- {rule: RedisFailoverNotPossible, name: a master that is alone on purpose, old: "unless on (master_name) redis:alone",
   new: ""}
- {rule: RedisFailoverNotPossible, name: also while the Sentinels pause after an attempt,
   old: 'unless on (master_name) redis:failover_blocked:fresh{reason="pause"}', new: ""}
- {rule: "redis:alone", alert: RedisFailoverNotPossible, name: also if its replicas were just lost,
   old: "max_over_time(redis_sentinel_known_replicas[1d])", new: redis_sentinel_known_replicas}
- {rule: "redis:alone", alert: RedisFailoverNotPossible, name: also if it should have some,
   old: "unless on (master_name) redis_sentinel_expected_replicas", new: ""}
- {rule: RedisFailoverNotPossible, name: for of one scrape a minute and its delay,
   old: "for: 90s", new: "for: 75s"}
- {rule: "redis:missing_sentinels:fresh", alert: RedisSentinelMissing, name: only if expected,
   old: "or max by (master_name) (redis_sentinel_known_sentinels)", new: ""}
- {rule: "redis:missing_sentinels:fresh", alert: RedisSentinelMissing, name: minimum over observers,
   old: "- max by", new: "- min by"}
- {rule: "redis:missing_sentinels:fresh", alert: RedisSentinelMissing, name: no freshness guard,
   old: "fresh(", new: "("}
- {rule: RedisSentinelMissing, name: beside the alert that no failover is possible, old: "== 0", new: "< 0"}
- {rule: RedisSentinelMissing, name: none missing, old: "> 0", new: ">= 0"}
- {rule: RedisSentinelMissing, name: for too short, old: "for: 2m", new: "for: 105s"}
- {rule: "redis:following_replicas:count", alert: RedisReplicaMissing, name: not if none follows,
   old: "or\n          0 * max by (master_name) (redis_sentinel_known_replicas)\n          and on (master_name) redis_sentinel_node_up == 1",
   new: ""}
- {rule: "redis:following_replicas:count", alert: RedisReplicaMissing, name: none is one although no node is asked,
   old: and on (master_name) redis_sentinel_node_up == 1, new: ""}
- {rule: "redis:following_replicas:count", alert: RedisReplicaMissing, name: none is one although no node lets us in,
   old: redis_sentinel_node_up == 1, new: redis_sentinel_node_up}
- {rule: "redis:following_replicas:count", alert: RedisReplicaMissing, name: minimum over observers,
   old: max by (master_name, node), new: min by (master_name, node)}
- {rule: "redis:following_replicas:count", alert: RedisReplicaMissing, name: no freshness guard,
   old: "fresh(", new: "("}
- {rule: "redis:following_replicas:count", alert: RedisReplicaMissing, name: a broken link counts as following,
   old: ") == 1", new: ") >= 0"}
- {rule: RedisReplicaMissing, name: also without a master, old: "and on (master_name) redis:master_up:fresh == 1",
   new: ""}
- {rule: RedisReplicaMissing, name: beside the alert that no failover is possible,
   old: "unless on (master_name) redis:failover_possible:fresh == 0", new: ""}
- {rule: RedisDownAfterTooLong, name: boundary, old: "> on", new: ">= on"}
- {rule: RedisDownAfterTooLong, name: no time for the failover itself,
   old: "- scalar(redis:failover_steps_seconds)", new: ""}
- {rule: RedisDownAfterTooLong, name: the fastest Sentinel,
   old: "max by (master_name) (redis_sentinel_view_down_after_seconds)",
   new: "min by (master_name) (redis_sentinel_view_down_after_seconds)"}

# ---- Redis, evidence: replicas
- {rule: "redis:missing_replicas", alert: RedisReplicaMissing, name: only if expected,
   old: "or max by (master_name) (redis_sentinel_known_replicas)", new: ""}
- {rule: RedisReplicationLoop, name: minimum over observers, old: max by, new: min by}
- {rule: RedisReplicationLoop, name: no freshness guard,
   old: "fresh(", new: "("}

# ---- Redis, evidence: nodes
- {rule: RedisDatasetReset, name: each kind of loss pages, old: '"(lost_again)|.*"', new: '"(.*)"'}
- {rule: RedisDatasetReset, name: a ticket's loss pages, old: 'cause_alert="RedisDatasetReset"', new: 'cause_alert=~"RedisData.+"'}
- {rule: "redis:aof_off", alert: RedisPersistenceOff, name: on is off, old: "== 0", new: ">= 0"}
- {rule: "redis:unsaved_changes:stale", alert: RedisPersistenceOff, name: nothing to save, old: "> 0\n", new: ">= 0\n"}
- {rule: "redis:unsaved_changes:stale", alert: RedisPersistenceOff, name: a recent snapshot,
   old: "> scalar(redis:snapshot_patience_seconds)", new: "> 0"}
- {rule: "redis:promised_persistence", alert: RedisPersistenceOff, name: any promise, old: "== 1", new: ">= 0"}
- {rule: RedisPersistenceOff, name: any means both, old: "and on (master_name, node) redis:aof_off", new: ""}
- {rule: RedisPersistenceOff, name: any means none,
   old: "\"any\"", new: "\"none\""}
- {rule: RedisPersistenceOff, name: for too short, old: "for: 5m", new: "for: 4m"}
- {rule: RedisAofWriteFailing, name: minimum over observers, old: "(max by", new: "(min by"}
- {rule: RedisAofWriteFailing, name: no freshness guard,
   old: "fresh(", new: "("}
- {rule: RedisAofWriteFailing, name: without its replication set, old: "group_left (master_name)", new: "group_left ()"}
- {rule: "redis:aof_off", alert: RedisAofWriteFailing, name: of an AOF that is off,
   old: "aof_enabled", new: "aof_rewriting"}
- {rule: "redis:node_errors:increase3m", alert: RedisWritesRefused, name: "the counter's value",
   old: "increase(redis_sentinel_node_errors_total{error=~\"MISCONF|NOREPLICAS|OOM|READONLY\"}[3m]) unless redis:errors_stopped", new: "redis_sentinel_node_errors_total{error=~\"MISCONF|NOREPLICAS|OOM|READONLY\"}"}
- {rule: "redis:node_errors:increase3m", alert: RedisWritesRefused, name: every error,
   old: '{error=~"MISCONF|NOREPLICAS|OOM|READONLY"}', new: ""}
- {rule: "redis:node_errors:increase3m", alert: RedisReadOnlyErrors, name: both observers add up, old: max by, new: sum by}
- {rule: "redis:node_errors:increase3m", alert: RedisReadOnlyErrors, name: the usual handful lasts,
   old: "[3m]", new: "[5m]"}
- {rule: "redis:node_errors:increase3m", alert: RedisWritesRefused, name: a range of one scrape a minute,
   old: "[3m]", new: "[1m]"}
- {rule: "redis:node_errors:increase3m", alert: RedisReadOnlyErrors, name: a range of one scrape a minute,
   old: "[3m]", new: "[1m]"}
- {rule: RedisWritesRefused, name: READONLY as well, old: '{error!~"READONLY|MISCONF"}', new: ""}
- {rule: RedisReadOnlyErrors, name: every error, old: '{error="READONLY"}', new: ""}
- {rule: RedisReadOnlyErrors, name: for of one scrape, old: "for: 4m", new: "for: 15s"}
- {rule: RedisCanaryFailing, name: the observer that does worst, old: min by, new: max by}
- {rule: RedisCanaryFailing, name: also without a master,
   old: "and on (job, instance, master_name) label_replace(\n              ha_service_up{service=\"redis\"} == 1, \"master_name\", \"$1\", \"scope\", \"(.+)\")",
   new: ""}
- {rule: RedisCanaryFailing, name: a moment is enough,
   old: "> scalar(redis:canary_patience_seconds)", new: "> 0"}
- {rule: RedisCanaryFailing, name: another observer sees the master,
   old: "and on (job, instance, master_name) label_replace(\n              ha_service_up{service=\"redis\"} == 1, \"master_name\", \"$1\", \"scope\", \"(.+)\")",
   new: "and on (master_name) label_replace(\n              ha_service_up{service=\"redis\"} == 1, \"master_name\", \"$1\", \"scope\", \"(.+)\")"}
- {rule: RedisCanaryFailing, name: a range of one scrape a minute, old: "[3m]", new: "[1m]"}

# ---- Redis, blindness
- {rule: "redis:without_verdict", alert: RedisNobodyLooking, name: only if nobody ever said, old: "redis:service_up:fresh", new: "ha_service_up"}
- {rule: "redis:without_verdict", alert: RedisNobodyLooking, name: down is no verdict, old: "redis:service_up:fresh", new: "redis:service_up:fresh == 1"}
- {rule: "redis:without_verdict", alert: RedisNobodyLooking, name: of PostgreSQL as well, old: '{service="redis"}', new: ""}
- {rule: RedisNoSentinelAnswers, name: the observer that sees least, old: max by, new: min by}
- {rule: RedisNoSentinelAnswers, name: each observer, old: by (deployment), new: "by (deployment, instance)"}
- {rule: RedisNoSentinelAnswers, name: one is too few, old: "== 0", new: "<= 1"}
- {rule: RedisNoExporter, name: one that is down is enough,
   old: "} == 1 or", new: "} or"}
- {rule: RedisNoExporter, name: another job, old: 'up{job="redis-sentinel"} == 1', new: "up == 1"}
- {rule: RedisExporterDown, name: also when all are, old: 'and on (job) up{job="redis-sentinel"} == 1', new: ""}
- {rule: RedisExporterDown, name: for too short, old: "for: 5m", new: "for: 4m"}
- {rule: RedisNeedsAttention, name: no freshness guard, old: "fresh(", new: "("}
- {rule: "redis:alternating_faults", alert: RedisNeedsAttention, name: a single change counts, old: "[8m]", new: "[15m]"}
- {rule: "redis:alternating_faults", alert: RedisNeedsAttention, name: notes count, old: ',cause_level!="note"', new: ""}
- {rule: "redis:alternating_faults", alert: RedisNeedsAttention, name: a ticket beside a page, old: critical, new: none}
- {rule: RedisReloadFailed, name: every job,
   old: "and on (job, instance)", new: "unless on (job, instance) 0 >"}
- {rule: RedisReloadFailed, name: taken, old: "== 0", new: ">= 0"}

# ---- Redis, events
- {rule: "redis:changes", alert: RedisFailover, name: the later word counts,
   old: "kind=\"failover\"}\n          ) < scalar(redis:counter_window_seconds)",
   new: "kind=\"failover\"}\n          ) < 0"}
- {rule: "redis:changes", alert: RedisFailover, name: an old failure hides a wish for ever,
   old: "kind=\"failover\"}\n          ) < scalar(redis:counter_window_seconds)",
   new: "kind=\"failover\"}\n          ) < 3600"}
- {rule: "redis:changes", alert: RedisFailover, name: who did not watch has the last word,
   old: "{kind!=\"unseen\"})\n          ) < scalar(redis:counter_window_seconds)",
   new: "{kind!=\"unseen\"})\n          ) < 0"}
- {rule: "redis:changes", alert: RedisFailover, name: an old wish hides for ever what nobody watched,
   old: "{kind!=\"unseen\"})\n          ) < scalar(redis:counter_window_seconds)",
   new: "{kind!=\"unseen\"})\n          ) < 3600"}
- {rule: "redis:changes", alert: RedisFailover, name: just so long after a wish,
   old: "{kind!=\"unseen\"})\n          ) < scalar(redis:counter_window_seconds)",
   new: "{kind!=\"unseen\"})\n          ) <= scalar(redis:counter_window_seconds)"}
- {rule: "redis:changes", alert: RedisFailover, name: who did not watch has to know from whom,
   old: "on (service, scope, to) group_left () max by (service, scope, to)",
   new: "on (service, scope, from, to) group_left () max by (service, scope, from, to)"}
- {rule: "redis:changes", alert: RedisFailover, name: a wish hides a change to another master,
   old: "on (service, scope, to) group_left () max by (service, scope, to)",
   new: "on (service, scope) group_left () max by (service, scope)"}
- {rule: "redis:changes", alert: RedisFailover, name: who did not watch dates a failure anew,
   old: "{kind!=\"unseen\"}", new: "{kind=\"switchover\"}"}
- {rule: "redis:changes", alert: RedisFailover, name: what nobody watched is no change,
   old: "or\n          redis:change_timestamp_seconds:max1h{kind=\"unseen\"}\n          unless", new: "unless"}
- {rule: "redis:changes", alert: RedisFailover, name: two words for one change are none,
   old: "or\n          redis:change_timestamp_seconds:max1h{kind=\"failover\"}", new: ""}
- {rule: "redis:change_timestamp_seconds:max1h", alert: RedisFailover, name: a switchover ends the alert of a failover,
   old: "max_over_time(redis:change_timestamp_seconds[1h])", new: "redis:change_timestamp_seconds"}
- {rule: RedisRtoMissed, name: a short outage ends it,
   old: "max_over_time(redis:missed_outage_end_timestamp_seconds[1h])",
   new: "redis:missed_outage_end_timestamp_seconds"}
- {rule: "redis:lost_seconds:max1h", alert: RedisWritesLost, name: the next change ends it,
   old: "max_over_time(redis:lost_seconds:low[1h])", new: "redis:lost_seconds:low"}
- {rule: "redis:lost_writes:max1h", alert: RedisWritesLost, name: the next change ends it,
   old: "max_over_time(redis:lost_writes:low[1h])", new: "redis:lost_writes:low"}
- {rule: "redis:lost_writes:max1h", alert: RedisWritesLost, name: two hours,
   old: "< scalar(redis:event_window_seconds)", new: "< 7200"}
- {rule: RedisNodeRestarting, name: the third restart is not enough, old: ">= scalar(redis:repeated_restarts)",
   new: "> scalar(redis:repeated_restarts)"}
- {rule: RedisFailover, name: also switchovers, old: '{kind!="switchover"}', new: ""}
- {rule: RedisFailover, name: for ever, old: "< scalar(redis:event_window_seconds)", new: ">= 0"}
- {rule: "redis:outage_limit_seconds", alert: RedisRtoMissed, name: the highest of the bounds, old: "2 * ha_last_outage_high", new: "999 * ha_last_outage_high"}
- {rule: "redis:last_outage_low_seconds", alert: RedisRtoMissed, name: for ever,
   old: "and time() - redis:end_timestamp_seconds < scalar(redis:event_window_seconds)", new: ""}
- {rule: "redis:outage_limit_seconds", alert: RedisRtoMissed, name: an exporter that saw no outage is ignored,
   old: "or 0 * (", new: "or 9999 + 0 * ("}
- {rule: RedisRtoMissed, name: boundary, old: "(redis:reportable_outage_seconds > on", new: "(redis:reportable_outage_seconds >= on"}
- {rule: RedisRtoMissed, name: not while it is open,
   old: "redis:overdue_outage_seconds or", new: ""}
- {rule: "redis:lost_seconds:low", alert: RedisWritesLost, name: minimum over observers, old: max by, new: min by}
- {rule: "redis:lost_seconds:low", alert: RedisWritesLost, name: for ever,
   old: "and time() - true_time(ha_last_failover_timestamp_seconds) < scalar(redis:event_window_seconds)", new: ""}
- {rule: "redis:lost_seconds:missed", alert: RedisWritesLost, name: boundary, old: "> on", new: ">= on"}
- {rule: "redis:lost_seconds:missed", alert: RedisWritesLost, name: a number instead of the metric,
   old: '> on (service, scope) max by (service, scope) (ha_rpo_objective_seconds{service="redis"})', new: "> 300"}
- {rule: "redis:lost_writes:low", alert: RedisWritesLost, name: minimum over observers, old: max by, new: min by}
- {rule: "redis:lost_writes:low", alert: RedisWritesLost, name: the rank of the change added,
   old: "0 * topk", new: "1 * topk"}
- {rule: RedisWritesLost, name: test writes prove nothing, old: "or on (scope) redis:canary_lost_writes", new: ""}
- {rule: RedisWritesLost, name: test writes are told beside the others, old: "or on (scope) redis:canary", new: "or redis:canary"}
- {rule: RedisWritesLost, name: only sampled changes count, old: "or on (scope) redis:unnamed_lost_writes", new: ""}
- {rule: "redis:unnamed_lost_writes", alert: RedisWritesLost, name: a loss pages again at its end,
   old: "max_over_time(redis:lost_writes:max1h[5m])", new: "redis:lost_writes:max1h"}
- {rule: "redis:canary_lost_writes", alert: RedisWritesLost, name: a young process is not believed,
   old: "and on (job, instance)", new: "unless on (job, instance)"}
- {rule: "redis:canary_lost_writes", alert: RedisWritesLost, name: the counter's value instead of its increase,
   old: "and on (job, instance) redis:young_exporters",
   new: ""}
- {rule: RedisWritesLost, name: a cache pages, old: "== 0", new: "< 0"}
- {rule: RedisWritesLost, name: a cache pages while its exporter is down, old: "[65m]", new: "[1m]"}
- {rule: RedisWritesLost, name: none lost, old: "> 0", new: ">= 0"}
- {rule: RedisFailoverAborted, name: every incident, old: '{kind=~"failover_.+"}', new: ""}
- {rule: RedisFailoverAborted, name: a young process is not believed,
   old: "and on (job, instance)", new: "unless on (job, instance)"}
- {rule: RedisFailoverAborted, name: the counter's value instead of its increase,
   old: "and on (job, instance) redis:young_exporters",
   new: ""}
- {rule: RedisFailoverAborted, name: longer than it says, old: "[5m]", new: "[1h]"}
- {rule: "pihole:dns_up:fresh", alert: PiholesDown, name: minimum over observers, old: max by, new: min by}
- {rule: "pihole:dns_up:fresh", alert: PiholesDown, name: no freshness guard,
   old: "fresh(", new: "("}
- {rule: "pihole:dns_up:fresh", alert: PiholesDown, name: a healthy namesake hides it, old: "pihole, fingerprint", new: pihole}
- {rule: "pihole:state:fresh", alert: PiholesDown, name: one observer's word is enough, old: min by, new: max by}
- {rule: "pihole:state:fresh", alert: PiholesDown, name: no freshness guard,
   old: "fresh(", new: "("}
- {rule: "pihole:failed", alert: PiholesDown, name: a dead upstream does not count,
   old: 'or pihole:state:fresh{state="upstream_dead"} == 1', new: ""}
- {rule: "pihole:failed", alert: PiholesDown, name: twice if it is down for its upstream, old: 'state="upstream_dead"} == 1', new: "} == 1"}
- {rule: "pihole:outage", alert: PiholesDown, name: one is enough, old: "(pihole:failed)) > 1", new: "(pihole:failed)) > 0"}
- {rule: "pihole:outage", alert: PiholesDown, name: only all of them, old: "count(group by (pihole) (pihole:failed)) > 1 or ", new: ""}
- {rule: "pihole:outage", alert: PiholesDown, name: the only one does not matter,
   old: "or count(pihole:failed) == count(pihole:dns_up:fresh) unless max(pihole_configured) > 1", new: ""}
- {rule: PiholesDown, name: for of one scrape a minute, old: "for: 90s", new: "for: 45s"}
- {rule: "pihole:outage", alert: PiholesDown, name: more than are there, old: "(pihole:failed)) > 1", new: "(pihole:failed)) > 2"}
- {rule: "pihole:outage", alert: PiholesDown, name: one of an exporter's two is enough,
   old: "and on (job, instance) pihole_configured == 1", new: ""}
- {rule: "pihole:outage", alert: PiholesDown, name: although the shared address resolves,
   old: "unless on (job, instance) pihole_route_dns_up == 1", new: ""}
- {rule: PiholeDnsEngineFailed, name: every state, old: '{state="failure"}', new: ""}
- {rule: PiholeDnsEngineFailed, name: also what did not fail, old: "== 1", new: ">= 0"}
- {rule: PiholeDnsEngineFailed, name: for too short, old: "for: 5m", new: "for: 4m"}
- {rule: PiholeListFailing, name: a failed scrape begins anew,
   old: 'last_over_time(pihole_lists{enabled="true",status=~"failed.*"}[30m])', new: 'pihole_lists{enabled="true",status=~"failed.*"}'}
- {rule: PiholeListFailing, name: lists of both observers added,
   old: "sum without (type, exported_type, status)", new: "sum by (pihole)"}
- {rule: PiholeListFailing, name: also those switched off, old: 'enabled="true",', new: ""}
- {rule: PiholeListFailing, name: also those that are well, old: ',status=~"failed.*"', new: ""}
- {rule: PiholeListFailing, name: only those without a copy, old: "failed.*", new: "failed_empty"}
- {rule: PiholeListFailing, name: for too short, old: "for: 2d", new: "for: 47h"}

# ---- Pi-holes, blindness and events
- {rule: "pihole:without_verdict", alert: PiholeNobodyLooking, name: only if nobody ever said, old: "pihole:verdict:fresh", new: "ha_service_up"}
- {rule: "pihole:without_verdict", alert: PiholeNobodyLooking, name: down is no verdict,
   old: "pihole:verdict:fresh", new: "pihole:verdict:fresh == 1"}
- {rule: "pihole:without_verdict", alert: PiholeNobodyLooking, name: of Redis as well, old: '{service=~"dns|dns_route"}', new: ""}
- {rule: "pihole:without_verdict", alert: PiholeNobodyLooking, name: also one that resolves,
   old: 'label_replace(pihole:dns_up:fresh, "scope", "$1", "pihole", "(.+)")', new: 'vector(0)'}
- {rule: "pihole:without_verdict", alert: PiholeNobodyLooking, name: also all though one resolves,
   old: ' or label_replace(max(fresh(pihole_dns_up)), "scope", "all", "", "")', new: ""}
- {rule: PiholeNoExporter, name: one that is down is enough,
   old: "} == 1 or", new: "} or"}
- {rule: PiholeNoExporter, name: another job, old: 'up{job="pihole"} == 1', new: "up == 1"}
- {rule: PiholeExporterDown, name: also when all are, old: 'and on (job) up{job="pihole"} == 1', new: ""}
- {rule: PiholeExporterDown, name: for too short, old: "for: 5m", new: "for: 4m"}
- {rule: PiholeReloadFailed, name: every job,
   old: "and on (job, instance)", new: "unless on (job, instance) 0 >"}
- {rule: PiholeReloadFailed, name: taken, old: "== 0", new: ">= 0"}
- {rule: "pihole:reported_outage_seconds:fresh", alert: PiholeRtoMissed, name: the earliest of the beginnings,
   old: "min by", new: "max by"}
- {rule: "pihole:witnessed_outage_seconds", alert: PiholeRtoMissed, name: an outage that only one observer sees counts,
   old: "and on (service, scope) max", new: "and on (service, scope) min"}
- {rule: "pihole:outage_limit_seconds", alert: PiholeRtoMissed, name: the highest of the bounds, old: "2 * ha_last_outage_high", new: "999 * ha_last_outage_high"}
- {rule: "pihole:last_outage_low_seconds", alert: PiholeRtoMissed, name: for ever,
   old: "and time() - pihole:end_timestamp_seconds < scalar(pihole:event_window_seconds)", new: ""}
- {rule: "pihole:outage_limit_seconds", alert: PiholeRtoMissed, name: an exporter that saw no outage is ignored,
   old: "or 0 * (", new: "or 9999 + 0 * ("}
- {rule: "pihole:outage_limit_seconds", alert: PiholeRtoMissed, name: an exporter that started during the outage limits it,
   old: "< on (service, scope) group_left () pihole:outage_start_timestamp_seconds", new: "< 1e12"}
- {rule: PiholeRtoMissed, name: a short outage ends it,
   old: "max_over_time(pihole:missed_outage_end_timestamp_seconds[1h])",
   new: "pihole:missed_outage_end_timestamp_seconds"}
- {rule: "pihole:overdue_outage_seconds", alert: PiholeRtoMissed, name: boundary of an open one,
   old: "> on", new: ">= on"}
- {rule: PiholeRtoMissed, name: boundary of one that is over, old: "(pihole:reportable_outage_seconds > on", new: "(pihole:reportable_outage_seconds >= on"}
- {rule: "pihole:none_resolves", alert: PiholeRtoMissed, name: whoever sees none is right, old: max(, new: min(}
- {rule: "pihole:none_resolves", alert: PiholeRtoMissed, name: no freshness guard,
   old: "[90s]", new: "[1d]"}
- {rule: PiholeRtoMissed, name: more than the objective,
   old: ">= on ()", new: "> on ()"}
- {rule: PiholeRtoMissed, name: also while they resolve,
   old: "max_over_time(pihole:none_resolves_seconds[70m]) >= on () group_left () max(pihole:rto_objective_seconds)", new: "vector(1)"}
- {rule: PiholeRtoMissed, name: a moment without any is enough,
   old: "group_left () max(", new: "group_left () 0 * max("}

# ---- A single failure that would not have mattered before
- {rule: "postgres:new_weakness:fresh", alert: PostgresWeakened, name: one of two observers is enough,
   old: "< time() - scalar(postgres:freshness_seconds)", new: "< time() + 60"}
- {rule: "postgres:new_weakness:fresh", alert: PostgresWeakened, name: what is not known counts as down,
   old: "by_hand|down", new: "by_hand|unknown|down"}
- {rule: "postgres:survivable_timestamp_seconds", alert: PostgresWeakened, name: forgotten with the series,
   old: "or last_over_time(postgres:survivable_timestamp_seconds[5m])", new: ""}
- {rule: "postgres:survivable_timestamp_seconds", alert: PostgresWeakened, name: also who was always weak,
   old: "works|takes_over", new: ".+"}
- {rule: PostgresWeakened, name: also while it is down, old: "and on (service, scope) postgres:service_up:fresh == 1", new: ""}
- {rule: PostgresWeakened, name: at once, old: "for: 5m", new: "for: 1m"}
- {rule: "redis:new_weakness:fresh", alert: RedisWeakened, name: only what somebody would have to end,
   old: "by_hand|down", new: "by_hand"}

# ---- Backups
- {rule: "backup:last_run_success", alert: BackupFailed, name: a healthy namesake hides it, old: min by, new: max by}
- {rule: BackupFailed, name: the open page hides an emptied database, old: or group, new: or on (backup) group}
- {rule: BackupFailed, name: the states that it is not in, old: "'}) == 1\"", new: "'}) == 0\""}
- {rule: BackupNoneLeft, name: a healthy namesake hides it, old: min by, new: max by}
- {rule: "backup:first_overdue_seconds", alert: BackupNoneLeft, name: not where there never was one, old: "> 0", new: "!= 0"}
- {rule: "backup:first_overdue_seconds", alert: BackupNoneLeft, name: not those that nobody could check, old: " or backup_last_run_timestamp_seconds", new: ""}
- {rule: BackupMissed, name: also one that left nothing, old: "unless on (backup) backup_restorable == 0", new: ""}
- {rule: BackupMissed, name: a healthy namesake hides it, old: min by, new: max by}
- {rule: BackupMissed, name: boundary, old: "> 0", new: ">= 0"}
- {rule: BackupMissed, name: also one that never worked,
   old: "and (backup_last_success_timestamp_seconds or backup_last_run_timestamp_seconds)", new: ""}
- {rule: BackupMissed, name: also one that failed, old: "unless on (backup) backup:last_run_success == 0", new: ""}
- {rule: "backup:first_overdue_seconds", alert: BackupNeverSucceeded, name: also one that worked,
   old: "unless (backup_last_success_timestamp_seconds or backup_last_run_timestamp_seconds)", new: ""}
- {rule: BackupNeverSucceeded, name: also one that failed, old: "unless on (backup) backup:last_run_success == 0", new: ""}
- {rule: BackupWalGap, name: all observers must see it, old: max by, new: min by}
- {rule: BackupWalGap, name: two pages for one backup, old: "unless on (backup) backup_restorable == 0", new: ""}
- {rule: BackupWalGap, name: for too short, old: "for: 5m", new: "for: 4m"}
- {rule: BackupWalOld, name: an idle namesake hides it, old: "== on (backup)", new: "<= on (backup)"}
- {rule: BackupWalOld, name: a number instead of the metric,
   old: "> backup_wal_age_objective_seconds", new: "> 0 * backup_wal_age_objective_seconds + 400"}
- {rule: BackupWalOld, name: boundary, old: "> backup_wal_age", new: ">= backup_wal_age"}
- {rule: BackupWalOld, name: for too short, old: "for: 2m", new: "for: 1m"}
- {rule: BackupNoExporter, name: all must answer,
   old: "} == 1 or", new: "} or"}
- {rule: BackupNoExporter, name: any job, old: 'job="backup-status"', new: 'job=~".*"'}
- {rule: BackupNoExporter, name: for too short, old: "for: 15m", new: "for: 14m"}
- {rule: BackupReloadFailed, name: any job,
   old: "and on (job, instance)", new: "unless on (job, instance) 0 >"}
- {rule: BackupReloadFailed, name: for too short, old: "for: 1m", new: "for: 30s"}
# ---- Sites
- {rule: "site:up", alert: SiteDown, name: who looks from inside is believed,
   old: "unless on (job, instance, target_site) site_observer_info", new: ""}
- {rule: "site:up", alert: SiteStandbyNotReady, name: minimum over observers,
   old: "max by", new: "min by"}
- {rule: "site:up", alert: SiteStandbyNotReady, name: no freshness guard,
   old: "fresh(", new: "("}
- {rule: "site:all_down", alert: SitesDown, name: one is enough,
   old: "max(", new: "min("}
- {rule: "site:overdue_seconds", alert: SitesDown, name: no patience while they answer,
   old: "+ scalar(site:unready_patience_seconds)", new: ""}
- {rule: "site:overdue_seconds", alert: SiteDown, name: no patience while it answers,
   old: "+ scalar(site:unready_patience_seconds)", new: ""}
- {rule: "site:overdue_seconds", alert: SiteDown, name: patience with a site that is lost,
   old: "unless site:answering:fresh", new: "unless site:up:fresh"}
- {rule: "site:overdue_seconds", alert: SiteDown, name: a site that answers again is another alert,
   old: "alertname=\"SiteDown\"", new: "alertname=\"SiteDown\",answers=\"none\""}
- {rule: SitesDown, name: only the last that returns ends it, old: "max(site:up:fresh) == 0", new: "min(site:up:fresh) == 0"}
- {rule: "site:down_with_all", alert: SitesDown, name: the one that is left pages again,
   old: "alertname=\"SitesDown\"", new: "alertname=\"none\""}
- {rule: "site:overdue_seconds", alert: SitesDown, name: at once,
   old: "label_replace(site:objective_if_down unless", new: "label_replace(0 * site:objective_if_down unless"}
- {rule: "site:active_down:fresh", alert: SiteDown, name: a failover ends it,
   old: "or last_over_time(site:active_down:fresh[3m])", new: ""}
- {rule: "site:up_timestamp_seconds", alert: SiteDown, name: an earlier outage counts, old: "* time()", new: "* 0"}
- {rule: "site:active_down:fresh", alert: SiteDown, name: also of a standby, old: "site:active:fresh or", new: "site:up:fresh or"}
- {rule: "site:overdue_seconds", alert: SiteDown, name: a site that answers counts as lost,
   old: "\"yes\"", new: "\"no\""}
- {rule: SiteDown, name: whom the provider's check misleads, old: "check='provider'} == 1", new: "check='provider'} == 0"}
- {rule: "site:answering:fresh", alert: SiteFailoverAwaited, name: only what passes answers,
   old: 'site_http_status_code{check="public"}', new: 'site_http_status_code{check="public"} < 400'}
- {rule: "site:answering:fresh", alert: SiteFailoverAwaited, name: what passed before is an answer,
   old: " + scalar(site:outage_start_error_seconds)", new: ""}
- {rule: "site:answering:fresh", alert: SiteFailoverAwaited, name: the public URL alone,
   old: "site_check_last_success_timestamp_seconds\n            >", new: "site_check_last_success_timestamp_seconds + 1e12\n            <"}
- {rule: SiteFailoverAwaited, name: for ever,
   old: "<= on () group_left ()", new: "< on () group_left () 9000000 +"}
- {rule: SiteFailoverAwaited, name: also of a standby,
   old: "site:active_down:fresh", new: "site:down"}
- {rule: SiteFailoverAwaited, name: also of a site that answers, old: "unless on (target_site) site:responding:fresh", new: ""}
- {rule: "site:inhabited:fresh", alert: SiteLost, name: a PostgreSQL that answers is lost, old: "primary|", new: ""}
- {rule: "site:inhabited:fresh", alert: SiteLost, name: an etcd that answers is lost, old: "postgres_ha_etcd_up", new: "postgres_ha_etcd_gone"}
- {rule: "site:inhabited:fresh", alert: SiteLost, name: a Redis that answers is lost, old: "redis_sentinel_node_site_info and", new: "vector(0) and"}
- {rule: "site:lost_seconds:fresh", alert: SiteLost, name: also of a standby,
   old: "site:active_down:fresh", new: "site:down"}
- {rule: "site:lost_seconds:fresh", alert: SiteLost, name: also of one that answers, old: "site:responding:fresh or", new: ""}
- {rule: "site:responding:fresh", alert: SiteLost, name: a refusal is a response, old: "connect_.*", new: connect_timeout}
- {rule: "site:unreached_since_timestamp_seconds", alert: SiteLinkDown, name: a server that responds is cut off, old: "primary|", new: ""}
- {rule: "site:unreached_since_timestamp_seconds", alert: SiteLinkDown, name: a refusal by the leader is a broken link,
   old: "timeout|unreachable", new: "timeout|refused"}
- {rule: SiteLinkDown, name: also of a lost site, old: "> scalar(site:link_patience_seconds)", new: "> 0 - scalar(site:link_patience_seconds)"}
- {rule: "postgres:behind_link", alert: PostgresPromoteByHand, name: also of a lost site, old: "site_up:fresh == 1", new: "site_up:fresh"}
- {rule: "redis:lost_with_its_site", alert: RedisNoMaster, name: also with a replica to promote, old: ")) == 1", new: "))"}
- {rule: "site:objective_if_down", alert: SiteDown, name: at once,
   old: "group_left () max", new: "group_left () 0 * max"}
- {rule: "site:down", alert: SiteDown, name: one observer is enough,
   old: "== 0", new: "* 0"}
- {rule: SiteStandbyNotReady, name: also of the active one,
   old: "unless on (target_site) site:active_down:fresh", new: ""}
- {rule: SiteUnreachable, name: one resolver is enough,
   old: "max(", new: "min("}
- {rule: "site:users_wait_since_timestamp_seconds", alert: SiteUnreachable, name: beside SiteDown,
   old: "and on (target_site) site:down", new: "and on () site:all_down"}
- {rule: SiteUnreachable, name: for too short, old: "for: 45s", new: "for: 30s"}
- {rule: "site:clients_up:fresh", alert: SiteUnreachable, name: minimum over observers, old: max by, new: min by}
- {rule: SiteClientsNotServed, name: also when nobody is served,
   old: "unless on () (max(site:clients_up:fresh) == 0", new: "unless on () (max(site:clients_up:fresh) < 0"}
- {rule: "site:active:fresh", alert: SiteDown, name: one of several in DNS is a standby, old: "and on () site:clients_led_to_several:fresh", new: "and vector(0) < 0"}
- {rule: "site:active:fresh", alert: SiteDown, name: each of several although most lead to one, old: 'unless on () ha_active{service="site",scope="all"} == 1', new: ""}
- {rule: "site:holder", alert: SiteDown, name: where they once were sent,
   old: "fresh(", new: "("}
- {rule: "site:resolver_fails:fresh", alert: SiteResolverDown, name: also where nobody serves, old: "and on () site:clients_up:fresh == 1", new: ""}
- {rule: "site:resolver_fails:fresh", alert: SiteResolverDown, name: one observer is enough, old: "and on (scope) site:clients_up:fresh == 0", new: ""}
- {rule: SiteResolverDown, name: for too short, old: "for: 5m", new: "for: 4m"}
- {rule: SiteCheckUnknown, name: also one that fails, old: "unless on (target_site, check, fingerprint) site:check_results", new: ""}
- {rule: SiteClientsNotServed, name: also of one that is silent, old: "unless on (scope) site:resolvers_without_address", new: ""}
- {rule: SiteClientsNotServed, name: for too short, old: "for: 2m", new: "for: 1m"}
- {rule: SiteAddressDown, name: minimum over observers, old: max by, new: min by}
- {rule: "site:not_serving", alert: SiteAddressDown, name: beside SiteDown, old: "== 0", new: "< 0"}
- {rule: "site:single_failures:ratio", alert: SiteRequestsFail, name: one observer is enough, old: min by, new: max by}
- {rule: "site:single_failures:ratio", alert: SiteRequestsFail, name: any failure, old: "> scalar(site:failure_ratio)", new: "> 0"}
- {rule: "site:single_failures:ratio", alert: SiteRequestsFail, name: rare errors keep it open, old: "> scalar(site:failure_ratio) / 2", new: "> 0"}
- {rule: "site:single_failures:ratio", alert: SiteRequestsFail, name: a repair does not end it, old: "< scalar(site:repair_seconds)", new: "< 1e9"}
- {rule: "site:slow_response_seconds", alert: SiteSlow, name: one observer is enough, old: min by, new: max by}
- {rule: "site:slow_response_seconds", alert: SiteSlow, name: an exporter for which the check fails contradicts,
   old: "site:check_results == 1", new: "site:check_results"}
- {rule: SiteSlow, name: for too short, old: "for: 5m", new: "for: 4m"}
- {rule: SiteVpnUnwatched, name: for too short, old: "for: 5m", new: "for: 4m"}
- {rule: SiteProviderCheckMisleads, name: whatever users see,
   old: "site:state == 0 and site:state offset 90s == 0", new: "site:state"}
- {rule: SiteProviderCheckMisleads, name: during a failover of the database, old: "and site:state offset 90s == 0", new: ""}
- {rule: SiteProviderCheckMisleads, name: without users, old: "site:holder and", new: "site_check_up and"}
- {rule: "site:unpromoted", alert: SiteProviderCheckMisleads, name: from before a power failure, old: "fresh(", new: "("}
- {rule: SiteFailoverUnexpected, name: after a planned move,
   old: 'and on () ALERTS{alertname=~"SiteDown|SiteFailoverAwaited|SiteFailoverUnexpected"}', new: ""}
- {rule: SiteUnreachable, name: before DNS can return, old: 'or ha_cause_info{cause="dns_return_awaited"}', new: ""}
- {rule: "site:unready_sites", alert: SiteStandbyNotReady, name: before the promotion, old: awaits_promotion, new: slow}
- {rule: "site:active_down:fresh", alert: SiteDown, name: forgotten in a restart, old: 'cause_alert="SiteDown"', new: 'cause_alert="SiteSlow"'}
- {rule: "postgres:page_awaited", alert: PostgresPromoteByHand, name: during a short break, old: "site_up:fresh == 0", new: "site_up:fresh < 0"}
- {rule: "postgres:page_awaited", alert: PostgresPromoteByHand, name: waits for a site that responds, old: 'check="public"', new: 'check="none"'}
- {rule: "postgres:page_awaited", alert: PostgresPromoteByHand, name: trusts an old response, old: " unless site_check_up == 1", new: ""}
- {rule: "redis:page_awaited", alert: RedisNoMaster, name: trusts an old response, old: " unless site_check_up == 1", new: ""}
- {rule: "redis:lost_with_its_site", alert: RedisNoMaster, name: trusts an old response, old: " unless site_check_up == 1", new: ""}
- {rule: "redis:lost_with_its_site", alert: RedisNoMaster, name: ignores a public check that keeps passing,
   old: 'check!="provider"', new: 'check!="public"'}
- {rule: PostgresPromoteByHand, name: joins an earlier evaluation of SiteDown, old: "> time() - 1", new: "> 0"}
- {rule: "postgres:down_with_site", alert: PostgresPromoteByHand, name: with any site, old: "on (target_site) ALERTS", new: "on () ALERTS"}
- {rule: "postgres:down_with_site", alert: PostgresPromoteByHand, name: with a site that has returned, old: "fresh == 0", new: "fresh"}
- {rule: "postgres:page_awaited", alert: PostgresNoLeader, name: during a boot, old: "or postgres:newly_seen_outage", new: ""}
- {rule: "postgres:standby_page_pending", alert: PostgresDcsWithoutQuorum, name: held back for good, old: "> 0", new: "< 0"}
- {rule: RedisFailoverNotPossible, name: held back for good, old: Together, new: its labels alone}
- {rule: "redis:rejections_have_ended", alert: RedisClientsRefused, name: after the end, old: "== 0", new: "< 0"}
- {rule: "redis:rejections_have_ended", alert: RedisClientsRefused, name: every pause counts, old: "> 0", new: "< 0"}
- {rule: SiteProviderCheckMisleads, name: any check, old: "site:lately_serving) == 1", new: "site:lately_serving) >= 0"}
- {rule: SiteProviderCheckMisleads, name: while some requests are served,
   old: "unless on (job, instance, target_site) site:lately_serving", new: ""}
- {rule: SiteFailoverOverdue, name: also for a site that serves, old: "unless on (target_site) fresh(site:up:fresh) == 1", new: ""}
- {rule: SiteFailoverOverdue, name: where nothing works,
   old: "unless on () min_over_time(max(site:up:fresh)[5m:15s]) == 0", new: ""}
- {rule: SiteFailoverOverdue, name: no margin,
   old: "on () group_left () max(site_failover_overdue_objective_seconds)", new: "0"}
- {rule: "site:overdue_certificates", alert: SiteCertificateExpiring, name: of any certificate, old: "< time()", new: ""}
- {rule: SiteResolverStale, name: also where the record leads, old: "unless on (target_site) site:record:fresh", new: ""}
- {rule: SiteResolverStale, name: of any resolver, old: 'role="clients"', new: 'role=~".+"'}
- {rule: "site:paging_check_down", alert: SiteCheckDown, name: one observer is enough, old: max by, new: min by}
- {rule: "site:paging_check_down", alert: SiteCheckDown, name: every check pages,
   old: "site:labelled_paging_checks", new: "site:check_results"}
- {rule: "site:paging_check_down", alert: SiteCheckDown, name: a healthy namesake hides it, old: ", fingerprint", new: ""}
- {rule: "site:failing_checks", alert: SiteDependencyDown, name: one observer is enough, old: "== 1", new: "== 2"}
- {rule: "site:failing_checks", alert: SiteDependencyDown, name: the exporter's own checks, old: '{check!~"public|provider"}', new: ""}
- {rule: "site:failing_checks", alert: SiteDependencyDown, name: also of a dead site,
   old: "unless on (target_site) site:not_serving", new: ""}
- {rule: SiteVpnDown, name: another host's tunnel hides it, old: "min by (peer,", new: "max by (peer,"}
- {rule: SiteNobodyLooking, name: down is not known,
   old: "fresh(ha_service_up{service=\"site\"})", new: "fresh(ha_service_up{service=\"site\"}) == 1"}
- {rule: SiteNoExporter, name: of any job, old: 'up{job="site-probe"}', new: "up"}
- {rule: SiteExporterDown, name: also when all are down, old: 'and on (job) up{job="site-probe"} == 1', new: ""}
- {rule: SiteReloadFailed, name: of any job,
   old: "and on (job, instance)", new: "unless on (job, instance) 0 >"}
- {rule: SiteFailoverUnexpected, name: the counter's value, old: "- min_over_time(site_failovers_unexpected_total[1h])", new: ""}
- {rule: "site:reported_outage_seconds:fresh", alert: SiteRtoMissed, name: the longest outage,
   old: "min by", new: "max by"}
- {rule: SiteRtoMissed, name: a short outage ends it,
   old: "max_over_time(site:missed_outage_end_timestamp_seconds[1h])",
   new: "site:missed_outage_end_timestamp_seconds"}
- {rule: "site:last_outage_low_seconds", alert: SiteRtoMissed, name: for ever,
   old: "and time() - site:end_timestamp_seconds < scalar(site:event_window_seconds)", new: ""}

# ---- Machines, and what needs the metrics of both sites
- {rule: "node:disk_used:ratio", alert: NodeDiskNearLimit, name: what is reserved counts as free,
   old: "node_filesystem_free_bytes + node_filesystem_avail_bytes", new: "0 * node_filesystem_avail_bytes"}
- {rule: "node:disk_used:ratio", alert: NodeDiskNearLimit, name: also what cannot be written,
   old: "unless node_filesystem_readonly == 1", new: ""}
- {rule: "node:disk_used:ratio", alert: NodeDiskNearLimit, name: images are always full, old: "|squashfs", new: ""}
- {rule: NodeDiskNearLimit, name: an alert for each job, old: max without (job), new: max without (nothing)}
- {rule: NodeDiskNearLimit, name: boundary, old: "> scalar", new: ">= scalar"}
- {rule: NodeDiskNearLimit, name: for too short, old: "for: 5m", new: "for: 3m"}
- {rule: NodeMemoryNearLimit, name: an alert for each job, old: max without (job), new: max without (nothing)}
- {rule: NodeMemoryNearLimit, name: boundary, old: "> scalar", new: ">= scalar"}
- {rule: NodeMemoryNearLimit, name: for too short, old: "for: 5m", new: "for: 3m"}
- {rule: "global:leader_sample", alert: SitesDisagreeOnLeader, name: an old opinion counts,
   old: "and ignoring (holder) ha_service_up == 1", new: ""}
- {rule: "global:working_leader", alert: SitesDisagreeOnLeader, name: what is left over counts,
   old: "offset 90s", new: "offset 1h"}
- {rule: "global:newest_sample", alert: SiteMetricsStale, name: the most silent exporter, old: max by (site), new: min by (site)}
- {rule: "global:newest_sample", alert: SiteMetricsStale, name: any job,
   old: ",job=~\"JOBS\"", new: ""}
- {rule: "global:newest_sample", alert: SiteMetricsStale, name: only of the last minutes, old: "[1d:1m]", new: "[3m:1m]"}
- {rule: SiteMetricsStale, name: at once, old: "> scalar(global:silence_objective_seconds)", new: "> 0"}

# ---- Clocks of exporters, in one file for all
- {rule: "redis:change_timestamp_seconds", alert: RedisFailover, name: nothing is put right,
   old: "true_time(", new: "("}
- {rule: NodeClockOffset, name: only ahead, old: "abs(", new: "("}
- {rule: NodeClockOffset, name: boundary, old: "> scalar", new: ">= scalar"}
- {rule: NodeClockOffset, name: each exporter there tells of it, old: "(.+):[0-9]+", new: "(.+):[a-z]+"}
- {rule: NodeMetricsMissing, name: for too short, old: "for: 15m", new: "for: 5m"}
- {rule: "node:disk_used:ratio", alert: NodeDiskNearLimit, name: the localhost of any team, old: "on () sentinel", new: "on (ANY_ENVIRONMENT) sentinel"}
- {rule: ConfigurationUnmatched, name: an exporter that is down empties its machines, old: "[1d]", new: "[2m]"}
- {rule: NodeStateNotSaved, name: also without a folder, old: "== 0", new: "< 2"}
- {rule: MonthBudgetBurning, name: one short outage is enough, old: "offset 3d", new: "offset 5m"}
- {rule: MonthBudgetBurning, name: long after the last outage, old: "offset 6h", new: "offset 3d"}
- {rule: MonthBudgetBurning, name: also when nothing burns, old: "or 0 * month:total_seconds{is=\"down\"}) > 0",
   new: "or 0 * month:total_seconds{is=\"down\"}) >= 0"}
- {rule: MonthBudgetBurning, name: as if each month had just begun, old: "/ 259200 * scalar(month:rest_seconds)",
   new: "/ 259200 * 2678400"}
- {rule: "month:budget_seconds", alert: MonthBudgetBurning, name: the target of a year, old: "days_in_month()", new: "vector(365)"}
- {rule: "month:rest_seconds", alert: MonthBudgetBurning, name: the part that is over, old: "days_in_month() - day_of_month() + 1", new: "day_of_month()"}

# ---- Episodes, and other installations
- {rule: "redis:errors_stopped", alert: RedisReadOnlyErrors, name: bursts add up,
   old: "offset 90s", new: "offset 5m"}
- {rule: "redis:harmful_rejections", alert: RedisClientsRefused, name: a small share pages, old: max by, new: count by}
- {rule: RedisReadOnlyErrors, name: the share of logins decides, old: 'kind="writes"', new: 'kind="clients"'}
- {rule: RedisWritesRefused, name: the share of logins decides, old: 'kind="writes"', new: 'kind="clients"'}
- {rule: RedisCanaryFailing, alert: RedisCanaryFailing, name: outages add up,
   old: "- on (job", new: "+ on (job"}
- {rule: "pihole:none_resolves_since", alert: PiholeRtoMissed, name: episodes add up,
   old: ") and pihole:none_resolves", new: ")"}
- {rule: ExporterLabelsRenamed, alert: ExporterLabelsRenamed, name: of other exporters too,
   old: "exported_service=~\"postgres.*\"", new: "exported_service!=\"\""}
- {rule: ServiceNameConflict, alert: ServiceNameConflict, name: two observers are a conflict,
   old: "> max by (pg_cluster)", new: ">= max by (pg_cluster)"}
- {rule: RedisNoExporter, alert: RedisNoExporter, name: a new label is a missing exporter,
   old: "ANY_ENVIRONMENT,", new: ""}
- {rule: SiteCheckFailsOften, name: one observer is enough, old: min by, new: max by}
- {rule: SiteCheckFailsOften, name: beside SiteDown, old: "unless on (target_site) site:not_serving", new: ""}
- {rule: SiteCheckFailsOften, name: any share, old: "> scalar(site:failure_ratio)", new: "> 0"}
- {rule: "site:beyond_thresholds", alert: SiteCheckFailsOften, name: any number of outages,
   old: "<= scalar(site:repeated_outages)", new: "< 0"}
- {rule: "site:check_often_down:ratio", alert: SiteCheckDown, name: a pause restarts the wait, old: 'alertstate="pending"', new: 'alertstate="none"'}
- {rule: "site:single_failures:ratio", alert: SiteRequestsFail, name: after the failures have ended, old: "> scalar(site:recent_failure_seconds)", new: "> 1e9"}
- {rule: "site:unreported_faults", alert: SiteNeedsAttention, name: a check that another observer judges,
   old: "SiteCheckUnknown|SiteNobodyLooking", new: none}
- {rule: "site:unready_sites", alert: SiteStandbyNotReady, name: the provider's check without an active site, old: "and on () site:active:fresh", new: ""}

# ---- Alerts that need no diagnosis
- {rule: "redis:failing_again", alert: RedisOftenDown, name: one observer suffices, old: "min by", new: "max by"}
- {rule: "redis:failing_again", alert: RedisOftenDown, name: begins after the end, old: "< bool scalar", new: "!= bool scalar"}
- {rule: PostgresOftenDown, name: the higher share of two observers, old: "min by", new: "max by"}
- {rule: PiholesOftenDown, name: ends between two outages, old: "or ALERTS", new: "unless ALERTS"}
- {rule: SiteOftenDown, name: the higher share of two observers, old: "min by", new: "max by"}
- {rule: "postgres:active_alerts", alert: PostgresNeedsAttention, name: an alert that never fires counts, old: "[8m]) > 0",
   new: "[8m]) < 0"}
- {rule: "postgres:unreported_faults", alert: PostgresNeedsAttention, name: any waiting alert hides a fault,
   old: '{alertstate="firing",severity!="info",', new: '{severity!="info",'}
- {rule: RedisOftenDown, name: one failure at the other observer suffices, old: "> scalar(redis:often_down_ratio)", new: ""}
