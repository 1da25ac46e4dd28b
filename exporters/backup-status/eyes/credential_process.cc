#include "exporters/backup-status/eyes/credential_process.h"

#include <algorithm>
#include <map>

#include "common/guarded.h"
#include "common/json.h"
#include "common/log.h"
#include "common/text/strings.h"
#include "common/text/utc_text.h"
#include "exporters/backup-status/eyes/command.h"

namespace {

constexpr std::size_t kMaxKeysBytes = 64 << 10;
constexpr double kRenewalMarginSeconds = 900;  // Also how long keys without an expiration are used.
constexpr double kRenewalRetrySeconds = 30;
constexpr double kForgetSeconds = 86'400;  // After a reload, a command may never be used again.

struct CachedKeys {
  TemporaryKeys current;
  double renew_at = 0;
};
using KeysByCommand = std::map<std::vector<std::string>, CachedKeys>;

// It is never destroyed, because a reading thread may outlive main().
Guarded<KeysByCommand>& KeyCache() {
  static auto* const cache = new Guarded<KeysByCommand>();
  return *cache;
}

absl::Status ProcessError(const std::string& cause) {
  return absl::UnauthenticatedError("credential_process: " + cause);
}

absl::StatusOr<TemporaryKeys> RunCredentialProcess(const std::vector<std::string>& command, double now,
                                                   const Deadline& deadline) {
  const auto output = RunProgram(command, kMaxKeysBytes, deadline);
  if (!output.ok()) return ProcessError(std::string(output.status().message()));
  auto keys = ParseTemporaryKeys(*output);
  if (keys.ok() && keys->expiration && *keys->expiration <= now) return ProcessError("its keys have expired already");
  return keys;
}

}  // namespace

absl::StatusOr<TemporaryKeys> ParseTemporaryKeys(std::string_view json) {
  const auto parsed = Json::Parse(json);
  if (!parsed.ok()) return ProcessError("its output is not JSON");
  const JsonView view = parsed->view();
  if (view["Version"].Integer() != 1) return ProcessError("its output needs \"Version\": 1");
  auto text = [&](const char* key) { return std::string(view[key].String().value_or("")); };
  TemporaryKeys result{{text("AccessKeyId"), text("SecretAccessKey"), text("SessionToken")}, std::nullopt};
  const S3Keys& keys = result.keys;
  if (keys.access.empty() || keys.secret.empty())
    return ProcessError("its output needs AccessKeyId and SecretAccessKey");
  // These two become part of HTTP headers.
  if (!IsVisibleAscii(keys.access + keys.session_token))
    return ProcessError("AccessKeyId or SessionToken has a blank or a special character");
  if (!view["Expiration"].exists()) return result;
  const auto expiration = ParseIsoTime(text("Expiration"));
  if (!expiration) return ProcessError("Expiration is not a time such as 2026-12-15T08:26:13Z");
  result.expiration = *expiration;
  return result;
}

absl::StatusOr<S3Keys> KeysFromProcess(const std::vector<std::string>& command, const Now& now,
                                       const Deadline& deadline) {
  const double time = now.unix_seconds;
  CachedKeys cached = KeyCache().With([&](KeysByCommand& cache) {
    std::erase_if(cache, [&](auto& entry) { return entry.second.renew_at < time - kForgetSeconds; });
    const auto found = cache.find(command);
    return found == cache.end() ? CachedKeys() : found->second;
  });
  if (time < cached.renew_at) return cached.current.keys;

  // The lock is not held meanwhile, so that a command that hangs delays no other bucket.
  const auto fresh = RunCredentialProcess(command, time, deadline);
  if (fresh.ok()) {
    const double lifetime = fresh->expiration.value_or(time + 2 * kRenewalMarginSeconds) - time;
    cached = {*fresh, time + lifetime - std::min(kRenewalMarginSeconds, lifetime / 2)};
  } else if (time < cached.current.expiration.value_or(0)) {
    Log(Level::kWarn, "the keys for S3 could not be renewed, and are used until they expire",
        {{"error", std::string(fresh.status().message())}});
    cached.renew_at = std::min(time + kRenewalRetrySeconds, *cached.current.expiration);
  } else {
    return fresh.status();
  }
  KeyCache().With([&](KeysByCommand& cache) { cache[command] = cached; });
  return cached.current.keys;
}

void DiscardKeysOfProcess(const std::vector<std::string>& command) {
  KeyCache().With([&](KeysByCommand& cache) { cache.erase(command); });
}
