#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "exporters/postgres-ha/data_source.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  for (const bool needs_scheme : {false, true}) {
    const auto sources = ParseDataSources({reinterpret_cast<const char*>(data), size}, needs_scheme);
    if (sources.ok() && sources->empty()) std::abort();
  }
  for (const auto& [name, value] : ParseServerOptions({reinterpret_cast<const char*>(data), size}).parameters)
    if (!IsParameterName(name)) std::abort();
  return 0;
}
