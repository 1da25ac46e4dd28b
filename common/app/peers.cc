#include "common/app/peers.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/app/configuration.h"
#include "common/config/server.h"
#include "common/endpoint/address_claims.h"
#include "common/endpoint/url.h"
#include "common/http/client.h"
#include "common/log.h"
#include "common/net/distance.h"
#include "common/scrape/wiring.h"
#include "common/system/errors.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kPeerInterval = 10s;
constexpr Duration kPeerTimeout = 3s;
constexpr std::size_t kMaxPeers = 100;
constexpr std::size_t kMaxReportBytes = 4 << 20;
constexpr char kExample[] = "http://10.0.0.12:10062";

struct PeerOptions {
  std::vector<std::string> urls;
  HttpOptions http;  // For all peers.
};

PeerOptions ReadPeers(Fields fields) {
  PeerOptions options;
  std::vector<std::string> given = fields.Strings("urls");
  if (given.empty()) given = Listed("PEER_URLS");
  if (given.size() > kMaxPeers) fields.Error("urls", "more than " + std::to_string(kMaxPeers) + " peers");
  options.http.tls = ReadTls(fields);
  const std::string scheme = HasOwnCa(options.http.tls) ? "https" : "http";
  for (auto& url : given) {
    const std::string whole = ReadUrl(fields, "urls", WithScheme(url, scheme), kExample);
    if (!whole.empty() && std::count(options.urls.begin(), options.urls.end(), whole) == 0)
      options.urls.push_back(whole);
  }
  options.http.user = ReadUserWithPassword(fields);
  options.http.password = fields.Secret("password");
  RequireHttps(fields, "urls", options.urls, options.http.tls, options.http.password);
  options.http.max_bytes = kMaxReportBytes;
  options.http.closes = true;  // An idle connection would occupy a thread of the peer.
  return options;
}

class PeerEye : public Collector {
 public:
  PeerEye(std::shared_ptr<Peers::Board> board, std::string url, const HttpOptions& http)
      : board_(std::move(board)), url_(std::move(url)), client_(http) {}

  Next Look(const Deadline& deadline) override {
    auto reports = Fetch(deadline);
    const absl::Status status = reports.status();
    const auto response = reports.ok() ? std::make_shared<const PeerReports>(*std::move(reports)) : nullptr;
    if (response) last_response_ = response;
    // A reload may have changed this exporter's list, so even a silent peer is compared again.
    const auto conflicts = last_response_
                               ? ConflictsBetween(DeclaredMachines(), last_response_->declared_machines, url_)
                               : std::vector<Unmatched>();
    std::vector<Unmatched> known = conflicts;
    board_->With([&](std::vector<PeerState>& peers) {
      auto peer = std::find_if(peers.begin(), peers.end(), [&](auto& one) { return one.url == url_; });
      if (peer == peers.end()) return;  // A reload has removed it.
      peer->error = std::string(status.message());
      peer->is_refused = IsRefused(status);
      known = std::exchange(peer->conflicts, conflicts);
      if (!response) return;
      peer->response = response;
      peer->responded_unix_seconds = Now::Read().unix_seconds;
    });
    LogNewConflicts(conflicts, known);
    return {status, Clock::now() + kPeerInterval};
  }

 private:
  absl::StatusOr<PeerReports> Fetch(const Deadline& deadline) {
    const auto reply = client_.Get(url_ + "/report?brief", deadline.AtMost(kPeerTimeout + allowance_));
    const Duration connecting = client_.trace().phases.at(static_cast<std::size_t>(HttpPhase::kConnect));
    allowance_ = NextAllowance(allowance_, {.has_succeeded = client_.connected(), .took = connecting});
    if (!reply.ok()) return reply.status();
    if (reply->code == 401) return absl::PermissionDeniedError(url_ + ": wrong user or password (HTTP status 401)");
    if (reply->code != 200) return absl::DataLossError(url_ + ": HTTP status " + std::to_string(reply->code));
    auto reports = ReadReportJson(reply->body);
    return reports.ok() ? std::move(reports) : Named(url_, reports.status());
  }

  const std::shared_ptr<Peers::Board> board_;
  const std::string url_;
  HttpClient client_;
  Duration allowance_{};
  std::shared_ptr<const PeerReports> last_response_;
};

std::vector<Target> TargetsOf(const PeerOptions& options, const std::shared_ptr<Peers::Board>& board) {
  std::vector<Target> targets;
  for (auto& url : options.urls)
    AddTarget(targets, {.label = kPeerKind, .what = "other exporter"}, url, kPeerTimeout + kMaxAllowance)
        .Make<PeerEye>(board, url, options.http);
  return targets;
}

}  // namespace

absl::StatusOr<std::vector<Group>> Peers::Load(const Exporter& exporter, Fields& config,
                                               const std::vector<Group>& running) {
  SharedKeys shared = ReadSharedKeys(config);
  const PeerOptions options = ReadPeers(shared.peers);
  auto groups = exporter.load(config, running);
  if (!groups.ok()) return groups;
  if (std::exchange(aliases_, shared.aliases) != shared.aliases)
    for (const std::string& alias : aliases_)
      Log(Level::kInfo, "an entry of machines is an alias", {{"effect", alias}});
  ApplySharedKeys(std::move(shared));
  const OwnConflicts conflicts{.declared = ConflictsIn(DeclaredMachines())};
  conflicts_.With([&](OwnConflicts& current) { current = conflicts; });
  if (auto names = MachineNamesGroup(conflicts.resolved)) groups->push_back(*std::move(names));
  board_->With([&](std::vector<PeerState>& peers) {
    std::vector<PeerState> named;
    for (auto& url : options.urls) {
      auto known = std::find_if(peers.begin(), peers.end(), [&](auto& peer) { return peer.url == url; });
      named.push_back(known != peers.end() ? *known : PeerState{url});
    }
    peers = std::move(named);
  });
  if (!options.urls.empty())
    groups->push_back({"(peers)", nullptr, [options, board = board_] { return TargetsOf(options, board); }});
  return groups;
}

std::vector<Unmatched> Peers::Conflicts() const {
  OwnConflicts all = conflicts_.With([](const OwnConflicts& current) { return current; });
  all.resolved->With([&](auto& resolved) { std::ranges::copy(resolved, std::back_inserter(all.declared)); });
  return all.declared;
}

std::vector<PeerState> Peers::Known() const {
  return board_->With([](std::vector<PeerState>& peers) { return peers; });
}
