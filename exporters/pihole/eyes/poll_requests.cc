#include "exporters/pihole/eyes/poll_requests.h"

#include <sys/eventfd.h>

namespace {

constexpr Duration kPollIsSharedFor = std::chrono::seconds(1);

}  // namespace

PollRequests::PollRequests() : wake_(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {}

std::optional<ApiLook> PollRequests::Await(const Deadline& deadline) {
  const Instant now = Clock::now();
  const Instant requested = progress_.With([&](Progress& progress) {
    if (now - progress.requested >= kPollIsSharedFor) progress.requested = now;
    return progress.requested;
  });
  if (requested == now) eventfd_write(wake_.fd(), 1);
  const auto is_done = [&](const Progress& progress) { return progress.begin >= requested && progress.is_finished; };
  return progress_.Await(deadline.at(), is_done, [&](const Progress& progress) {
    return progress.begin >= requested ? std::optional(progress.look) : std::nullopt;
  });
}

std::shared_ptr<const ApiSnapshot> PollRequests::Latest() {
  return progress_.With([](const Progress& progress) { return progress.look.snapshot; });
}

bool PollRequests::Take() {
  eventfd_t requests = 0;
  return eventfd_read(wake_.fd(), &requests) == 0;
}

void PollRequests::Advance(Instant begin, const ApiSnapshot& so_far, bool is_complete) {
  const ApiLook look{ApiState::kOk, {}, std::make_shared<const ApiSnapshot>(so_far)};
  progress_.Change([&](Progress& progress) { progress = {progress.requested, begin, look, is_complete}; });
}

void PollRequests::Finish(Instant begin, const ApiLook& look) {
  progress_.Change([&](Progress& progress) { progress = {progress.requested, begin, look, /*is_finished=*/true}; });
}
