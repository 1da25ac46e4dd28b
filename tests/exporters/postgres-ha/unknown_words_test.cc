// Replaces one value of a recorded response with an unknown one, or removes one field. A conclusion may then become
// unknown, but must not change otherwise, because the servers are unchanged.
#include <gtest/gtest.h>

#include <cmath>
#include <filesystem>
#include <map>
#include <sstream>

#include "absl/strings/str_format.h"
#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/postgres-ha/eyes/haproxy_stats.h"
#include "exporters/postgres-ha/eyes/patroni_cluster.h"
#include "exporters/postgres-ha/eyes/patroni_config.h"
#include "exporters/postgres-ha/eyes/session.h"
#include "tests/exporters/postgres-ha/replay.h"
#include "tests/support/files.h"
#include "tests/support/sanitizer.h"

namespace unknown_words_test {

struct Changed {
  std::string what, text;
};

// Writes `json` with its value number `changed` replaced by `by`; `what` gets its path.
std::string Written(JsonView json, const std::string& path, int& count, int changed, const std::string& by,
                    std::string& what) {
  // Only strings are replaced with strings.
  if (count++ == changed && (by == "null" || !(json.IsObject() || json.IsArray()))) {
    what = path;
    return by;
  }
  std::string text;
  auto add = [&](const std::string& key, JsonView value, const std::string& name) {
    text += (text.empty() ? "" : ",") + key + Written(value, path + "." + name, count, changed, by, what);
  };
  if (json.IsObject()) {
    for (auto& [key, value] : json.Members()) add(JsonQuote(key) + ":", value, std::string(key));
    return "{" + text + "}";
  }
  if (json.IsArray()) {
    int i = 0;
    for (auto& item : json.Items()) add("", item, std::to_string(i++));
    return "[" + text + "]";
  }
  if (auto word = json.String()) return JsonQuote(*word);
  if (auto number = json.Number()) return absl::StrFormat("%.17g", *number);
  return !json.exists() ? "null" : *json.Bool() ? "true" : "false";
}

std::vector<Changed> ChangesOf(const std::string& text) {
  auto json = Json::Parse(text);
  EXPECT_TRUE(json.ok()) << text;
  std::vector<Changed> all;
  for (std::string by : {"\"xyzzy\"", "null"})
    for (int changed = 0;; ++changed) {
      int count = 0;
      std::string what;
      std::string written = Written(json->view(), "", count, changed, by, what);
      if (changed >= count) break;
      if (what.empty()) continue;
      all.push_back({what + " is " + by, std::move(written)});
    }
  return all;
}

// The conclusions by name. A missing one is unknown.
using Verdicts = std::map<std::string, std::string>;

// Adds the series of these metrics, except those that have the unknown word in a label.
void AddSeries(const std::string& page, const std::vector<std::string>& metrics, Verdicts& verdicts) {
  for (auto& metric : metrics) {
    const std::string start = "\n" + metric + "{";
    for (std::size_t at = page.find(start); at != page.npos; at = page.find(start, at + 1)) {
      const std::string row = page.substr(at + 1, page.find('\n', at + 1) - at - 1);
      if (row.find("xyzzy") == row.npos) verdicts[row.substr(0, row.rfind(' '))] = row.substr(row.rfind(' ') + 1);
    }
  }
}

// Each conclusion that is known after the change must equal the one before it.
void Compare(const Verdicts& before, const Verdicts& after, const std::string& where,
             std::map<std::string, int>& wrong) {
  for (auto& [name, value] : after) {
    auto known = before.find(name);
    if (known == before.end() || known->second != value)
      ++wrong[where + ": " + name + " is " + value + ", and was " +
              (known == before.end() ? "unknown" : known->second)];
  }
}

std::string AllOf(const std::map<std::string, int>& wrong) {
  std::string text;
  for (auto& [what, times] : wrong) text += "\n  " + what + " (" + std::to_string(times) + ")";
  return text;
}

// --- Patroni

struct Answers {
  std::string cluster, config, status;
};

// A real server, identified by its address.
struct Server {
  std::string name;
  SqlLook look;
};

std::string Fixture(const std::string& name) {
  return SourceText("tests/exporters/postgres-ha/fixtures/patroni/" + name);
}

// The members of the recorded list, as SQL reports them.
std::map<std::string, Server> ServersOf(const std::string& cluster) {
  std::map<std::string, Server> servers;
  double start = 10;
  const auto parsed = ParseCluster(cluster);
  for (auto& m : parsed->members) {
    const bool leads = m.role == "leader";
    SqlLook look = leads ? Primary(1000, 1, ++start) : Standby(1000, 1, ++start);
    look.received = look.position;
    if (!Runs(m).IsYes()) look = Failed(Answer::kRefused);
    servers[m.host + ":" + std::to_string(m.port)] = {m.name, look};
  }
  return servers;
}

PatroniLook LookOf(const Answers& answers) {
  PatroniLook look = ParseCluster(answers.cluster).value_or(PatroniLook());
  if (auto config = ParsePatroniConfig(answers.config); config.ok()) look.config = *config;
  if (auto status = ParsePatroniStatus(answers.status); status.ok()) look.watchdog_failed = status->watchdog_failed;
  look.asked = "127.0.0.1:28002";
  return look;
}

enum class Refuses { kNone, kLeader, kOthers };

Verdicts JudgedBy(const Answers& before, const Answers& after, const std::map<std::string, Server>& servers,
                  Refuses refuses) {
  SiteOptions site;
  site.name = "home";
  site.look_interval = std::chrono::milliseconds(500);
  site.look_deadline = std::chrono::milliseconds(500);
  site.patroni = {"http://10.0.0.1:8008"};
  DataSetOptions options;
  options.name = "orders";
  options.forget_after = std::chrono::hours(1);
  options.sites = {site};
  DataSet set(options);
  const PatroniLook first = LookOf(before);
  const PatroniLook later = LookOf(after);
  for (double t = 0; t < 16; t += 0.5) {
    if (t == std::floor(t / 2) * 2)
      Deliver(set, EvidenceOf("patroni home/10.0.0.1:8008", {"home", ""}, t, 0.01, t < 6 ? first : later));
    std::vector<std::pair<MemberId, std::string>> asked;
    for (auto& [id, m] : set.members().all())
      asked.emplace_back(id, m.address.host + ":" + std::to_string(m.address.port));
    for (auto& [id, address] : asked) {
      auto server = servers.find(address);
      SqlLook look = server == servers.end() ? Failed(Answer::kNoWay) : server->second.look;
      const bool leads = look.Writable();
      if ((refuses == Refuses::kLeader && leads) ||
          (refuses == Refuses::kOthers && !leads && look.answer == Answer::kAnswered))
        look = Failed(Answer::kDenied);
      Deliver(set, EvidenceOf(PostgresEyeName(id), id, t + 0.02, 0.01, look));
    }
  }
  const Now now = NowAt(16);
  Verdicts verdicts;
  const Headline line = set.postgres().Summary(now);
  if (line.up) verdicts["up"] = *line.up ? "yes" : "no";
  if (line.split_brain) verdicts["split"] = "yes";
  const Grade next = Describe(set, now).next.grade;
  if (next == Grade::kGood) verdicts["survives"] = "yes";
  AddSeries(PageOf(set, 16),
            {"postgres_ha_patroni_failover_candidates", "postgres_ha_patroni_role_disagreement",
             "postgres_ha_patroni_running", "postgres_ha_leader_elsewhere", "postgres_ha_patroni_paused",
             "postgres_ha_patroni_synchronous_mode", "postgres_ha_patroni_standby_cluster"},
            verdicts);
  std::erase_if(verdicts, [](auto& item) {
    return item.first.starts_with("postgres_ha_leader_elsewhere") && item.second == "0";
  });
  return verdicts;
}

// Patroni leaves out what is not set, and members that are gone.
bool MayBeLeftOut(const std::string& what) {
  const std::size_t last = what.rfind('.', what.size() - std::string(" is null").size()) + 1;
  if (what.ends_with(".name is null") ||
      (what.ends_with(" is null") && std::isdigit(static_cast<unsigned char>(what[last]))))
    return true;
  for (std::string key : {"pause", "tags", "nofailover", "standby_cluster", "synchronous_mode", "restore_command",
                          "create_replica_methods", "primary_slot_name", "host", "port", "maximum_lag_on_failover"})
    if (what.ends_with("." + key + " is null")) return true;
  return false;
}

TEST(UnknownWords, FromPatroniChangeNoConclusion) {
  std::map<std::string, int> wrong;
  int judged = 0;
  const std::string folder = SOURCE_DIR "/tests/exporters/postgres-ha/fixtures/patroni";
  for (auto& file : std::filesystem::directory_iterator(folder)) {
    const std::string name = file.path().filename();
    if (!name.ends_with(".cluster.json")) continue;
    const std::string begin = name.substr(0, name.size() - std::string("cluster.json").size());
    auto beside = [&](const std::string& what, const std::string& instead) {
      return std::filesystem::exists(folder + "/" + begin + what) ? Fixture(begin + what) : Fixture(instead);
    };
    const Answers recorded{Fixture(name), beside("config.json", "normal.pg2.config.json"),
                           beside("patroni.json", "normal.pg2.patroni.json")};
    const auto servers = ServersOf(recorded.cluster);
    for (Refuses refuses : {Refuses::kNone, Refuses::kLeader, Refuses::kOthers}) {
      const Verdicts known = JudgedBy(recorded, recorded, servers, refuses);
      EXPECT_FALSE(known.empty()) << name;
      for (auto part : {&Answers::cluster, &Answers::config, &Answers::status}) {
        int i = 0;
        for (auto& changed : ChangesOf(recorded.*part)) {
          if (MayBeLeftOut(changed.what) || i++ % kSlower != 0) continue;
          Answers answers = recorded;
          answers.*part = changed.text;
          const Answers& first = i % 2 == 0 ? answers : recorded;  // from the start, or from some moment on
          Compare(known, JudgedBy(first, answers, servers, refuses), changed.what, wrong);
          ++judged;
        }
      }
    }
  }
  EXPECT_GT(judged, 1000 / kSlower);
  EXPECT_TRUE(wrong.empty()) << AllOf(wrong);
}

// --- PostgreSQL

TEST(UnknownWords, FromPostgresNeverYieldALeader) {
  // Responses of PostgreSQL 15, by column. The other columns are NULL.
  const auto row_of = [](const std::map<std::size_t, std::string>& fields) {
    Row row(15);
    for (auto& [column, field] : fields) row.at(column) = field;
    return row;
  };
  const Row answers[] = {
      row_of({{0, "f"}, {2, "83886496"}, {4, "000000010000000000000005"}, {8, "1795379426.56"}, {10, "745"}, {14, ""}}),
      row_of({{0, "t"},
              {2, "83886496"},
              {3, "83886496"},
              {5, "1"},
              {6, "1"},
              {7, "1795379420.1"},
              {8, "1795379426.56"},
              {12, "f"},
              {13, "0"},
              {14, ""}})};
  for (auto& row : answers) {
    SqlLook known;
    known.answer = Answer::kAnswered;
    ASSERT_TRUE(ReadWatch(row, known).ok());
    EXPECT_EQ(MetBy(known), row[0] == "f" ? PollOutcome::kWorking : PollOutcome::kIdle);
    for (std::size_t i = 0; i < row.size(); ++i)
      for (const std::optional<std::string>& by : {std::optional<std::string>("xyzzy"), std::optional<std::string>()}) {
        Row changed = row;
        changed[i] = by;
        SqlLook look;
        look.answer = Answer::kAnswered;
        if (ReadWatch(changed, look).ok())
          EXPECT_EQ(MetBy(look), MetBy(known)) << i;
        else
          EXPECT_EQ(i, 0u);
      }
  }
}

// --- HAProxy

Verdicts HaproxyVerdicts(const std::string& csv) {
  Verdicts verdicts;
  auto servers = ParseHaproxyStats(csv);
  if (!servers.ok()) return verdicts;
  DataSetOptions options = TwoSites();
  options.sites[0].haproxies = {{"http://10.0.0.9:7000/;csv", "primary", "replicas", {}}};
  Members members;
  Roles roles;
  int port = 25431;
  for (std::string name : {"pg1", "pg2", "pgc1"}) {
    const MemberId id{name == "pgc1" ? "cloud" : "on-premise", name};
    members[id].address.host = "127.0.0.1";
    members[id].address.port = port++;
    roles[id] = name == "pg1";
  }
  HaproxyFacts facts;
  facts.Step("on-premise", {"http://10.0.0.9:7000/;csv", true, *servers}, At(0));
  Samples samples;
  ShowHaproxies(options.name, facts.Status(options, members, roles, NowAt(1).at), NowAt(1), samples);
  AddSeries(RenderPage({&samples}, Format::kText),
            {"postgres_ha_haproxy_routing_mismatch", "postgres_ha_haproxy_server_up"}, verdicts);
  return verdicts;
}

TEST(UnknownWords, FromHaproxyChangeNoConclusion) {
  std::map<std::string, int> wrong;
  int judged = 0;
  for (std::string name : {"normal", "normal_p4", "paused", "paused_cloud", "socket"}) {
    const std::string csv = SourceText("tests/exporters/postgres-ha/fixtures/haproxy/" + name + ".csv");
    const Verdicts known = HaproxyVerdicts(csv);
    EXPECT_FALSE(known.empty()) << name;
    std::vector<std::string> columns;
    std::size_t begin = 0;  // of the field
    for (std::size_t at = 0, column = 0, line = 0; at < csv.size(); ++at) {
      if (csv[at] != ',' && csv[at] != '\n') continue;
      if (line == 0)
        columns.push_back(csv.substr(begin, at - begin));
      else if (at > begin && column < columns.size())
        for (std::string by : {"xyzzy", ""}) {
          std::string changed = csv;
          changed.replace(begin, at - begin, by);
          Compare(known, HaproxyVerdicts(changed), columns[column] + " is '" + by + "'", wrong);
          ++judged;
        }
      ++column, begin = at + 1;
      if (csv[at] == '\n') {
        column = 0;
        ++line;
      }
    }
  }
  EXPECT_GT(judged, 1000);
  EXPECT_TRUE(wrong.empty()) << AllOf(wrong);
}

}  // namespace unknown_words_test
