// Compares the master with the replicas that may replace it.
#include <algorithm>
#include <iterator>

#include "common/text/strings.h"
#include "exporters/redis-sentinel/forecast/failure_scenario.h"
#include "exporters/redis-sentinel/forecast/forecast.h"
#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"

namespace {

using enum DifferenceEffect;

// {7, 2} for "7.2.4", and {16} for "16".
std::vector<long long> MajorAndMinor(const std::string& version) {
  std::vector<long long> numbers;
  for (std::string_view part : Split(version, '.'))
    if (numbers.size() < 2) numbers.push_back(ParseExact<long long>(part).value_or(0));
  return numbers;
}

bool IsNotLower(const std::string& active, const std::string& successor) {
  return MajorAndMinor(successor) >= MajorAndMinor(active);
}
bool IsMissing(const std::string&, const std::string& successor) { return successor.empty(); }
bool IsRequired(const std::string&, const std::string& successor) { return !successor.empty(); }

bool IsLower(const std::string& active, const std::string& successor) { return !IsNotLower(active, successor); }

bool IsAdditional(const std::string& active, const std::string&) { return active.empty(); }

bool IsOff(const std::string&, const std::string& successor) { return successor == "0" || successor == "no"; }

bool IsLongerTimeout(const std::string& active, const std::string& successor) {
  return successor == "0" || (active != "0" && IsNotLower(active, successor));
}

bool BindsOnlyLoopback(const std::string& bind) {
  return std::ranges::all_of(SplitWords(bind, " -"), [](std::string_view address) {
    return address.starts_with("127.") || address == "::1" || address == "localhost";
  });
}

bool IsOnlyLocal(const std::string& active, const std::string& successor) {
  return !successor.empty() && BindsOnlyLoopback(successor) && (active.empty() || !BindsOnlyLoopback(active));
}

// "normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60"
bool LimitsClientsAlike(const std::string& active, const std::string& successor) {
  auto without_replicas = [](const std::string& limits) {
    return limits.substr(0, std::min(limits.find("slave"), limits.find("replica"))) +
           limits.substr(std::min(limits.find("pubsub"), limits.size()));
  };
  return without_replicas(active) == without_replicas(successor);
}

const DifferenceRule kSettingRules[] = {
    {"module *", kBreaking, "the module's commands would fail", IsMissing},
    {"requirepass", kBreaking, "it would reject the clients' password", IsRequired},
    // These are exceptions to the patterns below.
    {"port|tls-port", kUnknown, {}, IsOff},
    {"bind", kUnknown, {}, IsOnlyLocal},
    {"repl-timeout|min-*-max-lag", kUnknown, {}, IsLower},
    // The successor allows at least as much as the master.
    {"command *|user *", kHarmless, {}, IsAdditional},
    {"version|module *|databases|proto-max-bulk-len|client-query-buffer-limit", kHarmless, {}, IsNotLower},
    {"protected-mode|maxmemory-clients", kHarmless, {}, IsOff},
    {"timeout", kHarmless, {}, IsLongerTimeout},
    {"client-output-buffer-limit", kHarmless, {}, LimitsClientsAlike},
    // The patterns below are for settings, and would also match a user called "profile" or "authz".
    {"command *|user *|module *", kUnknown},
    // Addresses, paths and logs belong to one server.
    {"bind*|port|tls-port|unixsocket*|socket-mark-id|*-announce*|replicaof|slaveof|primaryof|availability-zone",
     kHarmless},
    {"dir|*file|*filename|*dirname|*-dir|*-file-pass|daemonize|supervised|*proc-title*|enable-*", kHarmless},
    {"log*|syslog-*|crash-*|acllog-*|slowlog-*|commandlog-*|latency-*|always-show-logo|ignore-warnings|*-from-log",
     kHarmless},
    // Tuning may follow the size of the machine.
    {"io-threads*|*cpulist|*hz|oom-score-*|tcp-*|tls-session-*|jemalloc-*|disable-thp|tracking-table-max-keys",
     kHarmless},
    {"active*defrag*|active-expire-effort|activerehashing|lazyfree-*|lfu-*|maxmemory-samples|maxmemory-eviction-*",
     kHarmless},
    {"*-max-listpack-*|*-max-ziplist-*|*-max-intset-*|list-compress-depth|hll-sparse-max-bytes|stream-node-*",
     kHarmless},
    {"busy-reply-threshold|lua-time-limit|sanitize-dump-payload", kHarmless},
    // These apply only to a replica, or other preconditions check them.
    {"replica-*|slave-*|repl-*|master*|primary*|propagation-error-behavior|dual-channel-*", kHarmless},
    {"min-replicas-*|min-slaves-*|shutdown-*|maxmemory|maxclients", kHarmless},
    {"save|rdb*|append*|aof-*|auto-aof-*|no-appendfsync-*|stop-writes-on-bgsave-error", kHarmless},
    // The other settings of a cluster have no effect outside one.
    {"cluster-enabled", kUnknown},
    {"cluster-*|tls-cluster", kHarmless},
};

// A limit that the present use nearly fills is reached when all clients reconnect at once.
bool NearlyFills(long long use, long long limit) {
  constexpr double kNearly = 0.9;
  return limit > 0 && static_cast<double>(use) > kNearly * static_cast<double>(limit);
}

// A lower limit matters only if the master's present use needs more.
DifferenceRules RulesFor(const Info& master, const Info& replica, bool is_cache) {
  DifferenceRules rules;
  const long long limit = replica.memory_max_bytes.value_or(0);
  const bool has_less = master.memory_max_bytes == 0 || master.memory_max_bytes > limit;
  if (has_less && NearlyFills(CountedMemoryBytes(master), limit) && !(is_cache && EvictsKeys(replica)))
    rules.rules.push_back({"maxmemory", kBreaking, "it would evict keys or refuse writes"});
  if (limit == 0) rules.rules.push_back({"maxmemory-policy", kHarmless});
  if (replica.max_clients < master.max_clients && NearlyFills(CountedClients(master), replica.max_clients.value_or(0)))
    rules.rules.push_back({"maxclients", kBreaking, "it would refuse some of the master's clients"});
  if (!replica.good_replicas) rules.rules.push_back({"min-*-max-lag", kHarmless});
  rules.rules.insert(rules.rules.end(), std::begin(kSettingRules), std::end(kSettingRules));
  return rules;
}

using Listing = std::shared_ptr<const ServerProperties>;

// Adds the entries of `own` that `other` has with another value, and with `or_lacks` also those that it lacks.
void AddDiffering(const Listing& own, const Listing& other, bool or_lacks, ServerProperties& properties) {
  if (!own || !other) return;
  ServerProperties differing;
  std::ranges::set_difference(*own, *other, std::inserter(differing, differing.end()));
  if (!or_lacks) std::erase_if(differing, [&](auto& entry) { return !other->contains(entry.first); });
  properties.merge(differing);
}

ServerProperties PropertiesOf(const Info& info, const NodeSettings& own, const NodeSettings& other) {
  ServerProperties properties;
  // Each version has settings of its own, so only those count that both nodes report.
  AddDiffering(own.all, other.all, /*or_lacks=*/false, properties);
  AddDiffering(own.commands, other.commands, /*or_lacks=*/true, properties);
  AddDiffering(own.users, other.users, /*or_lacks=*/true, properties);
  if (own.users && other.users && !properties.contains("user default") &&
      !properties.contains("user default passwords"))
    properties.erase("requirepass");  // It is left over from before an ACL SETUSER.
  properties["server"] = info.flavor;
  properties["version"] = info.version;
  properties["maxmemory"] = std::to_string(info.memory_max_bytes.value_or(0));
  properties["maxmemory-policy"] = info.memory_policy;
  properties["maxclients"] = info.max_clients ? std::to_string(*info.max_clients) : "";
  for (auto& [name, version] : info.modules) properties["module " + name] = version;
  return properties;
}

std::string SettingOf(const NodeSettings& settings, const std::string& name) {
  if (!settings.all) return "";
  const auto found = settings.all->find(name);
  return found == settings.all->end() ? "" : found->second;
}

}  // namespace

ServerComparison CompareWithMaster(const Scenario& scenario, const std::string& replica) {
  const std::string& master = scenario.set.nodes.announced;
  const NodeSettings of_master = scenario.SettingsOf(master);
  const NodeSettings of_replica = scenario.SettingsOf(replica);
  return CompareServers(
      {master, PropertiesOf(scenario.MasterInfo(), of_master, of_replica)},
      {replica, PropertiesOf(scenario.InfoOf(replica), of_replica, of_master)},
      RulesFor(scenario.MasterInfo(), scenario.InfoOf(replica), scenario.set.durability == Durability::kCache),
      std::min(scenario.Polled(master), scenario.Polled(replica)));
}

std::vector<ServerComparison> ComparisonsOf(const SetSnapshot& set) {
  std::vector<ServerComparison> comparisons;
  if (set.options.standalone() || set.nodes.Answer(set.nodes.announced) == nullptr) return comparisons;
  const Scenario scenario{set, {}};
  for (auto& name : MemberNodes(set))
    if (name != set.nodes.announced && scenario.KeepsReplicating(name) && scenario.InfoOf(name).replica_priority != 0)
      comparisons.push_back(CompareWithMaster(scenario, name));
  return comparisons;
}

bool HasWrongMasterPassword(const NodeSettings& replica, const NodeSettings& master) {
  if (!replica.all) return false;
  const std::string password = SettingOf(replica, "masterauth");
  std::string user = SettingOf(replica, "masteruser");
  if (user.empty()) user = "default";
  // ACL SETUSER does not update requirepass, so that counts only if the users cannot be read.
  if (master.users) return master.passwords.contains(user) && !master.passwords.at(user).contains(password);
  const std::string required = SettingOf(master, "requirepass");
  return !required.empty() && user == "default" && password != required;
}
