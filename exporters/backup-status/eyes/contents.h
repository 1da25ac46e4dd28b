#pragma once
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "exporters/backup-status/config.h"
#include "exporters/backup-status/eyes/decoder.h"
#include "exporters/backup-status/eyes/format_checks.h"

// Checks a backup file that arrives piece by piece. It opens compressions and archives, and checks what is inside in
// the same way: a custom-format dump in gzip, for example, or a dump in a tar archive.
class ContentsCheck {
 public:
  // `depth` is the number of containers around the file.
  // `visitor` receives the members of the outermost archive, as in ArchiveMembers.
  ContentsCheck(std::string name, Contents wanted, int depth = 0, MemberVisitor visitor = {});
  // Returns false once the result is certain.
  bool Add(std::string_view piece);
  Finding Finish();

  // Whether its beginning shows that none of its bytes can be checked, as with an encrypted file.
  bool IsOpaque() const;
  Payload payload() const;
  bool has_only_globals() const;  // It is a dump of roles and tablespaces.
  // The time in the header of a custom-format dump or of a table of contents.
  std::optional<double> dump_time() const { return decoder_ ? decoder_->data_time() : std::nullopt; }

 private:
  void Begin();
  void Take(std::string_view piece);
  void TakeTableData(std::string_view data);
  void TakeCustomDump(std::string_view contents);
  Finding Judge();
  Finding JudgePlain();
  bool IsArchiveWithoutDump() const;

  std::string name_;
  const Contents wanted_;
  const int depth_;
  const MemberVisitor visitor_;
  // A data file of a directory or tar format dump may hold anything, so only its compression and its end are checked.
  const bool is_table_data_;
  std::string head_;  // Collected until the format is known.
  std::string tail_;  // The last two bytes of table data.
  bool begun_ = false;
  Finding broken_{FileState::kValid};
  std::int64_t bytes_ = 0;
  bool has_rows_ = false;  // Of table data, or of a custom-format dump.

  // The format selects one of these. A decoder passes its output to `inner_`, unless it reads a custom-format dump.
  std::unique_ptr<Decoder> decoder_;
  std::unique_ptr<ContentsCheck> inner_;
  std::unique_ptr<ArchiveMembers> members_;  // Of `tar_` or `zip_`.
  std::optional<Tar> tar_;
  std::optional<Zip> zip_;
  std::optional<RdbCheck> rdb_;
  DumpEnd dump_;
};
