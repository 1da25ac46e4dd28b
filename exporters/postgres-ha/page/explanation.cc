// Puts a diagnosis into words.
#include <algorithm>

#include "absl/strings/str_format.h"
#include "common/text/strings.h"
#include "common/verdict/words.h"
#include "exporters/postgres-ha/page/page.h"

namespace {

std::string SessionsText(int count) {
  return std::to_string(count) + (count == 1 ? " session waits" : " sessions wait");
}

std::string QueueText(const LockQueue& queue) {
  if (queue.pid == 0) return SessionsText(queue.waiting) + " for a prepared transaction";
  std::string text = SessionsText(queue.waiting) + " for pid " + std::to_string(queue.pid) + " of " +
                     queue.application + ", " + queue.state;
  if (queue.transaction_seconds)
    text += ", whose transaction is " + RoundedInWords(*queue.transaction_seconds) + " old";
  return text;
}

// The exporter knows only what the leader wrote while it responded.
std::string LossOfManualPromotion(const ExpectedLoss& loss, const Now& now) {
  if (loss.at_most_seconds) return InWords(loss, now) + ", but only if the leader has stopped";
  return InWords(loss, now) + (loss.complete_until ? "; any later writes may be lost" : "");
}

std::string SizesText(double bytes, double earlier_bytes) {
  return earlier_bytes > 0 ? "; it has " + BytesInWords(bytes) + " of data, and had " + BytesInWords(earlier_bytes)
                           : "";
}

std::string MissingDataText(const MissingData& missing, const Now& now) {
  std::string text = "since " + ClockText(missing.since_unix_seconds, now);
  if (missing.kind != MissingData::Kind::kOlderCopy) text += SizesText(missing.bytes, missing.expected_bytes);
  if (missing.kind == MissingData::Kind::kArriving) return text;
  return text + "; " + AcceptanceAdvice("accept_data_loss", missing.since_unix_seconds) +
         "; only for a test server: " + TransientAdvice({}, {"*"});
}

std::string LostDatabaseText(const LostDatabase& lost, const Now& now) {
  const DatabaseSize left = lost.present.value_or(DatabaseSize());
  std::string text = "since " + ClockText(lost.since_unix_seconds, now) +
                     SizesText(left.bytes.value_or(0), lost.usual.bytes.value_or(0));
  if (left.rows && lost.usual.rows > 0)
    text += absl::StrFormat("; it has about %.0f of %.0f rows", *left.rows, *lost.usual.rows);
  if (lost.was_dropped && lost.present) text += "; it was dropped and created again";
  if (lost.was_last && !lost.is_declared) text += "; it was the last database with data";
  return text + "; " + AcceptanceAdvice("accept_data_loss", lost.since_unix_seconds) + "; " + lost.transient_advice;
}

std::string DetailText(const Diagnosis& found, const Now& now) {
  if (auto* loss = std::get_if<ExpectedLoss>(&found.detail)) return LossOfManualPromotion(*loss, now);
  if (auto* since = std::get_if<Diagnosis::Since>(&found.detail)) return "since " + ClockText(since->unix_seconds, now);
  if (auto* lag = std::get_if<Diagnosis::Lag>(&found.detail)) return RoundedInWords(lag->seconds);
  if (auto* queue = std::get_if<StandingQueue>(&found.detail)) return QueueText(*queue);
  if (auto* pool = std::get_if<PoolerLook::Pool>(&found.detail))
    return SessionsText(pool->waiting) + ", the first for " + RoundedInWords(pool->longest_wait_seconds);
  if (auto* missing = std::get_if<MissingData>(&found.detail)) return MissingDataText(*missing, now);
  if (auto* lost = std::get_if<LostDatabase>(&found.detail)) return LostDatabaseText(*lost, now);
  return std::get<std::string>(found.detail);
}

}  // namespace

std::vector<Found> Explain(const std::vector<Diagnosis>& causes, const Now& now) {
  struct SameCause {
    const Diagnosis* first;
    std::string detail;
    std::vector<std::string> names;
  };
  std::vector<SameCause> groups;
  for (auto& found : causes) {
    const std::string detail = DetailText(found, now);
    auto same = std::find_if(groups.begin(), groups.end(), [&](auto& group) {
      return group.first->cause == found.cause && group.first->judged_as == found.judged_as && group.detail == detail;
    });
    if (same == groups.end()) same = groups.insert(groups.end(), {&found, detail, {}});
    if (!found.who.empty()) same->names.push_back(found.who);
  }
  std::vector<Found> merged;
  for (auto& group : groups)
    merged.push_back({.cause = group.first->cause,
                      .who = Joined(group.names),
                      .judged_as = group.first->judged_as,
                      .detail = group.detail});
  return merged;
}

std::string InWords(const std::vector<Found>& causes) {
  std::vector<std::string> parts;
  for (auto& c : causes) parts.push_back((c.who.empty() ? "" : c.who + ": ") + c.WithDetail());
  return Join(parts, "; ");
}

std::string InWords(const ExpectedLoss& loss, const Now& now) {
  if (loss.at_most_seconds == 0) return "nothing would be lost";
  if (loss.at_most_seconds) return "up to " + RoundedUpInWords(*loss.at_most_seconds) + " of writes would be lost";
  if (loss.complete_until)
    return "it had everything that the leader had written by " + ClockText(now.Unix(*loss.complete_until), now);
  return "it is unknown what would be lost";
}
