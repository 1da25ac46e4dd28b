#include <algorithm>
#include <cmath>
#include <fstream>

#include "common/short_name.h"
#include "common/system/state_files.h"
#include "common/verdict/service.h"
#include "common/verdict/service_verdict.h"

namespace {

constexpr double kOpenAtMostSeconds = 600;
constexpr double kMaxAgoSeconds = 1e8;   // three years: fits into a Duration
constexpr double kMaxUnixSeconds = 1e11;
constexpr double kMaxFigure = 1e18;
constexpr std::size_t kMaxText = 256;
constexpr std::size_t kEpisodesPerFact = 18;  // With kKeptFacts, that is all that a DowntimeWindow holds.

// A number of the file, if it is one that makes sense.
std::optional<double> Within(JsonView json, double max) {
  auto number = json.Number();
  return number && *number >= 0 && *number <= max ? number : std::nullopt;
}

// Rounding keeps the file short.
std::optional<double> Microseconds(std::optional<double> seconds) {
  if (!seconds) return std::nullopt;
  return std::round(*seconds * 1e6) / 1e6;
}

constexpr std::pair<const char*, std::optional<double> Loss::*> kLossNumbers[] = {
    {"lost_seconds", &Loss::seconds},
    {"lost_low_seconds", &Loss::low_seconds},
    {"lost_high_seconds", &Loss::high_seconds},
    {"lost_bytes", &Loss::bytes},
    {"lost_low_bytes", &Loss::low_bytes},
    {"lost_high_bytes", &Loss::high_bytes}};

std::string Text(JsonView json) {
  return ShortName(json.String().value_or(""), kMaxText);
}

JsonObject Write(const OutageFact& f) {
  JsonObject json = {{"start", Microseconds(f.start_unix_seconds)},
                     {"end", Microseconds(f.end_unix_seconds)},
                     {"low_seconds", Microseconds(f.low_seconds)},
                     {"end_unknown", f.end_unknown},
                     {"mid_seconds", Microseconds(f.mid_seconds)},
                     {"high_seconds", Microseconds(f.high_seconds)}};
  if (!f.cause.empty()) json.emplace_back("cause", f.cause);
  WriteLabel(f.cause_label, json);
  return json;
}

JsonObject Write(const FailoverFact& f) {
  JsonObject json = {{"at", Microseconds(f.unix_seconds)}, {"from", f.from}, {"to", f.to}, {"kind", f.kind}};
  json.emplace_back("outage_seconds", Microseconds(f.outage_seconds));
  for (auto& [key, field] : kLossNumbers) json.emplace_back(key, Microseconds(f.loss.*field));
  return json;
}

// The newest of `list`.
template <class List>
JsonArray WriteList(const List& list, std::size_t most) {
  JsonArray out;
  for (auto item = list.end() - static_cast<std::ptrdiff_t>(std::min(most, list.size()));
       item != list.end(); ++item)
    out.push_back(Write(*item));
  return out;
}

// Sums the outages of the last day that the file does not list. Returns nothing if there are none.
std::optional<JsonObject> WriteUnlisted(std::vector<OutageTally> tallies, const std::deque<OutageFact>& outages,
                                        std::size_t most, const Now& now) {
  for (std::size_t i = 0; i + most < outages.size(); ++i) tallies.push_back(OutageTally::Of(outages[i]));
  std::erase_if(tallies, [&](auto& tally) { return tally.end_unix_seconds < now.unix_seconds - 86'400; });
  if (tallies.empty()) return std::nullopt;
  OutageTally sum{.start_unix_seconds = tallies.front().start_unix_seconds};
  for (const OutageTally& tally : tallies) sum.Add(tally);
  JsonObject json = {{"start", std::floor(sum.start_unix_seconds)},
                     {"end", std::ceil(sum.end_unix_seconds)},
                     {"count", sum.count},
                     {"seconds", Microseconds(sum.seconds)}};
  if (sum.is_lower_bound) json.emplace_back("is_lower_bound", true);
  return json;
}

// Earlier releases did not sum what they dropped, so a full list without a sum may lack any outage before it.
std::vector<OutageTally> ReadUnlisted(JsonView j, const std::deque<OutageFact>& listed) {
  auto start = Within(j["start"], kMaxUnixSeconds), end = Within(j["end"], kMaxUnixSeconds);
  auto count = Within(j["count"], kMaxFigure), seconds = Within(j["seconds"], kMaxFigure);
  if (start && end && count && seconds) return {{*start, *end, *count, *seconds, j["is_lower_bound"].Bool() == true}};
  if (listed.size() < kKeptFacts) return {};
  return {{.end_unix_seconds = listed.front().start_unix_seconds, .is_lower_bound = true}};
}

std::optional<OutageFact> ReadOutage(JsonView j) {
  auto start = Within(j["start"], kMaxUnixSeconds), end = Within(j["end"], kMaxUnixSeconds);
  auto low = Within(j["low_seconds"], kMaxUnixSeconds);
  if (!start || !end || !low || *end < *start) return std::nullopt;
  OutageFact f{*start, *end, *low, {}, {}, j["end_unknown"].Bool().value_or(false), Text(j["cause"]), ReadLabel(j)};
  f.mid_seconds = Within(j["mid_seconds"], kMaxFigure);
  f.high_seconds = Within(j["high_seconds"], kMaxFigure);
  return f;
}

std::optional<FailoverFact> ReadFailover(JsonView j) {
  auto at = Within(j["at"], kMaxUnixSeconds);
  if (!at) return std::nullopt;
  FailoverFact f;
  f.unix_seconds = *at;
  f.from = Text(j["from"]);
  f.to = Text(j["to"]);
  f.kind = Text(j["kind"]);
  f.outage_seconds = Within(j["outage_seconds"], kMaxFigure);
  for (auto& [key, field] : kLossNumbers) f.loss.*field = Within(j[key], kMaxFigure);
  return f;
}

// The last kKeptFacts of the list that can be read.
template <class Fact>
void ReadList(JsonView list, std::optional<Fact> (*read)(JsonView), std::deque<Fact>& facts) {
  facts.clear();
  for (JsonView item : list.Items()) {
    if (auto fact = read(item)) facts.push_back(std::move(*fact));
    if (facts.size() > kKeptFacts) facts.pop_front();
  }
}

const std::string& BootId() {
  static const std::string id = [] {
    std::string line;
    std::getline(std::ifstream("/proc/sys/kernel/random/boot_id"), line);
    return line;
  }();
  return id;
}

double BootSeconds(const Now& now) { return Seconds(now.at - Clock::kBoot); }

// Seconds since it was saved; absent when the wall clock has to tell and went back.
std::optional<double> Age(JsonView file, const Now& now) {
  bool same_boot = !BootId().empty() && Text(file["boot_id"]) == BootId();
  auto saved = file[same_boot ? "saved_boot_seconds" : "saved_unix_seconds"].Number();
  double age = (same_boot ? BootSeconds(now) : now.unix_seconds) - saved.value_or(1e300);
  if (age < 0) return std::nullopt;
  return age;
}

}  // namespace

JsonValue Service::Save(const Now& now, std::size_t most) const {
  std::optional<JsonObject> open;
  auto ago = [&](Instant t) { return Microseconds(std::max(0.0, Seconds(now.at - t))); };
  if (auto& o = watch_.open()) {
    const std::string cause = causes_.Longest(Seconds(o->last_fail - o->Start()));
    open = JsonObject{{"first_fail_ago", ago(o->first_fail)},
                      {"last_fail_ago", ago(o->last_fail)},
                      {"last_ok_ago", o->last_ok ? ago(*o->last_ok) : std::nullopt},
                      {"start", Microseconds(open_start_unix_seconds_)},
                      {"cause", cause.empty() ? std::nullopt : std::optional(cause)}};
    if (most > 0) open->emplace_back("causes", causes_.Save());
    if (most > 0) WriteLabel(causes_.LabelOf(cause), *open);
  }
  JsonObject json = {{"service", options_.service},
                     {"scope", options_.scope},
                     {"holder", last_holder_},
                     {"open", open},
                     {"outages", WriteList(outages_, most)},
                     {"unlisted", WriteUnlisted(forgotten_, outages_, most, now)},
                     {"downtime", downtime_.Save(now.at, kEpisodesPerFact * most)}};
  // A thousand checks may share one file, and they have no failovers.
  if (!failovers_.empty()) json.emplace_back("failovers", WriteList(failovers_, most));
  return json;
}

void Service::Restore(JsonView saved, std::optional<double> age_seconds, const Now& now) {
  ReadList(saved["outages"], ReadOutage, outages_);
  for (OutageFact& outage : outages_) outage.has_gap = HasGap(outage);
  forgotten_ = ReadUnlisted(saved["unlisted"], outages_);
  ReadList(saved["failovers"], ReadFailover, failovers_);
  last_holder_ = Text(saved["holder"]);
  counted_from_ = now.at;
  if (age_seconds && *age_seconds <= kMaxAgoSeconds) downtime_.Restore(saved["downtime"], now.at - FromSeconds(*age_seconds));
  JsonView open = saved["open"];
  auto first = Within(open["first_fail_ago"], kMaxAgoSeconds);
  auto last = Within(open["last_fail_ago"], kMaxAgoSeconds);
  auto ok = Within(open["last_ok_ago"], kMaxAgoSeconds);
  auto start = Within(open["start"], kMaxUnixSeconds);
  if (!first || !last || !start || (ok && *ok < std::max(*first, *last))) return;
  if (!age_seconds || *age_seconds > kOpenAtMostSeconds) {
    double low = std::max(0.0, *first - *last);
    return Keep({*start, *start + low, low, {}, {}, true, Text(open["cause"]), ReadLabel(open)});
  }
  auto instant = [&](double ago) { return now.at - FromSeconds(ago + *age_seconds); };
  watch_.Resume({ok ? std::optional(instant(*ok)) : std::nullopt, instant(*first), instant(*last),
                 std::nullopt});
  open_start_unix_seconds_ = *start;
  causes_.Restore(open["causes"], Text(open["cause"]), ReadLabel(open));
}

std::string StateFile(const std::vector<const Service*>& services, const Now& now,
                      const JsonObject& more) {
  for (std::size_t most = kKeptFacts;; most /= 2) {
    JsonArray list;
    for (auto* service : services) list.push_back(service->Save(now, most));
    JsonObject json = {{"version", 1},
                       {"boot_id", BootId()},
                       {"saved_boot_seconds", Microseconds(BootSeconds(now))},
                       {"saved_unix_seconds", Microseconds(now.unix_seconds)},
                       {"services", list}};
    json.insert(json.end(), more.begin(), more.end());
    std::string file = JsonValue(json).text() + "\n";
    if (file.size() <= kMaxStateBytes || most == 0) return file;
  }
}

std::optional<Instant> SavedAt(JsonView file, const Now& now) {
  const auto age = Age(file, now);
  if (!age || *age > kMaxAgoSeconds) return std::nullopt;
  return now.at - FromSeconds(*age);
}

void RestoreServices(JsonView file, const Now& now, const std::vector<Service*>& services) {
  const auto age = Age(file, now);
  for (JsonView one : file["services"].Items())
    for (Service* service : services)
      if (Text(one["service"]) == service->options().service &&
          Text(one["scope"]) == service->options().scope)
        service->Restore(one, age, now);
}

int ServiceVerdict::saved_revision() const {
  int revision = DetailsRevision();
  for (auto* service : Services()) revision += service->saved_revision();
  return revision;
}

std::string ServiceVerdict::Save(const Now& now) const { return StateFile(Services(), now, SaveDetails(now)); }

absl::Status ServiceVerdict::Restore(const std::string& saved, const Now& now) {
  const auto json = ParseState(saved);
  if (!json.ok()) return json.status();
  RestoreDetails(json->view(), now);
  // The cast spares each verdict a second, mutable list. It is safe because this object is not const.
  std::vector<Service*> services;
  for (auto* service : Services()) services.push_back(const_cast<Service*>(service));
  RestoreServices(json->view(), now, services);
  return absl::OkStatus();
}
