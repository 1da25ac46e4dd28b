// Several eyes poll one server, which runs in the test, on loopback.
#include "exporters/site-probe/eyes/shared_endpoint.h"

#include <gtest/gtest.h>

#include <future>

#include "tests/exporters/site-probe/servers.h"

namespace shared_endpoint_test {

using namespace std::chrono_literals;

CheckOptions To(const Peer& peer, Duration interval, Duration timeout) {
  HttpCheck http = CheckAt(peer);
  http.addresses = {"127.0.0.1"};
  return {"public", http, interval, timeout};
}

std::optional<SharedEndpoint::Response> Ask(SharedEndpoint& endpoint, const std::string& eye) {
  return endpoint.Poll(eye, Deadline::In(20s));
}

TEST(SharedEndpoint, SendsARequestForEachEyeWhileTheServerIsUp) {
  Peer peer(Responds(HttpResponse(200)));
  SharedEndpoint endpoint(To(peer, 5s, 10s));
  for (int i = 0; i < 2; ++i)
    for (auto* eye : {"a", "b"}) EXPECT_TRUE(Ask(endpoint, eye)->result.passed());
  EXPECT_EQ(peer.connections(), 4);
  EXPECT_FALSE(endpoint.RetryAt());
}

TEST(SharedEndpoint, SharesFailuresAndTheFirstSuccess) {
  std::atomic<bool> well = false;
  Peer peer([&](const Socket& s) { RespondWith(s, HttpResponse(well ? 200 : 503)); });
  SharedEndpoint endpoint(To(peer, 2s, 10s));
  EXPECT_FALSE(Ask(endpoint, "a")->result.passed());
  EXPECT_FALSE(Ask(endpoint, "b")->result.passed());
  EXPECT_FALSE(Ask(endpoint, "a"));
  EXPECT_FALSE(Ask(endpoint, "b"));
  EXPECT_EQ(peer.connections(), 1);
  ASSERT_TRUE(endpoint.RetryAt());
  well = true;
  Deadline(*endpoint.RetryAt()).Sleep();
  EXPECT_TRUE(Ask(endpoint, "b")->result.passed());
  EXPECT_TRUE(Ask(endpoint, "a")->result.passed());
  EXPECT_EQ(peer.connections(), 2);
  EXPECT_FALSE(endpoint.RetryAt());
}

// An eye that waited for the request in flight would not notice that DNS leads its clients elsewhere meanwhile.
TEST(SharedEndpoint, SharesAFailureWhileTheNextRequestIsInFlight) {
  std::atomic<int> requests = 0;
  std::promise<void> in_flight, over;
  const auto began = in_flight.get_future();
  Peer peer([&, still = over.get_future().share()](const Socket& s) {
    if (++requests == 2) {
      in_flight.set_value();
      still.wait();
    }
    RespondWith(s, HttpResponse(503));
  });
  SharedEndpoint endpoint(To(peer, 1s, 20s));
  const auto first = Ask(endpoint, "a");
  Deadline(*endpoint.RetryAt()).Sleep();
  auto second = std::async(std::launch::async, [&] { return Ask(endpoint, "a"); });
  began.wait_for(20s);
  const auto shared = endpoint.Poll("b", Deadline::In(0s));
  const auto retry_at = endpoint.RetryAt();
  over.set_value();
  ASSERT_TRUE(shared);
  EXPECT_EQ(shared->end, first->end);
  EXPECT_EQ(retry_at, first->end) << "an eye that paused now would learn of a recovery late";
  EXPECT_GT(second.get()->end, first->end);
}

TEST(SharedEndpoint, PollsLessOftenAfterARejection) {
  Peer peer(Responds(HttpResponse(429)));
  SharedEndpoint endpoint(To(peer, 5s, 10s));
  const Instant before = Clock::now();
  EXPECT_EQ(Ask(endpoint, "a")->result.reason, Reason::kDenied);
  EXPECT_GE(*endpoint.RetryAt(), before + 10s);
}

// Two more eyes come only because another address fails. That must not raise the load on this one.
TEST(SharedEndpoint, FallbackPollsDoNotRaiseTheRate) {
  Peer peer(Responds(HttpResponse(503)));
  SharedEndpoint endpoint(To(peer, 6s, 10s));
  const Instant before = Clock::now();
  EXPECT_FALSE(Ask(endpoint, "a")->result.passed());
  for (auto* eye : {"b", "c"}) EXPECT_FALSE(endpoint.Poll(eye, Deadline::In(20s), false)->result.passed());
  EXPECT_GE(*endpoint.RetryAt(), before + 4s);
  EXPECT_EQ(peer.connections(), 1);
}

// The application stalls, and responds to the accepted request when it resumes.
TEST(SharedEndpoint, AwaitsAnAcceptedRequestInsteadOfRepeatingIt) {
  std::promise<void> goes_on;
  Peer peer([still = goes_on.get_future().share()](const Socket& s) {
    still.wait();
    RespondWith(s, HttpResponse(200));
  });
  SharedEndpoint endpoint(To(peer, 5s, 200ms));
  auto other = std::async(std::launch::async, [&] { return Ask(endpoint, "b"); });
  auto first = Ask(endpoint, "a");
  if (!first) first = Ask(endpoint, "a");
  EXPECT_EQ(first->result.reason, Reason::kNoAnswer);
  EXPECT_EQ(other.get()->result.reason, Reason::kNoAnswer);
  goes_on.set_value();
  const auto late = Ask(endpoint, "a");
  EXPECT_TRUE(late->result.passed());
  EXPECT_EQ(late->begin, first->begin);
  EXPECT_GE(late->result.took(), 200ms);
  EXPECT_EQ(peer.connections(), 1);
}

TEST(SharedEndpoint, AbandonsARequestAfterThreeTimeouts) {
  std::promise<void> over;
  Peer peer([still = over.get_future().share()](const Socket&) { still.wait(); });
  SharedEndpoint endpoint(To(peer, 1s, 100ms));
  const auto first = Ask(endpoint, "a"), second = Ask(endpoint, "a"), third = Ask(endpoint, "a");
  EXPECT_EQ(third->begin, first->begin);
  EXPECT_GT(*endpoint.RetryAt(), Clock::now());
  Deadline(*endpoint.RetryAt()).Sleep();
  EXPECT_GT(Ask(endpoint, "a")->begin, first->begin);
  over.set_value();
}

}  // namespace shared_endpoint_test
