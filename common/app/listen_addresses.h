#pragma once
#include <string>
#include <vector>

#include "common/app/app.h"

// Works out where an exporter listens, from --web.listen-address and the usual exporter's variables. listening.h opens
// the ports.

// Which series the path of the metrics has.
enum class ServedSeries { kOwn, kUsual, kBoth };

struct WebListener {
  std::string addresses;  // Separated by commas.
  ServedSeries series = ServedSeries::kOwn;
  bool is_required = true;  // The exporter starts without the others, as long as it can listen somewhere.
  bool operator==(const WebListener&) const = default;
};

// Whether one of the addresses, which are separated by commas, has that port.
bool HasPort(const std::string& addresses, int port);

// Fails if the usual exporter's variables choose an invalid address to listen on.
absl::Status CheckUsualHost(const UsualExporter& usual);

// Gives each address that is only a port the host that the usual exporter's variables choose.
std::string WithUsualHost(const UsualExporter& usual, const std::string& addresses);

// Returns where a drop-in listens. `given` is the value of --web.listen-address, or "" without that flag. The usual
// series are where the usual exporter had them. The own port is on `loopback` unless `given` has it, because the
// operator's firewall knows only the usual port.
std::vector<WebListener> DropInListeners(const Exporter& exporter, const std::string& given,
                                         const WebListener& loopback);
