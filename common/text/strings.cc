#include "common/text/strings.h"

#include <algorithm>
#include <array>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"

namespace {

// Debian 12's abseil has a string_view of its own.
absl::string_view ForAbseil(std::string_view text) { return {text.data(), text.size()}; }

bool IsUnreserved(char c) { return absl::ascii_isalnum(c) || c == '-' || c == '.' || c == '_' || c == '~'; }

}  // namespace

std::string AsciiLower(std::string_view text) { return absl::AsciiStrToLower(ForAbseil(text)); }

bool EqualsIgnoringCase(std::string_view a, std::string_view b) {
  return absl::EqualsIgnoreCase(ForAbseil(a), ForAbseil(b));
}

bool IsVisibleAscii(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c <= '~'; });
}

std::string_view Trim(std::string_view text, std::string_view characters) {
  const std::size_t first = text.find_first_not_of(characters);
  if (first == text.npos) return {};
  return text.substr(first, text.find_last_not_of(characters) - first + 1);
}

std::vector<std::string_view> Split(std::string_view text, char separator) {
  std::vector<std::string_view> fields;
  for (std::size_t end = text.find(separator); end != text.npos; end = text.find(separator)) {
    fields.push_back(text.substr(0, end));
    text.remove_prefix(end + 1);
  }
  fields.push_back(text);
  return fields;
}

std::vector<std::string_view> SplitWords(std::string_view text, std::string_view separators) {
  // find_first_of() would call memchr() for each byte of the text.
  std::array<bool, 256> separates{};
  for (const unsigned char separator : separators) separates[separator] = true;
  std::vector<std::string_view> words;
  for (auto begin = text.begin(); begin != text.end();) {
    const auto end = std::find_if(begin, text.end(), [&](unsigned char c) { return separates[c]; });
    if (end != begin) words.emplace_back(begin, end);
    begin = end == text.end() ? end : end + 1;
  }
  return words;
}

std::string Join(const std::vector<std::string>& parts, std::string_view separator) {
  return absl::StrJoin(parts, ForAbseil(separator));
}

std::string LowerHex(std::string_view bytes) { return absl::BytesToHexString(ForAbseil(bytes)); }

std::string PercentEncoded(std::string_view text, std::string_view keep) {
  std::string encoded;
  for (const char c : text) {
    if (IsUnreserved(c) || keep.find(c) != keep.npos)
      encoded += c;
    else
      encoded += absl::StrFormat("%%%02X", static_cast<unsigned char>(c));
  }
  return encoded;
}

std::string PercentDecoded(std::string_view text) {
  std::string decoded;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char* digits = text.data() + i + 1;
    unsigned char byte = 0;
    const bool is_escape =
        text[i] == '%' && i + 2 < text.size() && std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    decoded += is_escape ? static_cast<char>(byte) : text[i];
    if (is_escape) i += 2;
  }
  return decoded;
}

std::string QuoteIdentifier(const std::string& name) { return '"' + absl::StrReplaceAll(name, {{"\"", "\"\""}}) + '"'; }

std::vector<char*> ArgumentPointers(const std::vector<std::string>& words) {
  std::vector<char*> pointers;
  for (const std::string& word : words) pointers.push_back(const_cast<char*>(word.c_str()));
  pointers.push_back(nullptr);
  return pointers;
}
