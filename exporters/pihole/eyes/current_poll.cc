#include "exporters/pihole/eyes/current_poll.h"

#include <algorithm>
#include <utility>

#include "common/log.h"
#include "exporters/pihole/eyes/answer_values.h"
#include "exporters/pihole/eyes/api_answers.h"

namespace {

constexpr std::size_t kMaxBytes = 1 << 20;
constexpr std::size_t kMaxDriftBytes = 32 << 20;  // a rule is 221 bytes, and there may be many

}  // namespace

// Where what `path` answers goes, and how it is read.
template <class T, class Read>
void CurrentPoll::Add(const char* path, Duration interval, Part<T> ApiSnapshot::*part, Read read, bool notes_path,
                      const std::string& more_query) {
  auto ask = [=, this](const Deadline& end, ApiSnapshot& snapshot) {
    auto answer = Get(path + more_query, end, kMaxBytes);
    if (ended_) return answer.status();
    absl::StatusOr<T> value = answer.ok() ? read(answer->view()) : answer.status();
    if (answer.ok() && !value.ok()) client_.set_state(ApiState::kBadResponse);
    snapshot.*part = value.ok() ? PartOf(*std::move(value), interval) : Part<T>{nullptr, Clock::now(), interval};
    if (notes_path) snapshot.paths[path] = PartOf(value.ok(), interval);
    return value.status();
  };
  requests_.push_back({interval, ask});
}

void CurrentPoll::AddSensors(Duration interval) {
  auto ask = [=, this](const Deadline& end, ApiSnapshot& snapshot) {
    auto answer = Get("/api/info/sensors", end, kMaxBytes);
    if (ended_) return answer.status();
    snapshot.paths["/api/info/sensors"] = PartOf(answer.ok(), interval);
    absl::Status status = answer.status();
    sensors_ = answer.ok() ? std::optional(*std::move(answer)) : std::nullopt;
    return status;
  };
  requests_.push_back({interval, ask});
}

void CurrentPoll::AddLimitedClients() {
  auto ask = [this](const Deadline& end, ApiSnapshot& snapshot) {
    absl::Status last;
    const auto get = [&](const std::string& path) {
      auto answer = Get(path, end, kMaxBytes);
      last = answer.status();
      if (!ended_) snapshot.paths[path.substr(0, path.find('?'))] = PartOf(answer.ok(), fast_);
      return answer;
    };
    auto clients = limited_.Poll(*snapshot.messages.value, get, Clock::now());
    if (!clients.ok()) return clients.status();
    snapshot.limited = PartOf(*std::move(clients), fast_);
    return ended_ ? last : absl::OkStatus();
  };
  auto needed = [this](const ApiSnapshot& snapshot) { return snapshot.messages.value && limited_.Due(*snapshot.messages.value); };
  requests_.push_back({.interval = fast_, .ask = ask, .needed = needed});
}

CurrentPoll::CurrentPoll(ApiClient& client, ApiSession& session, const std::string& user_agent,
                         const ApiIntervals& i, DriftOptions drift)
    : client_(client),
      session_(session),
      drift_(std::move(drift)),
      fast_(i.fast),
      drift_interval_(i.drift),
      slow_(i.slow) {
  using Snapshot = ApiSnapshot;
  Add("/api/info/metrics", i.fast, &Snapshot::replies, ReadReplyCounters);
  const auto add_usual = [&](const char* path, auto part, auto read) {
    Add(path, i.fast, part, read);
    requests_.back().is_usual = true;
  };
  add_usual("/api/stats/summary", &Snapshot::summary, ReadQuerySummary);
  add_usual("/api/dns/blocking", &Snapshot::blocking, ReadBlocking);
  add_usual("/api/stats/upstreams", &Snapshot::upstreams, ReadUpstreams);
  add_usual("/api/history", &Snapshot::history, ReadHistory);
  Add("/api/info/ftl", i.slow, &Snapshot::ftl, ReadFtl);
  Add("/api/auth/sessions", i.slow, &Snapshot::seats,
      [user_agent](JsonView answer) { return ReadSeats(answer, user_agent); });
  Add("/api/info/messages", i.slow, &Snapshot::messages, ReadMessages);
  AddLimitedClients();
  Add("/api/lists", i.slow, &Snapshot::lists, ReadLists);
  Add("/api/info/version", i.rare, &Snapshot::version, ReadVersion);
  Add("/api/info/database", i.rare, &Snapshot::database, ReadDatabase);
  AddSensors(i.rare);
  Add("/api/info/system", i.rare, &Snapshot::system, [this](JsonView answer) {
    return ReadSystem(answer, sensors_ ? sensors_->view() : JsonView());
  });
  requests_.push_back(
      {slow_, [this](const Deadline& end, ApiSnapshot& s) { return AskListed(end, s); }});
  auto ask_drift = [this](const Deadline& end, ApiSnapshot& s) { return AskDrift(end, s); };
  if (drift_interval_ > Duration::zero()) requests_.push_back({drift_interval_, ask_drift});
  else Add("/api/config", i.rare, &Snapshot::seats_max, ReadSeatsMax);
}

void CurrentPoll::AddTopLists(int clients, bool notes_paths) {
  const auto add = [&](const char* path, Part<TopList> ApiSnapshot::*part, auto read, const std::string& more_query) {
    Add(path, slow_, part, read, notes_paths, more_query);
    requests_.back().is_usual = requests_.back().is_top_list = true;
  };
  const std::string count = "count=" + std::to_string(clients);
  add("/api/stats/top_domains", &ApiSnapshot::top_permitted, ReadTopDomains, "");
  add("/api/stats/top_domains?blocked=true", &ApiSnapshot::top_blocked, ReadTopDomains, "");
  add("/api/stats/top_clients", &ApiSnapshot::top_clients, ReadTopClients, "?" + count);
  add("/api/stats/top_clients?blocked=true", &ApiSnapshot::top_blocked_clients, ReadTopClients, "&" + count);
}

absl::StatusOr<Json> CurrentPoll::Get(const std::string& path, const Deadline& end,
                                      std::size_t max_bytes) {
  auto body = session_.Get(path, end, max_bytes);
  const ApiState state = client_.state();
  const bool silent = state == ApiState::kTimeout;
  const bool closed = absl::IsUnavailable(body.status());  // without an answer
  const bool unanswered = silent || (closed && state == ApiState::kBadResponse);
  const bool turned_away = state == ApiState::kAuthFailed || state == ApiState::kRedirect;  // As by a reverse proxy.
  const bool of_this_alone = state == ApiState::kOk || state == ApiState::kHttpError ||
                             (state == ApiState::kBadResponse && !closed) ||
                             (good_ && (turned_away || (unanswered && (asks_top_list_ || !silence_))));
  silence_ = unanswered && !asks_top_list_;
  ended_ = !of_this_alone || !session_.entered();
  if (!body.ok()) return body.status();
  auto json = Json::Parse(*body);
  if (json.ok()) return json;
  client_.set_state(ApiState::kBadResponse);
  return absl::DataLossError(client_.url() + path + ": the response is not JSON");
}

// One that is answered badly is a database that cannot be read: nothing is found. Of a slow API some names are left for
// the next time, as what all others told lasts no longer.
absl::Status CurrentPoll::AskListed(const Deadline& end, ApiSnapshot& snapshot) {
  const Deadline enough = Deadline::In(fast_ / 2);
  absl::Status last;
  const QuerySummary* summary = snapshot.summary.value.get();
  for (auto& name : listed_.Due(summary ? summary->gravity_update_unix : std::nullopt)) {
    auto answer = Get("/api/search/" + name, end, kMaxBytes);
    if (ended_ || silence_) return answer.status();
    auto entry = answer.ok() ? ReadListed(answer->view(), name) : answer.status();
    if (!entry.ok()) last = entry.status();
    listed_.Found(name, entry.ok() ? *entry : std::nullopt);
    if (enough.Over() || scrape_waits_()) break;
  }
  snapshot.listed = {listed_.answer(), Clock::now(), slow_};
  return last;
}

bool CurrentPoll::FewRules(const ApiSnapshot& snapshot, Instant now) const {
  constexpr std::size_t kKinds = 4;  // allow and deny, exact and regex
  const FtlAnswer* ftl = snapshot.ftl.Fresh(now);
  if (ftl == nullptr || ftl->rules.size() != kKinds) return false;
  double rules = 0;
  for (auto& r : ftl->rules) rules += r.enabled + r.disabled.value_or(0);
  return rules <= drift_.max_domain_rules;
}

absl::Status CurrentPoll::AskDrift(const Deadline& end, ApiSnapshot& snapshot) {
  absl::Status last;
  // What /api/NAME answers: an object with a NAME.
  auto get = [&](const char* name) -> std::optional<Json> {
    if (ended_) return std::nullopt;
    const std::string path = std::string("/api/") + name;
    auto answer = Get(path, end, kMaxDriftBytes);
    if (answer.ok() && !answer->view()[name].exists()) {
      client_.set_state(ApiState::kBadResponse);
      answer = NotSuch(path, answer->view());
    }
    if (!answer.ok()) last = answer.status();
    if (!ended_) snapshot.paths[path] = PartOf(answer.ok(), drift_interval_);
    return answer.ok() ? std::optional(*std::move(answer)) : std::nullopt;
  };
  auto groups = get("groups"), lists = get("lists"), clients = get("clients"),
       config = get("config");
  if (groups) snapshot.default_group = PartOf(IsDefaultGroupOn(groups->view()), drift_interval_);
  std::optional<Json> domains;
  const bool wanted = drift_.Compares("domains") ||
                      (drift_.include_comments && drift_.Compares("comments"));
  if (wanted && FewRules(snapshot, Clock::now())) domains = get("domains");
  if (ended_) return last;
  auto view = [](const std::optional<Json>& json) { return json ? json->view() : JsonView(); };
  DriftAnswers answers{view(groups), view(lists), view(domains), view(clients), view(config)};
  auto texts = ItemTextsOf(answers, drift_.include_comments);
  std::erase_if(texts, [&](auto& component) { return !drift_.Compares(component.first); });
  const Instant at = Clock::now();
  snapshot.config = {nullptr, at, drift_interval_};
  snapshot.seats_max = {nullptr, at, drift_interval_};
  if (config)
    if (auto most = ReadSeatsMax(config->view()); most.ok())
      snapshot.seats_max.value = std::make_shared<const double>(*most);
  snapshot.settings = {nullptr, at, drift_interval_};
  if (view(config)["config"]["dns"].IsObject())
    snapshot.settings.value = std::make_shared<const PiholeSettings>(AllSettingsOf(config->view()["config"]));
  if (texts.empty()) return last;
  snapshot.config.value = std::make_shared<const ConfigItems>(FingerprintsOf(texts));
  if (Logs(Level::kDebug)) texts_ = std::move(texts);
  return absl::OkStatus();
}

// Those come first that are oldest by the measure of their own interval. So over a slow link all get old alike, and none is
// left until the three intervals that it lasts are nearly over.
std::vector<CurrentPoll::Request*> CurrentPoll::DueAt(Instant now) {
  std::vector<Request*> due;
  for (Request& request : requests_)
    if (request.interval == fast_ || now + fast_ / 2 >= request.due) due.push_back(&request);
  auto age = [&](const Request* request) {
    // A top list that has timed out would delay the others, so it ages more slowly.
    const double weight = request->is_top_list && request->result == absl::StatusCode::kDeadlineExceeded ? 0.1 : 1;
    return request->tried == Instant::min() ? 1e9 : weight * Seconds(now - request->tried) / Seconds(request->interval);
  };
  std::stable_sort(due.begin(), due.end(), [&](const Request* a, const Request* b) { return age(a) > age(b); });
  // If the first request fails, that counts for the whole Pi-hole. So it must not be one that may fail by itself.
  const auto is_reliable = [](const Request* r) { return r->result == absl::StatusCode::kOk && !r->is_top_list && !r->needed; };
  if (const auto first = std::ranges::find_if(due, is_reliable); first != due.end()) std::rotate(due.begin(), first, first + 1);
  return due;
}

// Those that may fail by themselves come last. A top list that has timed out waits for its own interval.
std::vector<CurrentPoll::Request*> CurrentPoll::NeededByScrape() {
  std::vector<Request*> needed;
  for (Request& request : requests_) {
    const bool hangs = request.is_top_list && request.result == absl::StatusCode::kDeadlineExceeded;
    if (request.is_usual && !hangs) needed.push_back(&request);
  }
  const auto rank = [](const Request* r) { return std::pair(r->is_top_list, r->result != absl::StatusCode::kOk); };
  std::ranges::stable_sort(needed, {}, rank);
  return needed;
}

absl::Status CurrentPoll::Poll(Instant now, const PollDeadlines& deadlines,
                               ApiSnapshot& snapshot, const PollScrape& scrape) {
  absl::Status last;
  good_ = silence_ = ended_ = false;
  bool begun = false;
  const Instant begin = Clock::now();
  client_.set_state(ApiState::kOk);
  std::vector<Request*> due = scrape.is_alone ? std::vector<Request*>() : DueAt(now);
  const auto ask = [&](Request* request) {
    std::erase(due, request);
    begun = true;
    request->tried = now + (Clock::now() - begin);
    asks_top_list_ = request->is_top_list;
    const absl::Status asked = request->ask(deadlines.end, snapshot);
    request->result = asked.code();
    if (ended_ || !asked.ok()) last = asked;
    if (ended_) return;
    request->due = now + request->interval;
    good_ = good_ || asked.ok();
  };
  // The scrapes share a time of their own, so that they take none from what is due.
  Duration time_for_scrapes = deadlines.begin.Left();
  Deadline last_begin = deadlines.begin;
  bool has_taken_scrape = false;
  scrape_waits_ = [&] {
    if (!has_taken_scrape && time_for_scrapes > Duration::zero()) has_taken_scrape = scrape.take();
    return has_taken_scrape;
  };
  const auto serve_scrape = [&] {
    has_taken_scrape = false;
    const Duration time_for_due = last_begin.Left();
    const Deadline enough = deadlines.end.AtMost(time_for_scrapes);
    for (Request* request : NeededByScrape()) {
      if (begun && enough.Over()) break;
      ask(request);
      if (ended_) return;
      if (good_) scrape.report(snapshot, /*is_complete=*/false);
    }
    if (good_) scrape.report(snapshot, /*is_complete=*/true);
    time_for_scrapes = enough.Left();
    last_begin = deadlines.end.AtMost(time_for_due);
  };
  if (scrape.is_alone) serve_scrape();
  while (!ended_ && (has_taken_scrape || (!due.empty() && !(begun && last_begin.Over())))) {
    if (scrape_waits_()) {
      serve_scrape();
    } else if (due.front()->needed && !due.front()->needed(snapshot)) {
      due.erase(due.begin());
    } else {
      ask(due.front());
    }
  }
  scrape_waits_ = nullptr;
  if (ended_ || !good_) return last;
  client_.set_state(ApiState::kOk);
  return absl::OkStatus();
}
