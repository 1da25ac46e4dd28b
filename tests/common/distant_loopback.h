#pragma once
// Tests with a distant server: what listens on 127.0.0.1 also responds at kDistantAddress, after a real round trip.
#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/if_tun.h>

#include <algorithm>
#include <deque>
#include <thread>

#include "tests/common/isolated.h"

inline const std::string kDistantAddress = "127.0.0.2";

// Returns each packet with its two addresses exchanged, which leaves the checksums valid.
inline void ReflectPackets(int device, Duration delay) {
  constexpr int kSource = 12, kDestination = 16;
  std::deque<std::pair<Instant, std::string>> queue;
  while (true) {
    if (Deadline(queue.empty() ? Clock::now() + std::chrono::hours(1) : queue.front().first).Wait(device, POLLIN) !=
        0) {
      char packet[2000];
      const ssize_t size = read(device, packet, sizeof packet);
      std::swap_ranges(packet + kSource, packet + kDestination, packet + kDestination);
      if (size > 0) queue.emplace_back(Clock::now() + delay, std::string(packet, static_cast<std::size_t>(size)));
    }
    for (; !queue.empty() && queue.front().first <= Clock::now(); queue.pop_front())
      CHECK_THAT(write(device, queue.front().second.data(), queue.front().second.size()) > 0);
  }
}

// The link lasts until the isolated process ends.
inline void AddDistantLoopback(Duration round_trip) {
  const Socket control(socket(AF_INET, SOCK_DGRAM, 0));
  const auto set = [&](const char* name, unsigned long what, const std::string& address) {
    ifreq request{};
    strcpy(request.ifr_name, name);
    sockaddr_in at{};
    at.sin_family = AF_INET;
    inet_pton(AF_INET, address.c_str(), &at.sin_addr);
    memcpy(&request.ifr_addr, &at, sizeof at);
    CHECK_THAT(ioctl(control.fd(), what, &request) == 0);
  };
  const int device = open("/dev/net/tun", O_RDWR | O_CLOEXEC);
  ifreq link{};
  strcpy(link.ifr_name, "far");
  link.ifr_flags = IFF_TUN | IFF_NO_PI;
  CHECK_THAT(ioctl(device, TUNSETIFF, &link) == 0);
  std::ofstream("/proc/sys/net/ipv4/conf/far/route_localnet") << 1;
  set("lo", SIOCSIFNETMASK, "255.255.255.255");
  set("far", SIOCSIFADDR, "127.0.0.1");
  set("far", SIOCSIFDSTADDR, kDistantAddress);
  link.ifr_flags = IFF_UP;
  CHECK_THAT(ioctl(control.fd(), SIOCSIFFLAGS, &link) == 0);
  std::thread(ReflectPackets, device, round_trip / 2).detach();
}

#define DISTANT_TEST(suite, name, round_trip)                                                                          \
  void suite##name();                                                                                                  \
  TEST(suite, name) {                                                                                                  \
    if (!CanIsolate() || access("/dev/net/tun", W_OK) != 0) GTEST_SKIP() << "needs namespaces and tun";                \
    testing::FLAGS_gtest_death_test_style = "threadsafe";                                                              \
    EXPECT_EXIT((Isolate(), AddDistantLoopback(round_trip), suite##name(), _exit(0)), testing::ExitedWithCode(0), ""); \
  }                                                                                                                    \
  void suite##name()
