// Whatever S3, pgBackRest, a report, an archive or a checksum file holds is read or refused.
#include <cstdint>
#include <cstdlib>

#include "common/dumps/wal_names.h"
#include "exporters/backup-status/cron.h"
#include "exporters/backup-status/eyes/checksum_file.h"
#include "exporters/backup-status/eyes/credential_process.h"
#include "exporters/backup-status/eyes/s3_answers.h"
#include "exporters/backup-status/pgbackrest.h"
#include "exporters/backup-status/report.h"

namespace {

void Require(bool condition) {
  if (!condition) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  if (auto page = ReadS3Page(text); page.ok())
    for (auto& object : page->objects) Require(object.bytes >= 0);
  Require(!ReadS3Error(403, text).status.ok());
  if (auto info = ReadPgbackrestInfo(text, "lab"); info.ok())
    for (std::size_t i = 1; i < info->backups.size(); ++i) Require(info->backups[i - 1].stop <= info->backups[i].stop);
  if (auto report = ReadRunReport(text); report.ok()) Require(report->started > 0);
  if (auto wal = ParseWalName(text); wal && wal->kind == WalFile::kSegment && text.size() == 24 && wal->segment < 256)
    Require(WalName(wal->timeline, wal->Number(16 << 20), 16 << 20) == text);
  if (auto keys = ParseTemporaryKeys(text); keys.ok()) Require(keys->keys.session_token.find('\n') == text.npos);
  ParseWalHistory(text);
  const std::string sum = ChecksumIn(text, "a", 64);
  Require(sum.empty() || sum.size() == 64);
  if (auto cron = Cron::Parse(text); cron.ok()) Require(cron->Between(1.7e9, 1.7e9 + 86'400, {}, 10).size() <= 10);
  return 0;
}
