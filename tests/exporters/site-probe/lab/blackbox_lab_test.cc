// Compares /probe with the packaged blackbox_exporter on the same servers, and lets a real Prometheus discover it.
#include <gtest/gtest.h>

#include <set>

#include "common/http/client.h"
#include "exporters/site-probe/eyes/check.h"
#include "tests/exporters/site-probe/lab/lab.h"
#include "tests/support/peer.h"
#include "tests/support/tls_peer.h"

namespace blackbox_lab_test {

using namespace std::chrono_literals;

// The manual explains both lists.
const std::set<std::string> kOnlyInPeer = {"probe_icmp_reply_hop_limit", "probe_failed_due_to_bytes"};
const std::set<std::string> kNewerThanPackagedPeer = {"probe_timeout_seconds", "probe_tls_cipher_info",
                                                      "probe_failed_due_to_cel", "probe_dns_query_succeeded"};

struct Case {
  std::string name;
  std::string check;   // The keys of site-probe's check.
  std::string module;  // The keys of the peer's module.
  std::string target;
  bool passes = true;
  bool peer_omits_certificate = false;
};

bool DependsOnTime(const std::string& name) {
  return name.ends_with("duration_seconds") || name == "probe_dns_lookup_time_seconds" ||
         name == "probe_timeout_seconds";
}

std::string TypeLine(const Page& page, const std::string& name) { return page.Lines("# TYPE " + name + " "); }

void ExpectSameSeries(const Case& c, const Page& ours, const Page& peer) {
  EXPECT_EQ(peer.Get("probe_success"), c.passes) << peer.body;
  EXPECT_TRUE(ours.broken.empty() && ours.duplicates.empty()) << ours.body;
  for (const Sample& expected : peer.samples) {
    if (kOnlyInPeer.contains(expected.name)) continue;
    SCOPED_TRACE(peer.Lines(expected.name) + ours.Lines(expected.name));
    const auto same = ours.All(expected.name, expected.labels);
    ASSERT_EQ(same.size(), 1u);
    EXPECT_EQ(TypeLine(ours, expected.name), TypeLine(peer, expected.name));
    Labels labels = same.front().labels;
    if (!expected.labels.contains("serialnumber")) labels.erase("serialnumber");
    EXPECT_EQ(labels, expected.labels);
    EXPECT_TRUE(DependsOnTime(expected.name) || same.front().value == expected.value);
  }
  for (const Sample& sample : ours.samples) {
    const bool explained = kNewerThanPackagedPeer.contains(sample.name) ||
                           (c.peer_omits_certificate && sample.name.starts_with("probe_ssl_"));
    EXPECT_TRUE(peer.Has(sample.name) || explained) << sample.name;
  }
}

// Waits until the process listens, and returns its port.
int AwaitPort(const Process& process) {
  EXPECT_TRUE(ServerEventually(120, "it listens", [&] { return ListeningPort(process.pid()) > 0; })) << process.Err();
  return ListeningPort(process.pid());
}

// Serves one session of SMTP with STARTTLS.
void ServeMail(const Socket& client, const Certificate& certificate) {
  for (const char* reply : {"220 mail\r\n", "250-mail\r\n250 STARTTLS\r\n"}) {
    Send(client, reply, Deadline::In(30s));
    std::string command;
    Receive(client, command, Deadline::In(30s), [](const std::string& text) { return text.ends_with('\n'); });
    if (!command.starts_with("EHLO") && !command.starts_with("STARTTLS")) return;
  }
  Send(client, "220 go ahead\r\n", Deadline::In(30s));
  TlsSession(client, certificate).Answer("221 bye\r\n");
}

class SiteBlackboxLab : public testing::Test {
 protected:
  void SetUp() override {
    WriteText(files_ / "haproxy.cfg",
              "global\n maxconn 200\nfrontend site\n mode http\n timeout client 60s\n bind " + plain_ + "\n bind " +
                  tls_ + " ssl crt " + lab_["CERTIFICATE_FILE"] + " alpn h2,http/1.1\n" +
                  " http-request redirect location /second if { path /first }\n"
                  " http-request redirect location / if { path /second }\n"
                  " http-request redirect location http://localhost:" +
                  std::to_string(plain_port_) +
                  "/first if { path /away }\n"
                  " http-request return status 503 content-type text/plain string unavailable if { path /broken }\n"
                  " http-request return status 403 content-type text/plain string denied if { path /denied }\n"
                  " http-request return status 200 content-type text/plain string \"all is ready\""
                  " hdr Last-Modified \"Sun, 06 Nov 1994 08:49:37 GMT\"\n");
    server_.emplace(std::vector<std::string>{"haproxy", "-db", "-f", files_ / "haproxy.cfg"});
    for (int port : {plain_port_, tls_port_})
      ASSERT_TRUE(
          ServerEventually(60, "HAProxy listens", [&] { return Dial("127.0.0.1", port, Deadline::In(1s)).ok(); }));
  }

  std::vector<Case> Cases() const {
    const std::string trust = "{ca_file: " + lab_["CA_FILE"] + ", server_name: " + lab_["RECORD"] + "}";
    const std::string http = "http://" + plain_;
    const std::string https = "https://" + tls_;
    const std::string closed = "127.0.0.1:1";
    const std::string dns = lab_.Address("authoritative");
    const auto web = [](const std::string& name, const std::string& url, const std::string& keys,
                        const std::string& peer_keys, bool passes) {
      return Case{name, "url: '" + url + "'" + keys, "prober: http, http: {" + peer_keys + "}", url, passes};
    };
    const auto query = [&](const std::string& name, const std::string& record, bool passes) {
      return Case{name, "dns: '" + dns + "', query: " + record,
                  "prober: dns, dns: {query_type: A, query_name: " + record + "}", dns, passes};
    };
    const std::string mail = "127.0.0.1:" + std::to_string(mail_.port());
    const auto dialogue = [&](const std::string& name, const std::string& keys, const std::string& peer_keys,
                              bool passes) {
      return Case{name, "tcp: '" + mail + "', " + keys, "prober: tcp, tcp: {" + peer_keys + "}", mail, passes, !passes};
    };
    const std::string starttls =
        "[expect: '220 ', send: EHLO x, expect: '250 ', send: STARTTLS, expect: '220 ', starttls: true, send: QUIT, "
        "expect: '221']";
    const std::string trust_mail = "{ca_file: " + std::string(mail_certificate_.cert_file()) + "}";
    const std::string rejected = "[expect: '220 ', send: HELP, expect: '214 ']";
    std::vector<Case> cases = {
        web("http", http, "", "", true),
        web("redirects", http + "/first", ", redirects: 2", "", true),
        web("other_host", http + "/away", ", follow_other_hosts: true, ip_version: 4", "preferred_ip_protocol: ip4",
            true),
        web("ipv4", "http://localhost:" + std::to_string(plain_port_), ", ip_version: 4", "preferred_ip_protocol: ip4",
            true),
        web("broken", http + "/broken", "", "", false),
        web("denied", http + "/denied", "", "", false),
        web("refused", "http://" + closed, "", "", false),
        web("text", http, ", text: ready", "fail_if_body_not_matches_regexp: [ready]", true),
        web("text_missing", http, ", text: other", "fail_if_body_not_matches_regexp: [other]", false),
        web("https", https, ", tls: " + trust, "tls_config: " + trust, true),
        web("https_broken", https + "/broken", ", tls: " + trust, "tls_config: " + trust, false),
        web("https_1_1", https, ", http2: false, tls: " + trust, "enable_http2: false, tls_config: " + trust, true),
        {"untrusted", "url: '" + https + "'", "prober: http", https, false, true},
        {"tcp", "tcp: '" + plain_ + "'", "prober: tcp", plain_},
        {"tcp_refused", "tcp: '" + closed + "'", "prober: tcp", closed, false},
        {"tcp_tls", "tcp: '" + tls_ + "', greeting: tls, tls: " + trust,
         "prober: tcp, tcp: {tls: true, tls_config: " + trust + "}", tls_},
        dialogue("banner", "dialogue: [expect: '220 ']", "query_response: [expect: '^220 ']", true),
        dialogue("wrong_reply", "dialogue: " + rejected, "query_response: " + rejected, false),
        dialogue("starttls", "dialogue: " + starttls + ", tls: " + trust_mail,
                 "query_response: " + starttls + ", tls_config: " + trust_mail, true),
        dialogue("starttls_untrusted", "dialogue: " + starttls, "query_response: " + starttls, false),
        query("dns", lab_["RECORD"], true),
        query("dns_unknown", "missing." + lab_["RECORD"], false),
    };
    const bool may_ping = TryPing({"127.0.0.1"}, {}, Deadline::In(30s)).passed();
    if (may_ping) cases.push_back({"ping", "ping: 127.0.0.1", "prober: icmp", "127.0.0.1"});
    return cases;
  }

  SiteLab& lab_ = SiteLab::The();
  const TemporaryDirectory files_;
  const int plain_port_ = Listen("127.0.0.1", 0, 1).port;
  const int tls_port_ = Listen("127.0.0.1", 0, 1).port;
  const std::string plain_ = "127.0.0.1:" + std::to_string(plain_port_);
  const std::string tls_ = "127.0.0.1:" + std::to_string(tls_port_);
  const Certificate mail_certificate_{"IP:127.0.0.1"};
  const Peer mail_{[this](const Socket& client) { ServeMail(client, mail_certificate_); }};
  std::optional<Process> server_;
};

TEST_F(SiteBlackboxLab, SharedSeriesHaveTheSameTypeLabelsAndValue) {
  const std::vector<Case> cases = Cases();
  std::string config = "defaults: {interval: 1s, timeout: 30s}\nchecks:\n";
  std::string modules = "modules:\n";
  for (const Case& c : cases) {
    config += "  - {name: " + c.name + ", " + c.check + "}\n";
    modules += "  " + c.name + ": {" + c.module + "}\n";
  }
  WriteText(files_ / "blackbox.yml", modules);
  const SiteProgram exporter(config);
  const Process blackbox(
      {"prometheus-blackbox-exporter", "--config.file=" + files_ / "blackbox.yml", "--web.listen-address=127.0.0.1:0"});
  const int peer_port = AwaitPort(blackbox);

  for (const Case& c : cases) {
    SCOPED_TRACE(c.name);
    const auto probe = [&] { return Fetch(exporter.port(), "/probe?target=" + c.name, Deadline::In(60s)); };
    Page first;
    ASSERT_TRUE(Eventually(120, "a result", [&] { return (first = probe()).Has("probe_success"); })) << exporter.Log();
    const Page peer = Fetch(peer_port, "/probe?module=" + c.name + "&target=" + c.target, Deadline::In(120s));
    ExpectSameSeries(c, first, peer);
    if (c.name != "https") continue;
    // A later attempt resumes the TLS session, in which the server sends no certificate.
    Page later;
    ASSERT_TRUE(Eventually(120, "another result", [&] {
      later = probe();
      return later.Has("probe_success") && later.body != first.body;
    }));
    ExpectSameSeries(c, later, peer);
  }
}

TEST_F(SiteBlackboxLab, PrometheusDiscoversTheChecksAndFollowsAReload) {
  const std::string defaults = "defaults: {interval: 1s, timeout: 30s}\nchecks:\n";
  const std::string wiki = "  - {name: 'wiki & blog', url: 'http://" + plain_ + "/'}\n";
  SiteProgram exporter(defaults + wiki + "  - {name: old, tcp: '" + plain_ + "'}\n");
  const std::string config =
      "scrape_configs:\n- job_name: blackbox\n  scrape_interval: 2s\n  http_sd_configs:\n"
      "  - {refresh_interval: 1s, url: 'http://127.0.0.1:" +
      std::to_string(exporter.port()) + "/discovery'}\n";
  const Tool prometheus("prometheus", {files_.path(), config});
  const auto get = [&](const std::string& path) {
    return HttpClient(HttpOptions()).Get(prometheus.url() + path, Deadline::In(30s)).value_or(HttpReply()).body;
  };
  const auto stores = [&](const std::string& labels, const std::string& value) {
    return Eventually(150, "probe_success{" + labels + "}", [&] {
      const std::string body = get("/api/v1/query?query=probe_success==" + value);
      return body.find(labels) != body.npos;
    });
  };
  EXPECT_TRUE(stores(R"("check":"old","instance":"old","job":"blackbox","target_site":"none")", "1"));
  EXPECT_TRUE(stores(R"("instance":"wiki )", "1"));

  exporter.Reload(defaults + wiki + "  - {name: new, url: 'http://" + plain_ + "/broken'}\n");
  EXPECT_TRUE(stores(R"("instance":"new")", "0"));
  const std::string targets = get("/api/v1/targets?state=active");
  EXPECT_NE(targets.find("/probe?target=new"), targets.npos) << targets;
  EXPECT_EQ(targets.find("/probe?target=old"), targets.npos) << targets;
}

TEST_F(SiteBlackboxLab, EachCheckOfASiteIsATarget) {
  const SiteProgram exporter(lab_.Config());
  for (const std::string name : {"on-premise/public", "on-premise/provider", "cloud/backend"})
    EXPECT_TRUE(Eventually(120, name, [&] {
      return Fetch(exporter.port(), "/probe?target=" + name, Deadline::In(30s)).Is("probe_http_status_code", {}, 200);
    }));
}

}  // namespace blackbox_lab_test
