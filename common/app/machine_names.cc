#include "common/app/machine_names.h"

#include <set>
#include <utility>

#include "common/endpoint/address_claims.h"
#include "common/log.h"
#include "common/net/net.h"

namespace {

constexpr Duration kMachineNamesInterval = std::chrono::minutes(1);
constexpr Duration kMachineNamesTimeout = std::chrono::seconds(2);

// A name that does not resolve is no fault, because it may be that of a container on another host.
class MachineNamesEye : public Collector {
 public:
  explicit MachineNamesEye(std::shared_ptr<ConflictBoard> board) : board_(std::move(board)) {}

  Next Look(const Deadline& deadline) override {
    const MachineIndex index(DeclaredMachines(), HostName());
    const std::vector<std::string> names = NamesToResolve(index.machines());
    std::map<std::string, std::vector<std::string>> addresses_by_name;
    // Each name has its share of the time, and a lookup that takes longer is ready for the next poll.
    auto remaining = std::ssize(names);
    for (const std::string& name : names)
      if (auto addresses = Resolve(name, deadline.AtMost(deadline.Left() / remaining--)); addresses.ok())
        addresses_by_name[name] = *std::move(addresses);
    const std::vector<Unmatched> conflicts = ConflictsOfNames(index, addresses_by_name);
    LogNewConflicts(conflicts, board_->With([&](auto& known) { return std::exchange(known, conflicts); }));
    return {absl::OkStatus(), Clock::now() + kMachineNamesInterval};
  }

 private:
  const std::shared_ptr<ConflictBoard> board_;
};

}  // namespace

std::optional<Group> MachineNamesGroup(const std::shared_ptr<ConflictBoard>& board) {
  if (NamesToResolve(DeclaredMachines()).empty()) return std::nullopt;
  const auto targets = [board] {
    std::vector<Target> all(1);
    Target& target = all.at(0);
    target.name = "machines";
    target.kind = kMachineNamesKind;
    target.what = "name lookup";
    target.collects = false;
    target.look_deadline = kMachineNamesTimeout;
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
