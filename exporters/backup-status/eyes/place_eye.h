#pragma once
#include <memory>
#include <string>

#include "common/scrape/scrape.h"
#include "exporters/backup-status/evidence.h"
#include "exporters/backup-status/eyes/source.h"

// Lists one place of a backup at its interval.
class PlaceEye : public Collector {
 public:
  PlaceEye(std::shared_ptr<EyeBoard<BackupEvidence>> board, std::string place, const SourceOptions& where,
           const FileNames& names, Duration interval, std::string access_advice, bool may_poll_sooner = false);
  Next Look(const Deadline& deadline) override;

 private:
  absl::Status WithAdvice(const absl::Status& status) const;
  absl::Status TryNewest(const Listing& listing, const Deadline& deadline);
  const std::shared_ptr<EyeBoard<BackupEvidence>> board_;
  const std::string place_;
  const std::unique_ptr<Source> source_;
  const bool is_folder_;
  const Duration interval_;
  const bool may_poll_sooner_;
  const std::string access_advice_;  // Empty if the files of this place are not read.
  std::string readable_;             // The version of the newest file that could be opened.
  bool limit_logged_ = false;
  bool depth_logged_ = false;
};
