#pragma once
#include <string>
#include <string_view>
#include <vector>

// The label `fingerprint`, with which the rules tell two observers of one target from two targets of one name.

// Whether this name, address or socket path leads elsewhere on each machine, as loopback and containers do.
bool IsLocalHost(std::string_view host);

// Returns a hash that is equal in two exporters if they ask the same host for the same `details`, such as port and
// path. The addresses of a declared machine count as one. The hash of any other local host is equal in no other
// process.
//
// `resolved` has the addresses of a name, in any order. The private ones count, because each network may have its own
// server of that name. Public ones do not, because a CDN gives each observer another.
std::string FingerprintOf(std::string_view host, std::string_view details,
                          const std::vector<std::string>& resolved = {});

// Returns the hash of a text that means the same on every machine.
std::string FingerprintOf(std::string_view text);
