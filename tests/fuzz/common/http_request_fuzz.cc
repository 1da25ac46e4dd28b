#include <cstdint>
#include <cstdlib>
#include <string>

#include "common/http/messages.h"

// The first byte chooses the size of the pieces in which the others arrive.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  const std::size_t piece_bytes = data[0] + 1u;
  RequestReader reader;
  for (std::size_t at = 0; at < bytes.size(); at += piece_bytes) {
    reader.Add(bytes.substr(at, piece_bytes));
    for (auto parsed = reader.Next(); !parsed.ok() || *parsed; parsed = reader.Next()) {
      if (!parsed.ok() || !(*parsed)->keep_alive) return 0;
      const HttpRequest& request = (*parsed)->request;
      if (request.path.starts_with('/') && request.path.find("/../") != std::string::npos) abort();
      if (QueryParameter(request.query, "target").size() > request.query.size()) abort();
    }
  }
  return 0;
}
