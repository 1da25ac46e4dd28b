#include "common/app/drop_in.h"

#include <gmock/gmock.h>

#include <cstdlib>
#include <map>

#include "common/app/listen_addresses.h"
#include "common/scrape/probe_page.h"
#include "tests/support/files.h"

namespace drop_in_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using Variables = std::map<std::string, std::string>;

const WebListener kLoopback = {"loopback:10000", ServedSeries::kOwn, false};

// Our exporter listens on 10000, and the usual one on 9000.
class DropIn : public testing::Test {
 protected:
  ~DropIn() override { Set({}); }

  void Set(const Variables& variables) {
    for (const char* name : {"X_ADDR", "X_SECRET", "X_TLS", "X_LISTEN", "X_KEYS", "X_MORE_A", "X_OWN", "X_ROUTE",
                             "XPORT", "XHOST", "X_ANY"})
      unsetenv(name);
    for (const auto& [name, value] : variables) setenv(name.c_str(), value.c_str(), 1);
  }

  std::string Error(const std::vector<std::string>& arguments) {
    return std::string(TakeUsualFlags(exporter_, arguments).status().message());
  }

  std::vector<WebListener> Listeners(const std::string& given) { return DropInListeners(exporter_, given, kLoopback); }

  // Makes the usual exporter one with a host and a port, and without --web.listen-address.
  void UseHostAndPort() {
    std::erase_if(exporter_.replaces->settings, [](auto& s) { return s.use == UsualSetting::kListenAddress; });
    exporter_.replaces->settings.push_back({UsualSetting::kListenPort, "XPORT"});
    exporter_.replaces->settings.push_back({UsualSetting::kListenHost, "XHOST"});
  }

  Exporter exporter_{
      .name = "x",
      .summary = "",
      .port = 10000,
      .load = nullptr,
      .variables = {{"X_OWN", ""}, {"X_ROUTE", ""}},
      .from_variables = [] { return std::string(); },
      .replaces = UsualExporter{.name = "x_exporter",
                                .port = 9000,
                                .settings = {{UsualSetting::kServer, "X_ADDR", "x.addr"},
                                             {UsualSetting::kSecret, "X_SECRET", "x.secret"},
                                             {UsualSetting::kObeyed, "X_TLS", "tls", "", true},
                                             {UsualSetting::kListenAddress, "X_LISTEN", "web.listen-address"},
                                             {UsualSetting::kIgnored, "X_KEYS", "keys", "use `keys`"},
                                             {UsualSetting::kIgnored, "X_MORE_*", "collector.*", "", true}},
                                .configuration = nullptr}};
};

TEST_F(DropIn, ObeyedFlagsOverrideTheirVariables) {
  for (const auto& words : std::vector<std::vector<std::string>>{{"--x.addr=db:1"}, {"-x.addr", "db:1"}}) {
    Set({{"X_ADDR", "other"}});
    std::vector<std::string> arguments = {"x", "--web.listen-address", ":1", "--no-tls"};
    arguments.insert(arguments.end(), words.begin(), words.end());
    const auto split = TakeUsualFlags(exporter_, arguments);
    ASSERT_TRUE(split.ok()) << split.status();
    EXPECT_THAT(split->own, ElementsAre("x", "--web.listen-address", ":1"));
    EXPECT_THAT(split->flag_warnings, IsEmpty());
    EXPECT_STREQ(std::getenv("X_ADDR"), "db:1");
    EXPECT_STREQ(std::getenv("X_TLS"), "false");
  }
}

TEST_F(DropIn, IgnoredFlagsAreNamedWithoutTheirValues) {
  const auto split = TakeUsualFlags(
      exporter_, {"x", "--keys", "a", "--collector.a", "--no-collector.b", "--collector.a.limit", "5", "--unknown"});
  ASSERT_TRUE(split.ok()) << split.status();
  EXPECT_THAT(split->own, ElementsAre("x", "--unknown"));
  EXPECT_THAT(split->flag_warnings, ElementsAre("--keys of x_exporter is ignored: use `keys`",
                                                HasSubstr("--collector.a "), HasSubstr("--collector.a.limit ")));
}

TEST_F(DropIn, ASwitchThatIsOffCausesNoWarning) {
  exporter_.replaces->settings.push_back({UsualSetting::kIgnored, "X_*"});
  for (const std::string off : {"false", "False", "FALSE", "f", "F", "0", "'false'"}) {
    const auto split = TakeUsualFlags(exporter_, {"x", "--collector.a=" + off, "--no-collector.b"});
    ASSERT_TRUE(split.ok()) << split.status();
    EXPECT_THAT(split->flag_warnings, IsEmpty()) << off;
    Set({{"X_ADDR", "db"}, {"X_MORE_A", off}, {"X_ANY", off}});
    EXPECT_THAT(IgnoredVariables(exporter_, ""), IsEmpty()) << off;
    Set({{"X_TLS", off}, {"X_MORE_A", off}, {"X_ANY", off}});
    EXPECT_THAT(IgnoredVariables(exporter_, ""), IsEmpty()) << off << " without a server";
  }
}

TEST_F(DropIn, AValueThatResemblesOffIsStillNamed) {
  for (const std::string value : {"0", "f"}) {
    EXPECT_THAT(TakeUsualFlags(exporter_, {"x", "--keys=" + value})->flag_warnings, ElementsAre(HasSubstr("--keys")));
    Set({{"X_ADDR", "db"}, {"X_KEYS", value}});
    EXPECT_THAT(IgnoredVariables(exporter_, ""), ElementsAre(HasSubstr("X_KEYS")));
  }
}

TEST_F(DropIn, ASecretOnTheCommandLineIsObeyedWithAWarning) {
  const auto warning_names = [](const char* variable) {
    return ElementsAre(testing::AllOf(HasSubstr(variable), Not(HasSubstr("hunter2"))));
  };
  EXPECT_THAT(TakeUsualFlags(exporter_, {"x", "--x.secret", "hunter2"})->flag_warnings, warning_names("X_SECRET"));
  EXPECT_STREQ(std::getenv("X_SECRET"), "hunter2");
  EXPECT_THAT(TakeUsualFlags(exporter_, {"x", "--x.addr=x://:hunter2@db"})->flag_warnings, warning_names("X_ADDR"));
  EXPECT_TRUE(TakeUsualFlags(exporter_, {"x", "--x.secret="})->flag_warnings.empty());
  EXPECT_EQ(Error({"x", "--x.addr"}), "flag --x.addr needs a value");
}

TEST_F(DropIn, TheVariablesOfKubernetesRaiseNoWarning) {
  const Variables injected = {{"X_MORE_SERVICE_HOST", "10.0.0.1"},
                              {"X_MORE_SERVICE_PORT_METRICS", "9000"},
                              {"X_MORE_PORT", "tcp://10.0.0.1:9000"},
                              {"X_MORE_PORT_9000_TCP_PROTO", "tcp"}};
  Set(injected);
  EXPECT_TRUE(IgnoredVariables(exporter_, "").empty());
  Set({{"X_ADDR", "db"}});
  EXPECT_TRUE(IgnoredVariables(exporter_, "").empty());
  Set({{"X_ADDR", "db"}, {"X_MORE_PORT", "true"}});
  EXPECT_THAT(IgnoredVariables(exporter_, ""), ElementsAre(HasSubstr("X_MORE_PORT ")));
  for (const auto& [name, value] : injected) unsetenv(name.c_str());
}

TEST_F(DropIn, NamesEveryVariableThatHasNoEffect) {
  Set({{"X_ADDR", "db"}, {"X_SECRET", "s"}, {"X_KEYS", "k"}, {"X_MORE_A", "1"}, {"X_ROUTE", "r"}});
  EXPECT_TRUE(IsDropIn(exporter_, ""));
  EXPECT_THAT(IgnoredVariables(exporter_, ""), ElementsAre("X_KEYS of x_exporter is ignored: use `keys`",
                                                           "X_MORE_A of x_exporter is ignored", HasSubstr("X_ROUTE")));
  Set({{"X_ADDR", ""}, {"X_SECRET", "s"}});
  EXPECT_FALSE(IsDropIn(exporter_, ""));
  EXPECT_THAT(IgnoredVariables(exporter_, ""),
              ElementsAre(HasSubstr("X_ADDR is empty"), HasSubstr("X_SECRET is ignored without X_ADDR")));
}

TEST_F(DropIn, OurOwnConfigurationTakesPrecedence) {
  Set({{"X_ADDR", "db"}, {"X_OWN", "db"}, {"X_KEYS", "k"}});
  EXPECT_FALSE(IsDropIn(exporter_, ""));
  EXPECT_THAT(IgnoredVariables(exporter_, ""), ElementsAre(HasSubstr("X_ADDR is ignored")));
  Set({{"X_ADDR", "db"}});
  TemporaryDirectory directory;
  WriteText(directory / "plain.yml", "servers: [db]\n");
  WriteText(directory / "uses.yml", "servers: ['${X_ADDR}']\n");
  EXPECT_FALSE(IsDropIn(exporter_, directory / "plain.yml"));
  EXPECT_THAT(IgnoredVariables(exporter_, directory / "plain.yml"), ElementsAre(HasSubstr("X_ADDR is ignored")));
  EXPECT_THAT(IgnoredVariables(exporter_, directory / "uses.yml"), IsEmpty());
}

TEST_F(DropIn, AnyUsualFlagSufficesForTheDefaultAddress) {
  EXPECT_FALSE(IsDropIn(exporter_, ""));
  EXPECT_TRUE(IsDropIn(exporter_, "", true));
  EXPECT_FALSE(IsDropIn(exporter_, "ours.yml", true));
}

TEST_F(DropIn, OnlyTheUsualExportersConfigurationFileIsIgnored) {
  Set({{"X_ADDR", "db"}});
  exporter_.replaces->config_keys = {"modules"};
  TemporaryDirectory directory;
  const auto is_ignored = [&](const std::string& path) {
    std::vector<Flag> flags = {{"config.file", "FILE", "", path}};
    SplitArguments arguments;
    IgnoreUsualConfigFile(exporter_, flags, arguments);
    EXPECT_EQ(flags[0].value.empty(), !arguments.flag_warnings.empty());
    return flags[0].value.empty();
  };
  const std::map<std::string, bool> files = {{"", true},
                                             {"modules: {a: {}}\n", true},
                                             {"modules:\n", true},
                                             {"servers: [db]\n", false},
                                             {"servers:\n", false},
                                             {"a: [", false}};
  for (const auto& [text, expected] : files) {
    WriteText(directory / "file.yml", text);
    EXPECT_EQ(is_ignored(directory / "file.yml"), expected) << text;
  }
  EXPECT_TRUE(is_ignored("/dev/null"));
  EXPECT_TRUE(is_ignored(directory / "x_exporter.yml"));
  EXPECT_FALSE(is_ignored(directory / "missing.yml"));
}

WebListener Optional(const std::string& addresses, ServedSeries series) { return {addresses, series, false}; }

TEST_F(DropIn, TheOwnPortIsOnLoopbackByDefault) {
  EXPECT_THAT(Listeners(""), ElementsAre(kLoopback, Optional(":9000", ServedSeries::kUsual)));
  Set({{"X_LISTEN", "10.0.0.1:9001"}});
  EXPECT_THAT(Listeners(""), ElementsAre(kLoopback, Optional("10.0.0.1:9001", ServedSeries::kUsual)));
}

TEST_F(DropIn, TheFlagOverridesThePortOfTheVariable) {
  Set({{"X_LISTEN", "10.0.0.1:9001"}});
  EXPECT_THAT(Listeners(":7"), ElementsAre(WebListener{"10.0.0.1:7", ServedSeries::kBoth}, kLoopback));
  EXPECT_THAT(Listeners(":0"), ElementsAre(WebListener{"10.0.0.1:0"}, Optional("10.0.0.1:9001", ServedSeries::kUsual)));
}

TEST_F(DropIn, OpeningTheOwnPortChangesNoOtherListener) {
  const auto others = [&](const std::string& given) {
    std::vector<WebListener> listeners = Listeners(given);
    std::erase_if(listeners, [](const WebListener& listener) { return listener.series == ServedSeries::kOwn; });
    return listeners;
  };
  const auto has_own_port = testing::Contains(testing::AllOf(
      testing::Field(&WebListener::addresses, HasSubstr(":10000")),
      testing::Field(&WebListener::series, ServedSeries::kOwn), testing::Field(&WebListener::is_required, true)));
  const auto check = [&](const Variables& variables) {
    Set(variables);
    SCOPED_TRACE(testing::PrintToString(variables));
    EXPECT_EQ(others(":10000"), others(""));
    EXPECT_THAT(Listeners(":10000"), has_own_port);
    for (const std::string given : {":9000", "0.0.0.0:9000", "10.0.0.2:9000", ":9001", "[::1]:7", "a:9000,b:9000"}) {
      for (const std::string& both : {given + ",:10000", ":10000," + given}) {
        EXPECT_EQ(others(both), others(given)) << both;
        EXPECT_THAT(Listeners(both), has_own_port) << both;
      }
    }
  };
  for (const char* address : {"", ":9000", "0.0.0.0:9001", "10.0.0.1:9000"}) check({{"X_LISTEN", address}});
  UseHostAndPort();
  for (const char* host : {"", "0.0.0.0", "10.0.0.1"}) check({{"XHOST", host}, {"XPORT", "9001"}});
}

TEST_F(DropIn, TheUsualSeriesMayBeOnTheOwnPort) {
  Set({{"X_LISTEN", ":10000"}});
  EXPECT_THAT(Listeners(""), ElementsAre(WebListener{":10000", ServedSeries::kBoth}));
  EXPECT_THAT(Listeners("[::1]:10000"), ElementsAre(WebListener{"[::1]:10000", ServedSeries::kBoth}));
}

TEST_F(DropIn, AnEmptyServerStillShowsTheIntent) {
  EXPECT_FALSE(IsMeantAsDropIn(exporter_, ""));
  Set({{"X_ADDR", ""}});
  EXPECT_TRUE(IsMeantAsDropIn(exporter_, ""));
  EXPECT_FALSE(IsMeantAsDropIn(exporter_, "ours.yml"));
}

TEST_F(DropIn, AFlagWithoutAHostKeepsTheHostOfTheVariable) {
  EXPECT_EQ(WithUsualHost(*exporter_.replaces, ":7"), ":7");
  Set({{"X_LISTEN", "[::1]:9000"}});
  EXPECT_EQ(WithUsualHost(*exporter_.replaces, ":7,10.0.0.1:8,0.0.0.0:9"), "[::1]:7,10.0.0.1:8,0.0.0.0:9");
  EXPECT_EQ(WithUsualHost(*exporter_.replaces, ":9000"), "[::1]:9000");
  EXPECT_EQ(Listeners(":9000").at(0).addresses, ":9000");
}

TEST_F(DropIn, AnAddressThatCouldBeMeantForEitherHasBothPages) {
  EXPECT_THAT(Listeners("[::1]:9001"), ElementsAre(WebListener{"[::1]:9001", ServedSeries::kBoth}, kLoopback));
  EXPECT_THAT(Listeners(":0"), ElementsAre(WebListener{":0", ServedSeries::kBoth}));
  EXPECT_THAT(Listeners("127.0.0.1:10000"),
              ElementsAre(WebListener{"127.0.0.1:10000"}, Optional("127.0.0.1:9000", ServedSeries::kUsual)));
}

TEST_F(DropIn, AFlagThatTheUsualExporterLacksKeepsItsPage) {
  UseHostAndPort();
  EXPECT_THAT(Listeners("127.0.0.1:7"),
              ElementsAre(WebListener{"127.0.0.1:7"}, Optional("127.0.0.1:9000", ServedSeries::kUsual)));
  EXPECT_THAT(Listeners(":9000"), ElementsAre(WebListener{":9000", ServedSeries::kBoth}));
  Set({{"XPORT", "10000"}, {"XHOST", "0.0.0.0"}});
  EXPECT_THAT(Listeners(""), ElementsAre(WebListener{":10000", ServedSeries::kBoth}));
}

TEST_F(DropIn, AWildcardOfTheUsualExporterCoversBothFamilies) {
  for (const char* wildcard : {"[::]:9000", "0.0.0.0:9000"}) EXPECT_EQ(Listeners(wildcard).at(0).addresses, ":9000");
  UseHostAndPort();
  Set({{"XHOST", "[::]"}});
  EXPECT_THAT(Listeners("0.0.0.0:7"), ElementsAre(WebListener{"0.0.0.0:7"}, Optional(":9000", ServedSeries::kUsual)));
}

TEST(MergedPage, HasEachMetricOnce) {
  ProbePage page;
  page.Add({"up", ProbeType::kGauge, "First."}, {{"host", "a"}}, 1);
  page.Finish("");
  page.AddText(
      "# error: refused\n# HELP more More.\n# TYPE more counter\nmore 2\n"
      "# HELP up Second.\n# TYPE up gauge\nup{host=\"b\"} 0\n");
  EXPECT_EQ(page.Render(),
            "# error: refused\n# HELP more More.\n# TYPE more counter\nmore 2\n"
            "# HELP up First.\n# TYPE up gauge\nup{host=\"a\"} 1\nup{host=\"b\"} 0\n");
}

}  // namespace drop_in_test
