#include "exporters/redis-sentinel/node_settings.h"

#include <algorithm>
#include <map>
#include <utility>

#include "common/sha256.h"
#include "common/text/strings.h"
#include "common/verdict/report.h"

namespace {

std::optional<int> ToCount(const std::optional<std::string>& text) {
  const auto number = text ? ParseExact<int>(*text) : std::nullopt;
  return number && *number >= 0 ? number : std::nullopt;
}

// Passwords are only compared, so they need not be kept. ACL LIST shows the same digests.
std::map<std::string, std::string> SettingsIn(const Reply& reply) {
  std::map<std::string, std::string> settings;
  const std::vector<Reply>& items = reply.items;
  for (std::size_t i = 0; i + 1 < items.size(); i += 2) {
    const std::string& name = items[i].text;
    const std::string& value = items[i + 1].text;
    const bool is_password =
        !value.empty() && (name.ends_with("pass") || name.ends_with("auth") || name.ends_with("password"));
    if (items[i + 1].type == Reply::kString) settings.emplace(name, is_password ? HexSha256(value) : value);
  }
  return settings;
}

// See sentinelSendSlaveOf and sentinelAskMasterStateToOtherSentinels in sentinel.c. ACL DRYRUN executes nothing.
std::vector<Command> CommandsOf(FailoverRequest request) {
  if (request == FailoverRequest::kVote) return {{"SENTINEL", "IS-MASTER-DOWN-BY-ADDR", "0.0.0.0", "0", "0", "*"}};
  return {{"MULTI"}, {"SLAVEOF", "NO", "ONE"}, {"CONFIG", "REWRITE"}, {"CLIENT", "KILL", "TYPE", "normal"}, {"EXEC"}};
}

// `clients` has lines such as "id=7 name=sentinel-5f3a9c01-pubsub user=sentinel".
UserNames SentinelUsersIn(std::string_view clients) {
  constexpr std::size_t kMaxUsers = 5;
  constexpr std::size_t kMaxUserBytes = 64;
  constexpr std::string_view kUser = "user=";
  UserNames users;
  for (std::string_view line : SplitWords(clients, "\r\n")) {
    if (line.find(" name=sentinel-") == line.npos) continue;
    for (std::string_view field : SplitWords(line, " "))
      if (field.starts_with(kUser) && users.size() < kMaxUsers)
        users.emplace(field.substr(kUser.size(), kMaxUserBytes));
  }
  return users;
}

}  // namespace

std::vector<Command> RightsCommands(FailoverRequest request, const UserNames& presumed) {
  // Sentinels subscribe only on the nodes.
  std::vector<Command> commands = {{"CLIENT", "LIST", "TYPE", request == FailoverRequest::kVote ? "normal" : "pubsub"}};
  for (auto& user : presumed)
    for (auto& command : CommandsOf(request)) {
      Command& dry_run = commands.emplace_back(Command{"ACL", "DRYRUN", user});
      dry_run.insert(dry_run.end(), command.begin(), command.end());
    }
  return commands;
}

SentinelRights ParseRights(FailoverRequest request, Replies replies, UserNames& presumed) {
  const std::vector<Command> commands = CommandsOf(request);
  if (replies.size() != 1 + presumed.size() * commands.size() || !replies.front().ok()) return {};
  const UserNames users = SentinelUsersIn(replies.front()->text);
  if (users.empty() || std::exchange(presumed, users) != users) return {SentinelRights::kUnidentified};
  auto reply = replies.begin();
  for (auto& user : users)
    for (auto& command : commands) {
      ++reply;
      if (!reply->ok()) return {};
      if ((*reply)->text == "OK") continue;
      const bool has_subcommand = command[0] == "CONFIG" || command[0] == "CLIENT" || command[0] == "SENTINEL";
      return {SentinelRights::kDenied, user, has_subcommand ? command[0] + " " + command[1] : command[0]};
    }
  return {SentinelRights::kGranted};
}

void ReadSettings(const Reply& reply, NodeSettings& settings) {
  const auto all = std::make_shared<const std::map<std::string, std::string>>(SettingsIn(reply));
  auto value_of = [&](const std::string& name) {
    const auto found = all->find(name);
    return found == all->end() ? std::nullopt : std::optional(found->second);
  };
  if (!all->empty()) settings.all = all;
  settings.min_replicas_to_write = ToCount(value_of("min-replicas-to-write"));
  if (const auto save = value_of("save")) settings.saves_snapshots = !save->empty();
  if (const auto fsync = value_of("appendfsync"))
    settings.syncs_aof = (fsync == "always" || fsync == "everysec") && value_of("no-appendfsync-on-rewrite") == "no";
  if (const auto load = value_of("repl-diskless-load")) settings.loads_diskless = load != "disabled";
  settings.sync_delay_seconds =
      value_of("repl-diskless-sync") == "no" ? 0 : ToCount(value_of("repl-diskless-sync-delay"));
  settings.shutdown_timeout_seconds = ToCount(value_of("shutdown-timeout"));
}

void ReadCommands(const Reply& reply, NodeSettings& settings) {
  std::map<std::string, std::string> commands;
  for (const Reply& command : reply.items)
    if (command.text.find('|') == std::string::npos) commands.emplace("command " + command.text, "available");
  if (!commands.empty()) settings.commands = std::make_shared<const decltype(commands)>(std::move(commands));
}

// Redis 7.0 lists the rules for single commands in an order that differs between processes. Rules for categories keep
// their place, because a later one overrides what precedes it.
void SortCommandRules(std::vector<std::string_view>& rules) {
  const auto is_for_command = [](std::string_view rule) {
    return (rule.starts_with('+') || rule.starts_with('-')) && !rule.substr(1).starts_with('@');
  };
  const auto by_command = [](std::string_view a, std::string_view b) { return a.substr(1) < b.substr(1); };
  for (auto end = rules.begin(); end != rules.end();) {
    const auto begin = std::find_if(end, rules.end(), is_for_command);
    end = std::find_if_not(begin, rules.end(), is_for_command);
    std::stable_sort(begin, end, by_command);
  }
}

// Each item is a line such as "user shop on #2d7116... ~* resetchannels +@all -@admin".
void ReadUsers(const Reply& reply, NodeSettings& settings) {
  std::map<std::string, std::string> users;
  for (const Reply& line : reply.items) {
    std::vector<std::string_view> words = SplitWords(line.text, " ");
    if (words.size() < 2) continue;
    const std::string name(words[1]);
    const std::string user = "user " + name;
    SortCommandRules(words);
    std::string& rules = users[user];
    std::set<std::string_view> hashes;
    for (std::string_view word : std::span(words).subspan(2)) {
      // Versions differ in whether they list these defaults.
      if (word == "resetchannels" || word == "sanitize-payload") continue;
      if (word.starts_with('#'))
        hashes.insert(word);
      else
        rules += (rules.empty() ? "" : " ") + std::string(word);
    }
    for (std::string_view hash : hashes) settings.passwords[name].emplace(hash.substr(1));
    if (!hashes.empty())
      users[user + " passwords"] = HexSha256(Joined(std::vector<std::string>(hashes.begin(), hashes.end())));
  }
  if (!users.empty()) settings.users = std::make_shared<const decltype(users)>(std::move(users));
}
