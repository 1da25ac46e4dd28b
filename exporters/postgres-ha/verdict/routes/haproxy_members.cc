#include "exporters/postgres-ha/verdict/routes/haproxy_members.h"

#include "common/endpoint/host_port.h"

namespace {

// Whether `text` contains `word` between separators.
bool Mentions(const std::string& text, const std::string& word) {
  constexpr std::string_view kBetween = "_:/[]";
  auto between = [&](std::size_t i) { return i >= text.size() || kBetween.find(text[i]) != kBetween.npos; };
  if (word.empty()) return false;
  for (std::size_t at = text.find(word); at != text.npos; at = text.find(word, at + 1))
    if ((at == 0 || between(at - 1)) && between(at + word.size())) return true;
  return false;
}

// Scores a match, where 0 means none. The scores are even, so that the site can break a tie.
int FitOf(const HaproxyServer& server, const MemberId& id, const Member& member) {
  if (server.address == ToText({member.address.host, member.address.port})) return 8;
  if (server.server == id.name) return 6;
  const std::string text = server.server + '/' + server.address;
  if (Mentions(text, member.address.host)) return Mentions(text, std::to_string(member.address.port)) ? 4 : 2;
  return Mentions(text, id.name) ? 2 : 0;
}

}  // namespace

Members::const_iterator MemberOf(const HaproxyServer& server, const std::string& site, const Members& members) {
  auto best = members.end();
  int best_fit = 0;
  for (auto it = members.begin(); it != members.end(); ++it) {
    // Sites often share one haproxy.cfg, which then names containers that only the other site has.
    if (server.status == "MAINT (resolution)" && it->first.site != site) continue;
    int fit = FitOf(server, it->first, it->second);
    if (fit > 0 && it->first.site == site) ++fit;
    if (fit <= best_fit) continue;
    best = it;
    best_fit = fit;
  }
  return best;
}

std::string_view HaproxyStateOf(std::string_view status) {
  if (status == "no check") return "no_check";
  const std::string_view word = status.substr(0, status.find(' '));
  const bool changing = status.find('/') != status.npos;
  if (word == "UP") return changing ? "going_down" : "up";
  if (word == "DOWN") return changing ? "going_up" : "down";
  if (word == "MAINT") return "maint";
  if (word == "DRAIN") return "drain";
  if (word == "NOLB") return "nolb";
  return "";
}

bool IsDisabled(const HaproxyServer& server) {
  const std::string_view state = HaproxyStateOf(server.status);
  return state == "maint" || state == "drain" || server.weightless;
}

std::set<std::string> RecogniseWriteProxies(const std::string& configured, const HaproxyLook& look,
                                            const std::string& site, const Members& members, Instant now) {
  if (configured != kUsualWriteProxy) return {};
  const Roles roles = RolesAt(members, now);
  std::set<std::string> with_leader, with_standby, ruled_out;
  for (auto& server : look.servers) {
    if (server.proxy == configured) return {};
    const auto member = MemberOf(server, site, members);
    const auto role = member == members.end() ? roles.end() : roles.find(member->first);
    const bool leads = role != roles.end() && role->second;
    if (server.up.IsYes()) (leads ? with_leader : ruled_out).insert(server.proxy);
    if (role != roles.end() && !leads) with_standby.insert(server.proxy);
  }
  std::erase_if(with_leader, [&](auto& proxy) { return ruled_out.contains(proxy) || !with_standby.contains(proxy); });
  return with_leader;
}
