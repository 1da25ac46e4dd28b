#pragma once
#include <algorithm>
#include <cstdlib>

// A simulation judges one in so many of its cases. SIMULATION_STRIDE selects a short run. It should be a prime, so that
// the sample has every value of each dimension.
inline unsigned SimulationStride() {
  const char* stride = std::getenv("SIMULATION_STRIDE");
  return stride == nullptr ? 1 : static_cast<unsigned>(std::max(1L, std::strtol(stride, nullptr, 10)));
}
