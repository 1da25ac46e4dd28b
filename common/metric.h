#pragma once
#include <array>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

enum class Type { kGauge, kCounter, kInfo, kStateSet, kHistogram };
enum class Format { kText, kOpenMetrics };

// Everything known about one metric. Defining one (at namespace scope) puts it in the catalogue, in
// --list-metrics and at its place in the page; see Metric below.
class MetricBase {
 public:
  const std::string_view name;
  const Type type;
  const std::string_view help;
  const std::vector<std::string_view> labels;  // after the target's own labels, in page order
  std::size_t index = 0;                       // of registration; Samples are stored by it

  // All metrics of the program, sorted by name: the order of the page.
  static const std::vector<const MetricBase*>& Catalogue();
  MetricBase(const MetricBase&) = delete;

 protected:
  MetricBase(std::string_view n, Type t, std::string_view h, std::vector<std::string_view> l);
};

// A metric with N labels of its own:
//   const Metric kLag("postgres_ha_replication_lag_seconds", Type::kGauge, "Delay.", "member");
//   out.Add(kLag, {member}, seconds);
// Counters end in _total, infos in _info; names carry the base unit. Help texts end with a
// full stop.
template <std::size_t N>
class Metric : public MetricBase {
 public:
  template <class... L>
    requires(sizeof...(L) == N)
  Metric(std::string_view n, Type t, std::string_view h, L... l) : MetricBase(n, t, h, {l...}) {}
};
template <class... L>
Metric(std::string_view, Type, std::string_view, L...) -> Metric<sizeof...(L)>;

using TargetLabels = std::vector<std::pair<std::string, std::string>>;

struct Histogram {
  std::vector<std::pair<double, double>> buckets;  // The upper bound and the cumulative count. The last bound is infinite.
  double sum = 0;
};

struct PresentCauses;

// The samples of one target, kept apart by metric. Label values are made valid UTF-8 and cut to
// 128 bytes. Beyond `max_samples` they are dropped and counted, so that a server gone mad cannot
// flood Prometheus.
class Samples {
 public:
  struct Sample {
    std::vector<std::string> label_values;  // In the order of the metric's labels.
    std::variant<double, Histogram> value;
    TargetLabels more_labels = {};  // They follow the metric's labels.
  };

  // `base`: labels that every sample starts with; may be empty.
  explicit Samples(TargetLabels base = {}, int max_samples = 5000);

  template <std::size_t N>
  void Add(const Metric<N>& m, const std::array<std::string_view, N>& values, double v) {
    AddRaw(m, values, v);
  }
  void Add(const Metric<0>& m, double v) { AddRaw(m, {}, v); }
  // `more_labels` have names that the user has chosen, so the catalogue does not list them.
  template <std::size_t N>
  void Add(const Metric<N>& m, const std::array<std::string_view, N>& values, double v, TargetLabels more_labels) {
    AddRaw(m, values, v, std::move(more_labels));
  }
  // One series for each of `states`, 1 for `current` and 0 for the others: the last label is the
  // state. A `current` that is none of them gives all 0.
  template <std::size_t N>
  void AddState(const Metric<N>& m, std::array<std::string_view, N> values,
                const std::vector<std::string_view>& states, std::string_view current) {
    for (auto state : states) {
      values[N - 1] = state;
      AddRaw(m, values, state == current);
    }
  }
  // `values` has one entry for each label of `m`.
  void AddRaw(const MetricBase& m, std::span<const std::string_view> values, double v, TargetLabels more_labels = {});
  void AddHistogram(const MetricBase& m, std::span<const std::string_view> values, Histogram histogram);

  const TargetLabels& base() const { return base_; }
  std::span<const Sample> of(const MetricBase& m) const;
  int count() const { return count_; }
  int dropped() const { return dropped_; }

  // While this is set, the causes among the samples are also listed there. See verdict/present_causes.h.
  PresentCauses* present_causes = nullptr;

 private:
  Sample& NewSample(const MetricBase& m, std::span<const std::string_view> values);

  TargetLabels base_;
  int max_samples_;
  std::vector<std::vector<Sample>> by_metric_;
  int count_ = 0, dropped_ = 0;
};

// A whole page: for each metric in catalogue order its head and the samples of all parts, nothing
// for a metric without samples; "# EOF" at the end of OpenMetrics. See metric_page.cc.
std::string RenderPage(const std::vector<const Samples*>& parts, Format format);
std::string_view ContentType(Format format);

// --list-metrics: a Markdown table, or JSON.
std::string ListMetrics(bool json);

void AppendLabelValue(std::string& out, std::string_view s, std::size_t max_bytes = 128);  // without the quotes
void AppendHelp(std::string& out, std::string_view s, Format format);
void AppendNumber(std::string& out, double v);  // shortest form that reads back the same
