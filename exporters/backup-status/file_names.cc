#include "exporters/backup-status/file_names.h"

#include <array>

bool FileNames::Token::Takes(char c) const {
  if (kind == kLetter) return c == letter;
  return kind == kDigit ? c >= '0' && c <= '9' : c != '/';
}

namespace {

constexpr double kOfMinute = 60, kOfHour = 3600, kOfDay = 86'400;

std::size_t Digits(char field) { return field == 's' ? 10 : field == 'Y' ? 4 : 2; }

}  // namespace

void FileNames::AddTime(char field) {
  if (field == 'F') {
    for (char c : std::string("Y-m-d")) c == '-' ? tokens_.push_back({Token::kLetter, c}) : AddTime(c);
  } else if (field == 'T') {
    for (char c : std::string("H:M:S")) c == ':' ? tokens_.push_back({Token::kLetter, c}) : AddTime(c);
  } else {
    tokens_.insert(tokens_.end(), Digits(field), {Token::kDigit, field});
  }
}

absl::StatusOr<FileNames> FileNames::Parse(const std::string& pattern, const Zone& zone) {
  FileNames names;
  names.zone_ = zone;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    const char c = pattern[i];
    if (pattern.substr(i, 2) == "**") {
      names.tokens_.push_back({Token::kAll, c});
      names.depth_ = kMaxDepth + 1;
      ++i;
    } else if (c == '*') {
      names.tokens_.push_back({Token::kStar, c});
    } else if (c == '?') {
      names.tokens_.push_back({Token::kAny, c});
    } else if (c != '%') {
      names.tokens_.push_back({Token::kLetter, c});
      names.depth_ += c == '/';
    } else if (++i < pattern.size() && pattern[i] == '%') {
      names.tokens_.push_back({Token::kLetter, '%'});
    } else if (i < pattern.size() && std::string_view("YmdHMSyFTs").find(pattern[i]) != std::string_view::npos) {
      names.AddTime(pattern[i]);
    } else {
      return absl::InvalidArgumentError("not a pattern: '" + pattern +
                                        "' (% must be followed by one of Y m d H M S y F T s %)");
    }
  }
  if (pattern.empty() || pattern[0] == '/' || pattern.find("..") != pattern.npos)
    return absl::InvalidArgumentError("not a pattern of names below the folder: '" + pattern + "'");
  names.uses_zone_ = std::count(names.tokens_.begin(), names.tokens_.end(), Token{Token::kDigit, 'd'}) > 0;
  names.takes_hidden_ = pattern.starts_with('.') || pattern.find("/.") != pattern.npos;
  for (std::size_t i = 1; i < names.tokens_.size(); ++i) {
    const Token &before = names.tokens_[i - 1], &letter = names.tokens_[i];
    if (letter == Token{Token::kLetter, 'Z'} && before.kind == Token::kDigit &&
        (before.letter == 'S' || before.letter == 'M')) {
      names.zone_ = Zone();
      names.uses_zone_ = false;
    }
  }
  return names;
}

std::optional<std::vector<std::size_t>> FileNames::Places(std::string_view name) const {
  // Each star matches as little as possible. On a mismatch only the last one has to grow or, if that reaches a slash,
  // the last double star.
  std::vector<std::size_t> places(tokens_.size());
  std::size_t token = 0, at = 0, star = tokens_.size(), star_end = 0, all = star, all_end = 0;
  while (at < name.size()) {
    if (token < tokens_.size() && tokens_[token].kind == Token::kStar) {
      star = token++;
      star_end = at;
    } else if (token < tokens_.size() && tokens_[token].kind == Token::kAll) {
      all = token++;
      all_end = at;
      star = tokens_.size();
    } else if (token < tokens_.size() && tokens_[token].Takes(name[at])) {
      places[token++] = at++;
    } else if (star < tokens_.size() && name[star_end] != '/') {
      token = star + 1;
      at = ++star_end;
    } else if (all < tokens_.size()) {
      star = tokens_.size();
      token = all + 1;
      at = ++all_end;
    } else {
      return std::nullopt;
    }
  }
  while (token < tokens_.size() && (tokens_[token].kind == Token::kStar || tokens_[token].kind == Token::kAll)) ++token;
  if (token < tokens_.size()) return std::nullopt;
  return places;
}

std::string FileNames::WithoutTime(std::string_view name, std::size_t* after_time) const {
  std::string rest(name);
  const auto places = Places(name);
  std::size_t end = name.npos;
  bool has_clock = false;
  for (std::size_t i = tokens_.size(); places && i-- > 0;) {
    if (tokens_[i].kind != Token::kDigit) continue;
    rest.erase((*places)[i], 1);
    end = end == name.npos ? (*places)[i] : end - 1;
    has_clock = has_clock || tokens_[i].letter == 'H' || tokens_[i].letter == 's';
  }
  if (after_time != nullptr) *after_time = has_clock ? name.npos : end;
  return rest;
}

std::optional<std::string> FileNames::NameBelow(std::string_view folder) const {
  auto slashes_left = std::count(folder.begin(), folder.end(), '/');
  FileNames of_folder;
  for (auto token = tokens_.begin(); token != tokens_.end(); ++token) {
    if (token->kind == Token::kAll) return "";
    if (*token != Token{Token::kLetter, '/'} || slashes_left-- > 0) {
      of_folder.tokens_.push_back(*token);
      continue;
    }
    if (!of_folder.Places(folder)) return std::nullopt;
    std::string name;
    for (++token; token != tokens_.end(); ++token) {
      if (token->kind != Token::kLetter) return "";
      name += token->letter;
    }
    return name;
  }
  return std::nullopt;
}

std::optional<FileNames::Match> FileNames::Find(std::string_view name) const {
  const auto places = Places(name);
  if (!places) return std::nullopt;
  std::array<long long, 128> values{};
  std::array<std::size_t, 128> digits{};
  for (std::size_t i = 0; i < tokens_.size(); ++i) {
    if (tokens_[i].kind != Token::kDigit) continue;
    const auto field = static_cast<unsigned char>(tokens_[i].letter);
    if (digits[field] % Digits(tokens_[i].letter) == 0) values[field] = 0;  // The field occurs a second time.
    values[field] = values[field] * 10 + (name[(*places)[i]] - '0');
    ++digits[field];
  }
  Match match;
  if (digits['s']) match.start = static_cast<double>(values['s']);
  if (digits['y'] && !digits['Y']) values['Y'] = 2000 + values['y'];
  const bool date = (digits['Y'] || digits['y']) && digits['m'] && digits['d'];
  if (date) {
    const CivilTime t{static_cast<int>(values['Y']), static_cast<int>(values['m']), static_cast<int>(values['d']),
                      static_cast<int>(values['H']), static_cast<int>(values['M']), static_cast<int>(values['S'])};
    match.start = zone_.ToUnix(t);
    match.span = !digits['H'] ? kOfDay : !digits['M'] ? kOfHour : !digits['S'] ? kOfMinute : 1;
    if (const double utc = Zone().ToUnix(t); utc != *match.start) match.utc_start = utc;
  }
  return match;
}
