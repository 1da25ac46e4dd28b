#pragma once
#include <functional>
#include <optional>
#include <string>

#include "tests/exporters/redis-sentinel/fake_redis.h"

// A server that sends the result of `respond` for each command.
inline Peer Responding(const std::function<std::string(const Reply&)>& respond) {
  return Peer([respond](const Socket& client) {
    RespReader reader(1 << 30);
    char buffer[4096];
    for (ssize_t size = 0; (size = recv(client.fd(), buffer, sizeof buffer, 0)) > 0;) {
      reader.Feed({buffer, static_cast<std::size_t>(size)}).IgnoreError();
      while (const std::optional<Reply> command = reader.Next().value()) Say(client, respond(*command));
    }
  });
}
