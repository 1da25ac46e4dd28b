#include "exporters/postgres-ha/eyes/anchor_eye.h"

#include "common/net/half_open.h"
#include "common/system/errors.h"

using namespace std::chrono_literals;

AnchorEye::AnchorEye(std::shared_ptr<EyeBoard<Evidence>> board, HostPort anchor, QueryTimeout timeout)
    : board_(std::move(board)),
      anchor_(std::move(anchor)),
      eye_("anchor " + ToText(anchor_)),
      usual_timeout_(timeout.limit),
      patience_(eye_, timeout) {}

Next AnchorEye::Look(const Deadline& due) {
  const auto [begin, deadline] = BeginPoll(*board_, eye_, due, usual_timeout_);
  const absl::Status status = DialHalfOpen(anchor_.host, anchor_.port, patience_.ForDialling(anchor_.host, deadline));
  bool refused = IsRefused(status);
  if (status.ok() || refused) patience_.NoteResponse(Clock::now() - begin);
  board_->Post({{eye_, begin, Clock::now()}, {}, AnchorLook{status.ok() || refused}});
  return {refused ? absl::OkStatus() : patience_.NoteResult(status, deadline), begin + 1s};
}
