#pragma once
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "common/http/server.h"

// The syntax of HTTP/1 for the server, without any I/O.

struct ParsedRequest {
  HttpRequest request;
  bool is_head = false;
  bool keep_alive = false;
};

// Reads the requests of one connection from its bytes, however they are cut.
class RequestReader {
 public:
  static constexpr std::size_t kMaxHeadBytes = 16 << 10;
  // A body is ignored. A longer one is not awaited, and its request is the connection's last.
  static constexpr std::size_t kMaxBodyBytes = 64 << 10;

  RequestReader();
  ~RequestReader();

  void Add(std::string_view bytes);
  // Returns the next request, or nothing until it is complete. After an error the connection must be closed.
  absl::StatusOr<std::optional<ParsedRequest>> Next();
  // Whether Next() has seen a part of a request.
  bool has_begun() const { return parser_ != nullptr; }

 private:
  struct Parser;
  std::unique_ptr<Parser> parser_;
  std::string input_;
};

// Returns the status line and the headers.
std::string ResponseHead(const HttpResponse& response, std::size_t body_bytes, bool keep_alive);
