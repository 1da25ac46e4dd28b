// The exporter as a drop-in for eko/pihole-exporter.
#include "exporters/pihole/usual_exporter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "common/app/probe_routes.h"
#include "common/text/key_variable.h"
#include "common/text/strings.h"
#include "exporters/pihole/advised_keys.h"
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

TEST(PiholeDropIn, EachPiholeMayHaveItsOwnPasswordFile) {
  const TemporaryDirectory directory;
  std::ofstream(directory / "a") << "first\n";
  std::ofstream(directory / "c") << "third\n";
  const std::string files = directory / "a" + ", " + directory / "missing" + "," + directory / "c";
  const Read read(Values{{"PIHOLE_HOSTNAME", "a,b,c"}, {"PIHOLE_PASSWORD_FILE", files}});
  EXPECT_THAT(read.Described(), ElementsAre("a http://a first", "b http://b ", "c http://c third"));
  EXPECT_THAT(read.usual.warnings, ElementsAre(HasSubstr("PIHOLE_PASSWORD_FILE is ignored for b")));
}

TEST(PiholeDropIn, ObeysTheCountOfTopClients) {
  for (const auto& [text, count, warns] :
       {std::tuple("200", 200, false), {"0", 10, false}, {"65535", 5000, true}, {"all", 10, true}}) {
    const Read read(Values{{"TOP_CLIENTS_COUNT", text}});
    EXPECT_EQ(read.piholes.at(0).api.top_clients, count) << text;
    EXPECT_EQ(!read.usual.warnings.empty(), warns) << text;
  }
}

TEST(PiholeDropIn, StartsWithValuesThatDoNotFit) {
  for (const char* timeout : {"soon", "1h", "0s"})
    EXPECT_THAT(Read(Values{{"TIMEOUT", timeout}, {"PIHOLE_PASSWORD_FILE", "/missing"}}).usual.warnings,
                ElementsAre(HasSubstr("TIMEOUT"), HasSubstr("PIHOLE_PASSWORD_FILE")));
}

// Any readable file will do as the CA, because nothing connects.
const Values kAdvised = {{"PIHOLE_HOSTNAME", "a,b"},
                         {"SENTINEL_ACCEPT_DIFFERENCES", "upstreams,dns.cache.*"},
                         {"SENTINEL_API_BASIC_AUTH_PASSWORD", "p$"},
                         {"SENTINEL_API_BASIC_AUTH_USER", "u"},
                         {"SENTINEL_API_HEADERS", "x-key=k=="},
                         {"SENTINEL_API_HOST_HEADER", "pi.hole"},
                         {"SENTINEL_API_TIMEOUT", "9s"},
                         {"SENTINEL_API_TLS_CA_FILE", ",/etc/passwd"},
                         {"SENTINEL_API_TLS_SERVER_NAME", ",pi.hole"},
                         {"SENTINEL_API_URL", ",https://proxy/b"},
                         {"SENTINEL_DNS", "10.0.0.2,10.0.0.3:54"},
                         {"SENTINEL_OBJECTIVES_BLOCKING_OFF", "1m"},
                         {"SENTINEL_OBJECTIVES_DRIFT", "2m"},
                         {"SENTINEL_OBJECTIVES_RTO", "3m"},
                         {"SENTINEL_PROBES_BLOCKED_AS", "10.0.0.9,fd00::9"},
                         {"SENTINEL_PROBES_BLOCKED_QUERY", "ads.example.org"},
                         {"SENTINEL_PROBES_OMIT", "local,tcp,uncached"},
                         {"SENTINEL_PROBES_RESOLVE_QUERY", "example.org"},
                         {"SENTINEL_PROBES_TIMEOUT", "4s"},
                         {"SENTINEL_ROUTERS", "10.0.0.1"},
                         {"SENTINEL_ROUTES", "vip=10.0.0.53"},
                         {"SENTINEL_UPSTREAMS", "10.0.0.5;10.0.0.6,10.0.0.7"}};

TEST(PiholeDropIn, EachAdvisedKeyHasAVariable) {
  for (const std::string_view key : PiholeAdvisedKeys()) EXPECT_TRUE(kAdvised.contains(VariableOfKey(key))) << key;
  const ScopedVariables variables(kAdvised);
  Fields fields = Fields::FromText("(environment)", EkoExporter().configuration().value().yaml);
  EXPECT_THAT(fields.Strings("accept_differences"), ElementsAre("upstreams", "dns.cache.*"));
  const PiholesOptions given = ReadPiholes(fields).value();
  const PiholesOptions written = PiholesFrom(R"(
piholes:
  - name: b
    dns: 10.0.0.3:54
    upstreams: [10.0.0.6, 10.0.0.7]
    api: {url: "https://proxy/b", timeout: 9s, host_header: pi.hole, headers: {x-key: k==}, drop_in: true,
          basic_auth: {user: u, password: p$$}, tls: {ca_file: /etc/passwd, server_name: pi.hole}}
probes:
  - {name: resolve, query: example.org, mandatory: true, timeout: 4s}
  - {name: blocked, query: ads.example.org, expect: blocked, blocked_as: 10.0.0.9, mandatory: true, timeout: 4s}
  - {name: blocked_aaaa, query: ads.example.org, type: AAAA, expect: blocked, blocked_as: "fd00::9", mandatory: true,
     timeout: 4s})")
                                     .value();
  EXPECT_EQ(given.piholes.at(0).api.url, "http://a");
  EXPECT_EQ(given.piholes.at(1).api, written.piholes.at(0).api);
  EXPECT_EQ(given.piholes.at(1).dns, written.piholes.at(0).dns);
  EXPECT_EQ(given.piholes.at(1).upstreams, written.piholes.at(0).upstreams);
  EXPECT_EQ(given.probes, written.probes);
  EXPECT_EQ(given.routes.at(0).dns.host, "10.0.0.53");
  EXPECT_THAT(given.routers, ElementsAre("10.0.0.1"));
  EXPECT_EQ(given.objectives.blocking_off_seconds, 60);
  EXPECT_EQ(given.objectives.drift_seconds, 120);
  EXPECT_EQ(given.objectives.rto_seconds, 180);
}

TEST(PiholeDropIn, AVariableOfOneProbeKeepsTheOtherDefaults) {
  const auto defaults = PiholesFrom(EkoExporter().configuration().value().yaml).value().probes;
  const ScopedVariables variables(Values{{"SENTINEL_PROBES_RESOLVE_QUERY", "google.com"}});
  EXPECT_EQ(PiholesFrom(EkoExporter().configuration().value().yaml).value().probes, defaults);
}

class PiholeDropInSeries : public testing::TestWithParam<Values> {};
INSTANTIATE_TEST_SUITE_P(WithAndWithoutAdvice, PiholeDropInSeries,
                         testing::Values(Values{{"PIHOLE_HOSTNAME", "a,b"}}, kAdvised));

TEST_P(PiholeDropInSeries, ServesTheTopListsOnlyOnTheUsualPort) {
  const ScopedVariables variables(GetParam());
  const UsualConfiguration usual = EkoExporter().configuration().value();
  Fields fields = Fields::FromText("(environment)", usual.yaml);
  fields.Strings("accept_differences");  // The application reads this key.
  const std::vector<Group> groups = LoadPiholes(fields, {}).value();
  ApiSnapshot api;
  api.top_clients = {std::make_shared<const TopList>(TopList(1)), Clock::now(), 1h};
  api.top_blocked_clients = api.top_clients;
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
