#pragma once
#include <vector>

#include "common/verdict/cause.h"
#include "exporters/postgres-ha/answer.h"

// The catalogue of reasons why a data set is down, degraded, or unable to fail over. The status page, the log,
// ha_cause_info and the alerts all use its wording. verdict/diagnosis.h decides which entries apply. An entry that only
// explains a worse fault takes the level of that fault: see Found::judged_as.

namespace cause {

// Why a primary accepts no writes. The names are the reasons of postgres_ha_writes_refused.
extern const Cause kReadOnly, kFewSynchronous, kNoTransactionIds, kDiskFull, kCommitsHang, kNewSessionsHang;
// The variants of kNewSessionsHang for a login that ends with the server's error, or without one.
extern const Cause kNewSessionsRefused, kNewSessionsDropped;
// A variant of kNewSessionsRefused for CONNECTION LIMIT 0.
extern const Cause kDatabaseClosed;
// A variant of kNewSessionsRefused for a server that is full.
extern const Cause kNoSessionLeft;
// A variant of kNewSessionsRefused for clients that verify the certificate.
extern const Cause kCertificateExpired;
// The variant of kCommitsHang for sessions that are seen to wait for a standby.
extern const Cause kCommitsUnconfirmed;
// A variant of kNewSessionsRefused for a session that is admitted, and meets damage.
extern const Cause kDatabaseDamaged;
extern const std::vector<const Cause*> kWriteRefusals;

// Split brain. If Patroni reports one of the primaries as the leader, only the others are named.
extern const Cause kTwoLeaders, kBesideLeader;

// Why no member has been promoted yet.
extern const Cause kEtcdSilent, kEtcdWithoutMajority, kEtcdStuck, kEtcdMemberSilent, kEtcdMemberUnhealthy, kPaused;
extern const Cause kNoLeader, kAboutToTakeOver, kNotTakenOver, kManualOnly, kNoEligibleMember, kSuccessorUnknown,
    kEtcdNotWatched, kNoPromotionQuorum, kSiteSilent, kAloneAfterwards;
// The steps of a failover or restart in which no member is a candidate, although a leader may well come.
extern const Cause kBeingPromoted, kWritesResume, kHoldsLock, kMayRecover;
// The variants of kEtcdSilent and kEtcdWithoutMajority while another site may have a leader.
extern const Cause kEtcdSilentUnverified, kEtcdWithoutMajorityUnverified;
// A site that would become a second leader if it were started.
extern const Cause kFormerLeadersSite;
// The leader was stopped on request, as in routine work. The alerts then wait for the recovery time objective.
extern const Cause kShutDown;
// It was shut down without a request. Once writes work again, this explains the failover.
extern const Cause kDemoted;
// The variants of kAboutToTakeOver and kNotTakenOver for other failover managers.
extern const Cause kManagerCanPromote, kManagerOverdue;

// What remains to be done without a failover manager, and for a single server.
extern const Cause kCanReplaceLeader, kNoStandbyLeft, kRunsAsStandby;

// Members with another system identifier.
extern const Cause kForeign, kAmbiguousIdentity;

// The leader lacks data that the cluster had: see DataStatus. Or pages of it are damaged.
extern const Cause kNewCluster, kOlderCopy, kArriving, kUpgradeEmpty, kRestoreUnproven, kRestored, kDatabaseGone,
    kTablesGone, kCollapsed, kHalved, kMoreDatabasesLost, kWritesLost, kAcceptanceAhead, kChecksumFailures;
// The variant of kOlderCopy for another member than the one that had the data.
extern const Cause kOlderSuccessor;
// The leader rejects a login that has worked.
extern const Cause kLoginLost;
// Nothing else explains why the state is unknown.
extern const Cause kNoResult;

// Why the servers of a configured site are not polled.
extern const Cause kSharedAddresses, kSiteWithoutMember, kSiteUndiscovered;

// Why a particular member would not be promoted.
extern const Cause kOtherSite, kUnlisted, kNoReplica, kNotRunning, kNoFailoverTag, kNoWatchdog, kPatroniSilent,
    kNoResponse, kNoStandby, kLowerLimits, kNotSynchronous, kTooFarBehind, kNotConnected, kNoManager;
bool ConcernsCandidate(const Cause& why);  // Whether it is one of those.

// Problems while writes work.
extern const Cause kDirectPathFails, kReadOnlyHidden, kDataOld, kWritePortFails, kReadPortFails;
extern const Cause kReadPortLacksReplica, kAlwaysReadOnly;
// The variants of kReadOnly and kDatabaseClosed for an application that may be exempt.
extern const Cause kReadOnlyWithExemption, kOnlySuperusers;
// Why clients wait or fail while the leader accepts writes.
extern const Cause kLockQueue, kPoolExhausted, kTlsDistrusted, kApplicationCannotConnect, kApplicationRejected,
    kApplicationTimesOut, kApplicationStatementFails, kApplicationReadOnly, kSequenceExhausted, kApplicationLockedOut,
    kOnlyReservedLeft;
// Clients were blocked when the exporter stopped, and it has yet to see how they fare now.
extern const Cause kStillBlocked;
// The variants of kLockQueue and kPoolExhausted for a queue that has moved within the last minute.
extern const Cause kSlowLockQueue, kSlowPool;
// Why the write port fails.
extern const Cause kProxySilent, kProxyDisabledLeader, kProxyCheckFails, kProxyFull, kBehindProxyFails,
    kPortLeadsAstray, kPortClosed, kPortFull, kPortUnreachable, kPortCertificate, kPoolerLacksServer, kPoolerStalls,
    kPortSilent, kPortDrops;
// The variants of kDataOld that name the reason.
extern const Cause kNotStreaming, kReceivesLate, kReplayBlocked, kReplayPaused, kReplaySlow;
// The variants of kReplayPaused and kReplayPausedSafely for a pause that may not have been requested.
extern const Cause kReplayPausedUnverified, kReplayPausedSafelyUnverified;
// The variant of kDataOld that names the setting with this index in SqlLook::limits.
const Cause& OfLowerLimit(std::size_t index);
// Lag that harms no client.
extern const Cause kReplayPausedSafely, kFedFromArchive;
// Checks that the exporter cannot make.
extern const Cause kNewSessionsUnknown, kPoolerUnreadable, kApplicationUnverified, kRouteUnverified, kWritePortRejects,
    kEtcdUnreachable, kDetailsHidden, kTargetSilent, kRowsUncounted, kSizeUnmeasured, kQueriesFail;
// The variant of kDetailsHidden for servers without Patroni.
extern const Cause kDetailsNotShown;
// See OptionalFunctions.
extern const Cause kDetailsUnreadable;
extern const Cause kWalHidden;
extern const Cause kLagHidden;
// A name for several servers cannot be looked up.
extern const Cause kLookupFails;
// The resolver fails before the exporter has any address of a port, or of a target other than a member.
extern const Cause kWritePortUnresolved, kReadPortUnresolved, kTargetUnresolved;
extern const Cause kTargetRejects;
// What the servers report about themselves.
extern const Cause kLoginLimit, kLoginsDisabled, kPasswordExpired, kLongLockWait, kArchivingFails, kSlotRetains,
    kSlotUnusable, kSequenceRunsOut, kArchivingSlow, kManyConnections, kPoolNearLimit, kOldTransaction, kWraparoundNear,
    kClockWrong;
// What the faults of the standbys mean for the next failure.
extern const Cause kNoCandidate, kSiteWithoutStandby, kRpoAtRisk, kHistoryDiverged, kStandbyHangs, kStandbyRefuses,
    kFewMembers, kFewMembersOfStandbyCluster, kProxyMismatch, kCommitsWouldWait;
// The variant of kCommitsWouldWait for a pair without Patroni.
extern const Cause kCommitsWouldWaitInPair;
// The only member has lost the standby that it streamed to, or the server that it followed.
extern const Cause kStandbyGone, kWithoutUpstream;
// Outages that keep recurring, of the leader, its ports and the application. See downtime.h.
extern const Cause kRestarting;
extern const Cause kOftenDown, kFailsOften, kWritePortOftenDown, kWritePortFailsOften, kReadPortFailsOften,
    kClientsOftenFail, kClientsSometimesFail;

// Why a poll failed, or null if it succeeded. It is always a defect, because the member may be a standby.
const Cause* Of(Answer answer);
// The variants of those for which Patroni's list or the server's error gives the reason.
extern const Cause kBeingCloned, kDatabaseDenied;

}  // namespace cause
