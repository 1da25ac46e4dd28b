#include <cstdint>
#include <string_view>

#include "common/topology/peer_reports.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
  (void)ReadReportJson({reinterpret_cast<const char*>(data), size});
  return 0;
}
