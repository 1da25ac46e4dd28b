// Runs the recipes exactly as the manual has them, twice, and checks that an exporter with the rights of the service
// finds each backup restorable, that `sentinelctl status` agrees, and that stopped archiving would be noticed.
#include <gtest/gtest.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <map>

#include "common/gzip.h"
#include "common/text/strings.h"
#include "tests/exporters/backup-status/lab/labs.h"
#include "tests/exporters/backup-status/open_files.h"
#include "tests/exporters/backup-status/recipes.h"
#include "tests/support/files.h"
#include "tests/support/program.h"
#include "tests/support/sanitizer.h"
#include "tests/support/wait.h"

using namespace std::chrono_literals;

namespace recipes_lab_test {

namespace fs = std::filesystem;

const Servers& server = backup_lab;

std::string Shell(const std::string& command) { return server.Run("backup", "run", {command}).output; }

// The manual's statements for the server, without the prompt for the password.
std::string ServerPreparation() {
  const std::string manual = SourceText("exporters/backup-status/README.md");
  const std::size_t setting = manual.find("psql -c \"ALTER SYSTEM");
  return "psql -c 'drop role if exists wal_check' -c \"create role wal_check login password 'lab'\" && " +
         manual.substr(setting, manual.find('\n', setting) - setting);
}
const std::string kUndoPreparation =
    "psql -c 'alter system reset archive_timeout' -c 'drop role wal_check' -c 'select pg_reload_conf()'";

// Lets the service reach the socket in the server's folder.
void OpenSocketFolder(const std::string& folder) {
  fs::permissions(folder, fs::perms::others_exec, fs::perm_options::add);
}

void ExpectHealthyStatus(const Program& exporter) {
  const Finished status =
      RunCommand({SENTINELCTL, "status", "--exporter", "127.0.0.1:" + std::to_string(exporter.port())},
                 Deadline::In(60s * kSlower));
  EXPECT_EQ(status.code, 0) << status.output;
  EXPECT_TRUE(status.output.starts_with("ok ")) << status.output;
}

// A poll opens files for a moment, so this waits for the time between two polls.
void ExpectNoOpenFile(const Program& exporter, const std::string& folder) {
  EXPECT_TRUE(Eventually([&] { return OpenFilesBelow(folder, exporter.pid()).empty(); }))
      << testing::PrintToString(OpenFilesBelow(folder, exporter.pid()));
}

class BackupRecipesLab : public testing::Test {
 protected:
  BackupRecipesLab() {
    fs::create_directory(var_);
    chmod(var_.c_str(), 0750);
    if (geteuid() == 0) {
      EXPECT_EQ(chown(var_.c_str(), getpwnam("postgres")->pw_uid, 0), 0);
    }
    const std::string manual = SourceText("exporters/backup-status/README.md");
    const std::size_t grant = manual.find("setfacl -R");
    Shell(manual.substr(grant, manual.find("/var/", grant) - grant) + var_);
    for (std::string folder : {"backups/orders", "backups/folders", "backups/all", "backups/base",
                               "backups/postgres/last", "backups/postgres/daily", "backups/wal-g/basebackups_005",
                               "backups/wal-g/wal_005", "lib/postgresql/wal-archive", "reports", "tmp"})
      Shell("mkdir -p " + var_ + "/" + folder);
    Shell(ServerPreparation());
    OpenSocketFolder(host_);
    WriteText(passfile_, "*:*:*:wal_check:lab\n");
    chmod(passfile_.c_str(), 0600);
    if (geteuid() == 0) {
      EXPECT_EQ(chown(passfile_.c_str(), 65534, 65534), 0);
    }
  }
  ~BackupRecipesLab() override {
    Shell(kUndoPreparation);
    fs::remove_all(var_);
  }

  // The package's service owns nothing, and has the group `backup`. Only root can start a program as another user.
  std::unique_ptr<Program> StartService(const std::string& config) {
    fs::copy_file(EXPORTER, var_ + "/exporter");
    fs::permissions(var_ + "/exporter", fs::perms::owner_all | fs::perms::group_read | fs::perms::group_exec);
    WriteText(var_ + "/exporter.yml", "reports: " + var_ + "/reports\n" + config);
    Program::Options options{.flags = {"--config.file=" + var_ + "/exporter.yml"}, .environment = environment_};
    if (geteuid() == 0)
      options.wrapper = {
          "setpriv",         "--reuid=65534", "--regid=65534", "--groups=" + groups_, "--bounding-set=-all",
          "--inh-caps=-all", "--no-new-privs"};
    return std::make_unique<Program>(var_ + "/exporter", "", options);
  }

  // One exporter for these recipes, with a backup for each, named by its number.
  std::string Config(const std::vector<std::string>& titles) {
    std::string config = "backups:\n";
    for (std::size_t i = 0; i < titles.size(); ++i)
      config += "  - name: b" + std::to_string(i) + "\n" + recipes_.at(titles[i]).yaml;
    for (const std::string start : {"places: [{", "wal: {", "pgbackrest: {"})
      config = Replaced(config, start, start + "interval: 1s, ");
    for (const std::string host : {"host=localhost", "host=orders-rw"})
      config = Replaced(config, host, "host=" + host_);
    config = Replaced(config, "/etc/sentinel/pgpass", passfile_);
    return Replaced(config, "files: {", "files: {settle: 0s, ");
  }

  // Calls make(is_first) twice, and returns the exporter, which has found the backups of both runs restorable.
  std::unique_ptr<Program> ExpectTwoGoodRuns(const std::vector<std::string>& titles,
                                             const std::function<void(bool)>& make) {
    std::unique_ptr<Program> exporter;
    std::vector<double> last_success(titles.size());
    for (const bool is_first : {true, false}) {
      make(is_first);
      if (is_first) exporter = StartService(Config(titles));
      for (std::size_t i = 0; i < titles.size(); ++i) {
        const Labels backup = {{"backup", "b" + std::to_string(i)}};
        const bool has_wal = recipes_.at(titles[i]).yaml.find("wal:") != std::string::npos;
        Labels from_wal = backup;
        from_wal["from"] = "wal";
        auto success = [&](const Page& p) {
          return p.Get("backup_last_success_timestamp_seconds", backup).value_or(0);
        };
        last_success[i] = success(exporter->Await(30 * kSlower, titles[i] + " can be restored", [&](const Page& p) {
          return p.Is("backup_restorable", backup, 1) && p.Is("backup_last_run_success", backup, 1) &&
                 success(p) > last_success[i] &&
                 (!has_wal || (p.Has("backup_recovery_point_timestamp_seconds", from_wal) &&
                               p.Is("backup_wal_missing_segments", backup, 0)));
        }));
        if (HasFailure()) return exporter;
      }
    }
    ExpectHealthyStatus(*exporter);
    ExpectNoOpenFile(*exporter, var_);
    const Finished check = RunCommand({EXPORTER, "--config.file=" + var_ + "/exporter.yml", "--check-config=connect"},
                                      Deadline::In(60s * kSlower), environment_);
    EXPECT_EQ(check.output.find("cannot notice"), std::string::npos) << check.output;
    return exporter;
  }

  const std::string var_ = server.directory() + "/var";
  std::map<std::string, Recipe> recipes_ = Recipes(var_);
  const std::string passfile_ = var_ + "/pgpass";
  std::string host_ = std::string(Trim(Shell("echo $PGHOST")));
  std::string groups_ = "backup";
  Environment environment_;
};

// Without a checkpoint before it, a base backup may wait for minutes.
const std::string kCheckpoint = "psql -XAtqc checkpoint && ";

TEST_F(BackupRecipesLab, PostgresqlRecipesWork) {
  const std::vector<std::string> titles = {"pg_dump", "pg_dump -Fd", "pg_dumpall", "pg_basebackup"};
  ExpectTwoGoodRuns(titles, [&](bool is_first) {
    for (auto& title : titles) {
      // The first run was yesterday's, and its base backup is in plain format.
      const std::string& command = recipes_.at(title).command;
      Shell(kCheckpoint +
            (is_first ? Replaced(Replaced(command, "$(date ", "$(date -d yesterday "), "-Ft -z", "-N") : command));
    }
    server.Run("backup", "wal", {"1"});
    Shell("cp -n " + server["WAL"] + "/* " + var_ + "/lib/postgresql/wal-archive");
  });
}

// The tool works only on a cluster in /etc/postgresql, so these are the commands that it runs.
TEST_F(BackupRecipesLab, PgBackupclusterRecipesWork) {
  const std::string folder = var_ + "/backups/postgresql/15-main";
  const std::string begin = "umask 027 && mkdir -p " + folder + "/wal && cd " + folder + " && ";
  const std::string run =
      R"sh(at=$(date -u +%FT%H%M%SZ) && mkdir -m 750 $at.dump && pg_dumpall -g -f $at.dump/globals.sql &&
    for db in orders postgres; do pg_dump -Fc -f $at.dump/$db.dump $db; done && pg_basebackup -N -Ft -z -D $at.backup &&
    for to in $at.*; do tar -czf $to/config.tar.gz -T /dev/null && echo '{"status":"ok"}' >$to/status; done &&
    pg_receivewal -D wal --slot lab --compress=1 --no-loop \
      --endpos $(psql -XAtc 'select pg_current_wal_lsn() - 1') && chmod -R g+rX .)sh";
  Shell("psql -c \"select pg_create_physical_replication_slot('lab', true)\"");
  ExpectTwoGoodRuns({"pg_backupcluster", "pg_backupcluster with pg_receivewal"},
                    [&](bool) { Shell(begin + kCheckpoint + run); });
  Shell("psql -c \"select pg_drop_replication_slot('lab')\"");
}

// These are in no package that this test could install. Their names are those that they wrote when they were tried, or
// that their sources say.
TEST_F(BackupRecipesLab, OtherToolsRecipesWork) {
  const std::string local = R"(cd backups/postgres && pg_dump -Z1 -f new orders && for ago in $days; do
    name=orders-$(date -u -d "$ago days ago" +%Y%m%d); cp new daily/$name.sql.gz; touch -d "$ago days ago" daily/$name.sql.gz
    [ $ago -gt 1 ] || ln daily/$name.sql.gz last/$name-$(date -u +%H%M%S).sql.gz; done; rm new)";
  const std::string walg =
      kCheckpoint + R"(cd backups/wal-g && pg_basebackup -N -X none -Ft -D tar && chmod -R go+rX tar &&
    base=basebackups_005/base_$(tar xOf tar/base.tar backup_label | sed -n '1s/.*file \(.*\))/\1/p') &&
    rm tar/backup_manifest && mv tar/base.tar tar/part_001.tar && echo control >tar/pg_control.tar &&
    for file in $wal/*[0-9A-F]; do to=wal_005/${file##*/}.lz4; [ -e $to ] || lz4 -q <$file >$to; done &&
    mkdir $base && mv tar $base/tar_partitions &&
    echo '{"LSN":1,"CompressedSize":'$(cat $base/*/* | wc -c)'}' >${base}_backup_stop_sentinel.json)";
  // It keeps a week of days, and the backup of Saturday as that of the week.
  const std::string automatic =
      R"(mkdir -p lib/autopostgresqlbackup && cd lib/autopostgresqlbackup && pg_dump -Z1 -f dump orders &&
    put() { mkdir -p $(dirname $1); cp dump $1; chmod 640 $1; touch -d "$day" $1; } && export LC_ALL=C &&
    for db in orders postgres_globals; do for ago in $days; do day="$ago days ago"; at=$(date -d "$day" +%F_%Hh%Mm)
      case $ago:$(date -d "$day" +%u) in
        40:*) put monthly/$db/${db}_$at.$(date -d "$day" +%B).$db.sql.gz ;;
        *:6) put weekly/$db/${db}_week.$(date -d "$day" +%V).$at.sql.gz ;;
        *) put daily/$db/${db}_$at.$(date -d "$day" +%A).sql.gz ;;
      esac; done; done)";
  recipes_.at("postgres-backup-local").yaml += "    retention: 7d\n";
  const auto exporter =
      ExpectTwoGoodRuns({"postgres-backup-local", "WAL-G", "autopostgresqlbackup"}, [&](bool is_first) {
        const std::string setup =
            "wal=" + server["WAL"] + " days='" + (is_first ? "40 8 7 6 5 4 3 2 1" : "0") + "'; cd " + var_ + " && ";
        for (const std::string& script : {local, walg, automatic}) Shell(setup + script);
      });
  EXPECT_GT(exporter->Scrape().Get("backup_retained_seconds", {{"backup", "b0"}}), 7 * 86'400);
}

TEST_F(BackupRecipesLab, BarmanRecipeWorks) {
  const std::string home = var_ + "/lib/barman", barman = "barman -c " + home + "/barman.conf ";
  const std::string manual = SourceText("exporters/backup-status/README.md");
  const std::size_t hook = manual.find("post_backup_script");
  Shell("mkdir -p " + home + "/orders/incoming && printf '%s\\n' '[barman]' barman_user=$(id -un) barman_home=" + home +
        " '[orders]' description=orders conninfo=\"host=$PGHOST user=postgres dbname=postgres\" "
        "streaming_conninfo=\"host=$PGHOST user=postgres\" backup_method=postgres archiver=on "
        "immediate_checkpoint=true '" +
        manual.substr(hook, manual.find('`', hook) - hook) + "' >" + home + "/barman.conf");
  // As archive_command would.
  auto archive = [&] {
    server.Run("backup", "wal", {"1"});
    Shell("for file in " + server["WAL"] + "/0*; do [ -e " + home + "/orders/wals/*/${file##*/} ] || cp $file " + home +
          "/orders/incoming; done && " + barman + "archive-wal orders");
  };
  ExpectTwoGoodRuns({"Barman", "Barman before 3.13.2"}, [&](bool is_first) {
    if (is_first) archive();
    Shell(barman + "backup orders");
    archive();
    Shell(barman + "check-backup orders latest");
    // What one version keeps beside the backup the other keeps in a folder of its own.
    Shell("cd " + home +
          R"(/orders && mkdir -p meta && for id in $(ls base); do old=base/$id/backup.info new=meta/$id-backup.info
      if [ -e $old ]; then cp -p $old $new; else cp -p $new $old; fi; done)");
  });
}

TEST_F(BackupRecipesLab, PgbackrestRecipeWorks) {
  fs::create_directories(var_ + "/lib/pgbackrest/archive");
  fs::create_directory_symlink(archive_lab["WAL_ARCHIVE"], var_ + "/lib/pgbackrest/archive/orders");
  host_ = archive_lab.directory() + "/lab/pg";
  OpenSocketFolder(host_);
  for (const char* statement : {"drop role if exists wal_check", "create role wal_check login password 'lab'",
                                "alter system set archive_timeout = '5min'", "select pg_reload_conf()"})
    archive_lab.Run("pgbackrest", "sql", {statement});
  groups_ += ",postgres";
  environment_ = {{"PGBACKREST_CONFIG", archive_lab["PGBACKREST_CONFIG"]}};
  const auto exporter = ExpectTwoGoodRuns({"pgBackRest"}, [&](bool is_first) {
    if (!is_first) archive_lab.Run("pgbackrest", "backup");
    archive_lab.Run("pgbackrest", "archive", {"2"});
  });
  ExpectNoOpenFile(*exporter, archive_lab.directory());
  for (const char* statement : {"alter system reset archive_timeout", "select pg_reload_conf()"})
    archive_lab.Run("pgbackrest", "sql", {statement});
}

TEST_F(BackupRecipesLab, CloudNativePgRecipeWorks) {
  Servers s3("s3");
  ASSERT_TRUE(s3.Start());
  const std::string secret(Trim(ReadText(s3["S3_SECRET_FILE"])));
  WriteText(var_ + "/keys",
            R"({"Version":1,"AccessKeyId":")" + s3["S3_ACCESS_KEY"] + R"(","SecretAccessKey":")" + secret + "\"}");
  std::string& yaml = recipes_.at("CloudNativePG").yaml;
  yaml = Replaced(yaml, "\"https://s3.example.org\"",
                  "'" + s3["S3_URL"] + "', credential_process: 'cat " + var_ + "/keys'");
  const std::string with =
      "export TZ=UTC AWS_EC2_METADATA_DISABLED=true AWS_DEFAULT_REGION=us-east-1 AWS_ACCESS_KEY_ID=" +
      s3["S3_ACCESS_KEY"] + " AWS_SECRET_ACCESS_KEY=" + secret + "; to='--endpoint-url " + s3["S3_URL"] +
      " s3://backups orders'; cd " + server["WAL"] + "; ";
  const std::string first =
      server.Run("backup", "run", {"psql -XAtc 'select pg_walfile_name(pg_current_wal_lsn())'"}).output;
  auto exporter = ExpectTwoGoodRuns({"CloudNativePG"}, [&](bool) {
    Shell(with + "barman-cloud-backup --gzip --immediate-checkpoint $to && for file in $(ls | awk '$0 \"\" >= \"" +
          std::string(Trim(first)) + "\"' | grep -v backup); do [ -e " + var_ + "/$file ] || " +
          "barman-cloud-wal-archive --gzip $to $file && touch " + var_ + "/$file; done");
  });
  if (HasFailure()) return;
  const std::string ids = Shell(with + "barman-cloud-backup-list $to | awk '/^20/ {print $1}'");
  const std::string archive = "orders/base/" + std::string(SplitWords(ids).back()) + "/data.tar.gz";
  WriteText(var_ + "/cut", Gzip(std::string(1 << 20, 'x')).substr(0, 100));
  auto await_state = [&](const std::string& state) {
    exporter->Await(60 * kSlower, state, [&](const Page& p) {
      return p.Is("backup_newest_file_state", {{"state", state}}, 1) && p.Is("backup_last_run_success", {}, 0) &&
             p.Is("backup_restorable", {}, 1);
    });
  };
  s3.Run("s3-put", "file", {"backups", archive, var_ + "/cut"});
  await_state("truncated");
  s3.Run("s3-put", "delete", {"backups", archive});
  await_state("incomplete");
  exporter.reset();
  s3.End();
}

// Without files the report counts, so it must reflect a failure of pg_dump.
TEST_F(BackupRecipesLab, ResticAndBorgRecipesWork) {
  const std::string with = "export SENTINEL_REPORTS=" + var_ + "/reports RESTIC_REPOSITORY=" + var_ +
                           "/restic RESTIC_PASSWORD=x BORG_REPO=" + var_ + "/borg BORG_PASSPHRASE=x; ";
  Shell(with + "restic init -q && borg init -e repokey");
  const auto exporter = StartService("backups: [{name: restic}, {name: borg}]\n");
  for (bool works : {true, false}) {
    for (std::string tool : {"restic", "borg"}) {
      const std::string command = Replaced(Replaced(recipes_.at(tool).command, "/usr/bin", SOURCE_DIR "/packaging"),
                                           " orders -- ", " " + tool + " -- ");
      Shell(with + (works ? command : Replaced(command, "pg_dump orders", "pg_dump absent") + " || true"));
      exporter->Await(60 * kSlower, tool + (works ? " works" : " fails"), [&](const Page& p) {
        return p.Is("backup_last_run_success", {{"backup", tool}}, works);
      });
    }
    if (works) ExpectHealthyStatus(*exporter);
  }
  ExpectNoOpenFile(*exporter, var_);
}

// An older restic rejects the option of the recipe for 0.17, and stores nothing at all.
TEST_F(BackupRecipesLab, ResticAndBorgStoreNoDumpThatWasCutOff) {
  Shell("mkdir " + var_ + "/cut && cd " + var_ + "/cut && printf '#!/bin/sh\\n%s \"$@\" | head -c 9000; exit 1\\n' " +
        "$(command -v pg_dump) >pg_dump && chmod +x pg_dump");
  const bool is_new = Shell("restic backup --help").find("--stdin-from-command") != std::string::npos;
  int number = 0;
  for (const std::string title : {"restic", "restic 0.17 and later", "borg"}) {
    const std::string repository = var_ + "/repository" + std::to_string(++number);
    const std::string with = "export SENTINEL_REPORTS=" + var_ + "/reports RESTIC_REPOSITORY=" + repository +
                             " RESTIC_PASSWORD=x BORG_REPO=" + repository + " BORG_PASSPHRASE=x; ";
    const bool is_borg = title == "borg";
    const bool works = is_new || title != "restic 0.17 and later";
    const std::string job = Replaced(recipes_.at(title).command, "/usr/bin", SOURCE_DIR "/packaging");
    Shell(with + (is_borg ? "borg init -e repokey" : "restic init -q"));
    Shell(with + (works ? "" : "! ") + job);
    // borg names an archive after the second of its start.
    Shell(with + "PATH=" + var_ + "/cut:$PATH; ! " + Replaced(job, "{now}", "cut"));
    const std::string list = is_borg ? "borg list --short --consider-checkpoints" : "restic -q list snapshots";
    EXPECT_EQ(Trim(Shell(with + list + " | wc -l")), works ? "1" : "0") << title;
    const std::string latest =
        is_borg ? "borg extract --stdout ::$(borg list --short --last 1)" : "restic dump latest orders.sql";
    if (works) Shell(with + latest + " | grep -c 'PostgreSQL database dump complete'");
  }
}

}  // namespace recipes_lab_test
