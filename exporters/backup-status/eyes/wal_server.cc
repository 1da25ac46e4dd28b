#include "exporters/backup-status/eyes/wal_server.h"

#include <map>
#include <memory>
#include <system_error>

#include "common/guarded.h"
#include "common/postgres/session.h"
#include "common/system/internal_error.h"
#include "common/system/threads.h"
#include "common/text/strings.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kQueryTimeout = 10s;
constexpr int kMaxStuckLogins = 8;
constexpr char kPosition[] =
    "select case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end - '0/0'::pg_lsn, "
    "pg_size_bytes(current_setting('wal_segment_size')), "
    "case when pg_is_in_recovery() then -1 else extract(epoch from current_setting('archive_timeout')::interval)::int "
    "end, "
    "has_function_privilege('pg_control_system()', 'execute')";
// A separate statement, because a provider may have revoked the function.
constexpr char kSystemId[] = "select system_identifier from pg_control_system()";

using LoginResult = absl::StatusOr<std::unique_ptr<PostgresSession>>;

// How many logins to each server have outlasted their poll. It is never destroyed, because they may outlive main().
Guarded<std::map<std::string, int>>& StuckLogins() {
  static auto* const logins = new Guarded<std::map<std::string, int>>();
  return *logins;
}

// Returns the new count.
int AddStuckLogins(const std::string& server, int change) {
  return StuckLogins().With([&](std::map<std::string, int>& logins) {
    const int count = logins[server] += change;
    if (count == 0) logins.erase(server);
    return count;
  });
}

LoginResult LogInAndBlock(const std::string& server, const Deadline& deadline) {
  const PostgresSession::Parameters parameters = {{"dbname", server},
                                                  {"fallback_application_name", "backup-status-exporter"}};
  auto session = std::make_unique<PostgresSession>(parameters, /*expands_dbname=*/true);
  if (auto status = session->AwaitLogin(deadline); !status.ok()) return status;
  return session;
}

// Only libpq knows all hosts of a connection string, and its lookups of names and files have no deadline. So the login
// gets a thread, which a poll can leave behind. A session that comes too late ends with that thread.
LoginResult LogInToWalServer(const std::string& server, const Deadline& deadline) {
  if (AddStuckLogins(server, 0) >= kMaxStuckLogins)
    return absl::DeadlineExceededError("login: earlier ones are stuck; a resolver or a network mount may be hanging");
  struct Login {
    std::optional<LoginResult> result;
    bool is_left_behind = false;
  };
  const auto login = std::make_shared<Guarded<Login>>();
  const auto log_in = [server, deadline, login] {
    LoginResult result;
    const absl::Status bug = Contain("logging in", [&] { result = LogInAndBlock(server, deadline); });
    if (!bug.ok()) result = bug;
    const bool is_left_behind = login->Change([&](Login& shared) {
      shared.result = std::move(result);
      return shared.is_left_behind;
    });
    if (is_left_behind) AddStuckLogins(server, -1);
  };
  try {
    NewThread("logging in", log_in).detach();
  } catch (const std::system_error&) {
    return absl::ResourceExhaustedError("login: out of threads");
  }
  std::optional<LoginResult> result = login->Await(
      deadline.at(), [](Login& shared) { return shared.result.has_value(); },
      [](Login& shared) {
        shared.is_left_behind = !shared.result;
        return std::move(shared.result);
      });
  if (result) return *std::move(result);
  AddStuckLogins(server, 1);
  return absl::DeadlineExceededError("login: no response");
}

// libpq gives no code that tells an unreachable server from a wrong password, so only its message does.
absl::Status WalServerError(const absl::Status& error) {
  const std::string words(error.message());
  std::string message = "wal.server:";
  for (const std::string_view word : SplitWords(words)) message.append(" ").append(word);
  return absl::IsDeadlineExceeded(error) ? absl::DeadlineExceededError(message) : absl::UnknownError(message);
}

absl::StatusOr<std::uint64_t> QuerySystemId(PostgresSession& session, const Deadline& deadline) {
  const auto row = session.QueryRow(kSystemId, deadline);
  if (!row.ok()) return WalServerError(row.status());
  return static_cast<std::uint64_t>(row->empty() ? 0 : ParseExact<std::int64_t>(row->front()).value_or(0));
}

}  // namespace

absl::StatusOr<WalServerState> QueryWalServer(const std::string& server, const Deadline& deadline) {
  const Deadline position_due = deadline.AtMost(kQueryTimeout);
  const LoginResult session = LogInToWalServer(server, position_due);
  if (!session.ok()) return WalServerError(session.status());
  auto row = (*session)->QueryRow(kPosition, position_due);
  if (!row.ok()) return WalServerError(row.status());
  std::vector<std::string>& columns = *row;
  columns.resize(4);
  const auto position = ParseExact<std::uint64_t>(columns[0]);
  const std::uint64_t segment_bytes = ParseExact<std::uint64_t>(columns[1]).value_or(0);
  const std::chrono::seconds archive_timeout(ParseExact<int>(columns[2]).value_or(0));
  const bool hides_system_id = columns[3] == "f";
  if (!position || segment_bytes == 0) return absl::DataLossError("wal.server: it reports no position in the WAL");
  WalServerState state{.position_bytes = *position, .segment_bytes = segment_bytes};
  if (archive_timeout >= 0s) state.archive_timeout = archive_timeout;
  if (!hides_system_id) state.system_id = QuerySystemId(**session, deadline.AtMost(kQueryTimeout));
  return state;
}
