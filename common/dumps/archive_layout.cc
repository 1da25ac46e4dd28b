#include "common/dumps/archive_layout.h"

#include <algorithm>

#include "common/dumps/names.h"

namespace {

constexpr long kFoldersWithoutDump = 3;  // How deep dumps are expected in an archive that has none.
constexpr std::size_t kMaxArchiveFolders = 100'000;

std::string_view WithoutDotFolder(std::string_view member) { return member.substr(member.starts_with("./") ? 2 : 0); }

long FoldersIn(std::string_view member) { return std::ranges::count(WithoutDotFolder(member), '/'); }

}  // namespace

void ArchiveLayout::AddFile(std::string_view member) {
  const std::string folder(FolderOf(WithoutDotFolder(member)));
  if (has_only_data_.size() >= kMaxArchiveFolders && !has_only_data_.contains(folder)) return;
  const bool is_data = IsPartOfDirectoryDump(member) && BaseName(member) != "toc.dat";
  has_only_data_.try_emplace(folder, true).first->second &= is_data;
}

void ArchiveLayout::AddDump(std::string_view member) {
  deepest_dump_ = std::max(deepest_dump_, std::optional(FoldersIn(member)));
}

bool ArchiveLayout::IsAmongDumps(std::string_view member) const {
  return FoldersIn(member) <= deepest_dump_.value_or(kFoldersWithoutDump);
}

std::vector<std::string> ArchiveLayout::FoldersWithoutToc() const {
  std::vector<std::string> folders;
  for (auto& [folder, has_only_data] : has_only_data_)
    if (has_only_data) folders.push_back(folder.empty() ? "." : folder.substr(0, folder.size() - 1));
  return folders;
}
