// A JSON target file may contain any bytes. Each error must name the file, and be safe to print.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "common/config/config.h"
#include "common/text/strings.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
  Fields file = Fields::FromText("f.json", std::string_view(reinterpret_cast<const char*>(data), size), "groups");
  for (Fields& group : file.Maps("groups")) {
    group.ConfidentialStrings("targets");
    Fields labels = group.Map("labels");
    labels.String("team");
  }
  const std::string errors(file.Finish().message());
  for (const std::string_view line : SplitWords(errors, "\n")) {
    if (!line.starts_with("f.json:")) std::abort();
    for (const unsigned char c : line)
      if (c < ' ') std::abort();
  }
  return 0;
}
