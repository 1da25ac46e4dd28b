#include "exporters/backup-status/eyes/digest.h"

#include <algorithm>

#include "common/text/strings.h"
#include "openssl/evp.h"
#include "openssl/hmac.h"

Digest::Digest(Kind kind) : context_(EVP_MD_CTX_new(), EVP_MD_CTX_free) {
  const auto algorithm = kind == kMd5 ? EVP_md5 : kind == kSha256 ? EVP_sha256 : kind == kSha1 ? EVP_sha1 : EVP_sha512;
  EVP_DigestInit_ex(context_.get(), algorithm(), nullptr);
}

void Digest::Add(std::string_view piece) { EVP_DigestUpdate(context_.get(), piece.data(), piece.size()); }

std::string Digest::Finish() {
  unsigned char bytes[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  EVP_DigestFinal_ex(context_.get(), bytes, &size);
  EVP_DigestInit_ex(context_.get(), nullptr, nullptr);  // It keeps its algorithm.
  return {reinterpret_cast<char*>(bytes), size};
}

std::string HmacSha256(std::string_view key, std::string_view text) {
  unsigned char bytes[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), reinterpret_cast<const unsigned char*>(text.data()),
       text.size(), bytes, &size);
  return {reinterpret_cast<char*>(bytes), size};
}

Etags::Etags(const std::set<std::int64_t>& part_sizes) {
  for (std::int64_t size : part_sizes) parts_.push_back({size});
}

void Etags::Parts::Close() {
  all.Add(part.Finish());
  ++number;
  filled = 0;
}

void Etags::Parts::Add(std::string_view piece) {
  while (!piece.empty()) {
    const auto taken = std::min<std::int64_t>(size - filled, static_cast<std::int64_t>(piece.size()));
    part.Add(piece.substr(0, static_cast<std::size_t>(taken)));
    piece.remove_prefix(static_cast<std::size_t>(taken));
    filled += taken;
    if (filled == size) Close();
  }
}

void Etags::Add(std::string_view piece) {
  whole_.Add(piece);
  for (Parts& parts : parts_) parts.Add(piece);
}

std::map<std::int64_t, std::string> Etags::Finish() {
  std::map<std::int64_t, std::string> etags = {{0, LowerHex(whole_.Finish())}};
  for (Parts& parts : parts_) {
    if (parts.filled > 0) parts.Close();
    etags[parts.size] = LowerHex(parts.all.Finish()) + "-" + std::to_string(parts.number);
  }
  return etags;
}
