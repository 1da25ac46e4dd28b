// Recovery from base backups of the production server. The recipes run as DRILL.md has them.
#include <filesystem>
#include <regex>

#include "tests/exporters/sentinelctl/lab/restore_drill_lab.h"
#include "tests/support/files.h"

namespace point_in_time_lab_test {

using testing::HasSubstr;

// The table `deliveries` has 100 rows in a base backup, 300 at the moment, and 301 at the end of the copied archive.
// Each insertion has a segment of its own. One database has a locale that no host has.
constexpr char kBeforeBackups[] = R"sh(
sql() { psql -XAtq -v ON_ERROR_STOP=1 "$@"; }
archive() {
  segment=$(sql -c 'select pg_walfile_name(pg_switch_wal())')
  timeout 60 sh -c "until [ -e ~/wal/archive_status/$segment.done ]; do sleep 0.1; done"
}
deliver() { sql -c "insert into deliveries select generate_series($1, $2)"; archive; printf $segment >"segment-$2"; }
next_second() { sql -c 'select floor(extract(epoch from clock_timestamp())) from pg_sleep(1)'; }
sql -c "update pg_database set datcollate = 'xx_XX.utf8' where datname = 'shop test'" \
  -c 'create table deliveries (id int primary key, made timestamptz default clock_timestamp())'
deliver 1 100; next_second >early; next_second >/dev/null
)sh";
constexpr char kAfterBackups[] = R"sh(
deliver 101 200; deliver 201 300; next_second >moment
deliver 301 301; cp -r ~/archive archive; next_second >quiet
sql -c 'drop table deliveries' -c "update pg_database set datcollate = (select datcollate from pg_database
  where datname = 'shop') where datname = 'shop test'"
archive; sql -c checkpoint
)sh";
constexpr int kOtherRows = 1504;

std::string Rows(int deliveries) { return " " + std::to_string(kOtherRows + deliveries) + " rows in "; }

class BaseBackupLab : public RestoreDrillLab {
 protected:
  // The backups are taken before a test notes the state of the production server.
  static void TakeBackups(const std::string& name, const std::string& backups, const std::string& finish) {
    base_ = production.directory() + "/" + name;
    std::filesystem::create_directory(base_);
    std::filesystem::permissions(base_, std::filesystem::perms::all);
    production.Run("production", "run", {"cd " + base_ + kBeforeBackups + backups + kAfterBackups + finish});
  }
  static std::string Noted(const std::string& name) { return ReadText(base_ + "/" + name); }
  static std::string Time(const std::string& name) { return "@" + std::to_string(std::stoll(Noted(name))); }

  // Runs the first command below that title, after replacing the keys of `changes`, which are regular expressions.
  Finished RunRecipe(const std::string& title, Environment changes, const Environment& environment = {}) {
    const std::string manual = SourceText("exporters/backup-status/DRILL.md");
    const std::string start = "    sentinel-restore-drill orders-to-time";
    const std::size_t begin = manual.find(start, manual.find("\n**" + title + "**")) + start.size();
    std::string arguments = manual.substr(begin, manual.find("\n\n", begin) - begin);
    changes.emplace_back("'10 minutes ago'", Time("moment"));
    for (const auto& [from, to] : changes) arguments = std::regex_replace(arguments, std::regex(from), to);
    launcher_ = {"sh", "-c", "exec \"$@\"" + arguments, "sh"};
    return Drill({}, environment);
  }

  static constexpr char kMappings[] =
      R"(--tablespace ssd:"$$DRILL_TABLESPACES/ssd" --tablespace late:"$$DRILL_TABLESPACES/late")";
  static inline std::string base_;
};

class PointInTimeLab : public BaseBackupLab {
 protected:
  static void SetUpTestSuite() {
    TakeBackups("base-backups", R"sh(
pg_basebackup -c fast -N -D plain/1 -T ~/ssd="$PWD/ssd" -T ~/late="$PWD/late"
pg_basebackup -c fast -N -D tar/1 -Ft -Z client-lz4
mkdir -p barman/orders/incoming
printf '%s\n' '[barman]' barman_user=$(id -un) barman_home=$PWD/barman compression=gzip '[orders]' description=orders \
  {,streaming_}conninfo="host=$PGHOST port=$PGPORT user=postgres dbname=postgres" backup_method=postgres archiver=on \
  immediate_checkpoint=true >.barman.conf
barman() { HOME=$PWD command barman -q "$@"; }
cp ~/archive/$segment barman/orders/incoming; first=$segment; barman archive-wal orders; barman backup orders
)sh",
                R"sh(
for file in archive/0*; do [[ ! ${file#*/} > $first ]] || cp $file barman/orders/incoming; done
barman archive-wal orders; barman check-backup orders latest
)sh");
  }

  // Drills with a copy of the backup and of the archive, which `script` changes first.
  Finished DrillCopy(const std::string& format, const std::string& script, const std::string& to = "latest",
                     std::vector<std::string> arguments = {}) {
    MakeDumps("cp -a " + base_ + "/" + format + " backups; cp -a " + base_ + "/archive .; " + script);
    if (arguments.empty()) arguments = {"--wal", dumps_ + "/archive"};
    arguments.insert(arguments.end(), {"--base-backups", dumps_ + "/backups", "--to", to});
    return Drill(arguments);
  }
  Finished RunBarman(const std::string& mappings) {
    host_.tmpdir_padding = 32;  // The longest path that the manual allows for Barman.
    return RunRecipe("Barman", {{"/var/lib/barman", base_ + "/barman"}, {"\"\\$DRILL_DATA\"", "$& " + mappings}},
                     {{"HOME", base_}});
  }
};

TEST_F(PointInTimeLab, RecipeRestoresAPlainBackup) {
  host_.as_root = true;
  const Finished drill = RunRecipe("pg_basebackup", {{"/var/backups/orders", base_ + "/plain"},
                                                     {"/var/lib/postgresql/wal-archive", base_ + "/archive"}});
  EXPECT_THAT(drill, Passes(Rows(300)));
  EXPECT_THAT(drill.output, HasSubstr("lacks the locale xx_XX.utf8"));
  EXPECT_THAT(drill.output, HasSubstr("the checksums of all data pages are right"));
  EXPECT_EQ(Reported("newest_data_at"), std::stod(Noted("moment")));
}

TEST_F(PointInTimeLab, RestoresATarBackupWithCompressedWalWithoutBubblewrap) {
  host_.isolation = Isolation::kMinimal;
  const std::string newer =
      "mkdir backups/2; touch backups/2/base.tar; gzip -1 archive/$(cat " + base_ + "/segment-200)";
  const Finished drill = DrillCopy("tar", newer, Time("moment"));
  EXPECT_THAT(drill, Passes(Rows(300)));
  EXPECT_THAT(drill.output, HasSubstr("backups/2: it is newer than the target"));
}

TEST_F(PointInTimeLab, ABaseBackupAloneYieldsItsOwnRows) {
  host_.isolation = Isolation::kReduced;
  EXPECT_THAT(Drill({"--base-backups", base_ + "/tar/1", "--to", "latest"}), Passes(Rows(100)));
  EXPECT_THAT(ReportText(), HasSubstr("base_backup"));
}

TEST_F(PointInTimeLab, AnIncrementalBackupIsNotPassedOverWithoutAnArchive) {
  const std::string script = "mkdir backups/2; echo base/1/INCREMENTAL.1259 >backups/2/backup_manifest";
  EXPECT_THAT(DrillCopy("tar", script, "latest", {"--names", "*"}), Fails("backups/2 is incremental"));
}

// The decryption of an earlier segment stands for the moment at which pg_receivewal completes the last one.
TEST_F(PointInTimeLab, ASegmentMayBeCompletedDuringTheDrill) {
  const std::string earlier = "archive/" + Noted("segment-200");
  const std::string last = dumps_ + "/archive/" + Noted("segment-301");
  const Finished drill =
      DrillCopy("tar", "mv " + earlier + "{,.enc}; mv " + last + "{,.partial}", "latest",
                {"--wal", dumps_ + "/archive", "--decrypt", "mv " + last + ".partial " + last + " 2>/dev/null; cat"});
  EXPECT_THAT(drill, Passes(Rows(301)));
  EXPECT_TRUE(std::filesystem::exists(last));
}

TEST_F(PointInTimeLab, AQuietDatabasePasses) {
  const Finished drill = DrillCopy("tar", "", Time("quiet"));
  EXPECT_THAT(drill, Passes(Rows(301)));
  EXPECT_THAT(drill.output, HasSubstr("found no gap in the WAL"));
  EXPECT_GE(Reported("newest_data_at"), std::stod(Noted("moment")));
  EXPECT_LT(Reported("newest_data_at"), std::stod(Noted("quiet")));
}

TEST_F(PointInTimeLab, AGapInTheWalFails) {
  const std::string segment = Noted("segment-200");
  const std::string gap = "gap: the archive lacks the segment " + segment;
  EXPECT_THAT(DrillCopy("tar", "rm archive/" + segment, Time("moment")), Fails(gap));
  host_.as_root = true;
  EXPECT_THAT(
      DrillCopy("tar", "rm archive/" + segment, "latest", {"--restore-command", "cp " + dumps_ + "/archive/%f %p"}),
      Fails(gap));
}

TEST_F(PointInTimeLab, ADamagedSegmentIsNotTheEndOfTheWal) {
  const std::string segment = Noted("segment-200");
  EXPECT_THAT(DrillCopy("tar", "echo damage | dd of=archive/" + segment + " seek=999 bs=1 conv=notrunc status=none"),
              Fails("the segment " + segment + " is damaged"));
}

TEST_F(PointInTimeLab, ADamagedLastSegmentFails) {
  const std::string segment = Noted("segment-301");
  EXPECT_THAT(DrillCopy("tar", "echo damage | dd of=archive/" + segment + " conv=notrunc status=none"),
              Fails("segment " + segment + " is damaged"));
}

TEST_F(PointInTimeLab, ALostHistoryFileFails) {
  const std::string segment = Noted("segment-301");
  EXPECT_THAT(DrillCopy("tar", "mv archive/" + segment + " archive/00000002" + segment.substr(8)),
              Fails("the archive lacks 00000002.history"));
}

TEST_F(PointInTimeLab, ARestoreCommandSaysWhatItCannotRuleOut) {
  const std::string segment = Noted("segment-301");
  const std::vector<std::string> command = {"--restore-command", "cp " + dumps_ + "/archive/%f %p"};
  // The first record has its length at byte 40, and its checksum at byte 60.
  const std::string overwrite = " | dd of=archive/" + segment + " bs=1 conv=notrunc status=none seek=";
  EXPECT_THAT(DrillCopy("tar", "echo damage" + overwrite + "60", "latest", command), Fails(segment + " is damaged"));
  const Finished drill = DrillCopy("tar", "head -c 8 /dev/zero" + overwrite + "40", "latest", command);
  EXPECT_THAT(drill, Passes("not checked: the WAL ends in empty space inside the segment " + segment));
  EXPECT_THAT(drill.output, HasSubstr("not checked: whether " + segment + " is the newest segment"));
}

TEST_F(PointInTimeLab, AChosenTimelineIgnoresNewerOnes) {
  EXPECT_THAT(DrillCopy("tar", "touch archive/000000020000000900000000", "latest",
                        {"--wal", dumps_ + "/archive", "--setting", "recovery_target_timeline=1"}),
              Passes(Rows(301)));
}

TEST_F(PointInTimeLab, ABackupThatIsNewerThanTheTargetFails) {
  EXPECT_THAT(DrillCopy("tar", "", Time("early")), Fails("is newer than --to"));
}

TEST_F(PointInTimeLab, LostEmptyFoldersAndAnOldChoiceOfTimelineDoNoHarm) {
  const Finished drill = DrillCopy("plain",
                                   "find backups -type d -empty -delete; "
                                   "echo \"recovery_target_timeline = '7'\" >>backups/1/postgresql.auto.conf");
  EXPECT_THAT(drill, Passes(Rows(301)));
  EXPECT_THAT(drill.output, HasSubstr(" pg_notify "));
}

TEST_F(PointInTimeLab, PlainWalNeedsNoDecryption) {
  const std::string last = "archive/" + Noted("segment-301");
  const std::string change = "gzip -1 archive/" + Noted("segment-200") + "; mv " + last + " " + last +
                             ".partial; mkdir -m 0 archive/lost+found";
  EXPECT_THAT(DrillCopy("plain", change, "latest", {"--wal", dumps_ + "/archive", "--decrypt", "false"}),
              Passes(Rows(301)));
}

TEST_F(PointInTimeLab, ARestoreCommandMayRedirectItsInputAndUseTheRestartPoint) {
  const std::string command = "test %r = 000000000000000000000000 && cat <" + dumps_ + "/archive/%f >%p";
  EXPECT_THAT(DrillCopy("tar", "", "latest", {"--restore-command", command}), Passes(Rows(301)));
}

TEST_F(PointInTimeLab, ALinkInPlaceOfASegmentIsRefused) {
  const std::string fetch = "cd \"$DRILL_DATA\" && lz4 -dc " + base_ + "/tar/1/base.tar.lz4 | tar -x && " +
                            "ln -s ../PG_VERSION pg_wal/" + Noted("segment-200");
  EXPECT_THAT(Drill({"--fetch-command", fetch, "--to", "latest"}), Fails("is a link"));
}

TEST_F(PointInTimeLab, AnArchiveWithoutTheBackupsWalFails) {
  EXPECT_THAT(DrillCopy("tar", "rm archive/*"), Fails("the archive has none of this backup's WAL"));
  EXPECT_THAT(DrillCopy("tar", "rm archive/* backups/1/pg_wal.tar*"), Fails("cannot become consistent without"));
}

TEST_F(PointInTimeLab, AFailingRestoreCommandIsNotTheEndOfTheWal) {
  EXPECT_THAT(DrillCopy("tar", "", "latest", {"--restore-command", "echo no network >&2; exit 2"}),
              Fails("--restore-command: no network"));
}

// The index of pg_largeobject in the database postgres. Counting the rows does not read it.
const std::string kUnreadIndex = "backups/1/base/5/2683";

TEST_F(PointInTimeLab, ADamagedIndexFails) {
  const std::string damage = "echo damage | dd of=" + kUnreadIndex + " seek=4000 bs=1 conv=notrunc status=none; ";
  EXPECT_THAT(DrillCopy("plain", damage), Fails("checksum mismatch for file"));
  EXPECT_THAT(DrillCopy("plain", damage + "rm backups/1/backup_manifest"), Fails("checksum verification failed"));
}

TEST_F(PointInTimeLab, ALostFileFails) {
  const std::string lose = "rm backups/1/backup_manifest " + kUnreadIndex;
  EXPECT_THAT(DrillCopy("plain", lose), Fails("has lost its file base/5/2683"));
  EXPECT_THAT(DrillCopy("tar", "truncate -s -999 backups/1/base.tar.lz4"), Fails("base.tar.lz4: "));
  EXPECT_THAT(DrillCopy("tar", "cd backups/1; lz4 -qd --rm base.tar.lz4 base.tar; truncate -s 1024 base.tar"),
              Fails("base.tar: the archive has no end"));
}

TEST_F(PointInTimeLab, NoMemberLeadsOutOfTheScratchFolder) {
  const std::string make = "rm backups/1/*; touch escaped; ln -s ~/outside link; tar -Pcf backups/1/base.tar ";
  EXPECT_THAT(DrillCopy("tar", make + "--transform 's,^,../../,' escaped"), Fails("leads out of the scratch folder"));
  EXPECT_THAT(DrillCopy("tar", make + "link --transform 's,^escaped,link/escaped,' escaped"),
              Fails("has no backup_label"));
}

TEST_F(PointInTimeLab, BarmanRecipeWorks) { EXPECT_THAT(RunBarman(kMappings), Passes(Rows(300))); }

// Without a mapping, Barman restores a tablespace over the real server's files.
TEST_F(PointInTimeLab, ACommandCannotWriteToTheRealServer) {
  EXPECT_THAT(RunBarman(""), Fails(home_ + "/ssd"));
  host_.isolation = Isolation::kMinimal;
  EXPECT_THAT(RunBarman(""), Fails("needs Landlock"));
}

class BarmanCloudLab : public BaseBackupLab {};

TEST_F(BarmanCloudLab, RecipeWorks) {
  Servers s3("s3");
  ASSERT_TRUE(s3.Start());
  const std::string secret = ReadText(s3["S3_SECRET_FILE"]);
  const Environment keys = {{"AWS_ACCESS_KEY_ID", s3["S3_ACCESS_KEY"]},
                            {"AWS_SECRET_ACCESS_KEY", secret.substr(0, secret.find('\n'))},
                            {"AWS_DEFAULT_REGION", "us-east-1"}};
  std::string exports = "export";
  for (const auto& [name, value] : keys) exports += " " + name + "='" + value + "'";
  const std::string store = "--endpoint-url " + s3["S3_URL"] + " s3://backups/cnpg";
  TakeBackups("cloud-backups",
              exports + "; first=$segment\nbarman-cloud-backup --immediate-checkpoint -z " + store + " orders",
              "for file in archive/0*; do [[ ! ${file#*/} > $first ]] || barman-cloud-wal-archive -z " + store +
                  " orders $file; done");
  NoteProduction();
  EXPECT_THAT(RunRecipe("Barman Cloud and CloudNativePG",
                        {{"s3://backups/cnpg", store}, {"\"\\$DRILL_DATA\"", std::string("$& ") + kMappings}}, keys),
              Passes(Rows(300)));
  s3.End();
}

}  // namespace point_in_time_lab_test
