#include "exporters/postgres-ha/eyes/patroni_cluster.h"

#include <algorithm>

#include "common/json.h"
#include "common/text/utc_text.h"
#include "exporters/postgres-ha/answer.h"
#include "exporters/postgres-ha/eyes/patroni_config.h"

namespace {

constexpr std::size_t kMaxPatroniMembers = 64;

std::string Text(JsonView json) { return std::string(json.String().value_or("")); }

// As Python decides it, and so Patroni: what is not empty is true, "false" in quotes, too.
bool IsTrue(JsonView json) {
  if (auto text = json.String()) return !text->empty();
  if (auto number = json.Number()) return *number != 0;
  if (json.IsArray() || json.IsObject()) return !json.Items().empty() || !json.Members().empty();
  return json.Bool().value_or(false);
}

// A priority of 0 or less means the same as nofailover or nosync, where that tag does not say otherwise. It is
// read as a number, quoted or not.
bool Excludes(JsonView tag, JsonView priority_tag) {
  if (tag.exists()) return IsTrue(tag);
  auto priority = priority_tag.Integer();
  if (!priority) priority = ToInteger(Text(priority_tag));
  return priority.value_or(1) <= 0;
}

PatroniMember ToMember(JsonView json) {
  PatroniMember m;
  m.name = Text(json["name"]);
  m.role = Text(json["role"]);
  if (m.role == "master" || m.role == "primary") m.role = "leader";
  m.state = Text(json["state"]);
  m.host = Text(json["host"]);
  m.api_url = Text(json["api_url"]);
  // Cut at its end: a host may be called patroni, too.
  if (constexpr std::string_view kPath = "/patroni"; m.api_url.ends_with(kPath))
    m.api_url.resize(m.api_url.size() - kPath.size());
  auto port = json["port"].Integer();
  if (port && *port > 0 && *port < 65536) m.port = static_cast<int>(*port);
  auto timeline = json["timeline"].Integer();
  if (timeline && *timeline > 0 && *timeline < (1LL << 31))
    m.timeline = static_cast<int>(*timeline);
  m.pending_restart = json["pending_restart"].Bool().value_or(false);
  JsonView tags = json["tags"];
  m.nofailover = Excludes(tags["nofailover"], tags["failover_priority"]);
  // Patroni reads nostream, unlike its other tags, as it reads a setting.
  m.nosync = Excludes(tags["nosync"], tags["sync_priority"]) || PatroniSwitch(tags["nostream"]).value_or(false);
  m.cascades = IsTrue(tags["replicatefrom"]);
  m.site = Text(json["tags"]["site"]);
  return m;
}

}  // namespace

absl::StatusOr<PatroniLook> ParseCluster(std::string_view body) {
  auto json = Json::Parse(body);
  if (!json.ok()) return absl::DataLossError("/cluster: " + std::string(json.status().message()));
  JsonView members = json->view()["members"];
  if (!members.IsArray()) return absl::DataLossError("/cluster: no list of members");
  PatroniLook look;
  look.alive = look.has_cluster = true;
  look.paused = IsTrue(json->view()["pause"]);
  look.scheduled_switchover_unix_seconds =
      ParseIsoTime(json->view()["scheduled_switchover"]["at"].String().value_or(""));
  for (JsonView item : members.Items()) {
    PatroniMember member = ToMember(item);
    if (!member.name.empty()) look.members.push_back(std::move(member));
  }
  if (look.members.size() > kMaxPatroniMembers) {
    look.omission = "only 64 of " + std::to_string(look.members.size()) + " are monitored";
    const auto is_leader = [](const PatroniMember& member) { return member.role.ends_with("leader"); };
    std::stable_partition(look.members.begin(), look.members.end(), is_leader);
    look.members.resize(kMaxPatroniMembers);
  }
  return look;
}
