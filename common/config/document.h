#pragma once
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "common/deadline.h"

// What config.cc makes of YAML and Fields reads: a tree with positions. Other code reads only foreign files with it.

// A list item or a key that is left out, because its ${?NAME} has no value.
struct ConfigOmission {
  int line = 0;
  std::string variable = {};
  std::string what = {};  // The name of the item. In a document, it is the whole phrase: "machine db1".
  bool is_unnamed = false;
  bool is_secret = false;  // Only secrets are missing from the item.
  bool is_whole_value = false;  // The variable is.
  int cause_line = 0, cause_column = 0;  // Of the variable.
};

struct ConfigNode {
  enum Kind { kNull, kScalar, kList, kMap };
  struct Entry {
    int line, column;  // of the key
    std::shared_ptr<ConfigNode> value;
  };
  Kind kind = kNull;
  int line = 1, column = 1;
  std::string value;                                  // kScalar, environment variables put in, credentials masked
  std::string with_credentials;                       // the value before that mask, if it HoldsCredentials()
  std::vector<std::shared_ptr<ConfigNode>> items;     // kList
  std::map<std::string, Entry, std::less<>> entries;  // kMap

  std::shared_ptr<std::vector<ConfigOmission>> omitted;  // kList; null if it has all its items

  std::string missing_variable;              // kNull, because this ${?NAME} has no value
  bool lacks_secret = false;                 // that variable's name or place in the value shows it to be a secret
  bool is_only_variable = false;             // that variable is the whole value
  bool is_left_empty = false;                // kScalar, and empty because its ${NAME:-} has no value
  bool is_empty_variable = false;            // kScalar, and its variables have yielded only blanks or quotes
  bool has_alias = false;                    // it has an anchor that is used
  bool is_secret = false;                    // its key may hold credentials
  bool handed_out = false;                   // as Fields: unknown keys are errors
  std::set<std::string, std::less<>> asked;  // the keys that it may have
};

struct ConfigDocument {
  struct Error {
    int line, column;  // 0: of the whole file
    std::string what;
  };
  // A value that may be used, but that no error may repeat, because it could be a secret under the wrong key.
  struct Hidden {
    std::string value;
    std::string shown;  // such as "${DB_PASSWORD}" or "app:***@db"
  };
  std::map<std::pair<int, int>, Hidden> hidden;  // by line and column
  std::set<std::string> secrets;                 // the values under the keys of secrets
  std::map<std::string, std::vector<std::string>> redacted_names;  // what was written, by key and redacted name
  std::string file;
  bool is_file = false;  // not the text that stands for "no file given"
  bool is_foreign = false;  // See ParseForeignYaml().
  std::shared_ptr<ConfigNode> root = std::make_shared<ConfigNode>();
  std::shared_ptr<ConfigDocument> included;  // See Fields::Include().
  std::vector<Error> errors, warnings;
  std::vector<ConfigOmission> omissions;
  bool broken = false;  // not YAML at all: what else is wrong with it is not worth saying

  void Add(int line, int column, std::string what) {
    if (!broken) errors.push_back({line, column, std::move(what)});
  }
};

// Parses `text` into a document named `file`. Nothing is thrown. For `list_key`, see Fields::FromText().
std::shared_ptr<ConfigDocument> ParseConfig(const std::string& file, std::string_view text, std::string_view list_key = "");
// Parses another program's file as Go's YAML library does: values are taken as they are written, the last of two equal
// keys counts, and so does only the first document. Its errors and warnings are complete, and need no Fields.
std::shared_ptr<ConfigDocument> ParseForeignYaml(const std::string& file, std::string_view text);

namespace config_internal {

// Puts environment variables into `text`, see config.h. Errors do not contain the text. NotFound names an
// optional variable that has no value.
absl::StatusOr<std::string> Expand(std::string_view text);
// The first variable in `text` whose name says that it holds a secret, or "".
std::string SecretVariableIn(std::string_view text);
// The first ${?NAME} in `text` that has no value and stands for a secret, such as the password in a URL, or "".
std::string MissingSecretIn(std::string_view text);
// Returns why a list item is left out, or nothing if it is complete.
std::optional<ConfigOmission> OmissionOf(const ConfigDocument& document, const ConfigNode& item);
// Fills the document's `omissions` from its tree, and warns of those that a secret has caused.
void CollectOmissions(ConfigDocument& document);
// Looks like a space, and is none to YAML.
constexpr std::string_view kNoBreakSpace = "\xC2\xA0";
// `text` with tabs and no-break spaces by their names, and '?' for what else is not printable.
std::string Printable(std::string_view text);
// `text` between single quotes, short and printable: for errors.
std::string Shown(std::string_view text);
// `key` up to a colon, an equals sign or the blank after "password": what follows was meant as a value.
std::string WithoutValue(std::string_view key);
// Like Shown(), for a key.
std::string ShownKey(std::string_view key);
// A whole or decimal number and nothing else.
absl::StatusOr<double> ParseNumber(std::string_view text);
// "5m", "250ms": as ParseDuration reads it.
std::string DurationText(Duration d);
// " (did you mean 'x'?)" for the known word that is nearest to `word`, "" if none is near.
std::string DidYouMean(std::string_view word, const std::set<std::string, std::less<>>& known);

// hints.cc finds typing errors in the text of a file, which the parser overlooks or describes badly. Lines count from 1.

// Whether a quote begins at `offset` in that line, and is not closed before the next key or item. The parser would take
// all that follows for its value, up to the next quote.
bool HasOpenQuote(const std::vector<std::string_view>& lines, int line, std::size_t offset);

// Returns what the parser's message leaves out, in parentheses, or "": what an editor does not show, up to line `last`,
// or a value in it or in the line before it that means something else to YAML.
std::string Hint(const std::vector<std::string_view>& lines, int last);

}  // namespace config_internal
