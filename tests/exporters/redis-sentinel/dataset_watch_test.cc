#include "exporters/redis-sentinel/verdict/data/dataset_watch.h"

#include <gtest/gtest.h>

#include "tests/exporters/redis-sentinel/replay.h"

namespace dataset_watch_test {

Info With(long long keys, Info info) {
  info.databases = {{0, keys}};
  return info;
}

struct Case {
  std::string what;
  std::vector<std::pair<Info, bool>> looks;  // and whether it is in use
  double resets;
};

Info Loading(Info info) {
  info.loading = true;
  return info;
}

TEST(DatasetWatch, WhatIsAResetAndWhatIsNot) {
  const Info full = With(500, MasterInfo(1000));
  auto restarted = [](long long keys) { return With(keys, MasterInfo(0, "b", "2")); };
  const std::vector<Case> cases = {
      {"an empty master after a restart", {{full, true}, {restarted(0), true}}, 1},
      {"half of it is gone", {{full, true}, {restarted(250), true}}, 1},
      {"less than half", {{full, true}, {restarted(251), true}}, 0},
      {"the same process, another history",
       {{full, true}, {With(0, MasterInfo(1000, "b")), true}}, 1},
      {"the offset went back", {{full, true}, {With(0, MasterInfo(10)), true}}, 1},
      {"FLUSHALL", {{full, true}, {With(0, MasterInfo(1010)), true}}, 0},
      {"a restart with its data", {{full, true}, {restarted(500), true}}, 0},
      {"it loads first",
       {{full, true}, {Loading(restarted(0)), true},
        {restarted(500), true}}, 0},
      {"an empty replica before it follows",
       {{full, true}, {With(0, ReplicaInfo(0, "b", "2")), false},
        {With(500, ReplicaInfo(2000, "a", "2")), true}}, 0},
      {"a replica that follows an empty master",
       {{full, true}, {With(0, ReplicaInfo(14, "b")), true}}, 1},
      {"it was empty before", {{With(0, MasterInfo()), true}, {restarted(0), true}}, 0},
      {"twice",
       {{full, true}, {restarted(0), true},
        {With(9, MasterInfo(99, "b", "2")), true}, {With(0, MasterInfo(0, "c", "3")), true}}, 2},
  };
  for (auto& c : cases) {
    DatasetWatch watch;
    double resets = 0;
    for (auto& [info, in_use] : c.looks) resets += watch.Step(info, in_use, NowAt(0)) == Removal::kReset;
    EXPECT_EQ(resets, c.resets) << c.what;
  }
}

TEST(DatasetWatch, WithoutKeysNothingIsKnown) {
  DatasetWatch watch;
  EXPECT_FALSE(watch.Step(With(500, MasterInfo()), true, NowAt(0)));
  EXPECT_FALSE(watch.Step(MasterInfo(0, "b", "2"), true, NowAt(1)));
}

TEST(DatasetWatch, KeysThatClientsDeletedMeanwhileAreNotLost) {
  Info reloaded = MasterInfo(0, "b", "2");
  reloaded.aof_enabled = false;
  reloaded.loaded_keys = 1000;
  for (const Info& returned : {ReplicaInfo(5000, "a", "2"), reloaded}) {
    DatasetWatch watch;
    watch.Step(With(1000, MasterInfo(1000)), true, NowAt(0));
    EXPECT_FALSE(watch.Step(With(400, returned), true, NowAt(60)));
  }
}

TEST(DatasetWatch, ExpiredKeysAreNotLostButWipedSessionsAre) {
  Info sessions = MasterInfo();
  sessions.databases = {{0, 1000, 990}};
  for (double away : {30, 86400})
    for (int expired : {0, 990}) {
      DatasetWatch watch;
      watch.Step(sessions, true, NowAt(0));
      Info returned = With(10, MasterInfo(0, "b", "2"));
      returned.expired_keys_at_load = expired;
      EXPECT_EQ(watch.Step(returned, true, NowAt(away), watch.last()).has_value(), expired == 0) << away;
    }
}

TEST(DatasetWatch, PermanentKeysAreLostEvenIfMostOthersMayHaveExpired) {
  Info mixed = MasterInfo();
  mixed.databases = {{0, 1000, 600}};
  for (int keys : {0, 400}) {
    DatasetWatch watch;
    watch.Step(mixed, true, NowAt(0));
    EXPECT_EQ(watch.Step(With(keys, MasterInfo(0, "b", "2")), true, NowAt(86400), watch.last()).has_value(), keys == 0);
  }
}

}  // namespace dataset_watch_test
