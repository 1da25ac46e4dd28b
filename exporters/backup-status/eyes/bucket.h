#pragma once
#include <string>

#include "common/http/client.h"
#include "exporters/backup-status/eyes/s3_answers.h"
#include "exporters/backup-status/eyes/s3_sign.h"
#include "exporters/backup-status/eyes/source.h"

// Backups as objects below a prefix in S3. It needs the right to list that prefix and, to check contents, to read
// objects. It never writes.
class Bucket : public Source {
 public:
  static constexpr std::int64_t kPieceBytes = 4 << 20;

  // Read() requests up to `max_piece_bytes` at once, and less over a slow link.
  Bucket(S3Options options, FileNames names, std::int64_t max_piece_bytes = kPieceBytes);
  absl::Status ForEach(const Visit& visit, const Deadline& deadline) override;
  absl::StatusOr<std::size_t> Read(const BackupFile& file, std::int64_t offset, char* to, std::size_t size,
                                   const Deadline& deadline) override;
  absl::Status TryToRead(const BackupFile& file, const Deadline& deadline) override;
  absl::StatusOr<std::string> ReadStart(const std::string& name, std::size_t bytes, const Deadline& deadline) override;
  absl::Status Walk(const std::string& folder, Reach reach, const VisitFile& visit, const Deadline& deadline) override;
  std::string Hint() const override;

 private:
  using Query = std::vector<std::pair<std::string, std::string>>;
  // Returns the body for `key`, or for the bucket if that is empty. A busy server or a broken connection gets a few
  // more attempts within about a second, so that one failed request does not discard a long listing.
  absl::StatusOr<std::string> Get(const std::string& key, const Query& query, const std::vector<std::string>& headers,
                                  const Deadline& deadline);
  // Makes one of those attempts. It takes two requests if the bucket is in another region.
  absl::StatusOr<std::string> GetOnce(const std::string& key, const Query& query,
                                      const std::vector<std::string>& headers, const Deadline& deadline);
  // Returns the stored bytes from `begin` to before `end`, if the server supports ranges.
  absl::StatusOr<std::string> GetRange(const BackupFile& file, std::int64_t begin, std::int64_t end,
                                       const Deadline& deadline);
  // Calls visit() for each object whose key begins with `prefix`. The result is OK only after the last of them. visit()
  // may return a folder whose other objects are of no interest, and the listing then skips their pages.
  using VisitObject = std::function<std::string(S3Object&)>;
  absl::Status ListObjects(const std::string& prefix, Reach reach, const VisitObject& visit, const Deadline& deadline);
  void AdaptPieceSize();
  std::string KeyOf(const std::string& name) const;
  absl::StatusOr<S3Page> GetPage(const Query& query, const Deadline& deadline);
  absl::StatusOr<S3Keys> Keys(const Deadline& deadline) const;
  absl::Status Named(const absl::Status& status) const;

  const S3Options options_;
  const std::int64_t max_piece_bytes_;
  std::int64_t piece_bytes_;  // What suits the speed of the link.
  std::string region_;
  std::string refusal_code_;  // Of the last request, as in S3Error.
  bool can_skip_ = true;      // The server supports start-after.
  bool accepts_gzip_ = true;  // No proxy has compressed a range.
  int cut_names_ = 0;         // Names in the last listing that began with a slash after the prefix.
  std::string subfolder_;     // The first of that listing below which a name would match.
  HttpClient client_;
  // The range that was fetched last. It is larger than one Read(), because each request takes time.
  std::string piece_;
  BackupFile piece_file_;
  std::int64_t piece_offset_ = 0;
};
