#include "common/verdict/report.h"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <map>

#include "common/text/utc_text.h"

#include "common/verdict/words.h"

namespace {

constexpr double kSameSeconds = 2;  // a start is dated anew as more is known of it

// Names such as redis-1 keep their digits.
std::string WithoutFigures(const std::string& text) {
  std::string rest;
  bool in_name = false;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    in_name = c != ' ' && (in_name || std::isalpha(byte));
    if (in_name || !std::isdigit(byte)) rest += c;
  }
  return rest;
}

double AgeSeconds(double unix_seconds, const Now& now) { return std::max(0.0, now.unix_seconds - unix_seconds); }

std::string DateUnlessToday(double unix_seconds, const Now& now) {
  const auto shares = [&](const char* part) { return UtcText(unix_seconds, part) == UtcText(now.unix_seconds, part); };
  if (shares("%F")) return "";
  return UtcText(unix_seconds, shares("%Y") ? "%-d %b " : "%-d %b %Y ");
}

}  // namespace

std::string_view GradeName(Grade grade) {
  switch (grade) {
    case Grade::kGood:
      return "good";
    case Grade::kWarn:
      return "warn";
    case Grade::kDown:
      return "down";
    case Grade::kUnknown:
      break;
  }
  return "unknown";
}

std::string_view SurvivalName(Survival survival) {
  switch (survival) {
    case Survival::kNotJudged:
      return "not_judged";
    case Survival::kYes:
      return "yes";
    case Survival::kWithExceptions:
      return "with_exceptions";
    case Survival::kNo:
      return "no";
    case Survival::kUnknown:
      break;
  }
  return "unknown";
}

std::string_view AfterName(After after) {
  switch (after) {
    case After::kWorks:
      return "works";
    case After::kTakesOver:
      return "takes_over";
    case After::kByHand:
      return "by_hand";
    case After::kDown:
      return "down";
    case After::kUnknown:
      break;
  }
  return "unknown";
}

std::string_view StateName(const Precondition& precondition) {
  if (precondition.met.IsUnknown()) return "unknown";
  return precondition.met.IsYes() ? "met" : "failed";
}

std::vector<Story> NewestFirst(std::vector<Story> stories) {
  std::stable_sort(stories.begin(), stories.end(),
                   [](const Story& a, const Story& b) { return a.unix_seconds > b.unix_seconds; });
  return stories;
}

std::vector<Story> TakeNews(std::vector<Story> stories, std::vector<Story>& logged) {
  std::multimap<std::string, double> times;
  for (auto& story : logged) times.emplace(WithoutFigures(story.text), story.unix_seconds);
  std::vector<Story> news;
  for (auto& story : stories) {
    const auto [begin, end] = times.equal_range(WithoutFigures(story.text));
    auto is_same = [&](auto& other) { return std::abs(other.second - story.unix_seconds) <= kSameSeconds; };
    if (std::none_of(begin, end, is_same)) news.push_back(story);
  }
  logged = std::move(stories);
  return news;
}

std::string ClockText(double unix_seconds, const Now& now) {
  const std::string date = DateUnlessToday(unix_seconds, now);
  return date + UtcText(unix_seconds, date.empty() ? "%T UTC" : "%H:%M UTC");
}

std::string ExactClockText(double unix_seconds, const Now& now) {
  return DateUnlessToday(unix_seconds, now) + UtcText(unix_seconds, "%T UTC");
}

std::string AgoText(double unix_seconds, const Now& now) {
  return RoundedInWords(AgeSeconds(unix_seconds, now)) + " ago";
}

std::string ForSince(double unix_seconds, const Now& now) {
  const double age = AgeSeconds(unix_seconds, now);
  return "for " + RunningInWords(age) + " (since " + ClockText(unix_seconds, now) + ")";
}

std::string Joined(const std::vector<std::string>& names) {
  constexpr std::size_t kAll = 6, kNamed = 4;
  const std::size_t named = names.size() > kAll ? kNamed : names.size();
  std::string text;
  for (std::size_t i = 0; i < named; ++i) text += (i == 0 ? "" : i + 1 == names.size() ? " and " : ", ") + names[i];
  return named == names.size() ? text : text + " and " + std::to_string(names.size() - named) + " others";
}
