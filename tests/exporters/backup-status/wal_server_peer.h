#pragma once
#include <atomic>
#include <functional>
#include <string>
#include <vector>

#include "tests/support/peer.h"

// Speaks enough of PostgreSQL's protocol to admit any client, and to respond to simple queries.
class WalServerPeer {
 public:
  // Returns the messages that respond to a statement.
  using Respond = std::function<std::string(const std::string& statement)>;

  explicit WalServerPeer(Respond respond) : peer_([this, respond](const Socket& s) { Serve(s, respond); }) {}

  std::string server() const { return ServerAt(peer_.port()); }
  int logins() const { return peer_.connections(); }
  int logouts() const { return logouts_; }

  static std::string ServerAt(int port) {
    return "host=127.0.0.1 user=wal_check sslmode=disable gssencmode=disable port=" + std::to_string(port);
  }

  static std::string Result(const std::vector<std::string>& values, int rows = 1) {
    std::string description = BigEndian(values.size(), 2);
    std::string row = description;
    for (const std::string& value : values) {
      description += "column" + std::string(19, '\0');
      row += BigEndian(value.size(), 4) + value;
    }
    std::string messages = Message('T', description);
    for (int i = 0; i < rows; ++i) messages += Message('D', row);
    return messages + Message('C', std::string("SELECT") + '\0') + Message('Z', "I");
  }

  static std::string Error(const std::string& text) {
    return Message('E', std::string("SERROR") + '\0' + "CXX000" + '\0' + "M" + text + '\0' + '\0') + Message('Z', "I");
  }

 private:
  static std::string BigEndian(std::size_t number, int bytes) {
    std::string text;
    while (bytes-- > 0) text += static_cast<char>(number >> (8 * bytes));
    return text;
  }
  static std::string Message(char type, const std::string& body) { return type + BigEndian(body.size() + 4, 4) + body; }

  // Each message of libpq is small, and it waits for the response.
  static std::string NextMessage(const Socket& s, const Deadline& deadline) {
    std::string text;
    Receive(s, text, deadline, [](const std::string& received) { return !received.empty(); });
    return text;
  }

  void Serve(const Socket& s, const Respond& respond) {
    const Deadline deadline = Deadline::In(std::chrono::minutes(1));
    NextMessage(s, deadline);
    Send(s, Message('R', BigEndian(0, 4)) + Message('Z', "I"), deadline);
    std::string message;
    while ((message = NextMessage(s, deadline)).starts_with('Q')) Send(s, respond(message.substr(5)), deadline);
    if (message.starts_with('X')) ++logouts_;
  }

  std::atomic<int> logouts_ = 0;
  Peer peer_;
};
