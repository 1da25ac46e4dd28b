// Configuration files as programs and editors write them.
#include <gtest/gtest.h>

#include "common/config/config.h"

namespace generated_yaml_test {

// Returns "name=text/verify" for each check, or the errors.
std::string Read(std::string_view yaml) {
  Fields top = Fields::FromText("c.yml", yaml);
  std::string read;
  for (Fields& check : top.Maps("checks")) {
    read += check.String("name") + "=";
    read += check.String("text") + "/";
    read += check.Map("tls").Choice("verify", "", {"ca", "none"}) + ";";
  }
  const absl::Status status = top.Finish();
  return status.ok() ? read + top.Warnings() : std::string(status.message());
}

TEST(GeneratedYaml, AliasesAreExpanded) {
  EXPECT_EQ(Read("checks:\n- name: a\n  tls: &id001\n    verify: ca\n- name: b\n  tls: *id001\n"), "a=/ca;b=/ca;");
  EXPECT_EQ(Read("checks: [{name: &n a, text: *n}]"), "a=a/;");
}

TEST(GeneratedYaml, OwnKeysAndEarlierMapsWinAMerge) {
  EXPECT_EQ(Read("x-all: {one: &one {text: 1}, two: &two {text: 2, tls: {verify: ca}}}\n"
                 "checks: [{name: a, <<: [*one, *two]}, {<<: *two, name: b, text: 3}, {tls: , name: c, <<: *two}]"),
            "a=1/ca;b=3/ca;c=2/;");
  EXPECT_EQ(Read("checks: [{<<: text}]"), "c.yml:1:15: <<: must be a map or a list of maps");
}

TEST(GeneratedYaml, AKeyAtTheTopMayOnlyHoldAnAnchor) {
  EXPECT_EQ(Read("shared: &s {text: t}\nchecks: [{name: a, <<: *s}]"), "a=t/;");
  EXPECT_EQ(Read("shared: &s {text: t}"), "c.yml:1:1: unknown key 'shared'");
  EXPECT_EQ(Read("check: &s [{name: a}]\nx-y: *s"), "c.yml:1:1: unknown key 'check' (did you mean 'checks'?)");
}

TEST(GeneratedYaml, AnErrorInAnAnchorIsReportedOnceAtItsLine) {
  EXPECT_EQ(Read(".base: &b\n  txet: t\n  tls: {verify: no}\nchecks: [{<<: *b}, {<<: *b}]"),
            "c.yml:2:3: unknown key 'txet' (did you mean 'text'?)\nc.yml:3:17: verify: not ca or none: 'no'");
}

TEST(GeneratedYaml, AnUnusedAnchorMayBeAValueWithoutQuotes) {
  EXPECT_EQ(Read("checks: [{text: &a b}]"),
            "=b/;c.yml:1:17: warning: an anchor is never used (a value that begins with & needs quotes)");
}

TEST(GeneratedYaml, ExpansionIsLimited) {
  const auto chain = [](const std::string& first, int lines, int aliases) {
    std::string yaml = "x-0: &a0 " + first + "\n";
    for (int line = 1; line < lines; ++line) {
      yaml += "x-" + std::to_string(line) + ": &a" + std::to_string(line) + " [";
      for (int i = 0; i < aliases; ++i) yaml += "*a" + std::to_string(line - 1) + ",";
      yaml += "]\n";
    }
    return Read(yaml);
  };
  const std::string too_large = "aliases that expand to more than 200000 values or 16 MiB are not allowed";
  EXPECT_TRUE(chain("a", 12, 10).ends_with(too_large));
  EXPECT_TRUE(chain(std::string(100'000, 'a'), 2, 200).ends_with(too_large));
  EXPECT_TRUE(chain("a", 100, 1).ends_with("nested deeper than 32"));
  EXPECT_EQ(Read("checks: &a [*a]"), "c.yml:1:13: an alias is not allowed inside its own anchor");
}

TEST(GeneratedYaml, QuotedTextMayBeFolded) {
  EXPECT_EQ(Read("checks:\n- text: 'Status: it''s all\n    working: yes'\n  name: a\n"),
            "a=Status: it's all working: yes/;");
  EXPECT_EQ(Read("checks:\r\n- text: \"caf\\xE9 is\\\r\n    \\ open\"\r\n"), "=café is open/;");
  EXPECT_EQ(Read("checks:\n- {name: a,\n  text: 'b\n  c: d'}\n"), "a=b c: d/;");
  EXPECT_EQ(Read("checks:\n- text: 'a\n    b'\n  name: @c\n"),
            "c.yml:4:9: unknown token (line 4 has a value that needs quotes)");
  EXPECT_EQ(Read("checks:\n- text: 'a\n  name: b'\n"),
            "c.yml:2:9: illegal value (line 2 has a quote that is not closed)");
}

TEST(GeneratedYaml, ABlockOfOneLineHasNoLineEnd) {
  EXPECT_EQ(Read("checks:\n- name: >\n    a\n    b\n  text: |\n    c\n    d\n"), "a b=c\nd\n/;");
}

TEST(GeneratedYaml, EmptyDocumentsDoNotCount) {
  EXPECT_EQ(Read("%YAML 1.1\n---\n# Source: chart\n---\nchecks: [{name: a}]\n---\n"), "a=/;");
  EXPECT_NE(Read(","), "");
}

TEST(GeneratedYaml, EscapesGiveUtf8OrNameTheirReplacement) {
  EXPECT_EQ(Read(R"({"checks": [{"name": "😀", "text": "\\ud83d\u00e0\/\u00a0"}]})"), "😀=\\ud83dà/\u00a0/;");
  EXPECT_EQ(Read(R"(checks: [{text: "à\_b"}])"),
            R"(c.yml:1:17: the escapes \_ and \N are not supported: write \u00a0 and \u0085)");
  EXPECT_EQ(Read(R"({"checks": "\ud83d\uDE00"})"),
            R"(c.yml:1:19: an escape such as \ud83d is half of a character: write the character itself, in UTF-8)");
}

TEST(GeneratedYaml, TagsOfPlainTypesAreAccepted) {
  EXPECT_EQ(Read("checks: !!seq [!!map {name: !!python/unicode 'a', text: !unsafe '{{ b }}', tls: !!null 'null'}]"),
            "a={{ b }}/;");
  EXPECT_EQ(Read("checks: !vault |\n  abc"),
            "c.yml:1:9: this tag is not allowed (a value that begins with ! needs quotes)");
}

}  // namespace generated_yaml_test
