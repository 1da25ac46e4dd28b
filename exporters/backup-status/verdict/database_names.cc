// Matches the key `transient`, which names databases, with files, whose names may have further words of the job.
#include <algorithm>
#include <map>
#include <set>

#include "exporters/backup-status/verdict/steps.h"

namespace {

struct NamedDatabase {
  std::vector<Item*> files;
  std::set<std::string_view> names;  // Its own, and those of its first and last file.
};
using NamedDatabases = std::map<std::string_view, NamedDatabase>;

// Leaves out the words that change, such as a UUID.
std::string ConstantNameOf(const std::vector<Item*>& files) {
  const std::string_view first = files.front()->name;
  std::string name(first);
  for (const Item* file : files) {
    if (file->name == name) continue;
    const std::vector<std::string_view> words = WordsOfName(file->name);
    name = WithOnlyWords(name, [&](std::string_view word) { return std::ranges::count(words, word) > 0; });
  }
  return name.empty() ? std::string(first.substr(0, first.find_first_of("0123456789"))) : name;
}

// Whether the job has added these words to the name of the database, as it has db_ to db_jobs and db_orders. A folder,
// and the prefix of the only database, need no second example.
bool AreWordsOfJob(std::string_view prefix, std::string_view suffix, const NamedDatabase& own,
                   const NamedDatabases& databases) {
  if (suffix.empty() && (prefix.empty() || prefix.ends_with('/') || databases.size() == 1)) return true;
  auto has_them = [&](std::string_view name) { return name.starts_with(prefix) && name.ends_with(suffix); };
  return std::ranges::any_of(databases, [&](const auto& other) {
    return &other.second != &own && std::ranges::any_of(other.second.names, has_them);
  });
}

// Only the closest matches count, so `jobs` does not cover db_print_jobs beside db_jobs.
std::vector<const NamedDatabase*> DatabasesMatching(const std::string& pattern, const NamedDatabases& databases) {
  std::map<std::size_t, std::vector<const NamedDatabase*>> matches;  // By the number of words left out.
  for (const auto& [key, database] : databases)
    for (const std::string_view name : database.names) {
      const std::vector<std::string_view> words = WordsOfName(name);
      if (IsTransient({pattern}, std::string(name))) matches[0].push_back(&database);
      for (std::size_t first = 0; first < words.size(); ++first)
        for (std::size_t last = first; last < words.size(); ++last) {
          const std::string_view prefix(name.begin(), words[first].begin());
          const std::string_view suffix(words[last].end(), name.end());
          const std::string part(words[first].begin(), words[last].end());
          if (IsTransient({pattern}, part) && AreWordsOfJob(prefix, suffix, database, databases))
            matches[first + words.size() - 1 - last].push_back(&database);
        }
    }
  return matches.empty() ? std::vector<const NamedDatabase*>() : matches.begin()->second;
}

}  // namespace

void NameDatabases(Inventory& inventory, const BackupOptions& options) {
  NamedDatabases databases;
  for (Item& item : inventory.items) databases[item.database].files.push_back(&item);
  for (auto& [key, database] : databases) {
    std::string& name = inventory.database_names.emplace_back(ConstantNameOf(database.files));
    if (name.empty()) name = options.name;
    database.names = {name, database.files.front()->name, database.files.back()->name};
    for (Item* file : database.files) file->name = name;
  }
  for (const std::string& pattern : options.files.transient)
    for (const NamedDatabase* database : DatabasesMatching(pattern, databases))
      for (Item* file : database->files) file->is_transient = true;
}
