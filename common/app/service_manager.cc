#include "common/app/service_manager.h"

#include <grp.h>
#include <pwd.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cctype>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>

#include "common/system/descriptor.h"
#include "common/system/state_files.h"
#include "common/text/strings.h"

namespace {

// Returns the properties of the systemd unit, such as "User=...", one on each line.
std::string UnitProperties(const std::string& program) {
  const std::string command = "systemctl show -p User -p SupplementaryGroups -p EnvironmentFiles -p ExecStart " +
                              program + ".service 2>/dev/null";
  std::unique_ptr<FILE, int (*)(FILE*)> pipe(popen(command.c_str(), "r"), pclose);
  std::string text;
  for (int c; pipe && (c = fgetc(pipe.get())) != EOF;) text += static_cast<char>(c);
  return text;
}

// Returns the values of all lines with `key`. systemd prints one line for each environment file.
std::vector<std::string> ValuesOf(std::string_view key, const std::string& properties) {
  std::vector<std::string> values;
  for (std::string_view line : Split(properties, '\n')) {
    if (line.starts_with(key) && line.substr(key.size()).starts_with('='))
      values.emplace_back(line.substr(key.size() + 1));
  }
  return values;
}

std::vector<gid_t> GroupsOf(const passwd& user, const std::string& more) {
  std::vector<gid_t> groups(256);
  int count = static_cast<int>(groups.size());
  if (getgrouplist(user.pw_name, user.pw_gid, groups.data(), &count) < 0) count = 0;
  groups.resize(static_cast<std::size_t>(count));
  for (std::string_view name : SplitWords(more))
    if (const group* found = getgrnam(std::string(name).c_str())) groups.push_back(found->gr_gid);
  return groups;
}

}  // namespace

void NotifyServiceManager(const std::string& state) {
  const char* set = std::getenv("NOTIFY_SOCKET");
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const std::string path = set != nullptr ? set : "";
  if (path.size() < 2 || path.size() >= sizeof address.sun_path) return;
  std::memcpy(address.sun_path, path.data(), path.size());
  if (path[0] == '@') address.sun_path[0] = '\0';  // An abstract socket.
  const Descriptor socket(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path.size());
  sendto(socket.fd(), state.data(), state.size(), MSG_NOSIGNAL, reinterpret_cast<sockaddr*>(&address), size);
}

std::vector<std::pair<std::string, std::string>> ReadAssignments(std::string_view text) {
  std::vector<std::pair<std::string, std::string>> found;
  for (std::size_t at = 0; at < text.size(); ++at) {
    std::string line;
    std::size_t quoted_length = 0;  // The length up to the last quoted or escaped character, which is never trimmed.
    char quote = '\0';
    bool comment = false;
    for (; at < text.size() && (text[at] != '\n' || quote != '\0'); ++at) {
      const char c = text[at];
      const std::size_t equals = line.find('=');
      if (line.empty() && (c == '#' || c == ';')) comment = true;
      if (comment) continue;
      if (c == '\\' && quote != '\'' && at + 1 < text.size()) {
        if (text[++at] != '\n') line += text[at];
        quoted_length = line.size();
      } else if (quote != '\0' ? c == quote : equals != line.npos && (c == '"' || c == '\'')) {
        quote = quote != '\0' ? '\0' : c;
        quoted_length = line.size();
      } else if (quote != '\0' || !std::isspace(static_cast<unsigned char>(c)) ||
                 (!line.empty() && (equals != line.size() - 1 || quoted_length == line.size()))) {
        line += c;
      }
    }
    while (line.size() > quoted_length && std::isspace(static_cast<unsigned char>(line.back()))) line.pop_back();
    const std::size_t equals = line.find('=');
    if (comment || equals == line.npos) continue;
    found.emplace_back(Trim(std::string_view(line).substr(0, equals)), line.substr(equals + 1));
  }
  return found;
}

std::string BecomeService(const std::string& program, const std::string& file) {
  if (geteuid() != 0 || file.empty()) return "";
  const std::string properties = UnitProperties(program);
  auto only = [&](std::string_view key) {
    auto values = ValuesOf(key, properties);
    return values.empty() ? "" : values.front();
  };
  // The service is irrelevant for a file that it does not read.
  if (only("ExecStart").find("=" + file + " ") == std::string::npos) return "";
  const passwd* user = getpwnam(only("User").c_str());
  if (user == nullptr) return "";
  std::string message = "checking as the service: user " + std::string(user->pw_name);
  for (const std::string& listed : ValuesOf("EnvironmentFiles", properties)) {
    const std::string path = listed.substr(0, listed.find(" ("));
    auto text = ReadFileToString(path);
    if (!text.ok()) continue;
    for (auto& [name, value] : ReadAssignments(*text)) setenv(name.c_str(), value.c_str(), 0);
    message += ", variables of " + path;
  }
  const auto groups = GroupsOf(*user, only("SupplementaryGroups"));
  if (setgroups(groups.size(), groups.data()) != 0 || setgid(user->pw_gid) != 0 || setuid(user->pw_uid) != 0) return "";
  return message;
}
