#include "common/app/flags.h"

#include <getopt.h>
#include <stdlib.h>

#include <algorithm>

#include "absl/strings/str_format.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/text/typed_value.h"

namespace {

bool IsOptional(const Flag& flag) { return flag.value_name.starts_with('['); }

std::string Dashed(const Flag& flag) {
  std::string value = IsOptional(flag)           ? "[=" + flag.value_name.substr(1)
                      : flag.value_name.empty() ? ""
                                                : "=" + flag.value_name;
  return "--" + flag.name + value;
}

// The kinds of values in which quotes and blanks mean nothing. In a query, a command or a secret they do.
constexpr std::string_view kKeywords[] = {"LEVEL", "FORMAT", "[connect]", "[json]"};
constexpr std::string_view kAmounts[] = {"DURATION", "N", "PERCENT", "SECONDS", "TIME"};
constexpr std::string_view kLocations[] = {"ADDRESS", "DIR", "DIRECTORY", "FILE", "FOLDER", "PATH", "URL"};

// An empty keyword or amount, as an unset variable leaves it, keeps the default.
std::string MeantValue(const Flag& flag, std::string_view typed) {
  const bool is_keyword = std::ranges::count(kKeywords, flag.value_name) > 0;
  if (!is_keyword && std::ranges::count(kAmounts, flag.value_name) == 0)
    return std::string(std::ranges::count(kLocations, flag.value_name) > 0 ? BareValue(typed) : typed);
  const std::string_view bare = BareValue(typed);
  if (bare.empty()) return IsOptional(flag) ? "true" : flag.value;
  return is_keyword ? AsciiLower(bare) : std::string(bare);
}

constexpr int kFirstFlag = 256;  // what getopt returns for flags[0]: above all characters

std::vector<option> LongOptions(const std::vector<Flag>& flags) {
  std::vector<option> options;
  for (const Flag& flag : flags) {
    int argument = flag.value_name.empty() ? no_argument
                   : IsOptional(flag)      ? optional_argument
                                           : required_argument;
    const int id = kFirstFlag + static_cast<int>(&flag - flags.data());
    options.push_back({flag.name.c_str(), argument, nullptr, id});
    if (!flag.alias.empty()) options.push_back({flag.alias.c_str(), argument, nullptr, id});
  }
  options.push_back({nullptr, 0, nullptr, 0});
  return options;
}

// "web.port" of "--web.port=1".
std::string_view NameIn(std::string_view argument) {
  argument.remove_prefix(std::min<std::size_t>(argument.find_first_not_of('-'), argument.size()));
  return argument.substr(0, argument.find('='));
}

absl::Status Refused(const std::string& argument, int option, const std::vector<Flag>& flags) {
  std::string name(NameIn(argument)), given = argument.substr(0, argument.find('='));
  auto flag = std::find_if(flags.begin(), flags.end(), [&](auto& f) { return f.name == name; });
  if (flag == flags.end()) {
    return absl::InvalidArgumentError("unknown flag " + given + " (see --help)");
  }
  return absl::InvalidArgumentError(option == ':' ? "flag " + Dashed(*flag) + " needs a value"
                                                  : "flag --" + name + " takes no value");
}

// Appends operands to `operands`. Without that list the first one is an error.
absl::Status ParseArguments(int argc, char** argv, std::vector<Flag>& flags, std::vector<std::string>* operands) {
  std::vector<option> options = LongOptions(flags);
  opterr = 0;
  optind = 0;  // glibc: start afresh
  constexpr int kOperand = 1;  // what getopt returns for one, if its options begin with '-'
  while (true) {
    int at = std::max(optind, 1);
    int index = 0;
    int got = getopt_long_only(argc, argv, operands ? "-:" : "+:", options.data(), &index);
    if (got == -1) break;
    if (got == kOperand && operands) {
      operands->push_back(optarg);
      continue;
    }
    // getopt takes abbreviations: they would change their meaning when a flag is added.
    if (got < kFirstFlag || NameIn(argv[at]) != options[index].name) return Refused(argv[at], got, flags);
    Flag& flag = flags[got - kFirstFlag];
    bool given = optarg != nullptr && (*optarg != '\0' || !IsOptional(flag));
    const bool again = flag.repeats && !flag.given.empty();
    flag.given.push_back(given ? MeantValue(flag, optarg) : "true");
    flag.value = (again ? flag.value + "," : "") + flag.given.back();
  }
  if (optind >= argc) return absl::OkStatus();
  if (!operands) return absl::InvalidArgumentError("unexpected argument '" + RedactedValue(argv[optind]) + "'");
  operands->insert(operands->end(), argv + optind, argv + argc);
  return absl::OkStatus();
}

}  // namespace

absl::Status ParseFlags(int argc, char** argv, std::vector<Flag>& flags) {
  return ParseArguments(argc, argv, flags, nullptr);
}

absl::StatusOr<std::vector<std::string>> ParseCommandLine(const std::vector<std::string_view>& words,
                                                          std::vector<Flag>& flags) {
  std::vector<std::string> arguments = {"program"};
  arguments.insert(arguments.end(), words.begin(), words.end());
  std::vector<char*> argv = ArgumentPointers(arguments);
  std::vector<std::string> operands;
  const absl::Status status = ParseArguments(static_cast<int>(arguments.size()), argv.data(), flags, &operands);
  if (!status.ok()) return status;
  return operands;
}

std::string Usage(std::string_view program, std::string_view summary,
                  const std::vector<Flag>& flags) {
  return absl::StrFormat("%s: %s\n\nFlags:\n", program, summary) + FlagHelp(flags);
}

std::string FlagHelp(const std::vector<Flag>& flags) {
  std::string text;
  std::size_t width = 0;
  for (const Flag& flag : flags) width = std::max(width, Dashed(flag).size());
  for (const Flag& flag : flags) {
    text += absl::StrFormat("  %-*s  %s", static_cast<int>(width), Dashed(flag), flag.help);
    if (!flag.value.empty()) text += " [" + flag.value + "]";
    text += '\n';
  }
  return text;
}

const Flag& FindFlag(const std::vector<Flag>& flags, std::string_view name) {
  for (const Flag& flag : flags) {
    if (flag.name == name) return flag;
  }
  abort();  // a mistake of the program, not of its user
}

const std::string& Value(const std::vector<Flag>& flags, std::string_view name) {
  return FindFlag(flags, name).value;
}
