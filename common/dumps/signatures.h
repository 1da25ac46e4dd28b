#pragma once
#include <optional>
#include <string>
#include <string_view>

// Recognises backup files by their first bytes, which are called the head. backup-status and the restore drill both use
// this, so that they agree about a file. Each decompresses by itself, because the drill must do that in its sandbox.

enum class Compression { kGzip, kZlib, kZstd, kXz, kLz4, kLegacyLz4, kBzip2 };

// `head` needs six bytes unless the file is shorter. The name decides between two formats with the same signature.
std::optional<Compression> CompressionOf(std::string_view name, std::string_view head);
// Whether a file with this name may begin with `head`. For example, a .gz file must be in gzip format.
bool NameFits(std::string_view name, std::string_view head);
// Returns "a.sql" for "a.sql.gz", and "a.tar" for "a.tgz".
std::string WithoutCompression(std::string_view name);

// Returns the program that has encrypted the file: "age", "GPG" or "OpenSSL".
std::optional<std::string_view> EncryptionOf(std::string_view head);

inline constexpr std::size_t kTarBlockBytes = 512;
bool IsTar(std::string_view head);
// Whether the checksum in this header block of a tar archive is right.
bool HasTarChecksum(std::string_view block);
// tar writes a number in octal or, after the marker 0x80, in binary.
unsigned long long TarNumber(std::string_view field);
bool IsZip(std::string_view head);

// A table of contents begins a custom-format dump, and is the file toc.dat of the directory and tar formats.
inline bool IsToc(std::string_view head) { return head.starts_with("PGDMP"); }
inline bool IsCustomDump(std::string_view head) { return IsToc(head) && head.size() > 10 && head[10] == 1; }
inline bool IsRdb(std::string_view head) { return head.starts_with("REDIS0") || head.starts_with("VALKEY0"); }

bool IsText(std::string_view head);
// Whether a failed command has written its message where the dump should be.
bool IsErrorMessage(std::string_view head);

// The lines with which pg_dump and pg_dumpall begin. A script may have written a long preamble before them.
inline constexpr std::string_view kDatabaseDumpLine = "-- PostgreSQL database dump";
inline constexpr std::string_view kClusterDumpLine = "-- PostgreSQL database cluster dump";
inline constexpr std::size_t kFormatHeadBytes = 64 << 10;
// Returns where `text` has that whole line, at or after `from`, or npos. `ended` means that no more text follows.
std::size_t FindLine(std::string_view text, std::string_view line, std::size_t from = 0, bool ended = true);

enum class FileFormat {
  kEmpty,
  kDatabaseSql,
  kClusterSql,
  kCustom,
  kArchive,
  kCompressed,
  kEncrypted,
  kErrorOutput,  // An error message, or nothing but zeros.
  kUnknown,
};
// `head` needs kFormatHeadBytes unless the file is shorter.
FileFormat FormatOf(std::string_view head);
inline bool IsDumpFormat(FileFormat format) {
  return format == FileFormat::kDatabaseSql || format == FileFormat::kClusterSql || format == FileFormat::kCustom;
}
