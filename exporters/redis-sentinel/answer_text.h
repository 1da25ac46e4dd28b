#pragma once
#include <optional>
#include <string_view>

#include "common/endpoint/host_port.h"

// Pieces of what Redis nodes and Sentinels answer.

// A host, numeric or by name, of at most 255 printable characters, and a port of 0 to 65535; none
// if they are not.
std::optional<HostPort> ToAddress(std::string_view host, std::string_view port);

// The value of `name` in "ip=10.0.0.2,port=6379"; "" if it is not there. IPv6 has no comma.
std::string_view Subfield(std::string_view text, std::string_view name);

// The number in "slave0" or "db0"; none if `name` is another one.
std::optional<int> NumberAfter(std::string_view prefix, std::string_view name);
