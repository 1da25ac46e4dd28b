// Data that has vanished is reported, and never becomes the new normal. Each seed combines a course of sizes with a
// layout, a rotation, and restarts of the exporter.
#include <gtest/gtest.h>

#include <cmath>
#include <map>
#include <random>

#include "absl/strings/str_format.h"

#include "exporters/backup-status/listed_file.h"
#include "tests/exporters/backup-status/undiagnosed.h"

namespace sizes_property_test {

constexpr int kSeeds = 240;
constexpr int kChangeNight = 9;
constexpr int kReturnNight = 27;
constexpr int kNights = 32;

enum class Course { kGrowth, kOneLargeNight, kCollapse, kCollapseAndReturn, kFifth, kGradualShrink, kCount };
enum class Store { kDatedFiles, kDatedFolders, kOneName, kAnyNames, kS3, kPgbackrest, kCount };

class World {
 public:
  explicit World(int seed) : random_(static_cast<unsigned>(seed)) {
    constexpr int kCourses = static_cast<int>(Course::kCount);
    course_ = static_cast<Course>(seed % kCourses);
    store_ = static_cast<Store>(seed / kCourses % static_cast<int>(Store::kCount));
    kept_ = store_ == Store::kOneName ? 1 : 1 + Any(10);
    databases_ = store_ == Store::kPgbackrest ? 1 : 1 + Any(3);
    affected_ = Any(databases_);
    // The first start may come after the change, as long as a backup from before it is left.
    first_night_ = Any(2) == 0 ? 0 : kChangeNight - 1 + Any(kept_);
    for (int night = 0; night < kNights; ++night) noise_.push_back(0.9 + 0.002 * Any(100));
  }

  // Returns the first mistake of the exporter, or "".
  std::string Play() {
    Watched watched(Config());
    for (int night = first_night_; night < kNights; ++night) {
      const double hour = 24.0 * night + 3;
      if (Any(4) == 0) {
        const std::string state = watched.backup.Save(HourNow(hour));
        watched.backup = Backup(watched.backup.options());
        if (!watched.backup.Restore(state, HourNow(hour)).ok()) return "the state does not open";
      }
      Poll(watched, night, hour);
      const auto [card, page] = CardAndPageOf(watched.backup, HourNow(hour));
      std::string mistake = GradeWithoutCause(card, page);
      if (mistake.empty()) mistake = WrongAlert(page, night);
      if (!mistake.empty())
        return absl::StrFormat("night %d, %d kept, first start in night %d: %s", night, kept_, first_night_, mistake);
    }
    return "";
  }

 private:
  int Any(int count) { return static_cast<int>(random_() % static_cast<unsigned>(count)); }

  std::string Config() const {
    const std::map<Store, std::string> names = {{Store::kDatedFiles, "names: '*_%s.sql.gz'"},
                                                {Store::kDatedFolders, "names: '%s/*.sql.gz'"},
                                                {Store::kOneName, "names: '*.sql.gz'"},
                                                {Store::kAnyNames, ""},
                                                {Store::kS3, "names: '*_%s.sql.gz'"}};
    const std::string begin = "backups: [{name: shop, time_zone: UTC, schedule: {cron: '0 2 * * *'}, ";
    if (store_ == Store::kPgbackrest) return begin + "pgbackrest: {stanza: shop}}]";
    const std::string source =
        store_ == Store::kS3 ? "s3: {url: 'https://s3.example.org', bucket: b}" : "directory: /b";
    return begin + "files: {" + names.at(store_) + "}, places: [{name: first, " + source + "}]}]";
  }

  // The size of the affected database, relative to the time before the change.
  double Share(int night) const {
    if (night < kChangeNight) return 1;
    switch (course_) {
      case Course::kGrowth:
        return std::pow(1.1, night - kChangeNight);
      case Course::kOneLargeNight:
        return night == kNights - 6 ? 20 : 1;
      case Course::kCollapseAndReturn:
        return night < kReturnNight ? 0.001 : 1;
      case Course::kFifth:
        return 0.2;
      case Course::kGradualShrink:
        return std::pow(0.87, night - kChangeNight + 1);
      default:
        return 0.001;
    }
  }

  std::int64_t Bytes(int night, int database) const {
    const double usual = 1e8 / std::pow(50, database);
    return std::llround(usual * noise_.at(static_cast<std::size_t>(night)) *
                        (database == affected_ ? Share(night) : 1));
  }

  void Poll(Watched& watched, int night, double hour) const {
    std::vector<BackupFile> files;
    std::string sets;
    for (int run = std::max(0, night - kept_ + 1); run <= night; ++run)
      for (int database = 0; database < databases_; ++database) {
        const double start = HourNow(24.0 * run + 2).unix_seconds;
        const double end = start + 60.0 * (database + 1);
        const std::string base = "shop" + std::to_string(database);
        const std::string name = store_ == Store::kOneName        ? base + ".sql.gz"
                                 : store_ == Store::kDatedFolders ? absl::StrFormat("%.0f/%s.sql.gz", start, base)
                                                                  : absl::StrFormat("%s_%.0f.sql.gz", base, start);
        const auto match = watched.backup.options().files.names.Find(name);
        files.push_back(ListedFile(name, Bytes(run, database), end, std::to_string(end), match.value()));
        sets += absl::StrFormat(R"(%s{"label":"%d","timestamp":{"start":%.0f,"stop":%.0f},"info":{"size":%d}})",
                                sets.empty() ? "" : ",", run, start, end, Bytes(run, database));
      }
    if (store_ == Store::kPgbackrest) {
      const std::string json = R"([{"name":"shop","status":{"code":0},"backup":[)" + sets + "]}]";
      watched.Pgbackrest(hour, ReadPgbackrestInfo(json, "shop").value());
      return;
    }
    watched.List(hour, "first", files);
    for (std::size_t reads = 0; reads < files.size(); ++reads)
      if (const auto file = watched.backup.NextToRead(HourNow(hour))) watched.Read(hour, *file);
  }

  // Near a limit, the noise decides.
  std::string WrongAlert(const Page& page, int night) const {
    const bool pages = page.Is("backup_last_run_success", {}, 0);
    const bool has_cause = page.Has("ha_cause_level_info");
    // A gradual shrink may have reached the oldest backup that a first start finds.
    const double share = Share(night) / std::min(1.0, Share(std::max(0, first_night_ - kept_ + 1)));
    if (share < 0.07 && !pages) return "a collapse does not page";
    if (share > 0.13 && pages) return "a false page";
    if (share < 0.38 && !has_cause) return "a shrink is silent";
    if (share > 0.65 && has_cause) return "a false ticket";
    return "";
  }

  std::mt19937 random_;
  Course course_;
  Store store_;
  int kept_;
  int databases_;
  int affected_;
  int first_night_;
  std::vector<double> noise_;
};

TEST(BackupSizes, VanishedDataIsReportedAndNeverBecomesNormal) {
  for (int seed = 0; seed < kSeeds; ++seed) EXPECT_EQ(World(seed).Play(), "") << "seed " << seed;
}

}  // namespace sizes_property_test
