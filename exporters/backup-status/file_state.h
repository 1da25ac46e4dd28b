#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// The state of a backup file. Only a valid file counts as restorable.
enum class FileState {
  kValid,
  kUnchecked,         // It is complete, but has not been read yet.
  kWriting,           // It changed a moment ago.
  kEmpty,             // It has no contents, apart from the framing of its compression.
  kIncomplete,        // The compression or archive is intact, but the dump inside is not.
  kTruncated,         // The compressed stream has no end.
  kCorrupt,           // A checksum inside the file is wrong.
  kWrongFormat,       // It is not what its name says.
  kTrailingGarbage,   // It is intact, but other data follows.
  kChecksumMismatch,  // It does not match its checksum file.
  kTooSmall,          // It is below min_size, or has collapsed: see verdict/sizes.h.
  kUnreadable,        // The exporter cannot read it.
  kNotCheckable,      // It is opaque: encrypted, from another database, or in an unknown format.
};
extern const std::vector<std::string_view> kFileStates;
std::string_view FileStateName(FileState state);  // "wrong_format"
std::string FileStateWords(FileState state);      // "wrong format"

inline bool IsPending(FileState state) { return state == FileState::kUnchecked || state == FileState::kWriting; }
// Whether the file is complete, but known to be neither valid nor broken.
inline bool IsUnknown(FileState state) { return state == FileState::kUnreadable || state == FileState::kNotCheckable; }
inline bool IsBroken(FileState state) { return state != FileState::kValid && !IsPending(state) && !IsUnknown(state); }

// What a finding means beyond its state, where a decision or an advice depends on that.
enum class FindingKind {
  kOther,
  kEncrypted,
  kErrorOutput,  // An error message or zeros, in place of a dump.
  kDenied,
  kBadChecksumFile,
  kNeedsParent,   // The state is due to the earlier backup that this incremental one needs.
  kAwaitsWal,     // Barman has the data, and waits for the WAL that was written during the backup.
  kNeedsArchive,  // A base backup has no WAL, and no archive is configured.
  kWithoutDump,   // An archive, in whose readable part is no dump.
  kOnlyRoles,     // A valid dump of roles and tablespaces.
};

// The result of reading a file. It is never kTooSmall, because that depends on other files.
struct Finding {
  FileState state = FileState::kUnchecked;
  std::int64_t contents_bytes = 0;  // After decompression.
  // The ETags that a copy in S3 may have, by the part size of the upload. The key 0 stands for a single upload.
  std::map<std::int64_t, std::string> etags{};
  std::string note{};       // What the file is instead, or why it is unreadable. It never quotes the contents.
  std::string first_wal{};  // For a base backup, the segments in which it begins and, if known, ends.
  std::string last_wal{};
  FindingKind kind = FindingKind::kOther;
  bool needs_archive = false;   // A base backup does not contain the WAL from `first_wal` to `last_wal`.
  std::uint64_t system_id = 0;  // Of the PostgreSQL cluster, or 0 if it is unknown.
  std::string id{};             // How incremental backups refer to this one.
  std::string parent{};         // The `id` of the backup that an incremental one needs.
  // The time that the data itself states. If that has no zone, it is the latest time that it can mean.
  std::optional<double> data_time{};
  // For a base backup of a standby, when the primary made the last checkpoint that the standby had replayed.
  std::optional<double> standby_checkpoint_at{};
  bool has_wasted_download = false;  // It proved unreadable only after much of it was downloaded.
  std::string damage{};              // Of a valid archive: another file in it that is damaged, and how.
  // Of a valid dump or archive: its contents without any compression, and without the schema.
  std::optional<std::int64_t> data_bytes{};
  bool has_no_data = false;  // It is valid, and has no row or key. `data_bytes` also counts the ends of empty tables.
  bool operator==(const Finding&) const = default;
};

// The ways to measure a backup. A later one depends less on its format.
enum Measure {
  kStoredSize,    // Of the file. For pgBackRest, it is that of the cluster.
  kUnpackedSize,  // Finding::contents_bytes
  kDataSize,      // Finding::data_bytes
  kMeasureCount,
};

// How a backup falls short of its usual size. See verdict/sizes.h.
struct Shrink {
  Measure measure = kStoredSize;
  double usual_bytes = 0;
  double bytes = 0;
  bool is_collapse = false;   // So little is left that the backup counts as failed.
  std::string last_normal{};  // The name of the last backup of the usual size, if that is known.
};
