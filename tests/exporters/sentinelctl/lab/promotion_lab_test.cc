// Recovery across real promotions, from a base backup on timeline 1.
#include <filesystem>

#include "tests/exporters/sentinelctl/lab/restore_drill_lab.h"
#include "tests/support/files.h"

namespace promotion_lab_test {

// The base backup has 100 rows. The standby is promoted at 300, in the middle of a segment, and the old primary
// archives 10 more before it stops. The new primary has 400 rows at the moment `after`, and 500 in the end. This is the
// archive `failover`.
//
// In `stray`, the old primary has gone on instead, to 1,000 rows, so timeline 2 is a dead end. In `second`, timeline 2
// is the real one, and a test restore of the base backup has added timeline 3. pgBackRest has the same WAL as `stray`.
constexpr char kHistory[] = R"sh(
export PGHOST=$PWD PGDATABASE=postgres PGBACKREST_CONFIG=$PWD/pgbackrest.conf
trap 'for data in old new test; do $bin/pg_ctl -s -D $data -m immediate stop 2>/dev/null || true; done' EXIT
sql() { psql -XAtq -v ON_ERROR_STOP=1 -p "$@"; }
start() { $bin/pg_ctl -s -t 120 -D $1 -l $1.log -o "-p $2" start; }
await() { timeout 120 sh -c "until $1; do sleep 0.1; done"; }
insert() { sql $1 -c "insert into deliveries select generate_series($2, $3)"; }
archive() {
  segment=$(sql $2 -c 'select pg_walfile_name(pg_switch_wal())')
  await "[ -e $1/pg_wal/archive_status/$segment.done ]"
}
next_second() { sql $1 -c 'select floor(extract(epoch from clock_timestamp())) from pg_sleep(1)'; }

mkdir archive
printf '%s\n' '[global]' repo1-{path=$PWD/repository,bundle=y,retention-full=2} lock-path=$PWD/lock start-fast=y \
  log-level-{file,console}=off compress-type=lz4 '[orders]' pg1-{path=$PWD/old,socket-path=$PWD,port=1,user=postgres} \
  >pgbackrest.conf
printf '%s\n' "listen_addresses = ''" "unix_socket_directories = '$PWD'" fsync=off autovacuum=off archive_mode=on \
  "archive_command = 'cp %p $PWD/archive/%f && pgbackrest --stanza=orders --pg1-path=\$PWD archive-push %p'" \
  >>old/postgresql.conf
start old 1
pgbackrest --stanza=orders stanza-create
sql 1 -c 'create table deliveries (id int)'; insert 1 1 100
pgbackrest --stanza=orders --type=full backup
pg_basebackup -p 1 -c fast -N -D backup
pg_basebackup -p 1 -c fast -N -D new -R; start new 2

insert 1 101 200; archive old 1; printf $segment >last-before-fork; next_second 1 >before
insert 1 201 300
await "[ \$(psql -XAt -p 2 -c 'select count(*) from deliveries') = 300 ]"
sql 2 -c 'select pg_promote(true, 120)' >/dev/null
insert 1 301 310; archive old 1
insert 2 301 400; archive new 2; printf $segment >first-after-fork; next_second 2 >after
insert 2 401 500; archive new 2; next_second 2 >quiet
cp -r archive failover

mkdir second; cp archive/* second; cp -a backup test; touch test/recovery.signal
printf '%s\n' "restore_command = 'cp $PWD/failover/%f %p'" "archive_command = 'cp %p $PWD/second/%f'" \
  "recovery_target_time = '$(date -u -d @$(cat before) '+%F %T+00')'" recovery_target_action=promote \
  recovery_target_timeline=1 hot_standby=off >>test/postgresql.conf
start test 3; await "psql -XAt -p 3 -c '' 2>/dev/null"; archive test 3

for first in 311 541 771; do insert 1 $first $((first + 229)); archive old 1; done
sql 1 -c checkpoint; archive old 1; next_second 1 >late
cp -r archive stray
)sh";

class PromotionLab : public RestoreDrillLab {
 protected:
  static void SetUpTestSuite() {
    base_ = production.directory() + "/promotion";
    std::filesystem::create_directory(base_);
    std::filesystem::permissions(base_, std::filesystem::perms::all);
    const Finished created =
        RunCommand({LabTool("create-postgres"), base_ + "/old"}, Deadline::In(std::chrono::seconds(120)));
    ASSERT_EQ(created.code, 0) << created.output;
    production.Run("production", "run", {"cd " + base_ + "; bin=" + created.output + kHistory});
  }
  static std::string Noted(const std::string& name) { return ReadText(base_ + "/" + name); }
  static std::string Time(const std::string& name) { return "@" + std::to_string(std::stoll(Noted(name))); }
  static auto Restores(int rows) { return Passes("1 table with " + std::to_string(rows) + " rows"); }

  // Drills with a copy of that archive, from which the files `lost` are removed.
  Finished DrillWith(const std::string& archive, const std::string& to, const std::string& lost = "",
                     std::vector<std::string> arguments = {}) {
    MakeDumps("cp -r " + base_ + "/" + archive + " archive; cd archive; rm -f " + lost);
    arguments.insert(arguments.end(), {"--base-backups", base_ + "/backup", "--to", to});
    if (by_command_) arguments.insert(arguments.end(), {"--restore-command", "cp " + dumps_ + "/archive/%f %p"});
    if (!by_command_) arguments.insert(arguments.end(), {"--wal", dumps_ + "/archive"});
    return Drill(arguments);
  }

  bool by_command_ = false;
  static inline std::string base_;
};

TEST_F(PromotionLab, RecoveryCrossesAFailover) {
  EXPECT_THAT(DrillWith("failover", Time("before")), Restores(200));
  EXPECT_THAT(DrillWith("failover", Time("after")), Restores(400));
  EXPECT_THAT(DrillWith("failover", Time("quiet")), Restores(500));
  by_command_ = true;
  host_.isolation = Isolation::kReduced;
  EXPECT_THAT(DrillWith("failover", "latest"), Restores(500));
}

TEST_F(PromotionLab, AFileThatIsLostAroundTheForkIsNamed) {
  for (const bool by_command : {false, true}) {
    by_command_ = by_command;
    for (const std::string& lost : {Noted("last-before-fork"), Noted("first-after-fork")})
      EXPECT_THAT(DrillWith("failover", "latest", lost), Fails("lacks the segment " + lost)) << by_command;
    EXPECT_THAT(DrillWith("failover", "latest", "*.history"), Fails("lacks 00000002.history")) << by_command;
  }
}

TEST_F(PromotionLab, AStrayTimelineIsNotAQuietDatabase) {
  const auto names_both = testing::AllOf(Fails("recovery followed timeline 2"), Fails("timeline 1 has a commit"));
  EXPECT_THAT(DrillWith("stray", Time("late")), names_both);
  EXPECT_THAT(DrillWith("stray", Time("after")), names_both);
  EXPECT_THAT(Drill({"--stanza", "orders", "--to", "latest"}, {{"PGBACKREST_CONFIG", base_ + "/pgbackrest.conf"}}),
              names_both);
  by_command_ = true;
  EXPECT_THAT(DrillWith("stray", "latest"), names_both);
}

TEST_F(PromotionLab, AStrayTimelineBesideARealOneIsFound) {
  EXPECT_THAT(DrillWith("second", "latest"), Fails("but timeline 2 has a commit"));
}

TEST_F(PromotionLab, AStrayTimelineDoesNoHarmIfRecoveryDoesNotEnterIt) {
  EXPECT_THAT(DrillWith("stray", Time("before")), Restores(200));
  EXPECT_THAT(DrillWith("stray", "latest", "", {"--setting", "recovery_target_timeline=1"}), Restores(1000));
  EXPECT_THAT(DrillWith("stray", "latest", "000000020*"), Restores(1000));
}

TEST_F(PromotionLab, AChosenTimelineIsNotQuestioned) {
  EXPECT_THAT(DrillWith("stray", "latest", "", {"--setting", "recovery_target_timeline=2"}), Restores(500));
}

}  // namespace promotion_lab_test
