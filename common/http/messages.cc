#include "common/http/messages.h"

#include <algorithm>
#include <filesystem>

#include "absl/strings/str_format.h"
#include "boost/beast/http/parser.hpp"
#include "boost/beast/http/status.hpp"
#include "boost/beast/http/string_body.hpp"
#include "common/text/strings.h"
#include "common/text/utc_text.h"

namespace {

namespace http = boost::beast::http;

std::string Copied(boost::beast::string_view text) { return {text.data(), text.size()}; }

// Health checks in a shell often end their lines without a carriage return, which the parser demands.
void CompleteLineEndsOfHead(std::string& input) {
  std::size_t begin = 0;
  for (std::size_t end = input.find('\n'); end != input.npos; end = input.find('\n', begin)) {
    if (end == begin || input[end - 1] != '\r') input.insert(end++, 1, '\r');
    if (end == begin + 1) return;
    begin = end + 1;
  }
}

ParsedRequest RequestOf(const http::request<http::string_body>& message) {
  std::string target = Copied(message.target());
  // A proxy sends the whole URL.
  if (const std::size_t scheme = target.find("://"); !target.starts_with('/') && scheme != target.npos)
    target.erase(0, target.find('/', scheme + 3));
  const std::size_t mark = target.find('?');
  const bool is_head = message.method() == http::verb::head;
  return {.request = {.method = is_head ? "GET" : Copied(message.method_string()),
                      .path = std::filesystem::path(PercentDecoded(target.substr(0, mark))).lexically_normal(),
                      .query = mark == target.npos ? "" : target.substr(mark + 1),
                      .accept = Copied(message[http::field::accept]),
                      .accept_encoding = Copied(message[http::field::accept_encoding]),
                      .scrape_timeout = Copied(message["X-Prometheus-Scrape-Timeout-Seconds"]),
                      .authorization = Copied(message[http::field::authorization]),
                      .host = Copied(message[http::field::host])},
          .is_head = is_head,
          .keep_alive = message.keep_alive()};
}

// Such as "Thu, 24 Dec 2026 08:00:00 GMT".
std::string HttpDate() { return UtcText(Now::Read().unix_seconds, "%a, %d %b %Y %T GMT"); }

}  // namespace

struct RequestReader::Parser : http::request_parser<http::string_body> {
  std::size_t consumed_bytes = 0;
};

RequestReader::RequestReader() = default;
RequestReader::~RequestReader() = default;

void RequestReader::Add(std::string_view bytes) { input_ += bytes; }

absl::StatusOr<std::optional<ParsedRequest>> RequestReader::Next() {
  if (!parser_) {
    input_.erase(0, input_.find_first_not_of("\r\n"));
    if (input_.empty()) return std::nullopt;
    parser_ = std::make_unique<Parser>();
    parser_->header_limit(kMaxHeadBytes);
    parser_->body_limit(kMaxBodyBytes);
  }
  if (!parser_->is_header_done()) CompleteLineEndsOfHead(input_);
  boost::beast::error_code error;
  while (!error && !input_.empty() && !parser_->is_done()) {
    const std::size_t used = parser_->put(boost::asio::buffer(input_), error);
    input_.erase(0, used);
    parser_->consumed_bytes += used;
  }
  const bool is_cut_off = error == http::error::body_limit;
  if (parser_->is_done() || is_cut_off) {
    ParsedRequest parsed = RequestOf(parser_->get());
    parsed.keep_alive = parsed.keep_alive && !is_cut_off;
    parser_ = nullptr;
    return parsed;
  }
  if (error && error != http::error::need_more) return absl::InvalidArgumentError(error.message());
  // The parser's own limits do not cover the framing of chunks, nor in every version a head that arrives in pieces.
  const std::size_t limit = kMaxHeadBytes + (parser_->is_header_done() ? kMaxBodyBytes : 0);
  if (parser_->consumed_bytes + input_.size() > limit) return absl::InvalidArgumentError("the request is too long");
  return std::nullopt;
}

std::string ResponseHead(const HttpResponse& response, std::size_t body_bytes, bool keep_alive) {
  return absl::StrFormat(
      "HTTP/1.1 %d %s\r\nDate: %s\r\nContent-Type: %s\r\nContent-Length: %d\r\nVary: Accept, Accept-Encoding\r\n"
      "%sConnection: %s\r\n\r\n",
      response.code, Copied(http::obsolete_reason(static_cast<http::status>(response.code))), HttpDate(),
      response.content_type, body_bytes, response.headers, keep_alive ? "keep-alive" : "close");
}

std::string QueryParameter(std::string_view query, std::string_view name) {
  for (const std::string_view parameter : Split(query, '&')) {
    const std::size_t equals = parameter.find('=');
    if (equals == parameter.npos || !EqualsIgnoringCase(parameter.substr(0, equals), name)) continue;
    std::string value(parameter.substr(equals + 1));
    std::ranges::replace(value, '+', ' ');
    return PercentDecoded(value);
  }
  return "";
}
