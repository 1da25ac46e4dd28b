#pragma once
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "tests/exporters/postgres-ha/replay.h"

// A cluster on the simulated clock, whose servers a test replaces while the exporter runs or is stopped.
struct WatchedCluster {
  static constexpr double kGigabyte = 1e9;

  explicit WatchedCluster(bool has_standby = false) : options(OneSite()) {
    if (!has_standby) options.sites[0].members.resize(1);
    set.emplace(options);
    servers["pg1"] = Server("7000", 15, kGigabyte, 500'000'000);
    if (has_standby) servers["pg2"] = Standby(500'000'000);
  }

  // A primary that starts now.
  SqlLook Server(const std::string& identifier, int major_version, double bytes, long long position = 1000) const {
    SqlLook look = Primary(position, 1, kOrigin + at);
    look.system_identifier = identifier;
    look.version = major_version * 10000;
    look.next_transaction = 700 + position / 1000;
    look.size = DataSize{.databases = {{"postgres", {.oid = 5, .bytes = 0}}, {"shop", {.oid = 16384, .bytes = bytes}}}};
    return look;
  }
  SqlLook& leader() { return servers.at("pg1"); }
  std::map<std::string, DatabaseSize>& databases() { return leader().size->databases; }
  double& bytes() { return *databases().at("shop").bytes; }

  // Each primary writes 1 kB a second, and a standby follows pg1 while it can.
  void Run(int seconds) {
    for (int poll = 0; poll < 2 * seconds; ++poll, at += 0.5) {
      for (auto& [name, look] : servers) {
        if (look.Writable()) {
          *look.position += 500;
          look.next_transaction = look.next_transaction.value_or(0) + 1;
          look.commits = CommitWaiters{.flushed = look.position, .confirmed = {}};
        } else if (look.in_recovery && look.system_identifier == leader().system_identifier) {
          look.position = std::max(look.position, leader().position);
        }
        if (set) DeliverSql(*set, name, at, 0, look);
      }
      // The exporter writes its file only when the revision changes.
      if (set && std::exchange(saved_revision, set->saved_revision()) != set->saved_revision())
        state_file = set->Save(NowAt(at));
    }
  }
  void Replace(SqlLook server) {
    leader() = Failed(Answer::kRefused);
    Run(5);
    server.start_unix_seconds = kOrigin + at;
    leader() = std::move(server);
  }
  void Accept(double ahead_seconds = 0) {
    options.loss_accepted_unix_seconds = kOrigin + at + ahead_seconds;
    set->Configure(options);
  }
  void KillExporter() { set.reset(); }
  void StartExporter() { ASSERT_TRUE(set.emplace(options).Restore(state_file, NowAt(at)).ok()); }

  // The causes that concern the data or the exporter's login, each with its alert.
  std::set<std::string> Causes() const {
    std::set<std::string> causes;
    for (auto& found : CausesOf(set->Snapshot(NowAt(at))))
      if (found.cause->runbook.starts_with("PostgresData") || found.cause == &cause::kLoginLost)
        causes.insert(std::string(found.cause->name) + " " + std::string(found.ToFound().fault().alert));
    return causes;
  }
  Report Page() const { return Describe(*set, NowAt(at)); }

  DataSetOptions options;
  double at = 0;
  std::optional<DataSet> set;
  std::map<std::string, SqlLook> servers;
  std::string state_file;
  int saved_revision = -1;
};
