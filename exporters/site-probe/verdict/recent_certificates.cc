#include "exporters/site-probe/verdict/site_tracker.h"

#include <algorithm>

namespace {

constexpr std::size_t kMaxCertificates = 8;
// This is a little less than the common lifetime of 90 days.
constexpr double kShortLifetimeSeconds = 80 * 86'400;

}  // namespace

void RecentCertificates::Configure(Duration interval) {
  remembered_for_ = std::max<Duration>(std::chrono::minutes(10), 10 * interval);
}

void RecentCertificates::Observe(const CheckResult& result, Instant at) {
  if (result.passed() || result.certificate)
    std::erase_if(entries_, [&](const Entry& entry) { return at - entry.last_seen > remembered_for_; });
  if (!result.certificate) return;
  const PeerCertificate& certificate = *result.certificate;
  const double expiry = certificate.chain_not_after_unix_seconds;
  std::erase_if(entries_, [&](const Entry& entry) {
    return entry.certificate.fingerprint == certificate.fingerprint &&
           entry.certificate.chain_not_after_unix_seconds == expiry;
  });
  const auto later = std::find_if(entries_.begin(), entries_.end(), [&](const Entry& entry) {
    return entry.certificate.chain_not_after_unix_seconds >= expiry;
  });
  entries_.insert(later, {certificate, at});
  if (entries_.size() > kMaxCertificates) entries_.pop_back();
}

std::optional<PeerCertificate> RecentCertificates::FirstToExpire() const {
  if (entries_.empty()) return std::nullopt;
  return entries_.front().certificate;
}

std::optional<double> RecentCertificates::WarningUnixSeconds(double objective_seconds) const {
  std::optional<double> first;
  for (auto& [certificate, last_seen] : entries_) {
    const double lifetime = certificate.not_after_unix_seconds - certificate.not_before_unix_seconds;
    const double margin =
        lifetime < kShortLifetimeSeconds ? std::min(objective_seconds, lifetime / 4) : objective_seconds;
    const double warning = certificate.chain_not_after_unix_seconds - margin;
    first = std::min(first.value_or(warning), warning);
  }
  return first;
}
