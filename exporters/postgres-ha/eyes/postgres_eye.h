#pragma once
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/scrape/scrape.h"
#include "exporters/postgres-ha/evidence.h"
#include "exporters/postgres-ha/eyes/session.h"
#include "exporters/postgres-ha/eyes/size_survey.h"
#include "exporters/postgres-ha/verdict/verdict.h"

// The eye on one PostgreSQL server: one kept connection, looked through at each poll with one
// prepared statement, and asked for details at a scrape, with such a look, in one round trip. Without scrapes, it asks for them by itself.
class PostgresEye : public Collector {
 public:
  // Looks come every `interval`, and faster or slower when the board says so. `timeout` applies to a
  // collection, too: the server may have frozen, and the looks must go on.
  PostgresEye(std::shared_ptr<DataSetBoard> board, MemberId member, ConnectionOptions options,
              Duration interval, QueryTimeout timeout);
  absl::Status Collect(const Deadline& deadline, Samples& out) override;
  Next Look(const Deadline& due) override;

 private:
  absl::StatusOr<Responses> PollBetween(const StatementGroups& more, const Deadline& deadline,
                                        const std::function<void(const Responses&, SqlLook&)>& read);
  absl::StatusOr<Responses> ReadDetails(bool standby, const Deadline& deadline);
  void ReadWhatIsDue(const SqlLook& look, Instant poll_begin, const Deadline& deadline);
  Instant NextPoll(const SqlLook& look, Instant begin) const;
  void RenewSharedSession(Instant now);
  void ExamineRefusal();
  void TestForShutdown(const SqlLook& look, const Deadline& deadline);

  const std::shared_ptr<DataSetBoard> board_;
  const MemberId member_;
  const std::string eye_;
  const Duration interval_, usual_timeout_;
  const std::string address_;  // Empty unless the member was found behind a name.
  Connection shutdown_test_;
  Instant shutdown_tested_ = Clock::now(), last_login_ = Instant::min();
  Instant refusal_examined_ = Instant::min();
  bool reads_limit_ = false, has_limit_of_zero_ = false, has_read_activity_ = true, has_other_roles_ = false;
  Instant limit_due_ = Instant::min();
  Session session_;
  SizeSurvey survey_, own_survey_;
  std::optional<DataSize> unreported_size_;
  bool lacks_details_ = false;  // See SqlLook.
  bool standby_ = true;  // as the last look saw it
  int listening_ = 0;    // the session that listens for heartbeats
  bool replicates_ = true;  // It may have a standby, or wait for one.
  bool distrusted_ = false;  // It is read after a poll, because the wait for the board is no part of one.
  Instant waits_due_ = Instant(), activity_due_ = Instant(), details_due_ = Instant();
  std::string own_name_;
  int named_session_ = 0;  // The session in which the server reported that name.
  std::optional<Instant> renew_at_;  // Set while another member leads to the same server.
  Duration renew_after_{};
};
