#pragma once
#include <memory>
#include <string>

#include "common/scrape/scrape.h"
#include "exporters/postgres-ha/evidence.h"
#include "exporters/postgres-ha/eyes/lock_watch.h"

// The ear on etcd, see LockWatch. It sleeps on the socket of the stream, so that what Patroni does
// is known within milliseconds and nothing is polled.
class EtcdWatchEye : public Collector {
 public:
  EtcdWatchEye(std::shared_ptr<EyeBoard<Evidence>> board, std::string site, EtcdOptions options, QueryTimeout timeout);
  Next Look(const Deadline& deadline) override;

 private:
  void Post(DcsLook look);

  const std::shared_ptr<EyeBoard<Evidence>> board_;
  const std::string site_;
  LockWatch watch_;
  Instant woke_ = Instant();
  bool has_posted_ = false;
};
