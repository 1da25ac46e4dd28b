// Tests the login to PostgreSQL against peers that implement the start of its protocol, and the eye on an anchor.
#include "exporters/postgres-ha/eyes/connection.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include "exporters/postgres-ha/eyes/anchor_eye.h"
#include "exporters/postgres-ha/eyes/postgres_eye.h"
#include "tests/common/isolated.h"
#include "tests/exporters/postgres-ha/replay.h"
#include "tests/support/files.h"
#include "tests/support/peer.h"
#include "tests/support/tls_peer.h"

using namespace std::chrono_literals;
using testing::HasSubstr;

namespace connection_test {

std::string Message(char type, const std::string& body) {
  const std::size_t size = body.size() + 4;
  return std::string(1, type) + std::string(3, '\0') + static_cast<char>(size) + body;
}
std::string Authentication(char kind) { return Message('R', std::string(3, '\0') + kind); }
const std::string kWelcome = Authentication(0) + Message('Z', "I");
const std::string kAskForPassword = Authentication(3);
const std::string kDenied =
    Message('E', std::string("SFATAL\0VFATAL\0C28P01\0Mpassword authentication failed\0\0", 54));

std::string Heard(const Socket& s, char last = '\0') {
  std::string text;
  Receive(s, text, Deadline::In(10s), [&](auto& t) { return t.size() >= 8 && t.back() == last; });
  return text;
}

ConnectionOptions To(const Peer& peer) {
  ConnectionOptions options;
  options.host = "127.0.0.1";
  options.port = peer.port();
  options.user = options.database = "eye";
  options.sslmode = "disable";
  return options;
}

// An invalid host is a local error, and says nothing about the server.
TEST(PostgresConnection, InvalidHostIsLocalError) {
  for (std::string host : {"10.0.0.1:5432", "a,b", "user@a", "/run/postgresql/.s.PGSQL.5432", "/no/such"}) {
    ConnectionOptions options;
    options.host = host;
    Connection connection(options);
    EXPECT_THAT(connection.Open(Deadline::In(5s)).ToString(), HasSubstr(host));
    EXPECT_EQ(connection.answer(), Answer::kLocalError) << host;
  }
}

TEST(PostgresConnection, RejectedPasswordIsRetriedWhenItsFileChanges) {
  Peer peer([](const Socket& s) {
    Heard(s);
    Send(s, kAskForPassword, Deadline::In(5s));
    Send(s, Heard(s).find("new") == std::string::npos ? kDenied : kWelcome, Deadline::In(5s));
    AwaitClose(s);
  });
  TemporaryDirectory directory;
  ConnectionOptions options = To(peer);
  options.password.file = directory / "password";
  WriteText(options.password.file, "old-one\n");
  Connection connection(options);
  EXPECT_THAT(connection.Open(Deadline::In(5s)).ToString(), HasSubstr("password authentication"));
  for (int i = 0; i < 3; ++i)
    EXPECT_THAT(connection.Open(Deadline::In(5s)).ToString(), HasSubstr("password authentication"));
  EXPECT_EQ(connection.answer(), Answer::kDenied);
  EXPECT_EQ(peer.connections(), 1);
  WriteText(options.password.file, "new-one\n");
  auto opened = connection.Open(Deadline::In(5s));
  EXPECT_TRUE(opened.ok()) << opened;
  connection.Close();
  opened = connection.Open(Deadline::In(5s));
  EXPECT_TRUE(opened.ok()) << "the old refusal is over: " << opened;

  std::filesystem::remove(options.password.file);
  EXPECT_TRUE(connection.Open(Deadline::In(5s)).ok());  // the session that stands goes on
  connection.Close();
  auto unreadable = connection.Open(Deadline::In(5s));
  EXPECT_EQ(unreadable.code(), absl::StatusCode::kInternal);
  EXPECT_THAT(unreadable.ToString(), HasSubstr(options.password.file + " cannot be read"));
  EXPECT_EQ(connection.answer(), Answer::kLocalError);  // it says nothing about the server
  EXPECT_EQ(peer.connections(), 3);
}

TEST(PostgresConnection, CertificatesAreReadForEachSession) {
  Certificate own("IP:127.0.0.1"), client("DNS:client"), stranger("DNS:stranger");
  Peer peer([&](const Socket& s) {
    Heard(s, '/');  // SSLRequest ends with it: 80877103
    Send(s, "S", Deadline::In(5s));
    TlsSession tls(s, own, &client);
    tls.Answer(kWelcome);
    AwaitClose(s);
  });
  TemporaryDirectory directory;
  ConnectionOptions options = To(peer);
  options.sslmode = "verify-ca";
  options.sslrootcert = directory / "ca.pem";
  options.sslcert = directory / "cert.pem";
  options.sslkey = directory / "key.pem";
  auto install = [&](const Certificate& ca, const Certificate& ours) {
    WriteText(options.sslrootcert, ReadText(ca.cert_file()));
    WriteText(options.sslcert, ReadText(ours.cert_file()));
    WriteText(options.sslkey, ReadText(ours.key_file()));
    chmod(options.sslkey.c_str(), 0600);
  };
  Connection connection(options);
  install(stranger, client);
  EXPECT_THAT(connection.Open(Deadline::In(5s)).ToString(), HasSubstr("certificate verify failed"));
  install(own, stranger);
  EXPECT_FALSE(connection.Open(Deadline::In(5s)).ok());
  install(own, client);
  auto opened = connection.Open(Deadline::In(5s));
  EXPECT_TRUE(opened.ok()) << opened;
  std::filesystem::remove(options.sslrootcert);
  EXPECT_TRUE(connection.Open(Deadline::In(5s)).ok());
  connection.Close();
  EXPECT_THAT(connection.Open(Deadline::In(5s)).ToString(), HasSubstr("ca.pem"));
}

// Each poll seems to have waited 20 s for the board's lock.
struct BusyBoard : DataSetBoard {
  BusyBoard() : DataSetBoard(DataSet(OneSite()), {}) {}
  Instant Begin(const std::string&, const Deadline&) override { return Clock::now() - 20s; }
  void Post(Evidence evidence) override { poll = std::get<SqlLook>(evidence.seen); }
  SqlLook poll;
};

TEST(PostgresPoll, WaitingForTheBoardIsNoTimeout) {
  Peer peer([](const Socket& s) {
    Heard(s);
    Deadline::In(100ms).Wait(s.fd(), POLLIN);  // The server needs some time to respond.
    Send(s, kDenied, Deadline::In(5s));
    AwaitClose(s);
  });
  const auto board = std::make_shared<BusyBoard>();
  PostgresEye(board, {"on-premise", "pg1"}, To(peer), 250ms, {10s}).Look(Deadline::In(-10s));
  EXPECT_EQ(board->poll.answer, Answer::kDenied) << board->poll.error;
}

struct LastAnchorLook : EyeBoard<Evidence> {
  Instant Begin(const std::string&, const Deadline&) override { return Clock::now(); }
  void Post(Evidence evidence) override { reached = std::get<AnchorLook>(evidence.seen).reached; }
  Pace pace() override { return Pace::kCalm; }
  std::optional<bool> reached;
};

// A refusal has crossed the network too, and so proves that it works.
ISOLATED_TEST(AnchorEyeIsolated, ReachesAnAnchorThatAcceptsOrRefuses) {
  const auto reaches = [](const HostPort& anchor) {
    const auto board = std::make_shared<LastAnchorLook>();
    const absl::Status status = AnchorEye(board, anchor, {}).Look(Deadline::In(10s)).status;
    CHECK_THAT(board->reached == status.ok());
    return status.ok();
  };
  const Listener open = Listen("127.0.0.1", 0, 1);
  CHECK_THAT(reaches({"127.0.0.1", open.port}));
  CHECK_THAT(reaches({"127.0.0.2", open.port}));
  CHECK_THAT(!reaches({"192.0.2.1", open.port}));  // The test's network has no route there.
}

// An attempt at the address without a route would count as the exporter's own failure, and interrupt the outage.
ISOLATED_TEST(PostgresConnectionIsolated, AnAddressWithoutARouteGetsNoTurn) {
  WriteText("/etc/hosts", "127.0.0.1 both\n203.0.113.1 both\n");
  ConnectionOptions options;
  options.host = "both";
  options.port = Listen("127.0.0.1", 0, 1).port;
  Connection connection(options);
  CHECK_THAT(!connection.Open(Deadline::In(20s)).ok());
  CHECK_THAT(MetBy(connection.answer()) == PollOutcome::kClosed);
  CHECK_THAT(connection.addresses() == 1);
}

TEST(PostgresConnection, ALoginMayTakeLongerThanAQuery) {
  Peer peer([](const Socket& s) {
    Heard(s);
    Deadline::In(150ms).Sleep();  // This is the distance.
    Send(s, kWelcome, Deadline::In(5s));
    AwaitClose(s);
  });
  Connection connection(WithTimeout(To(peer), {.limit = 50ms, .is_configured = true}));
  connection.patience().NoteResponse(150ms);
  EXPECT_EQ(connection.Open(Deadline::In(1min)), absl::OkStatus());
  const absl::Status query = connection.Run({{{"one", "select 1"}}}, Deadline::In(1min)).status();
  EXPECT_TRUE(absl::IsDeadlineExceeded(query)) << query;
  EXPECT_THAT(query.ToString(), HasSubstr("query_timeout"));
}

// A server whose backends neither finish a login nor notice that their client has left, as behind a lock.
struct StalledLogins : testing::Test {
  explicit StalledLogins(std::string mode = "disable") : sslmode(std::move(mode)) {}

  // Tries for so long, and returns how many logins the server has got in all.
  std::size_t LoginsAfter(Duration time) {
    for (const Deadline end = Deadline::In(time); !end.Over();) {
      EXPECT_FALSE(connection.Open(Deadline::In(20ms)).ok());
      while (Deadline::In(1ms).Wait(listener.socket.fd(), POLLIN) != 0) {
        backends.emplace_back(accept4(listener.socket.fd(), nullptr, nullptr, SOCK_CLOEXEC));
        if (responds) Send(backends.back(), Authentication(0), Deadline::In(5s));
      }
    }
    return backends.size();
  }

  const std::string sslmode;
  const Listener listener = Listen("127.0.0.1", 0, 64);
  Connection connection{{.host = "127.0.0.1",
                         .port = listener.port,
                         .user = "eye",
                         .database = "eye",
                         .password = {},
                         .sslmode = sslmode,
                         .sslrootcert = "",
                         .sslcert = "",
                         .sslkey = ""},
                        /*give_up_pending=*/50ms};
  std::vector<Socket> backends;
  bool responds = false;

  // Tries until the server has got so many logins.
  void AwaitLogins(std::size_t count) {
    for (const Deadline end = Deadline::In(20s); !end.Over() && backends.size() < count;) LoginsAfter(1ms);
    ASSERT_GE(backends.size(), count);
  }
};

TEST_F(StalledLogins, OneThatWasGivenUpCountsUntilTheServerEndsIt) {
  connection.NoteStall(LoginStall::kAtServer);
  AwaitLogins(2);
  EXPECT_EQ(LoginsAfter(400ms), 2u);
  backends[0].Close();
  AwaitLogins(3);
  EXPECT_EQ(LoginsAfter(400ms), 3u);
}

TEST_F(StalledLogins, AResponseShowsThatTheServerHasTakenOne) {
  responds = true;
  AwaitLogins(2);
  EXPECT_EQ(LoginsAfter(400ms), 2u);
  connection.NoteStall(LoginStall::kMayHaveMoved);
  AwaitLogins(4);
}

// The proxy in front of it may choose another server at any moment.
TEST_F(StalledLogins, ThoseAtAFrozenServerDoNotCount) { AwaitLogins(4); }

struct StalledTlsRequests : StalledLogins {
  StalledTlsRequests() : StalledLogins("prefer") {}
};

// A proxy has sent them to a server that has vanished, while its other sessions work.
TEST_F(StalledTlsRequests, TheyHaveReachedNoBackend) {
  connection.NoteStall(LoginStall::kAtServer);
  AwaitLogins(4);
  EXPECT_FALSE(connection.HasAbandonedLogin());
}

// The second record does not fit into the room that the first has left in libpq's buffer.
TEST(PostgresConnection, AResponseInFullTlsRecordsDoesNotHang) {
  const Certificate certificate("IP:127.0.0.1");
  Peer peer([&](const Socket& s) {
    Heard(s, '/');
    Send(s, "S", Deadline::In(5s));
    TlsSession session(s, certificate);
    session.Answer(kWelcome);
    const auto parameter = [](std::size_t size) {
      const std::string body = std::string("a\0", 2) + std::string(size - 8, 'x') + '\0';
      return std::string("S\0\0", 3) + static_cast<char>((size - 1) >> 8) + static_cast<char>(size - 1) + body;
    };
    const std::string end = Message('C', std::string("SHOW\0", 5)) + Message('Z', "I");
    const std::string response = parameter(7000) + parameter(7000) + parameter(7000) + end;
    session.Answer(response.substr(0, 5000));
    session.Write(response.substr(5000));
    session.Read();
  });
  ConnectionOptions options = To(peer);
  options.sslmode = "require";
  EXPECT_EQ(Connection(options).RunSimple({"show", "show"}, Deadline::In(10s)).status(), absl::OkStatus());
}

}  // namespace connection_test
