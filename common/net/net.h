#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "common/deadline.h"
#include "common/system/descriptor.h"
#include "common/system/errors.h"

// Names and sockets that obey a deadline.
//
// Errors everywhere in this file: DeadlineExceeded (no answer in time), Unavailable (refused,
// unreachable, reset, closed, no such name), ResourceExhausted (our own process has no descriptors
// or memory: the target is not to blame). Messages say what was tried:
// "connect 10.0.0.1:5432: refused".

// The numeric addresses of `host` in the resolver's order; `host` itself if it is numeric. Names
// are looked up by a helper thread, one at a time unless there is Doubt, because getaddrinfo cannot be
// told when to stop; the caller waits only to its deadline. A result is kept for 30 s, unless there is Doubt. After that a new
// one is awaited for a quarter of the time that is left and 1 s at most: while DNS is silent or
// fails temporarily the last good one goes on serving, however old. 1,024 names are kept.
absl::StatusOr<std::vector<std::string>> Resolve(const std::string& host, const Deadline& deadline);

// The same for a client that connects. Addresses that this machine has no route to are left out, unless no other
// remains. Their local error would otherwise hide why the others fail, as with a name that also has an IPv6 address.
absl::StatusOr<std::vector<std::string>> ResolveRoutable(const std::string& host, const Deadline& deadline);

// An address of this name did not work, or led to a wrong server: it may be of yesterday, as that of a container that
// was started again. Then the name is asked anew, every 200 ms at first and every 2 s through a trouble that lasts.
void InvalidateAddress(const std::string& host);

// Whether `host` is an address, which Resolve gives back as it is.
bool IsNumeric(const std::string& host);

// Whether this machine knows a way to `host`, or to an address that this name had last. Without a network, or one that
// leads there (many have none to IPv6), its silence proves nothing. Sends nothing.
bool HasRoute(const std::string& host);

using Socket = Descriptor;

// A connected, non-blocking TCP socket with TCP_NODELAY. Tries the addresses one after the other,
// sharing out the time that is left, so that a dead first address leaves some for the next.
absl::StatusOr<Socket> Dial(const std::string& host, int port, const Deadline& deadline);

// A connected, non-blocking socket to the Unix socket at `path`.
absl::StatusOr<Socket> Dial(const std::string& path, const Deadline& deadline);
