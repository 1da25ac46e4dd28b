#include "exporters/backup-status/eyes/report_eye.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <utility>

#include "common/system/descriptor.h"
#include "common/system/errors.h"
#include "common/system/file.h"
#include "common/system/network_fault.h"
#include "exporters/backup-status/evidence.h"

namespace {

constexpr std::size_t kMaxReport = 64 << 10;

// Returns true if the lock is held, and also if that cannot be determined.
bool IsLocked(const std::string& file) {
  Descriptor lock(open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  return !lock.open() || flock(lock.fd(), LOCK_SH | LOCK_NB) != 0;
}

}  // namespace

absl::StatusOr<std::optional<RunReport>> ReportEye::ReadNow() const {
  struct stat s {};
  if (stat((file_ + ".json").c_str(), &s) != 0 && errno == ENOENT) return std::nullopt;
  auto text = ReadFile(file_ + ".json", kMaxReport);
  if (!text.ok()) return Reworded(text.status(), file_ + ".json " + std::string(text.status().message()));
  auto report = ReadRunReport(*text);
  if (!report.ok()) return Named(file_ + ".json", report.status());
  return *std::move(report);
}

absl::Status ReportEye::Poll(Instant begin) {
  const std::string folder = file_.substr(0, file_.rfind('/'));
  struct stat s {};
  if (stat((folder + "/").c_str(), &s) != 0 && (errno == ENOENT || errno == ENOTDIR))
    return absl::NotFoundError(
        folder + ": there is no such folder. `reports` must name the one that sentinel-backup-run writes to");
  auto report = ReadNow();
  if (report.ok() && *report && (*report)->running() && !IsLocked(file_ + ".lock")) {
    // The run may have ended since the read. It has died only if the report is still the same without the lock.
    const double started = (*report)->started;
    report = ReadNow();
    if (report.ok() && *report && (*report)->running() && (*report)->started == started) (*report)->died = true;
  }
  if (!report.ok()) return report.status();
  if (*report && *report != posted_) post_(**report, begin);
  posted_ = *report;
  return absl::OkStatus();
}

Next ReportEye::Look(const Deadline&) {
  const Instant begin = Clock::now();
  if (!std::exchange(has_polled_, true) && post_status_) post_status_(absl::OkStatus(), begin);
  const absl::Status status = Poll(begin);
  if (post_status_) post_status_(status, begin);
  if (absl::IsNotFound(status) && !expected_)
    return {.status = absl::OkStatus(), .at = begin + kReportInterval, .tried = false};
  return {status, begin + kReportInterval};
}
