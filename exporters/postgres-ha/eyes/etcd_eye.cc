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
  const bool is_conclusive = look.answered || absl::IsUnavailable(status) || absl::IsDeadlineExceeded(status);
  const std::string target = "etcd " + client_.endpoint();
  if (is_conclusive || !absl::IsResourceExhausted(status))
    board_->Post({{"etcd " + site_ + "/" + client_.endpoint(), begin, end}, {site_, ""},
                  is_conclusive ? UnlessUnresolved(std::move(look), target, status)
                                : BlindLook{.target = target, .error = std::string(status.message())}});
  return {std::move(status), std::max(begin + kEtcdInterval, end)};
}
