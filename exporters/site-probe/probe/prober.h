#pragma once
#include <memory>
#include <string>
#include <utility>

#include "common/scrape/probe_page.h"
#include "common/scrape/probe_request.h"
#include "exporters/site-probe/verdict/verdict.h"

// Adds the latest result of a check under the metric names of blackbox_exporter. Without a recent result it adds
// nothing, because neither success nor failure would be true.
void ExportAsBlackbox(const CheckOptions& options, const CheckSnapshot& check, ProbePage& out);

// Serves the latest result of a check, so a scrape causes no request to the checked server.
class CheckProber : public IndexedProber {
 public:
  CheckProber(std::shared_ptr<SitesBoard> board, std::string site, CheckOptions check,
              std::shared_ptr<const ProbeIndex> index)
      : board_(std::move(board)), site_(std::move(site)), check_(std::move(check)), index_(std::move(index)) {}

  std::shared_ptr<const ProbeIndex> index() const override { return index_; }

  absl::Status Probe(const Deadline&, ProbePage& out) override {
    const CheckSnapshot latest =
        board_->With([&](const Sites& sites) { return sites.SnapshotOfCheck(site_, check_.name, Clock::now()); });
    ExportAsBlackbox(check_, latest, out);
    return absl::OkStatus();
  }

 private:
  const std::shared_ptr<SitesBoard> board_;
  const std::string site_;
  const CheckOptions check_;
  const std::shared_ptr<const ProbeIndex> index_;
};
