#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/verdict/board.h"
#include "common/verdict/discovered_servers.h"
#include "common/verdict/service_verdict.h"
#include "exporters/redis-sentinel/verdict/replication_set.h"
#include "exporters/redis-sentinel/verdict/diagnosis/sentinel_faults.h"

// The verdict on a deployment: all that its Sentinels monitor. Finds nodes and Sentinels from what
// any Sentinel says (a Sentinel lists the others, and all replicas), and hands the evidence to the
// replication sets. A node may be known to several sets only by mistake; each judges for itself.
//
// The state of one master: replication_set.h, which lists its parts. What servers answer is parsed beside evidence.h:
// resp.h, info.h, sentinel_replies.h, sentinel_event.h. page/page.h turns a snapshot into metrics and reports.
class Deployment final : public ServiceVerdict {
 public:
  using Evidence = RedisEvidence;
  explicit Deployment(DeploymentOptions options);
  void Configure(DeploymentOptions options);  // a reload; what is known stays known

  void Step(const RedisEvidence& evidence, const Now& now);
  DeploymentSnapshot Snapshot(const Now& now) const;
  Pace pace() const { return fast_ ? Pace::kFast : Pace::kCalm; }
  int looks_revision() const { return looks_revision_; }
  int targets_revision() const { return targets_revision_ + discovered_.revision() + names_.revision(); }

  const DeploymentOptions& options() const { return options_; }
  // By announced address; a seed as it is configured, until it told who it is, and while what it
  // announced does not answer.
  const std::set<std::string>& nodes() const { return nodes_; }
  const std::set<std::string>& sentinels() const { return sentinels_; }
  // The group of a node is its master name, and that of a Sentinel is empty.
  const DiscoveredServers& discovered() const { return discovered_; }
  std::string SeedOf(const std::string& sentinel) const;  // The configured name that resolves to it, or "".
  std::string ServerNameOf(const std::string& node) const;  // The name in `servers` behind which it was found, or "".
  std::string AnnouncedMaster(const std::string& name) const;  // where clients are sent, or ""
  std::string ServerOf(const std::string& name) const;  // process and history there, "" if not known
  std::string MasterOf(const std::string& node) const;  // the first that knows it, or ""
  const std::map<std::string, ReplicationSet>& sets() const { return sets_; }
  // Leaves in `monitored`, the masters of a Sentinel, those to ask it for: of the allow-list, or as
  // many as can be watched. Returns how many there are too many.
  int ChooseMasters(std::vector<std::string>& monitored) const;

 private:
  void Step(const RedisEvidence& evidence, const SentinelLook& look, const Now& now);
  ReplicationSet* SetOf(const std::string& master_name);  // nullptr: not watched
  template <class Wanted>
  void KeepSets(Wanted wanted);  // wanted(name)
  bool Answers(const std::string& sentinel) const;  // at its newest look
  void FollowKindOfServer(const std::string& server, bool is_sentinel);
  bool IsAmbiguous(const NodeLook& look) const;
  void KeepConfiguredNames();
  void Recognise(const SentinelLook& look);
  void Refresh();  // nodes_ and sentinels_
  void UpdateDiscovered(const Now& now);
  void UpdateDiscoveredReplicas();
  void AdaptToDistance(const RedisEvidence& evidence);
  void SaveChangedDatasets(Instant now);
  std::vector<const Service*> Services() const override;
  int DetailsRevision() const override;
  JsonObject SaveDetails(const Now& now) const override;
  void RestoreDetails(JsonView file, const Now& now) override;

  DeploymentOptions options_;
  std::optional<bool> is_sentinel_;            // The server of a drop-in, once it has contradicted the guess by its port.
  std::map<std::string, ReplicationSet> sets_;
  std::map<std::string, Instant> listed_;      // When each master was last listed, or seen to work unlisted.
  std::map<std::string, Seen<SentinelLook>> looks_;  // by Sentinel
  std::map<std::string, std::string> same_as_;  // name of a Sentinel -> the one that counts
  ServerNames names_;
  Instant answered_ = Instant();                // a Sentinel, last
  std::set<std::string> nodes_, sentinels_;
  std::set<std::string> recalled_sentinels_;  // From the state file, until any Sentinel reports a master.
  DiscoveredServers discovered_;
  Instant discovered_at_ = Instant();
  int datasets_revision_ = 0;
  std::optional<Instant> datasets_due_;
  Heard heard_;
  SentinelFaults sentinel_faults_;
  bool fast_ = false;
  bool curious_ = false;  // an event asks for looks that have not been asked for yet
  Instant curious_at_ = Instant();
  Instant distant_until_ = Instant::min();
  int looks_revision_ = 0, targets_revision_ = 0, saved_revision_ = 0;
};

// Keeps the result of each server's last poll apart from the verdict. When a machine with many servers fails, hundreds of
// polls queue for the verdict's lock, and /probe and new clients must not wait behind them.
class DeploymentBoard final : public Board<Deployment> {
 public:
  struct LastPoll {
    absl::Status failure = {};              // OK if the server responded, or has not been polled.
    std::vector<std::string> masters = {};  // Those about which a Sentinel was asked.
    Instant at{};
    bool is_full = false;  // It has as many clients as maxclients allows.

    bool responded() const { return at != Instant() && failure.ok(); }
  };

  using Board::Board;
  using Board::Post;
  void Post(RedisEvidence evidence) override;
  LastPoll LastPollOf(const std::string& server);

 private:
  Guarded<std::map<std::string, LastPoll>> last_polls_;
};
