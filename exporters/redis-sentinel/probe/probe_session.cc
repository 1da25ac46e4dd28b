#include "exporters/redis-sentinel/probe/probe_session.h"

#include <algorithm>
#include <utility>

#include "common/log.h"
#include "common/text/strings.h"

namespace {

// One command may be the cause of a failure, so the others get a new login. But a server in trouble must not get many.
constexpr int kMaxFailuresPerScrape = 3;

// Redis grants each subcommand by itself, and a database may be missing.
std::string NameOfCommand(const Command& command) {
  constexpr std::string_view kWithSubcommands[] = {"CLIENT", "CLUSTER", "COMMANDLOG", "LATENCY",
                                                   "MEMORY", "SELECT",  "SLOWLOG",    "XINFO"};
  return std::ranges::count(kWithSubcommands, command.front()) > 0 ? command.front() + " " + command.at(1)
                                                                   : command.front();
}

Command SelectCommand(int database) { return {"SELECT", std::to_string(database)}; }

// The replies to a batch share one limit. A connection that ends reports an earlier error reply, if there was one.
bool IsTooLong(const absl::Status& failure) { return absl::IsDataLoss(failure) || ConcernsOneKey(failure); }

RedisConnectionOptions WithoutPauseAfterDenial(RedisConnectionOptions options) {
  options.pauses_after_denied_batch = false;
  return options;
}

}  // namespace

bool IsDenial(const absl::Status& error) {
  // Proxies and providers reject commands in their own words.
  constexpr std::string_view kWords[] = {"unknown command", "unknown subcommand", "unsupported", "not support",
                                         "not allowed",     "disabled",           "out of range"};
  if (absl::IsPermissionDenied(error)) return true;
  if (!absl::IsFailedPrecondition(error) || HasVanished(error)) return false;
  const std::string reply = AsciiLower(ErrorReplyOf(error));
  return std::ranges::any_of(kWords, [&](std::string_view words) { return reply.find(words) != reply.npos; });
}

bool ConcernsOneKey(const absl::Status& error) {
  constexpr std::string_view kStarts[] = {"WRONGTYPE", "MOVED", "ASK", "TRYAGAIN", "CLUSTERDOWN Hash slot"};
  const std::string reply = ErrorReplyOf(error);
  if (reply.starts_with("NOPERM")) return reply.find(" to access ") != reply.npos;
  return HasVanished(error) ||
         std::ranges::any_of(kStarts, [&](std::string_view start) { return reply.starts_with(start); });
}

bool HasVanished(const absl::Status& error) {
  const std::string reply = ErrorReplyOf(error);
  return reply.starts_with("NOGROUP") || reply.starts_with("ERR no such key");
}

ProbeSession::ProbeSession(std::string server, RedisConnectionOptions options)
    : server_(std::move(server)), connection_(WithoutPauseAfterDenial(std::move(options))) {}

void ProbeSession::BeginScrape(Instant now) {
  scrape_start_ = now;
  failures_ = 0;
  std::erase_if(outcomes_, [](auto& known) { return !known.second.error.ok() && !IsDenial(known.second.error); });
}

absl::Status ProbeSession::Send(std::optional<int> database, const Batch& commands, const Deadline& deadline,
                                const TakeReply& take) {
  absl::Status failure;
  std::vector<std::size_t> together;
  for (std::size_t i = 0; i < commands.size(); ++i) {
    absl::Status obstacle = failure;
    if (database.value_or(0) != 0) obstacle.Update(PauseOf(SelectCommand(*database)));
    obstacle.Update(PauseOf(commands[i]));
    if (!obstacle.ok())
      take(i, obstacle);
    else if (IsKnownToWork(commands[i]))
      together.push_back(i);
    else
      failure = SendTogether(database, commands, {&i, 1}, deadline, take);
  }
  if (failure.ok() && !together.empty()) return SendTogether(database, commands, together, deadline, take);
  for (const std::size_t position : together) take(position, failure);
  return failure;
}

absl::Status ProbeSession::SendTogether(std::optional<int> database, const Batch& commands,
                                        std::span<const std::size_t> positions, const Deadline& deadline,
                                        const TakeReply& take) {
  Batch batch;
  for (const std::size_t position : positions) batch.push_back(commands[position]);
  const absl::StatusOr<Results> results = Exchange(database, std::move(batch), deadline);
  const bool is_too_long = IsTooLong(results.status());
  if (is_too_long && positions.size() > 1) {
    absl::Status failure;
    for (const std::size_t& position : positions) {
      if (failure.ok())
        failure = SendTogether(database, commands, {&position, 1}, deadline, take);
      else
        take(position, failure);
    }
    return failure;
  }
  for (std::size_t i = 0; i < positions.size(); ++i) {
    if (results.ok())
      take(positions[i], results->at(i));
    else
      take(positions[i], results.status());
  }
  return is_too_long ? absl::OkStatus() : results.status();
}

absl::StatusOr<Results> ProbeSession::Exchange(std::optional<int> database, Batch commands, const Deadline& deadline) {
  if (failures_ >= kMaxFailuresPerScrape) return last_failure_;
  if (deadline.Over()) return absl::DeadlineExceededError("the scrape's time does not suffice for all series");
  if (!connection_.open()) database_ = 0;
  // The connection may have been replaced unnoticed, so only database 0 is ever taken to be selected.
  const bool selects = database && (*database != 0 || database_ != 0);
  const bool repeats_no_touch = database && !connection_.open() && IsKnownToWork(kNoTouch);
  if (selects) commands.insert(commands.begin(), SelectCommand(*database));
  if (repeats_no_touch) commands.insert(commands.begin(), kNoTouch);
  auto results = connection_.Run(commands, deadline);
  if (!results.ok()) {
    if (!IsTooLong(results.status())) ++failures_;
    last_failure_ = results.status();
    return results;
  }
  const std::size_t first = std::size_t{repeats_no_touch} + std::size_t{selects};
  if (selects) {
    const absl::Status selected = results->at(first - 1).status();
    Record(commands[first - 1], selected);
    if (!selected.ok() && database_ != 0) connection_.Close();  // A new login returns to database 0.
    if (!selected.ok()) return Results(commands.size() - first, selected);
    database_ = *database;
  }
  for (std::size_t i = first; i < commands.size(); ++i) Record(commands[i], results->at(i).status());
  results->erase(results->begin(), results->begin() + static_cast<std::ptrdiff_t>(first));
  return results;
}

bool ProbeSession::IsKnownToWork(const Command& command) const {
  const auto known = outcomes_.find(NameOfCommand(command));
  return known != outcomes_.end() && known->second.error.ok();
}

absl::Status ProbeSession::PauseOf(const Command& command) const {
  const auto known = outcomes_.find(NameOfCommand(command));
  return known != outcomes_.end() && scrape_start_ < known->second.retry_at ? known->second.error : absl::OkStatus();
}

void ProbeSession::Record(const Command& command, const absl::Status& status) {
  const std::string name = NameOfCommand(command);
  Outcome& outcome = outcomes_[name];
  if (status.ok() || (ConcernsOneKey(status) && command.front() != "SELECT")) {
    outcome = {};
    return;
  }
  if (IsDenial(status) && !IsDenial(outcome.error))
    Log(Level::kWarn, "the series of a denied command are missing: allow it, and wait ten minutes",
        {{"node", server_}, {"command", name}, {"error", std::string(status.message())}});
  outcome = {status, scrape_start_ + kPauseAfterDenial};  // BeginScrape() ends the pause unless it is a denial.
}
