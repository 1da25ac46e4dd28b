#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "exporters/redis-sentinel/usual_values.h"

// Any client can send an address to /scrape. The server that it names must keep its meaning in a configuration.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  ParseKeyList(text).IgnoreError();
  // A text must never pass for a number.
  const bool has_other_characters = text.find_first_not_of("0123456789abcdefABCDEFxXpP+-._iInNtTyY") != text.npos;
  if (ParseKeyValue(text) && has_other_characters) std::abort();
  const auto url = ParseRedisUrl(text);
  if (!url.ok()) return 0;
  const auto again = ParseRedisAddress(ToText({url->address.host, url->address.port}), kRedisPort);
  if (!again.ok() || !url->NamesSameServer({*again})) std::abort();
  return 0;
}
