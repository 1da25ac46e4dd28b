#pragma once
#include <string_view>

#include "common/http/server.h"

// Serves /runbooks/: HTML for browsers, and the original Markdown for other clients.

// `name` is that of a runbook, with or without ".md". An empty name selects the index.
HttpResponse RunbookResponse(std::string_view name, std::string_view accept);
