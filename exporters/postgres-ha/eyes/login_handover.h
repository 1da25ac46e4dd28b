#pragma once
#include <memory>

#include "exporters/postgres-ha/eyes/connection.h"

// Lets a drop-in's scrape continue in the session of the test login, so that one login serves both.
//
// The test login remains the only one that is judged, and is never postponed. A scrape that comes before it is due
// asks for it at once. If a scrape is expected just after it, its session waits for a moment. In every other case,
// which includes every failure, the scrape logs in by itself.
//
// The test login and the scrapes each have an object, which only one thread may use at a time. Objects with the same
// `login` work together.
class LoginHandover {
 public:
  // A scrape waits this long for the test login at most.
  static constexpr Duration kLongestWait = std::chrono::seconds(2);

  explicit LoginHandover(ConnectionOptions login);

  // For a scrape: gives `connection`, which must have no session, that of the test login if it can.
  void Take(Connection& connection, const Deadline& deadline);

  // The others are for the test login.

  // Lets scrapes ask for the next test login from this time on. Instant::max() stands for never.
  void AcceptRequestsFrom(Instant from);
  // It becomes readable when a scrape asks.
  int request_fd();
  // Returns whether a scrape is waiting for a test login now.
  bool TakeRequest();
  // Passes the open session on, if a scrape was waiting when the login had `begun`, or comes as expected. Any other
  // scrape must see whether the database admits a login now, so `connection` then keeps the session.
  void Offer(Connection& connection, Instant begun, Duration interval, const Deadline& deadline);

 private:
  struct Shared;
  Shared& shared();

  ConnectionOptions login_;
  std::shared_ptr<Shared> shared_;  // It is looked up at the first use, because the constructor runs under a lock.
};
