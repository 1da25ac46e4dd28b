#include "exporters/site-probe/verdict/site_tracker.h"

#include <algorithm>

std::optional<std::string> StandbyNeeds::Observe(const std::vector<std::string>& lacks, Tri has_users) {
  std::vector<std::string> excused = lacks;
  if (!has_users.IsNo()) std::erase_if(excused, [&](const std::string& need) { return !Excuses({need}); });
  if (excused != excused_ || has_users.IsYes() != has_users_) ++saved_revision_;
  excused_ = std::move(excused);

  has_users_ = has_users.IsYes();
  std::optional<std::string> lost = has_users_ ? FirstUnexcused(lacks) : std::nullopt;
  awaited_ = lost || lacks.empty() ? std::nullopt : std::optional(lacks.front());
  return lost;
}

std::optional<std::string> StandbyNeeds::FirstUnexcused(const std::vector<std::string>& lacks) const {
  for (const std::string& need : lacks)
    if (std::ranges::count(excused_, need) == 0) return need;
  return std::nullopt;
}

void StandbyNeeds::Restore(JsonView saved) {
  excused_.clear();
  for (JsonView need : saved.Items()) excused_.emplace_back(need.String().value_or(""));
}
