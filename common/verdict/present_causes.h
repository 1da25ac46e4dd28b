#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "common/metric.h"
#include "common/verdict/cause.h"

// What the metrics of a verdict say about its causes at one moment. The history is made of this, so it has exactly the
// causes that the alerts see, and an exporter lists them only once.

// A cause that could page.
struct PagingCause {
  std::string service, scope, who;
  CauseLabel label;
  std::string is;  // The text of the catalogue. It tells causes of the same name apart.
  std::string alert;

  auto operator<=>(const PagingCause&) const = default;
  // Whether it says that the state of the service is unknown.
  bool is_blindness() const { return alert.ends_with("NobodyLooking"); }
};

// The causes of a scope that the exporter cannot judge at present. An empty member matches every cause.
struct Unobserved {
  std::string service = {}, scope = {}, who = {}, alert = {};
};

struct PresentCauses {
  struct Entry {
    PagingCause cause;
    std::string wording;
  };
  std::vector<Entry> causes;
  std::vector<Unobserved> unobserved;
};

// ShowCauses() calls this.
void NoteCauses(std::string_view service, std::string_view scope, const std::vector<Found>& found, Samples& out);

// Says that the evidence for some causes is missing, so that their absence does not end them in the history. It adds no
// series. A service that is down or unknown says this itself, and so does a cause whose alert is *NobodyLooking.
void NoteUnobserved(Unobserved causes, Samples& out);
