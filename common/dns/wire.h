#pragma once
#include <cstddef>
#include <string>
#include <string_view>

// The bytes of a DNS message (RFC 1035, 4.1): numbers, byte strings, domain names.

inline constexpr std::size_t kMaxDnsLabel = 63;
inline constexpr std::size_t kMaxDnsName = 255;  // on the wire, with its length bytes

// Adds a 16-bit number, high byte first.
void AppendU16(std::string& wire, std::size_t number);

// Adds a name that CheckDnsName (message.h) accepts, uncompressed, in the case it is written.
void AppendDnsName(std::string& wire, std::string_view name);

// Returns the 16-bit number at the start of `bytes`, which has at least two.
unsigned ReadU16(std::string_view bytes);
