#include "exporters/backup-status/eyes/format_checks.h"

#include <string.h>

#include <algorithm>

#include "common/dumps/signatures.h"

namespace {

constexpr std::size_t kTail = 4096;

// The lines that open and close a dump begin like this. They follow a line with only "--", unlike a row of a table.
constexpr std::string_view kAbout = "-- PostgreSQL database ";
constexpr std::size_t kBefore = 4, kBehind = 40;

// Whether the line at `at` follows one that is "--".
bool FollowsDashes(std::string_view text, std::size_t at) {
  const std::string_view before = text.substr(0, at);
  return before.ends_with("--\n") || before.ends_with("--\r\n");
}

}  // namespace

void DumpEnd::Count(std::size_t until) {
  const std::string_view text = work_;
  while (searched_ < until) {
    const void* found = memmem(text.data() + searched_, text.size() - searched_, kAbout.data(), kAbout.size());
    const std::size_t at =
        found == nullptr ? text.npos : static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
    if (at >= until) break;
    searched_ = at + kAbout.size();
    if (!FollowsDashes(text, at)) continue;
    std::string_view about = text.substr(searched_);
    const bool cluster = about.starts_with("cluster ");
    if (cluster) about.remove_prefix(8);
    if (!about.starts_with("dump")) continue;
    const bool ends = about.substr(4).starts_with(" complete");
    if (cluster)
      cluster_open_ = !ends;
    else
      open_ += ends ? -1 : 1;
    ended_ += ends;
    has_database_ = has_database_ || !cluster;
  }
  searched_ = std::max(searched_, until);
}

void DumpEnd::Add(std::string_view piece) {
  if (piece.empty()) return;
  if (head_.size() < kFormatHeadBytes) {
    const std::size_t from = head_.size() - std::min(head_.size(), kClusterDumpLine.size() + 1);
    head_.append(piece.substr(0, kFormatHeadBytes - head_.size()));
    Begin(from, false);
  }
  const bool zeros = memchr(piece.data(), 0, piece.size()) != nullptr;
  has_hole_ = has_hole_ || zeros;
  only_zeros_ = only_zeros_ && zeros && piece.find_first_not_of('\0') == piece.npos;
  if (piece.size() >= kTail) tail_.clear();
  tail_.append(piece.substr(piece.size() - std::min(piece.size(), kTail)));
  if (tail_.size() > 2 * kTail) tail_.erase(0, tail_.size() - kTail);
  // Only dumps need to be searched.
  if (head_.size() == kFormatHeadBytes && !is_dump_) return;
  work_.append(piece);
  lines_ += messages_.Search(std::string_view(work_).substr(lines_));
  if (work_.size() <= searched_ + kBehind + kAbout.size()) return;
  Count(work_.size() - kBehind - kAbout.size());
  const std::size_t done = std::min(lines_, searched_ - std::min(searched_, kBefore + kAbout.size()));
  work_.erase(0, done);
  searched_ -= done;
  lines_ -= done;
}

void DumpEnd::Finish() {
  Begin(head_.size() - std::min(head_.size(), kClusterDumpLine.size()), true);
  Count(work_.size());
  messages_.Finish(std::string_view(work_).substr(lines_));
  only_zeros_ = only_zeros_ && !head_.empty();
}

// A script may have written a long preamble before the dump.
void DumpEnd::Begin(std::size_t from, bool ended) {
  for (std::string_view line : {kDatabaseDumpLine, kClusterDumpLine})
    is_dump_ = is_dump_ || FindLine(head_, line, from, ended) != head_.npos;
}

bool DumpEnd::EndsWithStatement() const {
  const std::string_view text = tail_;
  const std::size_t last = text.find_last_not_of(" \t\r\n");
  if (last == text.npos || text[last] == ';' || text.substr(0, last + 1).ends_with("*/")) return true;
  const std::size_t line = text.rfind('\n', last) + 1;  // npos + 1 is 0
  return text.substr(line).starts_with("--") || text.substr(line).starts_with("\\");
}
