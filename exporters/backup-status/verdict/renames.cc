#include "exporters/backup-status/verdict/steps.h"

#include <algorithm>
#include <map>

#include "common/text/strings.h"

namespace {

constexpr std::string_view kDigits = "0123456789";

// The files of one name, oldest first.
struct Lifetime {
  std::vector<Item*> items;
  const Item& first() const { return *items.front(); }
  const Item& last() const { return *items.back(); }
};

// Returns them in the order of their first files.
std::vector<Lifetime> LifetimesOf(std::vector<Item>& items, std::string_view Item::*name = &Item::database) {
  std::vector<Lifetime> lifetimes;
  std::unordered_map<std::string_view, std::size_t> indexes;
  for (Item& item : items) {
    const auto [index, is_new] = indexes.try_emplace(item.*name, lifetimes.size());
    if (is_new) lifetimes.emplace_back();
    lifetimes[index->second].items.push_back(&item);
  }
  return lifetimes;
}

// Gives `items` the identity of `target`. `link` is the one among them that is closest to it in time.
void Adopt(const std::vector<Item*>& items, const Item link, const Item target, bool compare_sizes) {
  for (Item* item : items) {
    item->database = target.database;
    if (item->series != link.series) continue;
    item->series = target.series;
    if (compare_sizes) item->size_group = target.size_group;
  }
}

// Removes numbers with dots. Four numbers are an IPv4 address, which identifies a server and stays.
std::string WithoutVersions(std::string_view series, bool keeps_major) {
  std::string rest;
  while (!series.empty()) {
    const std::string_view number = series.substr(0, series.find_first_not_of(".0123456789"));
    const std::size_t count = SplitWords(number, ".").size();
    if (count == 0) {
      rest += series[0];
      series.remove_prefix(1);
      continue;
    }
    const std::size_t length = number.find_last_of(kDigits) + 1;
    const bool is_version = count == 2 || count == 3;
    if (!is_version) rest += number.substr(0, length);
    if (is_version && keeps_major) rest += SplitWords(number, ".")[0];
    series.remove_prefix(length);
  }
  return rest;
}

using NameWords = std::vector<std::string_view>;

// A group of a UUID or a hash may happen to have no digit.
NameWords WithoutNumbers(NameWords words) {
  std::erase_if(words, [](std::string_view word) {
    return word.find_first_of(kDigits) != word.npos ||
           (word.size() >= 4 && word.find_first_not_of("abcdefABCDEF") == word.npos);
  });
  return words;
}

// An archive of other files does not continue a dump.
bool MayHoldSameData(const Item& a, const Item& b) {
  return !(a.state == FileState::kValid && b.IsOtherData()) && !(b.state == FileState::kValid && a.IsOtherData());
}

// The time between the run that began at `start` and the next one. Without a schedule, runs are taken to be at least
// an hour apart.
double IntervalAfter(const Schedule& schedule, double start) {
  return schedule.given() ? DueAfter(schedule, start) - start : 3600;
}

// `files` differ only in their versions, and are ordered by start. Versions that run side by side alternate in it, or
// share more runs than the two in which a version begins and ends.
bool RanAlone(const Lifetime& version, const std::vector<Item*>& files, double interval) {
  int shared_runs = 0;
  for (std::size_t i = 1; i < files.size(); ++i) {
    const bool is_own = files[i]->database == version.last().database;
    if (is_own == (files[i - 1]->database == version.last().database)) continue;
    if (files[i] == &version.last() && version.items.size() > 1) return false;
    shared_runs += files[i]->file->start - files[i - 1]->file->start < interval / 2;
  }
  return shared_runs <= 2;
}

void FollowVersions(const std::vector<Item*>& files, const std::vector<const Lifetime*>& versions,
                    const Schedule& schedule) {
  const Item newest = *files.back();
  const auto newest_count =
      std::count_if(files.begin(), files.end(), [&](auto* f) { return f->database == newest.database; });
  std::vector<const Lifetime*> replaced;
  for (const Lifetime* version : versions) {
    if (version->last().database == newest.database) continue;
    const double start = version->last().file->start;
    const double interval = IntervalAfter(schedule, start);
    const bool was_succeeded = newest_count > 1 || newest.file->start > start + interval / 2;
    if (was_succeeded && RanAlone(*version, files, interval)) replaced.push_back(version);
  }
  for (const Lifetime* version : replaced) Adopt(version->items, version->last(), newest, true);
}

void FollowAllVersions(const std::vector<Lifetime>& lifetimes, const Schedule& schedule, bool keeps_major) {
  std::map<std::string, std::vector<const Lifetime*>> groups;
  for (const Lifetime& lifetime : lifetimes) {
    const std::string rest = WithoutVersions(lifetime.last().series, keeps_major);
    if (rest != lifetime.last().series) groups[DatabaseOf(rest)].push_back(&lifetime);
  }
  for (auto& [name, versions] : groups) {
    if (versions.size() < 2) continue;
    std::vector<Item*> files;
    for (const Lifetime* version : versions) files.insert(files.end(), version->items.begin(), version->items.end());
    std::sort(files.begin(), files.end());
    FollowVersions(files, versions, schedule);
  }
}

// Without a schedule, the median pause between the files stands for the interval.
Schedule ObservedSchedule(const std::vector<Item>& items) {
  std::vector<double> pauses;
  for (std::size_t i = 1; i < items.size(); ++i)
    if (const double pause = items[i].file->start - items[i - 1].file->start; pause > kSameRunSeconds)
      pauses.push_back(pause);
  std::ranges::sort(pauses);
  Schedule schedule;
  schedule.every_seconds = pauses.empty() ? 2 * kSameRunSeconds : pauses[pauses.size() / 2];
  return schedule;
}

// Whether `b` could be the next value of a counter, a hash or a random word that was `a`.
bool IsSameKindOfWord(std::string_view a, std::string_view b) {
  auto prefix = [](std::string_view word) {
    return word.substr(0, word.find_last_not_of("0123456789abcdefABCDEF") + 1);
  };
  return a.size() == b.size() || prefix(a) == prefix(b);
}

// Names that follow each other, and have one file each.
struct NameSequence {
  std::vector<const Lifetime*> names;
  NameWords words;     // Of the last name.
  NameWords constant;  // The same, but a word that has changed is empty.
  double interval;     // From the last name to the next run.

  double start() const { return names.back()->last().file->start; }
  bool ChangesWithEachRun() const { return names.size() >= 3; }

  // The month changes with the first day, if the names have a date that SeriesOf() does not know.
  bool HasCarry(const NameWords& next) const {
    return !std::ranges::equal(words, next, [](std::string_view before, std::string_view after) {
      return before.size() > 2 || ParseExact<int>(after).value_or(100) >= ParseExact<int>(before);
    });
  }

  bool Predicts(const NameWords& next, double next_start) const {
    const bool is_next_run = std::abs(start() + interval - next_start) < interval / 2;
    const bool is_in_time = ChangesWithEachRun() ? next_start > start() : is_next_run;
    if (!is_in_time || next.size() != words.size()) return false;
    if (names.size() == 1) return WithoutNumbers(words) == WithoutNumbers(next);
    for (std::size_t i = 0; i < words.size(); ++i) {
      const bool may_change = constant[i].empty() || (ParseExact<int>(words[i]) && HasCarry(next));
      if (may_change ? !IsSameKindOfWord(words[i], next[i]) : words[i] != next[i]) return false;
    }
    return true;
  }
};

// A name that two runs have used is that of a database, and no other name continues it.
void FollowChangingNames(const std::vector<Lifetime>& lifetimes, const Schedule& schedule) {
  std::vector<NameSequence> sequences;  // The one that has waited longest comes first.
  for (const Lifetime& lifetime : lifetimes) {
    const double start = lifetime.first().file->start;
    const bool is_single_use = lifetime.items.size() == 1;
    const NameWords words = SplitWords(lifetime.first().database, "_");
    std::erase_if(sequences, [&](const NameSequence& sequence) {
      return !sequence.ChangesWithEachRun() && sequence.start() + 2 * sequence.interval < start;
    });
    auto likeness = [&](const NameSequence& sequence) -> std::ptrdiff_t {
      if (!(is_single_use || sequence.ChangesWithEachRun()) || !sequence.Predicts(words, start)) return -1;
      return std::ranges::count_if(words, [&](auto word) { return std::ranges::count(sequence.words, word) > 0; });
    };
    NameSequence next{.names = {}, .words = {}, .constant = words, .interval = 0};
    if (const auto best = std::ranges::max_element(sequences, {}, likeness);
        best != sequences.end() && likeness(*best) >= 0) {
      next = std::move(*best);
      sequences.erase(best);
    }
    const std::size_t joined = next.ChangesWithEachRun() ? next.names.size() : 1;
    next.names.push_back(&lifetime);
    next.words = words;
    next.interval = IntervalAfter(schedule, start);
    for (std::size_t i = 0; i < words.size(); ++i)
      if (next.constant[i] != words[i]) next.constant[i] = "";
    for (std::size_t i = joined; next.ChangesWithEachRun() && i < next.names.size(); ++i) {
      const Item& previous = next.names[i - 1]->last();
      const Lifetime& name = *next.names[i];
      Adopt(name.items, name.first(), previous, MayHoldSameData(previous, name.first()));
    }
    // A single file with a fixed name does not show since when that name has been in use.
    if (is_single_use && !lifetime.first().has_fixed_name) sequences.push_back(std::move(next));
  }
}

// Two formats in one run, such as a dump and its schema, are two series. So are the daily and the weekly backups.
bool IsNewFormatOf(const Item& last, const Lifetime& next, const Schedule& schedule) {
  const Item& first = next.first();
  if (last.file->start >= first.file->start || !MayHoldSameData(last, first)) return false;
  const std::string_view rotation = RotationOf(last.file->name);
  if (!rotation.empty() && rotation != RotationOf(first.file->name)) return false;
  auto kind_of = [](const Item& item) { return item.format.substr(0, item.format.find('.', 1)); };
  const double pause = next.last().file->start - last.file->modified;
  return kind_of(last) == kind_of(first) ||
         pause > std::min(kSameRunSeconds, IntervalAfter(schedule, last.file->start) / 2);
}

void FollowFormats(const std::vector<Lifetime>& groups, const Schedule& schedule) {
  std::unordered_map<std::string_view, std::vector<const Item*>> last_files;  // Of each series, by database.
  for (const Lifetime& group : groups) {
    std::vector<const Item*>& ends = last_files[group.first().database];
    const auto end =
        std::ranges::find_if(ends, [&](const Item* last) { return IsNewFormatOf(*last, group, schedule); });
    if (end != ends.end()) {
      Adopt(group.items, group.first(), **end, false);
      for (Item* item : group.items) item->size_group = (*end)->size_group;
      ends.erase(end);
    }
    ends.push_back(&group.last());
  }
}

// A job may keep its last dump under another fixed name, such as all.prev.sql. That name is always a run behind, and
// belongs to the database whose file it took over.
void FollowRotations(const std::vector<Lifetime>& lifetimes) {
  std::vector<const Lifetime*> newest_first;
  for (const Lifetime& lifetime : lifetimes)
    if (lifetime.last().has_fixed_name) newest_first.push_back(&lifetime);
  std::ranges::sort(newest_first, std::greater(), [](auto* lifetime) { return lifetime->last().file->start; });
  std::map<std::pair<std::string_view, double>, const Item*> owners;  // By version and time, which a rename keeps.
  for (const Lifetime* lifetime : newest_first) {
    const Item* newest = &lifetime->last();
    for (const Item* item : lifetime->items) {
      const Item* owner =
          owners.try_emplace({item->file->version, item->file->modified}, &lifetime->last()).first->second;
      if (owner->file->start > newest->file->start) newest = owner;
    }
    if (newest != &lifetime->last()) Adopt(lifetime->items, lifetime->first(), *newest, false);
  }
}

}  // namespace

void FollowRenames(std::vector<Item>& items, const Schedule& schedule) {
  FollowRotations(LifetimesOf(items));
  // Two major versions may run side by side, and each has its own updates.
  for (const bool keeps_major : {true, false}) FollowAllVersions(LifetimesOf(items), schedule, keeps_major);
  FollowChangingNames(LifetimesOf(items), schedule.given() ? schedule : ObservedSchedule(items));
  FollowFormats(LifetimesOf(items, &Item::size_group), schedule);
}
