#pragma once
#include <memory>
#include <optional>
#include <string>

#include "common/scrape/scrape.h"
#include "exporters/postgres-ha/eyes/login_handover.h"
#include "exporters/postgres-ha/eyes/properties.h"
#include "exporters/postgres-ha/eyes/row_counter.h"
#include "exporters/postgres-ha/eyes/session.h"
#include "exporters/postgres-ha/verdict/verdict.h"

// The canary in a member: a new session every 15 s, because a server whose postmaster hangs goes on
// serving the sessions that it has, and both Patroni and HAProxy call it healthy. A session that is
// not answered stays pending, is waited for once a second and counts as failing; no other is opened
// beside it for a minute. It keeps quiet while the member's kept session is not answered either: that
// is known, and one stuck session is enough for a frozen server. The new session also finds out whether the
// server's disk has room, which nobody can read, and reads its properties if there is a member to compare it with.
//
// While the polls use the fallback, only this login reaches the configured database. It finds out whether that is
// read-only or damaged, and counts its rows. So the leader then gets one every 15 s at least. With the interval zero, it
// reports only what concerns that database. With `serves_scrapes`, a scrape may continue in its session: see LoginHandover.
//
// With a heartbeat a session is kept in the database of the polls until the next one is due, and commits now and then, while the
// member takes writes: an empty logical message in the WAL (about 100 bytes, no table, no right but to
// log in), which proves the way of a commit, and moves the clocks of idle standbys. A commit that hangs
// (waiting for a synchronous standby, which no timeout ends) is waited for: nothing else is opened or
// asked meanwhile, because the server keeps the process of a session that was left in the middle of it.
class CanaryEye : public Collector {
 public:
  CanaryEye(std::shared_ptr<DataSetBoard> board, MemberId member, ConnectionOptions options,
            Duration interval, Duration heartbeat_interval, DiskTest disk_test, bool serves_scrapes);
  Next Look(const Deadline& deadline) override;
  void Leave(const Deadline& deadline) override;

 private:
  absl::Status OpenNew(const Deadline& deadline);
  bool HaveWritesFailed(const Deadline& deadline);
  void ExamineDatabase(const SqlLook& login, const Deadline& deadline, CanaryLook& canary);
  void ExamineAccess(const SqlLook& login, const Deadline& deadline, CanaryLook& canary);
  bool KeepForHeartbeat(bool polls_use_fallback, const Deadline& deadline);
  void HandOver(const SqlLook& login, const Deadline& deadline);
  absl::Status Beat(const Deadline& deadline);
  void NoteShutdown(const SqlLook& login);
  void Post(Instant begin, decltype(Evidence::seen) seen);
  Instant NextLogin() const;
  bool IsCompared() const;
  double PolledServer() const;  // Its start time.
  bool PollsUseFallback(const DataSet& d) const;
  bool IsSwitchedOff() const { return interval_ == Duration::zero(); }
  Next Sleep(absl::Status status);

  const std::shared_ptr<DataSetBoard> board_;
  const MemberId member_;
  const std::string eye_;
  const Duration interval_, heartbeat_interval_;
  const DiskTest disk_test_;
  std::optional<long long> next_transaction_;  // At the previous login.
  std::optional<LoginHandover> handover_;
  Duration early_by_{};  // A scrape has asked for the present login this long before it was due.
  Session session_;
  PropertyReader properties_;
  RowCounter rows_;
  bool owes_properties_ = false;  // The next session is due as soon as the server is compared.
  bool pending_ = false, beating_ = false, beat_hangs_ = false;
  bool in_trouble_ = false;  // when the present session was begun
  bool refused_ = false;  // the last session or commit, as everybody's is
  Instant begun_ = Instant(), beat_ = Instant();
  double begun_at_server_ = 0;
  Instant last_login_ = Instant::min();
};
