#include "common/config/config.h"

#include <stdlib.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include <gtest/gtest.h>

#include "common/config/document.h"
#include "tests/support/files.h"

namespace config_test {

using namespace std::chrono_literals;

// Reads every kind of field, as an exporter's Load does.
struct Loaded {
  std::string name, password;
  bool enabled = false;
  double ratio = 0;
  int port = 0;
  Duration timeout{};
  std::vector<std::string> hosts, member_names;
  std::string mode;
  absl::Status status;
};

Loaded Load(Fields top) {
  Loaded l;
  l.name = top.String("name", "none");
  l.enabled = top.Bool("enabled", true);
  l.ratio = top.Number("ratio", 0.5, 0, 1);
  l.port = top.Integer("port", 5432, 1, 65535);
  l.timeout = top.Time("timeout", 5s, 100ms, 1h);
  l.hosts = top.Strings("hosts");
  l.password = top.Secret("password").Read().value_or("");
  Fields probe = top.Map("probe");
  l.mode = probe.String("mode", "off");
  for (Fields& member : top.Maps("members")) {
    l.member_names.push_back(member.Required("name"));
    member.Integer("port", 1, 1, 65535);
  }
  l.status = top.Finish();
  return l;
}

Loaded LoadText(std::string_view text) { return Load(Fields::FromText("c.yml", text)); }

std::string ErrorOf(std::string_view text) { return std::string(LoadText(text).status.message()); }

TEST(Config, ReadsEverything) {
  setenv("CONFIG_TEST_HOST", "db.example", 1);
  Loaded l = LoadText(R"(# a comment
name: "quoted: name"
enabled: false
ratio: 2.5e-1
port: '6432'
timeout: 1.5m
hosts: [a, "b c", "${CONFIG_TEST_HOST}:$$5$"]
password: s3cret
probe: {mode: fast}
members:
  - name: pg1
    port: 2
  - name: pg2
)");
  ASSERT_TRUE(l.status.ok()) << l.status;
  EXPECT_EQ(l.name, "quoted: name");
  EXPECT_FALSE(l.enabled);
  EXPECT_EQ(l.ratio, 0.25);
  EXPECT_EQ(l.port, 6432);
  EXPECT_EQ(l.timeout, 90s);
  EXPECT_EQ(l.hosts, (std::vector<std::string>{"a", "b c", "db.example:$5$"}));
  EXPECT_EQ(l.password, "s3cret");
  EXPECT_EQ(l.mode, "fast");
  EXPECT_EQ(l.member_names, (std::vector<std::string>{"pg1", "pg2"}));
}

TEST(Config, WhatIsNotGivenHasItsDefault) {
  for (std::string text : {"", "# nothing\n", "---\n", "{}", "~", "\xEF\xBB\xBF", "---\n...\n",
                           "name:\nenabled:\nratio: ~\nport: null\nhosts:\nprobe:\nmembers:\n"
                           "timeout:\npassword:\n"}) {
    Loaded l = LoadText(text);
    EXPECT_TRUE(l.status.ok()) << text << l.status;
    EXPECT_EQ(l.name, "none");
    EXPECT_TRUE(l.enabled);
    EXPECT_EQ(l.ratio, 0.5);
    EXPECT_EQ(l.port, 5432);
    EXPECT_EQ(l.timeout, 5s);
    EXPECT_EQ(l.mode, "off");
    EXPECT_TRUE(l.hosts.empty() && l.member_names.empty() && l.password.empty());
  }
}

TEST(Config, AListMayBeOneScalar) {
  EXPECT_EQ(LoadText("hosts: one").hosts, std::vector<std::string>{"one"});
}

TEST(Config, ALoneCarriageReturnIsRefusedBeforeACommentSwallowsKeys) {
  EXPECT_EQ(LoadText("port: 7\r\n# a comment\rname: a\r").status.message(),
            "c.yml:2:1: the line ends with a carriage return alone: save the file with LF or CRLF");
}

TEST(Config, LinesMayEndLikeInWindows) {
  Loaded l = LoadText("\xEF\xBB\xBFname: a\r\nport: 7\r\n");
  EXPECT_TRUE(l.status.ok()) << l.status;
  EXPECT_EQ(l.name + std::to_string(l.port), "a7");
}

struct Case { std::string text, error; };

TEST(Config, ErrorsAreExact) {
  setenv("CONFIG_TEST_HOST", "db.example", 1);
  unsetenv("CONFIG_TEST_UNSET");
  for (const Case& c : std::vector<Case>{
           {"tmieout: 5s", "c.yml:1:1: unknown key 'tmieout' (did you mean 'timeout'?)"},
           {"name: x\nzzz: 5s", "c.yml:2:1: unknown key 'zzz'"},
           {"members:\n  - name: a\n    prot: 1",
            "c.yml:3:5: unknown key 'prot' (did you mean 'port'?)"},
           {"probe: {moed: x}", "c.yml:1:9: unknown key 'moed' (did you mean 'mode'?)"},
           {"timeout: 5 parsecs",
            "c.yml:1:10: timeout: not a duration: '5 parsecs' (like 250ms, 5s, 2m, 1h)"},
           {"timeout: 5", "c.yml:1:10: timeout: not a duration: '5' (like 250ms, 5s, 2m, 1h)"},
           {"timeout: 50ms", "c.yml:1:10: timeout: '50ms' is not within 100ms and 1h"},
           {"enabled: ja", "c.yml:1:10: enabled: neither true nor false: 'ja'"},
           {"name: \"Z\xFCrich\"\nport: 1", "c.yml:1:7: not UTF-8: save the file in that encoding"},
           {"Z\xFC: 1", "c.yml:1:1: not UTF-8: save the file in that encoding\n"
                       "c.yml:1:1: unknown key 'Z\xFC'"},
           {"probe:\n\tmode: a",
            "c.yml:2:6: illegal map value (line 2 is indented with a tab: use spaces)"},
           {"```yaml\nport: 5\n```", "c.yml:1:1: unknown token (line 1 is a Markdown fence: remove it)"},
           {"name: @a\nport: 5", "c.yml:1:7: unknown token (line 1 has a value that needs quotes)"},
           {"name:a\nport: 5", "c.yml:2:5: illegal map value (line 1 needs a space after its colon)"},
           {"mode: c\nprobe: {}", "c.yml:1:1: unknown key 'mode' (it belongs below 'probe')"},
           {"name: a: b", "c.yml:1:8: illegal map value (line 1 has a value that needs quotes)"},
           {"name: [a\nport: 5", "c.yml:2:5: end of sequence flow not found (line 1 has an open bracket: close it, or put the value in quotes)"},
           {"name: 'a\nport: 5", "c.yml:2:8: illegal EOF in scalar (line 1 has a quote that is not closed)"},
           {"name: 'a\nmode: 'b'", "c.yml:1:7: illegal value (line 1 has a quote that is not closed)"},
           {"name: \"a\\\"\nmode: \"b\"", "c.yml:1:7: illegal value (line 1 has a quote that is not closed)"},
           {"port:\xC2\xA0" "5", "c.yml:1:1: not a map (key: value) (line 1 has a no-break space: "
                              "use a normal space)"},
           {"port: 5\xC2\xA0", "c.yml:1:7: port: not a whole number: '5<no-break space>'"},
           {"ratio: 1.5", "c.yml:1:8: ratio: '1.5' is not within 0 and 1"},
           {"ratio: nan", "c.yml:1:8: ratio: not a number: 'nan'"},
           {"ratio: 1e999", "c.yml:1:8: ratio: not a number: '1e999'"},
           {"ratio: 0x1", "c.yml:1:8: ratio: not a number: '0x1'"},
           {"port: 70000", "c.yml:1:7: port: '70000' is not within 1 and 65535"},
           {"port: 99999999999999999999",
            "c.yml:1:7: port: '99999999999999999999' is not within 1 and 65535"},
           {"port: 5.0", "c.yml:1:7: port: not a whole number: '5.0'"},
           {"port: ''", "c.yml:1:7: port: not a whole number: ''"},
           {"port: [1]", "c.yml:1:7: port: must be a single value"},
           {"name: {a: 1}", "c.yml:1:7: name: must be a single value"},
           {"hosts: {a: 1}", "c.yml:1:8: hosts: must be a list"},
           {"hosts: [a, [b]]", "c.yml:1:12: hosts: must be a list of single values"},
           {"hosts:\n  - a\n  -", "c.yml:3:1: hosts: must be a list of single values"},
           {"probe: on", "c.yml:1:8: probe: must be a map"},
           {"probe: {timeout: 5s}", "c.yml:1:9: unknown key 'timeout' (it belongs to the top of the file)"},
           {"members: {name: a}", "c.yml:1:10: members: must be a list of maps"},
           {"members: [a]", "c.yml:1:11: members: must be a list of maps"},
           {"members:\n  - port: 1", "c.yml:2:5: key 'name' is missing"},
           {"members:\n  - name:\n    port: 1", "c.yml:2:5: name: is empty"},
           {"members:\n  - name: ''", "c.yml:2:11: name: is empty"},
           {"name: a\nname: b", "c.yml:2:1: key 'name' is given twice"},
           {"name: a\nname: {name: b}", "c.yml:2:1: key 'name' is given twice"},
           {"name: ${CONFIG_TEST_UNSET}",
            "c.yml:1:7: environment variable CONFIG_TEST_UNSET is not set"},
           {"zzz: ${CONFIG_TEST_UNSET}",
            "c.yml:1:1: unknown key 'zzz'\n"
            "c.yml:1:6: environment variable CONFIG_TEST_UNSET is not set"},
           {"name: a${b", "c.yml:1:7: '${' must be followed by NAME} (write $$ for $)"},
           {"name: ${}", "c.yml:1:7: '${' must be followed by NAME} (write $$ for $)"},
           {"name: ${1a}", "c.yml:1:7: '${' must be followed by NAME} (write $$ for $)"},
           {"password: a\npassword_file: b",
            "c.yml:2:16: password_file: give password or password_file, not both"},
           {"password_file: /nonexistent",
            "c.yml:1:16: password_file: '/nonexistent': cannot be read: No such file or directory"},
           {"password_file: /",
            "c.yml:1:16: password_file: '/': cannot be read: Is a directory"},
           {"just text", "c.yml:1:1: not a map (key: value)"},
           {"- a\n- b", "c.yml:1:1: not a map (key: value)"},
           {"name: a\n---\nname: b", "c.yml:2:1: one document per file"},
           {"name: &hunter2", "c.yml:1:7: an anchor or alias is incomplete or unknown "
                              "(a value that begins with & or * needs quotes)"},
           {"name: *hunter2", "c.yml:1:7: an anchor or alias is incomplete or unknown "
                              "(a value that begins with & or * needs quotes)"},
           {"name: !hunter2 a",
            "c.yml:1:7: this tag is not allowed (a value that begins with ! needs quotes)"},
           {"? [a, b]\n: c", "c.yml:1:3: a key must be a single value"},
           {"name: \"\\\a\"", "c.yml:1:10: unknown escape character: ?"},
           {"name: [a", "c.yml:1:1: end of sequence flow not found (line 1 has an open bracket: close it, or put the value in quotes)"},
           {"name: a\n\tport: 1", "c.yml:2:1: illegal tab when looking for indentation "
                                "(line 2 is indented with a tab: use spaces)"},
       }) {
    EXPECT_EQ(ErrorOf(c.text), c.error) << c.text;
  }
}

TEST(Config, AllErrorsInFileOrder) {
  EXPECT_EQ(ErrorOf("members: [{}]\nport: x\nratio: y\nnmae: z\n"),
            "c.yml:1:11: key 'name' is missing\n"
            "c.yml:2:7: port: not a whole number: 'x'\n"
            "c.yml:3:8: ratio: not a number: 'y'\n"
            "c.yml:4:1: unknown key 'nmae' (did you mean 'name'?)");
}

TEST(Config, ManyErrorsAreCutShort) {
  std::string text;
  for (int i = 0; i < 100; ++i) text += "unknown" + std::to_string(i) + ": 1\n";
  std::string error = ErrorOf(text);
  EXPECT_EQ(std::count(error.begin(), error.end(), '\n'), 20);
  EXPECT_TRUE(error.ends_with("\nc.yml: 80 more errors")) << error;
}

TEST(Config, AnErrorIsOneShortLine) {
  std::string error = ErrorOf("port: \"a\\n\\e\\0" + std::string(500, 'x') + "\"");
  EXPECT_EQ(error.find_first_of(std::string("\n\x1b\0", 3)), error.npos);
  EXPECT_LT(error.size(), 120u);
}

TEST(Config, BoundsNestingAndSize) {
  auto repeat = [](const std::string& s, int n) {
    std::string out;
    for (int i = 0; i < n; ++i) out += s;
    return out;
  };
  for (const std::string unit : {"[", "{a: ", "- ", "{", "? ", "[{", "[\n"}) {
    std::string text = repeat(unit, 100'000 / static_cast<int>(unit.size()));
    EXPECT_NE(ErrorOf(text), "") << unit;
    EXPECT_NE(ErrorOf("name: " + text), "") << unit;
  }
  std::string staircase;
  for (int i = 0; i < 400; ++i) staircase += std::string(i, ' ') + "a:\n";
  EXPECT_EQ(ErrorOf(staircase), "c.yml:33:33: nested deeper than 32");
  EXPECT_EQ(ErrorOf("probe: " + repeat("[", 31) + repeat("]", 31)),
            "c.yml:1:8: probe: must be a map");
  EXPECT_EQ(ErrorOf("probe: " + repeat("[", 32) + repeat("]", 32)),
            "c.yml:1:39: nested deeper than 32");
  EXPECT_EQ(ErrorOf("name: " + std::string(1 << 20, 'x')), "c.yml: larger than 1048576 bytes");
}

class TemporaryFile {
 public:
  explicit TemporaryFile(std::string_view text) {
    close(mkstemp(name_));
    std::ofstream(name_) << text;
  }
  ~TemporaryFile() { unlink(name_); }
  std::string name() const { return name_; }

 private:
  char name_[32] = "/tmp/config_testXXXXXX";
};

TEST(Config, SecretsComeFromFiles) {
  struct Secret { std::string content, value, error; };
  for (const Secret& s : std::vector<Secret>{
           {"hunter2\n", "hunter2", ""},
           {"hunter2\r\n", "hunter2", ""},
           {" hunter 2", " hunter 2", ""},
           {"$x${y}", "$x${y}", ""},
           {"", "", "is empty"},
           {"\n", "", "is empty"},
           {"hunter2\nhunter3\n", "", "has more than one line"},
           {std::string("hunter2\0x", 9), "", "has a zero byte"},
           {std::string(70'000, 'h'), "", "larger than 65536 bytes"}}) {
    TemporaryFile file(s.content);
    Loaded l = LoadText("password_file: " + file.name());
    EXPECT_EQ(l.password, s.value);
    std::string error = "c.yml:1:16: password_file: '" + file.name() + "': " + s.error;
    EXPECT_EQ(std::string(l.status.message()), s.error.empty() ? "" : error);
  }
}

TEST(Config, ReadsFiles) {
  TemporaryFile good("name: pg\n"), bad("nmae: pg\n"), endless(std::string(3 << 20, '#'));
  EXPECT_EQ(Load(Fields::FromFile(good.name())).name, "pg");
  EXPECT_EQ(std::string(Load(Fields::FromFile(bad.name())).status.message()),
            bad.name() + ":1:1: unknown key 'nmae' (did you mean 'name'?)");
  EXPECT_EQ(std::string(Load(Fields::FromFile(endless.name())).status.message()),
            endless.name() + ": larger than 1048576 bytes");
  EXPECT_EQ(std::string(Load(Fields::FromFile("/nonexistent.yml")).status.message()),
            "/nonexistent.yml: cannot be read: No such file or directory");
}

TEST(Config, NothingIsMissingFromAFileThatCannotBeRead) {
  Fields fields = Fields::FromFile("/nonexistent.yml");
  fields.Required("name");
  fields.Map("probe").Required("mode");
  fields.Warn("", "no resolver");
  EXPECT_EQ(fields.Warnings(), "");
  EXPECT_EQ(std::string(fields.Finish().message()),
            "/nonexistent.yml: cannot be read: No such file or directory");
}

TEST(Config, CallersAddTheirOwnErrors) {
  Fields fields = Fields::FromText("c.yml", "a: 1\nb:\nc: {d: 2}\n");
  Fields c = fields.Map("c");
  EXPECT_TRUE(fields.Has("a") && !fields.Has("b") && !fields.Has("x"));
  EXPECT_TRUE(c.Has("d"));
  c.Error("d", "is odd");
  fields.Error("a", "is used up");
  fields.Error("b", "needs a value");
  fields.Error("", "needs x or y");
  EXPECT_EQ(std::string(fields.Finish().message()),
            "c.yml:1:1: needs x or y\nc.yml:1:4: a: is used up\nc.yml:2:1: b: needs a value\n"
            "c.yml:3:8: d: is odd");
}

TEST(Config, TrueHasManySpellings) {
  for (std::string yes : {"true", "True", "TRUE", "yes", "Yes", "on"}) {
    Loaded l = LoadText("enabled: " + yes);
    EXPECT_TRUE(l.status.ok() && l.enabled) << yes;
  }
  for (std::string no : {"false", "False", "FALSE", "no", "NO", "off"}) {
    Loaded l = LoadText("enabled: " + no);
    EXPECT_TRUE(l.status.ok() && !l.enabled) << no;
  }
}

// Without a file the servers of this host are meant. A file that names nothing was hardly saved on purpose.
TEST(Config, AFileHasToNameWhatToWatch) {
  TemporaryDirectory directory;
  const std::string file = directory / "c.yml";
  auto read = [&](const std::string& text) {
    WriteText(file, text);
    Fields top = Fields::FromFile(file);
    EXPECT_TRUE(top.LeftOut("hosts")) << text;
    top.Has("name");
    return std::pair(std::string(top.Finish().message()), top.Warnings());
  };
  for (std::string text : {"", "# hosts: [a]\n", "hosts:\n", "name: a\nhosts:\n", "name:\n",
                           "\xEF\xBB\xBF"})
    EXPECT_EQ(read(text).first, file + ":1:1: nothing to monitor: 'hosts' is empty or missing") << text;
  EXPECT_EQ(read("name: a\n"),
            std::pair(std::string(), file + ":1:1: warning: without 'hosts' only the servers on this host "
                                            "are monitored"));
  Fields none = Fields::FromText("(no file)", "");
  EXPECT_TRUE(none.LeftOut("hosts") && none.Finish().ok());
  EXPECT_EQ(none.Warnings(), "");
  EXPECT_FALSE(Fields::FromText("c.yml", "hosts: [a]").LeftOut("hosts"));
}

TEST(Config, AChoiceIsOneOfSomeWords) {
  enum class Bird { kNone, kPigeon, kCrow };
  auto read = [](const std::string& text) {
    Fields top = Fields::FromText("c.yml", text);
    Bird bird = top.Choice("bird", Bird::kNone, {{"pigeon", Bird::kPigeon}, {"crow", Bird::kCrow}});
    std::string word = top.Choice("word", "a", {"a", "b", "c"});
    return std::tuple(bird, word, std::string(top.Finish().message()));
  };
  EXPECT_EQ(read(""), std::tuple(Bird::kNone, "a", ""));
  EXPECT_EQ(read("bird: crow\nword: c"), std::tuple(Bird::kCrow, "c", ""));
  EXPECT_EQ(read("bird: cow\nword: d"),
            std::tuple(Bird::kNone, "a", "c.yml:1:7: bird: not pigeon or crow: 'cow'\n"
                                         "c.yml:2:7: word: not a, b or c: 'd'"));
}

// It may come later, as a renewed certificate does: the configuration is valid.
TEST(Config, QuotesAndBlanksCountInASecretAndInFreeText) {
  setenv("CONFIG_TEST_QUOTED", " \"up\" ", 1);
  Fields fields = Fields::FromText("c.yml", "{password: '${CONFIG_TEST_QUOTED}', contains: '${CONFIG_TEST_QUOTED}'}");
  EXPECT_EQ(*fields.Secret("password").Read(), " \"up\" ");
  EXPECT_EQ(fields.String("contains"), " \"up\" ");
}

TEST(Config, AFileThatIsMissingIsAWarning) {
  TemporaryFile there("x");
  Fields top = Fields::FromText("c.yml", "a: " + there.name() + "\nb: /nonexistent/b.pem\nc: /\n");
  EXPECT_EQ(top.File("a"), there.name());
  EXPECT_EQ(top.File("c"), "/");
  EXPECT_EQ(top.File("b"), "/nonexistent/b.pem");
  EXPECT_EQ(top.File("d", "/nonexistent/d.pem"), "/nonexistent/d.pem");
  EXPECT_TRUE(top.Finish().ok());
  EXPECT_EQ(top.Warnings(),
            "c.yml:2:4: warning: b: '/nonexistent/b.pem': cannot be read: No such file or directory\n"
            "c.yml:3:4: warning: c: '/': cannot be read: Is a directory");
}

TEST(ParseDuration, ReadsUnits) {
  for (auto [text, duration] : std::vector<std::pair<std::string, Duration>>{
           {"250ms", 250ms}, {"5s", 5s}, {"1.5m", 90s}, {"2h", 2h}, {"1d", 24h}, {"0s", 0s},
           {"0.1s", 100ms}, {"1w", 7 * 24h}, {"1h30m", 90min}, {"1w2d3h4m5s6ms", 219h + 4min + 5s + 6ms},
           {"5 s", 5s}, {"5S", 5s}, {" 5s ", 5s}, {"'250MS'", 250ms}}) {
    auto parsed = ParseDuration(text);
    ASSERT_TRUE(parsed.ok()) << text << parsed.status();
    EXPECT_EQ(*parsed, duration);
  }
  for (std::string text : {"", "5", "s", "-5s", "+5s", "5M", "1M5MS", "5us", "30m1h", "1h1h", "1h30", "1e3s", "..s",
                           "1.2.3s", "inf", "nans", "99999999999d", "'5s"}) {
    EXPECT_FALSE(ParseDuration(text).ok()) << text;
  }
}

TEST(ParseSize, ReadsUnits) {
  for (auto [text, bytes] : std::vector<std::pair<std::string, double>>{
           {"0", 0}, {"1073741824", 1073741824}, {"512kB", 512e3}, {"1.5GB", 1.5e9}, {"3MB", 3e6},
           {"2GiB", 2147483648}, {"64KiB", 65536}, {"1MiB", 1048576}, {"1TB", 1e12},
           {"1TiB", 1099511627776}, {"0.0001kB", 0}, {"0.5", 1}, {"2G", 2e9}, {"2gb", 2e9}, {"2Gi", 2147483648},
           {"512KB", 512e3}, {"512k", 512e3}, {"1 GB", 1e9}, {"1.5 mib", 1572864}, {"100B", 100},
           {"1.073741824e+09", 1073741824}, {" 1 ", 1}}) {
    auto parsed = ParseSize(text);
    ASSERT_TRUE(parsed.ok()) << text << parsed.status();
    EXPECT_EQ(*parsed, bytes) << text;
  }
  for (std::string text : {"", "kB", "-1", "+1", "1,5GB", "1iB", "1Gbit", "1e", "-0", "0x10", "..MB",
                           "1.2.3", "inf", "nan", "99999999TB", "1 1", "1kBkB"}) {
    EXPECT_FALSE(ParseSize(text).ok()) << text;
  }
}

TEST(Config, ASizeHasBounds) {
  auto read = [](const std::string& text) {
    Fields top = Fields::FromText("c.yml", text);
    double size = top.Size("size", 7, 1, 1024);
    return std::pair(size, std::string(top.Finish().message()));
  };
  EXPECT_EQ(read(""), (std::pair<double, std::string>(7, "")));
  EXPECT_EQ(read("size: 1KiB"), (std::pair<double, std::string>(1024, "")));
  EXPECT_EQ(read("size: 0").second, "c.yml:1:7: size: '0' is not within 1 and 1024 bytes");
  EXPECT_EQ(read("size: 2kB").second, "c.yml:1:7: size: '2kB' is not within 1 and 1024 bytes");
  EXPECT_EQ(read("size: big").second,
            "c.yml:1:7: size: not a size: 'big' (like 1073741824, 512MB, 2GiB)");
}

TEST(Config, AUrlAndThePathAfterItShareOneSlash) {
  setenv("CONFIG_TEST_URL", "https://shop.example/", 1);
  setenv("CONFIG_TEST_TEXT", "a/", 1);
  EXPECT_EQ(config_internal::Expand("${CONFIG_TEST_URL}/health").value_or(""), "https://shop.example/health");
  EXPECT_EQ(config_internal::Expand("${CONFIG_TEST_URL}health").value_or(""), "https://shop.example/health");
  EXPECT_EQ(config_internal::Expand("${CONFIG_TEST_TEXT}/b").value_or(""), "a//b");
}

TEST(Config, AnOptionalVariableWithoutValueDropsItsListItemOrKey) {
  setenv("CONFIG_TEST_SET", "b", 1);
  setenv("CONFIG_TEST_EMPTY", "", 1);
  const Loaded loaded = LoadText(R"(
x-absent: &absent {name: "${?CONFIG_TEST_UNSET}"}
name: ${?CONFIG_TEST_UNSET}
hosts: [a, "${?CONFIG_TEST_SET}", "${?CONFIG_TEST_EMPTY}:80", "${CONFIG_TEST_UNSET}:${?CONFIG_TEST_UNSET}", $$a]
members:
  - {port: "${CONFIG_TEST_UNSET}", name: "${?CONFIG_TEST_UNSET}"}
  - {name: a, tls: {ca_file: "${?CONFIG_TEST_EMPTY}"}}
  - *absent
  - {<<: *absent, port: 1}
  - {<<: *absent, name: kept}
)");
  EXPECT_EQ(loaded.status.message(), "");
  EXPECT_EQ(loaded.name, "none");
  EXPECT_EQ(loaded.hosts, (std::vector<std::string>{"a", "b", "$a"}));
  EXPECT_EQ(loaded.member_names, std::vector<std::string>{"kept"});
  EXPECT_EQ(ErrorOf("name: ${CONFIG_TEST_UNSET}\nmembers: [{name: '${?CONFIG_TEST_UNSET}'}]"),
            "c.yml:1:7: environment variable CONFIG_TEST_UNSET is not set");
}

// In quadratic time, this would take minutes.
TEST(Config, ReadsALargeFileOnOneLine) {
  std::string text = R"({"hosts": ["first")";
  for (int i = 1; i < 100'000; ++i) text += R"(, "server")";
  EXPECT_EQ(LoadText(text + "]}").hosts.size(), 100'000u);
}

}  // namespace config_test
