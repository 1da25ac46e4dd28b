// Tests the conditions of the tickets that fire on the exporter's judgement.
#include <gtest/gtest.h>

#include <regex>
#include <sstream>

#include "tests/exporters/postgres-ha/plain_servers.h"

namespace tickets_test {

using Texts = std::vector<std::string>;

// A pair of servers, with further evidence at each second.
struct Cluster : PlainServers {
  Cluster() : PlainServers(Pair()) {}
  SqlLook& leader() { return servers.at("pg1"); }
  SiteOptions& site() { return options.sites.at(0); }

  void Play(int seconds) {
    for (int second = 0; second < seconds; ++second) {
      Run(1);
      for (auto& [member, seen] : more) Deliver(*set, EvidenceOf("more", {"on-premise", member}, at - 0.5, 0.01, seen));
    }
  }
  // The series of a ticket, each as the values of its further labels and its own value: "sentinel on-premise pg1 0.9".
  Texts Conditions(const std::string& ticket) const {
    static const std::regex kPunctuation(R"re(^[^,]*|,\w+=""|,\w+=(?=")|"(?=,|\})|\})re");
    Texts conditions;
    std::istringstream page(PageOf(*set, at));
    for (std::string line; std::getline(page, line);) {
      if (!line.starts_with("postgres_ha_condition{condition=\"Postgres" + ticket + "\"")) continue;
      std::string text = std::regex_replace(line, kPunctuation, "");
      std::ranges::replace(text, '"', ' ');
      conditions.push_back(text.substr(1));
    }
    return conditions;
  }
  void AddPatroni(bool paused) {
    site().patroni = {"http://10.0.0.1:8008"};
    PatroniLook list = PatroniList({{"pg1", "leader", "running", "10.0.0.1", "http://10.0.0.1:8008", 5432, 1},
                                    {"pg2", "replica", "streaming", "10.0.0.2", "http://10.0.0.2:8008", 5432, 1}});
    list.asked = "10.0.0.1:8008";
    list.paused = paused;
    more.emplace_back("pg1", list);
  }
  void AddHaproxy(bool responds, bool leads_to_standby = false) {
    site().haproxies = {{"http://lb:7000/;csv", "primary", "replicas", {}}};
    HaproxyLook look{site().haproxies[0].url, responds, {}};
    if (responds) {
      HaproxyServer& server = look.servers.emplace_back();
      server.proxy = "primary";
      server.server = "pg2";
      server.status = leads_to_standby ? "UP" : "DOWN";
      server.up = leads_to_standby;
    }
    more.emplace_back("", look);
  }
  void AddWatch(DcsLook::What state, bool has_quorum = true) {
    site().etcd = {.endpoints = {"http://etcd:2379"}, .watch = true, .prefix = "", .http = {}};
    EtcdLook etcd;
    etcd.endpoint = "etcd:2379";
    etcd.answered = true;
    etcd.healthy = etcd.has_leader = has_quorum;
    more = {{"", etcd}, {"", LockEvidence(0, 0, state, "pg1").seen}};
  }
  void StopServers() { servers["pg1"] = servers["pg2"] = Failed(Answer::kRefused); }

  std::vector<std::pair<std::string, decltype(Evidence::seen)>> more;
};

struct Case {
  std::string name;
  std::function<void(Cluster&)> arrange;
  Texts conditions;
};

// The page names each ticket that has a condition, unless an outage takes its place.
void ExpectConditions(const std::string& ticket, const std::vector<Case>& cases) {
  for (const Case& each : cases) {
    SCOPED_TRACE(each.name);
    Cluster c;
    each.arrange(c);
    c.Play(20);
    EXPECT_EQ(c.Conditions(ticket), each.conditions);
    const bool holds = std::ranges::any_of(each.conditions, [](auto& text) { return !text.ends_with(" -1"); });
    if (c.Snapshot().state.up == true) {
      EXPECT_EQ(c.Alerts().contains("Postgres" + ticket), holds);
    }
  }
}

const std::string kPg1 = "sentinel on-premise pg1 ", kPg2 = "sentinel on-premise pg2 ";

TEST(Tickets, ConnectionsNearLimit) {
  const auto at = [](double ratio, std::vector<LoginBarrier> barriers = {}) {
    return [=](Cluster& c) { c.leader().health = ServerHealth{.barriers = barriers, .connections_ratio = ratio}; };
  };
  const auto during_outage = [](Cluster& c) {
    c.servers["pg1"] = Failed(Answer::kRefused);
    c.servers["pg2"].health->connections_ratio = 0.9;
  };
  ExpectConditions(
      "ConnectionsNearLimit",
      {{"above the objective", at(0.875), {kPg1 + "0.875"}},
       {"at the objective", at(0.8), {}},
       {"without statistics", [](Cluster& c) { c.leader().health.reset(); }, {}},
       {"a role's limit", at(0.1, {{"role shop", LoginBarrier::Reason::kConnectionLimit}}), {kPg1 + "0.1"}},
       {"an expired password", at(0.1, {{"role shop", LoginBarrier::Reason::kPasswordExpired}}), {}},
       {"during an outage", during_outage, {kPg2 + "0.9"}}});
}

TEST(Tickets, PoolNearLimit) {
  const auto with = [](double sessions, std::optional<int> limit) {
    return [=](Cluster& c) {
      c.options.objectives.application_connections = limit;
      c.leader().health->application_sessions = {{"shop", sessions}};
    };
  };
  ExpectConditions("PoolNearLimit", {{"above the objective", with(17, 20), {kPg1 + "shop 17"}},
                                     {"at the objective", with(16, 20), {}},
                                     {"without a limit", with(60, {}), {}}});
}

TEST(Tickets, NearLimitLastsThroughSwingsAndEndsLowerThanItBegins) {
  struct Step {
    int percent, seconds;
    bool holds;
  };
  const std::map<std::string, std::vector<Step>> courses = {
      {"swings", {{85, 420, true}, {75, 180, true}, {85, 60, true}, {75, 180, true}}},
      {"stays just below", {{85, 420, true}, {75, 290, true}, {75, 20, false}}},
      {"falls to a usual level", {{85, 420, true}, {60, 1, false}}},
      {"a short peak", {{75, 420, false}, {85, 60, true}, {75, 1, false}}}};
  for (auto& [name, steps] : courses) {
    Cluster c;
    c.options.objectives.application_connections = 100;
    for (const Step& step : steps) {
      c.leader().health->connections_ratio = step.percent / 100.0;
      c.leader().health->application_sessions["shop"] = step.percent;
      c.Play(step.seconds);
      for (const char* ticket : {"ConnectionsNearLimit", "PoolNearLimit"})
        EXPECT_EQ(!c.Conditions(ticket).empty(), step.holds) << name << ": " << ticket << " at " << c.at;
    }
  }
}

TEST(Tickets, ClockOffset) {
  const auto off_by = [](std::optional<double> seconds) {
    return [=](Cluster& c) { c.leader().clock_offset_seconds = seconds; };
  };
  ExpectConditions("ClockOffset", {{"behind", off_by(-0.75), {kPg1 + "0.75"}},
                                   {"ahead", off_by(30), {kPg1 + "30"}},
                                   {"at the objective", off_by(0.5), {kPg1 + "-1"}},
                                   {"unknown", off_by({}), {}}});
}

TEST(Tickets, DetailsHidden) {
  const auto with_patroni = [](Cluster& c) {
    c.AddPatroni(false);
    c.leader().health->lacks_pg_monitor = true;
  };
  const auto times_out = [](Cluster& c) {
    c.leader().health.reset();
    c.leader().lacks_details = true;
  };
  const Texts healthy = {kPg1 + "-1", kPg2 + "-1"}, hidden = {kPg1 + "1", kPg2 + "-1"};
  ExpectConditions("DetailsHidden",
                   {{"readable", [](Cluster&) {}, healthy},
                    {"without pg_monitor, a note", [](Cluster& c) { c.has_pg_monitor = false; }, healthy},
                    {"without pg_monitor under Patroni", with_patroni, hidden},
                    {"the query fails", [](Cluster& c) { c.leader().health->lacks_sessions = true; }, hidden},
                    {"the query times out", times_out, hidden},
                    {"not yet read", [](Cluster& c) { c.leader().health.reset(); }, {kPg2 + "-1"}},
                    {"the members are down", &Cluster::StopServers, {}}});
}

TEST(Tickets, DetailsThatBeginToTimeOutStartTheWaitBeforeThePageWarns) {
  Cluster c;
  c.Play(5);
  c.leader().health.reset();
  c.leader().lacks_details = true;
  c.Play(1);
  EXPECT_EQ(c.Conditions("DetailsHidden"), Texts({kPg1 + "1", kPg2 + "-1"}));
  EXPECT_EQ(c.Page().now.grade, Grade::kGood);
  c.Play(160);
  EXPECT_TRUE(c.Alerts().contains("PostgresDetailsHidden"));
}

TEST(Tickets, FailoverPaused) {
  const auto during_outage = [](Cluster& c) {
    c.AddPatroni(true);
    c.StopServers();
  };
  ExpectConditions("FailoverPaused", {{"paused", [](Cluster& c) { c.AddPatroni(true); }, {"sentinel on-premise 1"}},
                                      {"resumed", [](Cluster& c) { c.AddPatroni(false); }, {}},
                                      {"during an outage", during_outage, {"sentinel on-premise 1"}}});
}

TEST(Tickets, HaproxyMismatch) {
  ExpectConditions("HaproxyMismatch",
                   {{"to a standby", [](Cluster& c) { c.AddHaproxy(true, true); }, {kPg2 + "lb:7000 primary pg2 1"}},
                    {"in agreement", [](Cluster& c) { c.AddHaproxy(true); }, {}},
                    {"without statistics", [](Cluster& c) { c.AddHaproxy(false); }, {}}});
}

TEST(Tickets, TargetSilent) {
  const auto without_second_patroni = [](Cluster& c) {
    c.AddPatroni(false);
    PatroniLook silent;
    silent.asked = "10.0.0.2:8008";
    c.more.emplace_back("pg2", silent);
  };
  const auto without_second_member = [&](Cluster& c) {
    without_second_patroni(c);
    c.servers["pg2"] = Failed(Answer::kRefused);
  };
  const auto without_any_patroni = [](Cluster& c) {
    c.site().patroni = {"http://seed:8008"};
    c.more.emplace_back("", PatroniLook());
  };
  const auto pooler = [](std::optional<std::string> error) {
    return [=](Cluster& c) { c.more.emplace_back("", PoolerLook{"db:6432", error}); };
  };
  const auto lost_with_site = [&](Cluster& c) {
    c.AddHaproxy(false);
    pooler("refused")(c);
    c.StopServers();
  };
  using What = DcsLook::What;
  const std::string haproxy = "haproxy sentinel/http://lb:7000/;csv ", watch = "etcd_watch sentinel/on-premise ";
  ExpectConditions("TargetSilent",
                   {{"a Patroni", without_second_patroni, {"patroni sentinel/pg1 -1", "patroni sentinel/pg2 1"}},
                    {"a Patroni with its member", without_second_member, {"patroni sentinel/pg1 -1"}},
                    {"the configured Patroni", without_any_patroni, {"patroni sentinel/seed:8008 1"}},
                    {"HAProxy", [](Cluster& c) { c.AddHaproxy(false); }, {haproxy + "1"}},
                    {"HAProxy responds", [](Cluster& c) { c.AddHaproxy(true); }, {haproxy + "-1"}},
                    {"PgBouncer", pooler("denied"), {"pgbouncer sentinel/db:6432 1"}},
                    {"PgBouncer responds", pooler({}), {"pgbouncer sentinel/db:6432 -1"}},
                    {"both with their site", lost_with_site, {}},
                    {"the watch", [](Cluster& c) { c.AddWatch(What::kLost); }, {watch + "1"}},
                    {"the watch runs", [](Cluster& c) { c.AddWatch(What::kConnected); }, {watch + "-1"}},
                    {"the watch with etcd", [](Cluster& c) { c.AddWatch(What::kLost, false); }, {}}});
}

}  // namespace tickets_test
