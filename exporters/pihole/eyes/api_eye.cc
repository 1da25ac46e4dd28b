#include "exporters/pihole/eyes/api_eye.h"

#include <algorithm>
#include <utility>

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

// A poll moves by up to this much to meet a scrape.
Duration ApiEye::Slack() const { return std::min<Duration>(1s, intervals_.fast / 10); }

// If the scrapes' interval is a multiple of the polls', one early poll puts them in step. They then share their
// requests, and a scrape finds no slow one under way.
bool ApiEye::JoinsWholePoll(Instant scrape) const {
  if (scrape + Slack() >= last_whole_poll_ + intervals_.fast) return true;
  const Duration gap = scrape - last_scrape_.value_or(scrape) + Slack();
  return gap >= intervals_.fast && gap % intervals_.fast <= 2 * Slack();
}

Next ApiEye::Look(const Deadline& deadline) {
  bool is_for_scrape = requests_->Take();
  const Instant begin = Clock::now();
  if (begin < not_before_ && !is_for_scrape)
    return {.status = status_, .at = std::min(due_, not_before_), .fd = requests_->fd(), .events = POLLIN, .tried = false};
  if (!poll_) poll_.emplace(api_, intervals_, drift_, Means());
  PollScrape scrape{.is_alone = is_for_scrape && !JoinsWholePoll(begin)};
  bool is_taken = is_for_scrape;
  Instant scrape_begin = begin;
  scrape.take = [&] {
    if (std::exchange(is_taken, false)) return true;
    if (!requests_->Take()) return false;
    is_for_scrape = true;
    scrape_begin = Clock::now();
    return true;
  };
  scrape.report = [&](const ApiSnapshot& so_far, bool is_complete) { requests_->Advance(scrape_begin, so_far, is_complete); };
  auto [status, look, texts] = poll_->Poll(deadline, scrape);
  requests_->Finish(scrape_begin, look);
  board_->Post({{"api " + pihole_, begin, Clock::now()}, pihole_, std::move(look)});
  if (!texts.empty()) NameDrift(texts);
  status_ = status;
  if (is_for_scrape) last_scrape_ = scrape_begin;
  if (!scrape.is_alone) {
    last_whole_poll_ = begin;
    not_before_ = begin + std::min(intervals_.fast, kPauseAtLeast);
  }
  due_ = last_whole_poll_ + intervals_.fast + (is_for_scrape ? Slack() : Duration::zero());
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
