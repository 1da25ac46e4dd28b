#include "common/sha256.h"

#include "common/text/strings.h"
#include "openssl/sha.h"

Sha256Digest Sha256(std::string_view bytes) {
  Sha256Digest digest;
  SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), digest.data());
  return digest;
}

std::string HexSha256(std::string_view bytes) {
  const Sha256Digest digest = Sha256(bytes);
  return LowerHex(std::string(digest.begin(), digest.end()));
}
