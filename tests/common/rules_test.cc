#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <regex>
#include <set>

#include <gtest/gtest.h>

// The rules of the tree: who may include what, and what nobody does.

namespace rules_test {

struct Source {
  std::string path;  // below the top, like common/metric.h
  std::vector<std::string> lines;
  bool In(const std::string& folder) const { return path.starts_with(folder + "/"); }
};

std::vector<Source> Sources() {
  std::vector<Source> sources;
  const std::filesystem::path top = SOURCE_DIR;
  for (std::string folder : {"common", "exporters", "tests"}) {
    for (auto& entry : std::filesystem::recursive_directory_iterator(top / folder)) {
      std::string extension = entry.path().extension();
      if (extension != ".h" && extension != ".cc") continue;
      Source source{folder + "/" + entry.path().lexically_relative(top / folder).string(), {}};
      std::ifstream file(entry.path());
      for (std::string line; std::getline(file, line);) source.lines.push_back(line);
      sources.push_back(std::move(source));
    }
  }
  return sources;
}

const std::vector<Source>& All() {
  static const auto* all = new std::vector<Source>(Sources());
  return *all;
}

// What the line includes, "" if it does not.
std::string Included(const std::string& line) {
  if (!line.starts_with("#include ")) return "";
  std::size_t end = line.find_first_of("\">", 10);
  return end == line.npos ? "" : line.substr(10, end - 10);
}

// The includes of all files, as calls of f(source, included).
template <class F>
void ForEachInclude(F&& f) {
  for (auto& source : All())
    for (auto& line : source.lines)
      if (auto included = Included(line); !included.empty()) f(source, included);
}

TEST(Rules, FindTheTree) {
  auto has = [](const std::string& path) {
    return std::any_of(All().begin(), All().end(), [&](auto& s) { return s.path == path; });
  };
  EXPECT_TRUE(has("common/metric.h"));
  EXPECT_TRUE(has("exporters/postgres-ha/main.cc"));
  EXPECT_TRUE(has("tests/common/rules_test.cc"));
  int includes = 0;
  ForEachInclude([&](auto&, auto&) { ++includes; });
  EXPECT_GT(includes, 300);
}

TEST(Rules, CommonKnowsNoExporterAndExportersNotEachOther) {
  ForEachInclude([](const Source& s, const std::string& included) {
    bool exporter = included.starts_with("exporters/");
    bool tests = included.starts_with("tests/");
    EXPECT_FALSE(s.In("common") && (exporter || tests)) << s.path << ": " << included;
    if (!s.In("exporters")) return;
    std::string own = s.path.substr(0, s.path.find('/', sizeof "exporters") + 1);
    EXPECT_FALSE(tests || (exporter && !included.starts_with(own))) << s.path << ": " << included;
  });
}

constexpr std::string_view kNetwork[] = {"common/net/", "common/http/", "common/app/", "common/pages/", "common/scrape/",
                                         "common/postgres/", "common/topology/"};

// The rooms of common/. Its top, text/, system/ and endpoint/ are the ground, which all rooms may include.
TEST(Rules, RoomsIncludeOnlyWhatTheyMay) {
  const std::map<std::string, std::set<std::string>> may = {
      {"", {}},
      {"dumps", {}},
      {"net", {}},
      {"config", {"net", "http"}},
      {"verdict", {}},
      {"forecast", {"verdict"}},
      {"http", {"net"}},
      {"dns", {"net"}},
      {"postgres", {"net"}},
      {"scrape", {"forecast", "verdict", "net"}},
      {"topology", {"forecast", "verdict", "net"}},
      {"pages", {"topology", "scrape", "forecast", "verdict", "http", "net"}},
      {"app", {"pages", "topology", "scrape", "forecast", "verdict", "config", "http", "net"}}};
  auto room_of = [](const std::string& path) {
    std::size_t begin = sizeof "common", end = path.find('/', begin);
    const std::string folder = end == path.npos ? "" : path.substr(begin, end - begin);
    const bool is_ground = folder == "text" || folder == "system" || folder == "endpoint";
    return is_ground ? "" : folder;
  };
  ForEachInclude([&](const Source& s, const std::string& included) {
    if (!s.In("common") || !included.starts_with("common/")) return;
    std::string from = room_of(s.path), to = room_of(included);
    auto rooms = may.find(from);
    ASSERT_TRUE(rooms != may.end()) << s.path << ": a room without a line here";
    EXPECT_TRUE(to.empty() || to == from || rooms->second.count(to)) << s.path << ": " << included;
  });
}

// The core and the live commands ask for a trait of a service, so that another exporter only needs a row in that table.
// words.h names the scopes of events, and decides nothing.
TEST(Rules, OnlyTheTableOfKindsNamesAService) {
  const std::regex comparison(R"((service|program) [!=]= "|", &Forecast::service)");
  const std::regex name(R"re("(postgres|redis|dns|backup|[a-z-]+-exporter)")re");
  for (auto& source : All()) {
    if (source.path == "common/verdict/service_kind.cc" || source.path == "common/verdict/words.h") continue;
    const bool combines = source.In("common/topology") || source.In("common/forecast") || source.In("common/pages");
    if (!source.In("common") && !source.In("exporters/sentinelctl/live")) continue;
    for (auto& line : source.lines) {
      const std::string code = line.substr(0, line.find("//"));
      EXPECT_FALSE(std::regex_search(code, comparison) || (combines && std::regex_search(code, name)))
          << source.path << ": " << line;
    }
  }
}

// Checks that the files of this folder of each exporter include neither the network nor one of the `later` folders, also
// through other headers. Returns the number of files.
int ExpectNoIncludeOf(const std::string& folder, const std::vector<std::string>& later) {
  std::map<std::string, std::vector<std::string>> includes;
  ForEachInclude([&](const Source& s, const std::string& included) { includes[s.path].push_back(included); });
  auto forbidden = [&](const std::string& path) {
    const bool is_later = std::any_of(later.begin(), later.end(), [&](auto& one) { return path.find(one) != path.npos; });
    if ((is_later && path.starts_with("exporters/")) || path == "common/dns/client.h") return true;
    return std::any_of(std::begin(kNetwork), std::end(kNetwork), [&](auto& room) { return path.starts_with(room); });
  };
  int files = 0;
  for (auto& source : All()) {
    if (!source.In("exporters") || source.path.find(folder) == source.path.npos) continue;
    ++files;
    std::set<std::string> seen = {source.path};
    for (std::vector<std::string> open = {source.path}; !open.empty();) {
      const std::string path = open.back();
      open.pop_back();
      for (auto& included : includes[path]) {
        EXPECT_FALSE(forbidden(included)) << source.path << ": " << path << " includes " << included;
        if (seen.insert(included).second) open.push_back(included);
      }
    }
  }
  return files;
}

// A verdict touches neither network nor clock, so that recordings can be replayed through it.
TEST(Rules, VerdictsIncludeNeitherEyesNorForecastsNorPagesNorNetwork) {
  EXPECT_GT(ExpectNoIncludeOf("/verdict/", {"/eyes/", "/forecast/", "/page/"}), 80);
}

TEST(Rules, ForecastsIncludeNeitherEyesNorPagesNorNetwork) {
  EXPECT_GT(ExpectNoIncludeOf("/forecast/", {"/eyes/", "/page/"}), 10);
}

// A verdict yields plain data. Only page/ turns that into metrics, reports, events and sentences.
TEST(Rules, VerdictsRenderNothing) {
  const std::regex output(R"(\b(Metric|Samples|Story|Stories|Report|ReportCard|ReportTable)\b|verdict/words\.h)");
  for (auto& source : All()) {
    if (!source.In("exporters") || source.path.find("/verdict/") == source.path.npos) continue;
    for (auto& line : source.lines) {
      const std::string code = line.substr(0, line.find("// "));
      EXPECT_FALSE(std::regex_search(code, output)) << source.path << ": " << line;
    }
  }
}

// A cause inside a function would enter the catalogue only once it is used.
TEST(Rules, CausesAreDefinedAtNamespaceScope) {
  for (auto& source : All()) {
    if (!source.In("exporters")) continue;
    for (auto& line : source.lines) EXPECT_EQ(line.find("static const Cause "), line.npos) << source.path << ": " << line;
  }
}

// The folders of an exporter form layers: no folder includes another that includes it, directly or through a third.
// The files beside the folders are left out, because they are both the shared types and the wiring.
TEST(Rules, FoldersOfAnExporterHaveNoIncludeCycle) {
  auto folder_of = [](const std::string& path) {
    const std::string folder = path.substr(0, path.rfind('/'));
    return path.starts_with("exporters/") && std::count(folder.begin(), folder.end(), '/') > 1 ? folder : "";
  };
  std::map<std::string, std::map<std::string, std::string>> edges;  // From, to, and one example.
  ForEachInclude([&](const Source& s, const std::string& included) {
    const std::string from = folder_of(s.path);
    const std::string to = folder_of(included);
    if (!from.empty() && !to.empty() && from != to) edges[from].emplace(to, s.path + " includes " + included);
  });
  EXPECT_GE(edges.size(), 5u);
  for (auto& [start, direct] : edges) {
    std::set<std::string> reached;
    for (std::vector<std::string> open = {start}; !open.empty();) {
      const auto from = edges.find(open.back());
      open.pop_back();
      if (from == edges.end()) continue;
      for (auto& [to, example] : from->second) {
        EXPECT_NE(to, start) << example;
        if (reached.insert(to).second) open.push_back(to);
      }
    }
  }
}

// A subject may include only those before it. The files beside the subjects come last.
TEST(Rules, SubjectsOfAVerdictIncludeOneWay) {
  const std::map<std::string, std::vector<std::string>> orders = {
      {"exporters/postgres-ha/verdict/", {"members/", "availability/", "failover/", "data/", "routes/", "diagnosis/", ""}},
      {"exporters/redis-sentinel/verdict/", {"data/", "members/", "failover/", "availability/", "diagnosis/", ""}}};
  for (const auto& entry : orders) {
    const std::string& verdict = entry.first;
    const std::vector<std::string>& order = entry.second;
    const auto rank = [&](const std::string& path) {
      return std::ranges::find(order, path.substr(verdict.size(), path.rfind('/') + 1 - verdict.size())) - order.begin();
    };
    std::set<long> ranks;
    ForEachInclude([&](const Source& s, const std::string& included) {
      if (!s.path.starts_with(verdict)) return;
      ranks.insert(rank(s.path));
      EXPECT_TRUE(!included.starts_with(verdict) || rank(included) <= rank(s.path)) << s.path << ": " << included;
    });
    EXPECT_EQ(ranks.size(), order.size()) << verdict;
  }
}

TEST(Rules, SharedHeadersOfAnExporterIncludeNeitherEyesNorPages) {
  const std::regex shared(R"(exporters/[^/]+/(config|options|evidence)\.h)");
  ForEachInclude([&](const Source& s, const std::string& included) {
    const bool is_eye_or_page = included.find("/eyes/") != included.npos || included.find("/page/") != included.npos;
    EXPECT_FALSE(is_eye_or_page && std::regex_match(s.path, shared)) << s.path << " includes " << included;
  });
}

// Each library is behind one seam: a file and its header.
TEST(Rules, LibrariesAreIncludedInOnePlace) {
  const std::map<std::string, std::vector<std::string>> places = {
      {"boost/", {"common/http/messages.", "common/http/server."}},
      {"curl/", {"common/endpoint/url.", "common/http/client.", "common/http/curl", "common/http/stream."}},
      {"arpa/nameser.h", {"common/dns/message.", "common/dns/wire."}},
      {"crypt.h", {"common/app/web_guard."}},
      {"cmark-gfm", {"common/pages/runbook_page."}},
      {"rapidjson/", {"common/json.", "common/text/json_writer."}},
      {"yaml-cpp/", {"common/config/document."}},
      {"prometheus/", {"common/app/self.", "common/metric_page."}},
      {"zlib.h", {"common/gzip.", "exporters/backup-status/eyes/gzip_decoder.", "exporters/backup-status/eyes/zip."}},
      {"openssl/", {"common/net/ca_store.", "common/net/certificate.", "common/net/tls.", "common/net/tls_server.",
                    "common/sha256.", "exporters/backup-status/eyes/digest."}},
      {"libpq", {"common/postgres/", "exporters/postgres-ha/data_source.", "exporters/postgres-ha/eyes/connection.",
                 "exporters/sentinelctl/restore/session."}},
      {"archive", {"exporters/sentinelctl/restore/unpack.", "exporters/sentinelctl/restore/base_backup."}},
      {"seccomp.h", {"exporters/sentinelctl/restore/kernel_limits."}},
      {"hiredis", {"exporters/redis-sentinel/resp."}},
      {"pugixml", {"exporters/backup-status/eyes/s3_answers."}},
      {"zstd.h", {"exporters/backup-status/eyes/zstd_decoder."}},
      {"lzma.h", {"exporters/backup-status/eyes/xz_decoder."}},
      {"lz4frame.h", {"exporters/backup-status/eyes/lz4_decoder."}},
      {"bzlib.h", {"exporters/backup-status/eyes/bzip2_decoder."}}};
  std::set<std::string> used;
  ForEachInclude([&](const Source& s, const std::string& included) {
    for (auto& [library, files] : places) {
      if (!included.starts_with(library) || s.In("tests")) continue;
      used.insert(library);
      EXPECT_TRUE(std::any_of(files.begin(), files.end(),
                              [&](auto& file) { return s.path.starts_with(file); }))
          << s.path << ": " << included;
    }
  });
  EXPECT_GE(used.size(), 8u);
}

// Waiting for a time is waiting for luck: tests wait for conditions, and the core for descriptors.
TEST(Rules, NobodySleeps) {
  for (auto& source : All())
    for (auto& line : source.lines)
      for (std::string word : {"sleep_"
                               "for",
                               "sleep_"
                               "until",
                               "usleep"
                               "(",
                               " sleep"
                               "(",
                               "nano"
                               "sleep("})
        EXPECT_EQ(line.find(word), line.npos) << source.path << ": " << line;
}

// In the product only who keeps a pace lets time pass.
TEST(Rules, OnlyWhoKeepsAPaceRests) {
  const std::set<std::string> may = {"common/app/check.cc", "common/app/running.cc", "common/net/net.cc",
                                     "exporters/backup-status/eyes/bucket.cc", "exporters/backup-status/eyes/command.cc",
                                     "exporters/backup-status/eyes/read_whole.cc",
                                     "exporters/pihole/eyes/dns_eye.cc", "exporters/postgres-ha/probe/custom_queries.cc",
                                     "exporters/sentinelctl/live/live_commands.cc"};
  for (auto& source : All())
    for (auto& line : source.lines) {
      const bool rests = line.find(".Sleep()") != line.npos || line.find(" Wait(-1") != line.npos;
      EXPECT_TRUE(!rests || source.In("tests") || source.path == "common/deadline.h" || may.count(source.path))
          << source.path << ": " << line;
    }
}

// An error that is rebuilt from its code and its message loses its NetworkFault. Named() and Reworded() keep it.
TEST(Rules, RewordedErrorsKeepTheirKind) {
  for (auto& source : All()) {
    if (source.In("tests") || source.path == "common/system/errors.cc") continue;
    for (auto& line : source.lines) EXPECT_EQ(line.find(".code(),"), line.npos) << source.path << ": " << line;
  }
}

// Locks are taken through Guarded, so that data cannot be reached without them.
TEST(Rules, LocksAreGuarded) {
  for (auto& source : All()) {
    if (source.In("tests") || source.path == "common/guarded.h") continue;
    for (auto& line : source.lines)
      for (std::string word :
           {"std::mutex", "std::lock_guard", "std::unique_lock", "std::condition_variable"})
        EXPECT_EQ(line.find(word), line.npos) << source.path << ": " << line;
  }
}

}  // namespace rules_test
