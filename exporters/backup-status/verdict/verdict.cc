#include "exporters/backup-status/verdict/verdict.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "common/system/state_files.h"
#include "common/text/strings.h"
#include "exporters/backup-status/verdict/steps.h"

namespace {

std::optional<RunReport> FailureIn(const Sources& sources) {
  if (!sources.finished_report) return sources.saved_failure;
  return sources.finished_report->failed() ? sources.finished_report : std::nullopt;
}

JsonValue EncodeFailure(const std::optional<RunReport>& run) {
  if (!run) return JsonObject{};
  return JsonObject{{"started", run->started},
                    {"finished", run->finished},
                    {"exit_code", run->exit_code},
                    {"signal", run->signal},
                    {"is_replaced", run->is_replaced}};
}

std::optional<RunReport> DecodeFailure(JsonView saved) {
  const std::optional<double> started = saved["started"].Number();
  if (!started) return std::nullopt;
  const double finished = saved["finished"].Number().value_or(0);
  return RunReport{.started = *started,
                   .finished = finished,
                   .exit_code = static_cast<int>(saved["exit_code"].Integer().value_or(0)),
                   .signal = static_cast<int>(saved["signal"].Integer().value_or(0)),
                   .died = finished == 0,
                   .is_replaced = saved["is_replaced"].Bool().value_or(false)};
}

// Releases up to 0.7.0 saved the usual size under a name with the time zone. It holds the sizes that were accepted.
void AdoptSizesSavedWithZones(const KnownFiles& known, const FileNames& names, UsualSizes& sizes) {
  for (auto file = known.all().rbegin(); file != known.all().rend(); ++file) {
    const std::string& group = file->second.keys.size_group;
    if (sizes.contains(group)) continue;
    const auto saved = sizes.find(KeysOf(names, file->second.file.name, FileNames::kKeepZones).size_group);
    if (saved == sizes.end()) continue;
    // The comparison would begin anew with the earlier files of another zone.
    sizes.emplace(group, saved->second).first->second.from = 0;
  }
}

}  // namespace

Backup::Backup(BackupOptions options) { Configure(std::move(options)); }

void Backup::Configure(BackupOptions options) {
  held_wal_.reset();
  sources_.Configure(options_, options);
  files_.Configure(options.files);
  acceptance_.Configure(options.files.sizes_accepted_until);
  // The sizes of pgBackRest's backups are judged when they are listed.
  const bool judges_anew = options.files.sizes_accepted_until != options_.files.sizes_accepted_until ||
                           options.files.min_ratio != options_.files.min_ratio ||
                           options.files.transient != options_.files.transient;
  if (judges_anew && sources_.pgbackrest.Last()) ++looks_revision_;
  options_ = std::move(options);
  // If everything hangs, no further observation will arrive to start the wait for the new sources.
  if (watched_since_) sources_.Expect(options_, last_step_);
  read_queue_.clear();
  ++targets_revision_;
}

void Backup::Step(const BackupEvidence& evidence, const Now& now) {
  if (!watched_since_) {
    watched_since_ = now.unix_seconds;
    ++saved_revision_;
  }
  saved_revision_ += std::exchange(is_state_outdated_, false);
  last_step_ = now;
  acceptance_.Observe(now.unix_seconds);
  const double retired_until = RetiredUntil(now);
  saved_revision_ += std::exchange(retired_until_, retired_until) != retired_until;
  sources_.Expect(options_, now);
  const Now end{evidence.end, now.Unix(evidence.end)};
  if (auto* place = std::get_if<PlaceLook>(&evidence.seen)) {
    read_queue_.clear();
    files_.ForgetOldAttempts(now);
    sources_.Observe(*place, options_, end);
    const bool is_primary = !options_.places.empty() && place->place == options_.places[0].name;
    const bool has_list = place->listing || absl::IsNotFound(place->status);
    if (is_primary && has_list && !options_.pgbackrest) ReleaseHeldWal(evidence.begin);
    if (is_primary && place->listing) RememberUsualSizes(now);
  } else if (auto* contents = std::get_if<ContentsLook>(&evidence.seen)) {
    ObserveContents(*contents, end);
  } else if (auto* run = std::get_if<RunReport>(&evidence.seen)) {
    ObserveRun(*run, end);
  } else if (auto* report = std::get_if<ReportLook>(&evidence.seen)) {
    sources_.Observe(*report, options_, end);
    WatchDeadlines(now);
  } else if (auto* pgbackrest = std::get_if<PgbackrestLook>(&evidence.seen)) {
    // A poll that hung may return after a reload has removed its source.
    if (options_.pgbackrest) ObservePgbackrest(*pgbackrest, evidence.begin, end);
  } else if (auto* wal = std::get_if<WalLook>(&evidence.seen)) {
    if (options_.wal) ObserveWal(*wal, end);
  }
  if (!std::holds_alternative<ReportLook>(evidence.seen)) next_deadline_.reset();
  saved_revision_ += sources_.wal_faults.TakeChange();
  RequestSaveIfDue(now);
}

void Backup::ObservePgbackrest(PgbackrestLook look, Instant begin, const Now& end) {
  if (look.info) {
    auto info = std::make_shared<PgbackrestInfo>(*look.info);
    MarkSmallBackups(*info, end);
    look.info = std::move(info);
  }
  const std::optional<double> before = sources_.pgbackrest_success_at;
  sources_.Observe(look, end);
  saved_revision_ += sources_.pgbackrest_success_at != before;
  if (look.info && look.info == sources_.pgbackrest.Last()) ReleaseHeldWal(begin);
}

void Backup::MarkSmallBackups(PgbackrestInfo& info, const Now& now) {
  const std::string& stanza = options_.pgbackrest->stanza;
  const UsualSize remembered = cluster_sizes_[stanza];
  const bool is_transient = IsTransient(options_.files.transient, stanza);
  SizeComparison comparison(options_.files.min_ratio, remembered);
  for (PgbackrestBackup& backup : info.backups) {
    if (!backup.IsPresumedGood() || backup.database_bytes <= 0) continue;
    backup.shrink = comparison.Add({.name = backup.label,
                                    .start = backup.start,
                                    .size = {backup.database_bytes},
                                    .is_accepted = is_transient || acceptance_.Covers(backup.start, now.unix_seconds)});
    if (backup.shrink && backup.shrink->is_collapse) backup.data = {FileState::kTooSmall};
  }
  saved_revision_ += comparison.result() != remembered;
  cluster_sizes_ = {{stanza, comparison.result()}};
}

double Backup::RetiredUntil(const Now& now) const {
  const double until = std::min(options_.files.sizes_accepted_until, now.unix_seconds);
  return acceptance_.Covers(until, now.unix_seconds) ? std::max(until, retired_until_) : retired_until_;
}

Inventory Backup::CurrentInventory(const Now& now) const {
  return TakeInventory(options_, sources_.primary(), files_, file_sizes_, acceptance_, sources_.Run(now), now);
}

void Backup::RememberUsualSizes(const Now& now) {
  if (sources_.primary() == nullptr) return;
  Inventory inventory = CurrentInventory(now);
  saved_revision_ += inventory.usual_sizes != file_sizes_;
  file_sizes_ = std::move(inventory.usual_sizes);
}

// An expire deletes backups together with their WAL. Beside an older list of the backups, that looks like a loss.
void Backup::ObserveWal(const WalLook& look, const Now& end) {
  if (look.archive) {
    // The newest group changes with each segment, which is not worth a save.
    const std::set<std::uint64_t>& groups = look.archive->checked_groups;
    const auto is_new = [&](std::uint64_t digest) { return !checked_wal_groups_.contains(digest); };
    saved_revision_ += groups.size() > checked_wal_groups_.size() || std::ranges::count_if(groups, is_new) > 2;
    checked_wal_groups_ = groups;
  }
  const bool has_backup_list = options_.pgbackrest ? sources_.pgbackrest.Current(end) != nullptr
                                                   : !sources_.places.empty() && sources_.places[0].Current(end);
  const auto before = sources_.wal.Last();
  const WalLoss loss = has_backup_list && before && look.archive ? LossBetween(*before, *look.archive) : WalLoss::kNone;
  if (loss != WalLoss::kNone && !held_wal_) ++looks_revision_;
  if (loss == WalLoss::kOldest) {
    if (!held_wal_) held_wal_.emplace(look, end);
    sources_.Observe(WalLook{look.status, nullptr, look.server_status}, end);
  } else {
    held_wal_.reset();
    sources_.Observe(look, end);
  }
}

void Backup::ReleaseHeldWal(Instant backups_listed_from) {
  if (!held_wal_ || backups_listed_from < held_wal_->second.at) return;
  sources_.Observe(held_wal_->first, held_wal_->second);
  held_wal_.reset();
}

// A backup or a segment may have arrived in time, but after the last listing. The polls of the report serve as a clock.
void Backup::WatchDeadlines(const Now& now) {
  if (next_deadline_ && now.unix_seconds <= *next_deadline_) return;
  const BackupSnapshot snapshot = Snapshot(now);
  sources_.wal_faults.SetGap(snapshot.wal_gap);
  // After a restart, the saved time stands until the backups have been listed.
  if (sources_.primary() != nullptr || sources_.pgbackrest.Last())
    saved_revision_ += std::exchange(unchecked_since_, snapshot.unchecked_since) != snapshot.unchecked_since;
  std::vector<double> deadlines;
  if (snapshot.punctuality) deadlines.push_back(snapshot.punctuality->deadline);
  if (snapshot.wal) deadlines.push_back(snapshot.wal->newest + Seconds(options_.wal->max_age));
  next_deadline_ = std::numeric_limits<double>::infinity();
  for (const double deadline : deadlines) {
    if (deadline >= now.unix_seconds)
      next_deadline_ = std::min(*next_deadline_, deadline);
    else if (deadlines_checked_at_ && deadline >= *deadlines_checked_at_)
      ++looks_revision_;
  }
  deadlines_checked_at_ = now.unix_seconds;
}

void Backup::ObserveContents(const ContentsLook& look, const Now& end) {
  unsaved_files_ += files_.Observe(look.file, look.finding, end);
  const bool was_next = !read_queue_.empty() && *read_queue_.back() == look.file;
  if (was_next)
    read_queue_.pop_back();
  else
    read_queue_.clear();
  if (was_next && read_queue_.empty()) RememberUsualSizes(end);
}

void Backup::ObserveRun(const RunReport& run, const Now& end) {
  // Without files or pgBackRest the report is the only evidence, and is remembered as a file without a name.
  auto remember = [&](double started, double finished) {
    if (options_.HasOnlyReports())
      saved_revision_ += files_.known().Add({"", 1, finished, started, ""}, {FileState::kValid, 1});
  };
  const KnownFiles::Files& known = files_.known().all();
  if (!run.running() && !run.failed())
    remember(run.started, run.finished);
  else if (run.last_success > (known.empty() ? 0 : known.rbegin()->second.file.modified + 1))
    remember(run.last_success, run.last_success);
  const auto previous = sources_.report.Last();
  // A short run may have begun and ended between two polls.
  if (previous && !run.running() && (previous->running() || previous->started != run.started)) ++looks_revision_;
  const std::optional<RunReport> failure = FailureIn(sources_);
  sources_.Observe(run, end);
  saved_revision_ += FailureIn(sources_) != failure;
  read_queue_.clear();
}

// Saving after every file would take quadratic time. While more files wait to be read, a save is therefore put off
// until a fifth of the list is new, or for 30 seconds.
void Backup::RequestSaveIfDue(const Now& now) {
  const bool has_grown = unsaved_files_ * 5 >= files_.known().all().size();
  const bool saved_recently = saved_at_ && now.at - *saved_at_ < std::chrono::seconds(30);
  if (unsaved_files_ == 0 || (saved_recently && !has_grown && !read_queue_.empty())) return;
  unsaved_files_ = 0;
  saved_at_ = now.at;
  ++saved_revision_;
}

void Backup::RemoveNeedlessDownloads(std::vector<const BackupFile*>& files, const Now& now) const {
  auto is_download = [&](const BackupFile* file) { return NeedsDownload(*file, options_); };
  if (std::none_of(files.begin(), files.end(), is_download)) return;
  std::vector<PlaceSnapshot> places;
  const Inventory inventory = JudgeFiles(now, places);
  const auto wanted =
      FilesWorthDownloading(inventory.items, NewestRun(inventory.items, options_, true, now.unix_seconds));
  std::erase_if(files, [&](const BackupFile* file) { return is_download(file) && !wanted.contains(file); });
}

std::vector<const BackupFile*> Backup::FilesToRead(const Now& now) const {
  const Listing* listing = sources_.primary();
  if (listing == nullptr) return {};
  std::vector<const BackupFile*> due;
  std::vector<const BackupFile*> again;
  for (auto file = listing->files.rbegin(); file != listing->files.rend(); ++file) {
    const KnownFiles::Known* known = files_.known().Find(*file);
    if (known == nullptr && files_.IsDue(*file, sources_.Run(now), now)) due.push_back(&*file);
    if (known != nullptr && known->outdated) again.push_back(&*file);
  }
  auto has_failed = [&](const BackupFile* file) { return files_.FailedAttempt(*file) != nullptr; };
  std::erase_if(again, has_failed);
  RemoveNeedlessDownloads(due, now);
  RemoveNeedlessDownloads(again, now);
  for (std::size_t i = 1; i < options_.places.size() && due.empty() && again.empty(); ++i) {
    const auto& s3 = options_.places[i].source.s3;
    const auto copies = sources_.places[i].Last();
    if (!s3 || !copies || options_.files.contents == Contents::kUnread) continue;
    again = FilesWithoutEtag(*listing, files_.known(), *copies, s3->part_bytes);
    std::erase_if(again, has_failed);
    RemoveNeedlessDownloads(again, now);
  }
  return due.empty() ? again : due;
}

std::optional<BackupFile> Backup::NextToPreview(const Now& now) {
  if (sources_.primary() == nullptr || options_.files.contents == Contents::kUnread) return std::nullopt;
  auto may_preview = [&](const BackupFile& file) {
    return files_.MayPreview(file, sources_.Run(now), now) && !NeedsDownload(file, options_);
  };
  if (std::ranges::none_of(sources_.primary()->files, may_preview)) return std::nullopt;
  for (const BackupFile* file : FilesWorthPreviewing(CurrentInventory(now).items)) {
    if (!may_preview(*file)) continue;
    files_.BeginPreview(*file, now);
    return *file;
  }
  return std::nullopt;
}

std::optional<BackupFile> Backup::NextToRead(const Now& now) {
  if (read_queue_.empty()) {
    read_queue_ = FilesToRead(now);
    std::reverse(read_queue_.begin(), read_queue_.end());
  }
  return read_queue_.empty() ? NextToPreview(now) : std::optional(*read_queue_.back());
}

Inventory Backup::JudgeFiles(const Now& now, std::vector<PlaceSnapshot>& places) const {
  for (auto& place : sources_.places) places.push_back({place.Health(now), place.read_at(), place.Current(now)});
  const bool primary_is_current = !places.empty() && places[0].listing;
  Inventory inventory = CurrentInventory(now);
  std::vector<Item>& items = inventory.items;
  for (Item& item : items) item.places[0] = item.listed && primary_is_current;
  for (std::size_t i = 1; i < places.size(); ++i) {
    if (!places[i].listing) continue;
    const CopyCounts counts = MatchCopies(items, i, options_.places[i], *places[i].listing, now.unix_seconds);
    if (primary_is_current) places[i].copies = counts;
  }
  MarkLastingData(items, options_, RetiredUntil(now));
  MarkUnusableBackups(items, options_, sources_, now);
  DateStandbyBackups(items, options_, sources_.wal.Last().get());
  return inventory;
}

BackupSnapshot Backup::Snapshot(const Now& now) const {
  BackupSnapshot snapshot;
  snapshot.options = options_;
  snapshot.is_acceptance_ahead = acceptance_.IsAhead(now.unix_seconds);
  snapshot.report_health = sources_.report.Health(now);
  snapshot.pgbackrest_health = sources_.pgbackrest.Health(now);
  snapshot.pgbackrest = sources_.pgbackrest.Current(now);
  if (snapshot.pgbackrest && IsInfoFileSuperseded(options_, sources_)) {
    snapshot.pgbackrest = nullptr;
    snapshot.pgbackrest_health = {absl::DeadlineExceededError(
        options_.pgbackrest->info_file + ": lists only backups that have expired. Write it after each backup")};
  }
  if (snapshot.pgbackrest)
    snapshot.repositories = CompareRepositories(*snapshot.pgbackrest, options_.pgbackrest->max_lag);
  snapshot.wal_health = sources_.wal.Health(now);
  if (sources_.wal.Current(now)) snapshot.wal_server_health = SourceHealth{sources_.wal_server};
  const Inventory inventory = JudgeFiles(now, snapshot.places);
  const std::vector<Item>& items = inventory.items;

  const bool primary_is_current = !snapshot.places.empty() && snapshot.places[0].listing;
  if (primary_is_current) snapshot.unsaved_files = files_.known().CountUnsaved(*snapshot.places[0].listing);
  // An expired listing shows nothing about later runs, so no database becomes overdue in it.
  const double seen_until =
      primary_is_current || !sources_.primary() ? now.unix_seconds : *snapshot.places[0].listed_at;
  const NewestRun run(items, options_, sources_.primary() != nullptr, seen_until);
  EvaluateRuns(items, run, sources_, watched_since_, now, snapshot);
  std::erase_if(snapshot.missing, [&](const MissingDatabase& database) { return database.since <= RetiredUntil(now); });
  EvaluateRecovery(items, run, sources_, watched_since_, now, snapshot);
  if (snapshot.newest_state && IsPending(*snapshot.newest_state))
    snapshot.unchecked_since = unchecked_since_.value_or(now.unix_seconds);
  return snapshot;
}

BackupHistory Backup::History() const {
  BackupHistory history{options_.name, watched_since_, {}, sources_.finished_report};
  history.listed_at = sources_.places.empty() ? sources_.pgbackrest.read_at() : sources_.places[0].read_at();
  const Inventory inventory = TakeInventory(options_, nullptr, files_, file_sizes_, acceptance_, nullptr, last_step_);
  const auto is_kept = [&](double start, double end) {
    history.since = std::min(history.since.value_or(start), start);
    return end >= last_step_.unix_seconds - BackupHistory::kDaySeconds ||
           history.files.size() < BackupHistory::kMinFiles;
  };
  for (auto item = inventory.items.rbegin(); item != inventory.items.rend(); ++item)
    if (is_kept(item->file->start, item->file->modified)) history.files.push_back(item->Record());
  const auto info = options_.places.empty() ? sources_.pgbackrest.Last() : nullptr;
  if (!info) return history;
  for (auto backup = info->backups.rbegin(); backup != info->backups.rend(); ++backup) {
    if (IsPending(backup->data.state) || !is_kept(backup->start, backup->stop)) continue;
    history.files.push_back(RecordOf(*backup));
    if (backup->damaged) history.files.back().state = FileState::kCorrupt;
  }
  return history;
}

std::string Backup::Save(const Now&) const {
  JsonArray wal_groups;
  for (const std::uint64_t digest : checked_wal_groups_) wal_groups.emplace_back(std::to_string(digest));
  const JsonObject json = {{"version", 1},
                           {"reader", KnownFiles::kReaderVersion},
                           {"watched_since", watched_since_},
                           {"pgbackrest_success_at", sources_.pgbackrest_success_at},
                           {"failed_run", EncodeFailure(FailureIn(sources_))},
                           {"failing_since", sources_.failing_since},
                           {"acceptance", acceptance_.Save()},
                           {"retired_until", retired_until_},
                           {"unchecked_since", unchecked_since_},
                           {"file_sizes", EncodeUsualSizes(file_sizes_)},
                           {"cluster_sizes", EncodeUsualSizes(cluster_sizes_)},
                           {"wal_faults", sources_.wal_faults.Save()},
                           {"checked_wal_groups", wal_groups},
                           {"files", files_.known().Save()}};
  return JsonValue(json).text() + "\n";
}

absl::Status Backup::Restore(const std::string& saved, const Now& now) {
  auto json = ParseState(saved);
  if (!json.ok()) return json.status();
  files_.known().Restore(json->view()["files"], json->view()["reader"].Integer().value_or(1));
  if (options_.pgbackrest) sources_.pgbackrest_success_at = json->view()["pgbackrest_success_at"].Number();
  unchecked_since_ = json->view()["unchecked_since"].Number();
  sources_.failing_since = json->view()["failing_since"].Number();
  acceptance_.Restore(json->view()["acceptance"]);
  retired_until_ = std::min(json->view()["retired_until"].Number().value_or(0), now.unix_seconds);
  file_sizes_ = DecodeUsualSizes(json->view()["file_sizes"]);
  AdoptSizesSavedWithZones(files_.known(), options_.files.names, file_sizes_);
  cluster_sizes_ = DecodeUsualSizes(json->view()["cluster_sizes"]);
  sources_.saved_failure = DecodeFailure(json->view()["failed_run"]);
  sources_.finished_report = sources_.saved_failure;
  if (options_.wal) sources_.wal_faults.Restore(json->view()["wal_faults"]);
  if (options_.wal && options_.wal->server.empty()) sources_.wal_faults.ForgetServer();
  for (const JsonView group : json->view()["checked_wal_groups"].Items())
    if (const auto digest = ParseExact<std::uint64_t>(group.String().value_or(""))) checked_wal_groups_.insert(*digest);
  const auto since = json->view()["watched_since"].Number();
  if (since && *since > 0 && *since <= now.unix_seconds) watched_since_ = since;
  last_step_ = now;
  is_state_outdated_ = Save(now) != saved;
  return absl::OkStatus();
}
