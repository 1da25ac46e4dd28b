#include "exporters/backup-status/cron.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>
#include <time.h>

#include <random>
#include <set>

namespace cron_test {

using testing::ElementsAre;

Zone In(const std::string& name) {
  auto zone = Zone::Load(name);
  EXPECT_TRUE(zone.ok()) << zone.status();
  return zone.ok() ? *zone : Zone();
}

std::vector<double> Times(const std::string& cron, const CivilTime& from, const CivilTime& to, const Zone& zone = {}) {
  auto parsed = Cron::Parse(cron);
  EXPECT_TRUE(parsed.ok()) << parsed.status();
  return parsed.ok() ? parsed->Between(zone.ToUnix(from), zone.ToUnix(to), zone, 1000) : std::vector<double>();
}

std::vector<std::string> Clocks(const std::vector<double>& times, const Zone& zone = {}) {
  std::vector<std::string> clocks;
  for (double t : times) {
    const CivilTime c = zone.ToCivil(t);
    char text[64];
    snprintf(text, sizeof text, "%02d-%02d %02d:%02d", c.month, c.day, c.hour, c.minute);
    clocks.push_back(text);
  }
  return clocks;
}

TEST(Cron, ListsTheTimesOfADay) {
  EXPECT_THAT(Clocks(Times("0 */6 * * *", {2026, 3, 1}, {2026, 3, 2})),
              ElementsAre("03-01 06:00", "03-01 12:00", "03-01 18:00", "03-02 00:00"));
  EXPECT_THAT(Clocks(Times("15,45 8-9 * * *", {2026, 3, 1}, {2026, 3, 2})),
              ElementsAre("03-01 08:15", "03-01 08:45", "03-01 09:15", "03-01 09:45"));
  EXPECT_THAT(Clocks(Times("@daily", {2026, 3, 1}, {2026, 3, 3})), ElementsAre("03-02 00:00", "03-03 00:00"));
}

TEST(Cron, CombinesWeekdaysAndDaysOfTheMonth) {
  // 1 March 2026 is a Sunday.
  EXPECT_THAT(Clocks(Times("0 2 * * mon-tue,7", {2026, 3, 1}, {2026, 3, 9})),
              ElementsAre("03-01 02:00", "03-02 02:00", "03-03 02:00", "03-08 02:00"));
  // With both given, a day of either kind will do.
  EXPECT_THAT(Clocks(Times("0 2 5 * Mon", {2026, 3, 1}, {2026, 3, 9})), ElementsAre("03-02 02:00", "03-05 02:00"));
  EXPECT_THAT(Clocks(Times("0 0 31 * *", {2026, 3, 1}, {2026, 8, 1})),
              ElementsAre("03-31 00:00", "05-31 00:00", "07-31 00:00"));
}

TEST(Cron, HandlesClockChanges) {
  const Zone warsaw = In("Europe/Warsaw");
  // 29 March: 02:00 becomes 03:00, so that 02:30 is due then.
  EXPECT_THAT(Clocks(Times("30 2 * * *", {2026, 3, 28}, {2026, 3, 31}, warsaw), warsaw),
              ElementsAre("03-28 02:30", "03-29 03:00", "03-30 02:30"));
  // 25 October: 03:00 becomes 02:00, and 02:30 comes twice.
  const auto october = Times("30 2 * * *", {2026, 10, 24}, {2026, 10, 27}, warsaw);
  ASSERT_EQ(october.size(), 3u);
  EXPECT_EQ(october[1] - october[0], 24 * 3600);
  EXPECT_EQ(october[2] - october[1], 25 * 3600);
}

TEST(Cron, FindsTheNextAndTheLatestTimes) {
  auto cron = Cron::Parse("0 0 29 2 *");
  ASSERT_TRUE(cron.ok());
  const Zone utc;
  EXPECT_EQ(cron->Next(utc.ToUnix({2026, 3, 1}), utc), utc.ToUnix({2028, 2, 29}));
  EXPECT_EQ(Cron::Parse("0 0 30 2 *")->Next(0, utc), std::numeric_limits<double>::infinity());
  EXPECT_THAT(Clocks(Cron::Parse("* * * * *")->Between(0, utc.ToUnix({2026, 1, 1}), utc, 2)),
              ElementsAre("12-31 23:59", "01-01 00:00"));
}

TEST(Cron, ErrorsNameTheField) {
  for (auto [text, word] : {std::pair("", "five"),
                            {"* * * *", "five"},
                            {"60 * * * *", "minute"},
                            {"* 24 * * *", "hour"},
                            {"* * 0 * *", "day of the month"},
                            {"* * * foo *", "month"},
                            {"* * * * 8", "day of the week"},
                            {"*/0 * * * *", "minute"},
                            {"5-1 * * * *", "minute"},
                            {"1, * * * *", "minute"},
                            {",1 * * * *", "minute"},
                            {"1-2-3 * * * *", "minute"},
                            {"@reboot", "five"}}) {
    auto cron = Cron::Parse(text);
    EXPECT_FALSE(cron.ok()) << text;
    EXPECT_THAT(std::string(cron.status().message()), testing::HasSubstr(word)) << text;
  }
}

// A simple reckoning by the C library: minute after minute.
class Reckoning {
 public:
  explicit Reckoning(std::mt19937& random) : random_(random) {
    for (auto [first, last, bits] :
         {std::tuple(0, 59, &minutes_), {0, 23, &hours_}, {1, 31, &days_}, {1, 12, &months_}, {0, 6, &weekdays_}})
      text_ += (text_.empty() ? "" : " ") + Field(first, last, *bits);
    const std::string rest = text_.substr(text_.find(' ', text_.find(' ') + 1) + 1);
    any_ = rest[0] == '*' || rest[rest.rfind(' ') + 1] == '*';
  }
  const std::string& text() const { return text_; }

  std::vector<double> Between(time_t from, time_t to) const {
    std::set<double> due;
    long latest = 0;  // local minute, as if it were UTC
    for (time_t t = from - 2 * 86'400; t <= to; t += 60) {
      tm local{};
      localtime_r(&t, &local);
      const long minute = (t + local.tm_gmtoff) / 60;
      // What was skipped is due now; what comes again is not.
      for (long m = latest == 0 ? minute : latest + 1; m <= minute; ++m)
        if (t > from && Matches(m * 60)) due.insert(static_cast<double>(t));
      latest = std::max(latest, minute);
    }
    return {due.begin(), due.end()};
  }

 private:
  int Any(int first, int last) { return std::uniform_int_distribution(first, last)(random_); }
  std::string Field(int first, int last, std::set<int>& bits) {
    const int kind = Any(0, 3);
    int from = Any(first, last), to = Any(from, last), step = Any(1, 7);
    if (kind == 0) from = first, to = last, step = 1;
    if (kind == 1) from = first, to = last;
    if (kind == 2) to = from, step = 1;
    for (int n = from; n <= to; n += step) bits.insert(n);
    if (kind == 0) return "*";
    if (kind == 1) return "*/" + std::to_string(step);
    if (kind == 2) return std::to_string(from);
    return std::to_string(from) + "-" + std::to_string(to) + "/" + std::to_string(step);
  }
  bool Matches(time_t t) const {
    tm c{};
    gmtime_r(&t, &c);
    if (!minutes_.count(c.tm_min)) return false;
    const bool day = days_.count(c.tm_mday), weekday = weekdays_.count(c.tm_wday);
    return hours_.count(c.tm_hour) && months_.count(c.tm_mon + 1) && (any_ ? day && weekday : day || weekday);
  }
  std::mt19937& random_;
  std::string text_;
  bool any_ = false;  // The field of the day or of the weekday begins with a star.
  std::set<int> minutes_, hours_, days_, months_, weekdays_;
};

TEST(Cron, AgreesWithANaiveImplementationInAllZones) {
  std::mt19937 random(20'261'218);
  const std::vector<std::string> zones = {"UTC",          "Europe/Warsaw",       "America/New_York",
                                          "Asia/Kolkata", "Australia/Lord_Howe", "America/Havana",
                                          "Pacific/Apia", "Africa/Casablanca"};
  int due = 0;
  for (int round = 0; round < 160; ++round) {
    const std::string& name = zones[static_cast<std::size_t>(round) % zones.size()];
    setenv("TZ", name.c_str(), 1);
    tzset();
    const Reckoning reckoning(random);
    // Around the changes of the clocks in March and October, and anywhere else.
    const int year = std::uniform_int_distribution(2008, 2028)(random);
    const int day = std::uniform_int_distribution(0, 360)(random);
    const int start = round % 3 == 0 ? 70 + day % 20 : round % 3 == 1 ? 290 + day % 20 : day;
    const auto from = static_cast<time_t>(Zone().ToUnix({year, 1, 1 + start})) / 60 * 60;
    const time_t to = from + 10 * 86'400;
    auto cron = Cron::Parse(reckoning.text());
    ASSERT_TRUE(cron.ok()) << cron.status();
    const auto expected = reckoning.Between(from, to);
    due += static_cast<int>(expected.size());
    EXPECT_EQ(cron->Between(static_cast<double>(from), static_cast<double>(to), In(name), 100'000), expected)
        << name << " " << reckoning.text() << " from " << from;
  }
  unsetenv("TZ");
  tzset();
  EXPECT_GT(due, 1000);
}

}  // namespace cron_test
