#include "exporters/backup-status/eyes/s3_answers.h"

#include <map>

#include "absl/strings/str_replace.h"
#include "common/text/known_secrets.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "pugixml.hpp"

#include "common/text/utc_text.h"

namespace {

// Some servers write a space as +, others as %20; all write a plus as %2B.
std::string Decoded(const char* text) { return PercentDecoded(absl::StrReplaceAll(text, {{"+", " "}})); }

std::string Unquoted(std::string_view text) {
  if (text.size() >= 2 && text.front() == '"' && text.back() == '"') text = text.substr(1, text.size() - 2);
  return std::string(text);
}

const std::map<std::string, absl::StatusCode, std::less<>> kCodes = {
    {"NoSuchBucket", absl::StatusCode::kNotFound},
    {"NoSuchKey", absl::StatusCode::kNotFound},
    {"AccessDenied", absl::StatusCode::kPermissionDenied},
    {"AllAccessDisabled", absl::StatusCode::kPermissionDenied},
    {"InvalidAccessKeyId", absl::StatusCode::kUnauthenticated},
    {"SignatureDoesNotMatch", absl::StatusCode::kUnauthenticated},
    {"InvalidToken", absl::StatusCode::kUnauthenticated},
    {"ExpiredToken", absl::StatusCode::kUnauthenticated},
    {"RequestTimeTooSkewed", absl::StatusCode::kOutOfRange},
    {"PermanentRedirect", absl::StatusCode::kFailedPrecondition},
    {"AuthorizationHeaderMalformed", absl::StatusCode::kFailedPrecondition},
    {"IllegalLocationConstraintException", absl::StatusCode::kFailedPrecondition},
    {"PreconditionFailed", absl::StatusCode::kAborted},
    {"InvalidObjectState", absl::StatusCode::kUnimplemented},  // Glacier
};

const std::map<int, absl::StatusCode> kHttpCodes = {
    {301, absl::StatusCode::kFailedPrecondition}, {307, absl::StatusCode::kFailedPrecondition},
    {401, absl::StatusCode::kUnauthenticated},    {403, absl::StatusCode::kPermissionDenied},
    {404, absl::StatusCode::kNotFound},           {429, absl::StatusCode::kResourceExhausted},
    {503, absl::StatusCode::kUnavailable},
};

// Each server has its own code for throttling, and some send it with the status for "unavailable".
bool IsThrottling(const std::string& code, const std::string& message) {
  for (std::string_view part : {"SlowDown", "Throttl", "ServerBusy", "TooManyRequests", "LimitExceeded"})
    if (code.find(part) != code.npos) return true;
  return message.find("reduce your request rate") != message.npos;
}

absl::StatusCode Meaning(int http_code, const std::string& code, const std::string& message) {
  if (auto known = kCodes.find(code); known != kCodes.end()) return known->second;
  if (IsThrottling(code, message)) return absl::StatusCode::kResourceExhausted;
  if (code.ends_with("NotInitialized")) return absl::StatusCode::kUnavailable;  // MinIO, while it starts
  if (auto known = kHttpCodes.find(http_code); known != kHttpCodes.end()) return known->second;
  return http_code >= 500 ? absl::StatusCode::kInternal : absl::StatusCode::kDataLoss;
}

std::string ToBeRestored(pugi::xml_node error) {
  std::string in = error.child_value("StorageClass");
  if (const std::string tier = error.child_value("AccessTier"); !tier.empty()) in += (in.empty() ? "" : ", ") + tier;
  return "in " + (in.empty() ? "a storage class for archives" : "storage class " + in) +
         ": it must be restored there before it can be read";
}

// The endpoint of a bucket may begin with its name.
std::string EndpointIn(pugi::xml_node error) {
  const std::string endpoint = error.child_value("Endpoint"), bucket = error.child_value("Bucket");
  return !bucket.empty() && endpoint.starts_with(bucket + ".") ? endpoint.substr(bucket.size() + 1) : endpoint;
}

}  // namespace

absl::StatusOr<S3Page> ReadS3Page(const std::string& xml) {
  pugi::xml_document document;
  const auto read = document.load_buffer(xml.data(), xml.size());
  const pugi::xml_node list = document.child("ListBucketResult");
  if (!read || !list) return absl::DataLossError("the response is not an S3 listing");
  const bool is_encoded = EqualsIgnoringCase(list.child_value("EncodingType"), "url");
  S3Page page;
  for (pugi::xml_node item : list.children("Contents")) {
    S3Object object;
    object.key = is_encoded ? Decoded(item.child_value("Key")) : item.child_value("Key");
    object.etag = Unquoted(item.child_value("ETag"));
    object.bytes = ParseExact<std::int64_t>(item.child_value("Size")).value_or(-1);
    auto modified = ParseIsoTime(item.child_value("LastModified"));
    if (!modified || object.bytes < 0) return absl::DataLossError("the listing has an object without size or time");
    object.modified = *modified;
    page.objects.push_back(std::move(object));
  }
  page.next = list.child_value("NextContinuationToken");
  const std::string_view truncated = Trim(list.child_value("IsTruncated"));
  const std::size_t full = ParseExact<std::size_t>(list.child_value("MaxKeys")).value_or(1000);
  page.is_last =
      truncated.empty() ? page.next.empty() && page.objects.size() < full : EqualsIgnoringCase(truncated, "false");
  return page;
}

S3Error ReadS3Error(int http_code, const std::string& xml, const std::string& location) {
  pugi::xml_document document;
  document.load_buffer(xml.data(), xml.size());
  const pugi::xml_node error = document.child("Error");
  const std::string code = error.child_value("Code"), message = error.child_value("Message");
  const std::string region = error.child_value("Region");
  std::string words = "HTTP " + std::to_string(http_code) + (code.empty() ? "" : ", " + ServerMessage(code, 100)) +
                      (message.empty() ? "" : ": " + ServerMessage(message, 200));
  if (http_code >= 301 && http_code <= 308 && code.empty()) {
    words += ": sent to " + (location.empty() ? "another address" : RedactedLocation(location)) + ", and not by S3.";
    return {absl::InvalidArgumentError(words + " The server may require https:// in `url`"), code, region};
  }
  if (http_code == 400 && xml.find("HTTPS") != xml.npos)
    return {absl::InvalidArgumentError(words + ": the server requires https:// in `url`"), code, region};
  const absl::StatusCode means = Meaning(http_code, code, message);
  if (means == absl::StatusCode::kUnimplemented) words = ToBeRestored(error);
  if (const std::string endpoint = EndpointIn(error); !endpoint.empty())
    words += std::string(words.ends_with('.') ? "" : ".") + " `url` must lead to " + ServerMessage(endpoint, 300);
  return {absl::Status(means, words), code, region};
}
