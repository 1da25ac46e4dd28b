#include "common/text/known_secrets.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "common/guarded.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/utf8.h"

namespace {

constexpr std::size_t kSecretsPerGeneration = 1000;
constexpr std::size_t kMaxPublicNames = 10'000;
constexpr std::size_t kShortestMaskedBytes = 4;
constexpr std::size_t kShortestDistinctiveBytes = 8;
constexpr std::size_t kLongestWordBytes = 14;  // "authentication"

// These are both popular passwords and words of ordinary messages.
constexpr std::string_view kCommonPasswords[] = {
    "admin", "database", "default", "etcd",     "exporter",   "localhost", "login",   "master",
    "pass",  "password", "patroni", "postgres", "postgresql", "redis",     "replica", "replication",
    "root",  "sentinel", "server",  "secret",   "token",      "user",      "wrong"};

using TextSet = std::set<std::string, std::less<>>;

struct KnownSecrets {
  TextSet recent;
  TextSet older;  // The previous generation, which the next one replaces.
  TextSet public_names;
};

// It is never destroyed, because threads may outlive main().
Guarded<KnownSecrets>& TheKnownSecrets() {
  static auto* const known = new Guarded<KnownSecrets>();
  return *known;
}

bool IsAlphanumericAt(std::string_view text, std::size_t at) {
  return at < text.size() && absl::ascii_isalnum(text[at]);
}

// Whether `text` could be a word of a sentence.
bool LooksLikeWord(std::string_view text) {
  const auto is_lower = [](char c) { return absl::ascii_islower(c); };
  return !text.empty() && text.size() <= kLongestWordBytes && absl::ascii_isalpha(text[0]) &&
         std::ranges::all_of(text.substr(1), is_lower);
}

// Returns the number of bytes at the start of `text` that stand for `byte`, or 0.
std::size_t SpellingOf(char byte, std::string_view text) {
  if (text.starts_with('%') && EqualsIgnoringCase(text.substr(1, 2), LowerHex({&byte, 1}))) return 3;
  const bool is_escaped = text.starts_with('\\') && text.substr(1).starts_with(byte) && absl::ascii_ispunct(byte);
  if (is_escaped) return 2;
  return text.starts_with(byte) || (byte == ' ' && text.starts_with('+')) ? 1 : 0;
}

// How much of a secret a text begins with.
struct SecretMatch {
  std::size_t secret_bytes = 0;
  std::size_t text_bytes = 0;
};

SecretMatch MatchSecret(std::string_view secret, std::string_view text) {
  // A secret may itself contain what looks like an escape.
  const auto literal = static_cast<std::size_t>(std::ranges::mismatch(secret, text).in1 - secret.begin());
  SecretMatch encoded;
  for (const char byte : secret) {
    const std::size_t length = SpellingOf(byte, text.substr(encoded.text_bytes));
    if (length == 0) break;
    ++encoded.secret_bytes;
    encoded.text_bytes += length;
  }
  return encoded.secret_bytes >= literal ? encoded : SecretMatch{literal, literal};
}

// Returns the number of bytes from `at` that repeat the secret or its beginning, or 0 if they may do so by chance.
std::size_t EchoLength(std::string_view secret, std::string_view text, std::size_t at, const TextSet& public_names) {
  const SecretMatch match = MatchSecret(secret, text.substr(at));
  if (match.secret_bytes < kShortestMaskedBytes) return 0;
  const std::string_view found = secret.substr(0, match.secret_bytes);
  const std::string_view bare = Trim(found, " .,:;'\"");
  if (public_names.contains(bare) || std::ranges::count(kCommonPasswords, AsciiLower(bare)) > 0) return 0;

  const bool is_distinctive = found.size() >= kShortestDistinctiveBytes && !LooksLikeWord(bare);
  const bool ends_word = !IsAlphanumericAt(text, at + match.text_bytes);
  if (found.size() < secret.size()) return is_distinctive && ends_word ? match.text_bytes : 0;
  const bool follows_escape = at >= 3 && text[at - 3] == '%';
  const bool begins_word = at == 0 || !IsAlphanumericAt(text, at - 1) || follows_escape;
  return is_distinctive || (begins_word && ends_word) ? match.text_bytes : 0;
}

// The longest echo counts, because one secret may begin with another.
std::size_t LongestEcho(const KnownSecrets& known, std::string_view text, std::size_t at) {
  std::string first_bytes(1, text[at]);
  if (text[at] == '%') first_bytes += PercentDecoded(text.substr(at, 3)).substr(0, 1);
  if (text[at] == '\\') first_bytes += text.substr(at + 1, 1);
  std::size_t longest = 0;
  for (const TextSet* secrets : {&known.recent, &known.older})
    for (const char& first : first_bytes)
      for (auto secret = secrets->lower_bound(std::string_view(&first, 1));
           secret != secrets->end() && secret->starts_with(first); ++secret)
        longest = std::max(longest, EchoLength(*secret, text, at, known.public_names));
  return longest;
}

}  // namespace

void NoteSecret(std::string_view secret) {
  if (secret.size() < kShortestMaskedBytes) return;
  TheKnownSecrets().With([&](KnownSecrets& known) {
    if (known.recent.contains(secret)) return;
    if (known.recent.size() >= kSecretsPerGeneration) known.older = std::exchange(known.recent, {});
    known.recent.emplace(secret);
    known.recent.insert(absl::Base64Escape(std::string(secret)));
  });
}

void NotePublicName(std::string_view name) {
  TheKnownSecrets().With([&](KnownSecrets& known) {
    if (known.public_names.size() < kMaxPublicNames) known.public_names.emplace(name);
  });
}

std::string WithoutKnownSecrets(std::string_view text, std::size_t max_bytes) {
  std::string masked;
  TheKnownSecrets().With([&](const KnownSecrets& known) {
    for (std::size_t at = 0; at < text.size() && masked.size() <= max_bytes;) {
      const std::size_t echo = LongestEcho(known, text, at);
      masked += echo > 0 ? "***" : text.substr(at, 1);
      at += std::max<std::size_t>(echo, 1);
    }
  });
  return Abbreviate(masked, max_bytes);
}

std::string ServerMessage(std::string_view message, std::size_t max_bytes) {
  // Redacted() needs the "@" after a URL's password, which may lie beyond the limit.
  constexpr std::size_t kLookAheadBytes = 1000;
  return Abbreviate(Redacted(WithoutKnownSecrets(message, max_bytes + kLookAheadBytes)), max_bytes);
}
