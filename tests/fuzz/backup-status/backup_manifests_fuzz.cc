// The manifests, labels, names and WAL of physical backups may hold any bytes. A result must not depend on how they are
// cut into pieces.
#include <cstdint>
#include <cstdlib>
#include <tuple>

#include "common/dumps/wal_names.h"
#include "exporters/backup-status/eyes/commit_scanner.h"
#include "exporters/backup-status/eyes/manifests.h"
#include "exporters/backup-status/layouts.h"
#include "exporters/backup-status/zone.h"

namespace {

std::tuple<Finding, Finding, int, std::optional<double>> ResultsOf(std::string_view text, std::size_t piece) {
  auto size_of = [](std::string_view name) {
    return name.size() % 2 == 0 ? std::optional<std::int64_t>(8192) : std::nullopt;
  };
  BaseManifestCheck base(size_of);
  PgbackrestManifestCheck pgbackrest("F", [&](const std::string&, std::string_view name) { return size_of(name); });
  int files = 0;
  RepositoryListing listing([&](const std::string&, std::int64_t bytes, std::int64_t) {
    if (bytes < 0) std::abort();
    ++files;
  });
  CommitScanner wal;
  for (std::size_t at = 0; at < text.size(); at += piece) {
    base.Add(text.substr(at, piece));
    pgbackrest.Add(text.substr(at, piece));
    listing.Add(text.substr(at, piece));
    wal.Add(text.substr(at, piece));
  }
  return {base.Finish(), pgbackrest.Finish(), files, wal.last_commit()};
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (ResultsOf(text, size + 1) != ResultsOf(text, 7)) std::abort();
  Finding finding;
  DescribeBaseBackup(text, text, finding);
  if (const auto begin = ParseLsn(finding.id);
      begin && !ParseWalName(LastSegment(finding.first_wal, *begin, finding.system_id)))
    std::abort();
  if (const auto layout = LayoutOf(text)) (void)layout->Contains(text);
  (void)LatestTimeOf(text);
  return 0;
}
