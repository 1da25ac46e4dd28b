#pragma once
#include "tests/exporters/pihole/lab/program.h"
#include "tests/support/sanitizer.h"

namespace states_lab_test {

constexpr char kPaces[] = "intervals: {dns: 1s, chaos: 1s, fast: 1s, slow: 1s, rare: 1s, drift: 1s}\n";

inline bool Is(const Page& page, const std::string& pihole, const std::string& state) {
  return page.Is("pihole_state", {{"pihole", pihole}, {"state", state}}, 1);
}

inline std::string ServiceUp(const Page& page, const std::string& scope) {
  auto up = page.Get("ha_service_up", {{"service", "dns"}, {"scope", scope}});
  return up ? std::to_string(static_cast<int>(*up)) : "absent";
}

class PiholeStatesLab : public testing::Test {
 protected:
  static PiholeProgram& Started(PiholeProgram& program) {
    program.Await(15 * kSlower, "all well", [](const Page& p) {
      return Is(p, "pi", "ok") && p.Is("pihole_api_up", {{"pihole", "pi"}}, 1);
    });
    return program;
  }
};

}  // namespace states_lab_test
