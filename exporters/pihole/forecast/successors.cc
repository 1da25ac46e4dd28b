// Decides which differences between two Pi-holes matter. The probes already cover a Pi-hole that has no upstream, does
// not block, or does not listen at its address.
#include <algorithm>
#include <limits>
#include <set>

#include "common/endpoint/cidr.h"
#include "common/text/strings.h"
#include "exporters/pihole/forecast/forecast.h"

namespace {

constexpr char kListedNames[] = "names on its lists";
constexpr char kRateLimit[] = "dns.rateLimit";
constexpr char kInterface[] = "dns.interface";

// The components of drift whose entries a successor needs. It may have more.
constexpr const char* kNeededComponents[] = {"groups",    "lists",      "domains",   "clients",
                                             "dns_hosts", "dns_cnames", "dhcp_hosts"};

double SettingNumber(std::string_view value) { return static_cast<double>(ParseExact<long long>(value).value_or(0)); }

std::string SettingOf(const PiholeSettings& settings, const std::string& name) {
  const auto found = settings.find(name);
  return found == settings.end() ? "" : found->second;
}

// Pi-holes download the same lists on different days.
bool HasEnoughNames(const std::string& lost, const std::string& successor) {
  return SettingNumber(successor) >= 0.8 * SettingNumber(lost);
}

bool HasFarFewerNames(const std::string& lost, const std::string& successor) {
  return SettingNumber(successor) < 0.5 * SettingNumber(lost);
}

// A rate limit is one property, "1000 per 60", because neither of its two keys means anything alone.
struct RateLimit {
  std::string text = "off";
  double burst = std::numeric_limits<double>::infinity();
  double per_second = std::numeric_limits<double>::infinity();
};

RateLimit RateLimitOf(const PiholeSettings& settings) {
  const std::string count = SettingOf(settings, "dns.rateLimit.count");
  const std::string interval = SettingOf(settings, "dns.rateLimit.interval");
  const double burst = SettingNumber(count);
  if (burst == 0) return {};
  return {count + " per " + interval, burst, burst / std::max(1.0, SettingNumber(interval))};
}

DifferenceRule RuleFor(const RateLimit& lost, const RateLimit& successor) {
  using enum DifferenceEffect;
  // The same rate in shorter intervals would still cut off a burst.
  if (successor.burst >= lost.burst && successor.per_second >= lost.per_second) return {kRateLimit, kHarmless};
  if (successor.per_second < 0.5 * lost.per_second)
    return {kRateLimit, kBreaking, "it would refuse busy clients and routers"};
  return {kRateLimit, kUnknown};
}

bool UsesOneInterface(const std::string& mode) { return mode == "SINGLE" || mode == "BIND"; }

bool ServesAsManyNetworks(const std::string& lost, const std::string& successor) {
  return successor == "ALL" || (UsesOneInterface(lost) && UsesOneInterface(successor));
}

bool ServesOnlyItsNetwork(const std::string& lost, const std::string& successor) {
  return successor == "LOCAL" && (lost == "ALL" || UsesOneInterface(lost));
}

// Maps the entries of a list to what they stand for, and leaves out those for which that is empty.
using Meaning = std::string (*)(std::string_view entry);

std::set<std::string> MeaningsOf(const std::string& list, Meaning meaning) {
  std::set<std::string> meanings;
  if (const auto json = Json::Parse(list); json.ok())
    for (JsonView entry : json->view().Items()) meanings.insert(meaning(Trim(entry.String().value_or(""))));
  meanings.erase("");
  return meanings;
}

template <Meaning meaning>
bool LacksSome(const std::string& lost, const std::string& successor) {
  return !std::ranges::includes(MeaningsOf(successor, meaning), MeaningsOf(lost, meaning));
}

template <Meaning meaning>
bool HasTheSame(const std::string& lost, const std::string& successor) {
  return MeaningsOf(lost, meaning) == MeaningsOf(successor, meaning);
}

// An entry of dns.revServers is "true,192.168.0.0/24,192.168.0.1#53,lan". The domain is optional.
std::string EnabledForwarding(std::string_view entry) { return entry.starts_with("true,") ? AsciiLower(entry) : ""; }

// Each Pi-hole may reach the router at another address.
std::string ForwardedNames(std::string_view entry) {
  const std::vector<std::string_view> fields = Split(entry, ',');
  if (fields.size() < 3 || fields.at(0) != "true") return "";
  return std::string(fields.at(1)) + "," + (fields.size() > 3 ? AsciiLower(fields.at(3)) : "");
}

bool ForwardsAsMuch(const std::string& lost, const std::string& successor) {
  return !LacksSome<EnabledForwarding>(lost, successor);
}

bool BeginsWithAny(std::string_view line, std::initializer_list<std::string_view> beginnings) {
  return std::ranges::any_of(beginnings, [&](std::string_view beginning) { return line.starts_with(beginning); });
}

// Usually only one Pi-hole serves DHCP.
std::string LineAboutDns(std::string_view line) {
  const bool is_harmless =
      BeginsWithAny(line, {"#", "dhcp-", "log-", "edns-packet-max=", "min-cache-ttl=", "max-cache-ttl="});
  return is_harmless ? "" : std::string(line);
}

// The names that a line for dnsmasq defines or forwards, without their address.
std::string NamesOfLine(std::string_view line) {
  if (BeginsWithAny(line, {"address=/", "server=/"})) return AsciiLower(line.substr(0, line.rfind('/')));
  const bool is_record = BeginsWithAny(line, {"host-record=", "cname=", "srv-host=", "mx-host=", "rev-server="});
  return is_record ? AsciiLower(line.substr(0, line.find(','))) : "";
}

// An older version lacks the key, and behaves as its default does.
bool IsDefaultOfNewerVersion(const std::string& lost, const std::string& successor) {
  return lost + successor == "true";
}

const DifferenceRules& PiholeRules() {
  using enum DifferenceEffect;
  static const auto* rules = new DifferenceRules{
      {// Its own addresses, which the probes test.
       {"dns.port|dns.reply.host.*|dns.reply.blocking.IPv*|dns.piholePTR", kHarmless},
       // Tuning, logging and statistics.
       {"dns.cache.*|dns.blockTTL|dns.queryLogging|dns.showDNSSEC|dns.ignoreLocalhost|dns.analyzeOnlyAandAAAA",
        kHarmless},
       {"misc.privacylevel|misc.delay_startup|misc.nice|misc.addr2line|misc.extraLogging|misc.readOnly", kHarmless},
       {"misc.normalizeCPU|misc.hide_*|misc.check.*", kHarmless},
       {"dns.localise|dns.domain.local|dns.specialDomains.designatedResolver", kHarmless, {}, IsDefaultOfNewerVersion},
       {"dns.rateLimit.*", kHarmless},
       {"dns.listeningMode", kHarmless, {}, ServesAsManyNetworks},
       {"dns.listeningMode", kBreaking, "it would ignore clients in other networks", ServesOnlyItsNetwork},
       {"dns.revServers", kHarmless, {}, ForwardsAsMuch},
       {"dns.revServers", kBreaking, "it would not resolve the router's names", LacksSome<ForwardedNames>},
       {"misc.dnsmasq_lines", kHarmless, {}, HasTheSame<LineAboutDns>},
       {"misc.dnsmasq_lines", kBreaking, "it would not resolve some local names", LacksSome<NamesOfLine>},
       {"dns_hosts|dns_cnames", kBreaking, "it would not resolve some local names"},
       {kListedNames, kHarmless, {}, HasEnoughNames},
       {kListedNames, kBreaking, "it would not block most of them", HasFarFewerNames}},
      "misc.dnsmasq_lines"};
  return *rules;
}

// What is compared of two Pi-holes. Equal properties may be left out.
struct PiholePair {
  ServerProperties lost, successor;
  DifferenceRules rules = PiholeRules();
  std::vector<std::string> uncompared;
  std::optional<Instant> observed;

  void Add(const std::string& name, const std::string& of_lost, const std::string& of_successor) {
    if (of_lost == of_successor) return;
    lost[name] = of_lost;
    successor[name] = of_successor;
  }
};

// Interfaces have other names on other hardware. A probe from another machine shows that the right one is in use.
bool IsInterfaceUntested(const PiholeSnapshot& pihole, const PiholeSettings& settings) {
  const bool is_probed_locally = IsLoopbackIp(pihole.dns_server.host) || pihole.dns_server.host == "localhost";
  return is_probed_locally && UsesOneInterface(SettingOf(settings, "dns.listeningMode"));
}

PiholePair PairOf(const PiholeSnapshot& lost, const PiholeSnapshot& successor, const PiholesSnapshot& snapshot) {
  const Instant now = snapshot.now.at;
  const ApiSnapshot& first = lost.api.snapshot();
  const ApiSnapshot& second = successor.api.snapshot();
  PiholePair pair;
  if (first.settings.Fresh(now) != nullptr && second.settings.Fresh(now) != nullptr) {
    const PiholeSettings& of_lost = *first.settings.value;
    const PiholeSettings& of_successor = *second.settings.value;
    for (const PiholeSettings* settings : {&of_lost, &of_successor})
      for (auto& [name, value] : *settings)
        if (name != kInterface || IsInterfaceUntested(successor, of_successor))
          pair.Add(name, SettingOf(of_lost, name), SettingOf(of_successor, name));
    const RateLimit lost_limit = RateLimitOf(of_lost);
    const RateLimit successor_limit = RateLimitOf(of_successor);
    pair.Add(kRateLimit, lost_limit.text, successor_limit.text);
    pair.rules.rules.push_back(RuleFor(lost_limit, successor_limit));
    pair.observed = std::min(first.settings.at, second.settings.at);
  } else {
    pair.uncompared.push_back("settings");
  }
  for (const char* component : kNeededComponents) {
    const auto count = snapshot.drift.CountShared(lost.name, successor.name, component, now);
    if (!count)
      pair.uncompared.push_back(component);
    else if (count->shared < count->own)
      pair.Add(component, std::to_string(count->own) + (count->own == 1 ? " entry" : " entries"),
               std::to_string(count->shared) + " of them");
  }
  const auto names_of = [&](const ApiSnapshot& api) -> std::string {
    const QuerySummary* summary = api.summary.Fresh(now);
    if (summary == nullptr || !summary->gravity_domains) return "";
    return std::to_string(static_cast<long long>(std::clamp(*summary->gravity_domains, 0.0, 1e15)));
  };
  if (!names_of(first).empty() && !names_of(second).empty()) pair.Add(kListedNames, names_of(first), names_of(second));
  return pair;
}

ServerComparison ComparePair(const PiholeSnapshot& lost, const PiholeSnapshot& successor, const PiholePair& pair) {
  return CompareServers({lost.name, pair.lost}, {successor.name, pair.successor}, pair.rules, pair.observed);
}

DifferenceEffect WorstEffect(const ServerComparison& comparison) {
  return comparison.differences.empty() ? DifferenceEffect::kHarmless : comparison.differences.at(0).effect;
}

// A difference must not vanish because the API that showed it has failed.
bool HasLostSightOfSettings(const PiholeSnapshot& pihole, Instant now) {
  const Part<PiholeSettings>& settings = pihole.api.snapshot().settings;
  return pihole.filters && settings.interval > Duration::zero() && settings.Fresh(now) == nullptr;
}

void AssumeWhatSettingsHide(const PiholeSnapshot& lost, const PiholeSnapshot& successor, Instant now, Checklist& list) {
  const PiholeSettings* of_lost = lost.api.snapshot().settings.Fresh(now);
  const PiholeSettings* of_successor = successor.api.snapshot().settings.Fresh(now);
  if (of_lost != nullptr && SettingOf(*of_lost, "misc.etc_dnsmasq_d") == "true")
    list.Assume("The other Pi-holes have the files that " + lost.name + " reads from /etc/dnsmasq.d.");
  if (of_successor != nullptr && UsesOneInterface(SettingOf(*of_successor, "dns.listeningMode")))
    list.Assume("All clients reach " + successor.name + " through the interface on which it listens.");
}

}  // namespace

void CheckReplacements(const PiholeSnapshot& lost, const std::vector<const PiholeSnapshot*>& successors,
                       const PiholesSnapshot& snapshot, Checklist& list) {
  const Instant now = snapshot.now.at;
  std::optional<ServerComparison> worst;
  for (const PiholeSnapshot* successor : successors) {
    if (successor->lists_incomplete && !lost.lists_incomplete)
      list.Unknown("lists_loaded", successor->name + " has not loaded all its lists.", "Run pihole -g there.");
    for (const PiholeSnapshot* pihole : {&lost, successor})
      if (lost.filters && HasLostSightOfSettings(*pihole, now))
        list.Unknown("settings_known", "The settings of " + pihole->name + " cannot be read.",
                     "Restore the exporter's access to its API.");
    const PiholePair pair = PairOf(lost, *successor, snapshot);
    if (pair.uncompared.size() > std::size(kNeededComponents))
      list.Assume("The other Pi-holes have the settings and lists of " + lost.name + ": not all are compared.");
    else if (!pair.uncompared.empty())
      list.Assume("The other Pi-holes have the " + Joined(pair.uncompared) + " of " + lost.name +
                  ": they are not compared.");
    AssumeWhatSettingsHide(lost, *successor, now, list);
    ServerComparison comparison = ComparePair(lost, *successor, pair);
    const bool has_evidence = comparison.observed || !comparison.differences.empty();
    if (has_evidence && (!worst || WorstEffect(comparison) > WorstEffect(*worst))) worst = std::move(comparison);
  }
  if (worst) CheckDifferences(*worst, list);
}

std::vector<ServerComparison> ComparisonsWithReference(const PiholesSnapshot& snapshot) {
  std::vector<ServerComparison> comparisons;
  const PiholeSnapshot* reference = snapshot.Find(snapshot.drift_reference);
  std::set<std::string> lacking_on_reference;
  for (auto& pihole : snapshot.piholes) {
    if (reference == nullptr || reference == &pihole) continue;
    comparisons.push_back(ComparePair(*reference, pihole, PairOf(*reference, pihole, snapshot)));
    // The series do not name the replaced Pi-hole, so the reference has each setting once.
    ServerComparison reverse = ComparePair(pihole, *reference, PairOf(pihole, *reference, snapshot));
    std::erase_if(reverse.differences, [&](const Difference& difference) {
      return difference.effect != DifferenceEffect::kBreaking || !lacking_on_reference.insert(difference.name).second;
    });
    comparisons.push_back(std::move(reverse));
  }
  return comparisons;
}
