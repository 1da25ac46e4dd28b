#include "common/short_name.h"

#include <algorithm>

#include "common/sha256.h"
#include "common/utf8.h"

std::string ShortName(std::string_view name, std::size_t max_bytes) {
  if (name.size() <= max_bytes && IsUtf8(name)) return std::string(name);
  std::string start;
  for (std::string_view rest = name; !rest.empty();) {
    const std::size_t length = Utf8Length(rest);
    const std::string_view character = length > 0 ? rest.substr(0, length) : kReplacement;
    if (start.size() + character.size() + kNameHashBytes > max_bytes) break;
    start.append(character);
    rest.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return start + "~" + HexSha256(name).substr(0, kNameHashBytes - 1);
}
