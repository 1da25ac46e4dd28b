#include "common/app/configuration.h"

#include <gmock/gmock.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cstdlib>
#include <cstring>
#include <map>

#include "common/app/service_manager.h"
#include "tests/common/exporting.h"

namespace configuration_test {

using testing::ElementsAre;
using testing::Pair;

TEST(Assignments, AreReadAsSystemdReadsThem) {
  EXPECT_THAT(
      ReadAssignments("# A=1\n; B=2\nC=3 \n  D = \"a \\\"b\\\" #\" \nE='x$y\\z'\nF=one \\\ntwo\nG=\nnothing\nH=#1"),
      ElementsAre(Pair("C", "3"), Pair("D", "a \"b\" #"), Pair("E", "x$y\\z"), Pair("F", "one two"), Pair("G", ""),
                  Pair("H", "#1")));
  EXPECT_THAT(ReadAssignments("A=\"no end\nB=2"), ElementsAre(Pair("A", "no end\nB=2")));
}

// Returns what an exporter started by `docker run -e` would read, or its error.
std::string Opened(const std::map<std::string, std::string>& given, bool local = true) {
  Exporter exporter{.name = "x",
                    .summary = "",
                    .port = 0,
                    .load = nullptr,
                    .variables = {{"X_URL", "of it"}, {"X_PASSWORD", ""}, {"PGUSER", ""}},
                    .from_variables = [] { return MapOf({GivenList("urls", "X_URL", "http")}); },
                    .local = local};
  for (auto& [name, meaning] : exporter.variables) {
    unsetenv(name.c_str());
    if (auto value = given.find(name); value != given.end()) setenv(name.c_str(), value->second.c_str(), 1);
  }
  auto fields = OpenConfiguration(exporter, "");
  if (!fields.ok()) return std::string(fields.status().message());
  std::string urls;
  for (auto& url : fields->Strings("urls")) urls += url + " ";
  return urls + fields->Warnings();
}

TEST(Variables, NameTheServersOrCauseAClearError) {
  EXPECT_EQ(Opened({{"X_URL", "a:1, https://b,"}}), "http://a:1 https://b ");
  // -e X_URL=$UNSET
  for (std::string empty : {"", " ", ","}) {
    EXPECT_EQ(Opened({{"X_URL", empty}, {"X_PASSWORD", "x"}}), "X_URL is empty: it must name the servers to monitor");
    EXPECT_EQ(Opened({{"X_URL", empty}}, false), "X_URL is empty: it must name the servers to monitor");
  }
  // -e X_ULR=...
  EXPECT_THAT(Opened({{"X_PASSWORD", "x"}}), testing::HasSubstr("X_PASSWORD is ignored without X_URL"));
  EXPECT_EQ(Opened({{"PGUSER", "x"}}), "");
  EXPECT_EQ(Opened({}), "");
  EXPECT_EQ(Opened({}, false), "nothing to monitor: use --config.file=FILE, or set X_URL");
}

TEST(Variables, ThoseForAProxyAreReportedAsUnusedWithoutTheirValue) {
  Exporting e("targets: [a]\n", {}, {{"https_proxy", "http://me:hidden@127.0.0.1:1"}});
  EXPECT_TRUE(e.Says("proxy variables are ignored"));
  EXPECT_THAT(e.Log(), testing::Not(testing::HasSubstr("hidden")));
}

// The test acts as systemd does for a unit with Type=notify.
TEST(ServiceManager, IsNotifiedOfStartAndStop) {
  TemporaryDirectory directory;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const std::string path = directory / "notify";
  std::memcpy(address.sun_path, path.data(), path.size());
  const Descriptor socket(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  ASSERT_EQ(bind(socket.fd(), reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
  const timeval limit{20, 0};
  setsockopt(socket.fd(), SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
  auto receive = [&] {
    char text[100];
    const ssize_t size = recv(socket.fd(), text, sizeof text, 0);
    return std::string(text, static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  };
  Exporting e("targets: [a]\n", {}, {{"NOTIFY_SOCKET", path}});
  EXPECT_EQ(receive(), "READY=1");
  e.Signal(SIGTERM);
  EXPECT_EQ(receive(), "STOPPING=1");
}

TEST(Variables, SecondOneMayReplaceTheFirst) {
  Exporter exporter{.name = "x",
                    .summary = "",
                    .port = 1,
                    .load = nullptr,
                    .variables = {{"Y_FIRST", ""}, {"Y_SECOND", ""}},
                    .from_variables = [] { return std::string("{}"); }};
  setenv("Y_SECOND", "host", 1);
  EXPECT_EQ(ConfigurationName(exporter, ""), "none, monitoring the servers on this host");
  exporter.second_variable_suffices = true;
  EXPECT_EQ(ConfigurationName(exporter, ""), "none, using environment variables");
  unsetenv("Y_SECOND");
}

}  // namespace configuration_test
