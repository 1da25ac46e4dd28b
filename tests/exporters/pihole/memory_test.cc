// Neither a restart with the state file nor the order of the responses changes the settled verdict.
#include <gtest/gtest.h>

#include <random>

#include "tests/exporters/pihole/agreement.h"
#include "tests/exporters/pihole/replay.h"

namespace memory_test {

using namespace std::chrono_literals;

enum class Fault {
  kNone,
  kStopped,
  kSilent,
  kUpstreamDead,
  kNotBlocking,
  kSwitchedOff,
  kBlocksAll,
  kRefuses,
  kDrifts,
  kListUnloaded,
  kCount
};

constexpr char kConfig[] = R"(
piholes:
  - {name: a, dns: 10.0.0.2, api: {url: "http://10.0.0.2"}}
  - {name: b, dns: 10.0.0.3, api: {url: "http://10.0.0.3"}}
  - {name: c, dns: 10.0.0.4, api: {url: "http://10.0.0.4"}}
objectives: {drift: 5m, blocking_off: 5m}
)";
constexpr int kRoundSeconds = 15, kRounds = 40, kSettlingRounds = 4, kHealthyRounds = 3;

PiholeEvidence DnsDuring(Fault fault, double at, const std::string& name) {
  using enum ProbeOutcome;
  if (fault == Fault::kRefuses) return Refused(at, name);
  std::map<Fault, Outcomes> outcomes = {
      {Fault::kStopped, Each(kConnectionRefused)},
      {Fault::kSilent, Each(kTimeout)},
      {Fault::kUpstreamDead, {{"uncached", kServfail}}},
      {Fault::kNotBlocking, {{"blocked", kNotBlocked}, {"blocked_aaaa", kNotBlocked}}},
      {Fault::kSwitchedOff, {{"blocked", kNotBlocked}, {"blocked_aaaa", kNotBlocked}}},
      {Fault::kBlocksAll, {{"resolve", kBlocked}, {"uncached", kBlocked}}}};
  return Dns(at, name, outcomes[fault]);
}

PiholeEvidence ApiDuring(Fault fault, double at, const std::string& name) {
  if (fault == Fault::kStopped) return Api(at, name, ApiState::kUnreachable);
  BlockingAnswer blocking;
  blocking.blocking = fault == Fault::kSwitchedOff ? Blocking::kDisabled : Blocking::kEnabled;
  ApiSnapshot api;
  api.blocking = PartAt(at, blocking, 15s);
  api.settings = PartAt(at, PiholeSettings{{"dns.dnssec", fault == Fault::kDrifts ? "true" : "false"}}, 5min);
  const ListAnswer list{"block", true, fault == Fault::kListUnloaded ? "unknown" : "updated", {}};
  api.lists = PartAt(at, std::vector{list}, 1min);
  return ApiWith(at, name, api);
}

struct History {
  std::map<std::string, Fault> faults;
  int first_round = 0;
  std::optional<int> restart_round = {};
};

// `random` decides only the order of the responses in each round.
std::vector<std::string> SettledVerdict(const History& history, std::mt19937& random) {
  const PiholesOptions options = PiholesFrom(kConfig).value();
  std::optional<Piholes> piholes(std::in_place, options);
  std::vector<std::pair<std::string, decltype(&DnsDuring)>> polls;
  for (auto& [name, fault] : history.faults) polls.insert(polls.end(), {{name, DnsDuring}, {name, ApiDuring}});
  double at = 0;
  for (int round = history.first_round; round < kRounds; ++round) {
    at = round * kRoundSeconds;
    if (round == history.restart_round) {
      const std::string saved = piholes->Save(NowAt(at - 5));
      EXPECT_TRUE(piholes.emplace(options).Restore(saved, NowAt(at)).ok());
    }
    std::ranges::shuffle(polls, random);
    for (auto& [name, poll] : polls) {
      at += 0.1;
      Feed(*piholes, poll(round < kHealthyRounds ? Fault::kNone : history.faults.at(name), at, name));
    }
  }
  EXPECT_EQ(Disagreement(*piholes, at + 1), "");
  std::vector<std::string> verdict = {StatusReport(piholes->Snapshot(NowAt(at + 1))).now.title};
  for (auto& line : Lines(*piholes, at + 1, ""))
    for (auto* series : {"ha_service_up{", "ha_cause_level_info{", "pihole_dns_up{"})
      if (line.starts_with(series)) verdict.push_back(line);
  return verdict;
}

History RandomHistory(std::mt19937& random) {
  History history;
  for (auto* name : {"a", "b", "c"})
    history.faults[name] = static_cast<Fault>(random() % static_cast<int>(Fault::kCount));
  return history;
}

TEST(PiholeMemory, ARestartWithTheStateFileChangesNothing) {
  for (unsigned seed = 0; seed < 60; ++seed) {
    std::mt19937 random(seed);
    History history = RandomHistory(random);
    const auto uninterrupted = SettledVerdict(history, random);
    history.restart_round = 1 + random() % (kRounds - kSettlingRounds);
    ASSERT_EQ(SettledVerdict(history, random), uninterrupted) << "seed " << seed;
  }
}

TEST(PiholeMemory, TheOrderOfTheFirstResponsesChangesNothing) {
  for (unsigned seed = 0; seed < 60; ++seed) {
    std::mt19937 random(seed);
    History history = RandomHistory(random);
    history.first_round = kRounds - 2 * kSettlingRounds;
    const auto in_one_order = SettledVerdict(history, random);
    ASSERT_EQ(SettledVerdict(history, random), in_one_order) << "seed " << seed;
  }
}

}  // namespace memory_test
