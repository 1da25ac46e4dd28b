#pragma once
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "common/scrape/scrape.h"

// The parameters of /probe, as blackbox_exporter names them. `target` may hold a secret, so no message repeats it.
struct ProbeRequest {
  std::string target;
  std::string module = {};
  std::string hostname = {};
  bool is_by_name = false;  // It has `by=name`.
};

// Finds a target of /probe by what it probes, so that a scrape job need not know its name. Thread-safe.
class ProbeIndex {
 public:
  virtual ~ProbeIndex() = default;
  // Returns the name of the target. NotFound: none has this address. InvalidArgument: none or several fit the request.
  virtual absl::StatusOr<std::string> Find(const ProbeRequest& request) const = 0;
  // Whether a job without `module` could mean another kind of probe by this name, which is also an address.
  virtual bool IsAmbiguous(const std::string& name) const = 0;
};

// A prober that can also be requested by its address. All such probers of a program share one index.
class IndexedProber : public Prober {
 public:
  virtual std::shared_ptr<const ProbeIndex> index() const = 0;
};
