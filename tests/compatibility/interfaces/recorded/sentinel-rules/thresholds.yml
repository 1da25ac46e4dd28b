# The limits on outages, lost data, lag, connections, memory and the certificates of sites and checks are not listed here.
# Set them under `objectives` in each exporter's configuration, and those on backups with each backup.
thresholds:
  # How old a sample may be to count as evidence: one scrape a minute, plus half a minute of delay.
  "postgres:freshness_seconds": 90
  # How long an event remains an alert, up to one hour.
  "postgres:event_window_seconds": 3600
  # How far apart two faults may begin to count as one event, of which only the cause notifies.
  "postgres:same_event_seconds": 240
  # How long a failover may take beyond its expected time, which is at most `objectives.rto`, before it pages. A server
  # without automatic failover may be down for so long.
  "postgres:promotion_margin_seconds": 15
  # How long an exporter needs after its start to reach the members.
  "postgres:exporter_start_seconds": 5
  # How long a route may fail while the leader is up. HAProxy finds a new leader after 5 to 7 s, or after 25 s if the old one
  # is frozen.
  "postgres:route_patience_seconds": 30
  # For how much of the last three minutes clients may wait without progress, or fail, while the leader is up.
  # `objectives.client_wait` and `objectives.lock_queue` decide which waits count.
  "postgres:blocked_clients_seconds": 60
  # From how many outages within three minutes those of a write route that leads to a standby are added up.
  "postgres:repeated_route_outages": 2
  # How long a finished WAL file may wait until the archiver counts as hung. The alert then waits five more minutes.
  "postgres:archiver_patience_seconds": 300
  # How much of the way from the forced VACUUM to wraparound a database may go. With the server's defaults, 0.5 is an age of
  # 1.2 billion transactions.
  "postgres:wraparound_margin_ratio": 0.5
  # Which share of max_slot_wal_keep_size a replication slot may retain. `objectives.slot_retained` limits it, too.
  "postgres:slot_limit_ratio": 0.8
  # Which share of its values a sequence may use.
  "postgres:sequence_used_ratio": 0.9
  # How many crashes of the leader within an hour, without a failover, raise a warning.
  "postgres:repeated_crashes": 3
  # How long after an exporter's start its whole split-brain counter counts as new.
  "postgres:split_brain_window_seconds": 300
  # How long site-probe's checks of a site may need to notice a broken link.
  "postgres:link_check_seconds": 45
  # How long an outage behind a broken link waits for SiteLinkDown.
  "postgres:link_alert_seconds": 180
  # An outage that is older than this at its first scrape began while a host or its connection was down.
  "postgres:unseen_outage_seconds": 65
  # How long after a failure an alert on repeated outages may begin. It spans a scrape, and ends before the alert on the
  # outage itself has resolved.
  "postgres:recent_failure_seconds": 75
  # The share of downtime that every exporter must see for such a page, once one has seen about a quarter. A lower value does
  # not change that quarter.
  "postgres:often_down_ratio": 0.12
  # The same for such a ticket, once one exporter has seen a twentieth.
  "postgres:fails_often_ratio": 0.025
  # How long lost redundancy remains an alert. After that it counts as intended.
  "postgres:weakened_window_seconds": 86400
  # How long an exporter's address must have been in several environments at once to count as shared. After a change of
  # labels, the old series may stay visible beside the new one for five minutes.
  "postgres:shared_address_seconds": 900
  # The earliest time before its expiry at which a certificate is an alert, if postgres:certificate_warning_ratio allows
  # that, too. It covers a server that the exporter connects to.
  "postgres:certificate_warning_seconds": 1209600
  # Such a certificate is an alert only in this last share of its validity, when its renewal is overdue. For 90 days, 0.16 is
  # 14 days.
  "postgres:certificate_warning_ratio": 0.16
  # How far apart two exporters may date one failure.
  "postgres:same_failure_seconds": 15
  # How old a sample may be to count as evidence: one scrape a minute, plus half a minute of delay.
  "redis:freshness_seconds": 90
  # How long a failover may take beyond `objectives.rto` before it pages.
  "redis:failover_margin_seconds": 15
  # How long the address that clients use may fail while the master is up.
  "redis:route_patience_seconds": 30
  # How many authentication errors in three minutes never page, whatever their share of the work.
  "redis:refused_clients_tolerated": 30
  # For how many seconds in three minutes the test writes may fail.
  "redis:canary_patience_seconds": 60
  # How long an event remains an alert, up to one hour.
  "redis:event_window_seconds": 3600
  # How far apart two faults may begin to count as one event, of which only the cause notifies.
  "redis:same_event_seconds": 240
  # How many restarts of one node within an hour raise a warning.
  "redis:repeated_restarts": 3
  # How long two masters may coexist. Sentinel polls every 10 s and demotes a node that has reported itself as master for 8
  # s, so a returning master or a SENTINEL FAILOVER takes 10 s or more.
  "redis:demotion_seconds": 20
  # The share of a scrape interval with two masters that counts as uninterrupted.
  "redis:uninterrupted_ratio": 0.9
  # How long changes may remain unsaved if `persistence` promises snapshots: twice the longest default save interval. INFO
  # does not show whether snapshots are configured.
  "redis:snapshot_patience_seconds": 7200
  # How long election, promotion and announcement take after down-after has passed. Measured: 1.2 to 1.7 s. Both together
  # must fit into `objectives.rto`.
  "redis:failover_steps_seconds": 2
  # How long after an exporter's start its whole counters count as new, and how far apart two reports of one failover may be.
  "redis:counter_window_seconds": 300
  # How long site-probe's checks of a site may need to notice a broken link.
  "redis:link_check_seconds": 45
  # How long an outage behind a broken link waits for SiteLinkDown.
  "redis:link_alert_seconds": 180
  # An outage that is older than this at its first scrape began while a host or its connection was down.
  "redis:unseen_outage_seconds": 65
  # How long lost redundancy remains an alert. After that it counts as intended.
  "redis:weakened_window_seconds": 86400
  # How long an exporter's address must have been in several environments at once to count as shared. After a change of
  # labels, the old series may stay visible beside the new one for five minutes.
  "redis:shared_address_seconds": 900
  # How long after a failure an alert on repeated outages may begin. It spans a scrape, and ends before the alert on the
  # outage itself has resolved.
  "redis:recent_failure_seconds": 75
  # The share of downtime that every exporter must see for such a page, once one has seen about a quarter. A lower value does
  # not change that quarter.
  "redis:often_down_ratio": 0.12
  # The same for such a ticket, once one exporter has seen a twentieth.
  "redis:fails_often_ratio": 0.025
  # The earliest time before its expiry at which a certificate is an alert, if redis:certificate_warning_ratio allows that,
  # too. It covers a server that the exporter connects to.
  "redis:certificate_warning_seconds": 1209600
  # Such a certificate is an alert only in this last share of its validity, when its renewal is overdue. For 90 days, 0.16 is
  # 14 days.
  "redis:certificate_warning_ratio": 0.16
  # How far apart two exporters may date one failure.
  "redis:same_failure_seconds": 15
  # How old a sample may be to count as evidence: one scrape a minute, plus half a minute of delay.
  "pihole:freshness_seconds": 90
  # How much earlier than its first scrape an outage of all Pi-holes may have begun.
  "pihole:step_seconds": 15
  # How long an event remains an alert, up to one hour.
  "pihole:event_window_seconds": 3600
  # How far apart two faults may begin to count as one event, of which only the cause notifies.
  "pihole:same_event_seconds": 240
  # How long after a failure an alert on repeated outages may begin. It spans a scrape, and ends before the alert on the
  # outage itself has resolved.
  "pihole:recent_failure_seconds": 75
  # The share of downtime that every exporter must see for such a page, once one has seen about a quarter. A lower value does
  # not change that quarter.
  "pihole:often_down_ratio": 0.12
  # The same for such a ticket, once one exporter has seen a twentieth.
  "pihole:fails_often_ratio": 0.025
  # How long an exporter's address must have been in several environments at once to count as shared. After a change of
  # labels, the old series may stay visible beside the new one for five minutes.
  "pihole:shared_address_seconds": 900
  # The earliest time before its expiry at which a certificate is an alert, if pihole:certificate_warning_ratio allows that,
  # too. It covers a server that the exporter connects to.
  "pihole:certificate_warning_seconds": 1209600
  # Such a certificate is an alert only in this last share of its validity, when its renewal is overdue. For 90 days, 0.16 is
  # 14 days.
  "pihole:certificate_warning_ratio": 0.16
  # How old a sample may be to count as evidence: one scrape a minute, plus half a minute of delay.
  "site:freshness_seconds": 90
  # How long an event remains an alert, up to one hour.
  "site:event_window_seconds": 3600
  # How far apart two faults may begin to count as one event, of which only the cause notifies.
  "site:same_event_seconds": 240
  # How much later than reported an outage may have begun. A check that passed until then proves nothing.
  "site:outage_start_error_seconds": 15
  # How much longer than `objectives.down` a site may be down if it still responds, because its database or Redis may be
  # failing over.
  "site:unready_patience_seconds": 75
  # How long after a database's RTO its own page may arrive, which then holds back the page of a site that responds.
  "site:database_margin_seconds": 30
  # How long a site must serve its users while its servers do not respond from here.
  "site:link_patience_seconds": 30
  # How many Prometheus servers on other sites page for the same exporters. If there is one, a Prometheus that has lost its
  # own network raises no alert on what it can no longer reach. The setting prometheus_on_each_site makes it 1.
  "site:other_prometheus_servers": 0
  # An outage that is older than this at its first scrape began while a host or its connection was down.
  "site:unseen_outage_seconds": 65
  # The share of the requests to a site or a check that may fail while others are served. Tickets on repeated outages need
  # this share too, but a lower value does not bring them forward.
  "site:failure_ratio": 0.05
  # An alert on repeated outages begins only with more outages than this in ten minutes. At 0 the exporter alone decides.
  "site:repeated_outages": 0
  # Likewise for the share of those ten minutes that the outages take.
  "site:repeated_outage_ratio": 0
  # How long a site must be down to hold back the alerts on its checks, addresses and resolvers. Each hold starts their
  # waiting time anew.
  "site:short_outage_seconds": 45
  # How long after a failure an alert on repeated outages may begin. It spans a scrape, and ends before the alert on the
  # outage itself has resolved.
  "site:recent_failure_seconds": 75
  # The share of downtime that every exporter must see for such a page, once one has seen about a quarter. A lower value does
  # not change that quarter.
  "site:often_down_ratio": 0.12
  # The same for such a ticket, once one exporter has seen a twentieth.
  "site:fails_often_ratio": 0.025
  # How long no request to a site must fail until SiteRequestsFail ends. A small share leaves pauses of minutes by chance.
  "site:repair_seconds": 420
  # How long an exporter's address must have been in several environments at once to count as shared. After a change of
  # labels, the old series may stay visible beside the new one for five minutes.
  "site:shared_address_seconds": 900
  # The earliest time before its expiry at which a certificate is an alert, if site:certificate_warning_ratio allows that,
  # too. It covers only the exporter's `peers`. For sites and checks, set `objectives.certificate` in the exporter.
  "site:certificate_warning_seconds": 1209600
  # Such a certificate is an alert only in this last share of its validity, when its renewal is overdue. For 90 days, 0.16 is
  # 14 days.
  "site:certificate_warning_ratio": 0.16
  # How old the newest archived WAL may be while more than backup:wal_waiting_segments wait for the archive. While fewer
  # wait, the exporter's `wal.max_age` decides.
  "backup:wal_wait_seconds": 900
  # How many completed WAL segments may wait for longer than backup:wal_wait_seconds.
  "backup:wal_waiting_segments": 2
  # How far apart two faults may begin to count as one event, of which only the cause notifies.
  "backup:same_event_seconds": 240
  # How long an exporter's address must have been in several environments at once to count as shared. After a change of
  # labels, the old series may stay visible beside the new one for five minutes.
  "backup:shared_address_seconds": 900
  # How old a sample may be to count as evidence: one scrape a minute, plus half a minute of delay.
  "backup:freshness_seconds": 90
  # The earliest time before its expiry at which a certificate is an alert, if backup:certificate_warning_ratio allows that,
  # too. It covers a server that the exporter connects to.
  "backup:certificate_warning_seconds": 1209600
  # Such a certificate is an alert only in this last share of its validity, when its renewal is overdue. For 90 days, 0.16 is
  # 14 days.
  "backup:certificate_warning_ratio": 0.16
  # The share of a file system that may be in use.
  "node:disk_used_objective_ratio": 0.85
  # The share of the memory that may be in use.
  "node:memory_used_objective_ratio": 0.9
  # How far an exporter's clock may differ from that of Prometheus. A scrape may take 10 s.
  "node:clock_offset_objective_seconds": 30
  # How old a sample may be to count as evidence: one scrape a minute, plus half a minute of delay.
  "month:freshness_seconds": 90
  # How often month.yml is evaluated. Change it only with that interval.
  "month:step_seconds": 60
  # The share of a month in which each service has to be up.
  "month:target_ratio": 0.999
  # How long site-probe's checks of a site may need to notice a broken link.
  "month:link_check_seconds": 45
  # An outage that begins this soon after an exporter's start has preceded it.
  "month:exporter_start_seconds": 120
  # How long a site may send no metrics.
  "global:silence_objective_seconds": 180
