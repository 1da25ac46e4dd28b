#include "exporters/redis-sentinel/eyes/settings_query.h"

#include <algorithm>

namespace {

const Command kPromotionCommands[] = {
    {"SLAVEOF", "NO", "ONE"}, {"CONFIG", "REWRITE"}, {"CLIENT", "KILL", "TYPE", "normal"}};

}  // namespace

SettingsQuery::SettingsQuery(bool read_settings, bool has_sentinels, bool is_requested) : check_rights_(has_sentinels) {
  if (!read_settings) return;
  listings_.push_back({"its settings", {"CONFIG", "GET", "*"}, ReadSettings, is_requested});
  if (!has_sentinels) return;
  listings_.push_back({"its commands", {"COMMAND", "LIST"}, ReadCommands});
  listings_.push_back({"its users", {"ACL", "LIST"}, ReadUsers});
}

void SettingsQuery::Observe(const Info& info) {
  constexpr long long kMaxListedClients = 1000;  // A longer list could exceed the limit for the whole poll.
  std::optional<FailoverRequest> request;
  if (info.role == Role::kReplica) request = FailoverRequest::kPromotion;
  if (IsSentinel(info)) request = FailoverRequest::kVote;
  if (!check_rights_ || info.connected_clients > kMaxListedClients) request.reset();
  if (request && !request_) next_.reset();
  request_ = request;
  const std::string before = std::exchange(run_id_, info.run_id);
  if (before.empty() || before == run_id_) return;
  next_.reset();  // The new process may have other settings.
  rights_rejection_ = {};
  for (Listing& listing : listings_) listing.rejection = {};
}

void SettingsQuery::AddTo(Batch& batch, Instant now) {
  rights_position_.reset();
  for (Listing& listing : listings_) listing.position.reset();
  if (now < next_) return;
  for (Listing& listing : listings_) {
    if (!listing.rejection.ok()) continue;
    listing.position = batch.size();
    batch.push_back(listing.command);
  }
  if (request_ && rights_rejection_.ok()) {
    rights_position_ = batch.size();
    std::ranges::move(RightsCommands(*request_, sentinel_users_), std::back_inserter(batch));
  }
}

std::optional<NodeSettings> SettingsQuery::TakeFrom(const Results& results, Instant now) {
  auto was_requested = [](const Listing& listing) { return listing.position.has_value(); };
  if (!rights_position_ && std::ranges::none_of(listings_, was_requested)) return {};
  // A node that is loading its data or is busy rejects commands only for the moment.
  auto is_rejected = [](auto& reply) { return !reply.ok() && !absl::IsUnavailable(reply.status()); };
  next_ = now + kSettingsInterval;
  NodeSettings settings;
  for (Listing& listing : listings_) {
    if (!listing.position) continue;
    const absl::StatusOr<Reply>& reply = results.at(*listing.position);
    if (reply.ok()) listing.read(*reply, settings);
    listing.is_expected |= reply.ok();
    if (is_rejected(reply)) listing.rejection = reply.status();
  }
  if (rights_position_) {
    const Replies replies = Replies(results).subspan(*rights_position_);
    const UserNames presumed = sentinel_users_;
    settings.rights = ParseRights(request_.value(), replies, sentinel_users_);
    has_checked_rights_ |=
        settings.rights.state == SentinelRights::kGranted || settings.rights.state == SentinelRights::kDenied;
    if (sentinel_users_ != presumed)
      next_.reset();
    else if (const auto rejected = std::ranges::find_if(replies, is_rejected); rejected != replies.end())
      rights_rejection_ = rejected->status();
  }
  return settings;
}

FailedMeasurements SettingsQuery::Failures() const {
  FailedMeasurements failed;
  for (const Listing& listing : listings_)
    if (listing.is_expected && !listing.rejection.ok())
      failed[listing.subject] = std::string(listing.rejection.message());
  if (has_checked_rights_ && request_ && !rights_rejection_.ok())
    failed["the Sentinels' rights"] = std::string(rights_rejection_.message());
  return failed;
}

void RenamesQuery::AddTo(Batch& batch) {
  position_.reset();
  if (!method_) return;
  position_ = batch.size();
  for (const Command& command : kPromotionCommands) {
    Command dry_run = {"ACL", "DRYRUN", "default"};
    dry_run.insert(dry_run.end(), command.begin(), command.end());
    batch.push_back(method_ == Method::kDryRun ? dry_run : Command{command.front()});
  }
}

std::optional<bool> RenamesQuery::TakeFrom(const Results& results) {
  if (!position_) return {};
  const Replies replies = Replies(results).subspan(*position_, std::size(kPromotionCommands));
  if (std::exchange(method_, std::nullopt) == Method::kWithoutArguments)
    return std::ranges::any_of(replies, [](auto& reply) { return IsUnknownCommand(reply.status()); });
  if (std::ranges::all_of(replies, [](auto& reply) { return reply.ok(); })) return false;
  method_ = Method::kWithoutArguments;
  return {};
}
