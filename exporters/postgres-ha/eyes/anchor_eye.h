#pragma once
#include <memory>
#include <string>

#include "common/endpoint/host_port.h"
#include "common/net/patience.h"
#include "common/scrape/scrape.h"
#include "exporters/postgres-ha/evidence.h"

// The eye on an anchor: something outside that accepts TCP connections as long as our own network
// works. It is asked every second; a refusal is an answer too.
class AnchorEye : public Collector {
 public:
  AnchorEye(std::shared_ptr<EyeBoard<Evidence>> board, HostPort anchor, QueryTimeout timeout);
  Next Look(const Deadline& due) override;

 private:
  const std::shared_ptr<EyeBoard<Evidence>> board_;
  const HostPort anchor_;
  const std::string eye_;
  const Duration usual_timeout_;
  const Patience patience_;
};
