#include "common/text/utc_text.h"

#include <gtest/gtest.h>

namespace utc_text_test {

TEST(IsoTime, KnowsOffsetsAndFractions) {
  EXPECT_EQ(ParseIsoTime("1970-01-01T00:00:00Z"), 0);
  EXPECT_EQ(ParseIsoTime("2026-11-22T17:27:13+00:00"), 1795368433);
  EXPECT_EQ(ParseIsoTime("2026-11-22 17:27:13-00:00"), 1795368433);
  EXPECT_EQ(ParseIsoTime("2026-11-22T22:57:13+05:30"), 1795368433);
  EXPECT_EQ(ParseIsoTime("2026-11-22 22:57:13 +0530"), 1795368433);
  EXPECT_EQ(ParseIsoTime("2026-11-22T14:27:13-03:00:00"), 1795368433);
  EXPECT_EQ(ParseIsoTime("2026-11-22T17:27:13.5Z"), 1795368433.5);
  EXPECT_NEAR(*ParseIsoTime("2026-11-22T17:27:13.738491+00:00"), 1795368433.738491, 1e-6);
  EXPECT_EQ(ParseIsoTime("2024-02-29T00:00:00Z"), 1709164800);
}

TEST(IsoTime, RefusesTheRest) {
  for (auto* text : {"", "now", "infinite-future", "2026-11-22", "2026-11-22T17:27", "2026-11-22T17:27:13",
                     "2026-11-22T17:27:13.5", "2026-02-29T00:00:00Z", "2026-13-01T00:00:00Z", "2026-00-01T00:00:00Z",
                     "2026-11-22T24:00:00Z", "2026-11-22T00:60:00Z", "2026-11-22T17:27:13Zulu", "2026-11-22T17:27:13+1",
                     "26-11-22T17:27:13Z", "2026-11-22T17:27:13+99:00", "2026-11-22x17:27:13Z"})
    EXPECT_EQ(ParseIsoTime(text), std::nullopt) << text;
}

TEST(UtcText, CutsOffTheFraction) { EXPECT_EQ(UtcText(1772366400.9, "%-d %B %Y, %T"), "1 March 2026, 12:00:00"); }

}  // namespace utc_text_test
