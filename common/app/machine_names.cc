#include "common/app/machine_names.h"

#include <set>
#include <utility>

#include "common/endpoint/address_claims.h"
#include "common/log.h"
#include "common/net/net.h"
#include "common/scrape/wiring.h"

namespace {

constexpr Duration kMachineNamesInterval = std::chrono::minutes(1);
constexpr Duration kMachineNamesRetry = std::chrono::seconds(3);
constexpr Duration kMachineNamesTimeout = std::chrono::seconds(2);  // For one name.
constexpr Duration kMachineNamesPollTimeout = std::chrono::seconds(10);

// A name that does not resolve is no fault, because it may be that of a container on another host.
class MachineNamesEye : public Collector {
 public:
  explicit MachineNamesEye(std::shared_ptr<ConflictBoard> board) : board_(std::move(board)) {}

  Next Look(const Deadline& deadline) override {
    const MachineList machines = DeclaredMachines();
    const bool is_complete = ContinueRound(NamesToResolve(machines), deadline);
    const std::vector<Unmatched> conflicts = ConflictsOfNames(machines, addresses_by_name_);
    LogNewConflicts(conflicts, board_->With([&](auto& known) { return std::exchange(known, conflicts); }));
    return {absl::OkStatus(), Clock::now() + (is_complete ? kMachineNamesInterval : kMachineNamesRetry)};
  }

 private:
  // Stops at the first timeout, because each unanswered lookup holds a thread. The next call begins after that name.
  // Returns whether the round has ended with a response for every name.
  bool ContinueRound(const std::vector<std::string>& names, const Deadline& deadline) {
    if (next_ == 0) has_timed_out_ = false;
    while (next_ < names.size()) {
      // With a distant resolver, a round may take several calls.
      if (deadline.Left() < kMachineNamesTimeout) return false;
      const std::string& name = names.at(next_++);
      const auto addresses = Resolve(name, deadline.AtMost(kMachineNamesTimeout));
      if (absl::IsDeadlineExceeded(addresses.status())) {
        has_timed_out_ = true;
        return false;
      }
      addresses_by_name_[name] = addresses.value_or(std::vector<std::string>());
    }
    next_ = 0;
    return !has_timed_out_;
  }

  const std::shared_ptr<ConflictBoard> board_;
  std::map<std::string, std::vector<std::string>> addresses_by_name_;
  std::size_t next_ = 0;
  bool has_timed_out_ = false;  // In this round.
};

}  // namespace

std::optional<Group> MachineNamesGroup(const std::shared_ptr<ConflictBoard>& board) {
  if (NamesToResolve(DeclaredMachines()).empty()) return std::nullopt;
  const auto targets = [board] {
    std::vector<Target> all;
    Target& target =
        AddTarget(all, {.label = kMachineNamesKind, .what = "name lookup"}, "machines", kMachineNamesPollTimeout);
    target.collector = std::make_unique<MachineNamesEye>(board);
    target.made_from = MadeFrom(std::tuple(board));
    return all;
  };
  return Group{.name = "(machines)", .judge = nullptr, .targets = targets};
}

void LogNewConflicts(const std::vector<Unmatched>& conflicts, const std::vector<Unmatched>& known) {
  std::set<std::string> logged;
  for (const Unmatched& conflict : known) logged.insert(conflict.text);
  for (const Unmatched& conflict : conflicts)
    if (logged.insert(conflict.text).second) Log(Level::kWarn, "check the configuration", {{"error", conflict.text}});
}
