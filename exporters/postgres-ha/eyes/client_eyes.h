#pragma once
#include <memory>
#include <optional>
#include <string>

#include "common/endpoint/host_port.h"
#include "common/scrape/scrape.h"
#include "exporters/postgres-ha/eyes/connection.h"
#include "exporters/postgres-ha/verdict/verdict.h"

// Connects as the application does every five seconds, and runs its statement in a read-only transaction. It has at
// most one connection, and none while the cluster or its write port is down.
class ApplicationEye : public Collector {
 public:
  ApplicationEye(std::shared_ptr<DataSetBoard> board, ApplicationOptions options);
  Next Look(const Deadline& deadline) override;

 private:
  absl::Status Check(const Deadline& deadline, ApplicationLook& look);
  void RecordSequence(const Rows& rows);

  const std::shared_ptr<DataSetBoard> board_;
  const ApplicationOptions options_;
  const std::string set_timeout_, declare_cursor_;
  HostPort address_;
  std::optional<Connection> connection_;  // To `address_`.
  Instant due_, sequences_due_;
  absl::Status status_;
  bool has_worked_ = false;
  bool ignores_exhaustion_ = false;
  std::optional<SequenceUse> sequence_;
};
