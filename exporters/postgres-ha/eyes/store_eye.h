#pragma once
#include <memory>

#include "common/endpoint/host_port.h"
#include "common/net/patience.h"
#include "common/scrape/scrape.h"
#include "exporters/postgres-ha/evidence.h"

// Checks every five seconds whether a server of a store other than etcd, such as Consul or ZooKeeper, reacts to a TCP
// connection. Patroni's member list shows that the store as a whole has a quorum.
class StoreEye : public Collector {
 public:
  StoreEye(std::shared_ptr<EyeBoard<Evidence>> board, HostPort server, QueryTimeout timeout = {})
      : board_(std::move(board)), server_(std::move(server)), patience_(ToText(server_), timeout) {}
  Next Look(const Deadline& deadline) override;

 private:
  const std::shared_ptr<EyeBoard<Evidence>> board_;
  const HostPort server_;
  const Patience patience_;
};
