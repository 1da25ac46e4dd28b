// Ordinary work in a declared database never pages, on seeded courses of events. The model counts as PostgreSQL does.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <random>
#include <vector>

#include "tests/exporters/postgres-ha/watched_cluster.h"
#include "tests/support/simulation_stride.h"

namespace lost_data_property_test {

constexpr double kRowBytes = 200, kCatalogBytesPerTable = 4000;

struct Table {
  long long oid = 0;
  double rows = 0, stored_rows = 0;  // Deleted rows keep their space.
  double analysed_rows = 0;          // Replication carries this estimate.
  double counted_rows = 0;           // Each server has its own statistics, and loses them in a crash.
};

class OrdinaryWork : public WatchedCluster {
 public:
  explicit OrdinaryWork(unsigned seed) : random_(seed), has_autovacuum_(seed % 3 != 0) {
    options.sites[0].connection.database = "shop";
    set->Configure(options);
    AddTables(1 + Below(12));
    for (Table& table : tables_) Insert(table, 100 + Below(50'000));
    if (has_autovacuum_) Analyse();
    Survey();
  }

  void Step() {
    const int event = Below(13);
    Table& table = tables_[Below(tables_.size())];
    if (event == 0) Insert(table, Below(20'000));
    if (event == 1 || event == 2) CleanUp();
    if (event == 3) Analyse();
    if (event == 4) table.stored_rows = table.analysed_rows = table.rows;  // VACUUM FULL
    if (event == 5) AddTables(1 + Below(30));
    if (event == 6) RotatePartitions();
    if (event == 7 && tables_.size() > 2) table.oid = next_oid_++;  // A migration copies its rows into a new table.
    if (event == 8) Restart(/*is_another_server=*/Below(2) == 0);
    if (event == 9) StartExporter();
    if (event == 10) at += Below(7200);
    if (event == 11) TakeLocksInTurn();
    Survey();
  }

 private:
  int Below(std::size_t limit) { return static_cast<int>(random_() % limit); }

  double Rows() const {
    double rows = 0;
    for (const Table& table : tables_) rows += table.rows;
    return rows;
  }
  // The manual names the page for a purge that leaves only a fiftieth. ANALYZE may count the rows twice.
  bool IsPurge(double removed_rows) const { return Rows() - removed_rows < most_rows_ / 20; }

  void AddTables(int count) {
    for (int i = 0; i < count; ++i) tables_.push_back({.oid = next_oid_++});
  }
  void Insert(Table& table, double rows) {
    table.rows += rows;
    table.stored_rows = std::max(table.stored_rows, table.rows);
    table.counted_rows += rows;
    inserted_rows_ += rows;
    most_rows_ = std::max(most_rows_, Rows());
  }
  void CleanUp() {
    const double share = Below(80) / 100.0;
    if (IsPurge(share * Rows())) return;
    for (Table& table : tables_) {
      const double deleted = std::floor(share * table.rows);
      table.rows -= deleted;
      table.counted_rows = std::max(0.0, table.counted_rows - deleted);
    }
    if (Below(2) == 0) Analyse();
  }
  // A session that has just loaded the rows reports them after its ANALYZE.
  void Analyse() {
    const double factor = Below(4) == 0 ? 2 : 1;
    for (Table& table : tables_) {
      table.analysed_rows = table.rows;
      table.counted_rows = factor * table.rows;
    }
  }
  // The manual names the page for replacing half of the tables at once.
  void RotatePartitions() {
    for (int drops = Below((tables_.size() + 1) / 2); drops > 0 && !IsPurge(tables_.front().rows); --drops)
      tables_.erase(tables_.begin());
    AddTables(Below(2) * Below(30));
  }
  void Restart(bool is_another_server) {
    SqlLook server = leader();
    *server.timeline += is_another_server;
    Replace(server);
    if (!is_another_server && Below(2) == 0) return;
    for (Table& table : tables_) table.counted_rows = 0;
    inserted_rows_ = 0;
  }
  // lasting_sessions_test shows on a real server what the application's check reports meanwhile.
  void TakeLocksInTurn() {
    const int workers = 2 + Below(20), turn_seconds = 1 + Below(3);
    for (int second = 0; second < 90; ++second) {
      leader().activity.emplace().lock_queue = {workers, 4711, "worker", "active",
                                                std::to_string(second / turn_seconds)};
      const ApplicationLook check{.result = ApplicationLook::Result::kWaitsItsTurn, .has_worked = true};
      Deliver(*set, EvidenceOf("application", {}, at, 0, check));
      Run(1);
    }
    EXPECT_TRUE(set->Snapshot(NowAt(at)).clients.blockages.empty());
    leader().activity.reset();
  }
  void Survey() {
    DatabaseSize shop{.oid = kFirstUserOid, .bytes = 0, .tables = static_cast<double>(tables_.size()), .rows = 0};
    double unanalysed_bytes = 0;
    std::ranges::sort(tables_, {}, &Table::oid);
    for (const Table& table : tables_) {
      *shop.bytes += kCatalogBytesPerTable + table.stored_rows * kRowBytes;
      *shop.rows += std::max(table.analysed_rows, table.counted_rows);
      unanalysed_bytes += std::max(0.0, table.stored_rows - table.analysed_rows) * kRowBytes;
      shop.oldest_table_oids.push_back(table.oid);
    }
    shop.newest_table_oid = tables_.back().oid;
    shop.inserted_rows = inserted_rows_;
    databases()["shop"] = shop;
    Run(1);
    if (set->data().DoubtsRows("shop")) databases()["shop"].unanalysed_bytes = unanalysed_bytes;
    at += 50;  // That outlasts the wait for a reload.
    Run(1);
    for (Table& table : tables_)  // Autovacuum analyses a table once a tenth of it has changed.
      if (has_autovacuum_ && std::abs(table.rows - table.analysed_rows) > table.analysed_rows / 10)
        table.analysed_rows = table.rows;
  }

  std::mt19937 random_;
  const bool has_autovacuum_;
  std::vector<Table> tables_;
  long long next_oid_ = 20'000;
  double most_rows_ = 0, inserted_rows_ = 0;
};

TEST(PostgresLostData, OrdinaryWorkNeverPages) {
  for (unsigned seed = 0; seed < 150; seed += SimulationStride()) {
    OrdinaryWork cluster(seed);
    std::string page;
    for (int step = 0; step < 25 && page.empty(); ++step) {
      cluster.Step();
      for (const std::string& cause : cluster.Causes())
        if (cause.ends_with(" PostgresDataLost")) page = cause + " in step " + std::to_string(step);
    }
    EXPECT_EQ(page, "") << "seed " << seed;
  }
}

}  // namespace lost_data_property_test
