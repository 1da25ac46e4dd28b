#pragma once
// What the targets share that render an exporter's pages from generated evidence. Each begins with a healthy service.
// Every three bytes of input change one property of it and let some time pass, so the evidence soon contradicts itself.
#include <cstdint>
#include <cstdlib>
#include <initializer_list>
#include <iostream>
#include <span>
#include <string>
#include <type_traits>
#include <vector>

#include "common/config/config.h"
#include "common/endpoint/machines.h"
#include "common/forecast/next_failure.h"
#include "common/log.h"
#include "common/pages/report_json.h"
#include "common/pages/report_page.h"
#include "common/pages/service_page.h"
#include "common/system/internal_error.h"
#include "tests/support/times.h"

#ifdef LIBFUZZER
// Rendering takes most of the time, and a mutant repeats the first steps of its parent. So a search renders only the
// last step, and reaches the earlier ones with shorter inputs.
inline constexpr bool kRendersEveryStep = false;

// Turns off the entropic schedule, which is slow when each input covers thousands of edges.
// A flag on the command line takes precedence.
extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  static char flag[] = "-entropic=0";
  static std::vector<char*> arguments(*argv, *argv + *argc + 1);
  arguments.insert(arguments.begin() + 1, flag);
  ++*argc;
  *argv = arguments.data();
  return 0;
}
#else
inline constexpr bool kRendersEveryStep = true;
#endif

class Changes {
 public:
  Changes(const uint8_t* data, std::size_t size) : rest_(data, std::min(size, 3 * kMaxChanges)) {}

  // Begins the next step. The first one changes nothing, and only counts the properties.
  bool Next() {
    if (!std::exchange(begun_, true)) return true;
    if (is_last()) return false;
    chosen_ = rest_[0] % std::exchange(offered_, 0);
    value_ = rest_[1];
    pause_ = rest_[2];
    rest_ = rest_.subspan(3);
    return true;
  }
  bool is_last() const { return rest_.size() < 3; }
  // Each step offers the same properties in the same order.
  template <class T>
  void Vary(T& property, std::initializer_list<std::type_identity_t<T>> values) {
    if (offered_++ == chosen_) property = values.begin()[value_ % values.size()];
  }
  void Vary(bool& property) { Vary(property, {!property}); }
  template <class Enum>
  void VaryUpTo(Enum& property, Enum last) {
    Vary(property, {static_cast<Enum>(value_ % (static_cast<unsigned>(last) + 1))});
  }
  // The time between the polls of this step.
  double interval_seconds() const { return pause_ < 160 ? 0.5 : pause_ < 230 ? 3 : pause_ < 250 ? 30 : 2000; }

 private:
  static constexpr std::size_t kMaxChanges = 16;
  std::span<const uint8_t> rest_;
  bool begun_ = false;
  int offered_ = 0;
  int chosen_ = -1;
  unsigned value_ = 0;
  unsigned pause_ = 0;
};

// Enough to confirm a failure or a recovery.
inline constexpr int kPollsPerChange = 4;

// An exporter without eyes. Its main boards have the type `B`.
template <class B>
class FuzzedExporter {
 public:
  template <class Load>
  FuzzedExporter(Load load, const std::string& configuration) {
    ConfigureLog(Level::kError, LogFormat::kLogfmt);
    Fields fields = Fields::FromText("fuzz.yml", configuration);
    auto groups = load(fields, {});
    if (!groups.ok()) Abort(groups.status().ToString());
    groups_ = *std::move(groups);
  }

  // Posts to every board of that type.
  template <class Target = B>
  void Post(const typename Target::Evidence& evidence) {
    now_ = std::max(now_, Seconds(evidence.end - At(0)));
    for (const Group& group : groups_)
      if (const auto board = std::dynamic_pointer_cast<Target>(group.judge)) board->Post(evidence, NowAt(now_));
  }

  void EndStep(const Changes& changes) {
    // The news depend on what was logged before, so every step takes them.
    for (const Group& group : groups_)
      if (group.judge) group.judge->News();
    if (kRendersEveryStep || changes.is_last()) Render();
  }

 private:
  // Renders everything, and aborts if anything has thrown since this exporter was made.
  void Render() {
    const Now now = NowAt(now_);
    Samples samples;
    std::vector<Report> reports;
    for (const Group& group : groups_) {
      if (!group.judge) continue;
      group.judge->Show(now, samples);
      for (Report& report : group.judge->Reports(now)) NameExceptions(reports.emplace_back(std::move(report)));
    }
    DeclareMachinesOf(reports);
    ReportPage(reports, {}, false, now);
    ChecklistPage(reports, {}, now);
    ServicePage(reports, {}, {}, false, now);
    if (!ReadReportJson(ReportJson(reports, {}, now)).ok()) Abort("a peer could not read /report");
    DeclareMachines({});
    if (InternalErrorCount() > earlier_errors_) Abort("an exception was contained");
  }

  // The pages would otherwise query this host's resolver for each name without an address, and wait for the response.
  static void DeclareMachinesOf(const std::vector<Report>& reports) {
    std::vector<DeclaredMachine> machines;
    for (const Report& report : reports)
      for (const Forecast& forecast : report.forecasts) {
        if (forecast.by != "machine") continue;
        DeclaredMachine machine = FindMachine(forecast.gone).value_or(DeclaredMachine{forecast.gone});
        if (machine.addresses.empty()) machine.addresses = {"192.0.2." + std::to_string(machines.size() % 256)};
        machines.push_back(std::move(machine));
      }
    DeclareMachines(std::move(machines));
  }

  [[noreturn]] static void Abort(const std::string& why) {
    std::cerr << why << "\n";
    std::abort();
  }

  const long earlier_errors_ = InternalErrorCount();  // Other unit tests of the same program throw on purpose.
  std::vector<Group> groups_;
  double now_ = 0;
};
