#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/forecast/differences.h"
#include "exporters/pihole/verdict/drift.h"

// Decides which differences between two Pi-holes matter, for the forecasts and for the ticket on drift. The probes
// already cover a Pi-hole that has no upstream, does not block, or does not listen at its address.

inline constexpr char kListedNames[] = "names on its lists";
inline constexpr char kInterface[] = "dns.interface";
inline constexpr char kListeningMode[] = "dns.listeningMode";

// Empty if the Pi-hole lacks that key.
std::string SettingOf(const PiholeSettings& settings, const std::string& name);
bool UsesOneInterface(const std::string& listening_mode);

// Collects the properties of a Pi-hole, and of one that may have to replace it.
class PiholePair {
 public:
  PiholePair(std::string lost, std::string successor);
  void Add(const std::string& name, const std::string& of_lost, const std::string& of_successor);
  // Adds all but the interface, which has another name on other hardware.
  void AddSettings(const PiholeSettings& of_lost, const PiholeSettings& of_successor);
  ServerComparison Compare(std::optional<Instant> observed = {}) const;

 private:
  std::string lost_, successor_;
  ServerProperties of_lost_, of_successor_;
  DifferenceRules rules_;
};

// The settings that are not accepted, and that keep one of the Pi-holes from replacing the other. `with_filtering` adds
// those that only make them filter differently.
std::vector<std::string> DriftingSettings(const ComparedServer& reference, const ComparedServer& pihole,
                                          bool with_filtering);
// Whether `accept_differences` covers this component of drift.
bool IsAcceptedComponent(const std::string& component, const std::string& pihole);
