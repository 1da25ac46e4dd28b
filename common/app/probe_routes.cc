#include "common/app/probe_routes.h"

#include <algorithm>
#include <cctype>

#include "common/endpoint/host_port.h"

namespace {

constexpr char kStillDiscovering[] = "starting: the exporter is still discovering its targets";

HttpResponse ErrorResponse(int code, std::string_view reason) { return TextResponse(code, std::string(reason) + "\n"); }

// Prometheus builds a URL from this text, so it must be a host with an optional port, and nothing else.
bool IsHostAndOptionalPort(const std::string& text) {
  constexpr std::string_view kPunctuation = ".-_:[]";
  constexpr int kAnyPort = 80;
  const auto allowed = [&](unsigned char c) { return std::isalnum(c) || kPunctuation.find(c) != kPunctuation.npos; };
  const auto parsed = ParseHostPort(text, kAnyPort);
  return parsed.ok() && !parsed->host.empty() && std::all_of(text.begin(), text.end(), allowed);
}

HttpResponse PageResponse(const ProbeSet::SharedPage& page) {
  return {.content_type = std::string(ContentType(Format::kText)), .body = "", .pieces = [page](const TextSink& sink) {
            page->Write(sink);
          }};
}

}  // namespace

HttpResponse DiscoveryResponse(const ProbeSet& probes, const HttpRequest& request, bool discovering) {
  if (!IsHostAndOptionalPort(request.host)) return ErrorResponse(400, "the Host header must be HOST or HOST:PORT");
  // Prometheus keeps its targets after an error, but would drop those that an incomplete list lacks.
  if (discovering) return ErrorResponse(503, kStillDiscovering);
  std::optional<std::string> targets = probes.DiscoveryJson(request.host, request.tls);
  // After a start during an outage, no member may have been discovered. Their alerts must not resolve.
  if (!targets) return ErrorResponse(503, "the exporter knows no server that /probe could serve");
  return {200, "application/json", *std::move(targets), "Cache-Control: no-store\r\n"};
}

HttpResponse ProbeResponse(ProbeSet& probes, const HttpRequest& request, bool discovering, const Deadline& deadline) {
  const std::string target = QueryParameter(request.query, "target");
  if (target.empty()) return ErrorResponse(400, "use /probe?target=NAME: /discovery lists the targets");
  if (target.starts_with(kUsualPortOnly)) return ErrorResponse(404, "unknown target: /discovery lists the targets");
  const auto name = probes.NameOf({.target = target,
                                   .module = QueryParameter(request.query, "module"),
                                   .hostname = QueryParameter(request.query, "hostname"),
                                   .is_by_name = QueryParameter(request.query, "by") == "name"});
  const auto page = name.ok() ? probes.Probe(*name, deadline) : name.status();
  if (page.ok()) return PageResponse(*page);
  const std::string reason(page.status().message());
  if (absl::IsInvalidArgument(page.status())) return ErrorResponse(400, reason);
  if (!absl::IsNotFound(page.status())) return ErrorResponse(503, reason);
  return discovering ? ErrorResponse(503, kStillDiscovering) : ErrorResponse(404, reason);
}

HttpResponse UsualResponse(ProbeSet& probes, const std::vector<std::string>& targets, const std::string& own_series,
                           const Deadline& deadline) {
  const auto merged = std::make_shared<ProbePage>();
  for (const std::string& target : targets) {
    const auto page = probes.Probe(target, deadline);
    if (!page.ok()) return ErrorResponse(503, std::string(page.status().message()));
    if (targets.size() == 1 && own_series.empty()) return PageResponse(*page);
    // A copy shares the page's tables, which may be too large to render at once.
    if (&target == &targets.front())
      *merged = **page;
    else
      merged->AddText((*page)->Render());
  }
  merged->AddText(own_series);
  return PageResponse(merged);
}
