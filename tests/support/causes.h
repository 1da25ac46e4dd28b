#pragma once
#include <map>
#include <regex>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/support/files.h"

// Checks that the runbook of each cause in the source file `table` has the cause's text. `otherwise` is the runbook of
// causes that name none. Returns the number of causes.
inline int ExpectRunbooksToSay(const std::string& table, const std::string& otherwise) {
  const std::string source =
      std::regex_replace(SourceText(table), std::regex(R"("\s+")"), "");  // Joins split literals.
  auto all = [&](const char* pattern) {
    const std::regex regex(pattern);
    return std::vector<std::smatch>(std::sregex_iterator(source.begin(), source.end(), regex), std::sregex_iterator());
  };
  std::map<std::string, std::string> names;  // Constants that name a runbook.
  for (auto& constant : all(R"re((\w+)\[\] = "(\w+)")re")) names[constant[1]] = constant[2];
  int causes = 0;
  for (auto& cause : all(R"re(\{\s*"\w+",\s*"([^"]+)",\s*"[^"]*",\s*(?:"(\w*)"|(\w+)),\s*FaultLevel)re")) {
    const std::string named = cause[3].matched ? names[cause[3]] : cause[2].str(),
                      runbook = named.empty() ? otherwise : named;
    EXPECT_THAT(SourceText("alerts/runbooks/" + runbook + ".md"), testing::HasSubstr(cause[1].str())) << runbook;
    ++causes;
  }
  return causes;
}
