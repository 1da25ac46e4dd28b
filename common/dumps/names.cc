#include "common/dumps/names.h"

#include <algorithm>
#include <initializer_list>
#include <string>

#include "common/text/strings.h"

namespace {

bool HasEnding(std::string_view name, std::initializer_list<std::string_view> endings) {
  return std::any_of(endings.begin(), endings.end(), [&](std::string_view ending) { return name.ends_with(ending); });
}

}  // namespace

bool IsNamedLikeDump(std::string_view name) {
  const std::string dotted = AsciiLower(BaseName(name)) + ".";
  auto has = [&](const DumpEnding& ending) { return dotted.find(std::string(ending.text) + ".") != dotted.npos; };
  return std::any_of(std::begin(kDumpEndings), std::end(kDumpEndings), has) && !IsNamedLikeSideFile(name) &&
         !IsTemporaryName(name);
}

bool IsChecksumName(std::string_view name) {
  return HasEnding(name, {".sha1", ".sha224",  ".sha256", ".sha384", ".sha512", ".md5",    ".b2",
                          ".b3",   ".sfv",     "256sum",  "512sum",  "md5sum",  "sha1sum", "b2sum",
                          ".sig",  ".minisig", "SUMS",    "256sums", "512sums", "md5sums"});
}

bool IsNamedLikeSideFile(std::string_view name) {
  const std::string last = AsciiLower(BaseName(name));
  const bool is_rotated_log = last.find(".log.") != last.npos || last.find(".log-") != last.npos;
  return IsChecksumName(name) || is_rotated_log || last.starts_with("readme") ||
         HasEnding(last, {".log", ".err", ".out",     ".sh",    ".py",   ".pl",   ".pid",  ".lock",
                          ".md",  ".txt", ".json",    ".html",  ".yml",  ".yaml", ".conf", ".cfg",
                          ".ini", ".env", ".service", ".timer", ".info", ".done", ".ok"});
}

bool IsTemporaryName(std::string_view name) {
  return HasEnding(name, {".partial", ".part", ".tmp", ".filepart", ".swp", ".in_progress", ".inprogress",
                          ".incomplete", ".uploading"});
}

std::optional<std::string_view> TarStemOf(std::string_view name) {
  const std::size_t ending = std::min(name.find(".tar"), name.find(".tgz"));
  if (ending == name.npos || IsNamedLikeSideFile(name) || IsTemporaryName(name)) return std::nullopt;
  return name.substr(0, ending);
}

bool IsPartOfDirectoryDump(std::string_view name) {
  name = BaseName(name);
  if (name == "toc.dat") return true;
  for (std::string_view compression : {".gz", ".lz4", ".zst"})
    if (name.ends_with(compression)) name.remove_suffix(compression.size());
  const bool is_list = name.starts_with("blobs") && name.ends_with(".toc");
  if (!is_list && !name.ends_with(".dat")) return false;
  name.remove_suffix(4);
  if (name.starts_with("blob")) name.remove_prefix(std::min(name.find_first_not_of("blobs_"), name.size()));
  return name.find_first_not_of("0123456789") == name.npos && (is_list || !name.empty());
}

bool HasRows(std::string_view name) {
  name = BaseName(name);
  return IsPartOfDirectoryDump(name) && name[0] >= '0' && name[0] <= '9';
}
