#include "common/verdict/present_causes.h"

#include <utility>

namespace {

// A cause that is judged as another fault keeps its runbook only if that says more than the one of its own alert.
std::string_view RunbookOf(const Found& found) {
  const bool has_specific_runbook = !found.cause->runbook.empty() && found.cause->runbook != found.cause->alert;
  const Cause& explained = has_specific_runbook ? *found.cause : found.fault();
  return explained.runbook.empty() ? found.fault().alert : explained.runbook;
}

}  // namespace

void NoteCauses(std::string_view service, std::string_view scope, const std::vector<Found>& found, Samples& out) {
  if (out.present_causes == nullptr) return;
  for (const Found& each : found) {
    if (each.fault().level < FaultLevel::kDanger) continue;
    const PagingCause cause{.service = std::string(service),
                            .scope = std::string(scope),
                            .who = each.who,
                            .label = {std::string(each.cause->name), std::string(RunbookOf(each))},
                            .is = std::string(each.cause->is),
                            .alert = std::string(each.fault().alert)};
    out.present_causes->causes.push_back({cause, std::string(each.is())});
    if (cause.is_blindness()) NoteUnobserved({.service = cause.service, .scope = cause.scope, .who = cause.who}, out);
  }
}

void NoteUnobserved(Unobserved causes, Samples& out) {
  if (out.present_causes != nullptr) out.present_causes->unobserved.push_back(std::move(causes));
}
