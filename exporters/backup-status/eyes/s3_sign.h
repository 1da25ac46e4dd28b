#pragma once
#include <string>
#include <utility>
#include <vector>

// Signs S3 requests with AWS Signature Version 4. curl's implementation is wrong in Debian 12 and 13, in different
// ways.

struct S3Keys {
  std::string access, secret;
  std::string session_token;  // Optional.
};

struct S3Request {
  std::string host;                                        // As sent: with the port, unless it is the default.
  std::string path;                                        // encoded: "/bucket/orders/a%20b.gz"
  std::vector<std::pair<std::string, std::string>> query;  // Not encoded.
};

// Returns the query in the order and encoding that is signed: "list-type=2&prefix=orders%2F".
std::string S3Query(const S3Request& request);
// Returns the headers, as "Name: value", for a GET request that is signed at that time.
std::vector<std::string> S3Sign(const S3Request& request, const S3Keys& keys, const std::string& region,
                                double unix_seconds);
