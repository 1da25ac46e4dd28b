#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

// Describes the usual exporter that one of ours replaces, such as postgres_exporter. drop_in.h acts on it.

// A variable or flag of the usual exporter. A flag that is obeyed sets its variable, so other code reads only that.
struct UsualSetting {
  enum Use {
    kServer,  // It names the server. The exporter is a drop-in if one of these is set.
    kObeyed,  // UsualExporter::configuration reads it.
    kSecret,  // Likewise, but its flag raises a warning, because every user can read a command line.
    kListenPort,
    kMetricsPath,
    // The settings from here to kWebMinTlsVersion protect all ports, also if the exporter is not a drop-in.
    kListenAddress,  // [HOST]:PORT of the usual series. --web.listen-address is then the usual exporter's flag, too.
    kListenHost,
    kWebUser,
    kWebPassword,
    kWebPasswordHash,
    kWebCertificateFile,
    kWebKeyFile,
    kWebClientCaFile,
    kWebMinTlsVersion,  // Such as TLS1.2.
    kIgnored,           // The exporter names it at the start.
  };

  Use use;
  // Either may be empty. Those of an ignored setting may end in '*'. The first setting that matches counts.
  std::string_view variable = {};
  std::string_view flag = {};  // Without dashes.
  // For kServer, the line of --help. For kIgnored, our equivalent as a clause, such as "use `keys` in a configuration
  // file", or nothing.
  std::string_view text = {};
  bool is_switch = false;  // Its flag takes a value only after '=', and may begin with "no-".

  bool IsProtection() const { return use >= kListenAddress && use <= kWebMinTlsVersion; }
};

// What the usual exporter's variables mean for ours.
struct UsualConfiguration {
  std::string yaml;
  std::vector<std::string> targets;        // The targets of /probe whose series the usual port serves as one page.
  std::vector<std::string> warnings = {};  // One for each part of a value that is not obeyed. None repeats a secret.
  std::vector<std::string> errors = {};    // They fail --check-config, but the drop-in runs without what they concern.
};

struct UsualExporter {
  std::string_view name;
  int port;
  std::vector<UsualSetting> settings;
  // Called once, at the start of a drop-in. An error names the variable, and repeats no secret.
  absl::StatusOr<UsualConfiguration> (*configuration)();
  // Its own paths for health checks, each with the path of ours that responds to it.
  std::vector<std::pair<std::string_view, std::string_view>> aliases = {};
  // If it has a path that takes ?target=ADDRESS, that path serves the usual series, too, but only for an address that
  // names the monitored server. So no request can make the exporter connect to a new address.
  std::string_view target_path = {};
  bool (*is_monitored)(std::string_view address) = nullptr;
  // If it has a flag --config.file, too, these are the keys of that file. Such a file is ignored.
  std::vector<std::string_view> config_keys = {};
  // Whether it often runs with its default address, as a sidecar does. Any of its variables then makes a drop-in.
  bool has_default_server = false;
};
