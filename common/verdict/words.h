#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "common/verdict/loss.h"

// Figures in the words of the status page.

// "0.25 s", "27.2 s", "4 min 12 s", "5 min", "3 h 5 min", "2 d 4 h".
std::string InWords(double seconds);

// An age, which nobody needs to the split second: "0 s", "11 s", "1 min 11 s", "14 min", "3 h 5 min", "2 d 4 h".
std::string RoundedInWords(double seconds);
// The same for a cost, which must not be understated.
std::string RoundedUpInWords(double seconds);
// How long something has lasted so far: "27.2 s", "1 min 11 s", "14 min".
std::string RunningInWords(double seconds);

// "27.2 s (27.0 s to 27.5 s)", the bounds only if they differ; "at least 27.0 s" if no more is known.
std::string InWords(double low_seconds, std::optional<double> mid_seconds,
                    std::optional<double> high_seconds);

std::string Capitalised(std::string text);

// `text` from outside, for a terminal or a table: with a blank in place of each control character.
std::string OneLine(std::string_view text);

// "512 B", "12.4 kB", "3.0 MB": powers of 1,000.
std::string BytesInWords(double bytes);

// What a change of the holder cost, from what is known of it: "nothing was lost", "2.29 s of
// writes was lost (1.76 s to 2.42 s), 12.6 kB", "up to 0.23 s of writes was lost", "at least 1.76 s of
// writes was lost", "it is unknown what was lost".
std::string InWords(const Loss& lost);

// The name of a service at the start of a sentence. The scope "all" of the Pi-holes and of the sites gets the name
// that sentinelctl and the dashboards use.
inline std::string ScopeInWords(const std::string& service, const std::string& scope) {
  if (scope == "all" && service == "dns") return "DNS";
  if (scope == "all" && service == "site") return "Users";
  if (service == "site_check") return "Check " + (scope.starts_with("none/") ? scope.substr(scope.find('/') + 1) : scope);
  return scope;
}

// The name of a part in a forecast, for people: "backup location copy" for "place copy".
inline std::string PartInWords(const std::string& part) {
  return part.starts_with("place ") ? "backup location " + part.substr(part.find(' ') + 1) : part;
}
