#include "exporters/pihole/differences.h"

#include <algorithm>
#include <iterator>
#include <limits>
#include <set>

#include "common/text/strings.h"

namespace {

constexpr char kRateLimit[] = "dns.rateLimit";

double SettingNumber(std::string_view value) { return static_cast<double>(ParseExact<long long>(value).value_or(0)); }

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
       {kListeningMode, kHarmless, {}, ServesAsManyNetworks},
       {kListeningMode, kBreaking, "it would ignore clients in other networks", ServesOnlyItsNetwork},
       {"dns.revServers", kHarmless, {}, ForwardsAsMuch},
       {"dns.revServers", kBreaking, "it would not resolve the router's names", LacksSome<ForwardedNames>},
       {"misc.dnsmasq_lines", kHarmless, {}, HasTheSame<LineAboutDns>},
       {"misc.dnsmasq_lines", kBreaking, "it would not resolve some local names", LacksSome<NamesOfLine>},
       {"dns_hosts|dns_cnames", kBreaking, "it would not resolve some local names"},
       {kListedNames, kHarmless, {}, HasEnoughNames},
       {kListedNames, kBreaking, "it would not block most of them", HasFarFewerNames}},
      [](const std::string& name, const std::string&) { return name == "misc.dnsmasq_lines"; }};
  return *rules;
}

// These are named, so that a key of a new version of FTL raises no ticket.
bool AffectsFiltering(std::string_view setting) {
  return BeginsWithAny(setting, {"dns.CNAMEdeepInspect", "dns.blocking.", "dns.bogusPriv", "dns.dnssec", "dns.domain",
                                 kRateLimit, "dns.reply.blocking.", "dns.revServers", "dns.specialDomains."});
}

}  // namespace

std::string SettingOf(const PiholeSettings& settings, const std::string& name) {
  const auto found = settings.find(name);
  return found == settings.end() ? "" : found->second;
}

bool UsesOneInterface(const std::string& listening_mode) {
  return listening_mode == "SINGLE" || listening_mode == "BIND";
}

PiholePair::PiholePair(std::string lost, std::string successor)
    : lost_(std::move(lost)), successor_(std::move(successor)), rules_(PiholeRules()) {}

void PiholePair::Add(const std::string& name, const std::string& of_lost, const std::string& of_successor) {
  if (of_lost == of_successor) return;
  of_lost_[name] = of_lost;
  of_successor_[name] = of_successor;
}

void PiholePair::AddSettings(const PiholeSettings& of_lost, const PiholeSettings& of_successor) {
  PiholeSettings differing;
  std::ranges::set_symmetric_difference(of_lost, of_successor, std::inserter(differing, differing.end()));
  for (auto& [name, value] : differing)
    if (name != kInterface) Add(name, SettingOf(of_lost, name), SettingOf(of_successor, name));
  const RateLimit lost_limit = RateLimitOf(of_lost);
  const RateLimit successor_limit = RateLimitOf(of_successor);
  Add(kRateLimit, lost_limit.text, successor_limit.text);
  rules_.rules.push_back(RuleFor(lost_limit, successor_limit));
}

ServerComparison PiholePair::Compare(std::optional<Instant> observed) const {
  return CompareServers({lost_, of_lost_}, {successor_, of_successor_}, rules_, observed);
}

std::vector<std::string> DriftingSettings(const ComparedServer& reference, const ComparedServer& pihole,
                                          bool with_filtering) {
  std::set<std::string> drifting;
  // A container needs another listening mode than a native Pi-hole, and most networks have no client that notices.
  std::set<std::string> accepted = {kListeningMode};
  for (const auto& [lost, successor] : {std::pair(reference, pihole), std::pair(pihole, reference)}) {
    PiholePair pair(lost.name, successor.name);
    pair.AddSettings(lost.properties, successor.properties);
    for (const Difference& difference : pair.Compare().differences) {
      if (difference.effect == DifferenceEffect::kAccepted) accepted.insert(difference.name);
      if (difference.effect == DifferenceEffect::kBreaking || (with_filtering && AffectsFiltering(difference.name)))
        drifting.insert(difference.name);
    }
  }
  std::erase_if(drifting, [&](auto& name) { return accepted.contains(name); });
  return {drifting.begin(), drifting.end()};
}

bool IsAcceptedComponent(const std::string& component, const std::string& pihole) {
  PiholePair pair("", pihole);
  pair.Add(component, "some entries", "other entries");
  return pair.Compare().differences.at(0).effect == DifferenceEffect::kAccepted;
}
