#include "exporters/redis-sentinel/eyes/settings_query.h"

#include <algorithm>

#include "exporters/redis-sentinel/evidence.h"

SettingsQuery::SettingsQuery(bool read_settings, bool has_sentinels) : check_rights_(has_sentinels) {
  if (!read_settings) return;
  listings_.push_back({{"CONFIG", "GET", "*"}, ReadSettings});
  if (!has_sentinels) return;
  listings_.push_back({{"COMMAND", "LIST"}, ReadCommands});
  listings_.push_back({{"ACL", "LIST"}, ReadUsers});
}

void SettingsQuery::Observe(const Info& info) {
  constexpr long long kMaxListedClients = 1000;  // A longer list could exceed the limit for the whole poll.
  std::optional<FailoverRequest> request;
  if (info.role == Role::kReplica) request = FailoverRequest::kPromotion;
  if (IsSentinel(info)) request = FailoverRequest::kVote;
  if (!check_rights_ || info.connected_clients > kMaxListedClients) request.reset();
  if (request && !request_) next_.reset();
  request_ = request;
}

void SettingsQuery::AddTo(Batch& batch, Instant now) {
  rights_position_.reset();
  for (Listing& listing : listings_) listing.position.reset();
  if (now < next_) return;
  for (Listing& listing : listings_) {
    if (now < listing.after) continue;
    listing.position = batch.size();
    batch.push_back(listing.command);
  }
  if (request_ && now >= rights_after_) {
    rights_position_ = batch.size();
    std::ranges::move(RightsCommands(*request_, sentinel_users_), std::back_inserter(batch));
  }
}

std::optional<NodeSettings> SettingsQuery::TakeFrom(const Results& results, Instant now) {
  constexpr Duration kAfterRejection = std::chrono::minutes(10);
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
    if (is_rejected(reply)) listing.after = now + kAfterRejection;
  }
  if (rights_position_) {
    const Replies replies = Replies(results).subspan(*rights_position_);
    const UserNames presumed = sentinel_users_;
    settings.rights = ParseRights(request_.value(), replies, sentinel_users_);
    if (sentinel_users_ != presumed)
      next_.reset();
    else if (std::ranges::any_of(replies, is_rejected))
      rights_after_ = now + kAfterRejection;
  }
  return settings;
}
