#pragma once
#include <optional>
#include <vector>

#include "common/sha256.h"
#include "exporters/redis-sentinel/evidence.h"
#include "exporters/redis-sentinel/eyes/connection.h"
#include "exporters/redis-sentinel/info.h"
#include "exporters/redis-sentinel/node_settings.h"

// Adds the commands for a node's settings, and for the rights of its Sentinels, to a poll every few seconds. The server
// counts each command that it rejects as an error, so such a command is repeated only after the server has restarted.
class SettingsQuery {
 public:
  // `has_sentinels`: the node may take part in a failover, so its commands, users and rights matter.
  // `is_requested`: the operator has asked for the settings, which are otherwise optional.
  SettingsQuery(bool read_settings, bool has_sentinels, bool is_requested = false);

  // Takes the server's latest INFO, because the commands depend on its role and its version.
  void Observe(const Info& info);
  void AddTo(Batch& batch, Instant now);
  // Returns the settings if the batch requested any.
  std::optional<NodeSettings> TakeFrom(const Results& results, Instant now);
  // What the server rejects, although it was requested or has been read before.
  FailedMeasurements Failures() const;

 private:
  struct Listing {
    const char* subject;
    Command command;
    void (*read)(const Reply&, NodeSettings&);
    bool is_expected = false;
    absl::Status rejection = {};
    std::optional<std::size_t> position = {};  // In the current batch.
    std::optional<Sha256Digest> digest = {};   // Of the reply that `listed_` holds.
  };

  const NodeSettings& ReadListings(const Results& results);

  std::vector<Listing> listings_;
  NodeSettings listed_;
  const bool has_sentinels_;
  std::string run_id_;
  bool has_checked_rights_ = false;
  absl::Status rights_rejection_;
  std::optional<FailoverRequest> request_;  // Absent if the rights are not checked.
  UserNames sentinel_users_ = {"default"};
  std::optional<Instant> next_;
  std::optional<std::size_t> rights_position_;  // In the current batch. The rights come last.
};

// Finds out whether a node has renamed a command with which the Sentinels promote it. ACL DRYRUN shows without an error
// that it has not. If that fails, the commands are sent without arguments, and the kind of their error tells.
class RenamesQuery {
 public:
  void Begin() { method_ = Method::kDryRun; }  // Only a restart changes the names.
  void AddTo(Batch& batch);
  std::optional<bool> TakeFrom(const Results& results);

 private:
  enum class Method { kDryRun, kWithoutArguments };
  std::optional<Method> method_;         // Absent if the result is known.
  std::optional<std::size_t> position_;  // In the current batch.
};
