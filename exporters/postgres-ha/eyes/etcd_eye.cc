#include "exporters/postgres-ha/eyes/etcd_eye.h"

EtcdEye::EtcdEye(std::shared_ptr<EyeBoard<Evidence>> board, std::string site, std::string url,
                 HttpOptions http)
    : board_(std::move(board)), site_(std::move(site)), client_(std::move(url), std::move(http)) {}

Next EtcdEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  EtcdLook look;
  auto status = client_.Look(deadline, look);
  if (look.has_leader == true) client_.AddMembers(deadline, look);
  const Instant end = Clock::now();
  // A member that turns us away (a certificate, a password, a right) may be well: nothing is said of it.
  if (look.answered || absl::IsUnavailable(status) || absl::IsDeadlineExceeded(status))
    board_->Post(
        {{"etcd " + site_ + "/" + client_.endpoint(), begin, end}, {site_, ""}, std::move(look)});
  return {std::move(status), std::max(begin + kEtcdInterval, end)};
}
