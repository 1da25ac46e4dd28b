#include "exporters/pihole/eyes/api_eye.h"

#include <algorithm>

#include "common/app/self.h"
#include "common/log.h"
#include "common/text/redact.h"
#include "common/text/strings.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kPauseAtLeast = 2s;

// The address of a private list has a token in its query, or before its host.
std::string WithoutTokensOfLists(std::string_view json) {
  std::vector<std::string> parts;
  for (const std::string_view part : Split(json, '"'))
    parts.push_back(part.starts_with("http") ? RedactedName(part) : std::string(part));
  return Join(parts, "\"");
}

}  // namespace

ApiEye::ApiEye(std::shared_ptr<PiholesBoard> board, std::string pihole, ApiOptions api,
               const ApiIntervals& intervals, DriftOptions drift, std::shared_ptr<PollRequests> requests)
    : board_(std::move(board)),
      pihole_(std::move(pihole)),
      api_(std::move(api)),
      intervals_(intervals),
      drift_(std::move(drift)),
      requests_(std::move(requests)) {}

Next ApiEye::Look(const Deadline& deadline) {
  const bool is_for_scrape = requests_->Take();
  const Instant begin = Clock::now();
  if (begin < not_before_ && !is_for_scrape)
    return {.status = status_, .at = std::min(due_, not_before_), .fd = requests_->fd(), .events = POLLIN, .tried = false};
  if (!poll_) poll_.emplace(api_, intervals_, drift_, Means());
  if (is_for_scrape) poll_->MakeTopListsDue();
  const PollProgress progress = [&](const ApiSnapshot& so_far) { requests_->Advance(begin, so_far); };
  auto [status, look, texts] = poll_->Poll(deadline, is_for_scrape ? progress : nullptr);
  requests_->Finish(begin, look);
  board_->Post({{"api " + pihole_, begin, Clock::now()}, pihole_, std::move(look)});
  if (!texts.empty()) NameDrift(texts);
  status_ = status;
  // With equal intervals, the next scrape is to come first. Otherwise each would cost a second poll.
  due_ = begin + intervals_.fast + (is_for_scrape ? intervals_.fast / 10 : Duration::zero());
  not_before_ = begin + std::min(intervals_.fast, kPauseAtLeast);
  return {.status = status_, .at = due_, .fd = requests_->fd(), .events = POLLIN, .asks_again = poll_->next_login()};
}

void ApiEye::Leave(const Deadline& deadline) {
  if (poll_) poll_->Leave(deadline);
}

void ApiEye::NameDrift(const ItemTexts& texts) const {
  LogDrift(pihole_, texts, board_->With([&](const Piholes& piholes) {
    return piholes.compared_with(pihole_, Clock::now());
  }));
}

// What an earlier process, or the eye before this one, left on the board: asked for when we look
// first, because until then that one may still be at work.
SessionMeans ApiEye::Means() {
  SessionMeans means;
  board_->With([&](const Piholes& piholes) {
    means.user_agent = "sentinel-pihole-exporter/" + Version() + " (" + piholes.installation() + ")";
    means.sid = piholes.sid(pihole_);
  });
  // It counts at once, and has to wait for no look: so it ended before all of them.
  means.keep = [board = board_, name = pihole_, url = api_.url](auto& sid) {
    board->Post({{"seat " + name, Instant::min(), Instant::min()}, name, SeatLook{url, sid}});
  };
  return means;
}

void LogDrift(const std::string& pihole, const ItemTexts& texts,
              const std::map<std::string, std::shared_ptr<const ConfigItems>>& others) {
  constexpr std::size_t kMaxItems = 20;
  for (auto& [other, theirs] : others) {
    for (auto& [component, items] : texts) {
      auto known = theirs->find(component);
      if (known == theirs->end()) continue;
      auto only_here = NotIn(known->second, items);
      if (only_here.empty()) continue;
      const std::size_t number = only_here.size();
      only_here.resize(std::min(number, kMaxItems));
      Log(Level::kDebug, "settings that another Pi-hole lacks",
          {{"pihole", pihole}, {"other", other}, {"component", component},
           {"number", std::to_string(number)}, {"items", WithoutTokensOfLists(Join(only_here, " "))}});
    }
  }
}
