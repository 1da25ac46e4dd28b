// The exporter as a drop-in for eko/pihole-exporter.
#include "exporters/pihole/usual_exporter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "common/app/probe_routes.h"
#include "common/text/strings.h"
#include "exporters/pihole/groups.h"
#include "tests/exporters/pihole/replay.h"
#include "tests/support/files.h"
#include "tests/support/scoped_variables.h"

namespace usual_exporter_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using Values = ScopedVariables::Values;

struct Read {
  explicit Read(const Values& values) {
    unsetenv("PIHOLE_PASSWORD_FILE");  // Other tests set it.
    const ScopedVariables variables(values);
    usual = EkoExporter().configuration().value();
    piholes = PiholesFrom(usual.yaml).value().piholes;
  }
  std::vector<std::string> Described() const {
    std::vector<std::string> lines;
    for (auto& each : piholes) lines.push_back(each.name + " " + each.api.url + " " + each.api.password.Read().value());
    return lines;
  }

  UsualConfiguration usual;
  std::vector<PiholeOptions> piholes;
};

TEST(PiholeDropIn, TakesOneValueForAllOrOneForEach) {
  const auto described = [](Values values) {
    values.emplace("PIHOLE_HOSTNAME", "a, b");
    return Read(values).Described();
  };
  EXPECT_THAT(described({{"PIHOLE_PORT", "81"}, {"PIHOLE_PASSWORD", "p$"}}),
              ElementsAre("a http://a:81 p$", "b http://b:81 p$"));
  EXPECT_THAT(described({{"PIHOLE_PORT", "81, 82"}, {"PIHOLE_PROTOCOL", "https,"}, {"PIHOLE_PASSWORD", ",q"}}),
              ElementsAre("a https://a:81 ", "b http://b:82 q"));
  EXPECT_THAT(described({{"PIHOLE_PASSWORD", "x,y,z"}}), ElementsAre("a http://a x,y,z", "b http://b x,y,z"));
  EXPECT_THAT(described({{"PIHOLE_API_TOKEN", "t,u"}}), ElementsAre("a http://a t", "b http://b u"));
  EXPECT_THAT(described({{"PIHOLE_HOSTNAME", "::2,[::3]"}}), ElementsAre("::2 http://[::2] ", "[::3] http://[::3] "));
  EXPECT_THAT(described({{"PIHOLE_HOSTNAME", "a,a"}, {"PIHOLE_PORT", "81,82"}}),
              ElementsAre("a:81 http://a:81 ", "a:82 http://a:82 "));
}

TEST(PiholeDropIn, ObeysTimeoutTlsAndThePasswordFile) {
  const TemporaryDirectory directory;
  std::ofstream(directory / "password") << "secret\n";
  const Read read(
      Values{{"TIMEOUT", "10s"}, {"SKIP_TLS_VERIFICATION", "true"}, {"PIHOLE_PASSWORD_FILE", directory / "password"}});
  EXPECT_THAT(read.Described(), ElementsAre("127.0.0.1 http://127.0.0.1 secret"));
  EXPECT_EQ(read.piholes.at(0).api.timeout, 10s);
  EXPECT_EQ(read.piholes.at(0).api.tls.verify, TlsOptions::Verify::kNone);
  EXPECT_THAT(read.usual.warnings, testing::IsEmpty());
  EXPECT_EQ(Read(Values{{"SKIP_TLS_VERIFICATION", "false"}}).piholes.at(0).api.tls.verify, TlsOptions::Verify::kFull);
}

// Earlier releases ignored these variables.
TEST(PiholeDropIn, StartsWithValuesThatDoNotFit) {
  for (const char* timeout : {"soon", "1h", "0s"})
    EXPECT_THAT(Read(Values{{"TIMEOUT", timeout}, {"PIHOLE_PASSWORD_FILE", "/missing"}}).usual.warnings,
                ElementsAre(HasSubstr("TIMEOUT"), HasSubstr("PIHOLE_PASSWORD_FILE")));
}

TEST(PiholeDropIn, ServesTheTopListsOnlyOnTheUsualPort) {
  const UsualConfiguration usual = Read(Values{{"PIHOLE_HOSTNAME", "a,b"}}).usual;
  Fields fields = Fields::FromText("(environment)", usual.yaml);
  const std::vector<Group> groups = LoadPiholes(fields, {}).value();
  ApiSnapshot api;
  api.top_clients = {std::make_shared<const TopList>(TopList(1)), Clock::now(), 1h};
  for (const char* name : {"a", "b"})
    std::dynamic_pointer_cast<PiholesBoard>(groups.at(0).judge)
        ->Post({{"api", Clock::now(), Clock::now()},
                name,
                ApiLook{ApiState::kOk, {}, std::make_shared<const ApiSnapshot>(api)}});
  ProbeSet probes;
  probes.Set(groups);

  const Deadline deadline = Deadline::In(30s);
  std::string page;
  UsualResponse(probes, usual.targets, "", deadline).pieces([&](std::string_view piece) { page += piece; });
  EXPECT_THAT(page, testing::ContainsRegex("pihole_top_sources.*hostname=\"a\".*pihole_top_sources.*hostname=\"b\""));
  EXPECT_THAT(probes.Probe("a", deadline).value()->Render(), Not(HasSubstr("pihole_top_")));
  EXPECT_THAT(probes.DiscoveryJson("exporter", false).value(), Not(HasSubstr("usual")));
  HttpRequest request;
  request.query = "target=" + PercentEncoded(usual.targets.at(0));
  EXPECT_EQ(ProbeResponse(probes, request, false, deadline).code, 404);
}

}  // namespace usual_exporter_test
