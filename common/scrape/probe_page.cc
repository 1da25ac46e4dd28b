#include "common/scrape/probe_page.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/ascii.h"
#include "common/metric.h"
#include "common/text/strings.h"

namespace {

constexpr std::string_view kProbeTypeNames[] = {"gauge", "counter", "untyped", "summary", "histogram"};

// Most families have one short sample, for which the result has room.
std::string FamilyHead(const std::string& name, const ProbeMetric& metric) {
  constexpr std::size_t kBytesBesideNamesAndHelp = 64;
  std::string head;
  head.reserve(3 * name.size() + metric.help.size() + kBytesBesideNamesAndHelp);
  head.append("# HELP ").append(name).append(" ");
  AppendHelp(head, metric.help, Format::kText);
  head.append("\n# TYPE ").append(name).append(" ").append(kProbeTypeNames[static_cast<int>(metric.type)]);
  head += '\n';
  return head;
}

// `series` ends with the text of its labels, if it has any.
void AppendFurtherLabel(std::string& series, std::string_view name, std::string_view value) {
  if (series.ends_with('}'))
    series.back() = ',';
  else
    series += '{';
  series.append(name).append("=\"");
  AppendLabelValue(series, value, ProbePage::kMaxLabelValueBytes);
  series += "\"}";
}

void AppendLabels(std::string& series, std::span<const ProbeLabel> labels) {
  for (auto& [name, value] : labels) AppendFurtherLabel(series, name, value);
}

std::size_t HashOfSeries(std::string_view series) { return std::hash<std::string_view>()(series); }

}  // namespace

absl::Status DoesNotFit(std::string_view part) {
  return absl::ResourceExhaustedError(std::string(part) + " is left out, because a response has at most " +
                                      std::to_string(ProbePage::kMaxSamples) + " samples and " +
                                      std::to_string(ProbePage::kMaxBytes >> 20) + " MiB");
}

std::string ValidProbeName(std::string_view name) {
  std::string valid(name);
  for (char& c : valid)
    if (!absl::ascii_isalnum(c)) c = '_';
  if (valid.empty() || absl::ascii_isdigit(valid.front())) valid.insert(0, "_");
  return valid;
}

void ProbeTable::AddRow(std::span<const ProbeLabel> labels, std::vector<double> values) {
  std::string text;
  AppendLabels(text, labels);
  text.shrink_to_fit();
  values.resize(metrics_.size(), NAN);
  rows_.emplace(std::move(text), std::move(values));
}

void ProbePage::AddTable(const std::shared_ptr<const ProbeTable>& table) {
  if (table->rows_.empty()) return;
  for (std::size_t i = 0; i < table->metrics_.size(); ++i) {
    const std::string name = ValidProbeName(table->metrics_[i].name);
    Family& family = families_[name];
    family.columns.push_back({table, i});
    if (!family.lines.empty()) continue;
    family.lines = FamilyHead(name, table->metrics_[i]);
    bytes_ += family.lines.size();
  }
}

void ProbePage::AddSample(const ProbeMetric& metric, std::string_view suffix, std::span<const ProbeLabel> labels,
                          double value) {
  if (series_hashes_.size() >= kMaxSamples || bytes_ >= kMaxBytes)
    truncated_ = true;
  else
    Append(metric, suffix, labels, value);
}

bool ProbePage::AddWhole(const std::function<void()>& add) {
  const bool was_truncated = std::exchange(truncated_, false);
  const std::size_t first = added_.size();
  ++open_parts_;
  add();
  const bool fits = !std::exchange(truncated_, was_truncated);
  for (; !fits && added_.size() > first; added_.pop_back()) {
    const AddedSample& sample = added_.back();
    std::string& lines = sample.family->second.lines;
    bytes_ -= lines.size() - sample.bytes_before;
    lines.resize(sample.bytes_before);
    series_hashes_.erase(sample.series_hash);
    if (lines.empty()) families_.erase(sample.family);
  }
  if (--open_parts_ == 0) added_.clear();
  return fits;
}

void ProbePage::Erase(std::string_view name) {
  const auto family = families_.extract(ValidProbeName(name));
  if (!family) return;
  bytes_ -= family.mapped().lines.size();
  for (const std::string_view line : SplitWords(family.mapped().lines, "\n"))
    series_hashes_.erase(HashOfSeries(line.substr(0, line.rfind(' '))));
}

void ProbePage::Set(const ProbeMetric& metric, std::initializer_list<ProbeLabel> labels, double value) {
  Erase(metric.name);
  Append(metric, "", labels, value);
}

void ProbePage::Append(const ProbeMetric& metric, std::string_view suffix, std::span<const ProbeLabel> labels,
                       double value) {
  constexpr std::size_t kUsualSeriesBytes = 128;
  std::string name = ValidProbeName(metric.name);
  std::string series;
  series.reserve(kUsualSeriesBytes);
  series.append(name).append(suffix);
  AppendLabels(series, labels);
  for (auto& [label, text] : common_labels_)
    if (std::ranges::count(labels, label, &ProbeLabel::first) == 0) AppendFurtherLabel(series, label, text);
  const std::size_t hash = HashOfSeries(series);
  if (!series_hashes_.insert(hash).second) return;
  const auto family = families_.try_emplace(std::move(name)).first;
  std::string& lines = family->second.lines;
  const std::size_t bytes_before = lines.size();
  if (open_parts_ > 0) added_.push_back({family, bytes_before, hash});
  if (lines.empty()) lines = FamilyHead(family->first, metric);
  lines.append(series).append(" ");
  AppendNumber(lines, value);
  lines += '\n';
  bytes_ += lines.size() - bytes_before;
}

void ProbePage::Finish(const std::string& comment) {
  if (!comment.empty()) comment_line_ = "# " + comment + "\n";
  series_hashes_ = std::unordered_set<std::size_t>();
  added_ = std::vector<AddedSample>();
}

void ProbePage::AddText(std::string_view text) {
  std::string* lines = &comment_line_;
  bool has_head = false;
  for (const std::string_view line : SplitWords(text, "\n")) {
    if (constexpr std::string_view kHelp = "# HELP "; line.starts_with(kHelp)) {
      const std::string_view name_and_help = line.substr(kHelp.size());
      lines = &families_[std::string(name_and_help.substr(0, name_and_help.find(' ')))].lines;
      has_head = !lines->empty();
    }
    if (!has_head || !line.starts_with('#')) lines->append(line) += '\n';
  }
}

void ProbePage::Write(const std::function<void(std::string_view)>& sink) const {
  constexpr std::size_t kPieceBytes = 128 << 10;
  std::string piece = comment_line_;
  const auto pass_on_if_full = [&] {
    if (piece.size() < kPieceBytes) return;
    sink(piece);
    piece.clear();
  };
  for (auto& [name, family] : families_) {
    for (std::size_t at = 0; at < family.lines.size(); at += kPieceBytes) {
      piece.append(family.lines, at, kPieceBytes);
      pass_on_if_full();
    }
    for (auto& [table, index] : family.columns) {
      for (auto& [labels, values] : table->rows_) {
        if (std::isnan(values[index])) continue;
        piece.append(name).append(labels);
        for (auto& [label, text] : common_labels_) AppendFurtherLabel(piece, label, text);
        piece += ' ';
        AppendNumber(piece, values[index]);
        piece += '\n';
        pass_on_if_full();
      }
    }
  }
  sink(piece);
}

std::string ProbePage::Render() const {
  std::string page;
  Write([&](std::string_view piece) { page += piece; });
  return page;
}
