#include "exporters/backup-status/eyes/s3_sign.h"

#include <algorithm>

#include "common/sha256.h"
#include "common/text/strings.h"
#include "common/text/utc_text.h"
#include "exporters/backup-status/eyes/digest.h"

std::string S3Query(const S3Request& request) {
  std::vector<std::pair<std::string, std::string>> encoded;
  for (auto& [key, value] : request.query) encoded.emplace_back(PercentEncoded(key), PercentEncoded(value));
  std::sort(encoded.begin(), encoded.end());
  std::string query;
  for (auto& [key, value] : encoded) query += (query.empty() ? "" : "&") + key + "=" + value;
  return query;
}

std::vector<std::string> S3Sign(const S3Request& request, const S3Keys& keys, const std::string& region,
                                double unix_seconds) {
  const std::string body_hash = HexSha256("");
  const std::string time = UtcText(unix_seconds, "%Y%m%dT%H%M%SZ"), day = time.substr(0, 8);
  std::vector<std::pair<std::string, std::string>> headers = {
      {"host", request.host}, {"x-amz-content-sha256", body_hash}, {"x-amz-date", time}};
  if (!keys.session_token.empty()) headers.emplace_back("x-amz-security-token", keys.session_token);
  std::string lines, names;
  for (auto& [name, value] : headers) {
    lines += name + ":" + value + "\n";
    names += (names.empty() ? "" : ";") + name;
  }
  const std::string canonical =
      "GET\n" + request.path + "\n" + S3Query(request) + "\n" + lines + "\n" + names + "\n" + body_hash;
  const std::string scope = day + "/" + region + "/s3/aws4_request";
  const std::string to_sign = "AWS4-HMAC-SHA256\n" + time + "\n" + scope + "\n" + HexSha256(canonical);
  std::string key = HmacSha256("AWS4" + keys.secret, day);
  for (const std::string& part : {region, std::string("s3"), std::string("aws4_request")}) key = HmacSha256(key, part);
  std::vector<std::string> signed_headers;
  for (auto& [name, value] : headers)
    if (name != "host") signed_headers.push_back(name + ": " + value);
  signed_headers.push_back("Authorization: AWS4-HMAC-SHA256 Credential=" + keys.access + "/" + scope +
                           ", SignedHeaders=" + names + ", Signature=" + LowerHex(HmacSha256(key, to_sign)));
  return signed_headers;
}
