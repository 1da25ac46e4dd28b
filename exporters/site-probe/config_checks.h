#pragma once
#include "exporters/site-probe/config.h"

// Reads the checks of the configuration.

inline constexpr std::size_t kMaxChecks = 2000;  // In each list.

struct CheckDefaults {
  Duration interval{}, timeout{};
  std::optional<HttpProxy> proxy = std::nullopt;
  int ip_version = 0;
  Duration public_interval = {}, public_timeout = {};
  bool has_chosen_interval = false;  // The user has set it for all checks.
  bool follows_redirects = true;
  bool has_chosen_timeout = false;
};

int ReadIpVersion(Fields& fields, int or_else);
// Reads the key `certificate` of a map `objectives`, in seconds.
double ReadCertificateObjective(Fields& objectives);

// Like ReadExactUrl(), but the query may hold a token, because a check never shows its query.
std::string ReadCheckedUrl(Fields& fields, std::string_view key, const std::string& url, const std::string& example);
// Whether the URL names more than the root of its host. A query is no path.
bool HasPath(std::string_view url);
std::vector<std::string> ReadJsonPaths(Fields& fields, std::string_view key);
// Reads all keys of an HTTP check except its URL.
HttpCheck ReadHttpCheck(Fields& fields, std::string url, const CheckDefaults& defaults);
// Reads one check: its name, interval and timeout, and one of the keys url, tcp, ping and dns.
CheckOptions ReadCheck(Fields& fields, const CheckDefaults& defaults);
// Reads a check without its name and target, for the targets of a file.
CheckOptions ReadCheckTemplate(Fields& fields, const CheckDefaults& defaults);
void ReadCheckLabels(Fields& fields, CheckOptions& check, bool for_prometheus = false);

// Reads the key `target_files`, adds a check for each target in those files, and has them watched.
void ReadTargetFiles(Fields& fields, const CheckDefaults& defaults, const TargetFileState& before, SitesOptions& all);
