#pragma once
// What the tests of the eyes share: HTTP servers on loopback, and a board that keeps what is posted.
#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

#include "common/verdict/eye_board.h"
#include "exporters/site-probe/config_checks.h"
#include "exporters/site-probe/evidence.h"
#include "tests/support/peer.h"

inline std::string HttpResponse(int status, const std::string& body = "", const std::string& headers = "") {
  return "HTTP/1.1 " + std::to_string(status) + " X\r\n" + headers + "Content-Length: " + std::to_string(body.size()) +
         "\r\nConnection: close\r\n\r\n" + body;
}

// Reads a request and sends `response`. Returns the request.
inline std::string RespondWith(const Socket& s, const std::string& response) {
  const std::string request = ReadRequest(s);
  Send(s, response, Deadline::In(std::chrono::seconds(20)));
  return request;
}

// A server that gives each request this response. If it `waits`, it leaves the connection open.
inline std::function<void(const Socket&)> Responds(const std::string& response, bool waits = false) {
  return [=](const Socket& s) {
    RespondWith(s, response);
    if (waits) AwaitClose(s);
  };
}

inline std::string OriginOf(const Peer& peer, const std::string& scheme = "http") {
  return scheme + "://127.0.0.1:" + std::to_string(peer.port());
}

// Reads a check from the keys of a configuration file.
inline HttpCheck CheckOf(const std::string& url, const std::string& keys = "") {
  Fields fields = Fields::FromText("check.yml", "{name: x, url: '" + url + "', " + keys + "}");
  const CheckOptions check = ReadCheck(fields, {std::chrono::seconds(5), std::chrono::seconds(2)});
  const absl::Status status = fields.Finish();
  EXPECT_TRUE(status.ok()) << status;
  return std::get<HttpCheck>(check.what);
}

inline HttpCheck CheckAt(const Peer& peer, const std::string& scheme = "http") {
  return CheckOf(OriginOf(peer, scheme) + "/");
}

struct RecordingBoard : EyeBoard<SiteEvidence> {
  Instant Begin(const std::string&, const Deadline&) override { return Clock::now(); }
  void Post(SiteEvidence evidence) override { posted.push_back(std::move(evidence)); }
  Pace pace() override { return Pace::kCalm; }

  // The newest observation of this kind, or an empty one.
  template <class Observation>
  Observation Last() const {
    for (auto evidence = posted.rbegin(); evidence != posted.rend(); ++evidence)
      if (auto* observation = std::get_if<Observation>(&evidence->observation)) return *observation;
    return {};
  }

  std::vector<SiteEvidence> posted;
};
