#include "common/secret.h"

#include <sys/stat.h>

#include <set>

#include "common/guarded.h"
#include "common/log.h"
#include "common/system/file.h"
#include "common/text/known_secrets.h"
#include "common/text/strings.h"

namespace {

constexpr std::size_t kMaxSecretBytes = 64 << 10;
constexpr std::size_t kMaxFiles = 1000;

void WarnIfOpenToAll(const std::string& file) {
  if (file.starts_with("/run/secrets/")) return;  // those of a container have mode 0444, and nobody else sees them
  static auto* warned = new Guarded<std::set<std::string>>();  // threads may outlive main
  struct stat status {};
  if (stat(file.c_str(), &status) != 0 || (status.st_mode & S_IROTH) == 0) return;
  bool news = warned->With([&](std::set<std::string>& files) {
    return files.size() < kMaxFiles && files.insert(file).second;
  });
  if (news) Log(Level::kWarn, "a secret file is readable by all users", {{"file", file}});
}

}  // namespace

absl::StatusOr<std::string> ReadSecret(const std::string& file) {
  auto text = ReadFile(file, kMaxSecretBytes);
  if (!text.ok()) return text;
  WarnIfOpenToAll(file);
  if (text->starts_with("\xef\xbb\xbf")) text->erase(0, 3);  // a byte order mark, as some editors write it
  // Blank lines at the end are an editor's. Blanks in the secret's own line may belong to it.
  const std::size_t line_end = text->find_first_of("\r\n", text->find_last_not_of(kWhitespace) + 1);
  if (line_end != text->npos) text->resize(line_end);
  if (text->empty()) return absl::InvalidArgumentError("is empty");
  if (text->find('\n') != text->npos) return absl::InvalidArgumentError("has more than one line");
  if (text->find('\0') != text->npos) return absl::InvalidArgumentError("has a zero byte");
  NoteSecret(*text);
  return text;
}

absl::StatusOr<std::string> Secret::Read() const {
  NoteSecret(value);
  if (file.empty()) return value;
  auto secret = ReadSecret(file);
  if (secret.ok()) return secret;
  return absl::InvalidArgumentError(file + " " + std::string(secret.status().message()));
}
