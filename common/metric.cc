#include "common/metric.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "common/short_name.h"
#include "common/text/json_writer.h"
#include "common/text/strings.h"

namespace {

constexpr std::string_view kTypeNames[] = {"gauge", "counter", "info", "stateset", "histogram"};

std::vector<const MetricBase*>& Registered() {
  static auto* all = new std::vector<const MetricBase*>;
  return *all;
}

// Outages and the exporter's own state must reach Prometheus whatever else is dropped. Their number follows from the
// configuration, so no server can inflate it.
bool IsNeverDropped(const MetricBase& m) {
  return m.name.starts_with("ha_") || m.name.starts_with("sentinel_exporter_");
}

// Whether `s` is ASCII and needs no escape.
bool IsPlain(std::string_view s) {
  auto special = [](unsigned char c) { return c >= 0x80 || c == '\n' || c == '"' || c == '\\'; };
  return std::none_of(s.begin(), s.end(), special);
}

}  // namespace

MetricBase::MetricBase(std::string_view n, Type t, std::string_view h,
                       std::vector<std::string_view> l)
    : name(n), type(t), help(h), labels(std::move(l)), index(Registered().size()) {
  Registered().push_back(this);
}

const std::vector<const MetricBase*>& MetricBase::Catalogue() {
  static const auto* sorted = [] {
    auto* all = new std::vector<const MetricBase*>(Registered());
    std::sort(all->begin(), all->end(), [](auto* a, auto* b) { return a->name < b->name; });
    return all;
  }();
  return *sorted;
}

void AppendLabelValue(std::string& out, std::string_view s, std::size_t max_bytes) {
  if (s.size() <= max_bytes && IsPlain(s)) {
    out.append(s);
    return;
  }
  for (char c : ShortName(s, max_bytes)) {
    if (c == '\n' || c == '"' || c == '\\') out += '\\';
    out += c == '\n' ? 'n' : c;
  }
}

// HELP texts escape only the backslash and the line feed in the text format; OpenMetrics wants
// double quotes escaped too.
void AppendHelp(std::string& out, std::string_view s, Format format) {
  if (IsPlain(s)) {
    out.append(s);
    return;
  }
  for (char c : s) {
    if (c == '\\' || (c == '"' && format == Format::kOpenMetrics)) out += '\\';
    if (c == '\n') out += "\\n";
    else out += c;
  }
}

void AppendNumber(std::string& out, double v) {
  if (std::isnan(v)) {
    out += "NaN";
  } else if (std::isinf(v)) {
    out += v < 0 ? "-Inf" : "+Inf";
  } else {
    char buffer[32];
    out.append(buffer, std::to_chars(buffer, buffer + sizeof buffer, v).ptr);
  }
}

Samples::Samples(TargetLabels base, int max_samples) : base_(std::move(base)), max_samples_(max_samples) {
  for (auto& [name, value] : base_) value = ShortName(value);
}

std::span<const Samples::Sample> Samples::of(const MetricBase& m) const {
  if (m.index >= by_metric_.size()) return {};
  return by_metric_[m.index];
}

Samples::Sample& Samples::NewSample(const MetricBase& m, std::span<const std::string_view> values) {
  ++count_;
  if (by_metric_.empty()) by_metric_.resize(Registered().size());
  Sample& sample = by_metric_[m.index].emplace_back();
  sample.label_values.reserve(values.size());
  for (std::string_view value : values) sample.label_values.push_back(ShortName(value));
  return sample;
}

void Samples::AddRaw(const MetricBase& m, std::span<const std::string_view> values, double v,
                     TargetLabels more_labels) {
  if (count_ >= max_samples_ && !IsNeverDropped(m)) {
    ++dropped_;
    return;
  }
  Sample& sample = NewSample(m, values);
  sample.value = v;
  sample.more_labels = std::move(more_labels);
  for (auto& [name, value] : sample.more_labels) value = ShortName(value);
}

void Samples::AddHistogram(const MetricBase& m, std::span<const std::string_view> values, Histogram histogram) {
  NewSample(m, values).value = std::move(histogram);
}

std::string_view ContentType(Format format) {
  return format == Format::kOpenMetrics
             ? "application/openmetrics-text; version=1.0.0; charset=utf-8"
             : "text/plain; version=0.0.4; charset=utf-8";
}

std::string ListMetrics(bool json) {
  JsonArray list;
  std::string table = "| metric | type | labels | meaning |\n|---|---|---|---|\n";
  for (const MetricBase* m : MetricBase::Catalogue()) {
    const std::vector<std::string> labels(m->labels.begin(), m->labels.end());
    std::string_view type = kTypeNames[static_cast<int>(m->type)];
    list.push_back(JsonObject{{"name", m->name},
                              {"type", type},
                              {"labels", JsonArray(labels.begin(), labels.end())},
                              {"help", m->help}});
    table.append("| `").append(m->name).append("` | ").append(type).append(" | ");
    table.append(Join(labels, ", ")).append(" | ").append(m->help).append(" |\n");
  }
  return json ? JsonValue(list).text() + "\n" : table;
}
