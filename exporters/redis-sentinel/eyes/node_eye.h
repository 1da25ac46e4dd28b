#pragma once
#include <memory>
#include <optional>
#include <string>

#include "common/scrape/scrape.h"
#include "exporters/redis-sentinel/evidence.h"
#include "exporters/redis-sentinel/eyes/connection.h"
#include "exporters/redis-sentinel/eyes/pause_probe.h"
#include "exporters/redis-sentinel/eyes/settings_query.h"
#include "exporters/redis-sentinel/eyes/start_time.h"

// The eye on a Redis node: INFO over one kept connection, every second, every 200 ms in fast pace,
// and at once when a connection breaks that has been there for two looks. At a scrape it shows the
// health and persistence of the node from an INFO of that moment. PING is no sign of health (one that
// lost its data answers it), so it is sent only to a master whose last save to RDB failed: it is refused
// there if writes are. Who may not send it asks again after 10 min.
//
// INFO without arguments: all versions have all that we use in it, and it costs a server 0.13 ms.
class NodeEye : public Collector {
 public:
  // `node`: as announced; `options`: where to dial it. `timeout` applies to a collection, too:
  // the node may have frozen, and the looks must go on.
  NodeEye(std::shared_ptr<EyeBoard<RedisEvidence>> board, std::string node, RedisConnectionOptions options,
          Duration interval, QueryTimeout timeout, bool read_settings = false, bool has_sentinels = false,
          bool counts_flushes = false, bool is_drop_in = false);
  absl::Status Collect(const Deadline& deadline, Samples& out) override;
  Next Look(const Deadline& deadline) override;

 private:
  // And posts the answer; that none came only if the deadline of a scrape did not cut the wait short:
  // that proves nothing, and a look follows at once.
  NodeLook Ask(const Deadline& due, bool is_scrape);
  void Recognise(const Info& info);
  Info::Yes ReadClusterState(const Deadline& deadline);

  const std::shared_ptr<EyeBoard<RedisEvidence>> board_;
  const std::string node_, eye_;
  const Duration interval_, usual_timeout_;
  const bool has_sentinels_, counts_flushes_, is_drop_in_;
  SettingsQuery settings_;
  RenamesQuery renames_;
  PauseProbe pause_;
  RedisConnection connection_;
  StartTime start_;
  std::string run_id_;
  double restarts_ = 0;
  bool save_failed_ = false;            // by the newest answer, of a master
  bool has_denied_ = false;             // any command; likewise
  bool is_replicating_ = false;         // by the newest answer
  bool reads_cluster_state_;            // Until that is denied.
  Instant ping_after_ = Instant::min(), statistics_after_ = Instant::min();
};

// The outcome of INFO alone.
absl::StatusOr<Info> TakeInfo(const absl::StatusOr<Reply>& reply);
