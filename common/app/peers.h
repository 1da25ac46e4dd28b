#pragma once
#include <memory>
#include <string>
#include <vector>

#include "common/app/app.h"
#include "common/app/machine_names.h"
#include "common/guarded.h"
#include "common/topology/peer_reports.h"

// Polls the other exporters of the service in the background, for the page /service. A peer reports only its own
// services, so exporters that list each other form no loop, and a visitor of the page causes no request.

inline constexpr char kPeerKind[] = "peer";

class Peers {
 public:
  // Calls Exporter::load, applies the shared keys, and adds a group for the peers that the configuration lists. Like
  // that function, it changes nothing when it fails.
  absl::StatusOr<std::vector<Group>> Load(const Exporter& exporter, Fields& config, const std::vector<Group>& running);
  std::vector<PeerState> Known() const;
  // The machines that share an address, according to the configuration and the resolver. Known() has those of peers.
  std::vector<Unmatched> Conflicts() const;
  // SharedKeys::aliases of the last Load(), for the thread that called it.
  const std::vector<std::string>& aliases() const { return aliases_; }

  using Board = Guarded<std::vector<PeerState>>;

 private:
  const std::shared_ptr<Board> board_ = std::make_shared<Board>();
  // Each Load() has a board of its own for the resolver's results, so that those of an older list cannot return.
  struct OwnConflicts {
    std::vector<Unmatched> declared;
    std::shared_ptr<ConflictBoard> resolved = std::make_shared<ConflictBoard>();
  };
  mutable Guarded<OwnConflicts> conflicts_;
  std::vector<std::string> aliases_;
};
