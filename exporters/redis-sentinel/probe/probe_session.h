#pragma once
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>

#include "exporters/redis-sentinel/eyes/connection.h"

// A prober's connection, on which a command that fails costs no other command its reply.
//
// A command that the server has denied pauses for ten minutes. Redis would count each attempt as an error and put it
// into its ACL log, and the polls would take many of them for failing clients. After any other error, such as LOADING
// or CLUSTERDOWN, it pauses only until the next scrape. An error that concerns one key pauses nothing.
class ProbeSession {
 public:
  static constexpr Duration kPauseAfterDenial = std::chrono::minutes(10);
  // After this command, the keys that the session reads do not count as used. A new login repeats it.
  static inline const Command kNoTouch = {"CLIENT", "NO-TOUCH", "ON"};
  using TakeReply = std::function<void(std::size_t position, const absl::StatusOr<Reply>&)>;

  ProbeSession(std::string server, RedisConnectionOptions options);

  RedisConnection& connection() { return connection_; }
  const std::string& server() const { return server_; }

  void BeginScrape(Instant now);
  void ForgetDenials() { outcomes_.clear(); }

  // Runs the commands in `database`, if they need one, and passes each reply or error to `take`, in any order. A reply
  // that is too long yields DataLoss. If the session fails, the remaining commands yield its error, which is returned.
  // The first use of a command is sent by itself, so that a denial costs one error, and not one for each key.
  absl::Status Send(std::optional<int> database, const Batch& commands, const Deadline& deadline,
                    const TakeReply& take);

 private:
  struct Outcome {
    absl::Status error;  // OK if the command works.
    Instant retry_at = Instant::max();
  };
  bool IsKnownToWork(const Command& command) const;
  absl::Status PauseOf(const Command& command) const;
  void Record(const Command& command, const absl::Status& status);
  absl::Status SendTogether(std::optional<int> database, const Batch& commands, std::span<const std::size_t> positions,
                            const Deadline& deadline, const TakeReply& take);
  absl::StatusOr<Results> Exchange(std::optional<int> database, Batch commands, const Deadline& deadline);

  const std::string server_;
  RedisConnection connection_;
  std::map<std::string, Outcome> outcomes_;  // By the name of the command.
  int database_ = 0;                         // The one that the session has selected.
  Instant scrape_start_{};
  int failures_ = 0;  // Of the session, in this scrape.
  absl::Status last_failure_;
};

// Whether the user may not run a command or access a key or database, or the server does not offer it.
bool IsDenial(const absl::Status& error);
// Whether the command may well succeed for another key.
bool ConcernsOneKey(const absl::Status& error);
// Whether a key or group has been deleted since an earlier command found it.
bool HasVanished(const absl::Status& error);
