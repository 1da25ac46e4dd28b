#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

struct evp_md_ctx_st;

// A checksum that is computed piece by piece.
class Digest {
 public:
  enum Kind { kMd5, kSha256, kSha512, kSha1 };
  explicit Digest(Kind kind);
  void Add(std::string_view piece);
  std::string Finish();  // Returns the raw bytes, and resets the digest.

 private:
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
};

// Returns the raw bytes of an HMAC (RFC 2104) with SHA-256.
std::string HmacSha256(std::string_view key, std::string_view text);

// Computes the ETags that S3 may give a file, so that a copy can be compared without a download. For a single upload
// that is its MD5. For a multipart upload it is the MD5 of the parts' MD5s, and their number.
class Etags {
 public:
  explicit Etags(const std::set<std::int64_t>& part_sizes);
  void Add(std::string_view piece);
  std::map<std::int64_t, std::string> Finish();  // By part size, with 0 for a single upload.

 private:
  struct Parts {
    std::int64_t size, filled = 0;  // `filled` counts the bytes of the current part.
    int number = 0;
    Digest part{Digest::kMd5}, all{Digest::kMd5};
    void Add(std::string_view piece);
    void Close();
  };
  Digest whole_{Digest::kMd5};
  std::vector<Parts> parts_;
};
