#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "common/text/strings.h"

// Returns a value without the blanks and the pair of quotes around it, which `docker run --env-file` and the lists of a
// Compose file leave in place. It suits keywords, numbers, addresses and paths, but not secrets or free text, in which
// every character counts. The result points into `text`.
inline std::string_view BareValue(std::string_view text) {
  text = Trim(text);
  const bool is_quoted = (text.starts_with('"') || text.starts_with('\'')) && text.find(text[0], 1) == text.size() - 1;
  return is_quoted ? Trim(text.substr(1, text.size() - 2)) : text;
}

// Like BareValue(), and with the scheme in small letters, because the programs compare it.
inline std::string BareUrl(std::string_view text) {
  std::string url(BareValue(text));
  if (const std::size_t end = url.find("://"); end <= std::string_view("https").size())
    url.replace(0, end, AsciiLower(url.substr(0, end)));
  return url;
}

inline std::vector<std::string> BareValues(std::vector<std::string> texts) {
  for (std::string& text : texts) text = std::string(BareValue(text));
  return texts;
}
