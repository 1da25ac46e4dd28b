#include "exporters/postgres-ha/eyes/haproxy_stats.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "common/text/known_secrets.h"
#include "exporters/postgres-ha/verdict/routes/haproxy_members.h"

namespace {

constexpr std::size_t kMaxLineBytes = 16 << 10;
constexpr std::size_t kMaxNameBytes = 128;   // as much as the page shows
constexpr double kMaxAgeSeconds = 1e9;       // 30 years
constexpr std::string_view kServerType = "2";  // 0 is a frontend, 1 a backend, 3 a listener

using CsvLine = std::vector<std::string>;
using Columns = std::map<std::string, std::size_t, std::less<>>;  // where each is

struct Head {
  Columns columns;
  std::size_t width;
};

absl::Status NotStatistics(const std::string& why) {
  return absl::DataLossError("not HAProxy's statistics as CSV: " + why);
}

// Takes a field off the front of `rest` and returns what ended it: a comma or a line feed, or 0
// when it broke off. Quoted as in RFC 4180: a quote inside is doubled, all else means itself.
char TakeField(std::string_view& rest, std::string& field) {
  bool quoted = rest.starts_with('"');
  std::size_t i = quoted ? 1 : 0;
  for (; i < rest.size(); ++i) {
    char c = rest[i];
    if (quoted && c == '"') {
      quoted = i + 1 < rest.size() && rest[i + 1] == '"';
      if (!quoted) continue;
      ++i;
    } else if (!quoted && (c == ',' || c == '\n')) {
      rest.remove_prefix(i + 1);
      return c;
    }
    field += c;
  }
  rest = {};
  return 0;
}

absl::StatusOr<CsvLine> TakeLine(std::string_view& rest) {
  const std::size_t before = rest.size();
  CsvLine fields;
  for (char end = ','; end == ',';) {
    end = TakeField(rest, fields.emplace_back());
    if (before - rest.size() > kMaxLineBytes) return NotStatistics("a line is longer than 16 KiB");
    if (end == 0) return absl::DataLossError("the statistics end in the middle of a line");
  }
  if (fields.back().ends_with('\r')) fields.back().pop_back();
  return fields;
}

bool IsPlain(char c) { return c > ' ' && c <= '~'; }

// Describes a response of another kind. Only an error message of HAProxy's socket is quoted.
std::string Beginning(std::string_view text) {
  if (text.empty()) return "the response is empty";
  if (text.starts_with('<')) return "it is a web page";
  if (!text.starts_with("Unknown command") && !text.starts_with("Permission denied")) return "it has no header line";
  std::string line = ServerMessage(text.substr(0, text.find_first_of("\r\n")), 60);
  for (char& c : line)
    if (!IsPlain(c) && c != ' ') c = '?';
  return "it begins with '" + line + "'";
}

absl::StatusOr<Head> TakeHead(std::string_view& rest) {
  if (!rest.starts_with("# ")) return NotStatistics(Beginning(rest));
  rest.remove_prefix(2);
  auto names = TakeLine(rest);
  if (!names.ok()) return names.status();
  Head head{{}, names->size()};
  for (std::size_t i = 0; i < names->size(); ++i) head.columns.emplace((*names)[i], i);
  for (auto* needed : {"pxname", "svname", "status", "type"})
    if (!head.columns.contains(needed)) return NotStatistics(std::string("no column ") + needed);
  return head;
}

struct ServerRow {
  const Columns& columns;
  const CsvLine& fields;
  std::string operator[](std::string_view column) const {
    auto found = columns.find(column);
    return found == columns.end() ? "" : fields[found->second];
  }
  std::optional<double> Number(std::string_view column) const {
    auto number = ToInteger((*this)[column]);
    if (!number || *number < 0) return std::nullopt;
    return static_cast<double>(*number);
  }
};

Tri TakesSessions(std::string_view status) {
  const std::string_view state = HaproxyStateOf(status);
  if (state.empty()) return Tri();
  return state == "up" || state == "going_down" || state == "no_check";
}

// HAProxy resets the code to 0 when a check begins, and shows UNK or INI until the first one has ended.
Tri Declined(std::string_view check, std::string_view code) {
  if (check == "L7STS") return ToInteger(std::string(code)) > 0 ? Tri(code == "503") : Tri();
  for (auto* known : {"SOCKERR", "L4OK", "L4TOUT", "L4CON", "L6OK", "L6TOUT", "L6RSP", "L7OK", "L7OKC", "L7TOUT", "L7RSP"})
    if (check == known) return false;
  return Tri();
}

HaproxyServer ToServer(const ServerRow& row) {
  HaproxyServer s;
  s.proxy = row["pxname"];
  s.server = row["svname"];
  s.status = row["status"];
  // Without weight it gets no sessions: drained by another name, which HAProxy goes on calling UP.
  s.weightless = row["weight"] == "0";
  if (s.weightless && TakesSessions(s.status).IsYes()) s.status = "DRAIN";
  s.up = TakesSessions(s.status);
  // What says that it takes none all the same.
  for (auto* column : {"weight", "bck"})
    if (s.up.IsYes() && row.columns.contains(column) && !ToInteger(row[column])) s.up = Tri();
  s.check_status = row["check_status"];
  if (s.check_status.starts_with("* ")) s.check_status.erase(0, 2);  // a check is under way
  s.unchecked = s.status == "DOWN" && row.columns.contains("check_status") && s.check_status.empty() &&
                row["tracked"].empty() && row["agent_status"].empty();
  s.declined = Declined(s.check_status, row["check_code"]);
  s.spare = row["bck"] == "1";
  s.address = row["addr"];
  s.sessions = row.Number("scur");
  s.session_limit = row.Number("slim");
  s.queue = row.Number("qcur");
  s.connections_total = row.Number("stot");
  s.connection_errors_total = row.Number("econ");
  s.check_failures_total = row.Number("chkfail");
  s.rise = row.Number("check_rise");
  s.fall = row.Number("check_fall");
  s.last_change_seconds = row.Number("lastchg");
  if (s.last_change_seconds > kMaxAgeSeconds) s.last_change_seconds.reset();
  return s;
}

// A backup gets no sessions while a server that is none takes them.
void SpareBackups(std::vector<HaproxyServer>& servers) {
  std::set<std::string> served;
  for (auto& s : servers)
    if (s.up.IsYes() && !s.spare) served.insert(s.proxy);
  for (auto& s : servers) {
    s.spare = s.spare && served.count(s.proxy) > 0;
    if (s.spare) s.up = false;
  }
}

// HAProxy takes letters, digits and a few signs.
bool IsName(const std::string& name) {
  return !name.empty() && name.size() <= kMaxNameBytes &&
         std::all_of(name.begin(), name.end(), IsPlain);
}

}  // namespace

absl::StatusOr<std::vector<HaproxyServer>> ParseHaproxyStats(std::string_view csv) {
  auto head = TakeHead(csv);
  if (!head.ok()) return head.status();
  std::vector<HaproxyServer> servers;
  std::set<std::pair<std::string, std::string>> seen;
  while (!csv.empty()) {
    auto fields = TakeLine(csv);
    if (!fields.ok()) return fields.status();
    if (*fields == CsvLine{""}) continue;  // the socket ends its answer with an empty line
    if (fields->size() != head->width) return NotStatistics("a line and the header differ in their number of fields");
    ServerRow row{head->columns, *fields};
    if (row["type"] != kServerType) continue;
    HaproxyServer server = ToServer(row);
    if (!IsName(server.proxy) || !IsName(server.server))
      return NotStatistics("a server has no name");
    if (seen.insert({server.proxy, server.server}).second) servers.push_back(std::move(server));
  }
  SpareBackups(servers);
  return servers;
}
