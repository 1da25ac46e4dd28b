// The metrics of how a Pi-hole's settings differ from those of the reference.
#include "common/metric_table.h"
#include "exporters/pihole/page/page.h"

namespace {

const MetricTable<ComponentItems, 2> kSettings(
    {"pihole", "component"},
    {
        {"pihole_config_fingerprint", Type::kGauge,
         "A number that is equal for Pi-holes with equal settings of this kind, also across exporters.",
         &ComponentItems::fingerprint},
        {"pihole_config_items", Type::kGauge, "Settings of this kind.",
         [](const ComponentItems& component) { return component.items.size(); }},
    });
const Metric kChecked("pihole_config_check_timestamp_seconds", Type::kGauge, "When the settings were last read.",
                      "pihole");
const Metric kDrift("pihole_config_drift_items", Type::kGauge,
                    "Settings that only the Pi-hole or only the reference has. A changed one counts "
                    "twice.",
                    "pihole", "component", "reference");
const Metric kDriftSince("pihole_config_drift_since_timestamp_seconds", Type::kGauge,
                         "When this difference was first seen. Absent if there is none, or it is harmless or accepted.",
                         "pihole", "component", "reference");

}  // namespace

void ExportDrift(const std::string& pihole, const DriftFacts& drift, const std::string& reference, const Now& now,
                 Samples& out) {
  if (auto read = drift.LastRead(pihole)) out.Add(kChecked, {pihole}, now.Unix(*read));
  const auto add_since = [&](const std::string& component) {
    if (auto since = drift.DiffersSince(reference, pihole, component))
      out.Add(kDriftSince, {pihole, component, reference}, *since);
  };
  if (drift.SettingsThatDrift(pihole, now.at)) add_since(kSettingsComponent);
  const ConfigItems* items = drift.Fresh(pihole, now.at);
  if (items == nullptr) return;
  const ConfigItems* wanted = pihole == reference ? nullptr : drift.Fresh(reference, now.at);
  for (auto& [component, own] : *items) {
    kSettings.Add(out, {pihole, component}, own);
    if (wanted == nullptr || !wanted->contains(component)) continue;
    out.Add(kDrift, {pihole, component, reference}, static_cast<double>(DifferingItems(own, wanted->at(component))));
    if (component != kSettingsComponent) add_since(component);
  }
}
