// The rules that need no diagnosis, on seeded courses of events.
#include <random>

#include <gtest/gtest.h>

#include "tests/exporters/redis-sentinel/single_server.h"

namespace floors_property_test {

TEST(RedisFloors, VanishedDataIsReportedIfItIsMeantToLast) {
  struct SetUp {
    std::string persistence;
    bool aof;
    std::optional<bool> snapshots;  // Absent if the exporter may not read the settings.
    std::string after[3];           // The cause after a restart, a flush and an eviction.
  };
  const std::vector<SetUp> set_ups = {{"", false, false, {"", "", ""}},
                                      {"", false, true, {"undeclared_loss", "", ""}},
                                      {"", false, std::nullopt, {"undeclared_loss", "", ""}},
                                      {"", true, false, {"lost_data", "", ""}},
                                      {"none", true, true, {"", "", ""}},
                                      {"rdb", false, true, {"lost_data", "flushed", "evicted"}},
                                      {"aof", true, false, {"lost_data", "flushed", "evicted"}}};
  for (unsigned seed = 0; seed < 210; ++seed) {
    std::mt19937 random(seed);
    const SetUp& set_up = set_ups.at(seed % set_ups.size());
    const unsigned removal = seed % 3;
    SingleServer server(set_up.persistence);
    server.Saves(set_up.aof, set_up.snapshots);
    const auto keys = static_cast<long long>(10 + random() % 100'000);
    server.info.databases = {{0, keys, static_cast<long long>(random() % 2) * keys / 4}};
    server.Run(10);
    ASSERT_EQ(server.Faults(), "") << "seed " << seed;

    if (random() % 2 == 0) server.RestartExporter(static_cast<double>(random() % 1000));
    if (removal == 0) server.RestartEmpty();
    if (removal == 1) server.info.flushes_total = 1;
    if (removal == 2) server.info.evicted_keys_total = keys;
    server.info.databases = {{0, 1, 0}};
    server.Run(10);
    if (random() % 2 == 0) server.RestartExporter(static_cast<double>(random() % 100));
    server.Run(static_cast<int>(10 + random() % 100));

    const std::string faults = server.Faults();
    EXPECT_EQ(faults.substr(0, faults.find(' ')), set_up.after[removal]) << "seed " << seed;
    EXPECT_EQ(server.Status().now.grade, faults.empty() ? Grade::kGood : Grade::kWarn) << "seed " << seed;
  }
}

}  // namespace floors_property_test
