#include "exporters/sentinelctl/command.h"

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <cstdio>
#include <cstdlib>

#include "common/system/errors.h"
#include "common/text/known_secrets.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/verdict/words.h"

namespace sentinelctl {
namespace {

absl::Status OptionError(std::string_view name, const std::string& problem) {
  return absl::InvalidArgumentError("--" + std::string(name) + " " + problem);
}

// Whether `text` is not empty and consists of letters, digits and the given characters.
bool IsName(std::string_view text, std::string_view punctuation) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) || punctuation.find(c) != punctuation.npos;
  });
}

absl::Status ReadSelector(CommandLine& command) {
  for (const std::string& pair : FindFlag(command.flags, "select").given) {
    const std::size_t equals = pair.find('=');
    if (equals == pair.npos || !IsName(pair.substr(0, equals), "_"))
      return OptionError("select", "needs LABEL=VALUE, not '" + pair + "'");
    if (!command.selector.emplace(pair.substr(0, equals), pair.substr(equals + 1)).second)
      return OptionError("select", "names the label " + pair.substr(0, equals) + " twice");
  }
  if (command.Has("select") && !command.Has("prometheus")) return OptionError("select", "needs --prometheus");
  return absl::OkStatus();
}

absl::Status ReadKeptLabels(CommandLine& command) {
  for (const std::string& label : FindFlag(command.flags, "keep-label").given) {
    if (!IsName(label, "_")) return OptionError("keep-label", "needs the name of a label, not '" + label + "'");
    const bool separates_observers = label == "job" || label == "instance";
    if (separates_observers || TargetLabels({{{label, "x"}}, {}}).empty())
      return OptionError("keep-label", "needs a label that separates environments, which " + label + " does not");
    command.kept_labels.insert(label);
  }
  if (command.Has("keep-label") && !command.Has("prometheus")) return OptionError("keep-label", "needs --prometheus");
  return absl::OkStatus();
}

absl::Status ReadHeaders(CommandLine& command) {
  for (const std::string& header : FindFlag(command.flags, "header").given) {
    const std::string name = header.substr(0, header.find(':'));
    if (name == header || !IsName(name, "-_")) return OptionError("header", "needs 'NAME: VALUE'");
    if (EqualsIgnoringCase(name, "Authorization"))
      return OptionError("header",
                         "takes no credentials, because other users could read them; see --bearer-token-file");
    NoteSecret(Trim(std::string_view(header).substr(name.size() + 1)));
    command.access.headers.push_back(header);
  }
  if (command.Has("tenant")) command.access.headers.push_back("X-Scope-OrgID: " + command.Get("tenant"));
  return absl::OkStatus();
}

// A file on the command line overrides both variables.
absl::StatusOr<std::string> ReadCredential(const CommandLine& command, std::string_view flag, const char* variable) {
  if (command.Has(flag)) return Secret{"", command.Get(flag)}.Read();
  const char* value = command.Has("login") || command.Has("bearer-token-file") ? nullptr : std::getenv(variable);
  return std::string(value == nullptr ? "" : value);
}

absl::Status ReadCredentials(CommandLine& command) {
  const auto login = ReadCredential(command, "login", "SENTINELCTL_LOGIN");
  if (!login.ok()) return login.status();
  const auto token = ReadCredential(command, "bearer-token-file", "SENTINELCTL_TOKEN");
  if (!token.ok()) return token.status();
  command.access.bearer_token = *token;
  if (login->empty()) return absl::OkStatus();
  if (!token->empty()) return absl::InvalidArgumentError("a login and a bearer token exclude each other");
  const std::size_t colon = login->find(':');
  if (colon == 0 || colon == login->npos)
    return absl::InvalidArgumentError((command.Has("login") ? command.Get("login") : "$SENTINELCTL_LOGIN") +
                                      " is not \"user:password\"");
  command.access.login = {login->substr(0, colon), login->substr(colon + 1)};
  return absl::OkStatus();
}

absl::Status ReadServer(CommandLine& command) {
  if (command.Has("key-file") && !command.Has("cert-file")) return OptionError("key-file", "needs --cert-file");
  command.access.tls.ca_file = command.Get("ca-file");
  command.access.tls.cert_file = command.Get("cert-file");
  command.access.tls.key_file = command.Get("key-file");
  const auto url = ServerUrl("prometheus", command.Get("prometheus"));
  if (url.ok()) command.prometheus = *url;
  return url.status();
}

std::vector<Flag> WithConnectionFlags(std::vector<Flag> flags) {
  const Flag connection[] = {
      {"prometheus", "URL", "Prometheus, or a server with its query API"},
      {"select", "LABEL=VALUE", "use only series with this label, such as namespace=prod; repeatable"},
      {"keep-label", "LABEL", "a further label that separates environments, such as cluster; repeatable"},
      {"login", "FILE", "a file with user:password; default: $SENTINELCTL_LOGIN, then ~/.netrc"},
      {"bearer-token-file", "FILE", "a file with a bearer token; default: $SENTINELCTL_TOKEN"},
      {"tenant", "ID", "the header X-Scope-OrgID, for Mimir and Cortex"},
      {"header", "HEADER", "another header, such as 'THANOS-TENANT: shop'; repeatable"},
      {"ca-file", "FILE", "the CAs to trust; default: those of the system"},
      {"cert-file", "FILE", "a client certificate"},
      {"key-file", "FILE", "its key, unless the certificate's file contains it"}};
  flags.insert(flags.end(), std::begin(connection), std::end(connection));
  return flags;
}

}  // namespace

std::string OptionHelp(std::vector<Flag> flags) { return FlagHelp(WithConnectionFlags(std::move(flags))); }

absl::StatusOr<CommandLine> ReadCommandLine(const std::vector<std::string_view>& words, std::vector<Flag> flags) {
  flags = WithConnectionFlags(std::move(flags));
  auto operands = ParseCommandLine(words, flags);
  if (!operands.ok()) return operands.status();
  for (const Flag& flag : flags)
    if (std::count(flag.given.begin(), flag.given.end(), "") > 0) return OptionError(flag.name, "needs a value");
  CommandLine command{std::move(flags), *std::move(operands)};
  for (const auto read : {ReadServer, ReadSelector, ReadKeptLabels, ReadHeaders, ReadCredentials})
    if (const absl::Status status = read(command); !status.ok()) return status;
  return command;
}

absl::StatusOr<std::string> ServerUrl(std::string_view name, std::string url) {
  if (url.find('@') != url.npos)
    return OptionError(name, "takes no user or password, because other users could read them; see --login");
  if (url.find_first_of("?#") != url.npos) return OptionError(name, "takes no query");
  while (url.ends_with('/')) url.pop_back();
  return url;
}

void Warn(std::string_view message) { std::fprintf(stderr, "sentinelctl: %s\n", Redacted(OneLine(message)).c_str()); }

Result Fail(std::string_view message) {
  Warn(message);
  return Result::kUnknown;
}

Result Fail(const absl::Status& error) { return Fail(std::string(error.message())); }

Result Print(std::string text, Result result) {
  const auto is_control = [](unsigned char c) { return c < ' ' && c != '\n' && c != '\r' && c != '\t'; };
  std::replace_if(text.begin(), text.end(), is_control, ' ');
  const bool written = std::fwrite(text.data(), 1, text.size(), stdout) == text.size() && std::fflush(stdout) == 0;
  if (written) return result;
  // A reader such as head closes the pipe when it has enough, which needs no message.
  return errno == EPIPE ? Result::kUnknown : Fail(SystemError("cannot write the output", errno));
}

}  // namespace sentinelctl
