#include "common/pages/runbook_page.h"

#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "common/pages/first_step.h"
#include "common/pages/html.h"
#include "common/pages/runbooks.h"
#include "common/sha256.h"

namespace runbook_page_test {

using testing::HasSubstr;

constexpr std::string_view kBrowser = "text/html,application/xhtml+xml,*/*;q=0.8", kTools = "*/*";

// Returns the targets of the links of a page, relative to /runbooks/.
std::set<std::string> LinksOf(const std::string& page, const std::string& folder) {
  std::set<std::string> links;
  for (std::size_t at = 0; (at = page.find("href=\"", at)) != page.npos;) {
    at += 6;
    std::string url = page.substr(at, page.find('"', at) - at);
    if (url.find("://") != url.npos) continue;
    url = url.starts_with("../") ? url.substr(3) : url == "./" ? "" : folder + url;
    links.insert(url);
  }
  return links;
}

TEST(RunbookPage, EveryLinkLeadsToAPage) {
  ASSERT_GT(RunbookNames().size(), 100u);
  for (auto name : RunbookNames()) {
    const HttpResponse response = RunbookResponse(name, kBrowser);
    ASSERT_EQ(response.code, 200) << name;
    EXPECT_EQ(response.content_type, "text/html; charset=utf-8");
    EXPECT_NE(response.body.find("<h1>"), response.body.npos) << name;
    const std::string folder = name.starts_with("procedures/") ? "procedures/" : "";
    for (auto& link : LinksOf(response.body, folder)) {
      if (link.empty() || link == "../") continue;  // The index and the status page.
      EXPECT_FALSE(Runbook(link).empty()) << name << " links to " << link;
    }
  }
}

TEST(RunbookPage, RunbooksThatNameEachOtherAreLinked) {
  const std::string page = RunbookResponse("PostgresNoLeader.md", kBrowser).body;
  EXPECT_NE(page.find("<a href=\"PostgresNobodyLooking\">PostgresNobodyLooking</a>"), page.npos);
  EXPECT_NE(page.find("<a href=\"procedures/site-lost\">"), page.npos);
  EXPECT_EQ(page.find("<a href=\"PostgresNoLeader\">"), page.npos);  // It does not link to itself.
}

TEST(RunbookPage, ToolsGetTheTextAsItWasWritten) {
  for (auto name : RunbookNames()) EXPECT_EQ(RunbookResponse(std::string(name) + ".md", kTools).body, Runbook(name));
  EXPECT_EQ(RunbookResponse("nonsense", kTools).body, "there is no such runbook\n");
  const std::string list = RunbookResponse("", kTools).body;
  EXPECT_EQ(static_cast<std::size_t>(std::count(list.begin(), list.end(), '\n')), RunbookNames().size());
}

// An alert of another version may link to a runbook that this version lacks.
TEST(RunbookPage, AMissingRunbookLinksToTheIndex) {
  for (const auto& [name, index] : {std::pair("nonsense", "./"),
                                    {"nonsense/", "../"},
                                    {"procedures/", "../"},
                                    {"procedures/nonsense", "../"},
                                    {"PiholeDown/a/b", "../../"}}) {
    const HttpResponse none = RunbookResponse(name, kBrowser);
    EXPECT_EQ(none.code, 404) << name;
    EXPECT_THAT(none.body, HasSubstr("<a href=\"" + std::string(index) + "\">All runbooks</a>")) << name;
  }
}

TEST(RunbookPage, SurplusSlashesRedirectToTheRunbook) {
  for (const auto& [name, target] : {std::pair("PiholeDown/", "../PiholeDown"),
                                     {"PiholeDown.md/", "../PiholeDown.md"},
                                     {"/PiholeDown//", "../../../PiholeDown"},
                                     {"procedures/clone/", "../../procedures/clone"}}) {
    const HttpResponse response = RunbookResponse(name, kBrowser);
    EXPECT_EQ(response.code, 308) << name;
    EXPECT_EQ(response.headers, "Location: " + std::string(target) + "\r\n");
  }
}

TEST(RunbookPage, EachCommandHasABlockOfItsOwn) {
  for (const auto& [name, html] :
       {std::pair("procedures/save-data", "<pre><code>systemctl stop patroni</code></pre>"),
        {"PostgresOldTransaction", "left(query, 60)\n  from pg_stat_activity"},
        {"procedures/test-1-database-failover", "<pre><code>cd &quot;$(mktemp -d)&quot;</code></pre>"},
        {"procedures/test-1-database-failover", "echo $n\ndone &gt;&gt;acknowledged</code></pre>"},
        {"BackupWalGap", "\nfor: 5m\n</code></pre>"}})
    EXPECT_THAT(RunbookResponse(name, kBrowser).body, HasSubstr(html));
}

TEST(FirstStep, ACardBeginsItsAdviceAsItsRunbookDoes) {
  constexpr std::string_view kRunbook = R"(# Down

## Do now

| the page says | first |
|---|---|
| is silent; hangs *(one server)* | Ask [its **owner**](a.md) for `a.log`. Then wait. |
| is silent again | Compare the times. |
| *before a failover* | Request NAME elsewhere. |

1. Read
   the log. Then act.

## What it means

| is full | Its disk is too small. |
)";
  using Rows = decltype(ReportCard::rows);
  const Rows::value_type ask("Do now", "Ask its owner for `a.log`."), read("Do now", "Read the log.");
  const struct {
    Rows before, after;
  } cases[] = {
      {{{"Why", "a: Hangs."}}, {ask}},
      {{{"Why", "a is silent again."}}, {{"Do now", "Compare the times."}}},
      {{{"Why", "a hangs. b is silent again."}}, {ask}},
      {{{"Why", "a is full."}, {"Note", "b hangs."}}, {read, {"Note", "b hangs."}}},
      {{{"Why", "a is full."}, {"Also", "b failed."}, {"b", "It hangs."}},
       {read, {"Also", "b failed."}, {"b", "It hangs."}}},
      {{{"Why", "a hangs."}, {"Do now", "Fix the cause."}}, {ask, {"Do now", "Fix the cause."}}},
      {{{"Why", "a hangs."}, {"Do now on a", "Ask its owner for a.log."}},
       {{"Do now on a", "Ask its owner for a.log."}}},
      {{{"Why", "a hangs."}, {"Do now", "Request a.test elsewhere."}}, {{"Do now", "Request a.test elsewhere."}}},
  };
  for (const auto& [before, after] : cases) {
    ReportCard card{Grade::kDown, "Down", "", before, "Down"};
    AddFirstStep(kRunbook, card);
    EXPECT_EQ(Rows(card.rows.begin() + 1, card.rows.end()), after) << before.at(0).second;
  }
}

TEST(FirstStep, ComesFromTheLinkedRunbook) {
  const auto advice = [](const std::string& why, const std::string& runbook) {
    std::vector<Report> reports(1);
    reports.at(0).now = {Grade::kWarn, "", "", {{"Why", why}}, runbook};
    return WithFirstSteps(reports).at(0).now.rows.back().second;
  };
  EXPECT_THAT(advice("orders.dump is corrupt.", "BackupFailed"), HasSubstr("dmesg"));
  EXPECT_EQ(advice("It has no runbook.", ""), "It has no runbook.");
  for (auto name : RunbookNames()) EXPECT_THAT(advice("It is odd.", std::string(name)), testing::EndsWith(".")) << name;
}

TEST(RunbookPage, TheIndexSummarisesEveryRunbook) {
  const std::string page = RunbookResponse("", kBrowser).body;
  for (auto name : RunbookNames()) EXPECT_NE(page.find("<a href=\"" + std::string(name) + "\">"), page.npos) << name;
  EXPECT_NE(page.find("no longer serves them, and another site is up"), page.npos);
}

// A browser accepts the script and the style of the page, and nothing else.
TEST(Html, ThePolicyAllowsOnlyTheInlineStyleAndScript) {
  auto digest_of = [](std::string_view text) {
    const auto digest = Sha256(text);
    return "'sha256-" + absl::Base64Escape({reinterpret_cast<const char*>(digest.data()), digest.size()}) + "'";
  };
  const std::string head = PageHead("<a>");
  EXPECT_NE(head.find("<title>&lt;a&gt;</title>"), head.npos);
  const std::size_t begin = head.find("<style>") + 7;
  const std::string& headers = PageHeaders();
  EXPECT_NE(headers.find("style-src " + digest_of(head.substr(begin, head.find("</style>") - begin))), headers.npos);
  EXPECT_NE(headers.find("script-src " + digest_of(kPageScript)), headers.npos);
  EXPECT_NE(headers.find("default-src 'none'"), headers.npos);
  EXPECT_EQ(headers.find("unsafe"), headers.npos);
  EXPECT_EQ(kPageScript.find("</script"), kPageScript.npos);
}

}  // namespace runbook_page_test
