#pragma once
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "openssl/ssl.h"

// So many files are remembered. Their names may change with each reload.
inline constexpr std::size_t kMaxCaFiles = 512;

// The certificate authorities in `file`, or the system's if that is "". All clients of the program share one
// copy, and get another one when the file has changed: read for each connection, one authority would cost 0.5 ms
// and 20 KB, and the system's 50 ms and 1 MB. Errors: InvalidArgument, which names the file.
absl::StatusOr<std::shared_ptr<X509_STORE>> CaStore(const std::string& file);

// Whether the system has any authority at all: OpenSSL takes a store that does not exist for an empty one.
bool HasSystemCas();
