// Tests which listed name is queried, and how the API finds the names on the lists.
#include "exporters/pihole/eyes/listed_names.h"

#include <algorithm>
#include <map>
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/pihole/dns_watch.h"
#include "tests/exporters/pihole/replay.h"

namespace listed_names_test {

using namespace std::chrono_literals;
using testing::ElementsAre;

std::shared_ptr<const ListedAnswer> Found(std::vector<std::string> names, bool readable = true) {
  return std::make_shared<const ListedAnswer>(ListedAnswer{std::move(names), readable});
}

TEST(PiholeWellKnownAds, AreValidAndDistinct) {
  for (auto& name : kWellKnownAds) EXPECT_TRUE(CheckDnsName(name).ok()) << name;
  EXPECT_EQ(std::set(kWellKnownAds.begin(), kWellKnownAds.end()).size(), kWellKnownAds.size());
  EXPECT_GE(kWellKnownAds.size(), 12u);
}

// FTL forgets a name that was not queried for a day. Each name must have its turn only after that.
TEST(PiholeListedNames, EachIsNewWhenItHasItsTurn) {
  ListedNames names;
  std::map<std::string, double> asked;
  int turns = 0;
  std::string last;
  for (double at = 0; at < 4 * 86400; at += 15) {
    const std::string name = names.At(At(at));
    if (name != last && asked.count(name)) {
      EXPECT_GT(at - asked[name], 86400) << name;
    }
    turns += name != last;
    asked[last = name] = at;
    names.Judged(name, At(at));
  }
  EXPECT_EQ(asked.size(), kWellKnownAds.size());
  EXPECT_GT(turns, 4 * 130);  // every ten minutes
}

TEST(PiholeListedNames, OneOfADozenIsEnough) {
  ListedNames names;
  EXPECT_EQ(names.At(At(0)), kWellKnownAds[0]);
  const auto others = names.Others(false, At(0));
  EXPECT_EQ(others, std::vector(kWellKnownAds.begin() + 1, kWellKnownAds.begin() + 12));
  names.Judged(others[4], At(0));
  EXPECT_EQ(names.At(At(15)), others[4]);
  for (double at = 30; at < 3 * 86400; at += 900) {  // the one that is on no list is left out from now on
    EXPECT_NE(names.At(At(at)), kWellKnownAds[0]);
    names.Judged(names.At(At(at)), At(at));
  }
}

// A name that was queried while the lists were unreadable stays unblocked, so only other names show the recovery.
TEST(PiholeListedNames, TriesOthersEverMoreRarelyWhileNoneIsBlocked) {
  ListedNames names;
  std::set<std::string> burnt{names.At(At(0))};
  for (auto& name : names.Others(false, At(0))) burnt.insert(name);
  EXPECT_EQ(burnt.size(), 12u);
  for (auto& name : burnt) names.NotBlocked(name, At(0));
  names.Judged("", At(0));
  std::vector<double> tries;
  for (double at = 1; at < 3600; at += 1) {
    const std::string name = names.At(At(at));
    EXPECT_TRUE(names.Others(false, At(at)).empty());
    if (burnt.insert(name).second) tries.push_back(at);
    names.NotBlocked(name, At(at));
    names.Judged("", At(at));
  }
  EXPECT_THAT(tries, ElementsAre(2, 6, 14, 30, 62, 126, 254, 510, 1022, 1647, 2272, 2897, 3522));
}

// A dozen queries at once must stay rare, however often the responses change.
TEST(PiholeListedNames, BacksOffWhileNoneOfADozenIsBlocked) {
  ListedNames names;
  names.At(At(0));
  EXPECT_EQ(names.Others(true, At(0)).size(), 11u);
  names.Judged("", At(0));
  std::vector<double> dozens;
  for (double at = 1; at < 900; at += 1)
    if (!names.Others(true, At(at)).empty()) dozens.push_back(at);
  EXPECT_THAT(dozens, ElementsAre(30, 90, 210, 450));
}

TEST(PiholeListedNames, RotatesAtOnceWhenTheListsAreLostOrRegained) {
  ListedNames names;
  const std::vector<std::string> found = {"a.example", "b.example", "c.example", "d.example", "e.example", "f.example"};
  auto none_of = [&](std::vector<std::string> asked, double at) {
    for (auto& name : asked) names.NotBlocked(name, At(at));
    names.Judged("", At(at));
  };
  names.Learn(Found(found), At(0));
  EXPECT_EQ(names.At(At(0)), "a.example");
  names.Judged("a.example", At(0));
  names.Learn(Found(found), At(15));
  EXPECT_EQ(names.At(At(15)), "a.example");
  names.Learn(Found(found, false), At(30));
  EXPECT_EQ(names.At(At(30)), "b.example");
  EXPECT_THAT(names.Others(false, At(30)), ElementsAre("c.example", "d.example"));
  none_of({"b.example", "c.example", "d.example"}, 30);
  EXPECT_EQ(names.At(At(45)), "b.example");  // which is not blocked until the lists are loaded anew
  none_of({"b.example"}, 45);
  names.Learn(Found(found), At(50));
  EXPECT_EQ(names.At(At(60)), "e.example");
}

// FTL remembers a name that it briefly did not block, even when more names become known later.
TEST(PiholeListedNames, AnUnblockedNameIsSkippedForADay) {
  ListedNames names;
  const std::vector<std::string> found = {"a.example", "b.example", "c.example"};
  names.NotBlocked("b.example", At(0));
  names.Learn(Found(found), At(10));
  std::set<std::string> asked;
  for (double at = 10; at < 86400; at += 600) {
    asked.insert(names.At(At(at)));
    names.Judged(names.At(At(at)), At(at));
  }
  EXPECT_EQ(asked, (std::set<std::string>{"a.example", "c.example"}));
  names.NotBlocked("a.example", At(86400));
  names.Judged("a.example", At(86401));  // it was loaded anew
  EXPECT_EQ(names.At(At(86401 + 9 * 3600)), "b.example");
}

TEST(PiholeListedNames, KeepsTheSameNameWhenMoreAreFound) {
  ListedNames names;
  EXPECT_EQ(names.At(At(0)), kWellKnownAds[0]);
  names.Judged(kWellKnownAds[0], At(0));
  names.Learn(Found({"a.example", kWellKnownAds[0]}), At(15));
  EXPECT_EQ(names.At(At(15)), kWellKnownAds[0]);
  names.Learn(Found({"a.example", "b.example"}), At(30));
  EXPECT_EQ(names.At(At(30)), "a.example");
  names.Learn(nullptr, At(45));
  EXPECT_EQ(names.At(At(45)), "a.example");
}

// All names are searched at the start and after each gravity update, and otherwise one per poll.
TEST(PiholeListedSearch, IsSmallAndRare) {
  ListedSearch search;
  auto poll = [&](double lists, const std::string& listed) {
    const auto due = search.Due(lists);
    for (auto& name : due) search.Found(name, name.find(listed) == name.npos ? std::nullopt : std::optional(name));
    return due.size();
  };
  std::size_t asked = 0;
  for (int i = 0; i < 4; ++i) asked += poll(100, "doubleclick");
  EXPECT_EQ(asked, 48u);
  for (auto& name : search.answer()->names) EXPECT_NE(name.find("doubleclick"), name.npos);
  EXPECT_GT(search.answer()->names.size(), 3u);
  const auto before = search.answer();
  for (int i = 0; i < 100; ++i) EXPECT_EQ(poll(100, "doubleclick"), 1u);
  EXPECT_EQ(search.answer(), before);
  EXPECT_EQ(poll(100, "nothing"), 1u);  // its database is locked
  EXPECT_FALSE(search.answer()->readable);
  EXPECT_EQ(search.answer()->names, before->names);
  EXPECT_EQ(poll(100, "doubleclick"), 1u);
  EXPECT_TRUE(search.answer()->readable);
  for (int i = 0; i < 4; ++i) EXPECT_EQ(poll(200, "adnxs"), 12u);
  for (auto& name : search.answer()->names) EXPECT_NE(name.find("adnxs"), name.npos);
}

// A list without the usual name is no fault, and ads.google.com is such a name.
TEST(PiholeListed, ListsNeedNoNameInParticular) {
  for (std::string ads : {R"(["pixel.quantserve.com"])", R"(["||adnxs.com^"])"}) {
    FakePihole fake("{\"ads\": " + ads + "}");
    DnsWatch watch(fake);
    for (int i = 0; i < 2; ++i) watch.Look();
    EXPECT_EQ(watch.State(), "ok") << ads;
    EXPECT_EQ(fake.Count({"queries", "udp", kWellKnownAds[0] + " A"}), 1) << ads;
  }
  // Malware lists contain no ads, so blocking is unknown without the API.
  FakePihole none(R"({"ads": []})");
  DnsWatch watch(none);
  watch.Look();
  EXPECT_EQ(watch.State(), "");
}

// FTL remembers that a name is blocked even when it can no longer read its lists.
TEST(PiholeListed, ANameFromTheCacheHidesNoLockedDatabase) {
  FakePihole fake;
  DnsWatch watch(fake);
  for (int i = 0; i < 2; ++i) watch.Ask(15 * i);
  fake.Become("gravity-locked");
  auto blocked = [&](double at) {
    for (auto& seen : watch.Ask(at).probes)
      if (seen.probe == "blocked") return ProbeOutcomeName(seen.outcome);
    return std::string_view("not asked");
  };
  EXPECT_EQ(blocked(30), "passed");  // it was asked before
  EXPECT_EQ(blocked(3600), "not_blocked");
  fake.Become("normal");
  EXPECT_EQ(blocked(3601), "not_blocked");  // as for every client that asked meanwhile
  EXPECT_EQ(blocked(7200), "passed");
}

// Short faults occur at any point of the rotation, and FTL remembers each name as it was then.
TEST(PiholeListed, RecoversWithinSecondsAfterABriefLossOfTheLists) {
  std::string ads;
  for (auto& name : kWellKnownAds) ads += (ads.empty() ? "\"" : ", \"") + std::string(name) + "\"";
  for (bool api : {false, true})
    for (double length : {0.5, 3.0, 8.0}) {
      FakePihole fake("{\"ads\": [" + ads + "]}");
      DnsWatch watch(fake);
      double at = 0;
      auto blocked = [&] {
        if (api) watch.eye->Learn(Found({kWellKnownAds.begin(), kWellKnownAds.begin() + 48}), watch.Second(at));
        const DnsLook look = watch.Ask(at);
        at += Seconds(watch.Pause(at));
        bool all = true;
        for (auto& seen : look.probes)
          if (seen.probe.starts_with("blocked")) all &= seen.outcome == ProbeOutcome::kPassed;
        return all;
      };
      blocked();
      for (int i = 0; i < 3; ++i) {
        for (int calm = 0; calm < 3; ++calm) blocked();
        fake.Become("gravity-locked");
        for (int turns = 0; blocked() && turns < 20; ++turns) at += 600;  // until another name has its turn
        const double end = at + length;
        while (at < end) blocked();
        fake.Become("normal");
        const double begin = at;
        while (at < begin + 300 && !blocked()) continue;
        EXPECT_LE(at - begin, 2 * length + 20) << length << " s, " << i << (api ? " with API" : "");
      }
    }
}

// A configured name keeps its meaning.
TEST(PiholeListed, AConfiguredNameIsNotRotated) {
  FakePihole fake;
  DnsWatch watch(fake, R"(probes:
  - {name: resolve, query: google.com, mandatory: true}
  - {name: blocked, query: ads.google.com, expect: blocked, mandatory: true}
)");
  watch.Look();
  EXPECT_EQ(watch.State(), "ok");
  EXPECT_EQ(fake.Count({"queries", "udp", "ads.google.com A"}), 1);
  fake.Tell(R"({"ads": [], "load_lists": true})");
  watch.Look();
  EXPECT_EQ(watch.State(), "filtering_broken");
  EXPECT_EQ(fake.Count({"queries", "udp", kWellKnownAds[0] + " A"}), 0);
}

// An individual rule blocks its name even while the lists block nothing.
TEST(PiholeListedNames, ANameThatIsBlockedAloneProvesNothingAndLosesItsTurn) {
  ListedNames names;
  const std::string alone = names.At(At(0));
  names.Count(alone, At(0));
  names.BlockedAlone(alone, At(0));
  EXPECT_TRUE(names.none_is_blocked());
  EXPECT_TRUE(names.WasUnknown(At(1)));
  EXPECT_NE(names.At(At(1)), alone);
  for (double at = 3600; at < 86400; at += 300) {
    EXPECT_NE(names.At(At(at)), alone) << at;
    names.Judged(names.At(At(at)), At(at));
  }
}

}  // namespace listed_names_test
