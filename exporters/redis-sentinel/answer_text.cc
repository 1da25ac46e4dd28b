#include "exporters/redis-sentinel/answer_text.h"

#include <algorithm>

#include "common/text/strings.h"

std::optional<HostPort> ToAddress(std::string_view host, std::string_view port) {
  constexpr std::size_t kMaxHostBytes = 255;  // of a name in DNS
  auto number = ParseExact<long long>(port);
  if (host.empty() || host.size() > kMaxHostBytes || !IsVisibleAscii(host)) return {};
  if (host.starts_with('/')) return {};  // A server must not send the exporter to a socket on the exporter's host.
  if (!number || *number < 0 || *number > 65535) return {};
  return HostPort{std::string(host), static_cast<int>(*number)};
}

std::string_view Subfield(std::string_view text, std::string_view name) {
  while (!text.empty()) {
    std::string_view part = text.substr(0, text.find(','));
    text.remove_prefix(std::min(text.size(), part.size() + 1));
    if (part.starts_with(name) && part.substr(name.size()).starts_with('='))
      return part.substr(name.size() + 1);
  }
  return {};
}

std::optional<int> NumberAfter(std::string_view prefix, std::string_view name) {
  if (!name.starts_with(prefix)) return {};
  const auto number = ParseExact<int>(name.substr(prefix.size()));
  return number && *number >= 0 ? number : std::nullopt;
}
