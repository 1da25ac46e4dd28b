#include "exporters/redis-sentinel/eyes/client_eyes.h"

#include <algorithm>

#include "exporters/redis-sentinel/eyes/node_eye.h"

namespace {

// Intermittent failures can only be measured while the polls are frequent.
constexpr Duration kRetryFor = std::chrono::minutes(1);
// A rejected application counts as an outage, so its end has to be noticed soon.
constexpr Duration kApplicationPause = std::chrono::seconds(5);

absl::StatusOr<Results> RunOnce(RedisConnection& connection, const Batch& batch, const Deadline& deadline) {
  auto results = connection.Run(batch, deadline);
  connection.Close();
  return results;
}

absl::Status StatusOfRun(const RedisConnection& connection, const absl::StatusOr<Results>& results) {
  if (!results.ok()) return results.status();
  const absl::Status error = FirstError(*results);
  return error.ok() ? error : Named(connection.name(), error);
}

absl::Status StatusOfOneRun(RedisConnection& connection, const Batch& batch, const Deadline& deadline) {
  return StatusOfRun(connection, RunOnce(connection, batch, deadline));
}

RedisConnectionOptions AsApplication(const RedisConnectionOptions& server, const ApplicationOptions& application) {
  return {.stream = server.stream,
          .user = application.user,
          .password = application.password,
          .pause_after_rejection = kApplicationPause,
          .timeout = server.timeout};
}

Batch BatchOf(const ApplicationOptions& application) {
  if (application.database == 0) return {application.command};
  return {{"SELECT", std::to_string(application.database)}, application.command};
}

// With a route, the application reaches the master through that. A proxy that does not pass INFO on may have users of
// its own, which the replicas need not know.
bool MustServeApplication(const Deployment& deployment, const std::string& master, const std::string& node) {
  const auto set = deployment.sets().find(master);
  if (set == deployment.sets().end()) return false;
  const Info* info = set->second.members().nodes.Of(node).info();
  if (info == nullptr || info->loading == true) return false;
  const std::optional<WriteRoute>& route = set->second.route();
  if (node == set->second.announced()) return !route;
  const bool may_be_promoted =
      !deployment.options().standalone() && info->role == Role::kReplica && info->replica_priority != 0;
  return may_be_promoted && (!route || !route->masters_reached().empty());
}

}  // namespace

Next ClientEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  if (begin < next_.at) return next_;
  // Each attempt competes with the application for a slot, and the polls show when one is free.
  if (IsOutOfClients(next_.status) && begin < connected_ + interval_ && IsFull())
    return {.status = next_.status, .at = std::min(begin + kNewClientRetry, connected_ + interval_), .tried = false};
  connected_ = begin;
  const std::optional<absl::Status> status = Connect(deadline);
  if (!status) return {.status = {}, .at = begin + kNewClientRetry, .tried = false};
  if (!status->ok()) failed_ = begin;
  if (absl::IsDeadlineExceeded(*status)) failed_.reset();  // A slow server gets no more logins than a healthy one.
  const bool retries = failed_ && begin - *failed_ < kRetryFor;
  next_ = {.status = *status, .at = begin + (retries ? std::min(interval_, kNewClientRetry) : interval_)};
  return next_;
}

NewClientEye::NewClientEye(std::shared_ptr<DeploymentBoard> board, std::string server, RedisConnectionOptions options)
    : ClientEye(std::move(board), kNewClientInterval), server_(std::move(server)), connection_(std::move(options)) {}

std::optional<absl::Status> NewClientEye::Connect(const Deadline& deadline) {
  if (!board_->LastPollOf(server_).responded()) return {};
  const Instant begin = Clock::now();
  const auto results = RunOnce(connection_, {{"INFO", "server"}}, deadline);
  const absl::Status status = StatusOfRun(connection_, results);
  if (status.ok()) connection_.Identify(TakeInfo(results->front()).value_or(Info()).run_id);
  board_->Post({{"new client " + server_, begin, Clock::now()}, NewClientLook{server_, status}});
  return status;
}

ApplicationEye::ApplicationEye(std::shared_ptr<DeploymentBoard> board, std::string master, std::string node,
                               const RedisConnectionOptions& server, ApplicationOptions application)
    : ClientEye(std::move(board), kNewClientInterval),
      master_(std::move(master)),
      node_(std::move(node)),
      application_(std::move(application)),
      connection_(AsApplication(server, application_)) {}

std::optional<absl::Status> ApplicationEye::Connect(const Deadline& deadline) {
  if (!board_->With([&](const Deployment& deployment) { return MustServeApplication(deployment, master_, node_); }))
    return {};
  const Instant begin = Clock::now();
  const absl::Status status = StatusOfOneRun(connection_, BatchOf(application_), deadline);
  board_->Post({{"application " + node_, begin, Clock::now()}, ApplicationLook{master_, node_, status}});
  return status;
}

RouteEye::RouteEye(std::shared_ptr<DeploymentBoard> board, std::string master, RedisConnectionOptions options,
                   std::optional<ApplicationOptions> application, Duration interval)
    : ClientEye(std::move(board), interval),
      master_(std::move(master)),
      application_(std::move(application)),
      as_exporter_(options) {
  if (application_) as_application_.emplace(AsApplication(options, *application_));
}

std::optional<absl::Status> RouteEye::Connect(const Deadline& deadline) {
  const Instant begin = Clock::now();
  const auto results = RunOnce(as_exporter_, {{"INFO"}}, deadline);
  RouteLook look{master_, results.ok() ? TakeInfo(results->front()) : results.status()};
  if (results.ok() && !look.info.ok()) look.info = Named(as_exporter_.name() + ": INFO", look.info.status());
  if (const std::string& host = as_exporter_.host(); results.ok() && !IsUnixSocket(host))
    look.hosts = Resolve(host, deadline).value_or(std::vector<std::string>());
  // A proxy that speaks the protocol itself may serve the application, but not INFO.
  const bool responds = look.info.ok() || OutcomeOf(look.info.status()) == PollOutcome::kRejectsExporter;
  if (application_ && responds) look.application = StatusOfOneRun(*as_application_, BatchOf(*application_), deadline);
  const absl::Status status = look.application.value_or(look.info.status());
  board_->Post({{"route " + master_, begin, Clock::now()}, std::move(look)});
  return status;
}
