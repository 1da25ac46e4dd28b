#pragma once
#include <string>

#include "absl/status/status.h"
#include "common/deadline.h"

// Tests whether a TCP port accepts connections, with the addresses and errors of Dial(). It resets the connection
// instead of completing the handshake, so only the server's kernel sees it. A server may punish a client that connects
// and leaves: MySQL and MariaDB refuse all logins from its host after 100 such connections.
absl::Status DialHalfOpen(const std::string& host, int port, const Deadline& deadline);
