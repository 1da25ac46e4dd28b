#pragma once
#include <string>

#include "common/system/descriptor.h"
#include "exporters/backup-status/eyes/source.h"

// Returns nothing if the folder cannot be opened.
std::optional<Listing::Space> SpaceOfFolder(const std::string& path);

// Backups as files in a folder. Symbolic links below it are not followed, except for those of a base backup.
// No descriptor outlives a call, even within a long read: it would keep the disk from being unmounted, and the space of
// a deleted backup from being freed.
class Folder : public Source {
 public:
  Folder(std::string path, FileNames names) : Source(std::move(names)), path_(std::move(path)) {}
  absl::Status ForEach(const Visit& visit, const Deadline& deadline) override;
  std::optional<Listing::Space> space() const override { return space_; }
  int links() const override { return links_; }
  int too_deep() const override { return names_.exceeds_max_depth() ? folders_ : 0; }
  std::string Hint() const override;
  std::vector<UnlistedFolder> unlisted() const override { return unlisted_; }
  absl::StatusOr<std::size_t> Read(const BackupFile& file, std::int64_t offset, char* to, std::size_t size,
                                   const Deadline& deadline) override;
  absl::Status TryToRead(const BackupFile& file, const Deadline& deadline) override;
  absl::StatusOr<std::string> ReadStart(const std::string& name, std::size_t bytes, const Deadline& deadline) override;
  absl::Status Walk(const std::string& folder, Reach reach, const VisitFile& visit, const Deadline& deadline) override;

 private:
  absl::Status ListBelow(Descriptor folder, const std::string& below, int depth, const Deadline& deadline,
                         const Visit& visit);
  // `top` is the length of the name of the folder in which Walk() began.
  absl::Status WalkBelow(const std::string& folder, std::size_t top, Reach reach, const VisitFile& visit,
                         const Deadline& deadline);

  const std::string path_;
  std::optional<Listing::Space> space_;
  std::vector<UnlistedFolder> unlisted_;
  int links_ = 0;
  int others_ = 0;
  int folders_ = 0;                // Folders without a backup that were not searched.
  bool has_named_folder_ = false;  // One of those has the name of a backup.
};
