#include "tests/exporters/site-probe/lab/bad_servers.h"

#include <map>
#include <sstream>

BadServers::BadServers() {
  AddTls();
  AddHttp();
  AddDns();
}

std::string BadServers::Fault(const std::string& kind, const std::string& more) {
  return "url: \"" + tools_.emplace_back("http-fault", std::vector{kind}).url() + "/\"" + more;
}

std::string BadServers::Link(const std::string& mode, const std::string& scheme) {
  const std::string port = SiteLab::The()["HTTP_PORT"];
  Tool& proxy = tools_.emplace_back("tcp-proxy", std::vector<std::string>{"0", port, "--mode", mode});
  return "url: \"" + scheme + "://127.0.0.1:" + std::to_string(proxy.port()) + "/\"";
}

void BadServers::AddTls() {
  std::istringstream lines(SiteLab::The().Run("bad-tls", "up").output);
  std::map<std::string, std::string> ports;
  for (std::string line; std::getline(lines, line);)
    if (auto equals = line.find('='); equals != line.npos) ports[line.substr(0, equals)] = line.substr(equals + 1);
  const std::string trusted = "ca_file: " + SiteLab::The()["CA_FILE"] + ", server_name: www.site.test";
  auto url = [&](const std::string& port, const std::string& tls) {
    return "url: \"https://127.0.0.1:" + ports[port] + "/\", tls: {" + tls + "}";
  };
  for (auto& [name, reason] : std::map<std::string, std::string>{{"expired", "certificate_expired"},
                                                                 {"not_yet_valid", "certificate_not_yet_valid"},
                                                                 {"wrong_name", "certificate_wrong_name"},
                                                                 {"self_signed", "certificate_self_signed"},
                                                                 {"stranger", "certificate_untrusted"},
                                                                 {"no_intermediate", "certificate_untrusted"},
                                                                 {"ages", ""},
                                                                 {"extra", ""},
                                                                 {"wants_ours", "our_certificate_refused"}})
    cases_.push_back({name, url(name, trusted), reason, true});
  cases_.push_back({"expired-but-not-verified", url("expired", "verify: none"), "", true});
  cases_.push_back({"no_tls", url("no_tls", trusted), "tls_failed"});
  cases_.push_back({"nothing-behind", "tcp: \"127.0.0.1:" + ports["empty"] + "\", greeting: postgres", "closed"});
  cases_.push_back({"accepts", "tcp: \"127.0.0.1:" + ports["empty"] + "\"", ""});
}

void BadServers::AddHttp() {
  for (const Case& c : {
           Case{"refused", Link("refuse"), "connect_refused"},
           Case{"gone", Link("blackhole"), "connect_timeout"},
           Case{"reset", Link("reset"), "reset"},
           Case{"hung", Fault("silent"), "no_answer"},
           Case{"hung-tls", Link("hang", "https"), "tls_timeout"},
           Case{"garbage", Fault("garbage"), "not_http"},
           Case{"slow-headers", Fault("slow-headers"), "slow_headers"},
           Case{"half-headers", Fault("half-headers"), "cut_headers"},
           Case{"slow", Fault("dribble", ", text: x"), "slow_body"},
           Case{"half", Fault("half", ", text: x"), "cut_body"},
           Case{"endless-headers", Fault("headers"), "long_headers"},
           Case{"endless", Fault("endless", ", text: x"), "long_body"},
           Case{"endless-but-fine", Fault("endless"), ""},
           Case{"long", Fault("deep-json", ", text: x"), "long_body"},
           Case{"long-but-fine", Fault("deep-json"), ""},
           Case{"page", Fault("not-json", ", json: /state"), "not_json"},
           Case{"other-json", Fault("wrong-json", ", json: /state=running"), "json_differs"},
           Case{"empty", Fault("empty", ", text: x"), "text_missing"},
           Case{"error", Fault("error"), "status"},
           Case{"redirect", Fault("redirect", ", status: [200]"), "redirect"},
           Case{"loop", Fault("loop", ", redirects: 3"), "redirect_loop"},
           Case{"forbidden", "url: \"http://127.0.0.99:" + SiteLab::The()["HTTP_PORT"] + "/\"", "address_denied"},
       })
    cases_.push_back(c);
}

void BadServers::AddDns() {
  const std::string dns = "dns: \"" + SiteLab::The().Address("authoritative") + "\", query: ";
  const int silent = tools_.emplace_back("dns-silent", std::vector<std::string>{}).port();
  for (const Case& c : {
           Case{"silent-dns", "dns: \"127.0.0.1:" + std::to_string(silent) + "\", query: a.test", "no_reply"},
           Case{"no-such-name", dns + "nosuch.site.test", "name_not_found"},
           Case{"no-address", dns + "site.test", "dns_no_address"},
           Case{"other-zone", dns + "other.test", "dns_refused"},
           Case{"name", dns + "www.site.test", ""},
       })
    cases_.push_back(c);
}

std::string BadServers::Config() const {
  SiteLab& lab = SiteLab::The();
  std::string yaml = "defaults: {interval: 1s, timeout: 1s}\nnetwork: {deny: 127.0.0.99}\npublic: {url: \"" +
                     lab["URL"] + "\", tls: {ca_file: " + lab["CA_FILE"] +
                     "}}\nsites:\n  - name: lab\n    addresses: " + lab["ON_PREMISE_HOST"] + "\n    checks:\n";
  for (auto& c : cases_) yaml += "      - {name: " + c.check + ", " + c.keys + "}\n";
  return yaml;
}
