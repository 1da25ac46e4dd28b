#pragma once
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// What an exporter has to do with systemd.

// Sends a state such as "READY=1" to the service manager, as sd_notify(3) does. Does nothing without $NOTIFY_SOCKET.
void NotifyServiceManager(const std::string& state);

// Parses a file such as /etc/default/NAME as systemd does, with comments, quotes and continuation lines.
std::vector<std::pair<std::string, std::string>> ReadAssignments(std::string_view text);

// Lets root's --check-config see what the service sees, which may be less. If the systemd unit `program` reads `file`,
// this adopts the unit's variables, user and groups, and returns a message that says so. Otherwise it returns "".
std::string BecomeService(const std::string& program, const std::string& file);
