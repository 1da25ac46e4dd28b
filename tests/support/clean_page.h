#pragma once
#include "tests/support/files.h"
#include "tests/support/page.h"
#include "tests/support/process.h"

// Expects that every line parses, that no series appears twice, and that promtool has no complaint.
inline void ExpectCleanPage(const Page& page) {
  EXPECT_TRUE(page.broken.empty()) << page.broken[0];
  EXPECT_TRUE(page.duplicates.empty()) << page.duplicates[0];
  const TemporaryDirectory directory;
  WriteText(directory / "page", page.body);
  const Finished promtool =
      RunCommand({"sh", "-c", "promtool check metrics <" + directory / "page"}, Deadline::In(std::chrono::seconds(20)));
  EXPECT_EQ(promtool.code, 0) << promtool.output;
  EXPECT_EQ(promtool.output, "");
}
