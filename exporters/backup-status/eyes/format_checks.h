#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "exporters/backup-status/eyes/archive_members.h"
#include "exporters/backup-status/file_state.h"

// The checks of single formats, from which ContentsCheck selects. Each takes a file piece by piece.

// Finds text that is not SQL between the statements of a dump: the messages that `pg_dump 2>&1`, or a terminal, mixes
// in. psql fails on them. The same words in a table row or a string are data.
class SqlMessages {
 public:
  // `text` continues the previous call. Returns how many bytes were consumed.
  std::size_t Search(std::string_view text);
  void Finish(std::string_view rest);  // `rest` is the text that Search() did not consume.
  bool found() const { return found_; }
  // The size of the rows and large objects that it has passed.
  std::int64_t data_bytes() const { return static_cast<std::int64_t>(data_bytes_); }
  bool has_data() const { return data_bytes_ > end_marker_bytes_; }

 private:
  bool SkipRows(std::string_view& text);
  bool SkipLine(std::string_view& text);
  void Line(std::string_view line);
  void Lex(std::string_view line);
  void Plain(std::string_view text);             // Handles text outside quotes.
  bool in_rows_ = false;                         // Inside the rows of a COPY.
  std::string quote_;                            // What ends the open quote or comment: ', ", $tag$ or */.
  bool in_statement_ = false, is_copy_ = false;  // Whether a statement is open, and whether it is a COPY.
  bool continues_line_ = false;                  // The previous line was too long to keep in one piece.
  bool is_insert_ = false;
  bool found_ = false;
  std::size_t data_bytes_ = 0;
  std::size_t end_marker_bytes_ = 0;  // The part of `data_bytes_` that even empty tables have.
};

// Checks that a plain SQL dump is complete. Only the last lines of pg_dump and pg_dumpall show that, because a dump
// that was cut off restores without an error. If a file holds several dumps, each needs its end. Statements appended
// after the end, such as a GRANT, are allowed.
class DumpEnd {
 public:
  void Add(std::string_view piece);
  void Finish();                            // Must be called after the last Add().
  bool IsDump() const { return is_dump_; }  // Whether it begins as a dump.
  // pg_dumpall writes a complete dump for each database, and its own end after the last.
  bool has_end() const { return open_ <= 0 && ended_ > 0 && !cluster_open_; }
  // Whether the last line is a comment, a command of psql, or ends a statement.
  bool EndsWithStatement() const;
  bool has_only_globals() const { return is_dump_ && !has_database_; }
  bool has_messages() const { return messages_.found(); }
  std::int64_t data_bytes() const { return messages_.data_bytes(); }
  bool has_data() const { return messages_.has_data(); }
  bool has_hole() const { return has_hole_; }
  bool has_only_zeros() const { return only_zeros_; }
  std::string_view head() const { return head_; }  // The first 64 KiB.

 private:
  void Begin(std::size_t from, bool ended);
  void Count(std::size_t until);
  std::string head_, tail_;
  std::string work_;                      // The text that is still to be searched, with some context before it.
  std::size_t searched_ = 0, lines_ = 0;  // How far `work_` has been searched for markers, and for messages.
  int open_ = 0, ended_ = 0;              // The number of dumps that are still open, and that have ended.
  bool is_dump_ = false, cluster_open_ = false, has_database_ = false;
  bool has_hole_ = false;  // It has zero bytes, as left by a crash of the machine.
  bool only_zeros_ = true;
  SqlMessages messages_;
};

// Checks an RDB file of Redis or Valkey by its last nine bytes: the end marker, and a CRC-64 of all that precedes it.
class RdbCheck {
 public:
  void Add(std::string_view piece);
  Finding Finish() const;

 private:
  std::string head_;
  std::string tail_;       // The last bytes, which may turn out to be the trailer.
  std::uint64_t crc_ = 0;  // Of everything before `tail_`.
  std::int64_t bytes_ = 0;
};

// Splits a tar archive into its members, and checks its headers and its end.
class Tar {
 public:
  explicit Tar(ArchiveMembers& members) : members_(members) {}
  void Add(std::string_view piece);
  Finding Finish() const;

 private:
  void ReadHeader(std::string_view block);
  void EndEntry();

  ArchiveMembers& members_;
  std::string header_;  // Until it is complete.
  enum { kFile, kLongName, kAttributes, kOther } entry_ = kOther;
  std::uint64_t left_ = 0;  // Bytes of the current entry.
  std::uint64_t padding_ = 0;
  std::string text_;  // Of a kLongName or kAttributes entry, which describes the next one.
  std::string long_name_;
  std::uint64_t pax_size_ = 0;  // Overrides the size in the next header.
  int zero_blocks_ = 0;
  std::int64_t bytes_ = 0;
  bool damaged_ = false;
};

// Reads a ZIP archive as a stream, by its local headers. It checks the CRC of each stored or deflated member, and that
// the central directory and its end record follow. Encrypted members and other compression methods are skipped. If such
// a member does not state its size in advance, only the end of the archive can be checked.
class Zip {
 public:
  explicit Zip(ArchiveMembers& members);
  ~Zip();
  void Add(std::string_view piece);
  Finding Finish() const;

 private:
  struct Inflater;
  struct Entry {
    std::string name;
    bool is_file = false;         // Its contents go to `members_`.
    bool is_skipped = false;      // Its contents cannot be decoded.
    bool has_descriptor = false;  // Its CRC and sizes follow the data.
    bool is_zip64 = false;
    std::uint64_t expected_crc = 0;
    std::uint64_t left = 0;  // Compressed bytes, unless it has a descriptor.
    std::uint64_t crc = 0;
    std::uint64_t bytes = 0;  // Decoded so far.
  };
  // Each of these consumes from the front of `input`, and returns false if it needs more.
  bool ReadHeader(std::string_view& input);
  bool ReadData(std::string_view& input);
  bool ReadStoredUntilDescriptor(std::string_view& input);
  bool ReadDescriptor(std::string_view& input);
  bool ReadDirectory(std::string_view& input);
  void Emit(std::string_view data);
  void EndEntry();
  bool Fail(const std::string& why);

  ArchiveMembers& members_;
  enum { kHeader, kData, kDescriptor, kDirectory, kRest } state_ = kHeader;
  std::string pending_;  // Input that could not be consumed yet.
  std::string tail_;     // Long enough for the end record with its comment.
  Entry entry_;
  std::unique_ptr<Inflater> inflater_;
  std::int64_t unlisted_entries_ = 0;  // Local headers minus entries of the central directory.
  std::int64_t bytes_ = 0;
  std::optional<Finding> broken_;
};
