#include "common/verdict/excess.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "tests/common/seconds.h"

namespace excess_test {

struct Phase {
  double value;
  int seconds;
  double objective = 80;
};

// Polls once a second. Returns, for each phase, whether the excess holds at its end.
std::string Course(Excess excess, const std::vector<Phase>& phases) {
  std::string course;
  int second = 0;
  for (const Phase& phase : phases) {
    for (int i = 0; i < phase.seconds; ++i) excess.Observe(phase.value, phase.objective, At(++second));
    course += excess.Holds(phase.value, phase.objective, At(second)) ? '+' : '-';
  }
  return course;
}

TEST(Excess, ALastingOneEndsLowerThanItBegins) {
  struct Case {
    std::string name;
    std::vector<Phase> phases;
    std::string course;
  };
  const Case cases[] = {{"at the objective", {{80, 600}, {75, 600}}, "--"},
                        {"swings", {{85, 400}, {75, 180}, {85, 60}, {75, 180}}, "++++"},
                        {"stays just below", {{85, 400}, {75, 299}, {75, 2}}, "++-"},
                        {"falls to a usual level", {{85, 400}, {72, 130}, {75, 1}}, "+--"},
                        {"returns while its ticket keeps firing", {{85, 400}, {10, 110}, {75, 1}}, "+-+"},
                        {"dips between two scrapes", {{85, 200}, {10, 10}, {85, 200}, {10, 10}, {75, 60}}, "+-+-+"},
                        {"too short for a ticket", {{85, 200}, {75, 30}, {85, 200}, {75, 1}}, "+-+-"},
                        {"the objective is raised", {{85, 400}, {85, 1, 90}}, "+-"}};
  for (const Case& c : cases) EXPECT_EQ(Course(Excess::OfLimit(std::chrono::minutes(5)), c.phases), c.course) << c.name;
  EXPECT_EQ(Course(Excess::OfLag(std::chrono::seconds(90)), {{85, 90}, {41, 60}, {40, 1}}), "++-");
}

TEST(Excess, BurstsNeverLast) {
  for (const int seconds_above : {1, 10}) {
    std::vector<Phase> phases;
    std::string course;
    for (int burst = 0; burst < 100; ++burst) {
      phases.insert(phases.end(), {{85, seconds_above}, {75, 15 - seconds_above}});
      course += "+-";
    }
    EXPECT_EQ(Course(Excess::OfLag(std::chrono::seconds(90)), phases), course);
  }
}

}  // namespace excess_test
