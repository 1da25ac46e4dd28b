#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/config/config.h"
#include "common/deadline.h"
#include "common/endpoint/tls_options.h"
#include "common/secret.h"
#include "exporters/backup-status/file_names.h"
#include "exporters/backup-status/schedule.h"

// The configuration: which backups should exist, when they are made, and where they are kept.

inline constexpr std::size_t kMaxPlaces = 8;
inline constexpr Duration kDefaultSettle = std::chrono::minutes(5);

enum class Contents {
  kAuto,      // A file that begins as a PostgreSQL dump must also end as one.
  kPgDump,    // Every file must be, or contain, a complete PostgreSQL dump.
  kUnread,    // The files are not read, and only their size counts.
  kMetadata,  // Like kAuto, but the archives of Barman's backups are only listed.
  kNamed,     // Like kAuto, but `names` says that the file is a backup, so a short text is an error.
};

// Which files of a place are backups, and what makes one valid.
struct FilesOptions {
  FileNames names;
  std::vector<FileNames> retired;  // Names that runs no longer have to write.
  Contents contents = Contents::kAuto;
  double min_bytes = 0;
  double min_ratio = 0;              // Relative to the usual size. See verdict/sizes.h.
  bool compares_only_dumps = false;  // `min_ratio` does not apply to a file that is not known to be a backup.
  double sizes_accepted_until =
      0;  // In Unix seconds. It covers the backups that began, and the databases that were missing, by then.
  std::vector<std::string> transient;  // Patterns of databases that may be emptied or dropped at any time.
  Duration max_data_age{};             // How much older than its file the data may be. With zero, the schedule decides.
  Duration settle{};                   // A file that has not changed for this long is complete.

  bool IsRetired(const std::string& name) const;
};

struct S3Options {
  std::string url;  // Of the server: "https://minio.example.org:9000".
  std::string bucket;
  std::string prefix;  // It is removed from the names of the objects.
  std::string region;
  bool virtual_host = false;  // The bucket is part of the host name instead of the path.
  Secret access_key;          // Requests are anonymous without it.
  Secret secret_key;
  Secret session_token;
  std::vector<std::string> credential_process{};  // A command that prints temporary keys, instead of those above.
  TlsOptions tls;
  Duration timeout{};           // For one request.
  std::int64_t part_bytes = 0;  // The part size of multipart uploads.
  bool operator==(const S3Options&) const = default;
};

// Exactly one of the two is set.
struct SourceOptions {
  std::string directory{};
  std::optional<S3Options> s3{};
  bool operator==(const SourceOptions&) const = default;
};

struct PlaceOptions {
  std::string name;  // The label `place`.
  std::string target_site;
  SourceOptions source;
  Duration interval{};           // Between two polls.
  Duration max_lag{};            // How soon after a backup its copy must be here.
  Duration retention{};          // Older backups need no copy here.
  std::string machine{};         // That holds a folder. Empty if it is unknown.
  bool may_poll_sooner = false;  // It is the primary folder, and `interval` is the default.
};

struct WalOptions {
  SourceOptions source;
  std::uint64_t segment_bytes = 0;
  Duration interval{};
  Duration grace{};    // How long after its successor, or after the server has completed it, a segment may arrive.
  Duration max_age{};  // Of the newest segment.
  bool has_max_age = false;  // It was configured, and so holds even while a completed segment is overdue.
  std::string server{};      // The connection string of the server that writes the WAL. Empty if it is not queried.
  bool operator==(const WalOptions&) const = default;
};

struct PgbackrestOptions {
  std::string stanza;
  std::vector<std::string> command;
  std::string info_file;  // If set, the output of the command is read from this file.
  Duration interval{};
  Duration timeout{};
  std::optional<SourceOptions> repository{};  // As configured, or as the WAL archive reveals it.
  Duration max_lag{};  // How far the newest backup of one repository may be behind that of another.
  bool operator==(const PgbackrestOptions&) const = default;
};

struct BackupOptions {
  std::string name;  // The label `backup`.
  Schedule schedule;
  Duration retention{};
  bool has_retention = false;  // `retention` was configured, so the backups must reach back that far.
  FilesOptions files;
  std::vector<PlaceOptions> places;  // The backups are made in the first, the primary place. The others hold copies.
  std::optional<WalOptions> wal;
  std::optional<PgbackrestOptions> pgbackrest;
  std::string access_advice{};  // How to let the exporter read the primary place.
  std::string stored_on{};      // The machine with a tool's repository and with the WAL folder, if it is known.

  bool HasRepository() const { return places.empty() || pgbackrest; }
  bool HasOnlyReports() const { return places.empty() && !pgbackrest; }
};

// A regular test of a restore or a failover.
struct DrillOptions {
  std::string name;    // The label `drill`.
  Duration max_age{};  // Of the last successful drill.
  Duration rto{};      // How long a restore may take. Zero if there is no objective.
  Duration rpo{};      // How old the restored data may be. Zero if there is no objective.
};

struct BackupsOptions {
  std::vector<BackupOptions> backups;
  std::vector<DrillOptions> drills;
  std::string reports;            // The folder into which runs and drills write their reports.
  bool reports_expected = false;  // The folder must exist: it was configured, or a backup or drill depends on it.
  double max_read_rate = 0;       // In bytes per second.
};

// Reads the whole configuration. A key that cannot have an effect gives a warning.
absl::StatusOr<BackupsOptions> ReadBackups(Fields& fields);
