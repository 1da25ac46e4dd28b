#pragma once
#include "common/http/server.h"
#include "common/scrape/probe_set.h"

// The responses to GET /discovery and GET /probe?target=NAME. `discovering` means that the first polls are still
// running, so the set of targets may be incomplete.
HttpResponse DiscoveryResponse(const ProbeSet& probes, const HttpRequest& request, bool discovering);
HttpResponse ProbeResponse(ProbeSet& probes, const HttpRequest& request, bool discovering, const Deadline& deadline);

// The page of a drop-in: those of all `targets`, and then `own_series`, which may be empty.
HttpResponse UsualResponse(ProbeSet& probes, const std::vector<std::string>& targets, const std::string& own_series,
                           const Deadline& deadline);
