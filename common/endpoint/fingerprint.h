#pragma once
#include <string>
#include <string_view>

// The label `fingerprint`, with which the rules tell two observers of one target from two targets of one name.

// Returns a hash that is equal in two exporters if they ask the same host for the same `details`, such as port and
// path. The addresses of a declared machine count as one. Any other loopback or container address leads elsewhere on
// each machine, so its hash is equal in no other process.
std::string FingerprintOf(std::string_view host, std::string_view details);

// Returns the hash of a text that means the same on every machine.
std::string FingerprintOf(std::string_view text);
