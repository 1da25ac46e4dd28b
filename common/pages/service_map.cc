#include "common/pages/service_map.h"

#include <algorithm>
#include <map>
#include <set>

#include "common/pages/combined_forecasts.h"
#include "common/pages/report_parts.h"
#include "common/text/quantity.h"

namespace {

constexpr std::size_t kServersShown = 5;   // In one box.
constexpr std::size_t kMachinesShown = 8;  // In one column.
constexpr std::size_t kGapsShown = 2;      // The table has that of each failure.

using MappedList = std::vector<const MappedForecast*>;

struct MachineBox {
  std::string site;
  MappedList servers;  // The forecasts for its parts.
  const MappedFailure* loss = nullptr;
};

struct SiteColumn {
  std::vector<HtmlItem> boxes;
  const MappedFailure* loss = nullptr;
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
  if (!server.is_current) return false;
  const bool service_is_down = server.report->now.grade == Grade::kDown;
  return server.forecast->healthy.IsNo() || (service_is_down && !server.forecast->active_part.empty());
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
  const char* mark = !mapped.is_current ? "?" : affected ? "&#x2715;" : server.healthy.IsYes() ? "&#x2713;" : "&ndash;";
  auto [name, role] = NameAndRole(server);
  const bool has_remark = affected || !mapped.is_current;
  if (has_remark && !role.empty()) role += ", ";
  if (has_remark) role += !mapped.is_current ? "unknown" : server.healthy.IsNo() ? "not healthy" : "service down";
  if (!affected) name = WithoutPort(name);
  const char* begin = !mapped.is_current ? "<p class=silent>" : affected ? "<p class=affected>" : "<p>";
  return {std::string(begin) + "<span aria-hidden=true>" + mark + "</span>" + Tag("span", mapped.service) + " " +
              Tag("span", name) + " " + Tag(server.active_part.empty() ? "span" : "b", role) + "</p>\n",
          affected};
}

// Affected servers come first, then active ones. Two exporters may report the same one, and a silent one then yields.
std::vector<HtmlItem> ServerLines(MappedList servers) {
  using Name = std::pair<std::string, std::string>;
  const auto name_of = [](auto* server) { return Name(server->service, server->forecast->gone); };
  std::set<Name> current;
  for (const MappedForecast* server : servers)
    if (server->is_current) current.insert(name_of(server));
  std::erase_if(servers, [&](auto* server) { return !server->is_current && current.contains(name_of(server)); });
  std::stable_sort(servers.begin(), servers.end(), [](auto* a, auto* b) {
    const auto rank = [](const MappedForecast& server) {
      return std::pair(IsAffected(server), !server.forecast->active_part.empty());
    };
    return rank(*a) > rank(*b);
  });
  std::vector<HtmlItem> lines;
  std::set<Name> listed;
  for (const MappedForecast* server : servers)
    if (listed.insert(name_of(server)).second) lines.push_back(ServerLine(*server));
  return lines;
}

// A switchover is advised only if nothing else prevents a yes, and a successor is ready.
std::string PlannedWorkText(const MappedFailure& failure) {
  const Tri is_safe = IsSafe(failure.planned);
  if (is_safe.IsYes()) return "may be switched off";
  if (is_safe.IsUnknown()) return "do not switch off: the impact is unknown";
  if (!IsSafe(failure.selection).IsYes()) return "do not switch off";
  std::set<std::string> active;
  for (const ReportedForecast& forecast : failure.planned.forecasts)
    if (IsSafe(forecast).IsNo()) active.insert(ServiceText(forecast));
  return "do not switch off before a switchover of " + Joined({active.begin(), active.end()});
}

std::string LossHtml(const MappedFailure* loss) {
  if (loss == nullptr) return "";
  return "<div class=loss>If it fails: <div>" + ImpactHtml(loss->selection) +
         "</div>Planned work: " + Tag("span", PlannedWorkText(*loss)) + "</div>" + WhyMilderHtml(loss->selection) +
         "\n";
}

// The peers are polled only every few seconds, while whatif waits for a fresh poll of the servers.
std::string SwitchOffHtml(const std::vector<MappedFailure>& failures) {
  std::vector<std::string> names;
  for (const MappedFailure& failure : failures)
    if (failure.by == "machine" && IsSafe(failure.planned).IsYes()) names.push_back(failure.name);
  if (names.empty()) return Tag("p", "No machine may be switched off now.");
  return "<p>" +
         TextHtml((names.size() == 1 ? "May be switched off now: " : "May be switched off now, one at a time: ") +
                  Joined(names)) +
         ". Confirm it with <code>sentinelctl whatif --planned NAME</code>.</p>";
}

std::string SiteHeadingHtml(const std::string& name, bool is_down) {
  if (name.empty()) return Tag("h3", "Site not known");
  return is_down ? Tag("h3 class=affected", "\u2715 Site " + name + " is down") : Tag("h3", "Site " + name);
}

// Says why the impact of a machine or site is unknown.
std::string GapsHtml(const std::vector<MappedFailure>& failures) {
  std::set<std::string> shown;
  std::string html;
  for (const MappedFailure& failure : failures) {
    const std::string& gap = failure.selection.gap;
    if (failure.by != "part" && !gap.empty() && shown.size() < kGapsShown && shown.insert(gap).second)
      html += Tag("p class=gap", "The impact of " + std::string(failure.by) + " " + failure.name +
                                     " is not fully known: " + gap + ".");
  }
  return html;
}

HtmlItem BoxHtml(const std::string& name, const MachineBox& box) {
  const std::vector<HtmlItem> lines = ServerLines(box.servers);
  const bool bad = !lines.empty() && lines.at(0).bad;
  return {std::string(bad ? "<article class=hit>" : "<article>") + Tag("h4", name) +
              CollapsedAfter(lines, kServersShown, "servers " + name, "server") + LossHtml(box.loss) + "</article>\n",
          bad};
}

}  // namespace

std::string ServiceMapHtml(const std::vector<MappedForecast>& forecasts, const std::vector<MappedFailure>& failures,
                           const std::set<std::string>& lost_sites) {
  std::map<std::string, MachineBox> machines;
  std::map<std::string, SiteColumn> sites;
  for (const MappedForecast& mapped : forecasts) {
    const Forecast& forecast = *mapped.forecast;
    if (mapped.machine.empty()) continue;
    MachineBox& box = machines[mapped.machine];
    if (forecast.by == "part") box.servers.push_back(&mapped);
    // A configuration without sites has one named "local", which yields to any other.
    if (box.site.empty() || (box.site == "local" && !forecast.site.empty())) box.site = forecast.site;
  }
  if (machines.empty()) return "";
  for (const MappedFailure& failure : failures) {
    if (failure.by == "machine") machines.at(failure.name).loss = &failure;
    if (failure.by == "site") sites[failure.name].loss = &failure;
  }
  for (auto& [name, box] : machines) sites[box.site].boxes.push_back(BoxHtml(name, box));
  std::erase_if(sites, [](auto& site) { return site.second.boxes.empty(); });
  std::string columns;
  std::string without_site;
  for (auto& [name, column] : sites) {
    if (column.boxes.size() > kMachinesShown)
      std::stable_partition(column.boxes.begin(), column.boxes.end(), [](auto& box) { return box.bad; });
    const bool is_only_column = sites.size() == 1 && (name.empty() || name == "local");
    const std::string head =
        is_only_column ? "" : SiteHeadingHtml(name, lost_sites.contains(name)) + LossHtml(column.loss);
    (name.empty() ? without_site : columns) +=
        "<div>" + head + "<div class=boxes>" +
        CollapsedAfter(column.boxes, kMachinesShown, "machines " + name, "machine") + "</div></div>\n";
  }
  return "<section><h2>Machines</h2>" + SwitchOffHtml(failures) + "<div class=map>\n" + columns + without_site +
         "</div>" + GapsHtml(failures) + "</section>\n";
}
