#include "exporters/postgres-ha/eyes/lock_watch.h"

#include "absl/strings/escaping.h"
#include "common/net/patience.h"
#include "common/text/json_writer.h"
#include "exporters/postgres-ha/eyes/http_access.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kMinBackOff = 1s, kMaxBackOff = 10s;

// All keys that begin with `prefix`: up to the next string of its length.
JsonValue RangeRequest(const std::string& prefix, JsonObject options = {}) {
  std::string end = prefix;
  ++end.back();
  options.insert(options.begin(), {{"key", absl::Base64Escape(prefix)}, {"range_end", absl::Base64Escape(end)}});
  return options;
}

}  // namespace

LockWatch::LockWatch(const EtcdOptions& options, std::optional<QueryTimeout> timeout, std::function<void(DcsLook)> tell,
                     Duration check_interval)
    : prefix_(options.prefix),
      tell_(std::move(tell)),
      check_interval_(check_interval),
      timeout_(timeout),
      stream_(WithoutUser(ToHttpOptions(options.http, timeout))) {
  for (auto& url : options.endpoints)
    clients_.push_back(std::make_unique<EtcdClient>(url, ToHttpOptions(options.http, timeout)));
}

absl::Status LockWatch::Connect(const Deadline& deadline) {
  EtcdClient& client = *clients_[current_];
  auto body = client.Ask("/v3/kv/range", RangeRequest(prefix_).text(), deadline);
  if (!body.ok()) return body.status();
  auto keys = ParseEtcdRange(*body, prefix_, Now::Read());
  if (!keys.ok()) return keys.status();
  bool resumes = revision_ > 0 && revision_ <= keys->newest;
  long long from = (resumes ? revision_ : keys->newest) + 1;
  const JsonValue range = RangeRequest(prefix_, {{"start_revision", std::to_string(from)}});
  std::string request = JsonValue(JsonObject{{"create_request", range}}).text();
  const Patience patience(client.endpoint(), timeout_);
  if (auto s = client.Watch(stream_, request, patience.ForConnectionStep(deadline)); !s.ok())
    return patience.NoteResult(s, deadline);
  // The first line says whether it may watch.
  auto lines = stream_.ReadLines(patience.ForQuery(deadline));
  if (!lines.ok()) return lines.status();
  if (lines->empty())
    return patience.NoteResult(absl::DeadlineExceededError(client.endpoint() + ": the watch does not start"), deadline);
  auto first = ParseEtcdWatch(lines->front(), prefix_, Now::Read());
  if (!first.ok()) return first.status();
  Connected(*std::move(keys), resumes);
  return Hear(*lines);
}

void LockWatch::Connected(EtcdKeys keys, bool resumes) {
  late_until_ = keys.newest;
  if (!resumes) revision_ = keys.newest;
  if (!resumes) holder_ = keys.looks[0].name;
  if (resumes) keys.looks.resize(1);  // the stream tells the rest
  keys.looks[0].resumed = resumes;
  for (auto& look : keys.looks) tell_(std::move(look));
  connected_ = true;
  behind_ = false;
  check_at_ = Clock::now() + check_interval_;
}

void LockWatch::Tell(EtcdKeys keys) {
  for (auto& look : keys.looks) {
    look.late = keys.oldest <= late_until_;
    // Patroni writes the lock again when its lease is a new one.
    bool again = look.what == DcsLook::What::kLockTaken && look.name == holder_;
    if (look.what == DcsLook::What::kLockTaken) holder_ = look.name;
    if (look.what == DcsLook::What::kLockReleased) holder_.clear();
    if (!again) tell_(std::move(look));
  }
  revision_ = std::max(revision_, keys.newest);
}

absl::Status LockWatch::Hear(const std::vector<std::string>& lines) {
  for (auto& line : lines) {
    auto keys = ParseEtcdWatch(line, prefix_, Now::Read());
    // What cannot be read would come again if the stream went on from here.
    if (absl::IsDataLoss(keys.status())) revision_ = 0;
    if (!keys.ok()) return keys.status();
    Tell(*std::move(keys));
  }
  return absl::OkStatus();
}

// Takes what the stream has for us.
absl::Status LockWatch::Listen(const Deadline& deadline) {
  while (!deadline.Over()) {
    auto lines = stream_.ReadLines(Deadline(Clock::now()));
    if (!lines.ok()) return lines.status();
    if (lines->empty()) break;
    if (auto s = Hear(*lines); !s.ok()) return s;
  }
  return absl::OkStatus();
}

absl::Status LockWatch::Check(const Deadline& deadline) {
  check_at_ = Clock::now() + check_interval_;
  std::string key = absl::Base64Escape(prefix_ + "leader");
  auto body = clients_[current_]->Ask("/v3/kv/range", JsonValue(JsonObject{{"key", key}}).text(), deadline);
  if (!body.ok()) return body.status();
  auto changed = ParseEtcdRevision(*body);
  if (!changed.ok()) return changed.status();
  // A revision never falls, so the name leads to another etcd than the stream does.
  if (const auto keys = ParseEtcdRange(*body, prefix_, Now::Read()); keys.ok() && keys->newest < late_until_)
    return absl::OutOfRangeError(clients_[current_]->endpoint() + ": the revision is lower than that of the watch");
  bool behind = *changed > revision_;
  if (behind && behind_)
    return absl::DeadlineExceededError(clients_[current_]->endpoint() +
                                       ": the watch stream does not report changes");
  behind_ = behind;
  failures_ = 0;
  return absl::OkStatus();
}

Next LockWatch::Lost(absl::Status status) {
  stream_.Close();
  if (absl::IsUnauthenticated(status)) clients_[current_]->ForgetToken();
  if (absl::IsOutOfRange(status)) revision_ = 0;
  if (connected_) tell_(DcsLook());
  connected_ = false;
  current_ = (current_ + 1) % clients_.size();
  int rounds = failures_++ / static_cast<int>(clients_.size());
  Duration back_off = rounds == 0 ? Duration::zero() : kMinBackOff * (1 << std::min(rounds - 1, 4));
  return {std::move(status), Clock::now() + std::min(back_off, kMaxBackOff)};
}

// Who has misnamed the scope finds the right one beside it.
std::string LockWatch::WhyNobody(const Deadline& deadline) {
  const std::size_t begin = prefix_.find_last_of('/', prefix_.size() - 2) + 1;
  const std::string space = prefix_.substr(0, begin), scope = prefix_.substr(begin, prefix_.size() - begin - 1);
  std::set<std::string> scopes;
  const JsonValue request = RangeRequest(space, {{"keys_only", true}, {"limit", "1000"}});
  if (auto body = clients_[current_]->Ask("/v3/kv/range", request.text(), deadline); body.ok())
    scopes = ParseEtcdScopes(*body, space);
  if (scopes.contains(scope)) return ", although Patroni uses that scope";
  std::string names;
  for (auto& name : scopes) names += (names.empty() ? "" : " or ") + name;
  if (names.empty()) return ": check that 'scope' and 'namespace' match Patroni's";
  return ": name the cluster " + names + ", like Patroni's scope, or set etcd: {scope: " + names + "}";
}

Next LockWatch::Look(const Deadline& deadline) {
  bool check = connected_ && Clock::now() >= check_at_;
  absl::Status status = connected_ ? absl::OkStatus() : Connect(deadline);
  if (status.ok()) status = Listen(deadline);
  if (status.ok() && check) status = Check(deadline);
  if (!status.ok()) return Lost(std::move(status));
  held_ = held_ || !holder_.empty();
  if (!held_) {
    if (why_nobody_.empty()) why_nobody_ = WhyNobody(deadline);
    status = absl::FailedPreconditionError(clients_[current_]->endpoint() + ": no member holds '" + prefix_ + "leader'" + why_nobody_);
  }
  Instant again = deadline.Over() ? Clock::now() : check_at_;
  return {std::move(status), again, stream_.fd(), POLLIN};
}
