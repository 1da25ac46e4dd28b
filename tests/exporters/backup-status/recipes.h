#pragma once
#include <map>
#include <sstream>
#include <string>

#include "tests/support/files.h"

// The recipes for backup tools, as the manual has them.

struct Recipe {
  std::string command;  // The line of the crontab without its time and user. It is empty if the tool has its own.
  std::string yaml;
};

inline std::string Replaced(std::string text, const std::string& from, const std::string& to) {
  for (std::size_t at = 0; (at = text.find(from, at)) != text.npos; at += to.size()) text.replace(at, from.size(), to);
  return text;
}

// Returns them by title, with the folder `var` in place of /var.
inline std::map<std::string, Recipe> Recipes(const std::string& var = "/var") {
  std::string text = SourceText("exporters/backup-status/README.md");
  text = text.substr(text.find("\n### Backup tools"));
  std::istringstream lines(text.substr(0, text.find("\n#", 5)));
  std::map<std::string, Recipe> recipes;
  std::string title;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("**")) title = line.substr(2, line.find("**", 2) - 2);
    if (!line.starts_with("    ")) continue;
    line = Replaced(line, "/var/", var + "/");
    const std::size_t user = line.find("  postgres  ");
    if (user == line.npos)
      recipes[title].yaml += line + "\n";
    else
      recipes[title].command = Replaced(line.substr(user + 12), "\\%", "%");
  }
  return recipes;
}
