#include "tests/exporters/redis-sentinel/lab/lab.h"

#include <stdlib.h>

namespace {

const std::vector<std::string> kNodes = {"r1", "r2", "r3"}, kSentinels = {"s1", "s2", "s3"};

[[maybe_unused]] testing::Environment* const environment =
    testing::AddGlobalTestEnvironment(new ServersEnvironment(RedisLab::The()));

std::string Trimmed(std::string text) {
  while (!text.empty() && text.back() == '\n') text.pop_back();
  return text;
}

// Passwords stay in the lab's files.
std::string Yaml(const std::string& sentinel, const std::vector<std::string>& more) {
  RedisLab& lab = RedisLab::The();
  std::string user = "{user: " + lab["EXPORTER_USER"] + ", password_file: ";
  const bool is_address = sentinel.find(':') != std::string::npos;
  std::string yaml = "deployments:\n  - name: lab\n    sentinels: \"" + (is_address ? sentinel : lab.Url(sentinel)) +
                     "\"\n    sentinel_auth: " + user + lab["SENTINEL_EXPORTER_PASSWORD_FILE"] +
                     "}\n    redis_auth: " + user + lab["REDIS_EXPORTER_PASSWORD_FILE"] + "}\n";
  for (auto& line : more) yaml += "    " + line + "\n";
  return yaml;
}

}  // namespace

RedisLab& RedisLab::The() {
  static RedisLab lab;
  return lab;
}

bool RedisLab::Start(bool tls) {
  setenv("LAB_TLS", tls ? "yes" : "", 1);
  return Servers::Start();
}

std::string RedisLab::Address(const std::string& server) const {
  return "127.0.0.1:" + std::to_string(Port(server));
}

std::string RedisLab::Url(const std::string& server) const {
  return ((*this)["TLS"] == "yes" ? "rediss://" : "") + Address(server);
}

std::string RedisLab::Do(const std::string& verb, const std::vector<std::string>& words) const {
  return Trimmed(Run("redis", verb, words).output);
}

std::string RedisLab::Cli(const std::string& server, std::vector<std::string> words) const {
  words.insert(words.begin(), server);
  return Do("cli", words);
}

std::string RedisLab::Master() const { return Do("master"); }

std::vector<std::string> RedisLab::Replicas() const {
  auto replicas = kNodes;
  std::erase(replicas, Master());
  return replicas;
}

RedisExporter::RedisExporter(const std::string& sentinel, const std::vector<std::string>& more,
                             const std::vector<std::string>& wrapper)
    : Program(EXPORTER, Yaml(sentinel, more), {.wrapper = wrapper}) {}

Page RedisExporter::AwaitHealthy() const {
  const std::string master = RedisLab::The().Address(RedisLab::The().Master());
  return Await(15, "all are found and answer", [&](const Page& page) {
    bool all = page.Is("ha_service_up", Scope(), 1) &&
               page.Is("ha_active", Scope({{"holder", master}}), 1);
    for (auto& node : kNodes) all = all && Succeeds(page, "redis", node);
    for (auto& sentinel : kSentinels)
      all = all && Succeeds(page, "sentinel", sentinel) &&
            Succeeds(page, "sentinel_events", sentinel);
    return all;
  });
}

int RedisExporter::ConnectionsTo(const std::string& server) const {
  return Connections(pid(), RedisLab::The().Port(server));
}

Labels Scope(const Labels& more) {
  Labels labels = {{"service", "redis"}, {"scope", "mymaster"}};
  labels.insert(more.begin(), more.end());
  return labels;
}

bool Succeeds(const Page& page, const std::string& kind, const std::string& server) {
  return page.Is("sentinel_exporter_collector_success",
                 {{"collector", kind}, {"target", "lab/" + RedisLab::The().Address(server)}}, 1);
}
