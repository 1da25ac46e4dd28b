// A measurement that keeps failing is a ticket, and the most similar ordinary set-up is none.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/site-probe/eyes/check.h"
#include "exporters/site-probe/eyes/host_eyes.h"
#include "tests/exporters/site-probe/servers.h"
#include "tests/exporters/site-probe/undiagnosed.h"

namespace unwatched_test {

using testing::ElementsAre, testing::HasSubstr, testing::IsEmpty;

constexpr char kFirst[] = "203.0.113.1", kSecond[] = "2001:db8::1";

class Unwatched : public testing::Test {
 protected:
  void Run(int seconds) {
    for (const int end = now_ + seconds; now_ < end; now_ += 5) {
      for (auto& [name, responded] : anchors_)
        Step(sites_, {{"anchor " + name, At(now_), At(now_ + 0.01)}, AnchorLook{name, responded}});
      PollAddress("home", kFirst, Reason::kPassed);
      PollAddress("home", kSecond, second_address_);
      PollAddress("cloud", "198.51.100.1", Reason::kPassed);
      for (const char* site : {"home", "cloud"}) Step(sites_, Check(now_, site, kProviderCheck));
      Step(sites_, Path(now_ + 1, "a", "home"));
      SiteEvidence path =
          Path(now_ + 1, "b", b_refuses_ ? kNoAddress : "home", b_refuses_ ? Reason::kDnsRefused : Reason::kPassed);
      if (b_refuses_) std::get<PathLook>(path.observation).dns.reason = Reason::kDnsRefused;
      Step(sites_, path);
    }
  }

  std::set<std::string> Causes() const {
    const std::string page = PageOf(sites_, now_);
    EXPECT_EQ(GradeAgainstCauses(ReportAt(sites_, now_).now.grade, page), "");
    EXPECT_THAT(OfCauses(page, "cause_alert"), testing::Each("SiteNeedsAttention"));
    EXPECT_THAT(OfCauses(page, "service"), testing::Each("site")) << "the ticket quotes only this service";
    return OfCauses(page, "cause");
  }
  std::string Fault() const { return ReportAt(sites_, now_).now.faults.at(0).text; }

  Sites sites_{OptionsOf(R"(
public: {url: "https://shop.example/ready", needs: [/database]}
sites: [{name: home, addresses: [203.0.113.1, "2001:db8::1"]}, {name: cloud, addresses: 198.51.100.1}]
resolvers: [{name: a, address: 10.0.0.3}, {name: b, address: 10.0.0.4}]
anchors: [{name: four, ping: 192.0.2.1}, {name: other, tcp: "192.0.2.2:53"}, {name: six, ping: "2001:db8::2"}]
)")};
  int now_ = 0;
  std::map<std::string, Tri> anchors_ = {{"four", true}, {"other", true}, {"six", true}};
  std::map<std::string, std::vector<std::string>> unreported_;  // By site.
  Reason second_address_ = Reason::kPassed;
  bool b_refuses_ = false;

 private:
  void PollAddress(const std::string& site, const std::string& address, Reason reason) {
    SiteEvidence check = CheckAtAddress(now_, site, address, reason);
    if (reason == Reason::kDenied) ResultIn(check).status = 403;
    ResultIn(check).unreported_needs = unreported_[site];
    Step(sites_, check);
  }
};

TEST_F(Unwatched, ANeedThatTheActiveSiteDoesNotReport) {
  unreported_["cloud"] = {"/database"};
  Run(120);
  EXPECT_THAT(Causes(), IsEmpty()) << "a standby may lack it";
  unreported_["home"] = {"/database"};
  Run(120);
  EXPECT_THAT(Causes(), ElementsAre("need_unwatched"));
  EXPECT_THAT(Fault(), HasSubstr("/database"));
  EXPECT_EQ(Up(sites_, now_, "home"), "1");
  unreported_.clear();
  Run(10);
  EXPECT_THAT(Causes(), IsEmpty());
}

TEST_F(Unwatched, AnAddressThatRejectsTheExporter) {
  second_address_ = Reason::kDenied;
  Run(120);
  EXPECT_THAT(Causes(), ElementsAre("address_unwatched"));
  EXPECT_THAT(Fault(), HasSubstr(kSecond));
  second_address_ = Reason::kPassed;
  Run(10);
  EXPECT_THAT(Causes(), IsEmpty());
}

TEST_F(Unwatched, AnAddressThatThisHostHasLost) {
  second_address_ = Reason::kLocalError;
  anchors_["six"] = {};
  Run(120);
  EXPECT_THAT(Causes(), IsEmpty()) << "many hosts have never had IPv6";
  second_address_ = Reason::kPassed;
  Run(30);
  second_address_ = Reason::kLocalError;
  Run(120);
  EXPECT_THAT(Causes(), ElementsAre("address_unwatched"));
}

TEST_F(Unwatched, AResolverThatBeginsToRefuse) {
  b_refuses_ = true;
  Run(120);
  EXPECT_THAT(Causes(), IsEmpty()) << "it may be meant for the exporter on another site";
  b_refuses_ = false;
  Run(30);
  b_refuses_ = true;
  Run(120);
  EXPECT_THAT(Causes(), ElementsAre("resolver_unwatched"));
}

TEST_F(Unwatched, AnAnchorThatCannotBeTested) {
  anchors_["four"] = {};
  Run(120);
  EXPECT_THAT(Causes(), ElementsAre("anchor_unwatched"));
  anchors_["four"] = true;
  Run(10);
  EXPECT_THAT(Causes(), IsEmpty());
}

TEST(AnchorTicket, HoldsOnlyWhileThatAnchorIsSilent) {
  Sites sites(
      OptionsOf("checks: [{name: web, ping: 10.0.0.1}]\n"
                "anchors: [{name: a, ping: 192.0.2.1}, {name: b, ping: 192.0.2.2}]"));
  const auto condition = [&](double at, const std::string& anchor) {
    return ValueOf(sites, at, R"(site_condition{condition="SiteAnchorDown",anchor=")" + anchor + "\"}");
  };
  EXPECT_EQ(condition(0, "a"), "");
  Step(sites, Anchor(0, "b", true));
  Step(sites, Anchor(1, "a", false));
  EXPECT_EQ(condition(3, "a"), "1");
  EXPECT_EQ(condition(3, "b"), "");
  Step(sites, Anchor(4, "a", true));
  EXPECT_EQ(condition(5, "a"), "");
}

TEST(UnwatchedAnchor, ANameWithoutAnAddressProvesNoNetwork) {
  const SitesOptions options =
      OptionsOf("checks: [{name: a, ping: 127.0.0.1}]\nanchors: [{name: b, ping: 127.0.0.1, ip_version: 6}]");
  ASSERT_EQ(Try(options.anchors.at(0), {}, Deadline::In(std::chrono::minutes(1))).reason, Reason::kNameNotFound);
  const auto board = std::make_shared<RecordingBoard>();
  AnchorEye(board, options.anchors.at(0), {}).Look(Deadline::In(std::chrono::minutes(1)));
  EXPECT_TRUE(std::get<AnchorLook>(board->posted.at(0).observation).responded.IsUnknown());
}

}  // namespace unwatched_test
