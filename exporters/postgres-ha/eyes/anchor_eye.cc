#include "exporters/postgres-ha/eyes/anchor_eye.h"

#include "common/net/net.h"

using namespace std::chrono_literals;

AnchorEye::AnchorEye(std::shared_ptr<EyeBoard<Evidence>> board, HostPort anchor)
    : board_(std::move(board)),
      anchor_(std::move(anchor)),
      eye_("anchor " + ToText(anchor_)) {}

Next AnchorEye::Look(const Deadline& due) {
  const auto [begin, deadline] = BeginPoll(*board_, eye_, due);
  auto socket = Dial(anchor_.host, anchor_.port, deadline);
  bool refused = IsRefused(socket.status());
  board_->Post({{eye_, begin, Clock::now()}, {}, AnchorLook{socket.ok() || refused}});
  return {refused ? absl::OkStatus() : socket.status(), begin + 1s};
}
