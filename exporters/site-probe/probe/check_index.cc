#include "exporters/site-probe/probe/check_index.h"

#include <algorithm>
#include <set>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/endpoint/url.h"
#include "common/guarded.h"
#include "common/log.h"
#include "common/text/json_writer.h"
#include "common/text/strings.h"
#include "common/utf8.h"

namespace {

constexpr char kDefaultModule[] = "http_2xx";  // As in blackbox_exporter.
constexpr int kDefaultDnsPort = 53;

// The words by which the names of modules usually state their kind of check. No check sends a POST or speaks gRPC.
constexpr std::pair<std::string_view, std::string_view> kKindsByWord[] = {
    {"http", "url"}, {"https", "url"}, {"tcp", "tcp"}, {"icmp", "ping"}, {"ping", "ping"}, {"dns", "dns"}};
constexpr std::string_view kUnsupportedWords[] = {"post", "grpc"};
constexpr std::string_view kTlsWords[] = {"tls", "ssl", "starttls"};

// What the name of a module says about its check.
struct StatedKinds {
  std::set<std::string_view> kinds;
  bool tls = false;
  bool unsupported = false;
};

StatedKinds KindsStatedBy(const std::string& module) {
  const std::string lower = AsciiLower(module);
  StatedKinds stated;
  for (const std::string_view word : SplitWords(lower, "_-. 0123456789")) {
    stated.unsupported |= std::ranges::count(kUnsupportedWords, word) > 0;
    stated.tls |= std::ranges::count(kTlsWords, word) > 0;
    for (const auto& [known, kind] : kKindsByWord)
      if (word == known) stated.kinds.insert(kind);
  }
  return stated;
}

// Whether a check without `module` may serve a module of such a name. A scheme shows that the target is a URL. Any
// other target fits several kinds of check, so the name must state this kind and no other, which dns_tcp does not.
bool FitsCheck(const StatedKinds& stated, bool has_scheme, std::string_view kind, bool uses_tls) {
  if (stated.unsupported) return false;
  if (has_scheme) return stated.kinds.empty() || stated.kinds.contains(kind);
  if (stated.kinds.empty()) return stated.tls && uses_tls;
  // A URL may redirect to HTTPS, and names such as http_skip_tls are common.
  const bool lacks_tls = stated.tls && !uses_tls && kind != "url";
  return stated.kinds == std::set{kind} && !lacks_tls;
}

// Spells out what a URL may omit. One with a login equals no check's.
std::string KeyOfUrl(const std::string& text) {
  const std::optional<Url> url = ParseUrl(WithScheme(text));
  if (!url || url->has_login) return "other " + text;
  return absl::StrCat("url ", url->scheme, "://", AsciiLower(ToText(url->server)), url->path, url->query);
}

std::string KeyOfServer(const std::string& kind, const HostPort& server) {
  return kind + " " + AsciiLower(ToText(server));
}

struct KeyOfCheck {
  std::string operator()(const HttpCheck& check) const { return KeyOfUrl(check.url); }
  std::string operator()(const TcpCheck& check) const { return KeyOfServer("tcp", check.address); }
  std::string operator()(const PingCheck& check) const { return KeyOfServer("ping", {check.host}); }
  std::string operator()(const DnsCheck& check) const {
    return KeyOfServer("dns", {check.server.host, check.server.port});
  }
};

std::vector<std::string> KeysOfServer(const std::string& target) {
  std::vector<std::string> keys;
  for (const auto& [kind, default_port] : {std::pair("tcp", 0), {"ping", 0}, {"dns", kDefaultDnsPort}})
    if (const auto server = ParseHostPort(target, default_port); server.ok())
      keys.push_back(KeyOfServer(kind, *server));
  return keys;
}

// Only the module says how a target is meant, so there is a key for each kind of check.
std::vector<std::string> KeysOfTarget(const std::string& target) {
  std::vector<std::string> keys = KeysOfServer(target);
  keys.insert(keys.begin(), KeyOfUrl(target));
  return keys;
}

bool IsTcpWithTls(const CheckOptions& check) {
  const auto* tcp = std::get_if<TcpCheck>(&check.what);
  if (tcp == nullptr) return false;
  return tcp->greeting == Greeting::kTls ||
         std::ranges::count(tcp->dialogue, DialogueStep::Action::kStartTls, &DialogueStep::action) > 0;
}

std::string AdviceToAdd(const std::string& module, const ProbeRequest& request) {
  return "add `{name: NAME, url: TARGET, module: " + JsonQuote(module) +
         (request.hostname.empty() ? "" : ", headers: {Host: HOSTNAME}") +
         "}` to `checks`, or the same with tcp, ping or dns in place of url";
}

// Prometheus shows only the status of a refusal. The log gets neither the target nor the names of its checks, because
// those may hold a secret. The memory outlasts a reload, which each change of a target file causes.
void LogRefusalOnce(const std::string& module, bool has_checks) {
  constexpr std::size_t kMaxModules = 100, kMaxNameBytes = 100;
  static auto* const logged = new Guarded<std::set<std::string>>();
  const std::string name = Abbreviate(module, kMaxNameBytes);
  const auto [is_new, is_full] = logged->With([&](std::set<std::string>& names) {
    const bool is_added = names.size() < kMaxModules && names.insert(name).second;
    return std::pair(is_added, names.size() == kMaxModules);
  });
  if (!is_new) return;
  const char* advice = has_checks ? "set `module` in the one check that fits, or in its entry of `target_files`"
                                  : "add a check with the job's target and this `module`";
  Log(Level::kWarn, "refused a request to /probe", {{"module", name}, {"advice", advice}});
  if (is_full) Log(Level::kWarn, "further refused modules are not logged");
}

}  // namespace

void CheckIndex::Add(const std::string& name, const CheckOptions& check) {
  const auto* http = std::get_if<HttpCheck>(&check.what);
  const std::string key = std::visit(KeyOfCheck(), check.what);
  by_address_.emplace(key, Entry{.name = name,
                                 .module = check.module,
                                 .host_header = http != nullptr ? http->host_header : "",
                                 .kind = key.substr(0, key.find(' ')),
                                 .uses_tls = IsTcpWithTls(check)});
}

// A job without `module` means HTTP, and a check from a target file is named after its address.
bool CheckIndex::IsAmbiguous(const std::string& name) const {
  for (const std::string& key : KeysOfServer(name))
    for (auto [at, end] = by_address_.equal_range(key); at != end; ++at)
      if (at->second.name == name) return true;
  return false;
}

absl::StatusOr<std::string> CheckIndex::Find(const ProbeRequest& request) const {
  const std::string module = request.module.empty() ? kDefaultModule : request.module;
  const StatedKinds stated = KindsStatedBy(module);
  const bool has_scheme = WithScheme(request.target) == request.target;
  std::vector<std::string> at_address;
  std::vector<const Entry*> of_module, of_kind;
  for (const std::string& key : KeysOfTarget(request.target))
    for (auto [found, end] = by_address_.equal_range(key); found != end; ++found) {
      const Entry& check = found->second;
      at_address.push_back(JsonQuote(check.name));
      if (!request.hostname.empty() && !EqualsIgnoringCase(request.hostname, check.host_header)) continue;
      if (check.module == module) of_module.push_back(&check);
      if (FitsCheck(stated, has_scheme, check.kind, check.uses_tls)) of_kind.push_back(&check);
    }
  if (of_module.size() == 1) return of_module.front()->name;
  // Beside another check of its kind, one without `module` would get the requests of every mistyped module.
  if (of_module.empty() && of_kind.size() == 1 && of_kind.front()->module.empty()) return of_kind.front()->name;

  LogRefusalOnce(module, /*has_checks=*/!at_address.empty());
  if (at_address.empty())
    return absl::NotFoundError("no check has this target: " + AdviceToAdd(module, request) +
                               ". A login belongs in the keys user and password, and not in the target");
  const std::string checks = "the checks of this target are " + Join(at_address, ", ");
  if (of_module.size() > 1)
    return absl::InvalidArgumentError(checks + ", and several have the module " + JsonQuote(module) +
                                      ": keep `module` in only one of them");
  return absl::InvalidArgumentError(
      checks + ", but none is known to fit this request: set `module: " + JsonQuote(module) +
      "` in the one that does or in its entry of `target_files`, or " + AdviceToAdd(module, request));
}
