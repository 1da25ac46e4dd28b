// Which files of a folder the restore drill takes for WAL.
#include <gtest/gtest.h>

#include <filesystem>

#include "common/text/strings.h"
#include "exporters/sentinelctl/restore/physical_backup.h"
#include "tests/support/dump_files.h"
#include "tests/support/files.h"

namespace sentinelctl::restore::wal_folder_test {

TEST(WalFolder, HasTheNamesThatTheExporterCounts) {
  for (const auto& [file, requested] : ArchivedNames()) {
    const TemporaryDirectory scratch;
    Options options;
    options.wal = scratch / "archive";
    std::filesystem::create_directory(options.wal);
    WriteText(options.wal + "/" + file, "contents");
    const Workspace workspace{.sandbox = {}, .root = scratch.path()};
    const auto archive = OpenWalFolder(options, workspace);
    ASSERT_TRUE(archive.ok()) << archive.status();
    EXPECT_EQ(Join(*archive->newest_segments(), " "), requested) << file;
  }
}

}  // namespace sentinelctl::restore::wal_folder_test
