#include <cstdint>
#include <cstdlib>
#include <string>

#include "common/text/known_secrets.h"
#include "common/text/redact.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  const std::string secret = "Zq7x %\\/Wv9k";
  NoteSecret(secret);
  const std::string shown = ServerMessage(text + secret + text, 200);
  if (shown.size() > 203 || shown.find(secret) != shown.npos) abort();
  if (RedactedLocation(text).find_first_of("?#@") != std::string::npos) abort();
  RedactedName(text);
  return 0;
}
