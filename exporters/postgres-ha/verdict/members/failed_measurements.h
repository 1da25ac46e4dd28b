#pragma once
#include <map>
#include <string>

#include "common/deadline.h"

// Remembers which measurements keep failing, each by the name of its subject.
class FailedMeasurements {
 public:
  // An empty `error` stands for a success.
  void Record(const std::string& subject, const std::string& error, Instant now) {
    if (error.empty())
      failures_.erase(subject);
    else
      failures_.try_emplace(subject, Failure{.since = now}).first->second.error = error;
  }
  // Takes the errors of a measurement that covers all subjects, so the others have succeeded.
  void RecordAll(const std::map<std::string, std::string>& errors, Instant now) {
    std::erase_if(failures_, [&](auto& item) { return !errors.contains(item.first); });
    for (auto& [subject, error] : errors) Record(subject, error, now);
  }
  bool Fails(const std::string& subject) const { return failures_.contains(subject); }

  // The last error of each subject that has failed for longer than a migration or a spike of load explains.
  std::map<std::string, std::string> Lasting(Instant now) const {
    std::map<std::string, std::string> errors;
    for (auto& [subject, failure] : failures_)
      if (now - failure.since >= kPassing) errors[subject] = failure.error;
    return errors;
  }

 private:
  static constexpr Duration kPassing = std::chrono::minutes(2);
  struct Failure {
    Instant since;
    std::string error = {};
  };
  std::map<std::string, Failure> failures_;
};
