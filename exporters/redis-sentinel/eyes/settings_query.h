#pragma once
#include <optional>
#include <vector>

#include "exporters/redis-sentinel/eyes/connection.h"
#include "exporters/redis-sentinel/info.h"
#include "exporters/redis-sentinel/node_settings.h"

// Adds the commands for a node's settings, and for the rights of its Sentinels, to a poll every few seconds. The server
// logs each command that it rejects, so such a command is repeated only rarely, in case the right was granted since.
class SettingsQuery {
 public:
  // `has_sentinels`: the node may take part in a failover, so its commands, users and rights matter.
  SettingsQuery(bool read_settings, bool has_sentinels);

  // Takes the server's latest INFO, because only the rights on a replica or a Sentinel matter.
  void Observe(const Info& info);
  void AddTo(Batch& batch, Instant now);
  // Returns the settings if the batch requested any.
  std::optional<NodeSettings> TakeFrom(const Results& results, Instant now);

 private:
  struct Listing {
    Command command;
    void (*read)(const Reply&, NodeSettings&);
    Instant after = Instant::min();
    std::optional<std::size_t> position = {};  // In the current batch.
  };

  std::vector<Listing> listings_;
  const bool check_rights_;
  Instant rights_after_ = Instant::min();
  std::optional<FailoverRequest> request_;  // Absent if the rights are not checked.
  UserNames sentinel_users_ = {"default"};
  std::optional<Instant> next_;
  std::optional<std::size_t> rights_position_;  // In the current batch. The rights come last.
};
