#include "common/pages/service_map.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "common/pages/report_parts.h"
#include "common/pages/site_failure.h"
#include "common/text/quantity.h"
#include "common/verdict/words.h"

namespace {

constexpr std::size_t kServersShown = 5;   // In one box.
constexpr std::size_t kMachinesShown = 8;  // In one column.

using MappedList = std::vector<const MappedForecast*>;

struct MachineBox {
  std::string site;
  MappedList servers;  // The forecasts for its parts.
  MappedList losses;   // Those for the whole machine, one for each service.
};

struct SiteColumn {
  std::vector<HtmlItem> boxes;
  MappedList losses;
};

// Shows the first `shown` items, and collapses the rest.
std::string CollapsedAfter(const std::vector<HtmlItem>& items, std::size_t shown, const std::string& id,
                           const std::string& what) {
  std::string html;
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (i == shown) {
      const auto bad = std::count_if(items.begin() + static_cast<std::ptrdiff_t>(i), items.end(),
                                     [](auto& item) { return item.bad; });
      html += "<details id=\"" + TextHtml(id) + "\">" +
              Tag("summary", Quantity(items.size() - i, "more " + what, "more " + what + "s") +
                                 (bad > 0 ? ", " + std::to_string(bad) + " with a problem" : ""));
    }
    html += items.at(i).html;
  }
  return html + (items.size() > shown ? "</details>" : "");
}

// The active server of a service that is down may pass its own checks, as it does behind a lock.
bool IsAffected(const MappedForecast& server) {
  return server.forecast->healthy.IsNo() || (server.service_is_down && !server.forecast->active_part.empty());
}

// "10.0.0.1:2379" becomes "10.0.0.1". The table of forecasts has the whole name.
std::string WithoutPort(const std::string& name) {
  const std::size_t colon = name.find_last_not_of("0123456789");
  const bool ends_like_port = colon != name.npos && name.at(colon) == ':';
  const bool is_bare_ipv6 = name.find(':') != colon && name.find("]:") == name.npos;
  return ends_like_port && !is_bare_ipv6 ? name.substr(0, colon) : name;
}

// A server without a role is named after its kind, as "etcd 10.0.0.1" is. The kind then serves as its role.
std::pair<std::string, std::string> NameAndRole(const Forecast& server) {
  if (!server.role.empty()) return {server.gone, server.role};
  if (!server.active_part.empty()) return {server.gone, "active"};
  const std::size_t blank = server.gone.find(' ');
  if (blank == std::string::npos) return {server.gone, ""};
  const std::string kind = server.gone.substr(0, blank);
  return {server.gone.substr(blank + 1), kind == "place" ? "location" : kind};
}

// A row of mark, service, server and role. The mark and the words carry the state, so that it needs no colour.
HtmlItem ServerLine(const MappedForecast& mapped) {
  const Forecast& server = *mapped.forecast;
  const bool affected = IsAffected(mapped);
  const char* mark = affected ? "&#x2715;" : server.healthy.IsYes() ? "&#x2713;" : "&ndash;";
  auto [name, role] = NameAndRole(server);
  if (affected && !role.empty()) role += ", ";
  if (affected) role += server.healthy.IsNo() ? "not healthy" : "service down";
  if (!affected) name = WithoutPort(name);
  return {std::string(affected ? "<p class=affected>" : "<p>") + "<span aria-hidden=true>" + mark + "</span>" +
              Tag("span", ServiceLabel(server)) + " " + Tag("span", name) + " " +
              Tag(server.active_part.empty() ? "span" : "b", role) + "</p>\n",
          affected};
}

// Affected servers come first, then active ones. Two exporters may report the same one.
std::vector<HtmlItem> ServerLines(MappedList servers) {
  std::stable_sort(servers.begin(), servers.end(), [](auto* a, auto* b) {
    const auto rank = [](const MappedForecast& server) {
      return std::pair(IsAffected(server), !server.forecast->active_part.empty());
    };
    return rank(*a) > rank(*b);
  });
  std::vector<HtmlItem> lines;
  std::set<std::pair<std::string, std::string>> listed;
  for (const MappedForecast* server : servers)
    if (listed.emplace(ServiceLabel(*server->forecast), server->forecast->gone).second)
      lines.push_back(ServerLine(*server));
  return lines;
}

std::string LossWords(After after, std::optional<double> seconds, bool of_databases) {
  const std::string time = seconds > 0 ? " up to " + RoundedInWords(*seconds) : "";
  switch (after) {
    case After::kWorks:
      return time.empty() ? "no impact" : "a stall of" + time;
    case After::kTakesOver:
      return time.empty() ? "failover" : "failover, down" + time;
    case After::kByHand:
      return of_databases ? "down until a manual failover" : "manual action";
    case After::kDown:
      return "outage";
    case After::kUnknown:
      break;
  }
  return "unknown";
}

// One impact, and the services that it concerns.
std::string ImpactHtml(After after, const MappedList& losses) {
  std::optional<double> seconds;
  std::set<std::string> services;
  bool of_databases = true;
  for (const MappedForecast* loss : losses) {
    seconds = std::max(seconds, loss->forecast->seconds);
    if (loss->forecast->after != after || (after == After::kWorks && !(loss->forecast->seconds > 0))) continue;
    services.insert(ServiceLabel(*loss->forecast));
    of_databases = of_databases && IsDatabase(*loss->forecast);
  }
  const bool bad = after > After::kTakesOver;
  return Tag(bad ? "b class=bad" : "b", (bad ? "\u26a0\ufe0e " : "") + LossWords(after, seconds, of_databases)) +
         (services.empty() ? "" : " " + Tag("small", Joined({services.begin(), services.end()})));
}

// The worst impact, and each further one that needs an operator. The outage of a site's own cache must not hide that
// the database stops, too.
std::string LossHtml(const MappedList& losses) {
  std::set<After, std::greater<>> impacts;
  for (const MappedForecast* loss : losses) impacts.insert(loss->forecast->after);
  std::string html;
  for (const After after : impacts)
    if (html.empty() || after > After::kTakesOver) html += (html.empty() ? "" : "; ") + ImpactHtml(after, losses);
  return html.empty() ? "" : "<div class=loss>If it fails: " + html + "</div>\n";
}

HtmlItem BoxHtml(const std::string& name, const MachineBox& box) {
  const std::vector<HtmlItem> lines = ServerLines(box.servers);
  const bool bad = !lines.empty() && lines.at(0).bad;
  return {std::string(bad ? "<article class=hit>" : "<article>") + Tag("h4", name) +
              CollapsedAfter(lines, kServersShown, "servers " + name, "server") + LossHtml(box.losses) + "</article>\n",
          bad};
}

}  // namespace

std::string ServiceMapHtml(const std::vector<MappedForecast>& forecasts) {
  std::map<std::string, MachineBox> machines;
  std::map<std::string, SiteColumn> sites;
  for (const MappedForecast& mapped : forecasts) {
    const Forecast& forecast = *mapped.forecast;
    if (forecast.by == "site") sites[forecast.gone].losses.push_back(&mapped);
    if (mapped.machine.empty()) continue;
    MachineBox& box = machines[mapped.machine];
    (forecast.by == "part" ? box.servers : box.losses).push_back(&mapped);
    // A configuration without sites has one named "local", which yields to any other.
    if (box.site.empty() || (box.site == "local" && !forecast.site.empty())) box.site = forecast.site;
  }
  if (machines.empty()) return "";
  for (auto& [name, box] : machines) sites[box.site].boxes.push_back(BoxHtml(name, box));
  std::erase_if(sites, [](auto& site) { return site.second.boxes.empty(); });
  std::string columns;
  std::string without_site;
  for (auto& [name, column] : sites) {
    if (column.boxes.size() > kMachinesShown)
      std::stable_partition(column.boxes.begin(), column.boxes.end(), [](auto& box) { return box.bad; });
    const bool is_only_column = sites.size() == 1 && (name.empty() || name == "local");
    const std::string head =
        is_only_column ? "" : Tag("h3", name.empty() ? "Site not known" : "Site " + name) + LossHtml(column.losses);
    (name.empty() ? without_site : columns) +=
        "<div>" + head + "<div class=boxes>" +
        CollapsedAfter(column.boxes, kMachinesShown, "machines " + name, "machine") + "</div></div>\n";
  }
  return "<section><h2>Machines</h2><div class=map>\n" + columns + without_site + "</div></section>\n";
}
