#include "exporters/postgres-ha/verdict/database_watch.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace {

// A clean-up leaves more than this.
constexpr double kCollapsedRatio = 0.02;
constexpr double kNearlyAllRatio = 0.9;
// The catalogs blur any smaller size. Less will do where the rows confirm it.
constexpr double kSmallestBytes = 1 << 20, kSmallestBytesWithRows = 64 << 10;
// Imports, backlogs and the databases of tests are gone sooner.
constexpr double kLastingSeconds = 3600;
// Steps down add up for so long.
constexpr double kUsualSizeHoldsSeconds = 7 * 86400;
constexpr std::size_t kMaxWatchedDatabases = 1000;  // They must fit into the state file.

bool IsMeasurable(const DatabaseSize& size) {
  return size.bytes >= (size.rows > 0 ? kSmallestBytesWithRows : kSmallestBytes);
}

std::optional<double> RatioOf(std::optional<double> present, std::optional<double> usual) {
  return present && usual > 0 ? std::optional(*present / *usual) : std::nullopt;
}

bool HasNothing(const std::optional<DatabaseSize>& present, const DatabaseSize& usual) {
  return !present || (usual.tables > 0 && present->tables == 0);
}

// VACUUM FULL keeps the rows, and a reset of the statistics keeps the bytes. A loss takes most of both.
bool HasCollapsed(const DatabaseSize& present, const DatabaseSize& usual) {
  const double bytes = RatioOf(present.bytes, usual.bytes).value_or(1);
  const double rows = RatioOf(present.rows, usual.rows).value_or(bytes);
  return std::min(bytes, rows) < kCollapsedRatio && !IsBack(std::max(bytes, rows), 1);
}

// Empty tables may take much of the size of a small database, so the rows decide where they are known.
bool IsRepaired(const DatabaseSize& present, const DatabaseSize& usual) {
  const auto bytes = RatioOf(present.bytes, usual.bytes);
  if (const auto rows = RatioOf(present.rows, usual.rows))
    return IsBack(*rows, 1) || (IsMeasurable(usual) && bytes.value_or(0) >= kNearlyAllRatio);
  return !IsMeasurable(usual) || IsBack(bytes.value_or(1), 1);
}

}  // namespace

void DatabaseWatch::Configure(const DataSetOptions& options) {
  declared_ = options.DeclaredDatabases();
  transient_ = options.transient;
}

// Many users connect to `postgres` only because it is always there, and keep no more than a scratch table in it. The
// sum that version 0.5 saved has no name.
bool DatabaseWatch::IsDeclared(const std::string& name) const {
  if (name != "postgres" || !declared_.contains(name)) return name.empty() || declared_.contains(name);
  return histories_.contains(name) && histories_.at(name).usual.bytes >= kSmallestBytes;
}

void DatabaseWatch::Observe(const DataSize& size, double now) {
  const auto before = histories_;
  const bool is_complete = size.extent == DataSize::Extent::kAll;
  if (is_complete) FollowRenames(size);
  AddNewDatabases(size, now);
  has_surveyed_ |= is_complete;

  for (auto& [name, history] : histories_) {
    const auto found = size.databases.find(name);
    const bool is_listed = found != size.databases.end();
    if (is_listed ? !found->second.bytes : !is_complete) continue;
    history.present = is_listed ? std::optional(found->second) : std::nullopt;
    if (name.empty()) history.present = DatabaseSize{.bytes = size.bytes()};
    Judge(name, history, now);
  }
  std::erase_if(histories_, [&](auto& item) {
    const auto& [name, history] = item;
    return IsTransient(transient_, name) || (is_complete && !history.lost_since && !size.databases.contains(name));
  });
  if (histories_ != before) ++revision_;
}

// Clients need a declared database under its name.
void DatabaseWatch::FollowRenames(const DataSize& size) {
  std::map<long long, std::string> vanished;
  for (auto& [name, history] : histories_)
    if (history.present && !history.lost_since && !size.databases.contains(name) && !IsDeclared(name))
      vanished[history.present->oid] = name;
  for (auto& [name, database] : size.databases)
    if (const auto former = vanished.extract(database.oid))
      histories_.try_emplace(name, histories_.extract(former.mapped()).mapped());
}

void DatabaseWatch::AddNewDatabases(const DataSize& size, double now) {
  for (auto& [name, database] : size.databases) {
    const bool has_data = database.bytes >= kSmallestBytes && histories_.size() < kMaxWatchedDatabases;
    if (!has_data && !declared_.contains(name)) continue;
    const DatabaseSize usual = has_surveyed_ && !IsDeclared(name) ? DatabaseSize() : database;
    histories_.try_emplace(name, History{.usual = usual, .usual_since = now, .lowest = database, .lowest_since = now});
  }
}

void DatabaseWatch::Judge(const std::string& name, History& history, double now) const {
  DatabaseSize& usual = history.usual;
  const bool is_declared = IsDeclared(name);
  const bool had_data = is_declared ? IsMeasurable(usual) : usual.bytes >= kSmallestBytes;
  const bool has_nothing = HasNothing(history.present, usual);
  const bool is_gone = has_nothing ? is_declared || had_data : had_data && HasCollapsed(*history.present, usual);
  const bool is_lost =
      is_gone || (history.lost_since && !has_nothing && !IsRepaired(*history.present, history.latest.value_or(usual)));
  history.lost_since = is_lost ? std::optional(history.lost_since.value_or(now)) : std::nullopt;
  history.may_be_reload = is_lost && now - *history.lost_since < kReloadSeconds;
  if (is_lost || !history.present) return;

  const DatabaseSize& present = *history.present;
  if (std::pair(present.bytes, present.tables) <= std::pair(history.lowest.bytes, history.lowest.tables))
    history.lowest = present;
  if (now - history.lowest_since < kLastingSeconds) return;
  if (history.lowest.bytes >= usual.bytes || now - history.usual_since > kUsualSizeHoldsSeconds) {
    usual = history.lowest;
    history.usual_since = now;
  }
  usual.tables = history.lowest.tables;
  history.latest = std::exchange(history.lowest, present);
  history.lowest_since = now;
}

void DatabaseWatch::ObserveAbsence(const std::string& name, double now) {
  const auto found = histories_.find(name);
  if (found == histories_.end() || !found->second.present) return;
  found->second.present.reset();
  Judge(name, found->second, now);
  ++revision_;
}

void DatabaseWatch::ObserveFailedPoll(double now) {
  constexpr double kLoginPauseSeconds = 10;  // A poll may repeat a refusal that is so old.
  for (auto& [name, history] : histories_)
    if (history.may_be_reload && now - history.lost_since.value_or(now) >= kReloadSeconds + kLoginPauseSeconds) {
      history.may_be_reload = false;
      ++revision_;
    }
}

void DatabaseWatch::Accept(const Acceptance& acceptance, double now) {
  const auto is_accepted = [&](auto& item) {
    return item.second.lost_since && acceptance.Covers(*item.second.lost_since, now);
  };
  if (std::ranges::none_of(histories_, is_accepted)) return;
  for (auto& item : histories_)
    if (const auto left = item.second.present; left && is_accepted(item))
      item.second = {.usual = *left, .usual_since = now, .lowest = *left, .lowest_since = now, .present = left};
  std::erase_if(histories_, is_accepted);
  ++revision_;
}

void DatabaseWatch::ForgetOids() {
  for (auto& [name, history] : histories_)
    if (history.present) history.present->oid = 0;
}

void DatabaseWatch::RetractSince(double noticed) {
  for (auto& [name, history] : histories_)
    if (history.lost_since >= noticed) history.lost_since.reset();
}

void DatabaseWatch::Reset() {
  histories_.clear();
  has_surveyed_ = false;
  ++revision_;
}

std::vector<LostDatabase> DatabaseWatch::Lost() const {
  std::vector<LostDatabase> lost;
  for (auto& [name, history] : histories_)
    if (history.lost_since && !IsTransient(transient_, name))
      lost.push_back({.name = name,
                      .since_unix_seconds = *history.lost_since,
                      .is_declared = IsDeclared(name),
                      .may_be_reload = history.may_be_reload,
                      .earlier = history.usual,
                      .present = history.present,
                      .transient_advice = TransientAdvice(transient_, {name.empty() ? "*" : name})});
  std::ranges::stable_sort(lost, std::greater(),
                           [](auto& one) { return std::pair(one.is_declared, one.earlier.bytes); });
  return lost;
}
