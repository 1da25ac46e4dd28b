#pragma once
#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/deadline.h"
#include "common/guarded.h"
#include "common/scrape/scrape.h"
#include "common/verdict/eye_board.h"
#include "exporters/site-probe/config.h"
#include "exporters/site-probe/evidence.h"
#include "exporters/site-probe/eyes/check_schedule.h"
#include "exporters/site-probe/eyes/shared_endpoint.h"

// The eyes that run checks, and their schedule. Each has a thread while it polls, so a target that hangs delays no
// other.

// Lets new checks poll before their first regular slot, but only two in a second. A short list thus has its results at
// once, while a long one reaches its servers hardly faster than it will later. Thread-safe.
class FirstPolls {
 public:
  // When a check that starts `now` polls first. That is `regular` at the latest.
  Instant Reserve(Instant now, Instant regular) {
    return next_free_.With([&](Instant& next_free) {
      const Instant early = std::max(now, next_free);
      if (regular <= early) return regular;
      next_free = early + kSpacing;
      return early;
    });
  }

 private:
  static constexpr Duration kSpacing = std::chrono::milliseconds(500);
  Guarded<Instant> next_free_{Instant::min()};
};

// Requests the public URL at one address of a site. While that fails, it polls as fast as the endpoint allows.
class PublicEye : public Collector {
 public:
  PublicEye(std::shared_ptr<EyeBoard<SiteEvidence>> board, std::string site, std::string address, Duration interval,
            std::shared_ptr<SharedEndpoint> endpoint)
      : board_(std::move(board)),
        site_(std::move(site)),
        address_(std::move(address)),
        interval_(interval),
        endpoint_(std::move(endpoint)) {}
  Next Look(const Deadline& due) override;

 private:
  const std::shared_ptr<EyeBoard<SiteEvidence>> board_;
  const std::string site_, address_;
  const Duration interval_;
  const std::shared_ptr<SharedEndpoint> endpoint_;
  const PollSchedule schedule_{site_ + " " + address_};
};

// Queries one resolver for the public name. If clients use that resolver, it then requests the public URL at the
// returned addresses, as they would.
class PathEye : public Collector {
 public:
  PathEye(std::shared_ptr<EyeBoard<SiteEvidence>> board, std::string resolver, DnsServer server, bool has_clients,
          CheckOptions check, SiteAddresses sites, NetworkPolicy network)
      : board_(std::move(board)),
        resolver_(std::move(resolver)),
        server_(std::move(server)),
        has_clients_(has_clients),
        check_(std::move(check)),
        sites_(std::move(sites)),
        network_(std::move(network)) {}
  Next Look(const Deadline& due) override;

 private:
  DnsResult Resolve(const Deadline& deadline);
  bool HasTimeForRequest(const Deadline& deadline) const;
  bool ReplaceBySiteNames(std::vector<std::string>& addresses, const Deadline& deadline);
  std::optional<SharedEndpoint::Response> RequestAt(const std::string& address, bool regular, const Deadline& deadline);
  CheckResult ClassifyForeign(const std::string& address, CheckResult result);
  std::optional<CheckResult> RequestSite(const std::string& site, const DnsResult& dns, ::Look& times,
                                         const Deadline& deadline);
  std::optional<CheckResult> RequestAsClient(const PathLook& look, ::Look& times, const Deadline& deadline);
  void CheckForeignAddresses(const PathLook& look, const Deadline& deadline);
  Instant NextPoll(const DnsResult& dns, Instant begin) const;

  const std::shared_ptr<EyeBoard<SiteEvidence>> board_;
  const std::string resolver_;
  const DnsServer server_;
  const bool has_clients_;
  const CheckOptions check_;
  const SiteAddresses sites_;
  const NetworkPolicy network_;
  const PollSchedule schedule_{resolver_};
  std::shared_ptr<SharedEndpoint> endpoint_;        // The one that sets the poll rate. May be null.
  bool edns_ = true;                                // See QueryAddresses().
  bool maybe_slow_ = false;                         // The last response was late, or the last query timed out.
  std::set<std::string> proven_private_addresses_;  // Foreign ones that have served the exporter.
  std::map<std::string, std::vector<std::string>> last_addresses_;  // Of the sites that are configured by name.
};

// The addresses of a checked name besides the one that served. A client falls back to the next address, so a dead
// server would otherwise stay hidden until the last one fails.
class OtherAddresses {
 public:
  // Returns the address to try now: one a minute in turn, or one whose failure has yet to be confirmed.
  std::optional<std::string> Choose(std::vector<std::string> addresses, const std::string& served, Instant now);
  void Record(const std::string& address, const CheckResult& result);
  // Those that have failed three times in a row.
  std::vector<std::string> Failing() const;

 private:
  std::map<std::string, int> failures_;  // Consecutive ones, by address.
  std::string last_chosen_;
  Instant next_turn_ = Instant::min();
};

// Keeps a failing check at the address where it has failed. Resolvers change the order of a name's addresses, so a
// healthy one would otherwise end the outage. It also finds out whether another address serves.
class FailingAddress {
 public:
  explicit FailingAddress(std::string address = "") : address_(std::move(address)) {}

  // Takes the result of each poll.
  void Observe(const CheckResult& result, Instant now);
  // Returns another address to try now, at most once a minute.
  std::optional<std::string> ChooseOther(std::vector<std::string> addresses, Instant now);
  void RecordOther(const CheckResult& result) { other_serves_ = result.passed(); }

  const std::string& address() const { return address_; }  // Empty while the check passes.
  bool fails_alone() const { return other_serves_ && !address_.empty() && address_ != other_; }

 private:
  std::string address_, other_;
  bool other_serves_ = false;
  Instant next_turn_ = Instant::min();
};

// Runs any other check. There may be hundreds, so it does not announce its polls to the board.
class CheckEye : public Collector {
 public:
  // While `site_endpoint` fails, the provider check backs off, and other checks may speed up. It may be null.
  CheckEye(std::shared_ptr<EyeBoard<SiteEvidence>> board, std::string site, CheckOptions check, NetworkPolicy network,
           std::shared_ptr<SharedEndpoint> site_endpoint, const std::optional<OpenFailure>& failure = {})
      : board_(std::move(board)),
        site_(std::move(site)),
        check_(std::move(check)),
        network_(std::move(network)),
        site_endpoint_(std::move(site_endpoint)),
        // The page on a failure would end if the first poll had to wait for its turn.
        scheduled_(failure && check_.pages),
        failing_address_(failure ? failure->address : "") {}
  Next Look(const Deadline& deadline) override;

 private:
  CheckResult TryCheck(const Deadline& deadline);
  void TryOtherAddress(const CheckResult& result, const Deadline& deadline);

  const std::shared_ptr<EyeBoard<SiteEvidence>> board_;
  const std::string site_;
  const CheckOptions check_;
  const NetworkPolicy network_;
  const std::shared_ptr<SharedEndpoint> site_endpoint_;
  CheckSchedule schedule_{site_ + " " + check_.name, check_};
  bool scheduled_;
  Duration allowance_{};
  int lossy_polls_ = 0;  // For so many more polls, a ping counts several echoes.
  std::optional<Instant> last_begin_;
  KeptConnection connection_{.resumes = true};
  OtherAddresses other_addresses_;
  FailingAddress failing_address_;
};
