#include "exporters/backup-status/eyes/bucket.h"

#include <algorithm>
#include <cstring>

#include "common/endpoint/url.h"
#include "common/log.h"
#include "common/system/errors.h"
#include "common/system/network_fault.h"
#include "common/text/known_secrets.h"
#include "common/text/strings.h"
#include "exporters/backup-status/eyes/credential_process.h"
#include "exporters/backup-status/listed_file.h"

using namespace std::chrono_literals;

namespace {

constexpr std::size_t kMaxPage = 8 << 20;
// A distant link that loses packets may carry less than 100 kB a second, at which the largest range would time out.
constexpr std::int64_t kMinPieceBytes = 128 << 10, kFirstPieceBytes = 512 << 10;
constexpr Duration kLongestPieceTime = 4s;
// Without this header, Google Cloud Storage and Cloudflare R2 unpack an object that has "Content-Encoding: gzip", and
// ignore the range. The client decodes nothing.
constexpr char kAsStored[] = "Accept-Encoding: gzip";

HttpOptions ClientOptions(const S3Options& options) {
  HttpOptions http;
  http.max_bytes = kMaxPage;
  http.tls = options.tls;
  return http;
}

// Returns the Host header as curl sends it, without a default port.
std::string HostOf(const Url& url) {
  return url.server.port == (url.is_https() ? 443 : 80) ? Bracketed(url.server.host) : url.authority;
}

std::string RangeHeader(std::int64_t begin, std::int64_t end) {
  return "Range: bytes=" + std::to_string(begin) + "-" + std::to_string(end - 1);
}

}  // namespace

Bucket::Bucket(S3Options options, FileNames names, std::int64_t max_piece_bytes)
    : Source(std::move(names)),
      options_(std::move(options)),
      max_piece_bytes_(max_piece_bytes),
      piece_bytes_(kFirstPieceBytes),
      region_(options_.region),
      client_(ClientOptions(options_)) {}

absl::Status Bucket::Named(const absl::Status& status) const {
  if (absl::IsUnimplemented(status)) return status;  // This concerns the object, not the bucket.
  return ::Named("bucket " + options_.bucket, status);
}

absl::StatusOr<S3Keys> Bucket::Keys(const Deadline& deadline) const {
  if (!options_.credential_process.empty())
    return KeysFromProcess(options_.credential_process, Now::Read(), deadline.AtMost(options_.timeout));
  S3Keys keys;
  for (auto [secret, text] :
       {std::pair(&options_.access_key, &keys.access), std::pair(&options_.secret_key, &keys.secret),
        std::pair(&options_.session_token, &keys.session_token)}) {
    if (secret->empty()) continue;
    auto read = secret->Read();
    if (!read.ok()) return read.status();
    *text = *read;
  }
  return keys;
}

absl::StatusOr<std::string> Bucket::Get(const std::string& key, const Query& query,
                                        const std::vector<std::string>& headers, const Deadline& deadline) {
  auto body = GetOnce(key, query, headers, deadline);
  for (const Duration pause : {50ms, 200ms, 800ms}) {
    // An attempt that runs into the deadline would replace the error with a timeout.
    if (!IsBusyOrDisconnected(body.status()) || deadline.Left() < 2 * pause) break;
    Deadline::In(pause).Sleep();
    body = GetOnce(key, query, headers, deadline);
  }
  return body;
}

absl::StatusOr<std::string> Bucket::GetOnce(const std::string& key, const Query& query,
                                            const std::vector<std::string>& headers, const Deadline& deadline) {
  refusal_code_.clear();
  auto keys = Keys(deadline);
  if (!keys.ok()) return Named(keys.status());
  for (const std::string* secret : {&keys->access, &keys->secret, &keys->session_token}) NoteSecret(*secret);
  const Url url = UrlOf(options_.url);
  const std::string subdomain = options_.virtual_host ? options_.bucket + "." : "";
  const std::string top = url.scheme + "://" + subdomain + url.authority;
  S3Request request{subdomain + HostOf(url), options_.virtual_host ? "/" : "/" + PercentEncoded(options_.bucket),
                    query};
  if (!key.empty()) request.path += (options_.virtual_host ? "" : "/") + PercentEncoded(key, "/");
  for (bool again = false;; again = true) {
    HttpCall call{.url = top + request.path + (query.empty() ? "" : "?" + S3Query(request))};
    if (!keys->access.empty()) call.headers = S3Sign(request, *keys, region_, Now::Read().unix_seconds);
    call.headers.insert(call.headers.end(), headers.begin(), headers.end());
    auto reply = client_.Ask(call, deadline.AtMost(options_.timeout));
    if (absl::IsDeadlineExceeded(reply.status()) && !deadline.Over())
      return Named(Reworded(reply.status(), std::string(reply.status().message()) + " (see s3.timeout)"));
    if (!reply.ok()) return Named(reply.status());
    if (reply->code == 200 || reply->code == 206) return std::move(reply->body);
    const S3Error refusal = ReadS3Error(reply->code, reply->body, client_.trace().location);
    refusal_code_ = refusal.code;
    if (absl::IsUnauthenticated(refusal.status)) DiscardKeysOfProcess(options_.credential_process);
    if (again || refusal.region.empty() || refusal.region == region_) return Named(refusal.status);
    Log(Level::kWarn, "the bucket is in another region than configured",
        {{"bucket", options_.bucket}, {"region", refusal.region}});
    region_ = refusal.region;
  }
}

absl::StatusOr<std::string> Bucket::GetRange(const BackupFile& file, std::int64_t begin, std::int64_t end,
                                             const Deadline& deadline) {
  std::vector<std::string> headers = {RangeHeader(begin, end), "If-Match: \"" + file.version + "\""};
  if (accepts_gzip_) headers.push_back(kAsStored);
  auto piece = Get(KeyOf(file.name), {}, headers, deadline);
  const bool has_wrong_size = piece.ok() && std::ssize(*piece) != end - begin;
  if (!has_wrong_size || !accepts_gzip_ || !client_.header("Content-Encoding")) return piece;
  accepts_gzip_ = false;
  return GetRange(file, begin, end, deadline);
}

absl::StatusOr<S3Page> Bucket::GetPage(const Query& query, const Deadline& deadline) {
  auto answer = Get("", query, {}, deadline);
  if (answer.ok()) {
    auto page = ReadS3Page(*answer);
    return page.ok() ? page : Named(page.status());
  }
  // A listing involves no key, unless the server took the bucket's name for one.
  if (refusal_code_ == "NoSuchKey")
    return absl::InvalidArgumentError(
        std::string(answer.status().message()) +
        ". Does `url` have the bucket in its host? Leave it out there, or set `addressing: virtual`");
  // A 404 from a proxy does not prove that the bucket is gone.
  if (absl::IsNotFound(answer.status()) && refusal_code_ != "NoSuchBucket")
    return absl::DataLossError(answer.status().message());
  return answer.status();
}

absl::Status Bucket::ListObjects(const std::string& prefix, Reach reach, const VisitObject& visit,
                                 const Deadline& deadline) {
  std::string token;
  std::string after;  // If set, the listing continues after this key instead of with the token.
  while (true) {
    Query query = {{"list-type", "2"}, {"encoding-type", "url"}, {"prefix", prefix}};
    if (reach == Reach::kFolder) query.emplace_back("delimiter", "/");
    if (!after.empty()) query.emplace_back("start-after", after);
    // Only the first listing API has no tokens. Cloudflare R2 rejects its parameter beside those of the second.
    if (!after.empty() && token.empty()) query.emplace_back("marker", after);
    if (after.empty() && !token.empty()) query.emplace_back("continuation-token", token);
    auto page = GetPage(query, deadline);
    if (!page.ok()) return page.status();
    if (!after.empty() && !page->objects.empty() && page->objects.front().key <= after) {
      if (token.empty())
        return Named(absl::DataLossError("the listing is incomplete, and the server does not continue it"));
      can_skip_ = false;
      after.clear();
      continue;
    }
    after = page->next.empty() && !page->objects.empty() ? page->objects.back().key : "";
    std::string unwanted;
    for (S3Object& object : page->objects)
      if (object.key.starts_with(prefix) && !object.key.ends_with('/')) unwanted = visit(object);
    if (page->is_last) return absl::OkStatus();
    if (!unwanted.empty() && can_skip_) after = std::max(after, unwanted + "~");
    if (after.empty() && (page->next.empty() || page->next == token))
      return Named(absl::DataLossError("the listing is incomplete, and has no new continuation token"));
    token = std::move(page->next);
  }
}

absl::Status Bucket::ForEach(const Visit& visit, const Deadline& deadline) {
  cut_names_ = 0;
  subfolder_.clear();
  bool has_match = false;
  // The folder of the latest plain base backup. Its label is listed before its data.
  std::optional<std::string> cluster;
  auto add = [&](S3Object& object) -> std::string {
    if (BaseName(object.key) == "backup_label") cluster = FolderOf(object.key);
    if (cluster && object.key.starts_with(*cluster)) {
      const std::size_t slash = object.key.find('/', cluster->size());
      if (slash != object.key.npos && IsSubfolderOfCluster(object.key.substr(cluster->size(), slash - cluster->size())))
        return object.key.substr(0, slash + 1);
    }
    std::string name = object.key.substr(options_.prefix.size());
    cut_names_ += name.starts_with('/');
    std::optional<BackupFile> file;
    if (const auto match = MatchBackup(names_, name))
      file = ListedFile(std::move(name), object.bytes, object.modified, std::move(object.etag), *match);
    else if (!has_match && subfolder_.empty())
      subfolder_ = SubfolderOfBackup(names_, name);
    has_match |= file.has_value();
    visit(file ? &*file : nullptr);
    return "";
  };
  return ListObjects(options_.prefix, Reach::kTree, add, deadline);
}

absl::Status Bucket::Walk(const std::string& folder, Reach reach, const VisitFile& visit, const Deadline& deadline) {
  const std::string prefix = KeyOf(folder);
  auto add = [&](S3Object& object) {
    const std::string name = object.key.substr(prefix.size());
    if (reach != Reach::kFolder || name.find('/') == name.npos)
      visit({folder + name, object.bytes, object.modified, object.modified, std::move(object.etag)});
    return std::string();
  };
  return ListObjects(prefix, reach, add, deadline);
}

// Barman's data lies beside the folder of its metadata, and S3 does not resolve "..".
std::string Bucket::KeyOf(const std::string& name) const {
  std::string key = options_.prefix + name;
  if (const std::size_t up = key.find("/../"); up != key.npos) {
    const std::size_t begin = FolderOf(std::string_view(key).substr(0, up)).size();
    key.erase(begin, up + 4 - begin);
  }
  return key;
}

std::string Bucket::Hint() const {
  const std::string& prefix = options_.prefix;
  if (!subfolder_.empty() && subfolder_ != "/")
    return "files that match `names` are in a subfolder; set `prefix` to '" + prefix + subfolder_ + "'";
  if (cut_names_ > 0) return "`prefix` needs a / at its end: '" + prefix + "/'";
  return prefix.starts_with('/') ? "`prefix` must not begin with a /: '" + prefix + "'" : "";
}

// The wait for the first byte does not count, because a smaller range would not shorten it.
void Bucket::AdaptPieceSize() {
  const Duration took = client_.trace().phases.at(static_cast<std::size_t>(HttpPhase::kTransfer));
  const Duration wanted = std::min(kLongestPieceTime, options_.timeout / 5);
  const double factor = Seconds(wanted) / Seconds(std::max<Duration>(took, 1ms));
  const auto bytes = static_cast<std::int64_t>(factor * static_cast<double>(piece_bytes_));
  piece_bytes_ = std::clamp(bytes, kMinPieceBytes, kPieceBytes);
}

absl::StatusOr<std::size_t> Bucket::Read(const BackupFile& file, std::int64_t offset, char* to, std::size_t size,
                                         const Deadline& deadline) {
  const bool have = piece_file_ == file && offset >= piece_offset_ &&
                    offset < piece_offset_ + static_cast<std::int64_t>(piece_.size());
  if (!have) {
    const std::int64_t end = std::min(offset + std::min(piece_bytes_, max_piece_bytes_), file.bytes);
    auto piece = GetRange(file, offset, end, deadline);
    if (absl::IsDeadlineExceeded(piece.status())) piece_bytes_ = kMinPieceBytes;
    if (!piece.ok()) return piece.status();
    if (end - offset == piece_bytes_) AdaptPieceSize();
    if (static_cast<std::int64_t>(piece->size()) != end - offset)
      return Named(absl::DataLossError(file.name + ": the response is not the requested range"));
    piece_ = *std::move(piece);
    piece_file_ = file;
    piece_offset_ = offset;
  }
  const std::string_view rest = std::string_view(piece_).substr(static_cast<std::size_t>(offset - piece_offset_));
  const std::size_t got = std::min(size, rest.size());
  std::memcpy(to, rest.data(), got);
  return got;
}

absl::Status Bucket::TryToRead(const BackupFile& file, const Deadline& deadline) {
  if (file.bytes == 0) return absl::OkStatus();
  return Get(KeyOf(file.name), {}, {RangeHeader(0, 1), kAsStored}, deadline).status();
}

absl::StatusOr<std::string> Bucket::ReadStart(const std::string& name, std::size_t bytes, const Deadline& deadline) {
  std::vector<std::string> headers = {RangeHeader(0, static_cast<std::int64_t>(bytes))};
  if (name.ends_with(".gz")) headers.push_back(kAsStored);  // A text, such as a list of checksums, may be unpacked.
  auto text = Get(KeyOf(name), {}, headers, deadline);
  // With the right to list only a prefix, S3 denies access to objects that do not exist.
  return absl::IsPermissionDenied(text.status()) ? absl::NotFoundError(text.status().message()) : text;
}
