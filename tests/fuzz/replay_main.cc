// Runs fuzz targets over their corpora and the recordings of their library: fuzzing's finds as a plain test.
// usage: PROGRAM CORPORA RECORDINGS, the first with a folder for each target; one of the two may be missing
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <iostream>
#include <string>
#include <string_view>

#include "tests/fuzz/replay.h"
#include "tests/support/files.h"

namespace {

int ReplayFolder(const FuzzTarget& target, const std::filesystem::path& folder) {
  int inputs = 0;
  std::error_code missing;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder, missing)) {
    if (!entry.is_regular_file()) continue;
    std::string text = ReadText(entry.path());
    if (entry.path().extension() == ".gz") text = Gunzip(text);  // Long recordings are stored compressed.
    target.run(reinterpret_cast<const uint8_t*>(text.data()), text.size());
    ++inputs;
  }
  return inputs;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3) return 2;
  bool all = true;
  for (const FuzzTarget& target : FuzzTargets()) {
    std::cout << target.name << std::flush;  // before it can crash
    const bool parses_recordings = !std::string_view(target.name).ends_with("_pages");
    const int inputs = ReplayFolder(target, std::filesystem::path(argv[1]) / target.name) + (parses_recordings ? ReplayFolder(target, argv[2]) : 0);
    std::cout << ": " << inputs << " inputs\n";
    all = all && inputs > 0;
  }
  return all ? 0 : 1;
}
