#pragma once
#include <functional>
#include <initializer_list>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "absl/status/status.h"

enum class ProbeType { kGauge, kCounter, kUntyped, kSummary, kHistogram };

// A metric whose name and type another exporter has defined. Unlike a Metric, it is in no catalogue, so its name may be
// computed, and it appears neither in /metrics nor in --list-metrics.
struct ProbeMetric {
  std::string_view name;
  ProbeType type;
  std::string_view help;
};

using ProbeLabel = std::pair<std::string_view, std::string_view>;

// Replaces the characters that the name of a metric or label cannot have by '_'.
std::string ValidProbeName(std::string_view name);

// The samples of many things that have the same metrics, such as a database's tables. It takes a tenth of the memory of
// their text, so a prober can cache it.
class ProbeTable {
 public:
  // `metrics` must outlive the table.
  explicit ProbeTable(std::span<const ProbeMetric> metrics) : metrics_(metrics) {}
  // Takes one value for each metric, where NaN yields no sample. A row with the labels of an earlier one is dropped.
  void AddRow(std::span<const ProbeLabel> labels, std::vector<double> values);
  std::size_t size() const { return rows_.size(); }

 private:
  friend class ProbePage;
  std::span<const ProbeMetric> metrics_;
  std::map<std::string, std::vector<double>> rows_;  // By the text of their labels.
};

// The error of a part for which ProbePage::AddWhole() had no room.
absl::Status DoesNotFit(std::string_view part);

// The response to /probe. Samples may be added in any order, and all arguments are copied.
//
// The page is valid whatever a server reports: characters that a metric name cannot have become '_', label values are
// escaped, a repeated series is dropped, and the first type and help text of a name count. Label names must be valid.
class ProbePage {
 public:
  static constexpr std::size_t kMaxSamples = 100'000;
  static constexpr std::size_t kMaxBytes = 64 << 20;
  static constexpr std::size_t kMaxLabelValueBytes = 1024;

  // Gives these labels to all samples that are added later, unless a sample has one of that name. The rows of tables
  // must have none.
  void SetCommonLabels(std::vector<std::pair<std::string, std::string>> labels) { common_labels_ = std::move(labels); }
  void Add(const ProbeMetric& metric, double value) { AddSample(metric, "", {}, value); }
  void Add(const ProbeMetric& metric, std::span<const ProbeLabel> labels, double value) {
    AddSample(metric, "", labels, value);
  }
  void Add(const ProbeMetric& metric, std::initializer_list<ProbeLabel> labels, double value) {
    AddSample(metric, "", labels, value);
  }
  // Adds a part of a summary or histogram. `suffix` is "_sum", "_count" or "_bucket".
  void AddPart(const ProbeMetric& metric, std::string_view suffix, std::initializer_list<ProbeLabel> labels,
               double value) {
    AddSample(metric, suffix, labels, value);
  }
  void AddPart(const ProbeMetric& metric, std::string_view suffix, std::span<const ProbeLabel> labels, double value) {
    AddSample(metric, suffix, labels, value);
  }
  // Calls `add`, and keeps the samples that it adds only if all of them fit. Returns whether they did. A part that is
  // left out does not make the page truncated(), so the caller reports it. `add` must only add samples.
  bool AddWhole(const std::function<void()>& add);
  // Adds a sample even to a full page. It is for the few series that report an omission.
  void AddAlways(const ProbeMetric& metric, std::initializer_list<ProbeLabel> labels, double value) {
    Append(metric, "", labels, value);
  }
  // Removes the metric of this name, with its samples.
  void Erase(std::string_view name);
  // Makes this the only sample of its metric, even on a full page. It is for the few that describe the probe itself.
  void Set(const ProbeMetric& metric, std::initializer_list<ProbeLabel> labels, double value);
  // Shares the table, and renders it only while the page is written. Its samples do not count towards the limits, so
  // the caller must bound them, and must not add a series twice.
  void AddTable(const std::shared_ptr<const ProbeTable>& table);
  // Frees what only adding needs. A `comment` becomes the first line, and must have no line feed.
  void Finish(const std::string& comment);
  // Adds another page in the text format, in which each metric begins with HELP and TYPE. It must repeat no series.
  void AddText(std::string_view text);

  // Returns the page in the text format 0.0.4, sorted by name. OpenMetrics could not express it, because many of the
  // established counters do not end in _total.
  std::string Render() const;
  // Passes the same text to `sink`, in pieces.
  void Write(const std::function<void(std::string_view)>& sink) const;
  // Whether samples were dropped because of kMaxSamples or kMaxBytes.
  bool truncated() const { return truncated_; }

 private:
  struct Column {
    std::shared_ptr<const ProbeTable> table;
    std::size_t index;
  };
  struct Family {
    std::string lines;
    std::vector<Column> columns;
  };
  struct AddedSample {
    std::map<std::string, Family>::iterator family;
    std::size_t bytes_before;  // Of the family's lines.
    std::size_t series_hash;
  };
  void AddSample(const ProbeMetric& metric, std::string_view suffix, std::span<const ProbeLabel> labels, double value);
  void Append(const ProbeMetric& metric, std::string_view suffix, std::span<const ProbeLabel> labels, double value);

  std::vector<std::pair<std::string, std::string>> common_labels_;
  std::string comment_line_;
  std::map<std::string, Family> families_;  // By the name of the metric.
  // The texts would double the memory. Two of a full page's series collide once in billions of pages.
  std::unordered_set<std::size_t> series_hashes_;
  std::size_t bytes_ = 0;           // Of all families' lines.
  std::vector<AddedSample> added_;  // By the calls of AddWhole() that are under way.
  int open_parts_ = 0;
  bool truncated_ = false;
};
