#pragma once
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "common/scrape/scrape.h"
#include "exporters/backup-status/config.h"
#include "exporters/backup-status/evidence.h"
#include "exporters/backup-status/eyes/manifests.h"
#include "exporters/backup-status/eyes/source.h"
#include "exporters/backup-status/eyes/surveyor.h"
#include "exporters/backup-status/pgbackrest.h"

// Compares the files of pgBackRest's backups with their manifests. `pgbackrest info` only repeats what was recorded,
// and reports "ok" even if every backup has been deleted.
//
// The repository is read directly if the configuration reveals where it is. Otherwise the commands repo-ls and repo-get
// are used, which reach every kind of repository, and decrypt. A manifest is read again only if a file has changed in
// one of the folders that it refers to.
class PgbackrestData {
 public:
  explicit PgbackrestData(PgbackrestOptions options);
  // Fills in `data` and `stored_bytes` of each backup. Those for which there was no time remain unchecked.
  void Check(std::vector<PgbackrestBackup>& backups, const Deadline& deadline);

 private:
  struct Listed {
    Survey survey;
    FileSizes sizes;
    std::map<std::string, BackupFile> manifests;
  };
  struct Result {
    Finding finding;
    bool has_block_maps = false;
    std::map<std::string, Survey> surveys;  // What it rests on, by key.
  };
  // `backup` selects the repository, and `label` the folder in it.
  const Listed& List(const PgbackrestBackup& backup, const std::string& label, const Deadline& deadline);
  absl::Status Stream(const PgbackrestBackup& backup, const BackupFile& file, ManifestCheck& to,
                      const Deadline& deadline);
  Result Compare(const PgbackrestBackup& backup, const Deadline& deadline);
  void SurveyAll(const std::vector<PgbackrestBackup*>& backups, const Deadline& deadline);
  bool IsCurrent(const Result& result) const;
  bool IsDirect(const PgbackrestBackup& backup) const;
  std::vector<std::string> CommandFor(const PgbackrestBackup& backup) const;
  Finding Invisible() const;

  const PgbackrestOptions options_;
  const std::unique_ptr<Source> repository_;  // Null if it is unknown where that is.
  absl::StatusOr<std::string> catalogue_;     // Its file backup.info, as of this poll.
  Surveyor surveyor_;
  std::map<std::string, Result> results_;  // By key.
  std::map<std::string, Listed> listed_;   // By key, during one poll.
};

// Runs `pgbackrest info` for one stanza, or reads its output from a file that a privileged job writes. It then
// checks the files of the backups.
class PgbackrestEye : public Collector {
 public:
  PgbackrestEye(std::shared_ptr<EyeBoard<BackupEvidence>> board, PgbackrestOptions options)
      : board_(std::move(board)), options_(std::move(options)), data_(options_) {}
  Next Look(const Deadline& deadline) override;

 private:
  // Without `repo`, it covers all repositories.
  absl::StatusOr<PgbackrestInfo> Query(std::optional<int> repo, const Deadline& deadline) const;
  absl::StatusOr<PgbackrestInfo> QueryEachRepository(const Deadline& deadline);
  absl::StatusOr<PgbackrestInfo> ReadInfo(const Deadline& deadline);
  absl::StatusOr<PgbackrestInfo> ReadAndCheck(const Deadline& deadline);

  const std::shared_ptr<EyeBoard<BackupEvidence>> board_;
  const PgbackrestOptions options_;
  PgbackrestData data_;
  std::set<int> repositories_;  // Their numbers, as of the last response for all of them.
  bool queries_each_ = false;   // One of several repositories did not respond in the last poll.
};
