#include "exporters/postgres-ha/eyes/etcd_watch_eye.h"

EtcdWatchEye::EtcdWatchEye(std::shared_ptr<EyeBoard<Evidence>> board, std::string site,
                           EtcdOptions options, QueryTimeout timeout)
    : board_(std::move(board)),
      site_(std::move(site)),
      watch_(options, timeout, [this](DcsLook look) { Post(std::move(look)); }) {}

void EtcdWatchEye::Post(DcsLook look) {
  has_posted_ = true;
  board_->Post({{"etcd_watch " + site_, woke_, Clock::now()}, {site_, ""}, std::move(look)});
}

Next EtcdWatchEye::Look(const Deadline& deadline) {
  woke_ = Clock::now();
  Next next = watch_.Look(deadline);
  if (!has_posted_) Post(DcsLook());  // A watch that never starts is lost, too.
  return next;
}
