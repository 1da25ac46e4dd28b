// Tests names that stand for several servers: their lookup, the comparison of their addresses, and what is kept of it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/net/lookup.h"
#include "common/scrape/name_eye.h"
#include "tests/common/isolated.h"

namespace server_names_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Key;
using Addresses = std::vector<std::string>;

const HostPort kName{"pods", 5432};

void Resolves(ServerNames& names, Addresses addresses, bool several = true) {
  names.Observe({kName, std::move(addresses), several}, Instant());
}

TEST(ServerNames, NameStandsForItselfUntilItHasSeveralServers) {
  ServerNames names;
  Resolves(names, {"a", "b"}, false);
  EXPECT_THAT(names.Expand(kName), ElementsAre(kName));
  Resolves(names, {"a", "b"});
  EXPECT_THAT(names.Expand(kName), ElementsAre(HostPort{"a", 5432}, HostPort{"b", 5432}));
  Resolves(names, {"b"}, false);
  EXPECT_THAT(names.Expand(kName), ElementsAre(HostPort{"b", 5432}));
}

TEST(ServerNames, FailedLookupKeepsTheAddresses) {
  ServerNames names;
  Resolves(names, {"a", "b"});
  const int revision = names.revision();
  names.Observe({kName}, Instant());
  EXPECT_TRUE(names.Of(kName).lookup_fails);
  EXPECT_EQ(names.Expand(kName).size(), 2u);
  Resolves(names, {"a", "b"});
  EXPECT_FALSE(names.Of(kName).lookup_fails);
  EXPECT_EQ(names.revision(), revision);
}

TEST(ServerNames, DeletedNameIsUnresolvableAfterAMinute) {
  ServerNames names;
  Resolves(names, {"a", "b"});
  names.Observe({kName, Addresses()}, Instant() + 55s);
  EXPECT_THAT(names.Unresolvable(Instant() + 55s), IsEmpty());
  EXPECT_THAT(names.Unresolvable(Instant() + 60s), ElementsAre("pods:5432"));
  Resolves(names, {"a"});
  EXPECT_THAT(names.Unresolvable(Instant() + 60s), IsEmpty());
}

TEST(ServerNames, AddressIsMissingUntilAnotherReplacesIt) {
  ServerNames names;
  Resolves(names, {"a", "b", "c"});
  Resolves(names, {"a", "b"});
  Resolves(names, {"a"});
  EXPECT_THAT(names.Of(kName).missing, ElementsAre(Key("b"), Key("c")));
  for (int pod = 0; pod < 100; ++pod) Resolves(names, {"a", std::to_string(pod)});
  EXPECT_THAT(names.Of(kName).missing, ElementsAre(Key("c")));
  Resolves(names, {"a", "d", "e"});
  EXPECT_THAT(names.Of(kName).missing, IsEmpty());
}

TEST(ServerNames, RestartKeepsANameOfSeveralServers) {
  ServerNames before, after;
  Resolves(before, {"a", "b"});
  const auto saved = Json::Parse(before.Save().text());
  after.Restore(saved->view());
  EXPECT_TRUE(after.Of(kName).IsAmbiguous(false, true));
  EXPECT_FALSE(after.Of(kName).IsAmbiguous(false, false));  // The name's own polls report why it has no server.
  Resolves(after, {}, false);
  EXPECT_THAT(after.Expand(kName), ElementsAre(kName));
  Resolves(after, {"a"}, false);
  EXPECT_THAT(after.Expand(kName), ElementsAre(HostPort{"a", 5432}));
  after.KeepOnly({});
  EXPECT_EQ(after.Save().text(), "[]");
}

void WriteHosts(const std::string& text) { std::ofstream("/etc/hosts") << text; }
absl::StatusOr<Addresses> Servers(const std::string& host) { return ResolveServers(host, 0s, Deadline::In(20s)); }

ISOLATED_TEST(ResolveServersIsolated, CountsOneIpVersionAndIsBounded) {
  WriteHosts("::1 dual\n127.0.0.1 dual\n127.0.0.3 pods\n127.0.0.2 pods\n::1 pods\nfd00::1 six\nfd00::2 six\n");
  CHECK_THAT(*Servers("dual") == Addresses{"127.0.0.1"} && !LookupOf("dual").has_several_addresses);
  CHECK_THAT((*Servers("pods") == Addresses{"127.0.0.2", "127.0.0.3"}) && LookupOf("pods").has_several_addresses);
  CHECK_THAT(Servers("six")->size() == 2);
  std::string many;
  for (std::size_t i = 1; i <= kMaxServersOfName; ++i) many += "127.0.1." + std::to_string(i) + " many\n";
  WriteHosts(many);
  CHECK_THAT(Servers("many")->size() == kMaxServersOfName);
  WriteHosts(many + "127.0.2.1 many\n");
  CHECK_THAT(absl::IsOutOfRange(Servers("many").status()));
}

// No name server runs here, so a name that leaves /etc/hosts meets a failing resolver.
ISOLATED_TEST(ResolveServersIsolated, OldAddressesDoNotHideAFailingResolver) {
  CHECK_THAT(Servers("pair").ok());
  WriteHosts("");
  CHECK_THAT(!Servers("pair").ok() && Resolve("pair", Deadline::In(20s)).ok());
}

struct FakeBoard {
  struct Evidence : Look {
    NameLook seen;
  };
  void Post(const Evidence& evidence) { last = evidence.seen; }
  Pace pace() const { return Pace::kCalm; }
  NameLook last;
};

using Server = std::function<absl::StatusOr<std::string>(const std::string& address)>;

// An eye on the name "pair", whose addresses are 127.0.0.2 and 127.0.0.3.
struct Pair {
  static absl::StatusOr<std::string> Identify(Pair* const& pair, const std::string& address, const Deadline&) {
    ++pair->logins;
    return pair->server(address);
  }
  NameLook Poll() {
    eye.Look(Deadline::In(20s));
    return board->last;
  }
  Server server;
  int logins = 0;
  std::shared_ptr<FakeBoard> board = std::make_shared<FakeBoard>();
  NameEye eye{board, {"pair", 1}, this, &Identify};
};

Server SecondFails(absl::Status error) {
  return
      [=](const std::string& address) { return address == "127.0.0.2" ? absl::StatusOr<std::string>("one") : error; };
}

ISOLATED_TEST(NameEyeIsolated, TellsSeveralServersFromOneAndThenStopsConnecting) {
  for (const bool several : {true, false}) {
    Pair pair{[&](const std::string& address) { return several ? address : "one"; }};
    CHECK_THAT(pair.Poll().several_servers == several);
    const int logins = pair.logins;
    CHECK_THAT(pair.Poll().several_servers == several && pair.logins == logins);
  }
}

ISOLATED_TEST(NameEyeIsolated, RestartsAreNotSeveralServers) {
  int process = 0;
  Pair pair{[&](const std::string&) { return std::to_string(++process); }};
  CHECK_THAT(!pair.Poll().several_servers && !pair.Poll().several_servers);
}

ISOLATED_TEST(NameEyeIsolated, ClosedAddressIsNoServerUntilItResponds) {
  Pair pair{SecondFails(absl::UnavailableError("refused"))};
  const NameLook look = pair.Poll();
  CHECK_THAT(!look.several_servers && !look.has_unidentified_server);
  pair.server = [](const std::string& address) { return address; };
  CHECK_THAT(pair.Poll().several_servers);
}

ISOLATED_TEST(NameEyeIsolated, ServerThatRejectsTheLoginIsLeftAlone) {
  Pair pair{SecondFails(absl::PermissionDeniedError("wrong password"))};
  CHECK_THAT(pair.Poll().has_unidentified_server);
  const int logins = pair.logins;
  CHECK_THAT(pair.Poll().has_unidentified_server && pair.logins == logins);
}

}  // namespace server_names_test
