#include "exporters/redis-sentinel/eyes/sentinel_eye.h"

#include <algorithm>

#include "common/log.h"
#include "common/metric_table.h"
#include "exporters/redis-sentinel/eyes/node_eye.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kFastSentinelInterval = 1s;
constexpr std::size_t kBefore = 2, kEach = 4;  // answers before the first master; of each

const Metric kSentinelInfo("redis_sentinel_sentinel_info", Type::kInfo,
                   "Version and identity of the Sentinel.", "flavor",
                   "version", "run_id");
const Metric kSentinelStart("redis_sentinel_sentinel_start_timestamp_seconds", Type::kGauge,
                    "When the Sentinel started, to the second.");
const MetricTable<Info> kSentinelFields({}, {
    {"redis_sentinel_tilt_active", Type::kGauge,
     "Whether the Sentinel is in TILT: its clock jumped or it was frozen, and it takes "
     "no part in failovers for 30 s.", &Info::tilt},
    {"redis_sentinel_sentinel_monitored_masters", Type::kGauge, "Masters that the Sentinel monitors.",
     &Info::monitored_masters},
    {"redis_sentinel_sentinel_connected_clients", Type::kGauge, "Clients connected to the Sentinel.",
     &Info::connected_clients},
    {"redis_sentinel_sentinel_max_clients", Type::kGauge, "Maximum number of clients of the Sentinel (maxclients).",
     &Info::max_clients},
    {"redis_sentinel_sentinel_rejected_connections_total", Type::kCounter,
     "Connections that the Sentinel rejected because maxclients was reached.", &Info::rejected_connections_total},
    {"redis_sentinel_sentinel_running_scripts", Type::kGauge, "Notification scripts that are running.",
     &Info::running_scripts},
    {"redis_sentinel_sentinel_queued_scripts", Type::kGauge, "Notification scripts that are queued.",
     &Info::queued_scripts},
    {"redis_sentinel_sentinel_simulated_failures", Type::kGauge,
     "Whether the Sentinel is set to crash during a failover, for a test (SENTINEL SIMULATE-FAILURE).",
     [](const Info& info) { return info.simulated_failures ? Info::Yes(*info.simulated_failures != 0) : std::nullopt; }},
});
const Metric kTiltStart("redis_sentinel_tilt_start_timestamp_seconds", Type::kGauge,
                        "When the Sentinel entered TILT, to the second. Absent: it is not in TILT.");

// The answers of one master as its view. Without them all there is none: a view with a hole would
// be judged as if it were whole. `answers` are kEach.
absl::Status TakeView(const absl::StatusOr<Reply>* answers, MasterView& view) {
  auto replicas = ParseReplicas(answers[0]);
  auto sentinels = ParseSentinels(answers[1]);
  auto address = ParseMasterAddress(answers[3]);
  for (auto& s : {replicas.status(), sentinels.status(), address.status()})
    if (!s.ok()) return s;
  view.replicas = *std::move(replicas);
  // A client that has fetched a dump, such as redis-cli --rdb, stays listed as a replica without a port.
  view.master.replicas -= static_cast<int>(std::erase_if(view.replicas, [](auto& one) { return one.address.port == 0; }));
  view.sentinels = *std::move(sentinels);
  view.address = *address;
  return absl::OkStatus();
}

std::vector<std::string> NamesOf(const Results& results) {
  std::vector<std::string> names;
  auto masters = ParseMasters(results[1]);
  if (!masters.ok()) return names;
  for (auto& master : *masters) names.push_back(std::move(master.name));
  return names;
}

}  // namespace

Batch SentinelBatch(const std::vector<std::string>& names) {
  Batch batch = {{"INFO"}, {"SENTINEL", "MASTERS"}};
  for (auto& name : names)
    for (auto* word : {"REPLICAS", "SENTINELS", "CKQUORUM", "GET-MASTER-ADDR-BY-NAME"})
      batch.push_back({"SENTINEL", word, name});
  return batch;
}

absl::StatusOr<SentinelLook> TakeSentinelAnswers(const Results& results,
                                                 const std::vector<std::string>& names) {
  if (results.size() != kBefore + kEach * names.size())
    return absl::InternalError("the number of replies does not match the commands");
  auto info = TakeInfo(results[0]);
  if (!info.ok()) return Named("INFO", info.status());
  auto masters = ParseMasters(results[1]);
  if (!masters.ok() && info->role)
    return absl::FailedPreconditionError("this is a Redis node, not a Sentinel: use the key 'servers' or the variable "
                                         "REDIS_ADDRESS to watch it without Sentinel");
  if (!masters.ok()) return Named("SENTINEL MASTERS", masters.status());
  if (!info->tilt) return absl::DataLossError("INFO: no readable sentinel_tilt");
  SentinelLook look;
  look.info = *std::move(info);
  for (auto& master : *masters) {
    auto asked = std::find(names.begin(), names.end(), master.name);
    if (asked == names.end()) continue;
    auto* answers = &results[kBefore + kEach * static_cast<std::size_t>(asked - names.begin())];
    MasterView view;
    view.master = std::move(master);
    auto taken = TakeView(answers, view);
    auto quorum = ParseCkquorum(answers[2]);
    if (quorum.ok()) view.quorum = *quorum;
    else if (taken.ok()) look.failed["its quorum check"] = std::string(quorum.status().message());
    if (look.status.ok()) look.status = taken.ok() ? quorum.status() : taken;
    if (taken.ok()) look.views.push_back(std::move(view));
  }
  return look;
}

SentinelEye::SentinelEye(std::shared_ptr<DeploymentBoard> board, std::string sentinel,
                         RedisConnectionOptions options, QueryTimeout timeout)
    : board_(std::move(board)),
      sentinel_(std::move(sentinel)),
      eye_("sentinel " + sentinel_),
      usual_timeout_(timeout.limit),
      connection_(WithTimeout(std::move(options), timeout)) {}

void SentinelEye::SayOnce(int unwatched) {
  if (unwatched == 0 || std::exchange(told_, true)) return;
  Log(Level::kWarn, "the Sentinel has more masters than the exporter can monitor; select them with the key 'masters' (SENTINEL_MASTERS)",
      {{"sentinel", sentinel_}, {"unwatched", std::to_string(unwatched)}});
}

absl::StatusOr<Results> SentinelEye::Run(const Deadline& deadline) {
  const Instant now = Clock::now();
  Batch batch = SentinelBatch(names_);
  const auto regular = std::ssize(batch);
  rights_query_.AddTo(batch, now);
  auto results = connection_.Poll(batch, deadline);
  if (!results.ok()) return results;
  if (const auto settings = rights_query_.TakeFrom(*results, now)) peer_rights_.See(settings->rights, now, kViewPatience);
  results->erase(results->begin() + regular, results->end());
  return results;
}

SentinelLook SentinelEye::Query(const Deadline& deadline) {
  auto results = Run(deadline);
  int unwatched = 0;
  std::vector<std::string> monitored;
  if (results.ok()) {
    auto names = monitored = NamesOf(*results);
    unwatched = board_->With([&](const Deployment& d) { return d.ChooseMasters(names); });
    SayOnce(unwatched);
    bool others = names != std::exchange(names_, names);
    if (others) results = Run(deadline);
  }
  SentinelLook failed;
  failed.status = results.status();
  if (!results.ok()) return failed;
  auto look = TakeSentinelAnswers(*results, names_);
  failed.status = look.ok() ? look->status : look.status();
  if (!failed.status.ok()) failed.status = Named(connection_.name(), failed.status);
  if (!look.ok()) {
    failed.is_node = TakeInfo(results->front()).value_or(Info()).role.has_value();
    return failed;
  }
  connection_.Identify(look->info->run_id);
  look->status = failed.status;
  look->unwatched = unwatched;
  look->monitored = std::move(monitored);
  look->asked = names_;
  rights_query_.Observe(*look->info);
  look->failed.merge(rights_query_.Failures());
  if (const SentinelRights* rights = peer_rights_.At(Clock::now())) look->peer_rights = *rights;
  return *std::move(look);
}

SentinelLook SentinelEye::Ask(const Deadline& due, bool is_scrape) {
  const auto [begin, deadline] = BeginPoll(*board_, eye_, due, usual_timeout_);
  SentinelLook look = Query(deadline);
  look.sentinel = sentinel_;
  const bool was_cut_short = is_scrape && absl::IsDeadlineExceeded(look.status) && deadline.Over();
  if (!was_cut_short) board_->Post({{eye_, begin, Clock::now()}, look});
  return look;
}

// A configured master that the Sentinel does not know is an error of its target, and no trouble of its own.
absl::Status SentinelEye::StatusOf(const SentinelLook& look) const {
  if (!look.status.ok() || !look.info) return look.status;
  auto& known = look.monitored;
  const auto configured = board_->With([](const Deployment& d) { return d.options().masters; });
  for (auto& name : configured)
    if (std::find(known.begin(), known.end(), name) == known.end())
      return absl::NotFoundError(connection_.name() + ": does not monitor '" + name + "'" +
                                 (known.empty() ? "" : "; it monitors " + Joined({known.begin(), known.begin() + std::min<long>(10, std::ssize(known))})));
  return look.status;
}

Next SentinelEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  SentinelLook look = Ask(deadline, false);
  bool fast = board_->pace() == Pace::kFast;
  return {.status = StatusOf(look),
          .at = begin + (fast ? kFastSentinelInterval : kSentinelInterval),
          .asks_again = connection_.asks_again()};
}

absl::Status SentinelEye::Collect(const Deadline& deadline, Samples& out) {
  SentinelLook look = Ask(deadline, /*is_scrape=*/true);
  const double now = Now::Read().unix_seconds;
  if (look.info) ShowSentinel(*look.info, start_.Of(*look.info, now), now, out);
  return StatusOf(look);
}

void ShowSentinel(const Info& info, std::optional<double> start_unix_seconds,
                  double now_unix_seconds, Samples& out) {
  out.Add(kSentinelInfo, {info.flavor, info.version, info.run_id}, 1);
  if (start_unix_seconds) out.Add(kSentinelStart, *start_unix_seconds);
  kSentinelFields.Add(out, {}, info);
  if (info.tilt_for)
    out.Add(kTiltStart, now_unix_seconds - static_cast<double>(info.tilt_for->count()));
}
