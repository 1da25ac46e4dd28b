#include "exporters/postgres-ha/eyes/haproxy_eye.h"

#include <algorithm>
#include <set>

#include "common/endpoint/url.h"
#include "common/net/stream.h"
#include "common/text/strings.h"
#include "common/utf8.h"
#include "exporters/postgres-ha/eyes/haproxy_stats.h"
#include "exporters/postgres-ha/eyes/http_access.h"
#include "exporters/postgres-ha/verdict/routes/haproxy_members.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kHaproxyInterval = 1s;
constexpr std::size_t kMaxBytes = 1 << 20;
constexpr std::size_t kMaxServers = 256;
// Of all proxies (-1) the servers (4), all of them (-1).
constexpr std::string_view kCommand = "show stat -1 4 -1\n";

// All that comes until HAProxy closes. An empty line ends what it says on its socket: without it the list
// is a part.
absl::StatusOr<std::string> AskSocket(const std::string& path, const Deadline& deadline) {
  Stream socket({.host = path});
  absl::Status status = socket.Connect(deadline);
  if (status.ok()) status = socket.Send(kCommand, deadline);
  std::string text;
  char buffer[16 << 10];
  while (status.ok() && text.size() <= kMaxBytes) {
    auto got = socket.Receive(buffer, sizeof buffer, deadline);
    if (got.ok()) text.append(buffer, *got);
    else if (!absl::IsUnavailable(got.status()) || text.empty()) status = got.status();
    else if (text.starts_with("# ") && !text.ends_with("\n\n"))
      return absl::DataLossError(path + ": the response is incomplete");
    else return text;
  }
  if (!status.ok()) return status;
  return absl::DataLossError(path + ": the response is longer than 1 MiB");
}

// "http://lb:7000/" and "http://lb:7000" mean the page too.
std::string CsvUrl(const std::string& text) {
  const Url url = UrlOf(text);
  return text.find(";csv") != text.npos ? text : url.origin() + url.path + url.query + ";csv";
}

HttpOptions Limited(HttpOptions http) {
  http.max_bytes = kMaxBytes;
  return http;
}

// Keeps the configured proxies, and those that lead to a member.
void DropOtherProxies(const HaproxyOptions& haproxy, const std::string& site, const Members& members, HaproxyLook& look) {
  std::set<std::string> own = {haproxy.rw_proxy, haproxy.ro_proxy};
  for (auto& server : look.servers)
    if (MemberOf(server, site, members) != members.end()) own.insert(server.proxy);
  std::erase_if(look.servers, [&](auto& server) { return !own.contains(server.proxy); });
}

}  // namespace

HaproxyEye::HaproxyEye(std::shared_ptr<DataSetBoard> board, std::string site,
                       HaproxyOptions options, QueryTimeout timeout)
    : board_(std::move(board)),
      site_(std::move(site)),
      options_(std::move(options)),
      socket_(options_.socket()),
      url_(CsvUrl(options_.unmasked_url.empty() ? options_.url : options_.unmasked_url)),
      socket_patience_(socket_, timeout),
      client_(Limited(ToHttpOptions(options_.http, timeout))) {}

absl::StatusOr<std::string> HaproxyEye::ReadSocket(const Deadline& deadline) const {
  const Instant asked = Clock::now();
  auto text = AskSocket(socket_, socket_patience_.ForQuery(deadline));
  if (!text.ok()) return socket_patience_.NoteResult(text.status(), deadline);
  socket_patience_.NoteResponse(Clock::now() - asked);
  return text;
}

absl::StatusOr<std::string> HaproxyEye::Get(const Deadline& deadline) {
  auto reply = client_.Get(url_, deadline);
  if (!reply.ok()) return reply.status();
  const std::string answers = "GET " + CsvUrl(options_.url) + ": HTTP status " + std::to_string(reply->code);
  if (reply->code == 401 || reply->code == 403)
    return absl::PermissionDeniedError(answers + ": denied, check user and password");
  if (reply->code != 200) return absl::DataLossError(answers);
  return std::move(reply->body);
}

absl::StatusOr<std::vector<HaproxyServer>> HaproxyEye::Ask(const Deadline& deadline) {
  auto csv = socket_.empty() ? Get(deadline) : ReadSocket(deadline);
  if (!csv.ok()) return csv.status();
  auto servers = ParseHaproxyStats(*csv);
  if (servers.ok()) return servers;
  return absl::DataLossError(options_.url + ": " + std::string(servers.status().message()));
}

Next HaproxyEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  auto servers = Ask(deadline);
  HaproxyLook look;
  look.name = options_.url;
  look.answered = servers.ok();
  absl::Status status = servers.status();
  if (status.ok()) look.servers = *std::move(servers);
  if (status.ok())
    status = board_->With([&](const DataSet& d) {
      HaproxyOptions named = options_;
      const auto proxies = RecogniseWriteProxies(options_.rw_proxy, look, site_, d.members().all(), begin);
      named.rw_proxy = proxies.empty() ? d.haproxy().WriteProxyOf(site_, options_) : *proxies.begin();
      const absl::Status why = WhyNotCompared(named, site_, look, d.members().all());
      if (look.servers.size() > kMaxServers) DropOtherProxies(named, site_, d.members().all(), look);
      return why;
    });
  if (look.servers.size() > kMaxServers) {
    status = absl::DataLossError(options_.url + ": the cluster's proxies have more than 256 servers");
    look.answered = false;
    look.servers.clear();
  }
  const Instant end = Clock::now();
  board_->Post({{"haproxy " + site_ + "/" + options_.url, begin, end}, {site_, ""},
                UnlessUnresolved(std::move(look), "HAProxy " + options_.name(), status)});
  return {std::move(status), std::max(begin + kHaproxyInterval, end)};
}

absl::Status WhyNotCompared(const HaproxyOptions& haproxy, const std::string& site, const HaproxyLook& look,
                            const Members& members) {
  std::set<std::string> proxies;
  const HaproxyServer* unmatched = nullptr;
  bool compared = false, other_proxy_has_members = false;
  for (auto& server : look.servers) {
    proxies.insert(server.proxy);
    const bool named = server.proxy == haproxy.rw_proxy || server.proxy == haproxy.ro_proxy;
    const bool known = MemberOf(server, site, members) != members.end();
    if (named && !known) unmatched = &server;
    compared = compared || (named && known);
    other_proxy_has_members = other_proxy_has_members || (!named && known);
  }
  if (members.empty() || proxies.empty()) return absl::OkStatus();
  // A missing read proxy is only an error if its name was configured.
  const bool lacks_rw = !proxies.contains(haproxy.rw_proxy);
  const bool lacks_ro = !proxies.contains(haproxy.ro_proxy) && haproxy.ro_proxy != kUsualReadProxy;
  if (compared && !(other_proxy_has_members && (lacks_rw || lacks_ro))) return absl::OkStatus();
  if (unmatched && !compared)
    return absl::FailedPreconditionError(
        haproxy.url + ": server '" + unmatched->server + "' is not a known member; name each server like its member" +
        (unmatched->address.empty() ? ", or show its address with 'stats show-legends'" : ""));
  const std::string names = Abbreviate("'" + Join({proxies.begin(), proxies.end()}, "', '") + "'", 200);
  const bool lacks_both = !compared || (lacks_rw && lacks_ro);
  const std::string missing = lacks_both ? haproxy.rw_proxy + "' or '" + haproxy.ro_proxy
                              : lacks_rw ? haproxy.rw_proxy
                                         : haproxy.ro_proxy;
  return absl::FailedPreconditionError(haproxy.url + ": no backend is called '" + missing + "', but " + names +
                                       ": set " +
                                       (lacks_both ? "rw_proxy and ro_proxy"
                                        : lacks_rw ? "rw_proxy"
                                                   : "ro_proxy"));
}
