#pragma once
#include <string>

// Returns the `sslmode` under which libpq verifies the CA that it is given, or `sslmode` itself if there is no such CA
// or the mode is "disable". In its weaker modes, libpq sends the password to a server that fails the verification. An
// empty argument stands for libpq's variable, and then for its default.
std::string SslModeThatVerifies(const std::string& sslmode, const std::string& sslrootcert);
