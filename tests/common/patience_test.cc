#include "common/net/patience.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/http/client.h"
#include "common/system/network_fault.h"
#include "tests/common/isolated.h"
#include "tests/support/peer.h"

using namespace std::chrono_literals;

namespace patience_test {

const Deadline kNever(Instant::max());
const absl::Status kTimeout = absl::DeadlineExceededError("no response");

// Each test has a server of its own, because the process shares what it knows.
Patience Of(QueryTimeout timeout = {}) {
  return {testing::UnitTest::GetInstance()->current_test_info()->name(), timeout};
}

// Whether the deadline that `make` returns is `limit` after the moment of the call.
template <class Make>
bool Lasts(Duration limit, Make make) {
  const Instant before = Clock::now();
  const Instant end = make().at();
  return end >= before + limit && end <= Clock::now() + limit;
}

bool Waits(const Patience& patience, Duration for_query, Duration for_step) {
  return Lasts(for_query, [&] { return patience.ForQuery(kNever); }) &&
         Lasts(for_step, [&] { return patience.ForConnectionStep(kNever); });
}

TEST(Patience, AServerIsDistantUntilItRespondsQuickly) {
  EXPECT_TRUE(Waits(Of(), 2s, 2s));
  Of().NoteResponse(300ms);
  EXPECT_TRUE(Waits(Of(), 2s, 2s));
  Of().NoteResponse(1ms);
  EXPECT_TRUE(Waits(Of(), 500ms, 500ms));
}

TEST(Patience, ANearServerBecomesDistantAfterThirtySlowSeconds) {
  const Instant start = Clock::now();
  Of().NoteResponse(1ms, start);
  Of().NoteResponse(300ms, start + 1h);
  Of().NoteResponse(300ms, start + 1h + 29s);
  EXPECT_TRUE(Waits(Of(), 500ms, 500ms));
  Of().NoteResponse(300ms, start + 1h + 30s);
  EXPECT_TRUE(Waits(Of(), 2s, 2s));
}

TEST(Patience, AServerThatIsSilentFromTheStartIsAwaitedOnlyOnce) {
  Of().NoteResult(kTimeout, Deadline(Clock::now())).IgnoreError();
  EXPECT_TRUE(Waits(Of(), 2s, 2s)) << "that wait was cut short";
  Of().NoteResult(kTimeout, kNever).IgnoreError();
  EXPECT_TRUE(Waits(Of(), 500ms, 500ms));
}

TEST(Patience, ADistantServerStaysDistantThroughAnOutage) {
  Of().NoteResponse(300ms);
  Of().NoteResult(kTimeout, kNever).IgnoreError();
  EXPECT_TRUE(Waits(Of(), 2s, 2s));
}

TEST(Patience, AConfiguredLimitHoldsForQueriesAtAnyDistance) {
  const Patience strict = Of({.limit = 100ms, .is_configured = true});
  strict.NoteResponse(80ms);
  EXPECT_TRUE(Waits(strict, 100ms, 2s));
  EXPECT_TRUE(Waits(Of({.limit = 8s, .is_configured = true}), 8s, 8s));
}

TEST(Patience, NoWaitOutlastsThePoll) {
  const Deadline poll = Deadline::In(1ms);
  EXPECT_EQ(Of().ForQuery(poll).at(), poll.at());
  EXPECT_EQ(Of().ForConnectionStep(poll).at(), poll.at());
}

TEST(Patience, OnlyATimeoutNamesTheKey) {
  EXPECT_EQ(Of().NoteResult(kTimeout, kNever), absl::DeadlineExceededError("no response (see query_timeout)"));
  EXPECT_EQ(Of().NoteResult(absl::UnavailableError("refused"), kNever), absl::UnavailableError("refused"));
  EXPECT_EQ(Of().NoteResult(WithFault(kTimeout, NetworkFault::kLookupFailed), kNever).message(), "no response");
}

TEST(Patience, LimitsAnHttpRequestWithinItsDeadline) {
  Peer frozen(AwaitClose);  // It hangs up before the request's own deadline.
  HttpOptions options;
  options.timeout = QueryTimeout{.limit = 50ms, .is_configured = true};
  const auto reply = HttpClient(options).Get("http://127.0.0.1:" + std::to_string(frozen.port()), Deadline::In(1min));
  EXPECT_TRUE(absl::IsDeadlineExceeded(reply.status())) << reply.status();
  EXPECT_THAT(reply.status().ToString(), testing::HasSubstr("(see query_timeout)"));
}

// Two shares of 250 ms would never reach a server that has become distant, or was silent at the start.
ISOLATED_TEST(PatienceIsolated, EachAddressOfANameGetsTheWholeStep) {
  Of().NoteResponse(1ms);
  CHECK_THAT(Lasts(500ms, [] { return Of().ForDialling("127.0.0.1", kNever); }));
  CHECK_THAT(Lasts(1s, [] { return Of().ForDialling("pair", kNever); }));
}

}  // namespace patience_test
