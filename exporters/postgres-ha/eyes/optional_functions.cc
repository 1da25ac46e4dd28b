#include "exporters/postgres-ha/eyes/optional_functions.h"

#include <algorithm>
#include <deque>
#include <numeric>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"

namespace {

constexpr Duration kFunctionTestInterval = std::chrono::minutes(1);

struct OptionalFunction {
  std::string name;
  std::string call;  // As the statements spell it, with or without the schema.
  std::string stand_in;
  std::string test;  // A statement of PL/pgSQL.
};

// A function that is missing or denied fails the test in either role, as it fails the statements.
OptionalFunction ScalarFunction(const std::string& call, const std::string& type, const std::string& is_called) {
  return {.name = call.substr(0, call.find('(')),
          .call = call,
          .stand_in = "null::" + type,
          .test = "perform case when " + is_called + " then " + call + " end"};
}

// One row of nulls is also what a role without pg_monitor gets. No row would claim that nothing streams.
OptionalFunction StreamFunction(const std::string& call, const std::string& view) {
  return {.name = call.substr(0, call.find('(')),
          .call = call,
          .stand_in = "pg_catalog.json_populate_record(null::pg_catalog." + view + ", '{}')",
          .test = "perform from " + call};
}

// The statements call such a function only if the role has the right.
OptionalFunction ListingFunction(const std::string& name, const std::string& call, const std::string& stand_in) {
  const std::string is_granted = "has_function_privilege(to_regprocedure('" + name + "()')::oid, 'execute')";
  return {.name = name,
          .call = call,
          .stand_in = stand_in,
          .test = "if " + is_granted + " then perform from " + name + "(); end if"};
}

const std::vector<OptionalFunction>& AllOptionalFunctions() {
  constexpr char kOnPrimary[] = "not pg_is_in_recovery()", kOnStandby[] = "pg_is_in_recovery()";
  static const auto* const kAll = new std::vector<OptionalFunction>{
      ScalarFunction("pg_current_wal_lsn()", "pg_lsn", kOnPrimary),
      ScalarFunction("pg_current_wal_flush_lsn()", "pg_lsn", kOnPrimary),
      ScalarFunction("pg_current_wal_insert_lsn()", "pg_lsn", kOnPrimary),
      ScalarFunction("pg_walfile_name(pg_current_wal_lsn())", "text", kOnPrimary),
      ScalarFunction("txid_snapshot_xmax(txid_current_snapshot())", "bigint", kOnPrimary),
      ScalarFunction("pg_last_wal_receive_lsn()", "pg_lsn", "true"),
      ScalarFunction("pg_last_wal_replay_lsn()", "pg_lsn", "true"),
      ScalarFunction("pg_last_xact_replay_timestamp()", "timestamptz", "true"),
      ScalarFunction("pg_is_wal_replay_paused()", "boolean", kOnStandby),
      StreamFunction("pg_stat_get_wal_receiver()", "pg_stat_wal_receiver"),
      StreamFunction("pg_stat_wal_receiver", "pg_stat_wal_receiver"),
      StreamFunction("pg_stat_get_wal_senders()", "pg_stat_replication"),
      StreamFunction("pg_stat_replication", "pg_stat_replication"),
      ListingFunction("pg_ls_waldir", "pg_ls_waldir()", "pg_ls_waldir()"),
      ListingFunction("pg_ls_archive_statusdir", "to_regprocedure('pg_catalog.pg_ls_archive_statusdir()')", "null"),
      // The catalog also shows when the transaction IDs run out.
      {.name = "pg_control_checkpoint",
       .call = "pg_control_checkpoint()",
       .stand_in = "(select null::int as timeline_id, datfrozenxid as oldest_xid from pg_catalog.pg_database"
                   " where datconnlimit <> -2 order by age(datfrozenxid) desc limit 1) as control",
       .test = "perform from pg_control_checkpoint()"}};
  return *kAll;
}

const OptionalFunction& OptionalFunctionAt(long long index) {
  return AllOptionalFunctions().at(static_cast<std::size_t>(index));
}

// It leaves the indexes of the functions that have failed in a setting of the transaction.
std::string TestOfFunctions() {
  std::string body = "declare rejected text := ''; begin";
  for (long long i = 0; i < std::ssize(AllOptionalFunctions()); ++i)
    absl::StrAppendFormat(&body, " begin %s; exception when others then rejected := rejected || ' %d'; end;",
                          OptionalFunctionAt(i).test, i);
  return "do " + SqlLiteral(body + " perform pg_catalog.set_config('sentinel.rejected', rejected, true); end");
}
constexpr Statement kRejectedFunctions = {"rejected_functions", "select current_setting('sentinel.rejected')"};

// A timeout, damage or a lack of resources is a fault of the server.
bool IsRejection(const absl::Status& error) {
  const bool is_denied = absl::IsPermissionDenied(error) && !IsDeniedItsFiles(std::string(error.message()));
  return is_denied || absl::IsInvalidArgument(error);
}

bool IsCalledIn(std::string_view text, const OptionalFunction& function) {
  return text.find(function.call) != text.npos;
}

bool MayHaveFailedByFunction(const StatementGroups& groups, const Responses& responses) {
  auto response = responses.begin();
  for (auto& group : groups)
    for (const Statement& statement : group) {
      const auto is_called = [&](auto& function) { return IsCalledIn(statement.text, function); };
      if (IsRejection(response++->status()) && std::ranges::any_of(AllOptionalFunctions(), is_called)) return true;
    }
  return false;
}

}  // namespace

absl::StatusOr<Responses> OptionalFunctions::Run(Connection& connection, const StatementGroups& groups,
                                                 const Deadline& deadline) {
  if (auto tested = TestIfDue(connection, deadline); !tested.ok()) return tested;
  auto responses = RunWithStandIns(connection, groups, deadline);
  if (!responses.ok()) return responses;
  const auto has_changed = Examine(connection, groups, *responses, deadline);
  if (!has_changed.ok()) return has_changed.status();
  if (*has_changed) return RunWithStandIns(connection, groups, deadline);
  return responses;
}

absl::StatusOr<Responses> OptionalFunctions::RunWithStandIns(Connection& connection, const StatementGroups& groups,
                                                             const Deadline& deadline) const {
  if (rejected_.empty()) return connection.Run(groups, deadline);
  std::vector<std::pair<std::string, std::string>> replacements;
  unsigned variant = 0;
  for (const long long index : rejected_) {
    const OptionalFunction& function = OptionalFunctionAt(index);
    for (const char* schema : {"", "pg_catalog."}) replacements.emplace_back(schema + function.call, function.stand_in);
    variant |= 1U << index;
  }
  std::deque<std::string> texts;
  StatementGroups changed = groups;
  for (auto& group : changed)
    for (Statement& statement : group) {
      if (!IsRejectedIn(statement.text)) continue;
      // A session prepares each name only once.
      statement.name = texts.emplace_back(absl::StrFormat("%s_%x", statement.name, variant)).c_str();
      statement.text = texts.emplace_back(absl::StrReplaceAll(statement.text, replacements)).c_str();
    }
  return connection.Run(changed, deadline);
}

absl::Status OptionalFunctions::TestIfDue(Connection& connection, const Deadline& deadline) {
  if (Clock::now() < test_due_) return absl::OkStatus();
  const std::string test = TestOfFunctions();
  const auto responses = connection.Run({{{"function_test", test.c_str(), false}, kRejectedFunctions}}, deadline);
  if (!responses.ok()) return responses.status();
  if (const auto& indexes = responses->back(); indexes.ok() && indexes->rows.size() == 1) {
    rejected_ = ToIntegers(indexes->rows[0].at(0).value_or(""));
    std::erase_if(rejected_, [](long long index) { return index < 0 || index >= std::ssize(AllOptionalFunctions()); });
  } else if (IsRejection(responses->front().status())) {
    // The role may not use PL/pgSQL. So all count as rejected after a failure, until the statements try them again.
    rejected_.resize(test_due_ == Instant::min() ? AllOptionalFunctions().size() : 0);
    std::iota(rejected_.begin(), rejected_.end(), 0);
  }
  test_due_ = rejected_.empty() ? Instant::max() : Clock::now() + kFunctionTestInterval;
  return absl::OkStatus();
}

absl::StatusOr<bool> OptionalFunctions::Examine(Connection& connection, const StatementGroups& groups,
                                                const Responses& responses, const Deadline& deadline) {
  if (!MayHaveFailedByFunction(groups, responses)) return false;
  const std::vector<long long> before = rejected_;
  test_due_ = Instant::min();
  if (auto tested = TestIfDue(connection, deadline); !tested.ok()) return tested;
  return rejected_ != before;
}

bool OptionalFunctions::IsRejectedIn(std::string_view text) const {
  return std::ranges::any_of(rejected_, [&](long long index) { return IsCalledIn(text, OptionalFunctionAt(index)); });
}

bool OptionalFunctions::Rejects(std::string_view name) const {
  return std::ranges::any_of(rejected_, [&](long long index) { return OptionalFunctionAt(index).name == name; });
}

std::string OptionalFunctions::RejectedNames() const {
  return absl::StrJoin(rejected_, ", ",
                       [](std::string* names, long long index) { *names += OptionalFunctionAt(index).name; });
}
