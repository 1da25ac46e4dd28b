#include <algorithm>
#include <atomic>
#include <cstdio>
#include <map>
#include <memory>
#include <set>

#include "common/app/configuration.h"
#include "common/app/matching.h"
#include "common/app/peers.h"
#include "common/endpoint/address_claims.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/verdict/service_kind.h"
#include "common/verdict/words.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kDiscoveryTimeout = 20s;
constexpr Duration kStepTimeout = 5s;
// A target that waits for the results of others, such as the application's login, tries again every second.
constexpr Duration kIdleTimeout = 2500ms;
constexpr Duration kRecoveryTimeout = 10s;
constexpr Duration kRecheckInterval = 20ms;
// This target reads the backups one after the other, and the check does not wait for it. So its success says nothing
// about them.
constexpr std::string_view kReaderKind = "backup_contents";

struct Line {
  std::string what, rest;
};

void Print(const std::vector<Line>& lines) {
  std::size_t width = 0;
  for (auto& line : lines) width = std::max(width, line.what.size());
  for (auto& line : lines)
    std::printf("  %-*s  %s\n", static_cast<int>(width), line.what.c_str(), OneLine(line.rest).c_str());
}

// A poll that was skipped leaves the result of the one before.
bool WasPolled(const TargetState& target) { return !target.ok || target.last_success_unix_seconds > 0; }

// Whether the check waits for this target, after it has asked all targets to poll again.
bool IsAwaited(const TargetState& target, const Now& asked) {
  const Duration waited = Clock::now() - asked.at;
  if (!WasPolled(target)) return target.tried || waited < kIdleTimeout;
  const bool repeats = target.ok && target.tried && target.last_success_unix_seconds < asked.unix_seconds;
  return repeats && waited < kIdleTimeout;
}

bool HasTimeout(const Scraper& scraper) { return std::ranges::any_of(scraper.States(), &TargetState::timed_out); }

bool HasRecovered(const Scraper& scraper) {
  const auto is_up = [](const Report& report) {
    return report.now.title.empty() || report.now.grade == Grade::kGood || report.now.grade == Grade::kWarn;
  };
  return !HasTimeout(scraper) && std::ranges::all_of(scraper.Reports(Now::Read()), is_up);
}

// Polls all targets, including those that the first polls discover, and returns their states.
std::vector<TargetState> PollAll(Scraper& scraper, std::vector<Group>& groups) {
  const auto discovered = std::make_shared<std::atomic<bool>>(false);
  for (Group& group : groups)
    if (group.judge)
      group.judge->SetHooks({.poke = [&scraper, name = group.name] { scraper.Poke(name); },
                             .refresh = [discovered] { *discovered = true; }});
  scraper.Set(groups);
  const Deadline deadline = Deadline::In(kDiscoveryTimeout);
  bool has_timed_out = false;
  while (!deadline.Over()) {
    const bool ready = scraper.ready();  // Read it first, so that no discovery is missed.
    has_timed_out |= HasTimeout(scraper);
    if (discovered->exchange(false))
      scraper.Set(groups);
    else if (ready)
      break;
    else
      Deadline::In(kRecheckInterval).Sleep();
  }
  // Poll again, because some targets detect a problem only with what the others have found.
  const Now asked = Now::Read();
  for (const Group& group : groups) scraper.Poke(group.name);
  scraper.Scrape(Deadline::In(kStepTimeout), Format::kText);
  const auto is_awaited = [&](auto& target) { return IsAwaited(target, asked); };
  for (const Deadline end = Deadline::In(kDiscoveryTimeout); !end.Over(); Deadline::In(kRecheckInterval).Sleep()) {
    if (discovered->exchange(false)) scraper.Set(groups);
    has_timed_out |= HasTimeout(scraper);
    // All targets have connected at once, which can delay a busy host. The following polls show whether that was all.
    const bool may_recover = has_timed_out && Clock::now() - asked.at < kRecoveryTimeout && !HasRecovered(scraper);
    if (!may_recover && std::ranges::none_of(scraper.States(), is_awaited)) break;
  }
  // A login may still be under way, and a server may delay its refusal.
  scraper.Leave(Deadline::In(kDiscoveryTimeout));
  return scraper.States();
}

std::string ResultText(const TargetState& target) {
  if (!target.ok) return target.error.empty() ? "timed out" : target.error;
  return WasPolled(target) ? "ok" : "not polled";
}

// Prints the headline of each report, and the reasons of a bad one. That reveals a name that matches nothing, even if
// every server responds. Returns the number of reports that are down, unknown or unprotected.
int PrintReports(const std::vector<Report>& reports) {
  int bad = 0;
  for (const Report& report : reports) {
    if (report.now.title.empty()) continue;
    std::printf("  %s%s%s\n", report.name.empty() ? "" : (report.name + ": ").c_str(), report.now.title.c_str(),
                report.now.lead.empty() ? "" : (". " + report.now.lead).c_str());
    for (auto& sentence : report.unmet_objectives) std::printf("    Warning: %s\n", OneLine(sentence).c_str());
    if (report.now.grade == Grade::kGood) continue;
    const bool is_tolerated = report.now.grade == Grade::kWarn || report.awaits_first_read;
    if (!is_tolerated || report.is_unprotected) ++bad;
    for (auto& [what, words] : report.now.rows) std::printf("    %s: %s\n", what.c_str(), OneLine(words).c_str());
  }
  return bad;
}

// Those of one list are adjacent, and follow the top level. Several groups may have the same gap.
std::vector<CoverageGap> GapsOf(const std::vector<Group>& groups) {
  std::vector<CoverageGap> gaps;
  for (const Group& group : groups) {
    if (!group.gaps) continue;
    for (CoverageGap& gap : group.gaps())
      if (std::find(gaps.begin(), gaps.end(), gap) == gaps.end()) gaps.push_back(std::move(gap));
  }
  std::stable_sort(gaps.begin(), gaps.end(), [](auto& a, auto& b) { return a.entry.list < b.entry.list; });
  return gaps;
}

// The servers of each service on one machine, by the name of the service.
using ServersByService = std::map<std::string, std::set<std::string>>;

std::map<std::string, ServersByService> ServersByMachine(const std::vector<Report>& reports) {
  std::map<std::string, ServersByService> servers;
  for (const Report& report : reports)
    for (const Forecast& forecast : report.forecasts) {
      const ServiceKind& kind = TraitsOf(forecast.service);
      const std::string service =
          kind.is_entry_point ? std::string(kind.name_of_all) : ScopeInWords(forecast.service, forecast.scope);
      if (forecast.by == "part") servers[forecast.machine][service].insert(PartInWords(forecast.gone));
      if (forecast.by == "machine") servers[forecast.gone].try_emplace(service);
    }
  return servers;
}

std::string MachineLine(const DeclaredMachine& machine, bool is_own, const std::set<std::string>& containers) {
  std::vector<std::string> addresses = machine.addresses;
  std::erase_if(addresses, [&](const std::string& address) { return containers.contains(address); });
  return "machine " + machine.written_name + (is_own ? " (this host)" : "") +
         (machine.site.empty() ? "" : " at site " + machine.site) + (addresses.empty() ? "" : ": ") +
         Join(addresses, ", ");
}

// Returns what the exporter has understood of the declared machines. Their servers come from `reports`.
std::vector<std::string> MachineSummary(const std::vector<Report>& reports) {
  const MachineIndex index(DeclaredMachines(), HostName());
  const MachineList& machines = index.machines();
  std::set<std::string> containers;
  std::vector<std::string> nested;
  for (const Overlap& overlap : OverlapsIn(machines)) {
    if (overlap.kind == Overlap::kContainers) containers.insert(overlap.address);
    if (overlap.kind == Overlap::kNested)
      nested.push_back(overlap.address + " belongs to machine " + machines.at(overlap.machine).written_name +
                       ", although it lies in " + overlap.other_address + " of " +
                       machines.at(overlap.other_machine).written_name);
  }
  std::map<std::string, ServersByService> servers = ServersByMachine(reports);
  std::vector<std::string> lines;
  for (const DeclaredMachine& machine : machines) {
    lines.push_back(MachineLine(machine, &machine == index.own(), containers));
    for (const auto& [service, names] : servers[machine.name])
      lines.push_back("  serves " + service + (names.empty() ? "" : ": ") + Join({names.begin(), names.end()}, ", "));
  }
  if (!containers.empty())
    lines.push_back("on several machines, and so on this host: " + Join({containers.begin(), containers.end()}, ", "));
  lines.insert(lines.end(), nested.begin(), nested.end());
  return lines;
}

void PrintIndented(int indent, const std::string& line) { std::printf("%*s%s\n", indent, "", OneLine(line).c_str()); }

void PrintSummary(const Fields& config, const std::vector<Group>& groups, const Peers& peers,
                  const std::vector<Report>& reports) {
  const auto print = [](const std::vector<std::string>& lines) {
    for (const std::string& line : lines) PrintIndented(2, Redacted(line));
  };
  for (const Group& group : groups) print(group.summary);
  print(MachineSummary(reports));
  print(peers.aliases());
  std::vector<std::string> urls;
  for (const PeerState& peer : peers.Known()) urls.push_back(peer.url.substr(peer.url.find("://") + 3));
  if (!urls.empty()) print({"peers: " + Join(urls, ", ")});
  print(config.Omissions());
}

// The check usually precedes the first start of the exporters, so a closed port of a peer is no fault.
std::vector<std::string> StoppedPeers(const std::vector<PeerState>& peers) {
  std::vector<std::string> urls;
  for (const PeerState& peer : peers)
    if (peer.is_refused) urls.push_back(peer.url);
  return urls;
}

// Returns whether there is no error. `machines` may be partial, because sentinelctl whatif has a guard of its own. A
// peer may still have the list that this configuration replaces.
bool PrintMatching(const Scraper& scraper, const Peers& peers, const std::vector<Report>& reports) {
  std::vector<Unmatched> errors = scraper.UnmatchedSites();
  for (Unmatched& conflict : peers.Conflicts()) errors.push_back(std::move(conflict));
  const Matching matching = MatchMachines(reports, peers.Known(), errors);
  std::set<std::string> undecided = matching.empty_machines;
  std::set<std::string> printed;
  bool has_error = false;
  for (const Unmatched& entry : matching.unmatched) {
    const bool lacks_server = entry.kind == Unmatched::kMachineWithoutServer;
    const bool is_error = lacks_server || std::ranges::count(errors, entry) > 0;
    has_error |= is_error;
    if (printed.insert(entry.text).second) PrintIndented(2, (is_error ? "Error: " : "Warning: ") + entry.text);
    if (lacks_server) undecided.erase(entry.name);
  }
  const std::vector<std::string> stopped = StoppedPeers(peers.Known());
  const bool are_all_stopped = !stopped.empty() && stopped.size() == peers.Known().size();
  if (!stopped.empty())
    PrintIndented(2, are_all_stopped ? "The peers are not running yet."
                                     : "These peers are not running yet: " + Join(stopped, ", "));
  if (!undecided.empty() && !are_all_stopped)
    PrintIndented(2, "Warning: No server was found on " + Joined({undecided.begin(), undecided.end()}) +
                         ". Correct the addresses under machines, or list the exporter that has one under peers.");
  return !has_error;
}

void PrintMissingCommands(const std::vector<CoverageGap>& gaps) {
  for (const CoverageGap& gap : gaps) {
    if (gap.commands.empty() && !gap.lines.empty()) continue;
    std::printf("\n%s\n", OneLine(gap.why).c_str());
    for (const std::string& command : gap.commands) PrintIndented(4, command);
  }
}

// Prints an excerpt of the configuration, so that the user sees where each line belongs.
void PrintMissingLines(const std::vector<CoverageGap>& gaps) {
  if (std::all_of(gaps.begin(), gaps.end(), [](auto& gap) { return gap.lines.empty(); })) return;
  std::puts(
      "\n# Optional: for full coverage, merge the lines that apply into the configuration. Replace the words in "
      "capitals.");
  CoverageGap::Entry current;
  for (const CoverageGap& gap : gaps) {
    if (gap.lines.empty()) continue;
    if (gap.entry.list != current.list) PrintIndented(0, gap.entry.list + ":");
    if (gap.entry != current) {
      PrintIndented(2, "- name: " + Quoted(gap.entry.name));
      if (!gap.entry.site.empty()) PrintIndented(4, "site: " + Quoted(gap.entry.site));
    }
    current = gap.entry;
    const int indent = current.list.empty() ? 0 : 4;
    PrintIndented(indent, "# " + gap.why);
    for (const std::string& line : gap.lines) PrintIndented(indent, line);
  }
}

}  // namespace

int CheckConfig(const Exporter& exporter, const std::string& file, const std::string& drop_in_yaml, bool connect) {
  auto config = OpenConfiguration(exporter, file, drop_in_yaml);
  Peers peers;
  auto groups = config.ok() ? peers.Load(exporter, *config, {}) : config.status();
  if (auto warnings = config.ok() ? config->Warnings() : ""; !warnings.empty())
    std::fprintf(stderr, "%s\n", warnings.c_str());
  if (!groups.ok()) {
    for (const std::string& omission : config.ok() ? config->Omissions() : std::vector<std::string>())
      std::fprintf(stderr, "%s\n", omission.c_str());
    std::fprintf(stderr, "%s\n", std::string(groups.status().message()).c_str());
    return 1;
  }
  if (!connect) {
    PrintSummary(*config, *groups, peers, {});
    std::puts("the configuration is valid; --check-config=connect also queries the servers");
    return 0;
  }
  int works = 0;
  int fails = 0;
  int not_polled = 0;
  std::vector<Line> lines;
  // It is never destroyed, because a target may be stuck in a system call when the program ends.
  Scraper& scraper = *new Scraper;
  const std::vector<TargetState> targets = PollAll(scraper, *groups);
  const std::vector<std::string> stopped = StoppedPeers(peers.Known());
  const std::vector<Report> reports = scraper.Reports(Now::Read());
  for (const TargetState& target : targets) {
    if (target.kind == kReaderKind && target.ok) {
      if (std::ranges::any_of(reports, &Report::awaits_first_read))
        lines.push_back({target.what, target.name + ": not read yet"});
      continue;
    }
    const bool is_stopped_peer = target.kind == kPeerKind && std::ranges::count(stopped, target.name) > 0;
    if (is_stopped_peer || target.kind == kMachineNamesKind) continue;
    ++(!target.ok ? fails : WasPolled(target) ? works : not_polled);
    lines.push_back({target.what, target.name + ": " + ResultText(target)});
  }
  PrintSummary(*config, *groups, peers, reports);
  std::puts("");
  Print(lines);
  const bool is_up = PrintReports(reports) == 0;
  const bool good = PrintMatching(scraper, peers, reports) && is_up && fails == 0;
  const int total = works + fails + not_polled;
  std::printf("%d of %d %s ok", works, total, total == 1 ? "target is" : "targets are");
  if (not_polled > 0) std::printf(", %d %s not polled", not_polled, not_polled == 1 ? "was" : "were");
  std::printf(": the configuration is %s\n", good ? "valid" : "valid, but see the problems above");
  const std::vector<CoverageGap> gaps = GapsOf(*groups);
  PrintMissingCommands(gaps);
  PrintMissingLines(gaps);
  return good ? 0 : 1;
}
