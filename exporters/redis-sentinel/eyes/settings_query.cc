#include "exporters/redis-sentinel/eyes/settings_query.h"

#include <algorithm>

#include "common/text/strings.h"

namespace {

const Command kPromotionCommands[] = {
    {"SLAVEOF", "NO", "ONE"}, {"CONFIG", "REWRITE"}, {"CLIENT", "KILL", "TYPE", "normal"}};

const Command kGetAllSettings = {"CONFIG", "GET", "*"};
// Without Sentinels, no node is compared with a successor, and only these two settings are used.
const Command kGetStandaloneSettings = {"CONFIG", "GET", "save", "min-replicas-to-write"};

// An older server would count such a command as an error.
bool GetsSeveralSettingsByName(const Info& info) { return ParseExact<int>(Split(info.version, '.').front()) >= 7; }

// A node that is loading its data or is busy rejects commands only for the moment.
bool IsRejectedForGood(const absl::StatusOr<Reply>& reply) {
  return !reply.ok() && !absl::IsUnavailable(reply.status());
}

bool LacksStandaloneSettings(const absl::StatusOr<Reply>& reply) {
  constexpr std::size_t kNamesAndValues = 4;
  return reply.ok() ? reply->items.size() != kNamesAndValues : IsRejectedForGood(reply);
}

// The items of a listing are strings, of which some may be passwords.
Sha256Digest DigestOfListing(const Reply& listing) {
  std::string text;
  for (const Reply& item : listing.items) text.append(std::to_string(item.text.size())).append(":").append(item.text);
  return Sha256(text);
}

}  // namespace

SettingsQuery::SettingsQuery(bool read_settings, bool has_sentinels, bool is_requested)
    : has_sentinels_(has_sentinels) {
  if (!read_settings) return;
  listings_.push_back({kOfSettings, kGetAllSettings, ReadSettings, is_requested});
  if (!has_sentinels) return;
  listings_.push_back({kOfCommands, {"COMMAND", "LIST"}, ReadCommands});
  listings_.push_back({kOfUsers, {"ACL", "LIST"}, ReadUsers});
}

void SettingsQuery::Observe(const Info& info) {
  constexpr long long kMaxListedClients = 1000;  // A longer list could exceed the limit for the whole poll.
  std::optional<FailoverRequest> request;
  if (info.role == Role::kReplica) request = FailoverRequest::kPromotion;
  if (IsSentinel(info)) request = FailoverRequest::kVote;
  if (!has_sentinels_ || info.connected_clients > kMaxListedClients) request.reset();
  if (request && !request_) next_.reset();
  request_ = request;
  const std::string before = std::exchange(run_id_, info.run_id);
  if (before == run_id_) return;
  if (!has_sentinels_ && !listings_.empty()) {
    // A server that rejects CONFIG would count an error for each form of the command.
    const bool asks_by_name = listings_.front().rejection.ok() && GetsSeveralSettingsByName(info);
    listings_.front().command = asks_by_name ? kGetStandaloneSettings : kGetAllSettings;
  }
  if (before.empty()) return;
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
  next_ = now + kSettingsInterval;
  for (Listing& listing : listings_) {
    if (!listing.position) continue;
    const absl::StatusOr<Reply>& reply = results.at(*listing.position);
    // A proxy or a provider may not support all that its version implies.
    if (listing.command == kGetStandaloneSettings && LacksStandaloneSettings(reply)) {
      listing.command = kGetAllSettings;
      next_.reset();
      return {};
    }
    listing.is_expected |= reply.ok();
    if (IsRejectedForGood(reply)) listing.rejection = reply.status();
  }
  NodeSettings settings = ReadListings(results);
  if (rights_position_) {
    const Replies replies = Replies(results).subspan(*rights_position_);
    const UserNames presumed = sentinel_users_;
    settings.rights = ParseRights(request_.value(), replies, sentinel_users_);
    has_checked_rights_ |=
        settings.rights.state == SentinelRights::kGranted || settings.rights.state == SentinelRights::kDenied;
    if (sentinel_users_ != presumed)
      next_.reset();
    else if (const auto rejected = std::ranges::find_if(replies, IsRejectedForGood); rejected != replies.end())
      rights_rejection_ = rejected->status();
  }
  return settings;
}

// The listings have hundreds of items and rarely change, so they are only indexed anew if they have.
const NodeSettings& SettingsQuery::ReadListings(const Results& results) {
  const auto reply_to = [&](const Listing& listing) -> const Reply* {
    return listing.position && results.at(*listing.position).ok() ? &*results.at(*listing.position) : nullptr;
  };
  bool has_changed = false;
  for (Listing& listing : listings_) {
    const Reply* reply = reply_to(listing);
    const auto digest = reply != nullptr ? std::optional(DigestOfListing(*reply)) : std::nullopt;
    has_changed |= std::exchange(listing.digest, digest) != digest;
  }
  if (!has_changed) return listed_;
  listed_ = {};
  for (const Listing& listing : listings_)
    if (const Reply* reply = reply_to(listing)) listing.read(*reply, listed_);
  if (!has_sentinels_) listed_.all = nullptr;  // It may be incomplete.
  return listed_;
}

FailedMeasurements SettingsQuery::Failures() const {
  FailedMeasurements failed;
  for (const Listing& listing : listings_)
    if (listing.is_expected && !listing.rejection.ok())
      failed[listing.subject] = std::string(listing.rejection.message());
  if (has_checked_rights_ && request_ && !rights_rejection_.ok())
    failed[kOfSentinelRights] = std::string(rights_rejection_.message());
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
