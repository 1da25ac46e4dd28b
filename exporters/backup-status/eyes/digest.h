#pragma once
#include <memory>
#include <string>
#include <string_view>

// A checksum that is computed piece by piece.
class Digest {
 public:
  enum Kind { kMd5, kSha256, kSha512, kSha1 };
  explicit Digest(Kind kind);
  ~Digest();
  Digest(Digest&&) noexcept;
  Digest& operator=(Digest&&) noexcept;
  void Add(std::string_view piece);
  std::string Finish();  // Returns the raw bytes, and resets the digest.

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// Returns the raw bytes of an HMAC (RFC 2104) with SHA-256.
std::string HmacSha256(std::string_view key, std::string_view text);
