#include <gtest/gtest.h>

#include "tests/exporters/pihole/api_polls.h"

// While no login may be tried, /api/info/login says how the Pi-hole is.

using namespace std::chrono_literals;

namespace shut_out_test {

std::optional<Blocking> BlockingOf(const ApiLook& look) {
  auto& answer = look.snapshot->blocking.value;
  return answer ? std::optional(answer->blocking) : std::nullopt;
}

TEST(ShutOut, ALoginWithoutAnAnswerDoesNotMakeALivingApiADeadOne) {
  FakePihole fake(R"({"password": "secret", "faults": {"POST /api/auth": "half"}})");
  Polls polls(fake);
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(polls.StateName(), "bad_response") << polls.status;
    EXPECT_NE(polls.status.message().find(i ? "login got no response" : "POST"), std::string::npos)
        << polls.status;
    EXPECT_EQ(fake.Count({"requests", "POST /api/auth"}), 1);
    EXPECT_GE(fake.Count({"requests", "GET /api/info/login"}), 2 + i);
  }
  // One request each time.
  fake.ResetCounts();
  polls.Poll();
  EXPECT_EQ(fake.Count({"requests_total"}), 1);
  fake.Stop();
  EXPECT_EQ(polls.StateName(), "unreachable") << polls.status;
  fake.Start();
  EXPECT_EQ(polls.StateName(), "bad_response") << polls.status;
  polls.pihole.api.timeout = 500ms;
  fake.Freeze();
  EXPECT_EQ(polls.StateName(), "timeout") << polls.status;
  fake.Thaw();
  fake.Tell(R"({"faults": {}})");
  polls.later += 1h;
  EXPECT_EQ(polls.StateName(), "ok") << polls.status;
  EXPECT_EQ(fake.Count({"seats"}), 1);  // that of the first login was given back
}

TEST(ShutOut, TellsWhenTheDnsEngineFailed) {
  FakePihole fake(R"({"password": "another"})");
  Polls polls(fake);
  EXPECT_EQ(BlockingOf(polls.Poll()), std::nullopt);
  fake.Tell(R"({"recorded": "dnsfailed"})");
  ApiLook look = polls.Poll();
  EXPECT_EQ(look.state, ApiState::kAuthFailed);
  EXPECT_EQ(BlockingOf(look), Blocking::kFailure);
  EXPECT_EQ(look.snapshot->blocking.interval, 15s);
  fake.Tell(R"({"recorded": "nopw"})");
  EXPECT_EQ(BlockingOf(polls.Poll()), std::nullopt);  // whether it blocks we are not told
}

// It is another program by now, or moved.
TEST(ShutOut, AnAnswerThatIsNoneReplacesTheStateToo) {
  FakePihole fake(R"({"password": "another"})");
  Polls polls(fake);
  EXPECT_EQ(polls.StateName(), "auth_failed");
  fake.Tell(R"({"redirect": "pi3.hole"})");
  EXPECT_EQ(polls.StateName(), "redirect") << polls.status;
  fake.Tell(R"({"redirect": "", "api": "500"})");
  EXPECT_EQ(polls.StateName(), "http_error") << polls.status;
  fake.Tell(R"({"api": "normal"})");
  EXPECT_EQ(polls.StateName(), "auth_failed") << polls.status;
}

TEST(ReverseProxy, GetsItsHeaderAndItsBasicAuthentication) {
  FakePihole fake(R"({"password": "secret", "required_headers": {"x-token": "t", "authorization": "Basic bWU6cHc="}})");
  EXPECT_EQ(Polls(fake).StateName(), "auth_failed");
  Polls polls(fake);
  polls.pihole.api.proxy_user = "me";
  polls.pihole.api.proxy_password.value = "pw";
  polls.pihole.api.headers.emplace_back("X-Token", Secret()).second.value = "t";
  EXPECT_EQ(polls.StateName(), "ok") << polls.status;
}

TEST(ReverseProxy, ARejectedNewSessionIsNoWrongPasswordAndTakesFewSeats) {
  FakePihole fake(R"({"password": "secret", "forgets_sessions": true})");
  Polls polls(fake);
  for (int minute = 0; minute < 20; ++minute) {
    polls.later = std::chrono::minutes(minute);
    EXPECT_EQ(polls.StateName(), "session_rejected") << polls.status;
  }
  EXPECT_LE(fake.Count({"seats"}), 4);
}

}  // namespace shut_out_test
