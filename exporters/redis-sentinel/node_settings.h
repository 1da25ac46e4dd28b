#pragma once
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "exporters/redis-sentinel/resp.h"

// In a failover, the Sentinels promote a replica, and ask each other for a vote.
enum class FailoverRequest { kPromotion, kVote };

// Whether the users with which the Sentinels are logged in to a replica, or to another Sentinel, may make that request.
struct SentinelRights {
  // kUnchecked: the exporter may not ask. kUnidentified: it does not know those users.
  enum State { kUnchecked, kUnidentified, kGranted, kDenied };
  State state = kUnchecked;
  std::string user = {}, command = {};  // What is denied.
};

// The settings of a node that affect a failover and that INFO does not show. A field is absent if the node did not
// report a value that the exporter understands.
struct NodeSettings {
  std::optional<int> min_replicas_to_write;
  std::optional<bool> saves_snapshots;    // `save` is not empty.
  std::optional<bool> syncs_aof;          // The AOF is flushed at least once a second, also during a rewrite.
  std::optional<bool> loads_diskless;     // A full copy from the master is not written to disk.
  std::optional<int> sync_delay_seconds;  // How long the master waits before it sends a full copy.
  std::optional<int> shutdown_timeout_seconds;
  SentinelRights rights = {};
  // Every setting, or null without Sentinels or if they were not read. A password is replaced by its digest.
  std::shared_ptr<const std::map<std::string, std::string>> all = nullptr;
  // The commands that are not disabled, and the rules and passwords of each ACL user: "command eval", "user shop".
  std::shared_ptr<const std::map<std::string, std::string>> commands = nullptr, users = nullptr;
  // The digests of each user's passwords, as in `all`. A user with nopass has no entry.
  std::map<std::string, std::set<std::string>> passwords = {};
};

using Replies = std::span<const absl::StatusOr<Reply>>;
using UserNames = std::set<std::string>;

// These take the replies to CONFIG GET *, COMMAND LIST and ACL LIST.
void ReadSettings(const Reply& reply, NodeSettings& settings);
void ReadCommands(const Reply& reply, NodeSettings& settings);
void ReadUsers(const Reply& reply, NodeSettings& settings);

// The commands that list the Sentinels' users, and then check the rights of those that are presumed to be them.
std::vector<Command> RightsCommands(FailoverRequest request, const UserNames& presumed);
// Corrects `presumed` if the Sentinels have other users.
SentinelRights ParseRights(FailoverRequest request, Replies replies, UserNames& presumed);
