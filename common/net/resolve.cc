#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <algorithm>
#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <system_error>

#include "common/endpoint/cidr.h"
#include "common/endpoint/host_port.h"
#include "common/guarded.h"
#include "common/net/lookup.h"
#include "common/net/net.h"
#include "common/system/descriptor.h"
#include "common/system/internal_error.h"
#include "common/system/network_fault.h"
#include "common/system/threads.h"

using namespace std::chrono_literals;

namespace net_internal {
std::atomic<Duration> name_lifetime{30s};  // a variable for the sake of tests
}

namespace {

// Each of thousands of checks may have its own name. Beyond this many hanging lookups, no other name is resolved.
constexpr std::size_t kMaxNames = 4096;
constexpr Duration kPatience = 1s;  // with a resolver, when there is an older answer
constexpr Duration kControlHolds = 10s;
constexpr Duration kOtherNameHolds = 90s;  // Three times as long as an address is kept.

using Addresses = std::vector<std::string>;

// What is known of one name.
struct Name {
  Addresses addresses;  // the last good answer
  Instant resolved_at{};
  absl::Status error;    // of the last lookup
  int lookups = 0;       // that are over
  int running = 0;       // helper threads that are looking it up
  Instant started_at{};  // the newest of them
  Instant told_by{};     // when the lookup began that the last answer is of
  Instant doubted_since{}, doubted_at{};  // the first and the last of the present doubts
  bool moves = false;    // in them it had no address, or another one, or a question had to wait
  bool has_visitors = false;             // See ResolveAsVisitor().
  std::optional<Instant> failing_since;  // The end of the first of the lookups that got no definite response.
};
// So long after the last doubt all is well again.
constexpr Duration kDoubtLasts = 10s;
bool IsInDoubt(const Name& n, Instant now) { return now - n.doubted_at <= kDoubtLasts; }
void DoubtAt(Name& n, Instant now) {
  if (!IsInDoubt(n, now)) n.doubted_since = now, n.moves = false;
  n.doubted_at = now;
}

// A question that came while a container was gone may wait for seconds, and one that is asked after it came back is answered
// at once. So in doubt another one is asked.
constexpr Duration kAskAgain = 1s;
constexpr int kMaxAtOnce = 5;
constexpr Duration kRepeated = 5s;  // by a resolver, unless resolv.conf says otherwise

using SharedName = std::shared_ptr<Guarded<Name>>;
struct Slot {
  SharedName name;
  Instant used_at;
};
using Names = std::map<std::string, Slot>;

// Never destroyed: helper threads may outlive main.
Guarded<Names>& AllNames() {
  static auto* names = new Guarded<Names>();
  return *names;
}

// Forgets the name that was not asked for longest, among those that nobody holds.
void Evict(Names& names) {
  auto oldest = names.end();
  for (auto at = names.begin(); at != names.end(); ++at) {
    if (at->second.name.use_count() > 1) continue;
    if (oldest == names.end() || at->second.used_at < oldest->second.used_at) oldest = at;
  }
  if (oldest != names.end()) names.erase(oldest);
}

// Null when too many names are being looked up.
SharedName NameOf(const std::string& host) {
  return AllNames().With([&](Names& names) -> SharedName {
    if (names.size() >= kMaxNames && names.count(host) == 0) Evict(names);
    if (names.size() >= kMaxNames && names.count(host) == 0) return nullptr;
    Slot& slot = names[host];
    if (slot.name == nullptr) slot.name = std::make_shared<Guarded<Name>>();
    slot.used_at = Clock::now();
    return slot.name;
  });
}

bool OutOfDescriptors() { return !Descriptor(eventfd(0, EFD_CLOEXEC)).open(); }

Addresses NumericAddresses(const addrinfo* list) {
  Addresses addresses;
  for (const addrinfo* a = list; a != nullptr; a = a->ai_next) {
    char text[NI_MAXHOST];
    int error =
        getnameinfo(a->ai_addr, a->ai_addrlen, text, sizeof text, nullptr, 0, NI_NUMERICHOST);
    if (error != 0 || std::count(addresses.begin(), addresses.end(), text) > 0) continue;
    addresses.push_back(text);
  }
  return addresses;
}

absl::Status LookupError(const std::string& host, int error) {
  if (OutOfDescriptors() || error == EAI_MEMORY) {
    return absl::ResourceExhaustedError("resolve " + host + ": out of descriptors or memory");
  }
  if (error == EAI_NONAME || error == EAI_NODATA) {
    return WithFault(absl::UnavailableError("resolve " + host + ": no such name"), NetworkFault::kNoSuchName);
  }
  return WithFault(absl::UnavailableError("resolve " + host + ": " + gai_strerror(error)), NetworkFault::kLookupFailed);
}

struct NameResponse {
  Addresses addresses;
  int error = 0;  // Of getaddrinfo.
  bool definite() const { return error == 0 || error == EAI_NONAME || error == EAI_NODATA; }
};

// Takes as long as the resolver does.
NameResponse QueryName(const std::string& host) {
  addrinfo hints{}, *list = nullptr;
  hints.ai_socktype = SOCK_STREAM;
  const int error = getaddrinfo(host.c_str(), nullptr, &hints, &list);
  Addresses addresses = NumericAddresses(list);
  if (list != nullptr) freeaddrinfo(list);
  const bool empty = error == 0 && addresses.empty();
  return {std::move(addresses), empty ? EAI_NODATA : error};
}

// What is known about this host's resolver. A control is a lookup of a random name.
struct ResolverHealth {
  std::optional<Instant> control_began;  // Of the newest one that has ended.
  bool control_passed = false;
  bool has_passed_control = false;
  bool has_baseline = false;             // The first control has begun.
  std::optional<Instant> name_resolved;  // When the newest successful lookup of a name with a domain began.
};

Guarded<ResolverHealth>& TheResolver() {
  static auto* health = new Guarded<ResolverHealth>();
  return *health;
}

// The name's own top-level domain covers private zones, and "com" a top-level domain that fails as a whole.
void RunControl(const std::string& host) {
  const Instant began = Clock::now();
  const std::string name = host.ends_with('.') ? host : host + ".";
  const std::size_t dot = name.rfind('.', name.size() - 2);
  const std::string domain = dot == name.npos ? ".com." : name.substr(dot);
  const std::string label = "sentinel-" + std::to_string(std::random_device()());
  const bool passed = QueryName(label + domain).definite() || (domain != ".com." && QueryName(label + ".com.").definite());
  TheResolver().With([&](ResolverHealth& health) {
    health.has_passed_control = health.has_passed_control || passed;
    if (health.control_began > began) return;
    health.control_began = began;
    health.control_passed = passed;
  });
}

// Whether the resolver has worked since a name began to fail. Names that fail together share their controls.
bool ResolverWorks(const std::string& host, Instant failing_since) {
  const Instant recently = std::max(failing_since, Clock::now() - kControlHolds);
  if (TheResolver().With([&](ResolverHealth& health) { return health.control_began < recently; })) RunControl(host);
  return TheResolver().With([&](ResolverHealth& health) {
    // Other names are the weaker proof, because a resolver without an uplink still has them in its cache.
    if (health.has_passed_control) return health.control_passed;
    return health.name_resolved >= std::max(failing_since, Clock::now() - kOtherNameHolds);
  });
}

// Whether only this name fails. `response` has no definite result, and may be replaced by a newer one.
bool FailsAlone(const std::string& host, const SharedName& name, NameResponse& response) {
  const auto [failing_since, failed_alone] = name->With([](Name& n) {
    if (!n.failing_since) n.failing_since = Clock::now();
    return std::pair(*n.failing_since, absl::IsDataLoss(n.error));
  });
  if (!ResolverWorks(host, failing_since)) return false;
  if (!failed_alone) response = QueryName(host);  // The resolver may have recovered just before the control.
  return !response.definite();
}

// The body of the helper thread; as long as the resolver takes.
void LookUp(const std::string& host, const SharedName& name, Instant started) {
  NameResponse response{.addresses = {}, .error = EAI_FAIL};  // What an exception leaves.
  bool has_visitors = false, fails_alone = false;
  Contain("resolving a name", [&] {
    response = QueryName(host);
    has_visitors = name->With([](Name& n) { return n.has_visitors; });
    fails_alone = has_visitors && !response.definite() && FailsAlone(host, name, response);
  }).IgnoreError();
  const int error = response.error;
  const Addresses& addresses = response.addresses;
  absl::Status status = error == 0 ? absl::OkStatus() : LookupError(host, error);
  if (fails_alone && absl::IsUnavailable(status))
    status = absl::DataLossError("resolve " + host + ": the resolver fails for this name, but not for others");
  // Only an answer that says so takes the last good one away.
  bool gone = (error == EAI_NONAME || error == EAI_NODATA) && absl::IsUnavailable(status);
  name->Change([&](Name& n) {
    --n.running;
    if (started < n.told_by) return;  // one that began later was faster
    n.told_by = started;
    if (gone && (!n.addresses.empty() || IsInDoubt(n, Clock::now()))) DoubtAt(n, Clock::now());  // it may come back
    // Where a name has several, many servers give them in another order each time.
    const bool same = std::is_permutation(n.addresses.begin(), n.addresses.end(), addresses.begin(), addresses.end());
    if (error == 0 || gone) n.moves = n.moves || !same, n.addresses = addresses;
    if (error == 0) n.resolved_at = Clock::now();
    if (response.definite()) n.failing_since.reset();
    n.error = status;
    ++n.lookups;
  });
  if (error != 0 || host.find('.') == host.npos) return;
  const bool needs_baseline = TheResolver().With([&](ResolverHealth& health) {
    health.name_resolved = std::max(health.name_resolved.value_or(started), started);
    return has_visitors && !std::exchange(health.has_baseline, true);
  });
  if (needs_baseline) Contain("resolving a name", [&] { RunControl(host); }).IgnoreError();
}

void StartLookup(const std::string& host, const SharedName& name) {
  try {
    NewThread("resolving a name", [host, name, now = Clock::now()] { LookUp(host, name, now); }).detach();
  } catch (const std::system_error&) {
    name->Change([&](Name& n) {
      n.error = absl::ResourceExhaustedError("resolve " + host + ": out of threads");
      --n.running;
      ++n.lookups;
    });
  }
}

struct Plan {
  bool fresh = false, start = false;
  Addresses addresses;
  int lookups = 0;
  Instant until{};  // how long to wait for the lookup
};

// How old an answer may be. While an address fails, it is young against the time for which it has failed: what is
// measured meanwhile is at most that wrong.
Duration LifetimeOf(const Name& n, Instant now) {
  const Duration usual = net_internal::name_lifetime.load();
  if (!IsInDoubt(n, now)) return usual;
  return std::min(usual, std::clamp<Duration>((now - n.doubted_since) / 30, 200ms, 2s));
}

bool IsToBeAsked(const Name& n, Instant now) {
  if (n.running == 0) return true;
  return IsInDoubt(n, now) && now - n.started_at >= kAskAgain && n.running < kMaxAtOnce;
}

// Looks at what is known and, if that is not enough, takes on a lookup.
Plan MakePlan(Name& n, std::optional<Duration> max_age, const Deadline& deadline) {
  Instant now = Clock::now();
  Plan plan{.addresses = n.addresses, .lookups = n.lookups, .until = deadline.at()};
  plan.fresh = !n.addresses.empty() && now - n.resolved_at < std::min(LifetimeOf(n, now), max_age.value_or(Duration::max()));
  if (plan.fresh) return plan;
  plan.start = IsToBeAsked(n, now);
  if (plan.start) n.moves = n.moves || n.running > 0, n.started_at = now, ++n.running;
  if (n.addresses.empty() || max_age) return plan;
  // Most of the time is for the connection: an older answer is better than none.
  plan.until = std::min(now + (deadline.at() - now) / 4, n.started_at + kPatience);
  return plan;
}

bool IsIpv6(const std::string& address) { return address.find(':') != address.npos; }

bool HasRouteTo(const std::string& address) {
  const bool v6 = IsIpv6(address);
  Descriptor s(socket(v6 ? AF_INET6 : AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  if (!s.open()) return errno != EAFNOSUPPORT;  // A lack of descriptors says nothing about the route.
  sockaddr_in6 to6{};
  sockaddr_in to4{};
  to6.sin6_family = AF_INET6, to4.sin_family = AF_INET;
  to6.sin6_port = to4.sin_port = htons(9);
  if (v6) inet_pton(AF_INET6, address.c_str(), &to6.sin6_addr);
  else inet_pton(AF_INET, address.c_str(), &to4.sin_addr);
  const sockaddr* to = v6 ? reinterpret_cast<sockaddr*>(&to6) : reinterpret_cast<sockaddr*>(&to4);
  if (connect(s.fd(), to, v6 ? sizeof to6 : sizeof to4) == 0) return true;
  // EADDRNOTAVAIL is the error where IPv6 is disabled, as in many containers.
  return errno != ENETUNREACH && errno != EADDRNOTAVAIL;
}

}  // namespace

bool HasRoute(const std::string& host) {
  if (IsNumeric(host)) return HasRouteTo(host);
  const SharedName name = host.empty() || host.find_first_of(std::string_view("/\0", 2)) != host.npos ? nullptr : NameOf(host);
  const Addresses last = name ? name->With([](const Name& n) { return n.addresses; }) : Addresses();
  return last.empty() || std::any_of(last.begin(), last.end(), HasRouteTo);
}

bool IsNumeric(const std::string& host) { return ParseIpAddress(host).has_value(); }

bool MayBeSeveralServers(const std::string& host) {
  return !host.empty() && !host.starts_with('/') && !IsNumeric(host) && host != "localhost";
}

void InvalidateAddress(const std::string& host) {
  if (host.empty() || host.find('\0') != host.npos || IsNumeric(host)) return;
  SharedName name = NameOf(host);
  if (name == nullptr) return;
  name->With([](Name& n) { DoubtAt(n, Clock::now()); });
}

Lookup LookupOf(const std::string& host) {
  if (host.empty() || host.find('\0') != host.npos || IsNumeric(host)) return {};
  SharedName name = NameOf(host);
  if (name == nullptr) return {};
  return name->With([&](const Name& n) {
    const auto ipv6 = std::ranges::count_if(n.addresses, IsIpv6);
    const bool several = std::max(ipv6, std::ssize(n.addresses) - ipv6) > 1 && MayBeSeveralServers(host);
    if (!IsInDoubt(n, Clock::now())) return Lookup{.has_several_addresses = several};
    return Lookup{n.addresses.empty() ? n.started_at : Instant::max(), n.moves ? kRepeated : Duration::zero(), several};
  });
}

namespace {

// With `max_age`, no older result stands in for a lookup that fails or takes too long.
absl::StatusOr<Addresses> ResolveFor(bool visitor, const std::string& host, const Deadline& deadline,
                                     std::optional<Duration> max_age = {}) {
  if (host.empty() || host.find('\0') != host.npos) {
    return absl::UnavailableError("resolve '': not a host name");
  }
  if (IsNumeric(host)) return Addresses{host};
  // getaddrinfo would take 010.0.0.11 for 8.0.0.11.
  if (host.find_first_not_of("0123456789.") == host.npos && !ParseHostPort(host + ":0").ok())
    return absl::UnavailableError("resolve " + host + ": no IPv4 address");
  SharedName name = NameOf(host);
  if (name == nullptr) {
    return absl::ResourceExhaustedError("resolve " + host + ": too many names at once");
  }
  Plan plan = name->With([&](Name& n) {
    n.has_visitors = n.has_visitors || visitor;
    return MakePlan(n, max_age, deadline);
  });
  if (plan.fresh) return plan.addresses;
  if (plan.start) StartLookup(host, name);
  return name->Await(
      plan.until, [&](Name& n) { return n.lookups != plan.lookups; },
      [&](Name& n) -> absl::StatusOr<Addresses> {
        // A lack of threads or descriptors says nothing about the name, so its last addresses still serve.
        if (visitor && !n.error.ok() && !absl::IsResourceExhausted(n.error)) return n.error;
        const bool is_recent = !max_age || (n.lookups != plan.lookups && n.error.ok());
        if (!n.addresses.empty() && is_recent) return n.addresses;
        if (n.lookups != plan.lookups) return n.error;
        return WithFault(absl::DeadlineExceededError("resolve " + host + ": no response in time"),
                         NetworkFault::kLookupFailed);
      });
}

}  // namespace

absl::StatusOr<Addresses> Resolve(const std::string& host, const Deadline& deadline) {
  return ResolveFor(false, host, deadline);
}

absl::StatusOr<Addresses> ResolveRoutable(const std::string& host, const Deadline& deadline) {
  auto all = Resolve(host, deadline);
  if (!all.ok() || all->size() == 1) return all;
  Addresses routable;
  std::ranges::copy_if(*all, std::back_inserter(routable), HasRouteTo);
  return routable.empty() ? *all : routable;
}

absl::StatusOr<Addresses> ResolveAsVisitor(const std::string& host, const Deadline& deadline) {
  return ResolveFor(true, host, deadline);
}

absl::StatusOr<Addresses> ResolveServers(const std::string& host, Duration max_age, const Deadline& deadline) {
  const auto all = ResolveFor(false, host, deadline, max_age);
  if (!all.ok()) return all;
  Addresses ipv4, ipv6;
  for (auto& address : *all) (IsIpv6(address) ? ipv6 : ipv4).push_back(address);
  // Many servers listen only on IPv4.
  const bool only_ipv6_works = !ipv4.empty() && !ipv6.empty() && !HasRouteTo(ipv4[0]) && HasRouteTo(ipv6[0]);
  Addresses& addresses = ipv6.size() > ipv4.size() || only_ipv6_works ? ipv6 : ipv4;
  if (addresses.size() > kMaxServersOfName)
    return absl::OutOfRangeError("resolve " + host + ": more than " + std::to_string(kMaxServersOfName) + " addresses");
  std::ranges::sort(addresses);
  return addresses;
}
