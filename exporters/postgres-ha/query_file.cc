#include "exporters/postgres-ha/query_file.h"

#include <algorithm>
#include <set>

#include "common/config/document.h"
#include "common/scrape/probe_page.h"
#include "common/sha256.h"
#include "common/system/file.h"
#include "common/text/strings.h"

namespace {

using config_internal::Shown;

constexpr std::size_t kMaxQueryFileBytes = 1 << 20;
constexpr double kLongestCacheSeconds = 1e9;

// postgres_exporter accepts `metric_mapping`, but never applies it. So a MAPPEDMETRIC is a gauge.
constexpr std::pair<std::string_view, CustomColumn::Usage> kColumnUsages[] = {
    {"DISCARD", CustomColumn::Usage::kDiscard},    {"LABEL", CustomColumn::Usage::kLabel},
    {"COUNTER", CustomColumn::Usage::kCounter},    {"GAUGE", CustomColumn::Usage::kGauge},
    {"MAPPEDMETRIC", CustomColumn::Usage::kGauge}, {"DURATION", CustomColumn::Usage::kDuration},
    {"HISTOGRAM", CustomColumn::Usage::kHistogram}};

std::string AtLine(const QueryFile& file, int line, const std::string& what) {
  return file.path + (line > 0 ? ":" + std::to_string(line) : "") + ": " + what;
}

// Returns whether the node has a value of this kind. Any other value is an error.
bool HasKind(const ConfigNode& node, ConfigNode::Kind kind, const std::string& what, QueryFile& file) {
  constexpr const char* kKinds[] = {"", "a single value", "a list", "a map"};
  if (node.kind != kind && node.kind != ConfigNode::kNull)
    file.errors.push_back(AtLine(file, node.line, what + " must be " + kKinds[kind]));
  return node.kind == kind;
}

// Returns null unless the map has a value of this kind under `key`.
const ConfigNode* ValueOfKey(const ConfigNode& map, const std::string& key, ConfigNode::Kind kind, QueryFile& file) {
  const auto entry = map.entries.find(key);
  return entry != map.entries.end() && HasKind(*entry->second.value, kind, key, file) ? entry->second.value.get()
                                                                                      : nullptr;
}

void WarnOfOtherKeys(const ConfigNode& map, const std::set<std::string, std::less<>>& known, QueryFile& file) {
  for (const auto& [key, entry] : map.entries) {
    if (known.contains(key)) continue;
    const std::string hint = config_internal::DidYouMean(key, known);
    file.warnings.push_back(
        AtLine(file, entry.line, "the key " + Shown(key) + " has no effect, as in postgres_exporter" + hint));
  }
}

CustomColumn ReadCustomColumn(const std::string& name, const ConfigNode::Entry& entry, QueryFile& file) {
  CustomColumn column;
  const ConfigNode& node = *entry.value;
  if (!HasKind(node, ConfigNode::kMap, "the column " + Shown(name), file) && node.kind != ConfigNode::kNull)
    return column;
  WarnOfOtherKeys(node, {"usage", "description"}, file);
  if (const auto* description = ValueOfKey(node, "description", ConfigNode::kScalar, file))
    column.description = description->value;
  const ConfigNode* usage = ValueOfKey(node, "usage", ConfigNode::kScalar, file);
  for (const auto& [word, meaning] : kColumnUsages)
    if (usage != nullptr && usage->value == word) return {meaning, column.description};
  file.warnings.push_back(AtLine(file, usage != nullptr ? usage->line : entry.line,
                                 "the column " + Shown(name) +
                                     " is discarded, as in postgres_exporter: give it a usage such as LABEL, GAUGE or "
                                     "COUNTER, in capitals"));
  return column;
}

// Prometheus would reject the whole page.
void CheckCustomLabels(const CustomQuery& query, int line, QueryFile& file) {
  std::set<std::string> taken;
  for (const auto& [name, column] : query.columns)
    if (column.usage == CustomColumn::Usage::kHistogram) taken.insert("le");
  for (const auto& [name, column] : query.columns) {
    if (column.usage != CustomColumn::Usage::kLabel) continue;
    const std::string label = ValidProbeName(name);
    if (label.starts_with("__") || !taken.insert(label).second)
      file.errors.push_back(AtLine(file, line, "the name of the label " + Shown(name) + " is reserved or in use"));
  }
}

bool ReadMaster(const ConfigNode& node, QueryFile& file) {
  const std::string word = AsciiLower(node.value);
  if (word == "true" || word == "yes" || word == "y" || word == "on") return true;
  if (word != "false" && word != "no" && word != "n" && word != "off")
    file.errors.push_back(AtLine(file, node.line, "master must be true or false"));
  return false;
}

Duration ReadCacheTime(const ConfigNode& node, QueryFile& file) {
  const auto seconds = ParseExact<double>(node.value);
  if (seconds >= 0) return FromSeconds(std::min(*seconds, kLongestCacheSeconds));
  file.errors.push_back(AtLine(file, node.line, "cache_seconds must be a number of seconds"));
  return {};
}

CustomQuery ReadCustomQuery(const std::string& name, const ConfigNode::Entry& entry, QueryFile& file) {
  CustomQuery query{.name = name, .text = ""};
  const ConfigNode& node = *entry.value;
  WarnOfOtherKeys(node, {"query", "metrics", "master", "cache_seconds"}, file);
  if (const auto* text = ValueOfKey(node, "query", ConfigNode::kScalar, file)) query.text = text->value;
  if (const auto* master = ValueOfKey(node, "master", ConfigNode::kScalar, file))
    query.is_master = ReadMaster(*master, file);
  if (const auto* seconds = ValueOfKey(node, "cache_seconds", ConfigNode::kScalar, file))
    query.cache_time = ReadCacheTime(*seconds, file);
  if (const auto* metrics = ValueOfKey(node, "metrics", ConfigNode::kList, file)) {
    for (const auto& item : metrics->items) {
      if (!HasKind(*item, ConfigNode::kMap, "an item of metrics", file)) continue;
      for (const auto& [column, given] : item->entries) query.columns[column] = ReadCustomColumn(column, given, file);
    }
  }
  CheckCustomLabels(query, entry.line, file);
  return query;
}

}  // namespace

QueryFile ParseQueryFile(const std::string& path, std::string_view text) {
  QueryFile file{.path = path, .sha256 = HexSha256(text)};
  const auto document = ParseForeignYaml(path, text);
  for (const auto& error : document->errors) file.errors.push_back(AtLine(file, error.line, error.what));
  if (!file.errors.empty()) return file;
  for (const auto& warning : document->warnings) file.warnings.push_back(AtLine(file, warning.line, warning.what));
  for (const auto& [name, entry] : document->root->entries) {
    const std::size_t earlier_errors = file.errors.size();
    HasKind(*entry.value, ConfigNode::kMap, "the query " + Shown(name), file);
    CustomQuery query = ReadCustomQuery(name, entry, file);
    if (file.errors.size() > earlier_errors) continue;
    if (!Trim(query.text).empty())
      file.queries.push_back(std::move(query));
    else if (!entry.value->has_alias)
      file.warnings.push_back(AtLine(file, entry.line, Shown(name) + " has no query, and yields no series"));
  }
  return file;
}

QueryFile ReadQueryFile(const std::string& path) {
  const auto text = ReadFile(path, kMaxQueryFileBytes);
  if (text.ok()) return ParseQueryFile(path, *text);
  return {.path = path, .errors = {path + ": " + std::string(text.status().message())}};
}
