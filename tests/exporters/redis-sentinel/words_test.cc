// An unknown word must never flip a verdict. In recorded responses of healthy and unhealthy servers, each word is
// replaced by "xyzzy" and each field is removed, one at a time.
#include <functional>
#include <random>
#include <set>

#include <gtest/gtest.h>

#include "common/verdict/tri.h"
#include "exporters/redis-sentinel/eyes/sentinel_eye.h"
#include "tests/exporters/redis-sentinel/recorded.h"
#include "tests/exporters/redis-sentinel/replay.h"
#include "tests/support/report.h"

namespace words_test {

const std::string kMaster = "10.88.0.1:17001";
const std::vector<std::string> kReplicas = {"10.88.0.1:17002", "10.88.0.1:17003"},
                               kSentinels = {"10.88.0.1:27001", "10.88.0.1:27002", "10.88.0.1:27003"};

// INFO of the master, a replica and a Sentinel, and the Sentinel's other responses.
struct Responses {
  std::string master, replica, sentinel;
  Reply masters, replicas, sentinels, quorum, address;
};

void Replace(std::string& text, const std::string& from, const std::string& to) {
  for (auto at = text.find(from); at != text.npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
}

Reply Word(const std::string& text) { return {Reply::kString, 0, text, {}}; }

Responses Recorded(const std::string& flavor) {
  auto read = [&](const std::string& name) {
    std::string text = RecordedFile(flavor + name);
    Replace(text, "127.0.0.1", "10.88.0.1");
    return text;
  };
  const Results replies = RepliesIn(read(".resp"));
  return {replies.at(0)->text,    read(".replica.info"),
          read(".sentinel.info"), *replies.at(1),
          *replies.at(2),         *replies.at(3),
          *replies.at(4),         {Reply::kArray, 0, "", {Word("10.88.0.1"), Word("17001")}}};
}

absl::StatusOr<Reply> AsResult(const Reply& reply) {
  if (reply.type == Reply::kError) return ErrorOf(reply.text);
  return reply;
}

// The statements of a report, each of which is yes, no or unknown.
using Claims = std::map<std::string, Tri>;

Tri ClaimOf(Grade grade) { return grade == Grade::kUnknown ? Tri() : Tri(grade != Grade::kDown); }

Claims Judge(const Responses& a) {
  DeploymentOptions o = OneDeployment();
  o.sentinels.clear();
  for (auto& s : kSentinels) o.sentinels.push_back({Address(s).host, Address(s).port, false});
  Deployment d(o);
  auto node = [&](double at, const std::string& name, absl::StatusOr<Info> info, char digit) {
    if (!info.ok()) return d.Step(NodeFailed(at, at + 0.01, name, info.status()), NowAt(at + 0.01));
    if (!info->run_id.empty()) info->run_id.back() = digit;
    d.Step({{"redis " + name, At(at), At(at + 0.01)}, NodeLook{name, absl::OkStatus(), *info}}, NowAt(at + 0.01));
  };
  const auto taken = TakeSentinelAnswers(
      {Reply{Reply::kString, 0, a.sentinel, {}}, a.masters, a.replicas, a.sentinels, AsResult(a.quorum), a.address},
      {"mymaster"});
  const auto master = ParseInfo(a.master), replica = ParseInfo(a.replica);
  for (double at = 0; at < 4; ++at) {
    char digit = '1';
    for (auto& sentinel : kSentinels) {
      SentinelLook look = taken.ok() ? *taken : SentinelLook{sentinel, taken.status(), {}, {}};
      look.sentinel = sentinel;
      if (look.info && !look.info->run_id.empty()) look.info->run_id.back() = ++digit;
      d.Step({{"sentinel " + sentinel, At(at), At(at + 0.01)}, look}, NowAt(at + 0.01));
    }
    node(at + 0.1, kMaster, master, 'a');
    node(at + 0.2, kReplicas[0], replica, 'b');
    node(at + 0.3, kReplicas[1], replica, 'c');
  }
  const Now now = NowAt(3.5);
  const Report report = DescribeDeployment(d, now).at(0);
  Claims claims;
  if (report.now.title.find("mymaster") != std::string::npos) claims["it works"] = ClaimOf(report.now.grade);
  const std::string& next = report.next.title;
  const bool survives = next.starts_with("It would survive") || next.ends_with("machine") ||
                        RowOf(report.next, "Failover").starts_with("The Sentinels can");
  const bool is_ruled_out =
      report.now.grade == Grade::kDown ? !report.next.runbook.empty() : next.starts_with("It would not");
  if (survives || is_ruled_out) claims["a replica could take over"] = survives;
  for (auto& table : report.tables)
    for (auto& row : table.rows) {
      if (row.size() < 4 || row[0].text == "Sentinels") continue;
      const std::string &state = row[1].text, &could = row[3].text;
      if (could != "" && could != "unknown") claims[row[0].text + " could take over"] = could == "yes";
      if (row[1].bad)
        claims[row[0].text + " is well"] = false;
      else if (state == "Master, writable" || state == "Replica, connected")
        claims[row[0].text + " is well"] = true;
    }
  return claims;
}

// These change one field in an INFO text, or in each entry of a list of names and values.
void Set(std::string& info, const std::string& name, const std::string& value) {
  const auto at = info.find("\n" + name + ":") + 1;
  ASSERT_NE(at, 0u) << name;
  info.replace(at, info.find('\r', at) - at, name + ":" + value);
}
void SetEach(Reply& list, const std::string& name, const std::string& value) {
  for (auto& instance : list.items)
    for (std::size_t i = 0; i + 1 < instance.items.size(); i += 2)
      if (instance.items[i].text == name) instance.items[i + 1].text = value;
}

struct Form {
  std::string name;
  std::function<void(Responses&)> change;
};

const std::vector<Form>& Forms() {
  static const std::vector<Form> forms = {
      {"as recorded", [](auto&) {}},
      {"no AOF", [](auto& a) { Set(a.master, "aof_enabled", "0"); }},
      {"disk full", [](auto& a) { Set(a.master, "aof_last_write_status", "err"); }},
      {"save failed", [](auto& a) { Set(a.master, "rdb_last_bgsave_status", "err"); }},
      {"loading", [](auto& a) { Set(a.master, "loading", "1"); }},
      {"memory full", [](auto& a) { Set(a.master, "maxmemory", "1000"); }},
      {"evicts",
       [](auto& a) {
         Set(a.master, "maxmemory", "1000");
         Set(a.master, "maxmemory_policy", "allkeys-lru");
       }},
      {"in FAILOVER", [](auto& a) { Set(a.master, "master_failover_state", "waiting-for-sync"); }},
      {"a replica is announced", [](auto& a) { a.master = a.replica; }},
      {"replicas do not follow", [](auto& a) { Set(a.replica, "master_link_status", "down"); }},
      {"replicas are down", [](auto& a) { SetEach(a.replicas, "flags", "s_down,slave,disconnected"); }},
      {"replicas are disconnected", [](auto& a) { SetEach(a.replicas, "flags", "slave,disconnected"); }},
      {"replicas may not be promoted", [](auto& a) { SetEach(a.replicas, "slave-priority", "0"); }},
      {"replicas never followed", [](auto& a) { SetEach(a.replicas, "master-link-down-time", "-1000"); }},
      {"TILT", [](auto& a) { Set(a.sentinel, "sentinel_tilt", "1"); }},
      {"Sentinels without a majority",
       [](auto& a) {
         SetEach(a.sentinels, "flags", "s_down,sentinel,disconnected");
         a.quorum = {Reply::kError,
                     0,
                     "NOQUORUM 1 usable Sentinels. Not enough available Sentinels to reach the majority and authorize "
                     "a failover",
                     {}};
       }},
  };
  return forms;
}

// The start and end of each word in a text.
std::vector<std::pair<std::size_t, std::size_t>> WordsOf(const std::string& text) {
  std::vector<std::pair<std::size_t, std::size_t>> words;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.size(), text.find_first_of(" ,=", begin));
    if (end > begin) words.emplace_back(begin, end);
    begin = end + 1;
  }
  return words;
}

using Check = std::function<void(const std::string& what)>;

// Lines that the parser ignores are skipped.
void TryInfo(std::string& info, const std::string& whose, const Check& check) {
  for (std::size_t begin = 0, end; begin < info.size(); begin = end + 1) {
    end = std::min(info.find('\n', begin), info.size() - 1);
    const std::string line = info.substr(begin, end + 1 - begin), name = line.substr(0, line.find(':'));
    const bool is_known = ParseInfo(line).ok() || name.starts_with("slave0") || name.starts_with("db");
    if (name == line || !is_known) continue;
    const std::string whole = info;
    info.erase(begin, line.size());
    check(whose + " without " + name);
    info = whole;
    const std::string value = line.substr(name.size() + 1, line.find('\r') - name.size() - 1);
    for (auto [from, to] : WordsOf(value)) {
      info.replace(begin + name.size() + 1 + from, to - from, "xyzzy");
      check(whose + " with another " + name + " than " + value.substr(from, to - from));
      info = whole;
    }
  }
}

void TryText(std::string& text, const std::string& whose, const Check& check) {
  const std::string whole = text;
  for (auto [from, to] : WordsOf(whole)) {
    text.replace(from, to - from, "xyzzy");
    check(whose + " with another word than " + whole.substr(from, to - from));
    text = whole;
  }
}

void TryList(Reply& list, const std::string& whose, const Check& check) {
  for (auto& instance : list.items)
    for (std::size_t i = 0; i + 1 < instance.items.size(); i += 2) {
      const std::string name = instance.items[i].text;
      TryText(instance.items[i + 1].text, whose + " " + name, check);
      const std::vector<Reply> whole = instance.items;
      instance.items.erase(instance.items.begin() + static_cast<long>(i),
                           instance.items.begin() + static_cast<long>(i) + 2);
      check(whose + " without " + name);
      instance.items = whole;
    }
}

// These mutations give the response of a server in another state, which deserves another verdict.
const std::set<std::string> kOtherStates = {
    // The word is a valid host name, so the node follows a stranger.
    "a replica is announced: master with another master_host than 10.88.0.1",
    // Only this field shows a FAILOVER, and Redis before 6.2 has neither.
    "in FAILOVER: master without master_failover_state",
};

// One in this many mutations of the unhealthy servers is tried.
constexpr unsigned kOneOf = 8;

class UnknownWords : public testing::TestWithParam<const char*> {};

TEST_P(UnknownWords, NeverFlipAVerdict) {
  const Responses recorded = Recorded(GetParam());
  std::mt19937 random(1);
  std::map<std::string, int> wrong;
  int tried = 0;
  for (auto& form : Forms()) {
    Responses a = recorded;
    form.change(a);
    const Claims original = Judge(a);
    if (&form == &Forms()[0]) {
      for (auto& [claim, is] : original) EXPECT_TRUE(is.IsYes()) << claim;
      EXPECT_GE(original.size(), 6u);
    }
    const Check check = [&](const std::string& what) {
      if (&form != &Forms()[0] && random() % kOneOf != 0) return;
      if (kOtherStates.contains(form.name + ": " + what)) return;
      ++tried;
      const Claims now = Judge(a);
      for (auto& [claim, is] : now) {
        if (claim.starts_with("xyzzy")) continue;
        auto before = original.find(claim);
        if (is.IsUnknown() || (before != original.end() && before->second == is)) continue;
        ++wrong[form.name + ": " + what + ": " + (is.IsYes() ? "" : "not so that ") + claim];
      }
    };
    TryInfo(a.master, "master", check);
    TryInfo(a.replica, "replica", check);
    TryInfo(a.sentinel, "Sentinel", check);
    TryList(a.masters, "MASTERS", check);
    TryList(a.replicas, "REPLICAS", check);
    TryList(a.sentinels, "SENTINELS", check);
    TryText(a.quorum.text, "CKQUORUM", check);
  }
  EXPECT_GT(tried, 1000);
  for (auto& [what, n] : wrong) ADD_FAILURE() << what;
}
INSTANTIATE_TEST_SUITE_P(Recorded, UnknownWords, testing::Values("redis7.0", "redis8.0", "valkey8.1"));

// The recordings are from one Sentinel, during failovers and in states that prevent one.
TEST(UnknownWords, NeverMakeAFailoverPossible) {
  std::map<std::string, Responses> moments;
  const Responses usual = Recorded("redis7.0");
  for (std::string file : {"failover.jsonl", "blocked.jsonl"}) {
    std::istringstream lines(RecordedMoments(file));
    for (std::string line; std::getline(lines, line);) {
      auto json = Json::Parse(line);
      ASSERT_TRUE(json.ok());
      const std::string command(*json->view()["command"].String());
      if (command == "INFO") continue;
      const std::string moment =
          file + " " + std::to_string(*json->view()["at"].Number()) + std::string(*json->view()["from"].String());
      Responses& a = moments.try_emplace(moment, usual).first->second;
      RespReader reader(4 << 20);
      ASSERT_TRUE(reader.Feed(*json->view()["raw"].String()).ok());
      const Reply reply = **reader.Next();
      if (command == "MASTERS") a.masters = reply;
      if (command == "REPLICAS") a.replicas = reply;
      if (command == "SENTINELS") a.sentinels = reply;
      if (command == "CKQUORUM") a.quorum = reply;
      if (command == "GET-MASTER-ADDR-BY-NAME") a.address = reply;
    }
  }
  EXPECT_GT(moments.size(), 15u);
  for (auto& [moment, a] : moments) {
    const Claims original = Judge(a);
    const Check check = [&, &a = a, &moment = moment](const std::string& what) {
      for (auto& [claim, is] : Judge(a)) {
        if (claim.starts_with("xyzzy")) continue;
        auto before = original.find(claim);
        EXPECT_TRUE(is.IsUnknown() || (before != original.end() && before->second == is))
            << moment << ": " << what << ": " << claim;
      }
    };
    TryList(a.masters, "MASTERS", check);
    TryList(a.replicas, "REPLICAS", check);
  }
}

}  // namespace words_test
