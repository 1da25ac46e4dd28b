#include "exporters/backup-status/layouts.h"

#include "common/dumps/names.h"
#include "common/dumps/signatures.h"
#include "common/text/strings.h"

namespace {

constexpr std::string_view kBarmanMetadata = "backup.info";
constexpr std::string_view kWalgSentinel = "_backup_stop_sentinel.json";

}  // namespace

bool Layout::Contains(std::string_view name) const {
  if (kind == kTar) return name.starts_with("backup_manifest") || ClusterArchiveOf(name);
  // Barman rewrites its metadata, and adds annotations later.
  return kind != kBarman || (name != kBarmanMetadata && !name.starts_with("annotations/"));
}

std::optional<Layout> LayoutOf(std::string_view name) {
  const std::string folder(FolderOf(name));
  const std::string_view last = BaseName(name);
  if (last == "backup_label") return Layout{Layout::kPlain, folder, ""};
  if (last.starts_with("base.tar") && WithoutCompression(last) == "base.tar") return Layout{Layout::kTar, folder, ""};
  if (last == kBarmanMetadata) return Layout{Layout::kBarman, folder, std::string(BaseName(Trim(folder, "/")))};
  if (last.ends_with(kWalgSentinel)) {
    const std::string id(last.substr(0, last.size() - kWalgSentinel.size()));
    return Layout{Layout::kWalg, folder + id + "/", id};
  }
  if (!last.ends_with("-backup.info")) return std::nullopt;
  const std::string id(last.substr(0, last.size() - kBarmanMetadata.size() - 1));
  return Layout{Layout::kBarman, folder + "../base/" + id + "/", id};
}

bool IsMetadataFile(std::string_view name) { return name.ends_with(kBarmanMetadata) || name.ends_with(kWalgSentinel); }

bool IsSignOfBaseBackup(std::string_view name) {
  const std::string last = WithoutCompression(BaseName(name));
  return last == "backup_label" || last == "backup_manifest" || last == "PG_VERSION" || last == "base.tar" ||
         last == "pg_wal.tar";
}

bool IsSubfolderOfCluster(std::string_view name) {
  for (std::string_view folder :
       {"base", "global", "pg_tblspc", "pg_wal", "pg_xact", "pg_multixact", "pg_commit_ts", "pg_logical"})
    if (name == folder) return true;
  return false;
}

std::optional<ClusterArchive> ClusterArchiveOf(std::string_view name) {
  const std::optional<std::string_view> stem = TarStemOf(name);
  if (!stem) return std::nullopt;
  ClusterArchive archive{std::string(*stem), 0, ""};
  if (const std::size_t mark = archive.stem.rfind('_'); mark != name.npos) {
    archive.part = ParseExact<int>(std::string_view(archive.stem).substr(mark + 1)).value_or(0);
    if (archive.part > 0) archive.stem.resize(mark);
  }
  if (archive.stem == "base" || archive.stem == "data") return archive;
  const bool is_wal = archive.stem == "pg_wal" || archive.stem == "pg_xlog";
  if (!is_wal && !ParseExact<unsigned>(archive.stem)) return std::nullopt;
  archive.folder = is_wal ? "pg_wal/" : "pg_tblspc/" + archive.stem + "/";
  return archive;
}
