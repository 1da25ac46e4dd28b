#include "exporters/pihole/config.h"

#include <arpa/inet.h>

#include <algorithm>
#include <set>

#include "common/text/strings.h"
#include "common/text/typed_value.h"

using namespace std::chrono_literals;

namespace {

constexpr std::size_t kMaxProbes = 32;

void ReadType(Fields& fields, ProbeOptions& probe) {
  auto type = ParseDnsType(BareValue(fields.String("type", "A")));
  if (type) probe.type = *type;
  else fields.Error("type", "not a record type: '" + fields.String("type") + "' (like AAAA)");
  bool addresses = probe.type == DnsType::kA || probe.type == DnsType::kAaaa;
  if (type && !addresses && probe.expect == ProbeExpectation::kAddress)
    fields.Error("type", "an address is expected: A or AAAA");
}

// An address of the probe's type, as answers have it; "" with an error if it is none.
std::string ReadAddress(Fields& fields, std::string_view key, const ProbeOptions& probe,
                        const char* what) {
  const std::string text(BareValue(fields.String(key)));
  const int family = probe.type == DnsType::kAaaa ? AF_INET6 : AF_INET;
  unsigned char bytes[16];
  char plain[INET6_ADDRSTRLEN];
  if (inet_pton(family, text.c_str(), bytes) == 1)
    return inet_ntop(family, bytes, plain, sizeof plain);
  fields.Error(key, std::string("not ") + what + " for a query of type " +
                        DnsTypeName(probe.type) + ": '" + text + "'");
  return "";
}

void ReadExpected(Fields& fields, ProbeOptions& probe) {
  if (fields.Has("address")) {
    if (probe.expect != ProbeExpectation::kAddress)
      fields.Error("address", "applies only to a probe that expects an address");
    else probe.address = ReadAddress(fields, "address", probe, "an address");
  }
  if (!fields.Has("blocked_as")) return;
  const std::string as = AsciiLower(BareValue(fields.String("blocked_as")));
  if (probe.expect != ProbeExpectation::kBlocked)
    fields.Error("blocked_as", "applies only to a probe that expects 'blocked'");
  else if (as == "nxdomain") probe.blocked_as = ProbeOutcome::kNxdomain;
  else if (as == "nodata") probe.blocked_as = ProbeOutcome::kNodata;
  else if (as == "refused") probe.blocked_as = ProbeOutcome::kRefused;
  else probe.address = ReadAddress(fields, "blocked_as", probe, "nxdomain, nodata, refused or an address");
}

ProbeOptions ReadProbe(Fields& fields, Duration interval) {
  ProbeOptions probe;
  probe.name = fields.Required("name");
  probe.query = fields.Required("query");
  auto name = CheckDnsName(QueryOf(probe).question.name);
  if (!probe.query.empty() && !name.ok()) fields.Error("query", std::string(name.message()));
  probe.expect = fields.Choice("expect", ProbeExpectation::kAddress,
                               {{"address", ProbeExpectation::kAddress},
                                {"blocked", ProbeExpectation::kBlocked},
                                {"nxdomain", ProbeExpectation::kNxdomain},
                                {"answer", ProbeExpectation::kAnswer}});
  probe.transport = fields.Choice("transport", DnsTransport::kUdp,
                                  {{"udp", DnsTransport::kUdp}, {"tcp", DnsTransport::kTcp}});
  ReadType(fields, probe);
  ReadExpected(fields, probe);
  probe.mandatory = fields.Bool("mandatory", false);
  probe.interval = fields.Time("interval", interval, 1s, 24h);
  if (probe.mandatory && fields.Has("interval"))
    fields.Error("interval", "a mandatory probe is sent with every poll: set intervals.dns");
  const bool tcp = probe.transport == DnsTransport::kTcp;
  probe.timeout = fields.Time("timeout", tcp ? 2s : 1s, 50ms, 10s);
  return probe;
}

// A missing local record is no outage of DNS, so a local name decides only if no public name does.
void MakeLocalNamesOptional(std::vector<ProbeOptions>& probes) {
  const bool has_public_name = std::any_of(probes.begin(), probes.end(), [](auto& probe) {
    return probe.mandatory && probe.expect == ProbeExpectation::kAddress && !IsLocalName(probe);
  });
  for (ProbeOptions& probe : probes)
    if (has_public_name && IsLocalName(probe) && probe.transport == DnsTransport::kUdp) probe.mandatory = false;
}

}  // namespace

std::vector<ProbeOptions> ReadProbes(Fields& fields, Duration interval) {
  if (!fields.Has("probes")) return DefaultProbes(interval);
  std::vector<ProbeOptions> probes;
  std::set<std::string> names;
  bool resolves = false, blocks = false;
  for (Fields& item : fields.Maps("probes")) {
    probes.push_back(ReadProbe(item, interval));
    const ProbeOptions& probe = probes.back();
    item.Once(names, "name", probe.name, "probe");
    resolves |= probe.mandatory && probe.expect == ProbeExpectation::kAddress;
    blocks |= probe.mandatory && probe.expect == ProbeExpectation::kBlocked;
  }
  if (!resolves) fields.Error("probes", "needs one that is mandatory and expects an address");
  if (!blocks) fields.Error("probes", "needs one that is mandatory and expects 'blocked'");
  if (probes.size() > kMaxProbes) fields.Error("probes", "more than 32");
  MakeLocalNamesOptional(probes);
  return probes;
}
