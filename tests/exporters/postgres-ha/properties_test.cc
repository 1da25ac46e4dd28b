#include "exporters/postgres-ha/eyes/properties.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

namespace properties_test {

// The responses of a server, by the name of the statement.
struct Server {
  PropertyReader::Result Read() {
    std::vector<absl::StatusOr<Rows>> given;
    for (auto& group : reader.Statements()) {
      const std::string name = group.at(0).name;
      ++reads[name];
      given.push_back(responses.contains(name) ? responses.at(name) : Rows());
    }
    return reader.Read(given);
  }
  std::string ValueOf(const std::string& name) {
    const auto properties = Read().properties;
    return properties && properties->values.contains(name) ? properties->values.at(name) : "none";
  }
  void Set(const std::string& statement, const std::string& name, const std::string& value) {
    responses[statement] = Rows{{{name, value, std::nullopt}}};
  }
  void Reload(const std::string& time) { responses["property_stamp"] = Rows{{{time}}}; }

  PropertyReader reader;
  std::map<std::string, absl::StatusOr<Rows>> responses;
  std::map<std::string, int> reads;
};

Server AfterTenReadings() {
  Server server;
  server.Reload("10:00");
  server.Set("settings", "work_mem", "4MB");
  for (int reading = 0; reading < 10; ++reading) EXPECT_EQ(server.ValueOf("work_mem"), "4MB");
  return server;
}

TEST(PropertyReader, ReadsUnchangedSettingsOnlyTwice) {
  const Server server = AfterTenReadings();
  EXPECT_EQ(server.reads.at("settings"), 2);
  EXPECT_EQ(server.reads.at("collations"), 2);
}

TEST(PropertyReader, NeverReturnsSettingsFromBeforeAReload) {
  Server server = AfterTenReadings();
  server.Reload("10:05");
  server.Set("settings", "work_mem", "8MB");
  const auto result = server.Read();
  EXPECT_EQ(result.properties, nullptr);
  EXPECT_TRUE(result.is_outdated);
  EXPECT_EQ(server.ValueOf("work_mem"), "8MB");
}

TEST(PropertyReader, DoesNotKeepTheSettingsOfASessionThatBeganBeforeTheChange) {
  Server server;
  server.Reload("10:05");
  server.Set("settings", "work_mem", "4MB");
  EXPECT_EQ(server.ValueOf("work_mem"), "4MB");
  server.Set("settings", "work_mem", "8MB");
  EXPECT_EQ(server.ValueOf("work_mem"), "8MB");
}

TEST(PropertyReader, SeesWhatChangesWithoutAReload) {
  for (const std::string statement : {"extensions", "logical_slots", "pg_hba"}) {
    Server server = AfterTenReadings();
    server.Set(statement, "new", "present");
    EXPECT_EQ(server.ValueOf("new"), "present");
    server.responses.erase(statement);
    EXPECT_EQ(server.ValueOf("new"), "none");
  }
}

TEST(PropertyReader, ReadsEverythingIfTheStampIsDenied) {
  Server server;
  server.responses["property_stamp"] = absl::PermissionDeniedError("denied");
  for (const std::string value : {"1MB", "2MB", "3MB", "4MB"}) {
    server.Set("settings", "work_mem", value);
    EXPECT_EQ(server.ValueOf("work_mem"), value);
  }
}

TEST(PropertyReader, ReturnsNothingIfAStatementFails) {
  Server server = AfterTenReadings();
  server.responses["extensions"] = absl::DeadlineExceededError("canceled");
  const auto result = server.Read();
  EXPECT_EQ(result.properties, nullptr);
  EXPECT_FALSE(result.is_outdated);
}

TEST(PropertyReader, KeepsNoReadingForEver) {
  Server server = AfterTenReadings();
  server.Set("collations", "collation sv_SE", "2.36");
  for (int reading = 0; reading < 40; ++reading) server.Read();
  EXPECT_EQ(server.ValueOf("collation sv_SE"), "2.36");
}

}  // namespace properties_test
