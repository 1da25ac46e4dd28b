#include "exporters/backup-status/file_names.h"

#include <array>

std::size_t FileNames::Token::Takes(std::string_view name, std::size_t at) const {
  if (kind == kZone) return ZoneAt(name, at).value_or(WrittenZone()).text.size();
  const char c = name[at];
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
  // A backup may be a folder, whose name a shell completes with a slash.
  if (pattern.size() > 1 && pattern.ends_with('/')) return Parse(pattern.substr(0, pattern.size() - 1), zone);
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
    } else if (pattern[i] == 'z' || pattern[i] == 'Z' || pattern.substr(i, 2) == ":z") {
      names.tokens_.push_back({Token::kZone, 'z'});
      i += pattern[i] == ':';
    } else {
      return absl::InvalidArgumentError("not a pattern: '" + pattern +
                                        "' (% must be followed by one of Y m d H M S y F T s z :z Z %)");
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
    } else if (const std::size_t taken = token < tokens_.size() ? tokens_[token].Takes(name, at) : 0; taken > 0) {
      places[token++] = at;
      at += taken;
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

std::vector<WrittenZone> FileNames::ZonesIn(std::string_view name, const std::vector<std::size_t>& places) const {
  std::vector<WrittenZone> zones;
  for (std::size_t i = 0; i < places.size(); ++i)
    if (const auto zone = tokens_[i].kind == Token::kZone ? ZoneAt(name, places[i]) : std::nullopt)
      zones.push_back(*zone);
  if (!zones.empty()) return zones;
  zones = ZonesAfterTimes(name);
  for (std::size_t i = 0; i < places.size(); ++i)
    if (tokens_[i].kind == Token::kDigit)
      std::erase_if(zones, [&](auto& zone) { return zone.at <= places[i] && places[i] < zone.end(); });
  return zones;
}

std::string FileNames::WithoutTime(std::string_view name, std::size_t* after_time, Zones zones) const {
  const std::vector<std::size_t> places = Places(name).value_or(std::vector<std::size_t>());
  std::vector<bool> is_of_time(name.size());
  std::size_t last_digit = name.npos;
  bool has_clock = false;
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (tokens_[i].kind != Token::kDigit) continue;
    last_digit = places[i];
    is_of_time[last_digit] = true;
    has_clock = has_clock || tokens_[i].letter == 'H' || tokens_[i].letter == 's';
  }
  if (zones == kRemoveZones)
    for (const WrittenZone& zone : ZonesIn(name, places))
      for (std::size_t at = zone.at; at < zone.end(); ++at) is_of_time[at] = true;
  std::string rest;
  std::size_t end = name.npos;
  for (std::size_t at = 0; at < name.size(); ++at) {
    if (at == last_digit) end = rest.size();
    if (!is_of_time[at]) rest += name[at];
  }
  if (after_time != nullptr) *after_time = has_clock ? name.npos : end;
  return rest;
}

bool FileNames::SpellsOut(std::string_view text) const {
  auto is_same = [](const Token& token, char c) { return token == Token{Token::kLetter, c}; };
  return !text.empty() &&
         std::search(tokens_.begin(), tokens_.end(), text.begin(), text.end(), is_same) != tokens_.end();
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
    // The zone follows the minutes or the seconds.
    const auto minute = std::find(tokens_.rbegin(), tokens_.rend(), Token{Token::kDigit, 'M'});
    if (minute == tokens_.rend()) return match;
    const std::size_t after_minute = (*places)[static_cast<std::size_t>(tokens_.rend() - minute) - 1] + 1;
    for (const WrittenZone& zone : ZonesIn(name, *places)) {
      if (zone.at < after_minute || name.find_first_not_of("0123456789:.,-_ ms", after_minute) < zone.at) continue;
      match.has_zone = zone.offset_seconds.has_value();
      match.start = match.has_zone ? Zone().ToUnix(t) - *zone.offset_seconds : zone_.ToUnix(t, zone.text);
      if (match.has_zone) match.utc_start.reset();
      break;
    }
  }
  return match;
}
