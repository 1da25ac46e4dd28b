#pragma once
#include <charconv>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// String helpers for protocol text. They know only ASCII and ignore the locale, so other bytes pass unchanged.

inline constexpr std::string_view kWhitespace = " \t\r\n";

std::string AsciiLower(std::string_view text);
bool EqualsIgnoringCase(std::string_view a, std::string_view b);

// Whether there are only printable characters, and no space.
bool IsVisibleAscii(std::string_view text);

// Yields nothing unless all of `text` is one decimal number that fits into T.
template <class T>
std::optional<T> ParseExact(std::string_view text) {
  T number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

// Removes the given characters from both ends. The result points into `text`.
std::string_view Trim(std::string_view text, std::string_view characters = kWhitespace);

// Splits at every separator and keeps empty fields, so "" yields one field. The results point into `text`.
std::vector<std::string_view> Split(std::string_view text, char separator);

// Splits at runs of the given characters and yields no empty words. The results point into `text`.
std::vector<std::string_view> SplitWords(std::string_view text, std::string_view separators = kWhitespace);

std::string Join(const std::vector<std::string>& parts, std::string_view separator);

std::string LowerHex(std::string_view bytes);

// Writes each byte as %XX, except letters, digits, "-._~" and the characters in `keep`.
std::string PercentEncoded(std::string_view text, std::string_view keep = "");
// Reverses that. A '%' that begins no escape stands for itself.
std::string PercentDecoded(std::string_view text);

std::string QuoteIdentifier(const std::string& name);  // For SQL.

// Returns the null-terminated array that exec() and getopt() take. It points into `words`.
std::vector<char*> ArgumentPointers(const std::vector<std::string>& words);
