#pragma once
#include <memory>
#include <string>
#include <vector>

#include "common/app/app.h"
#include "common/endpoint/tls_options.h"
#include "common/guarded.h"
#include "common/pages/peer_reports.h"
#include "common/secret.h"

// Polls the other exporters of the service in the background, for the page /service. A peer reports only its own
// services, so exporters that list each other form no loop, and a visitor of the page causes no request.

struct PeerOptions {
  std::vector<std::string> urls;
  std::string user;  // User, password and TLS options apply to all peers.
  Secret password;
  TlsOptions tls;
};

class Peers {
 public:
  // Calls Exporter::load, applies the shared keys, and adds a group for the peers that the configuration lists. Like
  // that function, it changes nothing when it fails.
  absl::StatusOr<std::vector<Group>> Load(const Exporter& exporter, Fields& config, const std::vector<Group>& running);
  std::vector<PeerState> Known() const;

  using Board = Guarded<std::vector<PeerState>>;

 private:
  const std::shared_ptr<Board> board_ = std::make_shared<Board>();
};
