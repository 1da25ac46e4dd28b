#pragma once
#include <optional>
#include <string_view>
#include <vector>

// A time zone in the name of a file, as date(1) prints it: +02:00, +0200, +02, Z or CEST.
struct WrittenZone {
  std::size_t at = 0;
  std::string_view text{};
  std::optional<double> offset_seconds{};  // East of UTC. An abbreviation has none, because it is ambiguous.
  std::size_t end() const { return at + text.size(); }
};

// Reads the zone that a pattern expects at `at`.
std::optional<WrittenZone> ZoneAt(std::string_view name, std::size_t at);
// Finds the zones that follow a date or a time, and cannot be mistaken for a part of it or for another word.
std::vector<WrittenZone> ZonesAfterTimes(std::string_view name);
