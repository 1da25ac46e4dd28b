// Finds damage in a physical backup that counting the rows does not touch: in indexes, in TOAST data and in catalogues.
#include <unistd.h>

#include "common/dumps/known_errors.h"
#include "common/text/strings.h"
#include "exporters/sentinelctl/restore/census.h"
#include "exporters/sentinelctl/restore/messages.h"
#include "exporters/sentinelctl/restore/physical_backup.h"

namespace sentinelctl::restore {
namespace {

// An index always has its first page. The function yields NULL for relations without storage.
constexpr char kRelationWithoutFile[] =
    "SELECT c.oid::pg_catalog.regclass::text || ' has lost its file ' || path FROM pg_catalog.pg_class c, "
    "pg_catalog.pg_relation_filepath(c.oid) path WHERE c.relpersistence = 'p' AND path IS NOT NULL AND "
    "coalesce((pg_catalog.pg_stat_file(path, true)).size, -1) < (c.relkind = 'i')::int LIMIT 1";

absl::StatusOr<Child> StartReader(const Workspace& workspace, std::vector<std::string> words,
                                  const std::map<std::string, std::string>& mounts = {}) {
  Command command = workspace.sandbox.Confined(std::move(words),
                                               {.readable = {workspace.data, workspace.tablespaces}, .mounts = mounts});
  command.shows_errors = true;  // They name files and blocks.
  return Child::Start(command);
}

absl::Status CheckRelationFiles(Session& session) {
  const auto loss = session.QueryValue(kRelationWithoutFile);
  return loss.ok() && *loss ? absl::DataLossError(**loss) : loss.status();
}

}  // namespace

absl::Status VerifyManifest(const Workspace& workspace, const std::string& programs) {
  if (access((workspace.data + "/backup_manifest").c_str(), F_OK) != 0) return absl::OkStatus();
  auto verifier = StartReader(workspace, {programs + "/pg_verifybackup", "--no-parse-wal", "--quiet", workspace.data});
  if (!verifier.ok()) return verifier.status();
  if (verifier->Wait() == 0) return absl::OkStatus();
  const std::string log = verifier->Log();
  // A file that was added later, such as the log of the backup job, does no harm.
  for (const std::string_view line : SplitWords(log, "\n")) {
    if (line.ends_with("is present on disk but not in the manifest")) continue;
    return WithErrorOutput(absl::DataLossError("pg_verifybackup rejects the backup" + KnownErrorIn(line)),
                           "pg_verifybackup", std::string(line));
  }
  return log.empty() ? verifier->Finish() : absl::OkStatus();
}

absl::Status VerifyCluster(const Workspace& workspace, ScratchServer& server, const ScratchServer::Launch& launch) {
  if (absl::Status complete = ForEachDatabase(server, "postgres", CheckRelationFiles); !complete.ok()) return complete;
  const auto setting = server.QueryValue("postgres", "SHOW data_checksums");
  if (!setting.ok()) return setting.status();
  const bool has_checksums = *setting == "on";
  server.Stop();
  const std::string program = launch.programs + "/pg_checksums";
  if (!has_checksums || access(program.c_str(), X_OK) != 0) {
    PrintProgress(std::string("data pages were not verified, because ") +
                  (has_checksums ? "this version lacks pg_checksums" : "the cluster has no data checksums"));
    return absl::OkStatus();
  }
  auto verifier = StartReader(workspace, {program, "--check", "--pgdata", workspace.data}, launch.mounts);
  const absl::Status verified = verifier.ok() ? verifier->Finish() : verifier.status();
  if (verified.ok()) PrintProgress("the checksums of all data pages are right");
  return verified;
}

}  // namespace sentinelctl::restore
