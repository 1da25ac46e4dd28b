#include "exporters/backup-status/config.h"

#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

#include "absl/strings/str_replace.h"
#include "common/config/moment.h"
#include "common/config/server.h"
#include "common/config/transient.h"
#include "common/endpoint/ssl_mode.h"
#include "common/endpoint/url.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/text/typed_value.h"
#include "exporters/backup-status/listed_file.h"

using namespace std::chrono_literals;

namespace {

constexpr std::size_t kMaxBackups = 64;
constexpr Duration kYears = 24h * 3650;

// Returns parse(text), or records its error at `key`.
template <class T, class Parse>
T Parsed(Fields& fields, std::string_view key, const std::string& text, Parse&& parse) {
  absl::StatusOr<T> value = parse(text);
  if (value.ok()) return *std::move(value);
  fields.Error(key, std::string(value.status().message()));
  return {};
}

std::string WithoutEndingSlashes(std::string_view typed) {
  std::string path(BareValue(typed));
  while (path.size() > 1 && path.ends_with('/')) path.pop_back();
  return path;
}

// Warns about each of `keys` that is given. `why` follows the words "has no effect".
void WarnOfNoEffect(Fields& fields, std::initializer_list<std::string_view> keys, const std::string& why) {
  for (std::string_view key : keys)
    if (fields.Has(key)) fields.Warn(key, "has no effect " + why);
}

Schedule ReadSchedule(Fields fields, const Zone& zone) {
  Schedule s;
  s.zone = zone;
  if (fields.Has("cron")) s.cron = Parsed<Cron>(fields, "cron", fields.String("cron"), Cron::Parse);
  s.every_seconds = Seconds(fields.Time("every", 0s, 1s, 24h * 400));
  s.grace_seconds = Seconds(fields.Time("grace", 0s, 1s, 24h * 400));
  if (s.cron && s.every_seconds > 0) fields.Error("every", "cannot be combined with cron");
  if (!s.given()) WarnOfNoEffect(fields, {"grace"}, "without cron or every");
  return s;
}

FilesOptions ReadFiles(Fields fields, const Schedule& schedule) {
  FilesOptions f;
  const Zone of_names = fields.Has("time_zone")
                            ? Parsed<Zone>(fields, "time_zone", fields.String("time_zone"), Zone::Load)
                            : schedule.zone;
  f.names = Parsed<FileNames>(fields, "names", fields.String("names", "*"),
                              [&](const std::string& text) { return FileNames::Parse(text, of_names); });
  f.contents = fields.Choice("contents", Contents::kAuto,
                             {{"auto", Contents::kAuto},
                              {"pg_dump", Contents::kPgDump},
                              {"metadata", Contents::kMetadata},
                              {"unread", Contents::kUnread}});
  f.min_bytes = fields.Size("min_size", 1, 1, 1e18);
  f.min_ratio = fields.Number("min_ratio", 0.5, 0, 1);
  // Without `names`, the folder may hold unrelated files of any size.
  f.compares_only_dumps = !fields.Has("names") && !fields.Has("min_ratio");
  f.settle = fields.Time("settle", kDefaultSettle, 0s, 24h);
  f.max_data_age = fields.Time("max_data_age", 0s, 1s, kYears);
  for (const std::string& pattern : fields.Strings("retired"))
    f.retired.push_back(
        Parsed<FileNames>(fields, "retired", pattern, [](auto& text) { return FileNames::Parse(text); }));
  if (!schedule.given()) WarnOfNoEffect(fields, {"retired", "max_data_age"}, "without a schedule");
  if (!f.names.uses_zone()) WarnOfNoEffect(fields, {"time_zone"}, "unless names has a date that is not marked as UTC");
  return f;
}

S3Options ReadS3(Fields fields, bool compares_etags) {
  S3Options s;
  s.url = fields.Required("url");
  if (!s.url.empty()) s.url = ReadUrl(fields, "url", s.url, "https://minio.example.org:9000");
  s.bucket = BareValue(fields.Required("bucket"));
  if (UrlOf(s.url).path.size() > 1)
    fields.Error("url", "has a path: '" + s.url + "' (the bucket belongs in the key bucket)");
  if (s.bucket.find('/') != s.bucket.npos)
    fields.Error("bucket", "not a bucket: '" + s.bucket + "' (folders belong in the key prefix)");
  fields.AllowEmpty({"prefix"});
  s.prefix = BareValue(fields.String("prefix"));
  s.region = BareValue(fields.String("region", "us-east-1"));
  s.virtual_host = fields.Choice("addressing", false, {{"path", false}, {"virtual", true}});
  if (s.virtual_host && s.bucket.find('/') == s.bucket.npos) ReadHost(fields, "bucket", s.bucket);
  s.access_key = fields.Secret("access_key");
  s.secret_key = fields.Secret("secret_key");
  s.session_token = fields.Secret("session_token");
  if (s.access_key.empty() != s.secret_key.empty()) fields.Error("", "needs access_key and secret_key, or neither");
  s.credential_process = fields.Strings("credential_process");
  if (fields.Has("credential_process") && (s.credential_process.empty() || s.credential_process[0].empty()))
    fields.Error("credential_process", "names no program");
  if (!s.credential_process.empty() && !s.access_key.empty())
    fields.Error("credential_process", "cannot be combined with access_key");
  // In AWS's configuration it is one command line.
  if (s.credential_process.size() == 1 && s.credential_process[0].find(' ') != std::string::npos)
    s.credential_process.insert(s.credential_process.begin(), {"/bin/sh", "-c"});
  s.tls = ReadTls(fields.Map("tls"));
  s.timeout = fields.Time("timeout", 20s, 100ms, 5min);
  s.part_bytes = static_cast<std::int64_t>(fields.Size("part_size", 8 << 20, 1 << 20, 5e9));
  if (!compares_etags) WarnOfNoEffect(fields, {"part_size"}, "except on copies of files that the exporter reads");
  RequireHttps(fields, "url", {s.url}, s.tls);
  if (IsPlainHttp(s.url) && !HasOwnCa(s.tls)) WarnOfNoEffect(fields, {"tls"}, "on an http URL");
  if (s.access_key.empty() && !fields.IsLeftEmpty("session_token"))
    WarnOfNoEffect(fields, {"session_token", "session_token_file"}, "without access_key");
  return s;
}

SourceOptions ReadSource(Fields& fields, bool compares_etags) {
  SourceOptions s;
  s.directory = WithoutEndingSlashes(fields.String("directory"));
  if (fields.Has("s3")) s.s3 = ReadS3(fields.Map("s3"), compares_etags);
  if (s.directory.empty() == !s.s3) fields.Error("", "needs either directory or s3");
  if (!s.directory.empty() && s.directory[0] != '/')
    fields.Error("directory", "not an absolute path: '" + s.directory + "'");
  return s;
}

PlaceOptions ReadPlace(Fields& fields, const BackupOptions& backup) {
  const bool is_primary = backup.places.empty();
  PlaceOptions p;
  p.name = fields.Required("name");
  p.target_site = fields.String("target_site");
  p.source = ReadSource(fields, !is_primary && backup.files.contents != Contents::kUnread);
  p.interval = fields.Time("interval", p.source.s3 ? 5min : 1min, 1s, 24h);
  p.may_poll_sooner = is_primary && !p.source.s3 && !fields.Has("interval");
  p.max_lag = fields.Time("max_lag", 6h, 1s, kYears);
  p.retention = fields.Time("retention", backup.retention, 1min, kYears);
  p.machine = ReadHost(fields, "machine", fields.String("machine"));
  if (p.source.s3) WarnOfNoEffect(fields, {"machine"}, "on a bucket, whose url names the machine");
  if (is_primary) WarnOfNoEffect(fields, {"max_lag", "retention"}, "in the first place, which holds no copies");
  if (!is_primary && p.retention <= p.max_lag)
    WarnOfNoEffect(fields, {"max_lag"}, "on any but the newest backup, because retention is not longer");
  return p;
}

// Returns the connection string with an sslmode that verifies its CA. Of two values, libpq takes the last.
std::string ReadWalServer(Fields& fields) {
  const std::string server = fields.String("server");
  if (server.empty()) return server;
  const std::vector<std::string_view> words = SplitWords(server, " \t\n='");
  std::map<std::string_view, std::string> next_word;
  for (std::size_t i = 1; i < words.size(); ++i) next_word[words[i - 1]] = words[i];
  const std::string mode = SslModeThatVerifies(next_word["sslmode"], next_word["sslrootcert"]);
  const bool has_service = next_word.contains("service") || std::getenv("PGSERVICE") != nullptr;
  if (has_service && next_word["sslmode"].empty())
    fields.Error("server", "needs an sslmode, because the exporter cannot tell whether the service verifies its CA");
  if (mode == next_word["sslmode"]) return server;
  return (server.find('=') == server.npos ? "dbname=" : "") + server + " sslmode=" + mode;
}

WalOptions ReadWal(Fields fields) {
  WalOptions w;
  w.source = ReadSource(fields, false);
  w.segment_bytes = static_cast<std::uint64_t>(fields.Size("segment_size", 16 << 20, 1 << 20, 1 << 30));
  if ((w.segment_bytes & (w.segment_bytes - 1)) != 0)
    fields.Error("segment_size", "not a power of two from 1MiB to 1GiB");
  w.interval = fields.Time("interval", w.source.s3 ? 5min : 1min, 1s, 24h);
  w.grace = fields.Time("grace", 10min, 0s, 24h);
  // A base backup forces a segment switch, so nightly backups keep even an idle server within this default.
  w.max_age = fields.Time("max_age", 26h, 1s, kYears);
  w.has_max_age = fields.Has("max_age");
  w.server = ReadWalServer(fields);
  if (w.server.find("password") != w.server.npos || w.server.find("://") != w.server.npos)
    fields.Error("server",
                 "needs a connection string like 'host=10.0.0.11 user=monitor passfile=FILE', without a "
                 "password");
  return w;
}

// pgBackRest keeps the WAL of a stanza in REPOSITORY/archive/STANZA.
std::optional<SourceOptions> RepositoryOf(SourceOptions archive, const std::string& stanza) {
  std::string& path = archive.s3 ? archive.s3->prefix : archive.directory;
  const std::size_t at = ("/" + path + "/").rfind("/archive/" + stanza + "/");
  if (at == path.npos) return std::nullopt;
  path.resize(at);
  return archive;
}

PgbackrestOptions ReadPgbackrest(Fields fields, const std::optional<WalOptions>& wal) {
  PgbackrestOptions p;
  p.stanza = fields.Required("stanza");
  // The file is not opened here. On a hanging mount, that would block the start or a reload.
  p.info_file = fields.String("info_file");
  p.command = fields.Has("command") ? fields.ConfidentialStrings("command") : std::vector<std::string>{"pgbackrest"};
  if (p.command.empty() || p.command[0].empty())
    fields.Error("command", "names no program");
  else if (HoldsCredentials(p.command[0]))
    fields.Error("command", "only its arguments may contain a password or token");
  if (!p.info_file.empty() && fields.Has("command")) fields.Error("command", "cannot be combined with info_file");
  p.interval = fields.Time("interval", 5min, 1s, 24h);
  p.timeout = fields.Time("timeout", 30s, 100ms, 2min);
  // A second repository often gets only a weekly backup.
  p.max_lag = fields.Time("max_lag", 24h * 8, 1s, kYears);
  if (!p.info_file.empty()) WarnOfNoEffect(fields, {"timeout"}, "with info_file");
  if (fields.Has("repository")) {
    Fields repository = fields.Map("repository");
    p.repository = ReadSource(repository, false);
  } else if (wal) {
    p.repository = RepositoryOf(wal->source, p.stanza);
  }
  return p;
}

std::string ReadReportName(Fields& fields) {
  std::string name = fields.Required("name");
  if (name.find('/') != name.npos || name.starts_with('.') || name.size() > 64)
    fields.Error("name", "not a name: '" + name + "' (its report is a file of that name)");
  return name;
}

std::string OwnUser() {
  passwd entry{}, *found = nullptr;
  char buffer[4096];
  if (getpwuid_r(geteuid(), &entry, buffer, sizeof buffer, &found) == 0 && found != nullptr) return entry.pw_name;
  return std::to_string(geteuid());
}

// Returns `text` as one word of a shell command.
std::string ShellWord(const std::string& text) {
  if (PercentEncoded(text, "/:,") == text) return text;
  return "'" + absl::StrReplaceAll(text, {{"'", "'\\''"}}) + "'";
}

std::string AccessAdvice(SourceOptions where) {
  if (where.s3) return "Allow s3:GetObject for " + where.s3->bucket + "/" + where.s3->prefix + "*";
  // Barman's data lies beside the folder of its metadata.
  if (where.directory.ends_with("/meta")) where.directory = FolderOf(where.directory);
  // The host of a container knows neither its user names nor its paths.
  const bool contained = access("/.dockerenv", F_OK) == 0 || access("/run/.containerenv", F_OK) == 0 ||
                         getenv("container") != nullptr;  // Podman hides its file in a read-only container.
  const std::string user = "u:" + (contained ? std::to_string(geteuid()) : OwnUser()) + ":rX";
  const std::string folder = contained ? "FOLDER" : ShellWord(where.directory);
  // A tool that creates private files masks the default ACL, so the first command alone would help for one night.
  return "Run as root: setfacl -R -m " + ShellWord(user + ",d:" + user) + " " + folder + "  # " +
         (contained ? "FOLDER is the one on the host that is " + ShellWord(where.directory) + " here. " : "") +
         "A private parent folder needs: setfacl -m " + ShellWord(user) +
         " PARENT. If new backups are private, end each run with: chmod -R g+rX " + folder;
}

BackupOptions ReadBackup(Fields& fields) {
  BackupOptions b;
  b.has_retention = fields.Has("retention");
  b.name = ReadReportName(fields);
  const Zone zone = Parsed<Zone>(fields, "time_zone", fields.String("time_zone", "local"), Zone::Load);
  b.schedule = ReadSchedule(fields.Map("schedule"), zone);
  b.retention = fields.Time("retention", 24h * 7, 1min, kYears);
  b.files = ReadFiles(fields.Map("files"), b.schedule);
  b.files.sizes_accepted_until = ReadMoment(fields, "accept_sizes_until");
  b.files.transient = ReadTransient(fields);
  std::set<std::string> names;
  for (Fields& place : fields.Maps("places")) {
    b.places.push_back(ReadPlace(place, b));
    place.Once(names, "name", b.places.back().name, "place");
  }
  if (fields.Has("wal")) b.wal = ReadWal(fields.Map("wal"));
  if (fields.Has("pgbackrest")) b.pgbackrest = ReadPgbackrest(fields.Map("pgbackrest"), b.wal);
  b.stored_on = ReadHost(fields, "stored_on", fields.String("stored_on"));
  const bool has_wal_folder = b.wal && !b.wal->source.s3;
  if (!b.HasRepository() && !has_wal_folder)
    WarnOfNoEffect(fields, {"stored_on"}, "on places, which have their own key machine");
  if (!b.places.empty()) b.access_advice = AccessAdvice(b.places.front().source);
  if (b.places.size() > kMaxPlaces) fields.Error("places", "more than 8");
  const bool sets_ratio_of_pgbackrest = b.pgbackrest && fields.Map("files").Has("min_ratio");
  if (b.places.empty() && !sets_ratio_of_pgbackrest) WarnOfNoEffect(fields, {"files"}, "without places");
  if (b.HasOnlyReports()) WarnOfNoEffect(fields, {"accept_sizes_until", "transient"}, "without places or pgbackrest");
  if (b.HasOnlyReports()) WarnOfNoEffect(fields, {"retention"}, "on alerts without places or pgbackrest");
  const bool names_use_zone = b.files.names.uses_zone() && !fields.Map("files").Has("time_zone");
  if (!b.schedule.cron && !names_use_zone)
    WarnOfNoEffect(fields, {"time_zone"}, "without cron or a date in files.names");
  return b;
}

DrillOptions ReadDrill(Fields& fields) {
  return {.name = ReadReportName(fields),
          .max_age = fields.Time("max_age", 24h * 35, 1min, kYears),
          .rto = fields.Time("rto", 0s, 1s, kYears),
          .rpo = fields.Time("rpo", 0s, 1s, kYears)};
}

}  // namespace

bool FilesOptions::IsRetired(const std::string& name) const {
  return std::ranges::any_of(retired, [&](auto& pattern) { return MatchBackup(pattern, name).has_value(); });
}

absl::StatusOr<BackupsOptions> ReadBackups(Fields& fields) {
  BackupsOptions all;
  std::set<std::string> names;
  for (Fields& item : fields.Maps("backups")) {
    all.backups.push_back(ReadBackup(item));
    item.Once(names, "name", all.backups.back().name, "backup");
  }
  for (Fields& item : fields.Maps("drills")) {
    all.drills.push_back(ReadDrill(item));
    item.Once(names, "name", all.drills.back().name, "backup or drill");  // Their reports share a folder.
  }
  auto needs_reports = [](auto& backup) { return backup.HasOnlyReports() && !backup.wal; };
  all.reports_expected =
      fields.Has("reports") || !all.drills.empty() || std::ranges::any_of(all.backups, needs_reports);
  all.reports = WithoutEndingSlashes(fields.String("reports", "/var/lib/sentinel-reports"));
  all.max_read_rate = fields.Size("max_read_rate", 50e6, 1e5, 1e12);
  const bool reads_files = std::any_of(all.backups.begin(), all.backups.end(), [](auto& b) {
    return !b.places.empty() && b.files.contents != Contents::kUnread;
  });
  if (!reads_files) WarnOfNoEffect(fields, {"max_read_rate"}, "because no backup has files that are read");
  if (all.backups.empty()) fields.Error("backups", "needs at least one backup");
  if (all.backups.size() > kMaxBackups) fields.Error("backups", "more than 64");
  auto read = fields.Finish();
  if (!read.ok()) return read;
  return all;
}
