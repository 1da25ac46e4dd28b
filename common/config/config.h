#pragma once
#include <initializer_list>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "common/deadline.h"
#include "common/secret.h"

struct ConfigDocument;
struct ConfigNode;

// Strict YAML. Every error is one line that names file, line, column and key:
//   postgres-ha.yml:3:5: unknown key 'tmieout' (did you mean 'timeout'?)
//   postgres-ha.yml:3:14: timeout: not a duration: '5 parsecs' (like 250ms, 5s, 2m, 1h)
// In any value ${NAME} becomes the environment variable (unset: an error that names it), $$ is $.
// If the variable of ${?NAME} is unset or empty, the innermost list item around it is left out, or else its key.
// ${NAME:-} is empty instead, and leaves nothing out.
// A key without a value ("targets:" and nothing below it) counts as not given.
//
// Reading collects errors instead of returning them one by one: read all fields of all maps, then
// ask Finish() once. After an error the accessors return the default, so a Load function reads
// straight through. Anchors and merge keys are expanded. Several documents, keys given twice, nesting
// deeper than 32, files above 1 MiB, and aliases that add 200,000 values or 16 MiB are errors.
//
// Only Secret() and the Confidential accessors return a value that HoldsCredentials(). All others mask it, so that no
// error, label or page can repeat a password. Finish() then rejects it, or warns if it is only a name or a site.
class Fields {
 public:
  // The top map of `file` (or of `text`, named `file` in errors). Errors of reading or of YAML
  // itself are in Finish() too, and then alone; an empty file is an empty map.
  static Fields FromFile(const std::string& file);
  // With `list_key`, the text may be a list, which then stands under that key. A file named *.json is then read as JSON.
  static Fields FromText(const std::string& file, std::string_view text, std::string_view list_key = "");

  // The top map of the file that `key` names, relative to this file; an empty map without that key. Finish() and
  // Warnings() of this file cover it.
  Fields Include(std::string_view key);

  // A key whose variable is empty counts as absent, with a warning, unless AllowEmpty() has named it.
  bool Has(std::string_view key) const;
  // For these keys, an empty text has a meaning of its own, such as "not the certificate of `defaults`".
  void AllowEmpty(std::initializer_list<std::string_view> keys);
  std::vector<std::string> Keys() const;  // for a map whose keys are names that people gave
  // Whether `key`, which says what to watch, is not given, so that the servers of this host are
  // watched. That is meant without a file, and a warning in a file that gives other keys; a file
  // that gives none, or this key without a value, is an error.
  bool LeftOut(std::string_view key);
  std::string String(std::string_view key, std::string_view or_else = "");
  // Like String(), for a value that may hold credentials. The caller must never show it.
  std::string Confidential(std::string_view key);
  std::vector<std::string> ConfidentialStrings(std::string_view key);
  std::string Required(std::string_view key);             // not empty; absent is an error
  bool Bool(std::string_view key, bool or_else);          // true, yes, on, ..., in any letter case
  // One of `words`: "not udp or tcp: 'pigeon'".
  std::string Choice(std::string_view key, std::string_view or_else,
                     const std::vector<std::string_view>& words);
  // What one of some words means.
  template <class T>
  T Choice(std::string_view key, T or_else,
           std::initializer_list<std::pair<std::string_view, std::type_identity_t<T>>> meanings) {
    std::vector<std::string_view> words;
    for (auto& [word, meaning] : meanings) words.push_back(word);
    const std::string chosen = Choice(key, "", words);
    for (auto& [word, meaning] : meanings)
      if (chosen == word) return meaning;
    return or_else;
  }
  double Number(std::string_view key, double or_else, double min, double max);
  int Integer(std::string_view key, int or_else, int min, int max);
  Duration Time(std::string_view key, Duration or_else, Duration min, Duration max);
  // Bytes, as ParseSize() reads them.
  double Size(std::string_view key, double or_else, double min, double max);
  std::vector<std::string> Strings(std::string_view key);  // a list of scalars, or one scalar
  Fields Map(std::string_view key);                        // absent: an empty map
  std::vector<Fields> Maps(std::string_view key);          // a list of maps; absent: empty
  // The secret of `key`, or the file of `key`_file, which must be readable now; both given is an
  // error. Errors never contain the value.
  ::Secret Secret(std::string_view key);
  // Whether the value of `key`, or of `key`_file, is an optional one (${NAME:-}) that came out empty.
  bool IsLeftEmpty(std::string_view key) const;
  // The name of a file that is opened later: a warning if that is not possible now.
  std::string File(std::string_view key, std::string_view or_else = "");

  // A warning if `key` is there without a value, for one that means something by being there.
  void WarnIfEmpty(std::string_view key, const std::string& what);
  // A warning of the caller's own at the value of `key` ("" = at this map).
  void Warn(std::string_view key, const std::string& what);
  // Adds an error of the caller's own at the value of `key` ("" = at this map).
  void Error(std::string_view key, const std::string& what);
  // Whether `name` is new in `given`; if not, an error at `key`: "site 'cloud' is given twice". An
  // empty name has an error of its own.
  bool Once(std::set<std::string>& given, std::string_view key, const std::string& name,
            std::string_view what = "");
  // Every key of every map handed out must have been asked for: others are unknown. Returns all
  // errors, one a line, in file order (InvalidArgument), or OK. Call once, on the top map.
  absl::Status Finish();
  // What is allowed, but hardly meant, one a line, in file order; "" without any.
  std::string Warnings() const;
  // What ${?NAME} has left out, with file and line: one sentence for each variable.
  std::vector<std::string> Omissions() const;

 private:
  Fields(std::shared_ptr<ConfigDocument> document, std::shared_ptr<ConfigNode> node);
  // The value of `key`, null if it is not given or not of the kind `what` names (an error).
  ConfigNode* Find(std::string_view key, int kind, const char* what);
  std::pair<int, int> Position(std::string_view key) const;
  // parse(text of `key`) if it is given; its error is put down at the value.
  template <class T, class Parse>
  T Read(std::string_view key, T or_else, Parse&& parse);
  std::shared_ptr<ConfigDocument> document_;
  std::shared_ptr<ConfigNode> node_;
};

// "250ms", "5s", "1.5m", "2h", "1d", "1w", "1h30m" as a duration.
absl::StatusOr<Duration> ParseDuration(std::string_view text);

// "1073741824", "512kB", "1.5GB", "2GiB" as bytes: kB, MB, GB and TB are powers of 1000, KiB, MiB, GiB
// and TiB of 1024. The B is optional, and letter case does not matter. (In PostgreSQL's own settings 1MB is what is 1MiB here.)
absl::StatusOr<double> ParseSize(std::string_view text);
