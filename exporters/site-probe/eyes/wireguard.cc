#include "exporters/site-probe/eyes/host_eyes.h"

#include <sys/stat.h>

#include <vector>

#include "absl/strings/str_format.h"

#include "common/system/file.h"
#include "common/text/strings.h"

namespace {

constexpr std::size_t kMaxBytes = 1 << 20;
constexpr double kMaxUnixSeconds = 1e11;

std::optional<double> Count(std::string_view text) {
  const auto value = ParseExact<double>(text);
  return value >= 0.0 && value < 1e18 ? value : std::nullopt;
}

// A line of `section`: interface, public key, and one or two numbers.
bool Take(const std::string& section, const std::vector<std::string_view>& columns,
          std::map<std::pair<std::string, std::string>, WireguardPeerState>& peers) {
  const std::size_t numbers = section == "transfer" ? 2 : 1;
  if (columns.size() != 2 + numbers) return false;
  WireguardPeerState& peer = peers[{std::string(columns[1]), std::string(columns[0])}];
  peer.interface = columns[0];
  auto first = columns[2] == "off" ? std::optional(0.0) : Count(columns[2]);
  if (!first) return false;
  if (section == "latest-handshakes")
    peer.handshake_unix_seconds = std::min(*first, kMaxUnixSeconds);
  else if (section == "persistent-keepalive")
    peer.keepalive_seconds = static_cast<int>(std::min(*first, 65535.0));
  else {
    auto sent = Count(columns[3]);
    if (!sent) return false;
    peer.received_bytes = *first;
    peer.sent_bytes = *sent;
  }
  return true;
}

}  // namespace

absl::StatusOr<WireguardState> ParseWireguard(const std::string& text) {
  std::map<std::pair<std::string, std::string>, WireguardPeerState> peers;  // By key and interface.
  std::string section;
  int number = 0;
  for (const std::string_view line : Split(text, '\n')) {
    ++number;
    const auto columns = SplitWords(line);
    if (columns.empty()) continue;
    if (columns.size() == 1 && (line == "latest-handshakes" || line == "transfer" || line == "persistent-keepalive")) {
      section = line;
      continue;
    }
    if (section.empty() || !Take(section, columns, peers))
      return absl::InvalidArgumentError(absl::StrFormat("line %d is not what 'wg show all %s' prints", number,
                                                        section.empty() ? "latest-handshakes" : section));
  }
  WireguardState state;
  // A key is unique on one interface only. The tunnel that was used last is the one that counts.
  for (auto& [where, peer] : peers) {
    WireguardPeerState& best = state.peers[where.first];
    if (best.interface.empty() || peer.handshake_unix_seconds > best.handshake_unix_seconds) best = peer;
  }
  return state;
}

absl::StatusOr<WireguardState> ReadWireguard(const std::string& file) {
  auto text = ReadFile(file, kMaxBytes);
  if (!text.ok()) return absl::InvalidArgumentError(file + " " + std::string(text.status().message()));
  auto state = ParseWireguard(*text);
  if (!state.ok()) return absl::InvalidArgumentError(file + ": " + std::string(state.status().message()));
  struct stat facts {};
  if (stat(file.c_str(), &facts) == 0) state->written_unix_seconds = static_cast<double>(facts.st_mtim.tv_sec);
  return state;
}
