#pragma once
#include <string>

// The ways to measure a backup. A later one depends less on its format.
enum Measure {
  kStoredSize,    // Of the file. For pgBackRest, it is that of the cluster.
  kUnpackedSize,  // Finding::contents_bytes
  kDataSize,      // Finding::data_bytes
  kMeasureCount,
};

// How a backup falls short of its usual size. See verdict/sizes.h.
struct Shrink {
  Measure measure = kStoredSize;
  double usual_bytes = 0;
  double bytes = 0;
  bool is_collapse = false;   // So little is left that the backup counts as failed.
  std::string last_normal{};  // The name of the last backup of the usual size, if that is known.
};
