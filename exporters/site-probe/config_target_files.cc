// Turns the files of Prometheus' file_sd_configs into checks. Other programs write these files, so nothing in them is
// an error of the configuration.
#include <fnmatch.h>

#include <filesystem>
#include <map>
#include <set>

#include "absl/strings/str_replace.h"
#include "common/config/json_list.h"
#include "common/config/server.h"
#include "common/config/watched_files.h"
#include "common/endpoint/url.h"
#include "common/net/net.h"
#include "common/system/file.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "exporters/site-probe/config_checks.h"

namespace {

constexpr std::size_t kMaxTargetFileBytes = 1 << 20;

// Prometheus replaces no variables in a target file, and takes tabs for blanks.
std::string AsPlainYaml(const std::string& file) { return absl::StrReplaceAll(file, {{"$", "$$"}, {"\t", " "}}); }

// Returns whether the target is usable.
bool SetCheckTarget(Fields& group, const std::string& target, CheckOptions& check) {
  if (target.empty()) {
    group.Error("targets", "a target is empty");
  } else if (auto* http = std::get_if<HttpCheck>(&check.what)) {
    // As in blackbox_exporter, the default scheme is http.
    http->url = ReadExactUrl(group, "targets", WithScheme(target), "https://example.org/health");
    if (HasPath(http->url)) http->is_home_page = false;
  } else if (auto* tcp = std::get_if<TcpCheck>(&check.what)) {
    const auto with_default_port = ParseHostPort(target, tcp->address.port);
    const bool takes_port = tcp->address.port != 0 && with_default_port.ok();
    tcp->address = takes_port ? *with_default_port : ReadHostPort(group, "targets", target).value_or(HostPort());
  } else {
    std::get<PingCheck>(check.what).host = ReadHost(group, "targets", target);
  }
  if (IsNumeric(HostOf(check))) check.ip_version = 0;
  return !HostOf(check).empty();
}

// Adds the checks of one entry of `target_files`.
class EntryReader {
 public:
  EntryReader(Fields& entry, const CheckDefaults& defaults, SitesOptions& all)
      : entry_(entry), all_(all), pattern_(ReadCheckTemplate(entry, defaults)) {
    pattern_.name = entry.String("prefix");
    for (auto& check : all.checks) taken_names_.insert(check.name);
    for (auto& site : all.sites)
      for (auto& check : site.checks) taken_names_.insert(site.name + "/" + check.name);  // Its name under /probe.
  }

  // A folder that cannot be listed is not an empty one, so it keeps its last files.
  std::vector<std::string> FilesOf(const std::string& wildcard, const TargetFileState& before) {
    std::vector<std::string> files = MatchingFiles(wildcard);
    if (!files.empty()) return files;
    std::error_code error;
    const std::filesystem::directory_iterator folder(std::filesystem::path(wildcard).parent_path() / ".", error);
    if (!error || error == std::errc::no_such_file_or_directory) {
      Note("no file matches " + wildcard);
      return files;
    }
    ReportError(wildcard, wildcard + ": " + error.message());
    for (auto& [path, text] : before.texts)
      if (fnmatch(wildcard.c_str(), path.c_str(), FNM_PATHNAME) == 0) files.push_back(path);
    return files;
  }

  // As in Prometheus, a file that cannot be parsed keeps its last targets, because it may be half written.
  void AddFile(const std::string& path, const TargetFileState& before) {
    const auto text = ReadFile(path, kMaxTargetFileBytes);
    if (!text.ok()) ReportError(path, path + ": " + std::string(text.status().message()));
    const bool is_parsed = text.ok() && AddText(path, *text);
    if (!is_parsed && before.texts.contains(path)) AddText(path, before.texts.at(path));
  }

  void WarnOfIgnoredLabels() {
    const bool may_be_other_kind = !entry_.Has("kind") && std::ranges::any_of(modules_, [](auto& module) {
      return !module.empty() && module.find("http") == module.npos;
    });
    const auto is_other = [&](auto& module) { return !module.empty() && module != pattern_.module; };
    const bool may_differ =
        pattern_.module.empty() ? modules_.size() > 1 || may_be_other_kind : std::ranges::any_of(modules_, is_other);
    if (may_differ)
      Note(
          "the labels module and __param_module are ignored, and all these targets get the same check: use one file "
          "and one entry with its kind for each module");
    if (has_parameters_) Note("the labels __param_* are ignored: set the keys of the check in this entry instead");
    if (has_instance_) Note("the label instance is ignored: with /discovery, no series will have its values");
    if (has_relabelled_repeat_)
      Note("a target is listed again with other labels: its alerts and /discovery have only the first ones");
  }

 private:
  // Returns whether the text could be parsed.
  bool AddText(const std::string& path, const std::string& text) {
    Fields file = Fields::FromText(path, IsJsonFile(path) ? text : AsPlainYaml(text), "groups");
    std::vector<Fields> groups = file.Maps("groups");
    for (Fields& group : groups) AddGroup(group);
    const absl::Status read = file.Finish();
    const std::string errors(read.message());
    for (const std::string_view line : SplitWords(errors, "\n")) ReportError(path, std::string(line));
    if (!read.ok() && groups.empty()) return false;
    all_.target_files.texts[path] = text;
    return true;
  }

  void AddGroup(Fields& group) {
    CheckOptions labelled = pattern_;
    ReadCheckLabels(group, labelled, true);
    Fields labels = group.Map("labels");
    modules_.insert(labels.String("__param_module", labels.String("module")));
    has_instance_ = has_instance_ || labels.Has("instance");
    for (auto& name : labels.Keys())
      if (name.starts_with("__param_") && name != "__param_module" && name != "__param_target") has_parameters_ = true;

    const std::vector<std::string> masked = group.Strings("targets");
    const std::vector<std::string> targets = group.ConfidentialStrings("targets");
    const bool takes_queries = std::holds_alternative<HttpCheck>(pattern_.what);
    for (std::size_t i = 0; i < targets.size(); ++i) {
      const std::size_t query = takes_queries ? targets.at(i).find('?') : std::string::npos;
      if (targets.at(i).substr(0, query) != masked.at(i).substr(0, query))
        group.Error("targets", "a target must not contain a user or password: give these as keys of its entry");
      else if (labels.String("__param_target", masked.at(i)) != masked.at(i))
        labels.Error("__param_target", "relabelling is not supported: list this value under targets");
      else
        AddTarget(group, targets.at(i), labelled);
    }
  }

  void AddTarget(Fields& group, const std::string& target, CheckOptions check) {
    const auto [first, is_new] = labels_by_target_.try_emplace(target, check.labels);
    has_relabelled_repeat_ = has_relabelled_repeat_ || !std::ranges::is_permutation(first->second, check.labels);
    if (!is_new) return;  // Generated files often repeat one.
    check.name = NameOf(target);
    if (taken_names_.contains(check.name))
      group.Error("targets", "there is another check '" + check.name + "': set prefix");
    else if (all_.checks.size() >= kMaxChecks)
      group.Error("targets", "more than 2000 checks");
    else if (SetCheckTarget(group, target, check))
      all_.checks.push_back(std::move(check));
  }

  // Targets that differ only in what is redacted are numbered.
  std::string NameOf(const std::string& target) {
    const std::string name = pattern_.name + RedactedName(target);
    if (name == pattern_.name + target) return name;
    std::size_t& number = last_numbers_[name];
    while (taken_names_.contains(NumberedName(name, ++number))) continue;
    return NumberedName(name, number);
  }

  void ReportError(const std::string& path, const std::string& error) {
    entry_.Warn("files", "skipped: " + error);
    all_.target_files.first_errors.try_emplace(path, error);
  }

  void Note(const std::string& note) {
    entry_.Warn("files", note);
    all_.target_files.notes.push_back(entry_.Strings("files").at(0) + ": " + note);
  }

  Fields& entry_;
  SitesOptions& all_;
  CheckOptions pattern_;
  std::set<std::string> taken_names_ = {kPublicCheck, kProviderCheck};
  std::set<std::string> modules_;
  std::map<std::string, TargetLabels> labels_by_target_;
  std::map<std::string, std::size_t> last_numbers_;  // By redacted name.
  bool has_parameters_ = false, has_instance_ = false, has_relabelled_repeat_ = false;
};

}  // namespace

void ReadTargetFiles(Fields& fields, const CheckDefaults& defaults, const TargetFileState& before, SitesOptions& all) {
  std::vector<Fields> entries = fields.Maps("target_files");
  std::vector<std::string> patterns;
  for (Fields& entry : entries)
    for (auto& pattern : entry.Strings("files")) patterns.push_back(pattern);
  WatchFiles(patterns);

  for (Fields& entry : entries) {
    if (!entry.Has("files")) entry.Error("", "needs the key files");
    EntryReader reader(entry, defaults, all);
    std::set<std::string> files;
    for (auto& wildcard : entry.Strings("files"))
      for (auto& file : reader.FilesOf(wildcard, before)) files.insert(file);
    for (auto& file : files) reader.AddFile(file, before);
    reader.WarnOfIgnoredLabels();
  }
}
