#pragma once
#include <algorithm>
#include <initializer_list>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/json.h"
#include "common/verdict/cause.h"
#include "tests/support/files.h"

// An entry of --list-causes.
struct ListedCause {
  std::string name, is, do_now, runbook;
};

// Returns the causes that are linked into this test program.
inline std::vector<ListedCause> ListedCauses() {
  const Json list = Json::Parse(ListCauses()).value();
  std::vector<ListedCause> causes;
  for (const JsonView entry : list.view().Items()) {
    const auto text = [&](const char* key) { return std::string(entry[key].String().value_or("")); };
    causes.push_back({.name = text("name"), .is = text("is"), .do_now = text("do_now"), .runbook = text("runbook")});
  }
  return causes;
}

// Checks that the runbook of each cause has the cause's text. `otherwise` is the runbook of causes that name none.
// `never_shown` only lend their level to others, so they need no sentence. Returns the number of causes.
inline int ExpectRunbooksToSay(const std::string& otherwise, std::initializer_list<const Cause*> never_shown = {}) {
  const std::vector<ListedCause> causes = ListedCauses();
  for (const ListedCause& cause : causes) {
    const auto is_this = [&](const Cause* other) { return other->name == cause.name && other->is == cause.is; };
    if (std::ranges::any_of(never_shown, is_this)) continue;
    const std::string runbook = cause.runbook.empty() ? otherwise : cause.runbook;
    EXPECT_TRUE(SourceText("alerts/runbooks/" + runbook + ".md").find(cause.is) != std::string::npos)
        << runbook << " lacks: " << cause.is;
  }
  return static_cast<int>(causes.size());
}
