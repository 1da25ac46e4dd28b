#include "exporters/backup-status/verdict/steps.h"

#include <algorithm>
#include <list>
#include <map>
#include <span>
#include <unordered_map>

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
std::string WithoutVersions(std::string_view series) {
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
    if (count != 2 && count != 3) rest += number.substr(0, length);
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

// `files` differ only in their versions, and are ordered by start. Versions that run side by side alternate in it.
void FollowVersions(const std::vector<Item*>& files, const std::vector<const Lifetime*>& versions,
                    const Schedule& schedule) {
  const Item newest = *files.back();
  const auto newest_count =
      std::count_if(files.begin(), files.end(), [&](auto* f) { return f->database == newest.database; });
  std::vector<const Lifetime*> replaced;
  for (const Lifetime* version : versions) {
    const auto last = std::lower_bound(files.begin(), files.end(), version->items.back());
    if (version->last().database == newest.database) continue;
    const bool ran_alone = version->items.size() == 1 || (*std::prev(last))->database == version->last().database;
    const double start = version->last().file->start;
    const bool was_succeeded = newest_count > 1 || newest.file->start > start + IntervalAfter(schedule, start) / 2;
    if (ran_alone && was_succeeded) replaced.push_back(version);
  }
  for (const Lifetime* version : replaced) Adopt(version->items, version->last(), newest, true);
}

void FollowAllVersions(const std::vector<Lifetime>& lifetimes, const Schedule& schedule) {
  std::map<std::string, std::vector<const Lifetime*>> groups;
  for (const Lifetime& lifetime : lifetimes) {
    const std::string rest = WithoutVersions(lifetime.last().series);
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

// The latest name of a database, which a new name may replace.
struct LatestName {
  const Lifetime* lifetime;
  NameWords words;
  NameWords stem;        // The words without numbers.
  NameWords kept_words;  // Those that it shares with the name before it.
  double interval = 0;   // From its last file to the next run.
  int single_uses = 0;   // How many names in a row have had only one file.

  const BackupFile& file() const { return *lifetime->last().file; }
  double due() const { return file().start + interval; }
  bool ChangesWithEachRun() const { return single_uses >= 3; }
  bool Has(std::string_view word) const { return std::ranges::count(words, word) > 0; }
  bool Predicts(const LatestName& next) const {
    return ChangesWithEachRun() && words.size() == next.words.size() &&
           std::ranges::all_of(kept_words, [&](std::string_view word) { return next.Has(word); });
  }
};

// Returns the names that `next` may replace and that are most like it. `has_all_new_names` tells whether no name from
// before a time was used after it.
template <class HasAllNewNames>
std::vector<const LatestName*> PredecessorsOf(const LatestName& next, const std::list<LatestName>& names,
                                              HasAllNewNames has_all_new_names) {
  const double start = next.lifetime->first().file->start;
  std::vector<const LatestName*> best;
  std::pair<bool, std::ptrdiff_t> best_likeness;
  for (const LatestName& name : names) {
    if (name.file().start >= start) continue;
    const bool is_next_run = std::abs(name.due() - start) < name.interval / 2;
    const bool is_replaced =
        is_next_run && (name.stem == next.stem || has_all_new_names(name.due() - name.interval / 2));
    if (!is_replaced && !name.Predicts(next)) continue;
    const std::pair likeness(name.stem == next.stem,
                             std::ranges::count_if(name.words, [&](auto word) { return next.Has(word); }));
    if (likeness > best_likeness) best.clear();
    best_likeness = std::max(best_likeness, likeness);
    if (likeness == best_likeness) best.push_back(&name);
  }
  return best;
}

// If all names change, a new database looks like the successor of one that comes later in the run.
bool HasBetterSuccessor(const LatestName& name, const LatestName& next, std::span<const Lifetime> later) {
  if (name.stem == next.stem || name.Predicts(next)) return false;
  for (const Lifetime& other : later) {
    if (other.first().file->start > name.due() + name.interval / 2) break;
    if (WithoutNumbers(SplitWords(other.last().database, "_")) == name.stem) return true;
  }
  return false;
}

// Returns whether `next` has replaced `name`. Until that is overdue, the run may merely have begun with a new database.
bool Succeed(const LatestName& name, LatestName& next, bool is_only_match, const Schedule& schedule, double now) {
  const Item& last = name.lifetime->last();
  const Item& first = next.lifetime->first();
  const bool is_comparable = (is_only_match || name.stem == next.stem) && MayHoldSameData(last, first);
  const GoodRun run{last.file->start, last.file->modified};
  if (name.Predicts(next) || DeadlineAfter(schedule, run, 0) < now) {
    Adopt(next.lifetime->items, first, last, is_comparable);
    if (next.single_uses > 0) next.single_uses += name.single_uses;
    std::erase_if(next.kept_words, [&](std::string_view word) { return !name.Has(word); });
    return true;
  }
  const bool is_on_schedule = first.file->start > name.due() - name.interval / 10;
  const bool is_late =
      now > std::max(first.file->modified, name.due()) + kRunTimeMargin * (run.end - TimeOf(schedule, run.start));
  if (!is_only_match || !is_comparable || !is_on_schedule || !is_late) return false;
  for (Item* item : next.lifetime->items) {
    item->size_group = last.size_group;
    item->may_be_other_database = true;
  }
  return true;
}

void FollowSuccessions(const std::vector<Lifetime>& lifetimes, const Schedule& schedule, double now) {
  std::vector<double> latest_start = {0};  // Of the files of so many lifetimes.
  for (const Lifetime& lifetime : lifetimes)
    latest_start.push_back(std::max(lifetime.last().file->start, latest_start.back()));
  auto has_all_new_names = [&](double since) {
    const auto newer =
        std::ranges::partition_point(lifetimes, [&](auto& other) { return other.first().file->start < since; });
    return latest_start[static_cast<std::size_t>(newer - lifetimes.begin())] < since;
  };
  std::list<LatestName> names;
  for (const Lifetime& lifetime : lifetimes) {
    const Item& last = lifetime.last();
    const NameWords words = SplitWords(last.database, "_");
    LatestName next{.lifetime = &lifetime,
                    .words = words,
                    .stem = WithoutNumbers(words),
                    .kept_words = words,
                    .interval = IntervalAfter(schedule, last.file->start),
                    .single_uses = lifetime.items.size() == 1};
    const auto matches = PredecessorsOf(next, names, has_all_new_names);
    const std::span later(&lifetime + 1, &lifetimes.back() + 1);
    const bool has_succeeded = !matches.empty() && !HasBetterSuccessor(*matches[0], next, later) &&
                               Succeed(*matches[0], next, matches.size() == 1, schedule, now);
    names.remove_if([&](const LatestName& name) {
      const bool is_past = name.due() + name.interval < lifetime.first().file->start && !name.ChangesWithEachRun();
      return is_past || (has_succeeded && &name == matches[0]);
    });
    // A single file with a fixed name does not show since when that name has been in use.
    const bool is_single_file = last.has_fixed_name && lifetime.items.size() == 1;
    if (!is_single_file && last.file->start < lifetimes.back().first().file->start) names.push_back(std::move(next));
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

void FollowRenames(std::vector<Item>& items, const Schedule& schedule, double now) {
  FollowRotations(LifetimesOf(items));
  FollowAllVersions(LifetimesOf(items), schedule);
  FollowSuccessions(LifetimesOf(items), schedule.given() ? schedule : ObservedSchedule(items), now);
  FollowFormats(LifetimesOf(items, &Item::size_group), schedule);
}
