#include "exporters/backup-status/eyes/pgbackrest_eye.h"

#include <algorithm>

#include "exporters/backup-status/eyes/command.h"
#include "exporters/backup-status/eyes/read_whole.h"

namespace {

// Two repositories may use the same label.
std::string FolderKey(const PgbackrestBackup& backup, const std::string& label) {
  return std::to_string(backup.repo) + "/" + label;
}

}  // namespace

PgbackrestData::PgbackrestData(PgbackrestOptions options)
    : options_(std::move(options)),
      repository_(options_.repository ? OpenSource(*options_.repository, FileNames()) : nullptr),
      catalogue_(absl::NotFoundError("")) {}

// The stanza may have other repositories, and this one may be encrypted.
bool PgbackrestData::IsDirect(const PgbackrestBackup& backup) const {
  return catalogue_.ok() && !LineAfter(*catalogue_, backup.label + "=").empty();
}

std::vector<std::string> PgbackrestData::CommandFor(const PgbackrestBackup& backup) const {
  std::vector<std::string> command = options_.command;
  command.push_back("--stanza=" + options_.stanza);
  if (backup.repo != 1) command.push_back("--repo=" + std::to_string(backup.repo));
  return command;
}

Finding PgbackrestData::Invisible() const {
  if (!catalogue_.ok() && !absl::IsNotFound(catalogue_.status())) return UnreadableFinding(catalogue_.status());
  const std::string remedy =
      catalogue_.ok() ? "Its repository is encrypted or elsewhere, and needs `command` instead of `info_file`"
                      : "Set `pgbackrest.repository` to the folder that has backup/" + options_.stanza;
  return {FileState::kNotCheckable, 0, {}, "known only from the output of `pgbackrest info`. " + remedy};
}

const PgbackrestData::Listed& PgbackrestData::List(const PgbackrestBackup& backup, const std::string& label,
                                                   const Deadline& deadline) {
  const auto [entry, is_new] = listed_.try_emplace(FolderKey(backup, label));
  Listed& listed = entry->second;
  if (!is_new) return listed;
  const std::string folder = "backup/" + options_.stanza + "/" + label;
  auto add = [&](const BackupFile& file) {
    const std::string name = file.name.substr(folder.size() + 1);
    AddToSurvey(file, listed.survey);
    listed.sizes.Add(name, file.bytes);
    if (name.starts_with("backup.manifest")) listed.manifests.emplace(name, file);
  };
  if (IsDirect(backup)) {
    listed.survey.status = repository_->Walk(folder + "/", Source::Reach::kTree, add, deadline);
  } else {
    RepositoryListing listing([&](const std::string& name, std::int64_t bytes, std::int64_t modified) {
      add({folder + "/" + name, bytes, static_cast<double>(modified), 0, std::to_string(modified)});
    });
    std::vector<std::string> command = CommandFor(backup);
    command.insert(command.end(), {"--output=json", "--recurse", "repo-ls", folder});
    listed.survey.status = StreamProgram(
        command, [&](std::string_view piece) { listing.Add(piece); }, deadline);
    if (listed.survey.status.ok() && !listing.is_whole())
      listed.survey.status = absl::DataLossError("the output of `pgbackrest repo-ls` is not a complete listing");
  }
  listed.sizes.Sort();
  surveyor_.Record(entry->first, listed.survey);
  return listed;
}

absl::Status PgbackrestData::Stream(const PgbackrestBackup& backup, const BackupFile& file, ManifestCheck& to,
                                    const Deadline& deadline) {
  if (file.bytes == 0) return absl::OkStatus();
  if (!IsDirect(backup)) {
    std::vector<std::string> command = CommandFor(backup);
    command.insert(command.end(), {"repo-get", file.name});
    return StreamProgram(
        command, [&](std::string_view piece) { to.Add(piece); }, deadline);
  }
  const ReadOptions options;
  const std::atomic<bool> stop = false;
  const absl::Status read = FileReader(*repository_, options, stop).Read(file, [&](std::string_view piece) {
    to.Add(piece);
    return !deadline.Over();
  });
  return deadline.Over() ? absl::DeadlineExceededError(file.name + ": could not be read in time") : read;
}

PgbackrestData::Result PgbackrestData::Compare(const PgbackrestBackup& backup, const Deadline& deadline) {
  Result result;
  std::map<std::string, const Listed*> folders;
  std::vector<std::string> labels = backup.references;
  labels.push_back(backup.label);
  for (const std::string& label : labels) {
    const Listed& listed = List(backup, label, deadline);
    if (!listed.survey.status.ok()) return {UnreadableFinding(listed.survey.status), false, {}};
    folders[label] = &listed;
    result.surveys[FolderKey(backup, label)] = listed.survey;
  }
  auto size_of = [&](const std::string& label, std::string_view name) {
    const auto folder = folders.find(label);
    return folder == folders.end() ? std::nullopt : folder->second->sizes.Of(name);
  };
  const Listed& own = *folders.at(backup.label);
  const char* lost = own.survey.files == 0 ? "its folder has been deleted or emptied" : "backup.manifest is missing";
  result.finding = {FileState::kIncomplete, 0, {}, lost};
  // As in a restore, backup.manifest.copy replaces a manifest that cannot be used.
  for (auto& [name, manifest] : own.manifests) {
    PgbackrestManifestCheck check(backup.label, size_of);
    const absl::Status read = Stream(backup, manifest, check, deadline);
    result.finding = read.ok() ? check.Finish() : UnreadableFinding(read);
    result.has_block_maps = check.has_block_maps();
    if (read.ok() && check.is_whole()) break;
  }
  return result;
}

bool PgbackrestData::IsCurrent(const Result& result) const {
  // An earlier backup that pgBackRest no longer lists has no survey of its own.
  auto is_unchanged = [&](auto& entry) {
    const Survey now = surveyor_.Of(entry.first);
    return now.is_pending || now == entry.second;
  };
  return !IsPending(result.finding.state) && result.finding.state != FileState::kUnreadable &&
         std::all_of(result.surveys.begin(), result.surveys.end(), is_unchanged);
}

// The newest backup and those that it needs are listed in every poll.
void PgbackrestData::SurveyAll(const std::vector<PgbackrestBackup*>& backups, const Deadline& deadline) {
  std::vector<PgbackrestBackup*> order = backups;
  const auto others = std::stable_partition(order.begin(), order.end(), [&](const PgbackrestBackup* backup) {
    const PgbackrestBackup& newest = *backups.front();
    const bool is_needed = std::count(newest.references.begin(), newest.references.end(), backup->label) > 0;
    return backup == &newest || (backup->repo == newest.repo && is_needed);
  });
  std::vector<std::string> keys;
  for (const PgbackrestBackup* backup : order) keys.push_back(FolderKey(*backup, backup->label));
  surveyor_.Poll(keys, static_cast<std::size_t>(others - order.begin()), [&](std::size_t i) {
    const Survey before = surveyor_.Of(keys[i]);
    const Survey after = List(*order[i], order[i]->label, deadline).survey;
    if (after == before) listed_.erase(keys[i]);
    return after;
  });
}

void PgbackrestData::Check(std::vector<PgbackrestBackup>& backups, const Deadline& deadline) {
  if (repository_) catalogue_ = repository_->ReadSmall("backup/" + options_.stanza + "/backup.info", deadline);
  std::vector<PgbackrestBackup*> visible;  // Newest first.
  for (auto backup = backups.rbegin(); backup != backups.rend(); ++backup) {
    if (IsDirect(*backup) || options_.info_file.empty())
      visible.push_back(&*backup);
    else
      backup->data = Invisible();
  }
  SurveyAll(visible, deadline);

  const Deadline enough = Deadline::In(Surveyor::kTimePerPoll);
  std::map<std::string, Result> results;
  for (PgbackrestBackup* backup : visible) {
    const std::string key = FolderKey(*backup, backup->label);
    Result& result = results[key] = std::move(results_[key]);
    if (!IsCurrent(result))
      result = enough.Over() || surveyor_.Of(key).is_pending ? Result() : Compare(*backup, deadline);
    backup->data = result.finding;
    if (const Survey survey = surveyor_.Of(key); survey.is_complete()) backup->stored_bytes = survey.bytes;
  }
  results_ = std::move(results);
  listed_.clear();

  for (PgbackrestBackup* backup : visible) {
    if (backup->data.state != FileState::kValid || !results_.at(FolderKey(*backup, backup->label)).has_block_maps)
      continue;
    for (const std::string& label : backup->references) {
      const auto earlier = results_.find(FolderKey(*backup, label));
      const FileState state = earlier == results_.end() ? FileState::kIncomplete : earlier->second.finding.state;
      if (state != FileState::kValid && !IsBroken(backup->data.state))
        backup->data = {.state = state, .note = label, .kind = FindingKind::kNeedsParent};
    }
  }
}
