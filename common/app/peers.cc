#include "common/app/peers.h"

#include <algorithm>

#include "common/app/configuration.h"
#include "common/config/server.h"
#include "common/http/client.h"
#include "common/system/errors.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kPeerInterval = 10s;
constexpr Duration kPeerTimeout = 3s;
constexpr std::size_t kMaxPeers = 100;
constexpr std::size_t kMaxReportBytes = 4 << 20;
constexpr char kExample[] = "http://10.0.0.12:10062";

PeerOptions ReadPeers(Fields fields) {
  PeerOptions options;
  std::vector<std::string> given = fields.Strings("urls");
  if (given.empty()) given = Listed("PEER_URLS");
  if (given.size() > kMaxPeers) fields.Error("urls", "more than " + std::to_string(kMaxPeers) + " peers");
  for (auto& url : given) {
    const std::string whole = ReadUrl(fields, "urls", url.find("://") == url.npos ? "http://" + url : url, kExample);
    if (!whole.empty() && std::count(options.urls.begin(), options.urls.end(), whole) == 0)
      options.urls.push_back(whole);
  }
  options.user = fields.String("user");
  options.password = fields.Secret("password");
  options.tls = ReadTls(fields);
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
    board_->With([&](std::vector<PeerState>& peers) {
      auto peer = std::find_if(peers.begin(), peers.end(), [&](auto& one) { return one.url == url_; });
      if (peer == peers.end()) return;  // A reload has removed it.
      peer->error = std::string(status.message());
      if (!response) return;
      peer->response = response;
      peer->responded_unix_seconds = Now::Read().unix_seconds;
    });
    return {status, Clock::now() + kPeerInterval};
  }

 private:
  absl::StatusOr<PeerReports> Fetch(const Deadline& deadline) {
    const auto reply = client_.Get(url_ + "/report?brief", deadline);
    if (!reply.ok()) return reply.status();
    if (reply->code == 401) return absl::PermissionDeniedError(url_ + ": wrong user or password (HTTP status 401)");
    if (reply->code != 200) return absl::DataLossError(url_ + ": HTTP status " + std::to_string(reply->code));
    auto reports = ReadReportJson(reply->body);
    return reports.ok() ? std::move(reports) : Named(url_, reports.status());
  }

  const std::shared_ptr<Peers::Board> board_;
  const std::string url_;
  HttpClient client_;
};

std::vector<Target> TargetsOf(const PeerOptions& options, const std::shared_ptr<Peers::Board>& board) {
  HttpOptions http;
  http.max_bytes = kMaxReportBytes;
  http.tls = options.tls;
  http.user = options.user;
  http.password = options.password;
  http.closes = true;  // An idle connection would occupy a thread of the peer.
  std::vector<Target> targets;
  for (auto& url : options.urls) {
    Target& target = targets.emplace_back();
    target.name = url;
    target.kind = "peer";
    target.what = "other exporter";
    target.collects = false;
    target.look_deadline = kPeerTimeout;
    target.Make<PeerEye>(board, url, http);
  }
  return targets;
}

}  // namespace

absl::StatusOr<std::vector<Group>> Peers::Load(const Exporter& exporter, Fields& config,
                                               const std::vector<Group>& running) {
  SharedKeys shared = ReadSharedKeys(config);
  const PeerOptions options = ReadPeers(shared.peers);
  auto groups = exporter.load(config, running);
  if (!groups.ok()) return groups;
  ApplySharedKeys(std::move(shared));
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

std::vector<PeerState> Peers::Known() const {
  return board_->With([](std::vector<PeerState>& peers) { return peers; });
}
