#include "tests/exporters/redis-sentinel/lab/link.h"

#include <cmath>

#include "common/net/stream.h"

using namespace std::chrono_literals;

namespace {

int next_link = 0;

std::string NextFile() {
  return RedisLab::The().directory() + "/link" + std::to_string(next_link++);
}

}  // namespace

Link::Link(const std::string& server, int delay_ms)
    : server_(server),
      control_(NextFile()),
      proxy_("tcp-proxy", {"0", std::to_string(RedisLab::The().Port(server)), "--delay-ms",
                           std::to_string(delay_ms), "--control", control_}) {}

// `tcp-proxy tell` is not used, because the start of a process can take a second on a busy machine.
std::string Link::Tell(const std::string& words) const {
  const Deadline deadline = Deadline::In(10s);
  Stream control({.host = control_});
  absl::Status status = control.Connect(deadline);
  if (status.ok()) status = control.Send(words + "\n", deadline);
  std::string answer;
  while (status.ok() && !answer.ends_with('\n')) {
    char buffer[64];
    const auto size = control.Receive(buffer, sizeof buffer, deadline);
    status = size.status();
    answer.append(buffer, size.value_or(0));
  }
  EXPECT_TRUE(status.ok()) << words << ": " << status;
  EXPECT_NE(answer, "unknown word\n") << words;
  return answer.substr(0, answer.find('\n'));
}

int Link::CountFor(const std::string& what, double seconds) const {
  const int before = Count(what);
  const Instant begin = Clock::now();
  Deadline::In(FromSeconds(seconds)).Sleep();
  const int added = Count(what) - before;
  // A busy machine wakes us late.
  return static_cast<int>(std::lround(added * seconds / Seconds(Clock::now() - begin)));
}

std::string Link::AsAddressMap() const {
  return "address_map: [{announced: \"" + RedisLab::The().Address(server_) +
         "\", dialled: \"127.0.0.1:" + std::to_string(port()) + "\"}]";
}
