#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "common/dumps/archive_layout.h"
#include "common/dumps/names.h"
#include "exporters/backup-status/config.h"
#include "exporters/backup-status/file_state.h"

class ContentsCheck;

// The kind of database backup that a file is or contains.
enum class Payload { kNone, kPihole, kRedis, kPostgres };

// Receives the name and size of a member, and its contents if it is one of the small files that describe a base backup.
using MemberVisitor = std::function<void(const std::string& name, std::int64_t bytes, const std::string& text)>;

// Judges a tar or ZIP archive by its members. An intact archive proves nothing by itself: it is valid only if it holds
// a dump, a base backup or Pi-hole's settings. Every dump in it must be complete, and every file that a table of
// contents (toc.dat) names must be present. Other members may be anything, but a damaged one beside the dumps is noted.
class ArchiveMembers {
 public:
  // `depth` is the number of containers around the archive.
  // With a `visitor`, that judges the members instead, and an intact archive is valid.
  ArchiveMembers(Contents wanted, int depth, MemberVisitor visitor);
  ~ArchiveMembers();

  void Begin(std::string name);
  void Add(std::string_view piece);
  void End();
  // Notes a member that exists but cannot be read, for example because it is encrypted.
  void AddOpaque(std::string why, FindingKind kind);

  // Set as soon as a broken dump has been found.
  const std::optional<Finding>& broken() const { return broken_; }
  // `format` is "tar" or "ZIP".
  Finding Finish(const std::string& format, std::int64_t bytes) const;
  Payload payload() const { return payload_; }
  // Whether there have been members, and none of them may be part of a dump. That includes one that has not ended.
  bool HasOnlyOtherFiles() const;

 private:
  struct Suspect {
    std::string name;
    Finding finding;
  };
  void NoteStructure();
  void NoteFinding(Finding found);
  void NoteDamage(const Finding& found);
  void NoteFacts(const Finding& found, Payload payload);
  Finding Valid(std::int64_t bytes) const;
  std::optional<Finding> MissingPart() const;

  const Contents wanted_;
  const int depth_;
  const MemberVisitor visitor_;
  std::string name_;  // Of the current member.
  std::unique_ptr<ContentsCheck> member_;
  std::string text_;  // Of the current member, if it is one that is parsed.
  std::int64_t member_bytes_ = 0;
  std::int64_t data_bytes_ = 0;  // Of all members.
  bool may_have_data_ = false;

  Payload payload_ = Payload::kNone;
  ArchiveLayout layout_;
  std::optional<Finding> broken_;
  std::optional<Suspect> suspect_;   // The shallowest member that is named like a dump, but is empty or damaged.
  std::optional<Suspect> damaged_;   // The shallowest member that is cut off or corrupt, or holds such a file.
  std::optional<Finding> opaque_;    // About a member that may be a dump, but cannot be checked.
  Finding base_backup_;              // What the archive says about a base backup in it.
  std::optional<double> data_time_;  // Of the newest dump.
  bool has_undated_data_ = false;

  std::set<std::string> names_;                  // Without the endings of compressions.
  std::map<std::string, Finding> broken_parts_;  // They matter only if a table of contents names them.
  std::set<std::string> required_parts_;
};
