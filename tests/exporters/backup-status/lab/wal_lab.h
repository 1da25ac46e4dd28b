#pragma once
#include <set>

#include "tests/exporters/backup-status/lab/labs.h"
#include "tests/support/program.h"
#include "tests/support/sanitizer.h"

namespace wal_lab_test {

inline const Servers& lab = archive_lab;

const Labels kOrders = {{"backup", "orders"}};

inline std::string Config() {
  return "backups:\n"
         "  - name: orders\n"
         "    wal:\n"
         "      {segment_size: 1MiB, interval: 1s, grace: 0s, directory: " +
         lab["WAL_ARCHIVE"] + ", server: host=" + lab.directory() +
         "/lab/pg user=postgres passfile=" + lab.directory() + "/lab/pg/pass}\n" +
         "    pgbackrest:\n"
         "      {interval: 1s, timeout: 3s, stanza: " +
         lab["STANZA"] + ", command: [pgbackrest, \"--config=" + lab["PGBACKREST_CONFIG"] + "\"]}\n";
}

inline bool PgbackrestIs(const Page& page, const std::string& state) {
  return page.Is("backup_pgbackrest_state", {{"backup", "orders"}, {"state", state}}, 1);
}

inline void AwaitWell(const Program& exporter) {
  exporter.Await(60 * kSlower, "all well", [](const Page& p) {
    return p.Is("backup_wal_missing_segments", kOrders, 0) && PgbackrestIs(p, "ok");
  });
}

// Waits until the page shows the condition, and returns the number of polls that ended meanwhile.
inline std::size_t LooksUntil(const Program& exporter, const std::string& collector, const std::string& what,
                              const std::function<bool(const Page&)>& told) {
  std::set<std::string> looks;
  auto add = [&](const Page& p) {
    const Labels of = {{"collector", collector}};
    std::string look;
    for (auto& s : p.All("sentinel_exporter_collector_last_success_timestamp_seconds", of))
      look += std::to_string(s.value) + " ";
    for (auto& s : p.All("sentinel_exporter_collector_failures_total", of)) look += std::to_string(s.value) + " ";
    looks.insert(look);
  };
  add(exporter.Scrape());
  exporter.Await(60 * kSlower, what, [&](const Page& p) {
    add(p);
    return told(p);
  });
  return looks.size() - 1;
}

}  // namespace wal_lab_test
