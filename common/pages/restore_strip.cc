#include "common/pages/restore_strip.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "absl/strings/str_format.h"

#include "common/pages/report_parts.h"

namespace {

// Positions and widths are percentages of the strip. A short period is drawn wide enough to be visible.
constexpr double kNarrowestPeriod = 1;
constexpr double kPointSpacing = 0.5;

class RestoreAxis {
 public:
  RestoreAxis(const RestoreRange& range, const Now& now) : from_(now.unix_seconds - 1), to_(now.unix_seconds) {
    if (!range.periods.empty()) from_ = std::min(from_, range.periods.at(0).from);
    if (!range.points.empty()) from_ = std::min(from_, range.points.at(0).at);
  }
  double from() const { return from_; }
  double PositionOf(double time) const { return std::clamp(100 * (time - from_) / (to_ - from_), 0.0, 100.0); }

 private:
  double from_, to_;
};

// Holes come last, so that a widened neighbour cannot cover them.
std::string PeriodsSvg(const RestoreRange& range, const RestoreAxis& axis) {
  std::string svg;
  for (const auto kind : {RestorePeriod::kVerified, RestorePeriod::kUnverified, RestorePeriod::kHole})
    for (const RestorePeriod& period : range.periods) {
      if (period.kind != kind) continue;
      const double width = std::max(kNarrowestPeriod, axis.PositionOf(period.to) - axis.PositionOf(period.from));
      absl::StrAppendFormat(&svg, "<rect class=%s x=%.1f%% y=2 width=%.1f%% height=16 />",
                            RestorePeriod::kKindNames.at(kind), std::min(axis.PositionOf(period.from), 100 - width),
                            width);
    }
  return svg;
}

// Points that would cover each other become one, which is verified if any of them is.
std::string PointsSvg(const RestoreRange& range, const RestoreAxis& axis) {
  std::map<double, bool> points;
  for (const RestorePoint& point : range.points)
    points[kPointSpacing * std::round(axis.PositionOf(point.at) / kPointSpacing)] |= point.is_verified;
  std::string svg;
  for (const auto& [position, is_verified] : points)
    absl::StrAppendFormat(&svg, "<circle class=%s cx=%.1f%% cy=10 r=4 />", is_verified ? "verified" : "unverified",
                          position);
  return svg;
}

std::string RestoreStripHtml(const RestoreRange& range, const Now& now) {
  if (range.periods.empty() && range.points.empty()) return "";
  const RestoreAxis axis(range, now);
  return "<svg aria-hidden=true><line y1=10 x2=100% y2=10 />" + PeriodsSvg(range, axis) + PointsSvg(range, axis) +
         "</svg><p>" + Tag("small", AgoText(axis.from(), now)) + "<small>now</small></p>";
}

}  // namespace

std::string RestoreRangesHtml(const std::vector<RestoreRange>& ranges, const Now& now) {
  if (ranges.empty()) return "";
  std::vector<HtmlItem> items;
  items.reserve(ranges.size());
  for (const RestoreRange& range : ranges)
    items.push_back({"<li>" + Tag("b", range.name) + "<div>" + RestoreStripHtml(range, now) + RowsHtml(range.rows) +
                         "</div></li>\n",
                     range.needs_attention});
  return "<section id=restore><h2>What can be restored</h2>\n" +
         ItemsHtml(std::move(items), "more ranges", "<ul class=restore>\n", "</ul>\n") + "</section>\n";
}
