#include "exporters/postgres-ha/probe/standard_series.h"

#include <charconv>

namespace {

struct SettingUnit {
  std::string_view symbol;
  std::string_view suffix;
  double multiplier = 1;
  double divisor = 1;  // Dividing by 1000 rounds correctly, and multiplying by 0.001 does not.
};

constexpr SettingUnit kSettingUnits[] = {{"", ""},
                                         {"us", "_seconds", 1, 1e6},
                                         {"ms", "_seconds", 1, 1e3},
                                         {"s", "_seconds"},
                                         {"min", "_seconds", 60},
                                         {"h", "_seconds", 3600},
                                         {"d", "_seconds", 86400},
                                         {"B", "_bytes"},
                                         {"kB", "_bytes", 0x1p10},
                                         {"MB", "_bytes", 0x1p20},
                                         {"GB", "_bytes", 0x1p30},
                                         {"TB", "_bytes", 0x1p40}};

// A unit may begin with a count, as "8kB" does for settings that are measured in blocks.
std::optional<SettingUnit> ParseSettingUnit(std::string_view text) {
  unsigned count = 1;
  const char* end = text.data() + text.size();
  const std::string_view symbol(std::from_chars(text.data(), end, count).ptr, end);
  for (SettingUnit unit : kSettingUnits) {
    if (unit.symbol != symbol) continue;
    unit.multiplier *= count;
    return unit;
  }
  return std::nullopt;
}

std::optional<double> ParseSettingValue(const std::optional<std::string>& text) {
  if (text == "on") return 1;
  if (text == "off") return 0;
  return ToNumber(text);
}

}  // namespace

void AddSetting(const Row& row, ProbePage& out) {
  if (row.size() != 3 || !row[0]) return;
  const auto value = ParseSettingValue(row[1]);
  const auto unit = ParseSettingUnit(row[2].value_or(""));
  if (!value || !unit) return;
  const std::string name = "pg_settings_" + *row[0] + std::string(unit->suffix);
  const std::string help = "The server's " + *row[0] + ".";
  const bool disabled = *value == -1;  // This marker is the same in every unit.
  out.Add({name, ProbeType::kGauge, help}, disabled ? -1 : *value * unit->multiplier / unit->divisor);
}
