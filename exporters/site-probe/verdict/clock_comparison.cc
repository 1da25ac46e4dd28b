#include "exporters/site-probe/verdict/own_host.h"

#include <algorithm>
#include <cmath>

namespace {

constexpr double kClockToleranceSeconds = 60;

}  // namespace

void ClockComparison::Configure(const SitesOptions& options) {
  std::set<std::string> servers;
  for (auto& site : options.sites) servers.insert(site.name);
  for (auto& anchor : options.anchors) servers.insert("anchor " + anchor.name);
  std::erase_if(origins_, [&](auto& item) { return !servers.contains(item.first); });
}

void ClockComparison::Observe(const ClockLook& look, Instant end) {
  origins_[look.server] = look.unix_seconds - Seconds(end.time_since_epoch());
}

ClockComparison::Offset ClockComparison::OffsetAt(const Now& now) const {
  std::vector<double> dissenting;
  std::ptrdiff_t agreeing = 1;  // This host agrees with itself.
  for (auto& [server, origin] : origins_) {
    const double offset = now.unix_seconds - Seconds(now.at.time_since_epoch()) - origin;
    if (std::abs(offset) <= kClockToleranceSeconds)
      ++agreeing;
    else
      dissenting.push_back(offset);
  }
  if (std::ssize(dissenting) < agreeing) return {0, agreeing > 1};
  std::sort(dissenting.begin(), dissenting.end());
  const double median = dissenting[dissenting.size() / 2];
  const auto near_median = std::count_if(dissenting.begin(), dissenting.end(), [&](double offset) {
    return std::abs(offset - median) <= kClockToleranceSeconds;
  });
  return {median, near_median > agreeing};
}

void ClockComparison::Correct(CheckResult& result, const Now& now) const {
  if (!result.certificate) return;
  const PeerCertificate& certificate = *result.certificate;
  const Offset offset = OffsetAt(now);
  const double agreed_time = now.unix_seconds - offset.seconds;
  // If the server's own certificate is still valid, another one in its chain may have expired.
  const bool leaf_expired = certificate.not_after_unix_seconds <= now.unix_seconds;
  const double expiry = leaf_expired ? certificate.not_after_unix_seconds : certificate.chain_not_after_unix_seconds;
  const bool expired = expiry <= agreed_time;
  const bool premature = certificate.not_before_unix_seconds > agreed_time;
  const bool disputed = offset.seconds != 0;

  if (result.reason == Reason::kCertificateExpired && disputed && !expired)
    result.reason = Reason::kClockWrong;
  else if (result.reason == Reason::kCertificateNotYetValid && offset.by_majority && premature)
    result.reason = Reason::kCertificateEarly;
  else if (result.passed() && offset.by_majority && disputed && expired)
    result.reason = Reason::kCertificateExpired;
  else
    return;
  result.detail = ReasonWords(result.reason);
}
