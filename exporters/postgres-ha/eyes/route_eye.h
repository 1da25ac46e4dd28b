#pragma once
#include <memory>
#include <string>

#include "common/scrape/scrape.h"
#include "exporters/postgres-ha/evidence.h"
#include "exporters/postgres-ha/eyes/session.h"
#include "exporters/postgres-ha/verdict/verdict.h"

// An eye on a route: where does the port for writing (or reading) really lead? Two for each route,
// with one connection each: one keeps its session and looks every 250 ms, as a client with a pool
// would; the other opens a new session, as a client that connects now, whenever LoginPace says so.
//
// A new session that is not answered is waited for through the following looks, but for two seconds
// only, unlike a member's: behind a route there may long be another server that would answer. See also LoginStall.
class RouteEye : public Collector {
 public:
  // `interval` is that of fresh sessions.
  RouteEye(std::shared_ptr<DataSetBoard> board, const std::string& site, RouteKind kind, bool fresh,
           ConnectionOptions connection, bool accepts_primary, Duration interval);
  Next Look(const Deadline& deadline) override;

 private:
  SqlLook Poll(const Deadline& deadline);
  Next LookFresh(const Deadline& deadline);
  Next LookKept(const Deadline& deadline);
  Instant NextLogin() const;
  absl::Status Status() const;

  const std::shared_ptr<DataSetBoard> board_;
  const RouteKind kind_;
  const bool fresh_, accepts_primary_;
  const MemberId site_;
  const std::string eye_;
  const Duration interval_;
  Session session_;
  bool has_responded_ = false;
  absl::Status status_;
  bool was_closed_ = false;  // The port closed the last connection.
  Instant last_login_ = Instant::min();
  Instant wrong_since_ = Instant::max();  // wrong: landed, but not right
};

// Opens a new session at a Backend. Only forecasts use the result. With the application's identity it only shows that
// the login succeeds, because a standby cannot run every statement.
class BackendEye : public Collector {
 public:
  BackendEye(std::shared_ptr<DataSetBoard> board, std::string name, ConnectionOptions connection,
             Duration interval, bool as_application);
  Next Look(const Deadline& deadline) override;

 private:
  absl::Status LogIn(const Deadline& deadline, SqlLook& landed);
  Instant NextLogin() const;

  const std::shared_ptr<DataSetBoard> board_;
  const std::string name_;
  const Duration interval_;
  const bool as_application_;
  Session session_;
  Instant last_login_ = Instant::min();
  bool has_worked_ = false;
};
