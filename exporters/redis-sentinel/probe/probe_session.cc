#include "exporters/redis-sentinel/probe/probe_session.h"

#include <algorithm>

#include "common/log.h"

namespace {

// Redis grants each subcommand by itself.
std::string NameInAcl(const Command& command) {
  constexpr std::string_view kWithSubcommands[] = {"CLIENT", "CLUSTER", "COMMANDLOG", "LATENCY",
                                                   "MEMORY", "SLOWLOG", "XINFO"};
  return std::ranges::count(kWithSubcommands, command.front()) > 0 ? command.front() + " " + command.at(1)
                                                                   : command.front();
}

// Proxies and providers reject commands in their own words. So every error counts, except those of a server that is
// loading or busy, and those for a key that has just changed or moved.
bool IsDenial(const absl::Status& status) {
  constexpr std::string_view kAboutTheKey[] = {"WRONGTYPE", "NOGROUP", "ERR no such key", "MOVED", "ASK", "TRYAGAIN"};
  if (status.ok() || absl::IsUnavailable(status)) return false;
  const std::string reply = ErrorReplyOf(status);
  return std::ranges::none_of(kAboutTheKey, [&](std::string_view start) { return reply.starts_with(start); });
}

RedisConnectionOptions WithoutPauseAfterDenial(RedisConnectionOptions options) {
  options.pauses_after_denied_batch = false;
  return options;
}

}  // namespace

ProbeSession::ProbeSession(std::string server, RedisConnectionOptions options)
    : server_(std::move(server)), connection_(WithoutPauseAfterDenial(std::move(options))) {}

absl::StatusOr<Results> ProbeSession::Send(std::optional<int> database, Batch commands, const Deadline& deadline) {
  if (commands.empty()) return Results();
  if (database) commands.insert(commands.begin(), {"SELECT", std::to_string(*database)});
  auto results = connection_.Run(commands, deadline);
  if (!results.ok() || !database) return results;
  if (!results->front().ok()) return Results(results->size() - 1, results->front());
  results->erase(results->begin());
  return results;
}

absl::StatusOr<Results> ProbeSession::SendAllowed(std::optional<int> database, Batch commands, Retry retry,
                                                  const Deadline& deadline) {
  Results results(commands.size());
  Batch allowed;
  std::vector<std::pair<std::size_t, std::string>> positions_and_names;
  const Instant now = Clock::now();
  for (std::size_t i = 0; i < commands.size(); ++i) {
    std::string name = NameInAcl(commands[i]);
    const auto known = outcomes_.find(name);
    if (known == outcomes_.end() || now >= known->second.retry_at) {
      auto trial = Send(database, {std::move(commands[i])}, deadline);
      if (!trial.ok()) return trial;
      results[i] = std::move(trial->front());
      Record(name, results[i].status(), retry);
    } else if (known->second.denial.ok()) {
      allowed.push_back(std::move(commands[i]));
      positions_and_names.emplace_back(i, std::move(name));
    } else {
      results[i] = known->second.denial;
    }
  }
  auto replies = Send(database, std::move(allowed), deadline);
  if (!replies.ok()) return replies;
  for (auto reply = replies->begin(); auto& [position, name] : positions_and_names) {
    if (IsDenial(reply->status())) Record(name, reply->status(), retry);
    results[position] = std::move(*reply++);
  }
  return results;
}

void ProbeSession::Record(const std::string& name, const absl::Status& status, Retry retry) {
  Outcome& outcome = outcomes_[name];
  if (!IsDenial(status)) {
    outcome = {};
    return;
  }
  if (outcome.denial.ok())
    Log(Level::kWarn,
        retry == Retry::kLater ? "the series of a denied command are missing: allow it, and wait ten minutes"
                               : "a command is denied, and is not sent again: allow it, and restart the exporter",
        {{"node", server_}, {"command", name}, {"error", std::string(status.message())}});
  outcome = {status, retry == Retry::kLater ? Clock::now() + kRetryKeysAfter : Instant::max()};
}
