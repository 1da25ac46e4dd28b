#include "exporters/redis-sentinel/advised_keys.h"

#include "common/app/configuration.h"
#include "common/text/key_variable.h"

namespace {

// The variable has the form ANNOUNCED=DIALLED,ANNOUNCED=DIALLED.
std::string GivenAddressMap() {
  std::vector<std::string> items;
  for (const std::string& item : Listed(VariableOfKey("address_map"))) {
    const std::size_t equals = item.find('=');
    const std::string dialled = equals == item.npos ? "" : "dialled: " + Quoted(item.substr(equals + 1));
    items.push_back(MapOf({"announced: " + Quoted(item.substr(0, equals)), dialled}));
  }
  return items.empty() ? "" : ListOf("address_map", items);
}

}  // namespace

std::vector<std::string_view> RedisAdvisedKeys() {
  return {"accept_data_loss",
          "accept_differences",
          "address_map",
          "application.password",
          "application.user",
          "canary.enabled",
          "expected.min_replicas_to_write",
          "expected.replicas",
          "expected.sentinels",
          "forget_after",
          "masters",
          "objectives.replication_backlog",
          "objectives.replication_lag",
          "objectives.rpo",
          "objectives.rto",
          "persistence",
          "prefix",
          "query_timeout",
          "read_details",
          "read_settings",
          "transient"};
}

std::string GivenMasters() { return GivenList("masters", VariableOfKey("masters")); }

std::string WithAdvisedKeys(std::vector<std::string> deployment) {
  const auto section = [](const std::string& name) {
    std::vector<std::string> entries;
    for (const std::string_view key : RedisAdvisedKeys())
      if (key.starts_with(name + ".")) entries.push_back(GivenKey(key));
    return MapOf(name, entries);
  };
  for (const char* key :
       {"accept_data_loss", "persistence", "prefix", "query_timeout", "read_details", "read_settings", "transient"})
    deployment.push_back(GivenKey(key));
  for (const char* name : {"application", "canary", "expected"}) deployment.push_back(section(name));
  deployment.push_back(GivenAddressMap());
  return MapOf({ListOf("deployments", {MapOf(deployment)}), section("objectives"), GivenKey("forget_after"),
                GivenList("accept_differences", VariableOfKey("accept_differences"))});
}
