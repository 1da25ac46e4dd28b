#include "common/app/app.h"
#include "common/app/configuration.h"
#include "exporters/redis-sentinel/advised_keys.h"
#include "exporters/redis-sentinel/groups.h"
#include "exporters/redis-sentinel/usual_exporter.h"

namespace {

// What `docker run -e` gives.
std::string FromVariables() {
  return WithAdvisedKeys(
      {"name: redis", GivenList("sentinels", "REDIS_SENTINELS"), GivenList("servers", "REDIS_ADDRESS"), GivenMasters(),
       MapOf("redis_auth", {Given("user", "REDIS_USER"), GivenSecret("password", "REDIS_PASSWORD")}),
       MapOf("sentinel_auth", {Given("user", "SENTINEL_USER"), GivenSecret("password", "SENTINEL_PASSWORD")})});
}

}  // namespace

int main(int argc, char** argv) {
  return Main({"redis-sentinel-exporter",
               "Monitors Redis or Valkey, with or without Sentinel, and measures outages and failovers.",
               10062, LoadDeployments,
               {{"REDIS_SENTINELS", "HOST:PORT of a Sentinel, or a comma-separated list"},
                {"REDIS_ADDRESS", "HOST:PORT or the socket of a Redis without Sentinel, instead of REDIS_SENTINELS"},
                {"REDIS_USER", "the exporter's ACL user on the Redis nodes (optional)"},
                {"REDIS_PASSWORD", "the password for the Redis nodes, or use REDIS_PASSWORD_FILE"},
                {"SENTINEL_USER", "the exporter's ACL user on the Sentinels (optional)"},
                {"SENTINEL_PASSWORD", "the password for the Sentinels, or use SENTINEL_PASSWORD_FILE"}},
               FromVariables, /*local=*/true, /*second_variable_suffices=*/true, RedisExporter(), RedisAdvisedKeys()},
              argc, argv);
}
