#pragma once
#include <memory>
#include <optional>
#include <string>

#include "common/scrape/scrape.h"
#include "exporters/redis-sentinel/eyes/connection.h"
#include "exporters/redis-sentinel/verdict/deployment.h"

// The eyes that connect anew for each poll, as a client does that starts now. They must not add to a failure: they
// close each connection at once, keep their own pace during an incident, and leave a server alone while it does not
// respond to the regular polls.

class ClientEye : public Collector {
 public:
  Next Look(const Deadline& deadline) final;

 protected:
  ClientEye(std::shared_ptr<DeploymentBoard> board, Duration interval)
      : board_(std::move(board)), interval_(interval) {}
  // Connects and posts the evidence. Returns nothing if the server is to be left alone.
  virtual std::optional<absl::Status> Connect(const Deadline& deadline) = 0;
  // Whether the regular polls show that the server has no room for another client.
  virtual bool IsFull() const { return false; }

  const std::shared_ptr<DeploymentBoard> board_;

 private:
  const Duration interval_;
  Next next_{.status = {}, .at = Instant::min()};
  std::optional<Instant> failed_;
  Instant connected_{};
};

// Logs in to one node or Sentinel as the exporter.
class NewClientEye : public ClientEye {
 public:
  NewClientEye(std::shared_ptr<DeploymentBoard> board, std::string server, RedisConnectionOptions options);

 private:
  std::optional<absl::Status> Connect(const Deadline& deadline) override;
  bool IsFull() const override { return board_->LastPollOf(server_).is_full; }

  const std::string server_;
  RedisConnection connection_;
};

// Logs in to one node as the application, and runs its command, while the node is the master or may become it.
class ApplicationEye : public ClientEye {
 public:
  ApplicationEye(std::shared_ptr<DeploymentBoard> board, std::string master, std::string node,
                 const RedisConnectionOptions& server, ApplicationOptions application);

 private:
  std::optional<absl::Status> Connect(const Deadline& deadline) override;
  bool IsFull() const override { return board_->LastPollOf(node_).is_full; }

  const std::string master_, node_;
  const ApplicationOptions application_;
  RedisConnection connection_;
};

// Connects to the address that clients use: as the exporter, to learn which server is behind it, and as the application
// if there is one.
class RouteEye : public ClientEye {
 public:
  RouteEye(std::shared_ptr<DeploymentBoard> board, std::string master, RedisConnectionOptions options,
           std::optional<ApplicationOptions> application, Duration interval);

 private:
  std::optional<absl::Status> Connect(const Deadline& deadline) override;

  const std::string master_;
  const std::optional<ApplicationOptions> application_;
  RedisConnection as_exporter_;
  std::optional<RedisConnection> as_application_;
};
