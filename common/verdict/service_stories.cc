#include "common/verdict/service.h"
#include "common/verdict/words.h"

// A service in the words of those who are called at night.

namespace {

std::string StoryOf(const OutageFact& f, const ServiceOptions& o) {
  std::string text = ScopeInWords(o.service, o.scope) + ": no " + o.essence + " for " +
                     InWords(f.low_seconds, f.is_lower_bound() ? std::nullopt : f.mid_seconds, f.high_seconds);
  if (f.has_gap && f.high_seconds) text += ", and at most " + RoundedUpInWords(*f.high_seconds);
  if (f.end_unknown) text += "; its end was not observed";
  else if (!f.high_seconds) text += "; its beginning was not observed";
  bool missed = f.low_seconds > o.rto_objective_seconds;
  bool kept = f.high_seconds && *f.high_seconds <= o.rto_objective_seconds;
  if (o.rto_objective_seconds < 0 || (!missed && !kept)) return text;
  return text + "; " + (missed ? "missed" : "met") + " the objective of " +
         InWords(o.rto_objective_seconds);
}

std::string StoryOf(const FailoverFact& f, const ServiceOptions& o) {
  if (f.kind == "unseen")
    return ScopeInWords(o.service, o.scope) + ": changed from " + f.from + " to " + f.to +
           " while the exporter was not observing";
  const std::string text = ScopeInWords(o.service, o.scope) + ": " + f.kind + " from " + f.from + " to " + f.to;
  return o.rpo_objective_seconds < 0 ? text : text + "; " + InWords(f.loss);
}

Story OutageStory(double unix_seconds, std::string text, const CauseLabel& cause, Story::Outage outage,
                  const ServiceOptions& options) {
  return {.unix_seconds = unix_seconds,
          .text = std::move(text),
          .runbook = cause.runbook.empty() ? options.outage_runbook : cause.runbook,
          .cause_name = cause.name,
          .outage = std::move(outage)};
}

}  // namespace

std::string ForSince(const Headline& service, const Now& now) {
  return "for " + RunningInWords(service.down_seconds) + " (since " + ClockText(service.down_unix_seconds, now) + ")";
}

Headline Service::Summary(const Now& now) const {
  Headline h;
  if (watch_.open()) h.down_unix_seconds = open_start_unix_seconds_;
  h.down_seconds = OpenSeconds();
  if (!Known(now) || watch_.state() == OutageWatch::State::kUnknown) return h;
  h.up = watch_.state() == OutageWatch::State::kUp;
  h.holder = holder_;
  h.split_brain = split_brain_;
  return h;
}

std::string Service::RecentChange(const Now& now) const {
  if (failovers_.empty() || now.unix_seconds - failovers_.back().unix_seconds > 3600) return "";
  const FailoverFact& f = failovers_.back();
  const std::string kind = f.kind == "failover" ? "Failover" : f.kind == "switchover" ? "Switchover" : "Change";
  return kind + " from " + f.from + " to " + f.to + " " + AgoText(f.unix_seconds, now) + OutageClause(f) +
         (f.kind == "unseen" || options_.rpo_objective_seconds < 0 ? "." : "; " + InWords(f.loss) + ".");
}

std::vector<Story> Service::Stories(const std::string& why) const {
  std::vector<Story> stories;
  if (watch_.open()) {
    std::string text = ScopeInWords(options_.service, options_.scope) + ": no " + options_.essence +
                       (why.empty() ? " (ongoing)" : ": " + why);
    // An exporter that is new finds it so.
    if (!watch_.open()->last_ok) text += "; its earlier state was not observed";
    stories.push_back(OutageStory(open_start_unix_seconds_, std::move(text), causes_.LabelOf(causes_.current()),
                                  {options_.service, options_.scope, std::nullopt, !why.empty()}, options_));
  }
  for (auto& f : outages_)
    stories.push_back(OutageStory(f.start_unix_seconds,
                                  StoryOf(f, options_) + (f.cause.empty() ? "" : "; cause: " + f.cause), f.cause_label,
                                  {options_.service, options_.scope, f.end_unix_seconds, !f.cause.empty()}, options_));
  for (auto& f : failovers_)
    stories.push_back({f.unix_seconds, StoryOf(f, options_),
                       f.loss.low_seconds.value_or(0) > 0 ? options_.loss_runbook : options_.change_runbook});
  return stories;
}
