#pragma once
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <system_error>

#include "tests/support/files.h"

using FuzzTarget = int (*)(const uint8_t* data, std::size_t size);

// Returns the number of inputs. The folder may be missing.
inline int ReplayFolder(FuzzTarget target, const std::filesystem::path& folder) {
  int inputs = 0;
  std::error_code missing;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder, missing)) {
    if (!entry.is_regular_file()) continue;
    std::string text = ReadText(entry.path());
    if (entry.path().extension() == ".gz") text = Gunzip(text);  // Long recordings are stored compressed.
    target(reinterpret_cast<const uint8_t*>(text.data()), text.size());
    ++inputs;
  }
  return inputs;
}

// Runs a fuzz target over its corpus, and a parser also over the recordings of its library. A finding ends the process.
inline void ReplayFuzzTarget(FuzzTarget target, const std::string& name, const std::string& library) {
  int inputs = ReplayFolder(target, SOURCE_DIR "/tests/fuzz/corpus/" + name);
  if (!name.ends_with("_pages")) inputs += ReplayFolder(target, SOURCE_DIR "/tests/exporters/" + library + "/fixtures");
  EXPECT_GT(inputs, 0);
}
