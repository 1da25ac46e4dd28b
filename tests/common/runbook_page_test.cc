#include "common/pages/runbook_page.h"

#include <set>

#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "common/pages/html.h"
#include "common/pages/runbooks.h"
#include "common/sha256.h"

namespace runbook_page_test {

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
  const HttpResponse none = RunbookResponse("procedures/nonsense", kBrowser);
  EXPECT_EQ(none.code, 404);
  EXPECT_NE(none.body.find("<a href=\"../\">All runbooks</a>"), none.body.npos);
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
