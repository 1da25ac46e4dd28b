#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "common/verdict/tri.h"

// Tells a standby that awaits its promotion from a site that has lost a dependency. A standby may go on lacking the
// `needs` that it lacked before DNS led users there, until it has had them.
class StandbyNeeds {
 public:
  // Takes what a successful response of a standby lacks, and whether DNS leads users there. Returns the first need
  // whose lack makes the site down, if any.
  std::optional<std::string> Observe(const std::vector<std::string>& lacks, Tri has_users);
  // For the preferred site, which may lack nothing.
  void Forget() { Observe({}, false); }

  // Whether the standby has lacked all of these since before DNS led users there.
  bool Excuses(const std::vector<std::string>& lacks) const { return !FirstUnexcused(lacks); }
  // The first need that the last response lacked, unless that response made the site down.
  const std::optional<std::string>& awaited() const { return awaited_; }
  // Whether DNS leads users to the standby while it awaits its promotion.
  bool fails_users() const { return awaited_ && has_users_; }

  int saved_revision() const { return saved_revision_; }
  JsonValue Save() const { return JsonArray(excused_.begin(), excused_.end()); }
  void Restore(JsonView saved);

 private:
  std::optional<std::string> FirstUnexcused(const std::vector<std::string>& lacks) const;

  std::vector<std::string> excused_;
  std::optional<std::string> awaited_;
  bool has_users_ = false;
  int saved_revision_ = 0;
};
