#pragma once
#include <memory>
#include <set>
#include <string>

#include <gtest/gtest.h>

#include "exporters/pihole/eyes/api_poll.h"
#include "tests/exporters/pihole/fake_pihole.h"
#include "tests/support/clock/stopwatch.h"

// Parts that are known, by their paths; but for the drift, which is "drift".
inline std::set<std::string> Known(const ApiSnapshot& s) {
  std::set<std::string> known;
  auto add = [&](const char* path, auto& part) {
    if (part.value) known.insert(path);
  };
  add("/api/info/metrics", s.replies);
  add("/api/stats/summary", s.summary);
  add("/api/dns/blocking", s.blocking);
  add("/api/stats/upstreams", s.upstreams);
  add("/api/history", s.history);
  add("/api/info/ftl", s.ftl);
  add("/api/auth/sessions", s.seats);
  add("/api/info/messages", s.messages);
  add("/api/lists", s.lists);
  add("/api/info/version", s.version);
  add("/api/info/database", s.database);
  add("/api/info/system", s.system);
  add("drift", s.config);
  return known;
}
constexpr std::size_t kAllParts = 13;

// Polls of a fake Pi-hole, with a clock that can be put on.
struct Polls {
  explicit Polls(const FakePihole& fake, std::string password = "secret") {
    pihole.name = "pi";
    pihole.api.url = fake.Url();
    pihole.api.password.value = std::move(password);
    pihole.api.timeout = std::chrono::seconds(2);
    intervals = {.fast = std::chrono::seconds(15), .slow = std::chrono::seconds(60),
                 .rare = std::chrono::minutes(5), .drift = std::chrono::minutes(5)};
    drift.max_domain_rules = 2000;
  }
  void Open(SessionMeans means) {
    poll = std::make_unique<ApiPoll>(pihole.api, intervals, drift, std::move(means));
  }
  ApiLook Poll() {
    if (!poll) {
      SessionMeans means;
      means.user_agent = "agent";
      means.clock = [this] { return Clock::now() + later; };
      means.chance = [] { return 0.0; };
      Open(std::move(means));
    }
    const Stopwatch stopwatch;
    auto result = poll->Poll(Deadline::In(ApiPoll::LookDeadline(pihole.api)));
    took = stopwatch.Read();
    status = result.status;
    EXPECT_EQ(status.ok(), result.look.state == ApiState::kOk) << status;
    return result.look;
  }
  std::string StateName() { return std::string(ApiStateName(Poll().state)); }

  PiholeOptions pihole;
  ApiIntervals intervals;
  DriftOptions drift;
  Duration later{};
  Stopwatch::Reading took;
  absl::Status status;
  std::unique_ptr<ApiPoll> poll;
};
