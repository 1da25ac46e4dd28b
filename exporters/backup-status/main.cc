#include "common/app/app.h"
#include "common/app/configuration.h"
#include "common/dumps/names.h"
#include "common/text/strings.h"
#include "exporters/backup-status/groups.h"

namespace {

// Builds the configuration from environment variables, for containers.
std::string FromVariables() {
  const std::string folder = Listed("BACKUP_DIRECTORY").front();
  const std::string name(BaseName(Trim(folder, "/")));
  const std::string backup =
      MapOf({Given("name", "BACKUP_NAME", name.empty() ? "backups" : name),
             MapOf("schedule", {Given("every", "BACKUP_EVERY", "1d")}),
             MapOf("files", {Given("names", "BACKUP_FILES", "*")}), GivenKey("accept_sizes_until"),
             GivenKey("transient"), ListOf("places", {MapOf({"name: disk", Given("directory", "BACKUP_DIRECTORY")})})});
  return MapOf({Given("reports", "BACKUP_REPORTS"), ListOf("backups", {backup})});
}

}  // namespace

int main(int argc, char** argv) {
  Exporter exporter{"backup-status-exporter",
                    "Checks whether backups were made on time, and whether they would restore.",
                    10064,
                    LoadBackups,
                    {{"BACKUP_DIRECTORY", "the folder with the backups"},
                     {"BACKUP_EVERY", "how often a backup is made [1d]"},
                     {"BACKUP_NAME", "the name of the backup; default: that of the folder"},
                     {"BACKUP_REPORTS", "the folder into which sentinel-backup-run writes its reports"},
                     {"BACKUP_FILES", "the pattern of the file names, such as db_*.sql.gz [*]"}},
                    FromVariables,
                    false};
  exporter.advised_keys = {"accept_sizes_until", "transient"};
  return Main(exporter, argc, argv);
}
