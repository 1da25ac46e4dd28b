// Writes /metrics. The samples of a scrape become the values of prometheus-cpp, whose serializer writes the text
// format. The library has no writer for OpenMetrics, so that one is here.
#include <cmath>

#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/strip.h>
#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include "common/metric.h"

namespace {

using prometheus::ClientMetric;
using prometheus::MetricFamily;
using prometheus::MetricType;

// The library has no type for infos. State sets are gauges in both formats, because OpenMetrics would require their
// label to have the name of the metric.
MetricType FamilyType(Type type) {
  if (type == Type::kCounter) return MetricType::Counter;
  return type == Type::kHistogram ? MetricType::Histogram : MetricType::Gauge;
}

ClientMetric SeriesOf(const MetricBase& metric, const TargetLabels& base, const Samples::Sample& sample) {
  ClientMetric series;
  series.label.reserve(base.size() + metric.labels.size());
  for (const auto& [name, value] : base) series.label.push_back({name, value});
  for (std::size_t i = 0; i < metric.labels.size(); ++i)
    series.label.push_back({std::string(metric.labels.at(i)), sample.label_values.at(i)});
  for (const auto& [name, value] : sample.more_labels) series.label.push_back({name, value});

  if (const auto* histogram = std::get_if<Histogram>(&sample.value)) {
    for (const auto& [bound, count] : histogram->buckets) {
      series.histogram.sample_count = static_cast<std::uint64_t>(count);
      series.histogram.bucket.push_back({.cumulative_count = series.histogram.sample_count, .upper_bound = bound});
    }
    series.histogram.sample_sum = histogram->sum;
  } else if (metric.type == Type::kCounter) {
    series.counter.value = std::get<double>(sample.value);
  } else {
    series.gauge.value = std::get<double>(sample.value);
  }
  return series;
}

// Returns no family if the metric has no samples. A response collects its metrics one at a time, because the library's
// values are large: those of thousands of checks would take much of the exporter's memory limit at once.
std::vector<MetricFamily> FamiliesOf(const MetricBase& metric, const std::vector<const Samples*>& parts) {
  std::vector<ClientMetric> all;
  for (const Samples* part : parts)
    for (const Samples::Sample& sample : part->of(metric)) all.push_back(SeriesOf(metric, part->base(), sample));
  std::vector<MetricFamily> families;
  if (all.empty()) return families;
  families.push_back({.name = std::string(metric.name),
                      .help = std::string(metric.help),
                      .type = FamilyType(metric.type),
                      .metric = std::move(all)});
  return families;
}

// The value of the label `le`. OpenMetrics requires a decimal point in a whole number.
std::string BoundText(double bound) {
  std::string text;
  AppendNumber(text, bound);
  const bool is_whole = std::isfinite(bound) && text.find_first_of(".e") == std::string::npos;
  return is_whole ? text + ".0" : text;
}

void AppendTextFormat(std::string& page, std::vector<MetricFamily> families) {
  // The serializer writes le="1", which Prometheus 2 stores as another series than the le="1.0" of OpenMetrics.
  std::vector<std::pair<std::string, std::string>> bounds;
  for (MetricFamily& family : families) {
    for (const auto& bucket : family.metric.at(0).histogram.bucket)
      for (const char* label : {"{le=\"", ",le=\""})
        bounds.emplace_back(absl::StrCat(label, bucket.upper_bound, "\"}"),
                            absl::StrCat(label, BoundText(bucket.upper_bound), "\"}"));
    // It also expects the help text to be escaped.
    const std::string help = std::exchange(family.help, "");
    AppendHelp(family.help, help, Format::kText);
  }
  page += absl::StrReplaceAll(prometheus::TextSerializer().Serialize(families), bounds);
}

void AppendOpenMetricsLine(std::string& page, std::string_view name, const std::vector<ClientMetric::Label>& labels,
                           double value) {
  page += name;
  char separator = '{';
  for (const auto& label : labels) {
    page += std::exchange(separator, ',');
    page.append(label.name).append("=\"");
    AppendLabelValue(page, label.value);
    page += '"';
  }
  page += labels.empty() ? " " : "} ";
  AppendNumber(page, value);
  page += '\n';
}

void AppendOpenMetricsHistogram(std::string& page, const std::string& name, const ClientMetric& series) {
  for (const auto& bucket : series.histogram.bucket) {
    std::vector<ClientMetric::Label> labels = series.label;
    labels.push_back({"le", BoundText(bucket.upper_bound)});
    AppendOpenMetricsLine(page, name + "_bucket", labels, static_cast<double>(bucket.cumulative_count));
  }
  AppendOpenMetricsLine(page, name + "_sum", series.label, series.histogram.sample_sum);
  AppendOpenMetricsLine(page, name + "_count", series.label, static_cast<double>(series.histogram.sample_count));
}

void AppendOpenMetrics(std::string& page, const MetricFamily& family, bool is_info) {
  absl::string_view name = family.name;
  const char* type = family.type == MetricType::Histogram ? "histogram" : "gauge";
  if (family.type == MetricType::Counter) {
    absl::ConsumeSuffix(&name, "_total");
    type = "counter";
  } else if (is_info) {
    absl::ConsumeSuffix(&name, "_info");
    type = "info";
  }
  absl::StrAppend(&page, "# HELP ", name, " ");
  AppendHelp(page, family.help, Format::kOpenMetrics);
  absl::StrAppend(&page, "\n# TYPE ", name, " ", type, "\n");

  for (const ClientMetric& series : family.metric) {
    if (family.type == MetricType::Histogram) {
      AppendOpenMetricsHistogram(page, family.name, series);
    } else {
      const double value = family.type == MetricType::Counter ? series.counter.value : series.gauge.value;
      AppendOpenMetricsLine(page, family.name, series.label, value);
    }
  }
}

}  // namespace

std::string RenderPage(const std::vector<const Samples*>& parts, Format format) {
  std::string page;
  for (const MetricBase* metric : MetricBase::Catalogue()) {
    std::vector<MetricFamily> families = FamiliesOf(*metric, parts);
    if (families.empty()) continue;
    if (format == Format::kText) {
      AppendTextFormat(page, std::move(families));
    } else {
      AppendOpenMetrics(page, families.at(0), metric->type == Type::kInfo);
    }
  }
  if (format == Format::kOpenMetrics) page += "# EOF\n";
  return page;
}
