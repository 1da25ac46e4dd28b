// Combines the true state of a backup with schedules, naming schemes and restarts. The exporter must never call a
// backup restorable that is not, or a good one broken or overdue. It must report runs that stop, and not judge opaque
// files.
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "exporters/backup-status/listed_file.h"
#include "tests/exporters/backup-status/undiagnosed.h"

namespace simulation_test {

constexpr double kMinute = 60, kHour = 3600, kDay = 86'400;

// The true state. The last run of a world is the newest that was due.
enum class Truth { kWell, kStopped, kOneStopped, kDeleted, kHalf, kNoDump, kUnreadable, kEncrypted };
constexpr std::pair<Truth, const char*> kTruths[] = {{Truth::kWell, "all is well"},
                                                     {Truth::kStopped, "no run comes any more"},
                                                     {Truth::kOneStopped, "one database is left out"},
                                                     {Truth::kDeleted, "all files are deleted"},
                                                     {Truth::kHalf, "the newest is half"},
                                                     {Truth::kNoDump, "the newest is an error message"},
                                                     {Truth::kUnreadable, "we may not read"},
                                                     {Truth::kEncrypted, "they are encrypted"}};

// When it runs.
struct RunSchedule {
  const char *name, *schedule;
};
constexpr RunSchedule kRunSchedules[] = {{"hourly", "cron: '10 * * * *'"},
                                         {"six-hourly", "cron: '0 */6 * * *'"},
                                         {"nightly", "cron: '30 2 * * *'"},
                                         {"at midnight", "cron: '@daily'"},
                                         {"on workdays", "cron: '45 22 * * mon-fri'"},
                                         {"weekly", "cron: '0 3 * * 0'"},
                                         {"monthly", "cron: '15 4 1 * *'"},
                                         {"each six hours", "every: 6h"},
                                         {"each day", "every: 1d"},
                                         {"each week", "every: 7d"},
                                         {"each month", "every: 30d"}};

// How the files are named: as date(1) writes them, and as the configuration says. @ is the database.
struct Naming {
  const char *name, *date, *pattern;
  bool utc = false;
};
constexpr Naming kNamings[] = {
    {"times", "@_%Y%m%d_%H%M%S.sql.gz", "*_%Y%m%d_%H%M%S.sql.gz"},
    {"minutes", "%Y/@-%Y-%m-%d_%H%M.dump", "%Y/*-%F_%H%M.dump"},
    {"dates", "@-%Y-%m-%d.sql.gz", "*-%Y-%m-%d.sql.gz"},
    {"folders of dates", "%Y-%m-%d/@.sql.gz", "%F/*.sql.gz"},
    {"dates, and any names", "@-%Y-%m-%d.sql.gz", ""},
    {"times of UTC", "@_%Y%m%dT%H%M%SZ.sql.gz", "*_%Y%m%dT%H%M%SZ.sql.gz", true},
    {"times of UTC without a word", "@_%Y%m%d_%H%M%S.sql.gz", "*_%Y%m%d_%H%M%S.sql.gz", true},
    {"one name", "@.sql.gz", "*.sql.gz"}};

constexpr const char* kZones[] = {"UTC", "Europe/Warsaw", "America/New_York", "Asia/Kolkata", "Australia/Sydney"};

// The exporter is new, has been running all the time, or was restarted with its state file.
enum class Memory { kNone, kAll, kSaved };
constexpr std::pair<Memory, const char*> kMemories[] = {
    {Memory::kNone, "new"}, {Memory::kAll, "watching"}, {Memory::kSaved, "started again"}};

std::string Named(std::string date, const std::string& database, double at, const Zone& zone) {
  const CivilTime t = zone.ToCivil(at);
  std::string name;
  for (std::size_t i = 0; i < date.size(); ++i) {
    if (date[i] == '@')
      name += database;
    else if (date[i] != '%')
      name += date[i];
    else {
      char digits[8];
      const char field = date[++i];
      snprintf(digits, sizeof digits, field == 'Y' ? "%04d" : "%02d",
               field == 'Y'   ? t.year
               : field == 'm' ? t.month
               : field == 'd' ? t.day
               : field == 'H' ? t.hour
               : field == 'M' ? t.minute
                              : t.second);
      name += digits;
    }
  }
  return name;
}

struct World {
  Truth truth;
  RunSchedule run_schedule;
  Naming naming;
  std::string zone;
  Memory memory;
  int databases, kept;  // runs that the clean-up leaves
  double length;        // of a run
  double now;
};

struct Run {
  std::vector<BackupFile> files;
  double start = 0, end = 0;
};

class History {
 public:
  explicit History(const World& world)
      : world_(world), options_(OptionsFrom(Config())), zone_(*Zone::Load(world.zone)) {
    Make();
  }
  std::string Config() const {
    return "backups: [{name: shop, time_zone: " + world_.zone + ", schedule: {" + world_.run_schedule.schedule +
           "}, files: {" + (*world_.naming.pattern ? "names: '" + std::string(world_.naming.pattern) + "'" : "") +
           "}, places: [{name: disk, directory: /var/backups}]}]";
  }

  // Returns the exporter's final page.
  Page Judged(std::string& card) {
    auto watched = std::make_unique<Watched>(Config());
    if (world_.memory != Memory::kNone) {
      for (std::size_t i = 0; i < runs_.size(); ++i) Look(*watched, runs_[i].end + 6 * kMinute, i + 1, false);
      if (world_.memory == Memory::kSaved) {
        const std::string saved = watched->backup.Save(At(world_.now));
        watched = std::make_unique<Watched>(Config());
        EXPECT_TRUE(watched->backup.Restore(saved, At(world_.now)).ok());
      }
    }
    Look(*watched, world_.now, runs_.size(), true);
    auto [status, page] = CardAndPageOf(watched->backup, At(world_.now));
    card = status.title;
    EXPECT_EQ(GradeWithoutCause(status, page), "") << Config();
    return std::move(page);
  }
  const Run& Newest() const { return runs_.back(); }
  // Whether the remaining files alone show that the second database was part of every run.
  bool ShowsHabits() const {
    std::size_t runs = 0, files = 0;
    for (std::size_t i = runs_.size() - std::min(runs_.size(), static_cast<std::size_t>(world_.kept)); i < runs_.size();
         ++i)
      runs += runs_[i].files.size() > 1 && runs_[i].files[1].name.find("shop2") != std::string::npos;
    for (auto& file : Left(runs_.size())) files += file.name.find("shop2") != std::string::npos;
    return runs == files && files > 1;
  }

 private:
  static Now At(double unix_seconds) { return NowAt(unix_seconds - kOrigin); }

  // Every run that was due, as long ago as matters.
  void Make() {
    const double span = world_.kept + 4.0;
    std::vector<double> due;
    if (options_.schedule.cron) {
      due = options_.schedule.cron->Between(world_.now - 400 * kDay, world_.now - world_.length - 6 * kMinute, zone_,
                                            static_cast<std::size_t>(span));
    } else {
      const double every = options_.schedule.every_seconds;
      for (double t = world_.now - span * every; t < world_.now - world_.length - 6 * kMinute; t += every)
        due.push_back(t);
    }
    for (std::size_t i = 0; i < due.size(); ++i) {
      if (world_.truth == Truth::kStopped && i + 2 >= due.size()) break;
      const bool last = i + 1 == due.size();
      Run run{{}, due[i] + 2, due[i] + 2 + world_.length};
      for (int d = 0; d < world_.databases; ++d) {
        if (world_.truth == Truth::kOneStopped && d == 1 && i + 3 >= due.size()) continue;
        const double each = world_.length / world_.databases, begin = run.start + d * each, end = begin + each;
        const Zone zone = world_.naming.utc ? Zone() : zone_;
        std::string name = Named(world_.naming.date, "shop" + std::to_string(d + 1), begin, zone);
        auto match = options_.files.names.Find(name);
        EXPECT_TRUE(match) << name;
        if (match) run.files.push_back(ListedFile(name, 1000 * (d + 1) * (d + 1), end, std::to_string(end), *match));
        if (last && d == 0 && world_.truth == Truth::kHalf) states_[run.files.back().version] = FileState::kIncomplete;
        if (last && d == 0 && world_.truth == Truth::kNoDump)
          states_[run.files.back().version] = FileState::kWrongFormat;
      }
      runs_.push_back(std::move(run));
    }
  }
  // The files that are there after that many runs. A name that comes again replaces the older file.
  std::vector<BackupFile> Left(std::size_t runs) const {
    std::map<std::string, BackupFile> files;
    for (std::size_t i = runs - std::min<std::size_t>(runs, static_cast<std::size_t>(world_.kept)); i < runs; ++i)
      for (auto& file : runs_[i].files) files[file.name] = file;
    std::vector<BackupFile> left;
    for (auto& [name, file] : files) left.push_back(file);
    return left;
  }
  void Look(Watched& watched, double at, std::size_t runs, bool last) {
    const double hour = (at - kMidnight) / kHour;
    watched.List(hour, "disk", last && world_.truth == Truth::kDeleted ? std::vector<BackupFile>() : Left(runs));
    for (int reads = 0; reads < 500; ++reads) {
      auto next = watched.backup.NextToRead(At(at));
      if (!next) return;
      auto state = states_.find(next->version);
      watched.Read(hour, *next,
                   world_.truth == Truth::kUnreadable  ? FileState::kUnreadable
                   : world_.truth == Truth::kEncrypted ? FileState::kNotCheckable
                   : state != states_.end()            ? state->second
                                                       : FileState::kValid);
    }
    ADD_FAILURE() << "it reads for ever";
  }

  const World world_;
  const BackupOptions options_;
  const Zone zone_;
  std::vector<Run> runs_;
  std::map<std::string, FileState> states_;  // by version; others are valid
};

// Describes what is wrong with the page, or returns "".
std::string Wrong(const World& world, const Page& page, const Run& newest) {
  const auto success = page.Get("backup_last_run_success"), deadline = page.Get("backup_deadline_timestamp_seconds"),
             point = page.Get("backup_recovery_point_timestamp_seconds", {{"from", "backup"}});
  const bool failed = success == 0, overdue = deadline && *deadline < world.now;
  switch (world.truth) {
    case Truth::kWell:
      if (failed) return "called failed";
      if (overdue) return "called overdue";
      if (!point) return "not called restorable";
      if (*point > newest.end || *point < newest.start - 2 * kHour - kDay * (world.naming.pattern[0] == 0))
        return "restorable to another time";
      return "";
    case Truth::kStopped:
      return overdue ? "" : "not reported";
    case Truth::kOneStopped:
      if (failed) return "called failed";
      return overdue || page.Has("ha_cause_info", {{"cause", "not_dumped"}}) ? "" : "not reported";
    case Truth::kDeleted:
      if (world.memory != Memory::kNone && !page.Is("backup_restorable", {}, 0)) return "not reported";
      return point ? "called restorable" : "";
    case Truth::kHalf:
    case Truth::kNoDump:
      return failed ? "" : "not reported";
    case Truth::kUnreadable:
    case Truth::kEncrypted:
      return success ? "judged" : overdue ? "called overdue" : point ? "called restorable" : "";
  }
  return "";
}

TEST(BackupSimulation, EveryCombinationIsJudgedCorrectly) {
  std::mt19937 random(20'261'224);
  auto any = [&](int n) { return static_cast<int>(random() % static_cast<unsigned>(n)); };
  std::map<std::string, std::pair<int, std::string>> wrong;  // by kind: how many, and an example
  int worlds = 0;
  for (auto& [truth, truth_name] : kTruths)
    for (auto& run_schedule : kRunSchedules)
      for (auto& naming : kNamings)
        for (auto& [memory, memory_name] : kMemories) {
          World world{truth,          run_schedule,    naming,
                      kZones[any(5)], memory,          1 + any(3),
                      3 + any(8),     30.0 + any(600), 1'767'222'000.0 + any(365 * 24 * 60) * kMinute};
          if (truth == Truth::kOneStopped) world.databases = 2 + any(2);
          History history(world);
          if (truth == Truth::kOneStopped && memory == Memory::kNone && !history.ShowsHabits()) continue;
          std::string card;
          const std::string mistake = Wrong(world, history.Judged(card), history.Newest());
          ++worlds;
          if (mistake.empty()) continue;
          auto& [count, example] = wrong[std::string(truth_name) + ", " + naming.name + ": " + mistake];
          if (count++ == 0)
            example = std::string(run_schedule.name) + ", " + memory_name + ", " + world.zone + ", " +
                      std::to_string(world.databases) + " databases, " + std::to_string(world.kept) + " kept, at " +
                      std::to_string(static_cast<long>(world.now)) + ": " + card;
        }
  EXPECT_GT(worlds, 1000);
  for (auto& [kind, found] : wrong)
    ADD_FAILURE() << kind << " (" << found.first << " times, first: " << found.second << ")";
}

}  // namespace simulation_test
