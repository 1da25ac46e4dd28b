#include "common/scrape/probe_page.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/ascii.h"
#include "common/metric.h"
#include "common/text/strings.h"

namespace {

constexpr std::string_view kProbeTypeNames[] = {"gauge", "counter", "untyped", "summary", "histogram"};

std::string FamilyHead(const std::string& name, const ProbeMetric& metric) {
  std::string head = "# HELP " + name + " ";
  AppendHelp(head, metric.help, Format::kText);
  head.append("\n# TYPE ").append(name).append(" ").append(kProbeTypeNames[static_cast<int>(metric.type)]);
  return head += '\n';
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

}  // namespace

std::string ValidProbeName(std::string_view name) {
  std::string valid(name);
  for (char& c : valid)
    if (!absl::ascii_isalnum(c)) c = '_';
  return valid.empty() || absl::ascii_isdigit(valid.front()) ? "_" + valid : valid;
}

void ProbeTable::AddRow(std::span<const ProbeLabel> labels, std::vector<double> values) {
  std::string text;
  AppendLabels(text, labels);
  text.shrink_to_fit();
  values.resize(metrics_.size(), NAN);
  rows_.emplace(std::move(text), std::move(values));
}

ProbePage::Family& ProbePage::FamilyOf(const std::string& name, const ProbeMetric& metric) {
  Family& family = families_[name];
  if (family.lines.empty()) family.lines = FamilyHead(name, metric);
  return family;
}

void ProbePage::AddTable(const std::shared_ptr<const ProbeTable>& table) {
  if (table->rows_.empty()) return;
  for (std::size_t i = 0; i < table->metrics_.size(); ++i)
    FamilyOf(ValidProbeName(table->metrics_[i].name), table->metrics_[i]).columns.push_back({table, i});
}

void ProbePage::AddSample(const ProbeMetric& metric, std::string_view suffix, std::span<const ProbeLabel> labels,
                          double value) {
  if (series_.size() >= kMaxSamples)
    truncated_ = true;
  else
    Append(metric, suffix, labels, value);
}

void ProbePage::Erase(std::string_view name) {
  const auto family = families_.extract(ValidProbeName(name));
  if (!family) return;
  for (const std::string_view line : SplitWords(family.mapped().lines, "\n"))
    series_.erase(std::string(line.substr(0, line.rfind(' '))));
}

void ProbePage::Set(const ProbeMetric& metric, std::initializer_list<ProbeLabel> labels, double value) {
  Erase(metric.name);
  Append(metric, "", labels, value);
}

void ProbePage::Append(const ProbeMetric& metric, std::string_view suffix, std::span<const ProbeLabel> labels,
                       double value) {
  const std::string name = ValidProbeName(metric.name);
  std::string series = name;
  series += suffix;
  AppendLabels(series, labels);
  for (auto& [label, text] : common_labels_)
    if (std::ranges::count(labels, label, &ProbeLabel::first) == 0) AppendFurtherLabel(series, label, text);
  const auto [stored, is_new] = series_.insert(std::move(series));
  if (!is_new) return;
  std::string& lines = FamilyOf(name, metric).lines;
  lines.append(*stored).append(" ");
  AppendNumber(lines, value);
  lines += '\n';
}

void ProbePage::Finish(const std::string& comment) {
  if (!comment.empty()) comment_line_ = "# " + comment + "\n";
  series_ = std::unordered_set<std::string>();
}

void ProbePage::AddText(std::string_view text) {
  std::string* lines = &comment_line_;
  bool has_head = false;
  for (const std::string_view line : SplitWords(text, "\n")) {
    if (line.starts_with("# HELP ")) {
      lines = &families_[std::string(Split(line, ' ').at(2))].lines;
      has_head = !lines->empty();
    }
    if (!has_head || !line.starts_with('#')) lines->append(line) += '\n';
  }
}

void ProbePage::Write(const std::function<void(std::string_view)>& sink) const {
  constexpr std::size_t kPieceBytes = 128 << 10;
  std::string piece = comment_line_;
  for (auto& [name, family] : families_) {
    piece += family.lines;
    for (auto& [table, index] : family.columns) {
      for (auto& [labels, values] : table->rows_) {
        if (std::isnan(values[index])) continue;
        piece.append(name).append(labels);
        for (auto& [label, text] : common_labels_) AppendFurtherLabel(piece, label, text);
        piece += ' ';
        AppendNumber(piece, values[index]);
        piece += '\n';
        if (piece.size() < kPieceBytes) continue;
        sink(piece);
        piece.clear();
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
