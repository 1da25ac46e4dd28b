#include "exporters/redis-sentinel/verdict/data/open_losses.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <tuple>

#include "absl/strings/str_format.h"
#include "common/text/strings.h"
#include "exporters/redis-sentinel/causes.h"

namespace {

constexpr std::size_t kMaxOpenLosses = 8;  // The state file must stay small even with 200 masters.
constexpr double kSameIncidentSeconds = 60;

bool IsSameIncident(double one, double other) { return std::abs(one - other) < kSameIncidentSeconds; }

// If most keys are there after a loss, clients have written them again.
KeyCount KeptKeys(const DataLoss& loss) {
  return loss.removal != Removal::kOlderData && loss.left.all > loss.had.all / 2 ? KeyCount() : loss.left;
}

double LostKeys(const DataLoss& loss) { return loss.had.all - KeptKeys(loss).all; }

bool IsEvent(const DataLoss& loss) { return LostKeys(loss) <= 0 || loss.removal == Removal::kOlderData; }

bool IsLossOfWrites(const DataLoss& loss) {
  return loss.removal == Removal::kFailover || loss.removal == Removal::kStaleMaster ||
         loss.removal == Removal::kCanary;
}

bool AwaitsReload(const DataLoss& loss, double now) {
  return !IsEvent(loss) && std::abs(now - loss.noticed) < kReloadSeconds;
}

// A cache that fills again does not replace the keys without an expiry.
bool HasEnoughKeys(const DataLoss& loss, const std::vector<Database>& databases) {
  const KeyCount keys = CountKeys(databases, loss.databases), kept = KeptKeys(loss);
  return LostKeys(loss) > 0 && IsBack(keys.all - kept.all, LostKeys(loss)) &&
         IsBack(keys.permanent - kept.permanent, loss.had.permanent - kept.permanent);
}

bool HasFormerSize(const DataLoss& loss, const Info& master) {
  return HasEnoughKeys(loss, master.databases.value()) && !HasShrunk(loss.memory_bytes, MemoryBytes(master));
}

// The keys that a file or another server has brought back between two polls.
double ReturnedKeys(const DataLoss& loss, const Dataset& before, const Info& master) {
  const double restored = CountSince(before, master, &Info::restored_keys_total);
  if (!HasLoadedOtherData(before, master)) return restored;
  // The keys of a queue may have been there, but not its jobs.
  if (!before.is_from_state_file && HasShrunk(MemoryBytes(master), before.memory_bytes)) return LostKeys(loss);
  double keys = CountKeys(*master.databases, loss.databases).all - CountKeys(*before.databases, loss.databases).all;
  // Clients may have written further keys since a snapshot was loaded.
  if (master.aof_enabled == false && master.loaded_keys && master.replication_input_bytes_total <= 0)
    keys = std::min(keys, AsDouble(master.loaded_keys) - AsDouble(before.keys));
  return restored + (HasEnoughKeys(loss, *before.databases) ? 0 : std::max(0.0, keys));
}

std::vector<std::string> NamesOf(const DatabaseNumbers& numbers) {
  std::vector<std::string> names;
  for (const int number : numbers) names.push_back(std::to_string(number));
  return names.empty() ? std::vector<std::string>{"*"} : names;
}

// Version 0.6 saved one bit for each database.
DatabaseNumbers ReadDatabaseNumbers(JsonView saved) {
  DatabaseNumbers numbers;
  const long long mask = saved.Integer().value_or(0);
  for (int number = 0; number < 32 && mask != UINT32_MAX; ++number)
    if ((mask >> number & 1) != 0) numbers.insert(number);
  for (JsonView number : saved.Items()) numbers.insert(static_cast<int>(number.Integer().value_or(0)));
  return numbers;
}

JsonArray ListOf(const DatabaseNumbers& numbers) {
  return numbers.size() > kMaxSavedDatabases ? JsonArray() : JsonArray(numbers.begin(), numbers.end());
}

std::string ObservationOf(const DataLoss& loss) {
  const std::string_view occasion = RuleOf(loss.removal).occasion;
  if (LostKeys(loss) <= 0) return absl::StrFormat("data was missing after %s within the last hour", occasion);
  const std::string doubt = loss.is_inferred ? "; database " + Join(NamesOf(loss.databases), ",") + " is inferred" : "";
  const double had = loss.had.all, left = loss.left.all;
  if (KeptKeys(loss).all == left)
    return absl::StrFormat("%.0f of %.0f keys were left after %s%s", left, had, occasion, doubt);
  return absl::StrFormat("keys: %.0f before, and %.0f, possibly new, after %s%s", had, left, occasion, doubt);
}

}  // namespace

void OpenLosses::Configure(const DeploymentOptions& options) {
  declared_ = DeclaredDurability(options);
  transient_ = options.transient;
  acceptance_.Configure(options.loss_accepted_unix_seconds);
}

bool OpenLosses::MayBeTransient(const DataLoss& loss) const {
  if (loss.removal == Removal::kReset || loss.removal == Removal::kPossibleReset || loss.removal == Removal::kOlderData)
    return DurabilityOf(loss.observed) == Durability::kUnknown;
  return !IsLossOfWrites(loss);
}

bool OpenLosses::IsUndeclaredTicket(const DataLoss& loss) const {
  const Durability durability = DurabilityOf(loss.observed);
  const Cause* cause = CauseOfRemoval(loss.removal, durability);
  return durability != Durability::kDeclared && cause != nullptr && cause->level == FaultLevel::kDefect;
}

const Cause* OpenLosses::CauseOf(const DataLoss& loss, double now) const {
  const auto is_transient = [&](const std::string& name) { return IsTransient(transient_, name); };
  if (MayBeTransient(loss) && std::ranges::all_of(NamesOf(loss.databases), is_transient)) return nullptr;
  const bool has_expired = (IsEvent(loss) || IsUndeclaredTicket(loss)) && std::abs(now - loss.noticed) >= kEventSeconds;
  if (has_expired || acceptance_.Covers(loss.noticed, now)) return nullptr;
  return CauseOfRemoval(loss.removal, DurabilityOf(loss.observed));
}

void OpenLosses::DropEnded(double now) {
  acceptance_.Observe(now);
  revision_ += std::erase_if(losses_, [&](const DataLoss& loss) { return CauseOf(loss, now) == nullptr; }) > 0;
}

bool OpenLosses::DropRepaired(const Dataset& before, const Info& master, double now) {
  for (DataLoss& loss : losses_) loss.loaded_keys += ReturnedKeys(loss, before, master);
  const auto is_repaired = [&](const DataLoss& loss) {
    return IsBack(loss.loaded_keys, LostKeys(loss)) && HasFormerSize(loss, master);
  };
  const auto repaired = std::ranges::find_if(losses_, is_repaired);
  const bool is_repair = repaired != losses_.end();
  const bool has_evicted_keys = is_repair && repaired->removal == Removal::kMassEviction;
  const auto has_ended = [&](const DataLoss& loss) {
    if (loss.removal == Removal::kEviction) return has_evicted_keys;
    const bool is_smaller_server = loss.removal == Removal::kPossibleReset &&
                                   HasShrunk(loss.had.all, CountKeys(master.databases.value(), loss.databases).all);
    const bool is_refilled_cache =
        IsUndeclaredTicket(loss) && AwaitsReload(loss, now) && HasFormerSize(loss, master) && !is_smaller_server;
    const bool is_no_longer_proven =
        std::abs(now - loss.noticed) >= kEventSeconds && HasEnoughKeys(loss, master.databases.value());
    return is_repaired(loss) || is_refilled_cache || is_no_longer_proven;
  };
  revision_ += std::erase_if(losses_, has_ended) > 0;
  if (is_repair) ExplainCanary(now);
  return is_repair;
}

void OpenLosses::ExplainCanary(double replaced) {
  last_replaced_ = replaced;
  std::erase_if(losses_, [&](const DataLoss& loss) {
    return loss.removal == Removal::kCanary && IsSameIncident(loss.noticed, replaced);
  });
}

void OpenLosses::Add(const DataLoss& loss, double now) {
  const auto is_known = [&](const DataLoss& other) {
    return other.removal == loss.removal && other.noticed == loss.noticed && other.writes == loss.writes;
  };
  if (CauseOf(loss, now) == nullptr || std::ranges::any_of(losses_, is_known)) return;
  if (loss.removal == Removal::kCanary && IsSameIncident(loss.noticed, last_replaced_)) return;

  if (loss.removal == Removal::kReset || loss.removal == Removal::kOlderData || loss.removal == Removal::kFailover ||
      loss.removal == Removal::kStaleMaster)
    ExplainCanary(loss.noticed);
  std::erase_if(losses_, [&](const DataLoss& other) { return other.removal == loss.removal && IsEvent(other); });
  if (losses_.size() >= kMaxOpenLosses) {
    // Of equal losses the oldest stays, because the later ones may not be reported yet.
    const auto importance = [&](const DataLoss& other) {
      const Cause* cause = CauseOf(other, now);
      const bool pages = cause != nullptr && cause->level > FaultLevel::kDefect;
      return std::tuple(IsEvent(other), pages, LostKeys(other), -other.noticed);
    };
    losses_.erase(std::ranges::min_element(losses_, {}, importance));
  }
  losses_.push_back(loss);
  ++revision_;
}

std::vector<Found> OpenLosses::Causes(const std::string& master, double now) const {
  std::vector<Found> causes;
  std::optional<double> first_paged;
  const bool has_evicted_most = std::ranges::any_of(losses_, [](const DataLoss& loss) {
    return loss.removal == Removal::kMassEviction || loss.removal == Removal::kPossibleEviction;
  });
  for (const DataLoss& loss : losses_) {
    const Cause* cause = CauseOf(loss, now);
    const std::string& node = loss.node.empty() ? master : loss.node;
    if (cause == nullptr || node.empty() || AwaitsReload(loss, now) || (cause == &kEvicted && has_evicted_most))
      continue;
    // A page that has been open for its hour may be waiting for an acceptance, and must not hide a new loss.
    if (cause->alert == kLostAgain.alert) {
      first_paged = first_paged.value_or(loss.noticed);
      if (loss.noticed - *first_paged >= kEventSeconds) cause = &kLostAgain;
    }
    // The first loss of a kind names the fault. The advice accepts the later ones too, so it names the last of them.
    auto found = std::ranges::find(causes, cause, &Found::cause);
    if (found == causes.end()) found = causes.insert(found, {.cause = cause, .who = node});
    if (cause->alert == kEvicted.alert)
      found->condition = TicketCondition{{{"node", found->who}, {"kind", cause == &kEvicted ? "evicted" : ""}}};
    if (loss.removal == Removal::kStaleMaster)
      found->detail = absl::StrFormat("%s returned as the master without at least %.0f writes", node, loss.writes);
    if (cause == &kEvicted || cause == &kWritesLost) continue;
    const bool is_first = found->wording.empty();
    if (is_first) found->wording = ObservationOf(loss);
    found->detail = is_first ? "" : "more was lost later, and the last time " + ObservationOf(loss) + "; ";
    found->detail += AcceptanceAdvice("accept_data_loss", loss.noticed);
    if (MayBeTransient(loss) && !loss.is_inferred)
      found->detail += "; " + TransientAdvice(transient_, NamesOf(loss.databases));
  }
  if (acceptance_.IsAhead(now) && !master.empty()) causes.push_back({.cause = &kAcceptanceAhead, .who = master});
  return causes;
}

double OpenLosses::LostWrites(Removal removal, double now) const {
  const auto loss = std::ranges::find(losses_, removal, &DataLoss::removal);
  return loss != losses_.end() && CauseOf(*loss, now) == &kWritesLost ? loss->writes : 0;
}

void OpenLosses::SaveTo(JsonObject& saved) const {
  JsonArray losses;
  for (const DataLoss& loss : losses_)
    losses.push_back(JsonObject{{"cause", RuleOf(loss.removal).name},
                                {"node", loss.node},
                                {"unix_seconds", loss.noticed},
                                {"durability", ToJson(loss.observed)},
                                {"databases", ListOf(loss.databases)},
                                {"had", ToJson(loss.had)},
                                {"left", ToJson(loss.left)},
                                {"inferred", loss.is_inferred},
                                {"writes", loss.writes},
                                {"memory", loss.memory_bytes},
                                {"loaded", loss.loaded_keys}});
  saved.emplace_back("losses", losses);
  saved.emplace_back("acceptance", acceptance_.Save());
}

void OpenLosses::Restore(JsonView saved) {
  constexpr std::size_t kMaxNodeBytes = 300;
  acceptance_.Restore(saved["acceptance"]);
  if (const auto noticed = saved["lost_unix_seconds"].Number())  // Versions up to 0.4 saved only this time.
    losses_.push_back({.removal = Removal::kReset, .node = "", .noticed = *noticed});
  for (JsonView entry : saved["losses"].Items()) {
    // Earlier versions saved the cause instead of the durability.
    const bool was_undeclared = entry["cause"].String() == kUndeclaredLoss.name;
    const Durability implied = was_undeclared ? Durability::kUnknown : Durability::kPresumed;
    const std::optional<Removal> removal = was_undeclared ? Removal::kReset : ReadRemoval(entry["cause"]);
    if (!removal || losses_.size() >= kMaxOpenLosses) continue;
    losses_.push_back({.removal = *removal,
                       .node = std::string(entry["node"].String().value_or("").substr(0, kMaxNodeBytes)),
                       .noticed = entry["unix_seconds"].Number().value_or(0),
                       .observed = ReadObservedDurability(entry["durability"]).value_or(implied),
                       .databases = ReadDatabaseNumbers(entry["databases"]),
                       .had = ReadKeyCount(entry["had"]),
                       .left = ReadKeyCount(entry["left"]),
                       .is_inferred = entry["inferred"].Bool().value_or(false),
                       .writes = entry["writes"].Number().value_or(0),
                       .memory_bytes = entry["memory"].Number().value_or(0),
                       .loaded_keys = entry["loaded"].Number().value_or(0)});
  }
}
