#pragma once
#include <vector>

#include "common/verdict/cause.h"
#include "common/verdict/incidents.h"

// The catalogue of causes and incidents. The verdict selects entries, and the status page, the log, ha_cause_info and
// the alerts use their texts.
//
// Any cause can show for a moment in an ordinary failover or restart. So its advice is harmless or names a check, and
// the steps that can lose data or create a second master are in the runbooks, after their checks.

// The announced master is down. See also kWriteRefusals.
extern const Cause kNotRunning, kMasterUnresponsive, kIsReplica, kUnknownMaster, kBusy, kNameUnresolved, kEmptied;
// The same as kNotRunning, if no replica could copy what the master loads or have replaced it.
extern const Cause kOnlyServerNotRunning;
// An error that does not depend on the exporter, and has no cause of its own.
extern const Cause kServerError;
// A server fails new clients, although it may still serve the connected ones. See also kTooManyClients.
extern const Cause kExpiredCertificate, kNotAccepting, kApplicationRejected, kApplicationFails, kDeniesClients;
// The Sentinels can neither tell clients where the master is, nor replace it.
extern const Cause kNotMonitored;
// It is unknown whether a server serves new clients.
extern const Cause kNewClientUnchecked;
// A server responds, but one of its measurements fails.
extern const Cause kUnwatched;
// A configured name has no address, while the known servers still respond.
extern const Cause kNameLost;
// The address that clients use is broken.
extern const Cause kRouteRefused, kRouteSilent, kRouteRejects, kRouteToReplica, kRouteToOtherMaster;
// The state of the master is unknown.
extern const Cause kExporterRejected, kPathBlocked, kUnclear, kUnfamiliarErrors, kClusterMode, kResolverFails;
// Another node accepts writes.
extern const Cause kSecondMaster, kRivalMaster, kUnannouncedMaster;
// A node is degraded while the master is up.
extern const Cause kRespondsSlowly, kTooManyClients, kForeignServer, kNodeUnresponsive, kProtectedMode, kNotReplicating,
    kWritableReplica, kListedTwice, kStaleEntry, kGhostReplica, kReplicaRejected, kRepeatedFullCopies, kWritesToReplica;
// Data has vanished. See durability.h.
extern const Cause kLostData, kLostAgain, kUndeclaredLoss, kFlushed, kUnclearFlush;
extern const Cause kWritesLost, kAcceptanceAhead, kEvicted;
// A master without Sentinel has lost all its replicas.
extern const Cause kNoReplicaLeft;
// Only the exporter's path to a replica fails.
extern const Cause kReplicaUnreached;
// A replica rejects the exporter, and apparently the Sentinels too.
extern const Cause kOtherPassword;
// A Sentinel names the right master by an address that other hosts cannot use.
extern const Cause kLoopbackAnnounced;

// A master responds, but rejects or blocks every write. Only the canary finds the last of these.
extern const Cause kLoadingData, kAofUnwritable, kOutOfMemory, kClientsPaused, kInFailoverCommand, kShuttingDown,
    kTooFewReplicas, kSnapshotFailed, kClusterDown, kCanaryFails;
extern const std::vector<const Cause*> kWriteRefusals;

// No failover is possible.
extern const Cause kNoSentinel, kNoQuorum, kNoMajority, kSentinelsRejected, kSentinelsCutOff, kSentinelsUnacquainted,
    kSentinelsApart, kSentinelsInTilt, kSentinelsDisagree, kNoEligibleReplica, kUnsyncedReplica, kFailoverPaused,
    kCommandsRenamed, kNotPromoted, kFailoverOverdue;
extern const std::vector<const Cause*> kFailoverObstacles;

// A node rejects some requests. See also kWritesToReplica.
extern const Cause kRejectsManyClients, kRejectsSomeClients, kRejectsManyWrites, kRejectsSomeWrites,
    kSomeWritesToReplica;
extern const Cause kCanaryOftenFails, kRefusedConnections;
// A writable replica accepts the writes that are meant for the master.
extern const Cause kWritesStayOnReplica;
// A working node misses an objective, or endangers its data.
extern const Cause kReplicationLoop, kPersistenceOff, kRewriteFailed, kReplicaLags, kMemoryNearLimit, kClientsNearLimit,
    kBacklogBelowObjective, kShortBacklog;
// Servers are missing, or the Sentinels are degraded.
extern const Cause kFewerReplicas, kUnlistedReplica, kFewerSentinels, kSentinelMissing, kGhostSentinel, kSentinelInTilt,
    kNoEvents, kAlsoAnnounced, kSentinelsDiffer;
// The Sentinels would attempt a failover, but it would fail or be late.
extern const Cause kPromotionRenamed, kSentinelsLackRight, kSentinelWouldAbort, kSuccessorLacksUser,
    kSuccessorLacksReplicas, kWrongMasterPassword, kSuccessorDiffers, kDownAfterTooLong;

// Outages that keep recurring, of the master and of the address that clients use. See downtime.h.
extern const Cause kOftenDown, kFailsOften, kRouteOftenDown, kRouteFailsOften, kRestarting;
// The service is down, or its state is unknown, and no other cause explains that.
extern const Cause kUnexplainedOutage, kUnconfirmed;
// Other causes are judged as these, depending on the situation. See Found::judged_as.
extern const Cause kAofFails, kNoFailover, kRouteFails, kStateUnknown, kLesserFault, kIntended;

// Events that do not change the master.
std::vector<IncidentKind> IncidentKinds();

// What is missing during an outage, if the nodes are polled and if only the Sentinels are.
constexpr char kWritableMaster[] = "writable master";
constexpr char kMasterUpForSentinels[] = "master that the Sentinels consider up";
