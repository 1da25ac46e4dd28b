#pragma once
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/postgres-ha/verdict/members/members.h"

// A lock queue whose head has stayed the same.
struct StandingQueue : LockQueue {
  double seconds = 0;
};

// Clients have waited or failed for one reason, and still do.
struct Blockage {
  // A lock queue fills connections and pools, and any of these fails the application.
  enum class Layer { kLocks, kConnections, kApplication };
  Layer layer = Layer::kConnections;
  const Cause* cause = nullptr;
  std::string who = {};
  std::variant<std::string, StandingQueue, PoolerLook::Pool> detail = {};
  double seconds = 0;  // Within BlockedClients::kWindow.
  // Its latest unbroken stretch began within `began`.
  PollTime began = {};
  Instant last_seen = {};

  bool IsOutage() const { return cause->level == FaultLevel::kOutage; }
};

struct ClientsStatus {
  std::vector<Blockage> blockages = {};
  std::map<MemberId, StandingQueue> lock_queues = {};  // Those that have stood for `objectives.client_wait`.
  std::vector<PoolerLook> poolers = {};
  std::optional<ApplicationLook> application = {};
  double application_seconds = 0;
  std::map<std::string, std::string> failed_queries = {};  // Of the application's check, with their errors.
};

// Finds clients that wait or fail although the leader accepts the exporter's writes.
//
// Waiting is normal under load, so it counts only without progress: the same transaction stays at the head of a lock
// queue, or a pool serves no client. That also covers clients that give up after a short timeout and try again. The
// blocked time adds up within a window, so that a short recovery resets nothing. Progress does: a queue that moves is
// only a note.
class BlockedClients {
 public:
  static constexpr Duration kWindow = std::chrono::minutes(3);
  // A queue that stands for this long is an outage. PostgresClientsBlocked waits as long by default.
  static constexpr Duration kStandstill = std::chrono::minutes(1);
  // A new process has found a blockage that continues by then.
  static constexpr Duration kTimeToRecognise = std::chrono::seconds(20);
  static inline const MemberId kWritePort = {};

  void Configure(const DataSetOptions& options);
  void Observe(const MemberId& id, const std::string& label, const SqlLook& look, PollTime time);
  void Observe(const PoolerLook& look, PollTime time);
  void Observe(const ApplicationLook& look, PollTime time);
  // The application's check is not made while the leader or the write port is down, so its last result no longer holds.
  void SkipApplication() { application_.Forget(); }
  // Takes the result of one of the exporter's new sessions, at a member or at kWritePort.
  void ObserveLogin(const MemberId& where, Answer answer, const std::string& error, Instant end);
  bool Distrusts(const MemberId& where, Instant now) const;
  ClientsStatus Status(Instant now) const;

  // A new process that finds the same blockage counts on from its beginning.
  bool AwaitsApplication() const;  // That check had failed, and has had no result since.
  bool LackedSequence() const;     // The reason was an exhausted sequence.
  int revision() const { return revision_; }
  JsonValue Save(Instant now) const;
  void Restore(JsonView saved, Instant saved_at, Instant now);

 private:
  struct Span : PollTime {
    Instant proven;  // The first poll that showed it. `begin` is an estimate.
  };
  struct Record {
    std::deque<Span> spans;  // In order, and without overlap.
    Blockage latest;
  };
  struct QueueRun {
    LockQueue queue;
    Instant since, last_seen;
    std::optional<Instant> long_since;  // It has had `objectives.lock_queue` sessions since.
    std::string key;                    // In the state file.
  };
  struct PoolRun {
    std::string last_response;
    Instant silent_since, waiting_since, last_seen;
    Instant head_since;  // The same client has been the first in the queue since.
    double longest_wait_seconds = 0;
  };
  // A blockage that an earlier process saw.
  struct Earlier {
    std::string head;  // The transaction at the head of a queue, or the last response in a pool.
    Instant since;
  };
  std::optional<Instant> TakeEarlier(const std::string& key, const std::string& head);
  PoolRun BeginPoolRun(const std::string& name, const PoolerLook::Pool& pool, Instant previous_poll, Instant now);
  static Duration BlockedTime(const Record& record, Instant now);
  void Add(const std::string& key, Span span, Blockage blockage);
  void ObserveQueue(const MemberId& id, const std::string& label, const SqlLook& look, PollTime time);
  void ObservePool(const PoolerLook& look, const PoolerLook::Pool& pool, Instant previous_poll, PollTime time);
  void ObserveTrust(const MemberId& id, const std::string& label, const Activity& activity, PollTime time);
  void Expire(Instant now);
  Duration client_wait() const { return FromSeconds(objectives_.client_wait_seconds); }

  Objectives objectives_;
  std::string application_role_;
  std::map<std::string, Record> records_;
  std::map<MemberId, QueueRun> queues_;
  Seen<std::pair<MemberId, LockQueue>> leader_queue_;  // Of any length. The application's check may be all of it.
  std::map<std::string, PoolRun> pools_;
  std::map<std::string, Seen<PoolerLook>> poolers_;
  bool has_write_port_ = false;
  std::map<MemberId, Seen<std::string>> distrusted_;  // The errors.
  std::optional<long long> logins_;
  std::optional<Instant> no_login_since_;
  Seen<ApplicationLook> application_;
  double application_seconds_ = 0;
  FailedMeasurements failed_queries_;
  std::map<std::string, Earlier> earlier_;
  Instant restored_at_;
  int revision_ = 0;
};

// The cause that a failed check with the application's identity stands for, or null if it succeeded.
const Cause* CauseOf(const ApplicationLook& look);
