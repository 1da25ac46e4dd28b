#include "exporters/postgres-ha/eyes/haproxy_eye.h"

#include <algorithm>

#include "common/net/stream.h"
#include "exporters/postgres-ha/eyes/haproxy_stats.h"
#include "exporters/postgres-ha/eyes/http_access.h"
#include "exporters/postgres-ha/verdict/haproxy_members.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kHaproxyInterval = 1s;
constexpr std::size_t kMaxBytes = 1 << 20;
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
std::string CsvUrl(std::string url) {
  if (url.find(";csv") != url.npos) return url;
  std::size_t authority = url.find("://");
  if (authority != url.npos && url.find('/', authority + 3) == url.npos) url += '/';
  return url + ";csv";
}

HttpOptions Limited(HttpOptions http) {
  http.max_bytes = kMaxBytes;
  return http;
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
      return WhyNotCompared(named, site_, look, d.members().all());
    });
  const Instant end = Clock::now();
  board_->Post(
      {{"haproxy " + site_ + "/" + options_.url, begin, end}, {site_, ""}, std::move(look)});
  return {std::move(status), std::max(begin + kHaproxyInterval, end)};
}
