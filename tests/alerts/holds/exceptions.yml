# The cases of `pairs` in which a page may be held back. An entry is written from the faults, and never from the rule.
#   same: what the holder must have in common with the page's fault      only: the timings, if not all

# The fault is part of what has failed.

- why: These report one outage of a cluster, and the first says most.
  same: [service]
  pages: [PostgresPromoteByHand, PostgresNoLeader, PostgresOftenDown, PostgresClientsBlocked]
  holders: [PostgresPromoteByHand, PostgresNoLeader, PostgresWriteRouteDown, PostgresWriteRouteReadOnly, PostgresClientsBlocked,
            postgres:behind_link, postgres:page_awaited]
- why: Without exactly one leader, no member of the cluster can be judged or repaired.
  same: [service]
  pages: [PostgresReplicationLag, PostgresNoFailoverCandidate, PostgresSiteWithoutStandby, PostgresRpoAtRisk, PostgresMemberDiverged,
          PostgresSessionsRefused, PostgresHungPostmaster, PostgresDcsWithoutQuorum, PostgresDcsAlarm, PostgresArchiverFailing,
          PostgresNobodyLooking, PostgresSiteNotMonitored]
  holders: [PostgresNoLeader, PostgresPromoteByHand, PostgresSplitBrain]
- why: The write port fails because its member accepts no session.
  same: [service]
  pages: [PostgresSessionsRefused, PostgresHungPostmaster]
  holders: [PostgresWriteRouteDown, PostgresWriteRouteReadOnly]
- why: The cluster's state is unknown, because its leader is out of reach.
  same: [service]
  pages: [PostgresNobodyLooking]
  holders: [postgres:leader_behind_link]
- why: The whole cluster is unknown, and so is each of its sites.
  same: [service]
  pages: [PostgresSiteNotMonitored]
  holders: [PostgresNobodyLooking]
- why: The server is on the site that is lost or out of reach.
  same: [site]
  pages: [PostgresSiteWithoutStandby, PostgresRpoAtRisk, PostgresDcsWithoutQuorum, PostgresDcsAlarm, PostgresSiteNotMonitored, SiteCheckDown]
  holders: [SiteLost, SiteLinkDown]
- why: The cluster has no standby on that site, or none that could be promoted.
  same: [service, site]
  pages: [PostgresRpoAtRisk, PostgresDcsWithoutQuorum, PostgresSiteNotMonitored]
  holders: [PostgresSiteWithoutStandby, postgres:standby_page_pending, PostgresNoFailoverCandidate]
- why: The master is down, or there are two.
  same: [service]
  pages: [RedisSentinelsDisagree, RedisFailoverNotPossible, RedisReplicationLoop, RedisAofWriteFailing, RedisWritesRefused, RedisReadOnlyErrors,
          RedisClientsRefused, RedisCanaryFailing, RedisNobodyLooking, RedisOftenDown]
  holders: [RedisNoMaster, RedisWriteRouteDown, RedisSplitBrain, RedisLostWithSite]
- why: Sentinels that disagree cannot fail over.
  same: [service]
  pages: [RedisFailoverNotPossible]
  holders: [RedisSentinelsDisagree, redis:disagreement_page_pending]
- why: All exporters of the job are on the site that is out of reach.
  same: []
  pages: [PostgresNoExporter, RedisNoExporter, PiholeNoExporter, SiteNoExporter]
  holders: [postgres:all_exporters_out_of_reach, redis:all_exporters_out_of_reach, pihole:all_exporters_out_of_reach,
            site:all_exporters_out_of_reach]
- why: The exporter is on that site.
  same: [site]
  pages: [PostgresNoExporter, RedisNoExporter, PiholeNoExporter, SiteNoExporter]
  holders: [SiteLost, SiteLinkDown]
- why: The standby lags because its site is lost or out of reach.
  same: [site]
  pages: [PostgresReplicationLag]
  holders: [postgres:lag_explained, SiteLost, SiteLinkDown]
- why: The same standby has paged as no candidate, or as not following the leader.
  same: [service, site]
  pages: [PostgresReplicationLag]
  holders: [PostgresNoFailoverCandidate, PostgresSiteWithoutStandby]
- why: The cluster has lost its leader, whose page is due within its RTO.
  same: [service]
  pages: [PostgresDcsWithoutQuorum, PostgresDcsAlarm]
  holders: [postgres:outage_page_pending]
- why: These states are that master's own outage.
  same: [service]
  pages: [RedisNoMaster]
  holders: [redis:behind_link, redis:lost_with_its_site, redis:page_awaited, redis:site_just_returned]
- why: The master has no node outside the site that is lost or out of reach.
  same: [site]
  pages: [RedisNoMaster]
  holders: [redis:behind_link, redis:lost_with_its_site, redis:page_awaited, SiteLost, SiteLinkDown]
- why: These are the alert's own errors, which have paused.
  same: [service, site]
  pages: [RedisWritesRefused, RedisReadOnlyErrors, RedisClientsRefused]
  holders: [redis:refusals_have_ended, redis:readonly_errors_have_ended, redis:rejections_have_ended]
- why: That site is already down, and has its page.
  same: [site]
  pages: [SiteDown, SiteStandbyNotReady, SiteAddressDown, SiteRequestsFail, SiteCheckDown, SiteFailoverOverdue, SiteMetricsStale]
  holders: [SiteDown, SitesDown, SiteLost, site:down_with_all, site:database_awaited, site:not_serving, site:returning, global:reported_sites]
- why: The fault begins a minute after the sites have returned. It waits for the end of SitesDown, which is still open.
  same: []
  only: [five minutes later]
  pages: [SiteDown, SiteStandbyNotReady, SiteUnreachable]
  holders: [SitesDown, site:down_with_all]
- why: The standby's failures have paged.
  same: [site]
  pages: [SiteRequestsFail]
  holders: [SiteStandbyNotReady]
- why: The failures of the site that has the users have paged, and are those of the public name.
  same: []
  pages: [SiteOftenDown]
  holders: [site:active_paged, SiteRequestsFail]
- why: No metrics pass a broken link.
  same: [site]
  pages: [SiteMetricsStale]
  holders: [SiteLinkDown]
- why: Both report the two leaders of one cluster.
  same: [service]
  pages: [SitesDisagreeOnLeader]
  holders: [PostgresSplitBrain]

# Both faults began together, and a label links them.

- why: The leader was lost with that site, so the page is in the message of SiteDown.
  same: [service]
  only: [together]
  pages: [PostgresPromoteByHand]
  holders: [SiteLost]
- why: The former leader has diverged, or has taken data with it, and is therefore no standby.
  same: [service]
  only: [together]
  pages: [PostgresNoFailoverCandidate, PostgresMemberDiverged]
  holders: [postgres:member_lost_timestamp_seconds, postgres:loss_reported, PostgresMemberDiverged, PostgresDataLost]
- why: The site's standby has diverged, or lags.
  same: [service, site]
  only: [together]
  pages: [PostgresSiteWithoutStandby, PostgresRpoAtRisk]
  holders: [PostgresMemberDiverged, postgres:divergence_page_pending, PostgresReplicationLag]
- why: The master's replicas or Sentinels are on the site that is lost or out of reach.
  same: [service]
  only: [together]
  pages: [RedisFailoverNotPossible, RedisNobodyLooking, RedisNoSentinelAnswers]
  holders: [SiteLost, RedisLostWithSite, RedisBehindLink]
- why: The requests fail at that address.
  same: [site]
  only: [together]
  pages: [SiteRequestsFail]
  holders: [SiteAddressDown]

# Both faults began together, and the one is known to need the other. No label says which database a site or a backup has.

- why: The site responds with errors, or cannot pass the provider's check, without its database.
  same: []
  only: [together]
  pages: [SitesDown, SiteFailoverOverdue]
  holders: [site:database_awaited, site:database_reported, PostgresNoLeader, PostgresPromoteByHand, PostgresWriteRouteDown,
            PostgresWriteRouteReadOnly]
- why: The users wait for a site or a database that has its page.
  same: []
  only: [together]
  pages: [SiteUnreachable]
  holders: [site:users_wait_since_timestamp_seconds]
- why: The latest of the repeated outages has its own page. The next one ends the hold.
  same: []
  only: [together]
  pages: [SiteOftenDown]
  holders: [SiteDown, SiteUnreachable, PostgresNoLeader, PostgresPromoteByHand, PostgresWriteRouteDown, PostgresWriteRouteReadOnly]
- why: No WAL arrives without a leader that archives it.
  same: []
  only: [together]
  pages: [BackupWalOld]
  holders: [PostgresNoLeader, PostgresPromoteByHand, PostgresArchiverFailing]

# This host has lost its own connection.

- why: The page could not be sent, and the other site's Prometheus pages. A host may boot before its router, so the start counts, too.
  same: []
  only: [together, after a pause, after a power cut, both older than the data, holder older than the data, fault older than the data]
  pages: [PostgresArchiverFailing, PostgresNobodyLooking, PiholesDown, PiholeNobodyLooking, SiteNobodyLooking, BackupWalOld]
  holders: [postgres:cut_off, pihole:cut_off, site:cut_off, backup:cut_off]
