#pragma once
#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "exporters/backup-status/written_zone.h"
#include "exporters/backup-status/zone.h"

// A pattern for the names of backup files, written as in the backup script: "orders_%Y%m%d_%H%M%S.sql.gz". * matches
// any characters except a slash, ? matches one, and ** matches anything. %Y %m %d %H %M %S %y %F %T %s %z %:z %Z and %%
// are those of date(1). A slash descends into folders: "*/orders.sql.gz".
class FileNames {
 public:
  static constexpr int kMaxDepth = 8;

  // Times in names are in `zone`, unless an offset or a Z follows them.
  static absl::StatusOr<FileNames> Parse(const std::string& pattern, const Zone& zone = {});

  struct Match {
    std::optional<double> start;      // The time in the name in Unix seconds, if it has at least a date.
    double span = 1;                  // The precision of `start` in seconds: a day, if there is only a date.
    std::optional<double> utc_start;  // The start if the name were in UTC, unless that is the same.
    bool has_zone = false;            // The name states its offset from UTC.
  };
  std::optional<Match> Find(std::string_view name) const;
  // Releases up to 0.7.0 kept the zones, and their names for databases remain in state files.
  enum Zones { kRemoveZones, kKeepZones };
  // Removes the digits of the time from `name`, and its zone. `after_time` receives the position in the result at which
  // a time of day may still follow, or npos.
  std::string WithoutTime(std::string_view name, std::size_t* after_time = nullptr, Zones zones = kRemoveZones) const;
  // Whether the pattern contains this text, as "globals_*.sql" contains "globals".
  bool SpellsOut(std::string_view text) const;
  // Returns the only name that the pattern matches below `folder`, such as "base.tar" for the pattern "%F/base.tar". It
  // is "" if several names may match, and nothing if none can.
  std::optional<std::string> NameBelow(std::string_view folder) const;
  // Whether the pattern is "*", the default.
  bool takes_any() const { return tokens_.size() == 1 && tokens_[0].kind == Token::kStar; }
  // Whether the names contain a date whose meaning depends on the time zone.
  bool uses_zone() const { return uses_zone_; }
  // How many levels of folders are searched.
  int depth() const { return std::min(depth_, kMaxDepth); }
  // Whether the pattern also matches names below those levels.
  bool exceeds_max_depth() const { return depth_ > kMaxDepth; }
  // Whether the pattern names hidden files explicitly. As in a shell, a star does not match them, because rsync and
  // other tools use them as temporary files.
  bool takes_hidden() const { return takes_hidden_; }
  bool operator==(const FileNames&) const = default;

 private:
  // One element of the pattern: a literal character, ?, *, **, a digit of a time, or its zone.
  struct Token {
    enum Kind { kLetter, kAny, kStar, kAll, kDigit, kZone } kind;
    char letter;  // For kDigit, the field as in date(1).
    bool operator==(const Token&) const = default;
    // Returns how many characters it matches at `at`, or 0. It is not for stars.
    std::size_t Takes(std::string_view name, std::size_t at) const;
  };
  void AddTime(char field);
  // Matches `name`, and returns the position of each token in it.
  std::optional<std::vector<std::size_t>> Places(std::string_view name) const;
  // Returns the zones in `name`, given the result of Places().
  std::vector<WrittenZone> ZonesIn(std::string_view name, const std::vector<std::size_t>& places) const;
  std::vector<Token> tokens_;
  Zone zone_;
  int depth_ = 0;
  bool takes_hidden_ = false;
  bool uses_zone_ = false;
};
