#include "exporters/backup-status/verdict/steps.h"

#include <algorithm>
#include <map>
#include <unordered_map>

#include "common/text/strings.h"

namespace {

constexpr std::string_view kDigits = "0123456789";

// The files of one database name, oldest first.
struct Lifetime {
  std::vector<Item*> items;
  const Item& first() const { return *items.front(); }
  const Item& last() const { return *items.back(); }
};

// Returns them in the order of their first files.
std::vector<Lifetime> LifetimesOf(std::vector<Item>& items) {
  std::vector<Lifetime> lifetimes;
  std::unordered_map<std::string_view, std::size_t> indexes;
  for (Item& item : items) {
    const auto [index, is_new] = indexes.try_emplace(item.database, lifetimes.size());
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

std::string WithoutNumberedWords(std::string_view database) {
  std::string rest = "_";
  for (std::string_view word : Split(database, '_'))
    if (word.find_first_of(kDigits) == word.npos) rest += std::string(word) + "_";
  return rest;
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

void FollowSuccessions(const std::vector<Lifetime>& lifetimes, const Schedule& schedule, double now) {
  struct Ended {
    const Lifetime* lifetime;
    std::string stem;
    double half_interval;
    bool has_successor = false;
  };
  std::multimap<double, Ended> ended;  // By the time at which the next file was due.
  std::vector<double> latest_start;    // Of the files of this and all earlier lifetimes.
  for (const Lifetime& lifetime : lifetimes) {
    const Item& last = lifetime.last();
    latest_start.push_back(std::max(last.file->start, latest_start.empty() ? 0 : latest_start.back()));
    const bool has_later_name = last.file->start < lifetimes.back().first().file->start;
    // A single file with a fixed name does not show since when that name has been in use.
    if (!has_later_name || (last.has_fixed_name && lifetime.items.size() == 1)) continue;
    if (DeadlineAfter(schedule, GoodRun{last.file->start, last.file->modified}, 0) >= now) continue;
    const double interval = IntervalAfter(schedule, last.file->start);
    ended.emplace(last.file->start + interval, Ended{&lifetime, WithoutNumberedWords(last.database), interval / 2});
  }
  double longest = 0;
  for (auto& [due, candidate] : ended) longest = std::max(longest, candidate.half_interval);

  for (const Lifetime& lifetime : lifetimes) {
    const double start = lifetime.first().file->start;
    const std::string stem = WithoutNumberedWords(lifetime.first().database);
    Ended* predecessor = nullptr;
    for (auto entry = ended.lower_bound(start - longest); entry != ended.end() && entry->first < start + longest;
         ++entry) {
      Ended& candidate = entry->second;
      if (candidate.has_successor || std::abs(entry->first - start) >= candidate.half_interval) continue;
      if (candidate.stem == stem) {
        predecessor = &candidate;
        break;
      }
      const double change = entry->first - candidate.half_interval;
      const auto older = std::partition_point(lifetimes.begin(), lifetimes.end(),
                                              [&](auto& other) { return other.first().file->start < change; });
      const bool all_names_changed = latest_start[static_cast<std::size_t>(older - lifetimes.begin()) - 1] < change;
      if (all_names_changed && predecessor == nullptr) predecessor = &candidate;
    }
    if (predecessor == nullptr) continue;
    predecessor->has_successor = true;
    Adopt(lifetime.items, lifetime.first(), predecessor->lifetime->last(), predecessor->stem == stem);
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
  if (schedule.given()) FollowSuccessions(LifetimesOf(items), schedule, now);
}
