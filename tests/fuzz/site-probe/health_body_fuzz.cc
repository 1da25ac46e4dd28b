// Any text may be the response of a health URL. A dependency is reported at most once, and only if it is configured.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "exporters/site-probe/eyes/http_parts.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
  const std::string body(reinterpret_cast<const char*>(data), size);
  HttpCheck check;
  check.json = {{"/status", "ok", false}, {"/a~1b/0", "", true}};
  check.dependencies = {"/database", "/checks/0/redis"};
  const HealthBody read = ReadHealthBody(check, body);
  if (read.dependencies.size() > check.dependencies.size()) std::abort();
  if (!read.json && (!read.differs.empty() || !read.dependencies.empty())) std::abort();
  // The configuration may contain any path.
  if (auto json = Json::Parse(R"({"a":[{"b":1}],"":{"":2}})"); json.ok()) JsonAt(json->view(), body).exists();
  return 0;
}
