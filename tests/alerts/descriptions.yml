# The usual text of each description that is a template. A test states the description only if it differs, as when it
# quotes a cause. A description without a template is taken from the rule.
BackupPlaceUnreadable: >-
  It is unknown which backups exist there. They may be intact.
PiholesDown: >-
  Each Pi-hole that is named here does not respond or cannot reach its upstream. Clients wait seconds for every name, or
  get no response. If every upstream is down, check the internet connection first.
PostgresClientsBlocked: >-
  The leader accepts writes, but clients queue behind a lock, get no connection, or fail with the application's identity.
  The exporter's status page shows the details and what to do.
PostgresFailover: >-
  The leader has changed, and no planned switchover was observed. Find out why, and whether the old leader follows the
  new one.
PostgresNoLeader: >-
  All writes fail, and the time that is allowed for a recovery has passed. Fix the cause that the summary names. Without
  one, read PostgreSQL's log.
PostgresNobodyLooking: >-
  The exporter runs, but would not notice a failure. The database may be healthy. The status page shows the error. Check
  the exporter's password, pg_hba.conf and the network.
PostgresSplitBrain: >-
  SQL polls prove it: one member accepted writes, then the other, then the first again, in the same cluster. Their
  histories have diverged, and the commits of one side will be lost. The runbook explains which side to fence, and how
  to save its data.
RedisBacklogTooSmall: >-
  At the current write rate, the master's backlog covers less time than the objective requires. A replica that is
  disconnected for longer needs a full resynchronisation, which puts load on the master.
RedisClientsNearLimit: >-
  At maxclients, new connections are refused, including those of health checks and of this exporter.
RedisClientsRefused: >-
  That is a large share of its work. ACL LOG on the master names the users and their addresses.
RedisFailover: >-
  A replica was promoted. Check that the former master follows the new one.
RedisFailoverNotPossible: >-
  If the master failed now, no replica with the data would be promoted, whatever SENTINEL CKQUORUM reports. Fix that before any work
  on the master.
RedisMemoryNearLimit: >-
  At the limit, maxmemory-policy decides: keys are evicted, or writes are refused (noeviction, OOM). Find out what has
  grown, or raise maxmemory while the host has memory left.
RedisNoMaster: >-
  This has lasted longer than the objective allows.
  Read the runbook before you start or promote a server: replicas copy whatever
  their master loads.
RedisNobodyLooking: >-
  The exporter runs, but would not notice a failure. Redis may be healthy. The exporter's status page shows the reason.
RedisRdbFailing: >-
  The last RDB save or AOF rewrite failed. The node's log says whether space, permissions or memory were lacking. With
  stop-writes-on-bgsave-error the master will refuse writes, and full copies for replicas may fail as well.
RedisReadOnlyErrors: >-
  They failed, and are a large share of all writes. CLIENT LIST on this replica shows the clients. Point them at the
  master.
RedisReplicaListWrong: >-
  ghost: the Sentinels list this replica, but cannot reach it. Whatever Redis gets its address next is made a replica and
  loses its data. unknown: this replica follows the master, but no Sentinel lists it. A failover neither promotes nor
  reconfigures it, unless it is unlisted because of replica-announced no.
RedisReplicaMissing: >-
  Fewer replicas than expected respond and are connected to the master. Find out which one is missing, and whether it is
  down, is loading its data, or cannot replicate.
RedisSentinelMissing: >-
  The others can still fail over, but perhaps not if one more is lost. Check whether the Sentinel is down, cut off, or
  no longer monitors this master.
RedisSentinelsDisagree: >-
  In a failover they disagree for a second or two; this has lasted longer. Clients write to the master that their
  Sentinel names, and the writes of one side will be lost. The Sentinels are cut off from each other, or were configured
  separately. If one only names a loopback address, its clients fail instead. Compare SENTINEL MASTER on each. If both
  masters accept writes, follow RedisSplitBrain first.
RedisSplitBrain: >-
  This is longer than an orderly change of master takes. The network may be partitioned, or a former master may have
  returned. Writes to the second master will be lost. The runbook explains how to stop and save them.
RedisWritesRefused: >-
  OOM: it has reached its memory limit and may not evict anything. NOREPLICAS: fewer replicas follow it than
  min-replicas-to-write requires. Find out what has grown, or why the replicas are not connected.
SiteDown: >-
  Users were sent to this site when it stopped serving the public name. If another site is up, the DNS provider should
  fail over, and users follow as their caches expire. The alert lasts until this site is up again. Check that DNS moves
  the users, and that the database accepts writes.
SiteLinkDown: >-
  The site responds at its public address, but its servers do not respond from here. A promotion would create a second
  leader. Replication between the sites has stopped. Check the tunnel from both ends. If SiteDown fires for this site,
  this no longer applies.
