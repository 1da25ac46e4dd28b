#include "exporters/sentinelctl/live/local_exporters.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "common/system/descriptor.h"
#include "tests/support/files.h"

namespace sentinelctl::local_exporters_test {

namespace fs = std::filesystem;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

constexpr char kPostgres[] = "127.0.0.1:10061";

// A root folder in which all exporters are installed.
class Machine {
 public:
  explicit Machine(bool has_systemd, const std::string& bin = "usr/bin") {
    if (has_systemd) fs::create_directories(root_ / "run/systemd/system");
    for (const std::string name : {"postgres-ha", "redis-sentinel", "pihole", "backup-status", "site-probe"}) {
      fs::permissions(Write(bin + "/" + name + "-exporter"), fs::perms::owner_all);
      Write("usr/lib/systemd/system/" + name + "-exporter.service", "ExecStart=/usr/bin/" + name + "-exporter\n");
      fs::last_write_time(Write("etc/sentinel/" + name + ".yml"),
                          fs::file_time_type::clock::now() - std::chrono::hours(1));
    }
  }
  fs::path Write(const std::string& file, const std::string& text = "") {
    WriteText(WithFolder(file), text);
    return root_ / file;
  }
  void Link(const std::string& file, const std::string& target) { fs::create_symlink(target, WithFolder(file)); }

  std::vector<ExporterAddress> All(InDoubt in_doubt) const {
    const fs::path state = root_ / "state";
    return LocalAddresses({.root = root_.path(), .own = root_ / "opt/bin", .state = fs::exists(state) ? state : ""},
                          in_doubt);
  }
  std::vector<std::string> Required(InDoubt in_doubt = InDoubt::kSkip) const {
    std::vector<std::string> urls;
    for (const ExporterAddress& exporter : All(in_doubt))
      if (exporter.required) urls.push_back(exporter.url);
    return urls;
  }

 private:
  fs::path WithFolder(const std::string& file) {
    fs::create_directories(fs::path(root_ / file).parent_path());
    return root_ / file;
  }
  TemporaryDirectory root_;
};

TEST(LocalExporters, AreSoughtAtTheFivePortsOnLoopback) {
  std::vector<std::string> urls;
  for (const ExporterAddress& exporter : Machine(true).All(InDoubt::kSkip)) urls.push_back(exporter.url);
  EXPECT_THAT(urls, ElementsAre(kPostgres, "127.0.0.1:10062", "127.0.0.1:10063", "127.0.0.1:10064", "127.0.0.1:10065"));
}

TEST(LocalExporters, ThoseThatWereNeverEnabledAreNotRequired) {
  Machine machine(true);
  machine.Write("etc/sentinel/pihole.yml", "piholes: []\n");
  machine.Link("etc/systemd/system/site-probe-exporter.service", "/dev/null");
  machine.Write("etc/systemd/system/backup-status-exporter.service.d/rights.conf", "# For backup-status-exporter\n");
  machine.Write("etc/systemd/system/other.service", "ExecStart=/usr/bin/other-pihole-exporter\n");
  EXPECT_THAT(machine.Required(InDoubt::kRequire), IsEmpty());
}

TEST(LocalExporters, AnEnabledOneIsRequiredWhereverItIsInstalled) {
  for (const std::string bin : {"usr/bin", "usr/local/bin", "opt/bin"})
    for (const std::string link : {"etc/systemd/system/multi-user.target.wants/postgres-ha-exporter.service",
                                   "run/systemd/system/db.target.requires/postgres-ha-exporter@main.service"}) {
      Machine machine(true, bin);
      machine.Link(link, "/absent");
      EXPECT_THAT(machine.Required(), ElementsAre(kPostgres)) << bin << " " << link;
      EXPECT_THAT(machine.All(InDoubt::kSkip).at(0).why_required, HasSubstr(link));
    }
}

TEST(LocalExporters, OneThatAnotherServiceStartsOrThatHasRunIsRequired) {
  for (const bool has_systemd : {true, false})
    for (const auto& [file, text] : std::vector<std::pair<std::string, std::string>>{
             {"etc/systemd/system/prometheus-postgres-exporter.service.d/override.conf",
              "[Service]\nExecStart=\nExecStart=/usr/bin/postgres-ha-exporter $ARGS\n"},
             {"etc/init.d/monitoring", "command=\"/usr/bin/postgres-ha-exporter\"\n"},
             {"etc/supervisor/conf.d/monitoring.conf", "command=postgres-ha-exporter\n"},
             {"var/lib/postgres-ha-exporter/anything", ""},
             {"var/lib/sentinel/postgres-ha-exporter.lock", ""},
             {"state/postgres-ha-exporter.lock", ""}}) {
      Machine machine(has_systemd);
      machine.Write(file, text);
      EXPECT_THAT(machine.Required(), ElementsAre(kPostgres)) << file;
    }
}

TEST(LocalExporters, OnlyTheStateOfAStoppedOneMayBeDeleted) {
  for (const std::string folder : {"state", "var/lib/sentinel", "var/lib/postgres-ha-exporter"}) {
    Machine machine(false);
    const Descriptor lock(open(machine.Write(folder + "/postgres-ha-exporter.lock").c_str(), O_RDWR | O_CLOEXEC));
    EXPECT_THAT(machine.All(InDoubt::kSkip).at(0).why_required, HasSubstr("delete"));
    EXPECT_THAT(machine.All(InDoubt::kSkip).at(0).program_in_other_container, IsEmpty());
    ASSERT_EQ(flock(lock.fd(), LOCK_EX | LOCK_NB), 0);
    const ExporterAddress running = machine.All(InDoubt::kSkip).at(0);
    EXPECT_TRUE(running.required);
    EXPECT_THAT(running.why_required, testing::Not(HasSubstr("delete")));
    EXPECT_EQ(running.program_in_other_container, folder == "state" ? "postgres-ha-exporter" : "");
  }
}

TEST(LocalExporters, ASharedStateVolumeShowsWhichHaveRun) {
  Machine machine(false);
  const Descriptor own(open(machine.Write("state/postgres-ha-exporter.lock").c_str(), O_RDWR | O_CLOEXEC));
  const Descriptor other(open(machine.Write("state/site-probe-exporter.lock").c_str(), O_RDWR | O_CLOEXEC));
  machine.Write("state/redis-sentinel-exporter.lock");
  ASSERT_EQ(flock(own.fd(), LOCK_EX | LOCK_NB), 0);
  EXPECT_THAT(machine.Required(InDoubt::kRequire), SizeIs(5));
  ASSERT_EQ(flock(other.fd(), LOCK_EX | LOCK_NB), 0);
  EXPECT_THAT(machine.Required(InDoubt::kRequire), ElementsAre(kPostgres, "127.0.0.1:10062", "127.0.0.1:10065"));
}

TEST(LocalExporters, AContainerAlsoHasTheConfigurationsOfOtherHosts) {
  Machine machine(false);
  machine.Write("state/postgres-ha-exporter.lock");
  machine.Write("etc/sentinel/pihole.yml", "piholes: []\n");
  EXPECT_THAT(machine.Required(), ElementsAre(kPostgres));
}

TEST(LocalExporters, ARemovedOneIsNotRequired) {
  Machine machine(true, "removed");
  machine.Write("var/lib/postgres-ha-exporter/anything");
  machine.Link("etc/systemd/system/multi-user.target.wants/postgres-ha-exporter.service", "/absent");
  EXPECT_THAT(machine.Required(InDoubt::kRequire), IsEmpty());
}

TEST(LocalExporters, WithoutSystemdAnyInstalledOneMayBeMissing) {
  for (const std::string bin : {"usr/bin", "usr/local/bin"}) {
    Machine machine(false, bin);
    EXPECT_THAT(machine.Required(InDoubt::kSkip), IsEmpty());
    EXPECT_THAT(machine.Required(InDoubt::kRequire), SizeIs(5));
  }
}

TEST(LocalExporters, WithoutSystemdAConfiguredOneIsRequired) {
  Machine machine(false);
  const fs::path file = machine.Write("etc/sentinel/postgres-ha.yml", "clusters: []\n");
  struct statx found {};
  ASSERT_EQ(statx(AT_FDCWD, file.c_str(), 0, STATX_BTIME, &found), 0);
  // Only a file system that records the time of creation can tell an edited file from the package's.
  if ((found.stx_mask & STATX_BTIME) != 0)
    EXPECT_THAT(machine.Required(), ElementsAre(kPostgres));
  else
    EXPECT_THAT(machine.Required(), IsEmpty());
}

}  // namespace sentinelctl::local_exporters_test
