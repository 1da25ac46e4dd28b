#pragma once
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "common/deadline.h"
#include "common/scrape/scrape.h"
#include "common/verdict/eye_board.h"
#include "exporters/site-probe/config.h"
#include "exporters/site-probe/evidence.h"

// The eyes that observe the exporter's own host: its network, its clock and its tunnels.

// Polls a reference target outside, to find out whether the exporter's own network works.
class AnchorEye : public Collector {
 public:
  AnchorEye(std::shared_ptr<EyeBoard<SiteEvidence>> board, CheckOptions check, NetworkPolicy network)
      : board_(std::move(board)), check_(std::move(check)), network_(std::move(network)) {
    network_.ignores_name = true;  // DNS fails together with the network, and only the address can then prove that.
  }
  Next Look(const Deadline& due) override;

 private:
  const std::shared_ptr<EyeBoard<SiteEvidence>> board_;
  const CheckOptions check_;
  NetworkPolicy network_;
  Duration allowance_{};
};

// Returns the clock of the check's server in Unix seconds: the Date header, plus the Age of a cached response. The
// request carries no credentials. The certificate is not verified, because the time matters most when it looks invalid.
std::optional<double> AskServerTime(const HttpCheck& check, const NetworkPolicy& network, const Deadline& deadline);

// Reads a web server's clock, so that a wrong clock on this host is not mistaken for an invalid certificate.
class ClockEye : public Collector {
 public:
  ClockEye(std::shared_ptr<EyeBoard<SiteEvidence>> board, std::string server, HttpCheck check, NetworkPolicy network)
      : board_(std::move(board)), server_(std::move(server)), check_(std::move(check)), network_(std::move(network)) {}
  Next Look(const Deadline& deadline) override;

 private:
  const std::shared_ptr<EyeBoard<SiteEvidence>> board_;
  const std::string server_;
  const HttpCheck check_;
  const NetworkPolicy network_;
  bool succeeded_once_ = false;
};

// The exporter has no right to query WireGuard, so a timer that runs as root writes the output of these commands to a
// file, each after a line with the command's last word:
//   wg show all latest-handshakes
//   wg show all transfer
//   wg show all persistent-keepalive
// Unlike `wg show all dump`, they print no private or preshared key. A file that contains such a key is rejected.

// An InvalidArgument error names the faulty line.
absl::StatusOr<WireguardState> ParseWireguard(const std::string& text);
absl::StatusOr<WireguardState> ReadWireguard(const std::string& file);

// Reads the file with the state of the WireGuard tunnels.
class WireguardEye : public Collector {
 public:
  WireguardEye(std::shared_ptr<EyeBoard<SiteEvidence>> board, std::string file)
      : board_(std::move(board)), file_(std::move(file)) {}
  Next Look(const Deadline& deadline) override;

 private:
  const std::shared_ptr<EyeBoard<SiteEvidence>> board_;
  const std::string file_;
};
