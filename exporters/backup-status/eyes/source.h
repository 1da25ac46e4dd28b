#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/deadline.h"
#include "exporters/backup-status/config.h"
#include "exporters/backup-status/eyes/surveyor.h"
#include "exporters/backup-status/listed_file.h"
#include "exporters/backup-status/listing.h"

// The common interface of the places that hold backups: folders and S3 buckets.

// Errors name the place and the cause. Their codes select the SourceState().
class Source {
 public:
  virtual ~Source() = default;
  // A physical backup appears as one file with the size of all its data.
  absl::StatusOr<Listing> List(const Deadline& deadline);
  // Calls visit(file) for each file with a matching name, and visit(nullptr) for every other file.
  using Visit = std::function<void(BackupFile*)>;
  virtual absl::Status ForEach(const Visit& visit, const Deadline& deadline) = 0;
  virtual std::optional<Listing::Space> space() const { return std::nullopt; }
  // These three describe the last ForEach().
  virtual int links() const { return 0; }
  virtual int too_deep() const { return 0; }
  // A subfolder that cannot be listed does not fail ForEach(), so that it does not hide the others.
  struct UnlistedFolder {
    std::string name;
    double modified;
    absl::Status status;
  };
  virtual std::vector<UnlistedFolder> unlisted() const { return {}; }
  // If the last ForEach() found no backup, returns what may be wrong with the configuration, or "".
  virtual std::string Hint() const { return ""; }
  // Reads `size` bytes from `offset`, or fewer at the end of the file. Returns Aborted if the file has changed since it
  // was listed.
  virtual absl::StatusOr<std::size_t> Read(const BackupFile& file, std::int64_t offset, char* to, std::size_t size,
                                           const Deadline& deadline) = 0;
  // Checks whether the exporter may read `file`. Returns OK if that is unknown.
  virtual absl::Status TryToRead(const BackupFile& file, const Deadline& deadline) = 0;
  // Returns the first `bytes` of a file, at most 4 MiB and one byte, or NotFound.
  virtual absl::StatusOr<std::string> ReadStart(const std::string& name, std::size_t bytes,
                                                const Deadline& deadline) = 0;
  // Returns the contents of a file of at most 4 MiB, or NotFound.
  absl::StatusOr<std::string> ReadSmall(const std::string& name, const Deadline& deadline);

  enum class Reach {
    kFolder,
    kTree,
    kCluster,  // The tree, and the tablespaces and WAL that a data directory links to.
  };
  // Calls visit(file) for each file in `folder`, whatever its name. A folder that does not exist is empty.
  using VisitFile = std::function<void(const BackupFile&)>;
  virtual absl::Status Walk(const std::string& folder, Reach reach, const VisitFile& visit,
                            const Deadline& deadline) = 0;
  // Lists the data of a physical backup, and passes each of its files to `visit`.
  Survey SurveyData(const Layout& layout, const VisitFile& visit, const Deadline& deadline);

 protected:
  explicit Source(FileNames names) : names_(std::move(names)) {}
  const FileNames names_;

 private:
  void AddUnlisted(Listing& listing) const;
  void AddSurveys(Listing& listing, const Deadline& deadline);

  Surveyor surveyor_;
};

// Whether the same request may succeed a moment later. A response that was cut off is DataLoss.
bool IsBusyOrDisconnected(const absl::Status& error);

std::unique_ptr<Source> OpenSource(const SourceOptions& where, const FileNames& names);
