#include "exporters/backup-status/eyes/digest.h"

#include "openssl/evp.h"
#include "openssl/hmac.h"

struct Digest::State {
  const EVP_MD* kind;
  std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context{EVP_MD_CTX_new(), EVP_MD_CTX_free};
};

Digest::Digest(Kind kind)
    : state_(std::make_unique<State>(State{kind == kMd5      ? EVP_md5()
                                           : kind == kSha256 ? EVP_sha256()
                                           : kind == kSha1   ? EVP_sha1()
                                                             : EVP_sha512()})) {
  EVP_DigestInit_ex(state_->context.get(), state_->kind, nullptr);
}
Digest::~Digest() = default;
Digest::Digest(Digest&&) noexcept = default;
Digest& Digest::operator=(Digest&&) noexcept = default;

void Digest::Add(std::string_view piece) { EVP_DigestUpdate(state_->context.get(), piece.data(), piece.size()); }

std::string Digest::Finish() {
  unsigned char bytes[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  EVP_DigestFinal_ex(state_->context.get(), bytes, &size);
  EVP_DigestInit_ex(state_->context.get(), state_->kind, nullptr);
  return {reinterpret_cast<char*>(bytes), size};
}

std::string HmacSha256(std::string_view key, std::string_view text) {
  unsigned char bytes[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), reinterpret_cast<const unsigned char*>(text.data()),
       text.size(), bytes, &size);
  return {reinterpret_cast<char*>(bytes), size};
}
