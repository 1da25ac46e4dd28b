#include "exporters/backup-status/verdict/steps.h"

#include <algorithm>

#include "exporters/backup-status/listed_file.h"

namespace {

enum class Comparison { kSame, kNotCompared, kDifferent };
struct Copy {
  Comparison comparison;
  bool is_listed;  // False if it is a folder whose files are unknown.
  Item* original;  // If a name is reused, the copy may be that of an older file.
};
using CopiesByName = std::unordered_map<std::string_view, Copy>;

std::unordered_map<std::string_view, const BackupFile*> ByName(const Listing& listing) {
  std::unordered_map<std::string_view, const BackupFile*> files;
  for (auto& file : listing.files) files.emplace(file.name, &file);
  return files;
}

// Returns "-3" for the ETag of an upload in three parts, and "" for that of a single upload.
std::string_view PartsOf(std::string_view etag) { return etag.substr(std::min(etag.find('-'), etag.size())); }

Comparison CompareEtags(const BackupFile& copy, const Finding* original) {
  Comparison comparison = Comparison::kNotCompared;
  if (original == nullptr || copy.files > 1) return comparison;
  for (auto& [part_bytes, etag] : original->etags) {
    if (etag == copy.own_version()) return Comparison::kSame;
    if (PartsOf(etag) == PartsOf(copy.own_version())) comparison = Comparison::kDifferent;
  }
  return comparison;
}

// With some kinds of server-side encryption, ETags are not MD5 sums. So a mismatch counts only if other ETags of that
// kind match, and not if several of the newest differ, which means that the encryption has changed.
struct EtagEvidence {
  bool any_matched = false;
  std::vector<std::string_view> newest_mismatches;
};

CopiesByName CompareCopies(std::vector<Item>& items, const Listing& listing, bool has_etags) {
  const auto listed = ByName(listing);
  CopiesByName copies;
  EtagEvidence single_uploads;
  EtagEvidence multipart_uploads;
  for (auto item = items.rbegin(); item != items.rend(); ++item) {
    const auto found = listed.find(item->file->name);
    if (!item->IsPresumedGood() || found == listed.end()) continue;
    const auto& [name, copy] = *found;
    const bool has_sizes = copy->has_known_size() && item->file->has_known_size();
    const bool same_size = !has_sizes || copy->bytes == item->file->bytes;
    const auto newer = copies.find(name);
    if (newer != copies.end() && (!same_size || newer->second.original->file->bytes == copy->bytes)) continue;
    Comparison comparison = !has_sizes  ? Comparison::kNotCompared
                            : same_size ? Comparison::kSame
                                        : Comparison::kDifferent;
    if (comparison == Comparison::kSame && has_etags) {
      comparison = CompareEtags(*copy, item->finding);
      EtagEvidence& evidence = PartsOf(copy->own_version()).empty() ? single_uploads : multipart_uploads;
      if (comparison == Comparison::kSame) evidence.any_matched = true;
      if (comparison == Comparison::kDifferent && !evidence.any_matched) evidence.newest_mismatches.push_back(name);
    }
    copies.insert_or_assign(name, Copy{comparison, copy->has_known_size(), &*item});
  }
  for (const EtagEvidence* evidence : {&single_uploads, &multipart_uploads})
    if (!evidence->any_matched || evidence->newest_mismatches.size() > 1)
      for (std::string_view name : evidence->newest_mismatches) copies.at(name).comparison = Comparison::kNotCompared;
  return copies;
}

}  // namespace

CopyCounts MatchCopies(std::vector<Item>& items, std::size_t place, const PlaceOptions& options, const Listing& copies,
                       double now) {
  const CopiesByName compared = CompareCopies(items, copies, options.source.s3.has_value());
  for (auto& [name, copy] : compared)
    if (copy.comparison != Comparison::kDifferent && copy.is_listed) copy.original->places.set(place);

  // The newest backup always needs a copy, even if backups are made less often than the retention.
  double from = now - Seconds(options.retention);
  const auto newest =
      std::find_if(items.rbegin(), items.rend(), [](auto& item) { return item.listed && item.IsPresumedGood(); });
  if (newest != items.rend()) from = std::min(from, newest->file->start);

  CopyCounts counts;
  for (const Item& item : items) {
    if (!item.listed || !item.IsPresumedGood() || item.file->start < from) continue;
    const auto copy = compared.find(item.file->name);
    const bool late = now > item.file->modified + Seconds(options.max_lag);
    const bool may_be_omitted =
        copies.omitted > 0 && !copies.files.empty() && item.file->start <= copies.files.front().start;
    if (item.places[place] || (copy != compared.end() && !copy->second.is_listed)) {
      ++counts.present;
      counts.not_compared += copy->second.comparison == Comparison::kNotCompared;
    } else if (copy != compared.end() && late) {
      ++counts.different;
    } else if (!may_be_omitted) {
      ++counts.missing;
      counts.late += late;
    }
  }
  return counts;
}

std::map<std::string, CopyCounts> CompareRepositories(const PgbackrestInfo& info, Duration max_lag) {
  std::map<std::string, CopyCounts> repositories;
  if (info.is_readable.size() < 2 || info.backups.empty()) return repositories;
  const PgbackrestBackup& last_run = info.backups.back();
  for (const auto& [repo, is_readable] : info.is_readable) {
    if (!is_readable) continue;
    CopyCounts& counts = repositories["pgBackRest repo" + std::to_string(repo)];
    const PgbackrestBackup* newest = info.NewestIn(repo);
    if (newest == nullptr || last_run.stop - newest->stop > Seconds(max_lag))
      counts.missing = counts.late = 1;
    else if (newest->IsPresumedGood() && !newest->is_of_earlier_cluster)
      counts.present = 1;
    else if (newest != &last_run)  // That one is reported as a failed run.
      counts.different = 1;
  }
  return repositories;
}

std::vector<const BackupFile*> FilesWithoutEtag(const Listing& originals, const KnownFiles& known,
                                                const Listing& copies, std::int64_t part_bytes) {
  const auto listed = ByName(copies);
  std::vector<const BackupFile*> files;
  for (auto file = originals.files.rbegin(); file != originals.files.rend(); ++file) {
    const KnownFiles::Known* original = known.Find(*file);
    const auto found = listed.find(file->name);
    if (original == nullptr || found == listed.end()) continue;
    const Finding& finding = original->finding;
    const BackupFile& copy = *found->second;
    // An object in an archive storage class is not checkable either, but yields no bytes.
    const bool was_read =
        finding.state == FileState::kValid || (finding.state == FileState::kNotCheckable && finding.contents_bytes > 0);
    const bool is_single_file = file->files == 1 && !IsPartOfDirectoryDump(file->name);
    const bool has_etag = CompareEtags(copy, &finding) == Comparison::kSame ||
                          finding.etags.contains(PartsOf(copy.own_version()).empty() ? 0 : part_bytes);
    // A physical backup that cannot be verified yields no ETag, however often it is read.
    if (file->data && finding.state != FileState::kValid) continue;
    if (was_read && is_single_file && copy.bytes == file->bytes && !has_etag) files.push_back(&*file);
  }
  return files;
}
