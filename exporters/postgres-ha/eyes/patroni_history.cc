#include "exporters/postgres-ha/eyes/patroni_history.h"

#include <limits>

#include "common/json.h"
#include "common/text/utc_text.h"

namespace {

constexpr std::size_t kMaxPromotions = 1000;

absl::StatusOr<Promotion> ToPromotion(JsonView line) {
  auto fields = line.Items();
  if (fields.size() < 3) return absl::DataLossError("history: a line with too few fields");
  auto timeline = fields[0].Integer(), position = fields[1].Integer();
  if (!timeline || *timeline < 1 || *timeline >= std::numeric_limits<int>::max())
    return absl::DataLossError("history: a line without a timeline");
  if (!position || *position < 0) return absl::DataLossError("history: a line without a position");
  Promotion p{static_cast<int>(*timeline), *position, std::nullopt};
  if (fields.size() > 3) p.unix_seconds = ParseIsoTime(fields[3].String().value_or(""));
  return p;
}

}  // namespace

absl::StatusOr<std::vector<Promotion>> ParseHistory(std::string_view body) {
  auto json = Json::Parse(body);
  if (!json.ok()) return absl::DataLossError("history: " + std::string(json.status().message()));
  if (!json->view().IsArray()) return absl::DataLossError("history: not a list");
  auto lines = json->view().Items();
  if (lines.size() > kMaxPromotions) lines.erase(lines.begin(), lines.end() - kMaxPromotions);
  std::vector<Promotion> history;
  for (JsonView line : lines) {
    auto promotion = ToPromotion(line);
    if (!promotion.ok()) return promotion.status();
    if (!history.empty() && history.back().ended_timeline >= promotion->ended_timeline)
      return absl::DataLossError("history: the timelines do not increase");
    history.push_back(*std::move(promotion));
  }
  return history;
}
