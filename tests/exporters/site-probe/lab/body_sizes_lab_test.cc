// Bodies of many sizes from nginx, which fills its TLS records. Whether libcurl holds bytes back depends on how the
// headers and the end of a body fall into those records.
#include <gtest/gtest.h>
#include <poll.h>

#include <filesystem>
#include <random>

#include "absl/strings/str_cat.h"
#include "common/http/client.h"
#include "common/http/stream.h"
#include "tests/support/files.h"
#include "tests/support/loopback.h"
#include "tests/support/servers.h"
#include "tests/support/tls_peer.h"

namespace body_sizes_lab_test {

using namespace std::chrono_literals;

constexpr std::size_t kLargestBytes = 600'000;

// Large and small bodies alternate, so that a kept connection also has to recover from a truncated one.
std::vector<std::size_t> Sizes() {
  std::vector<std::size_t> sizes{60'000, 300'000, kLargestBytes};
  for (std::size_t size = 2; size < 50'000; size += 997) sizes.push_back(size);
  for (std::size_t power = 4096; power < kLargestBytes; power *= 2) {
    sizes.insert(sizes.end(), {power - 1, power, power + 1});
  }
  std::shuffle(sizes.begin(), sizes.end(), std::minstd_rand());
  return sizes;
}

// One line of letters, which gzip shrinks by only a third.
std::string Body(std::size_t size) {
  static const std::string letters = [] {
    std::minstd_rand random;
    std::string text(kLargestBytes, ' ');
    for (char& letter : text) letter = static_cast<char>('a' + random() % 26);
    return text;
  }();
  return letters.substr(0, size - 1) + "\n";
}

class BodySizesLab : public testing::Test {
 protected:
  void SetUp() override {
    for (std::size_t size : Sizes()) WriteText(files_ / std::to_string(size), Body(size));
    WriteText(files_ / "nginx.conf", NginxConfiguration());
    WriteText(files_ / "tinyproxy.conf", absl::StrCat("Listen 127.0.0.1\nPort ", proxy_port_, "\n"));
    for (Listener& listener : reserved_) listener = {};
    site_.emplace(std::vector<std::string>{"nginx", "-e", "stderr", "-p", files_.path(), "-c", "nginx.conf"});
    proxy_.emplace(std::vector<std::string>{"tinyproxy", "-d", "-c", files_ / "tinyproxy.conf"});
    // nginx writes this file once it has all its ports. A connection might have reached another program.
    const auto listen = [&] {
      return std::filesystem::exists(files_ / "nginx.pid") && Dial("127.0.0.1", proxy_port_, Deadline::In(1s)).ok();
    };
    ASSERT_TRUE(ServerEventually(30, "the servers listen", listen)) << site_->Err();
    options_.tls.ca_file = certificate_.cert_file();
  }

  std::string NginxConfiguration() const {
    std::string text = absl::StrCat("daemon off; master_process off; pid nginx.pid; events {}\n",
                                    "http { access_log off; root .; gzip on; gzip_types *; gzip_min_length 1;\n",
                                    "ssl_certificate ", certificate_.cert_file(), ";\n",  //
                                    "ssl_certificate_key ", certificate_.key_file(), ";\n");
    for (const char* use : {"client_body", "fastcgi", "proxy", "scgi", "uwsgi"}) {
      absl::StrAppend(&text, use, "_temp_path temporary;\n");
    }
    for (const auto& [port, version] : {std::pair(port_, "TLSv1.3"), std::pair(tls12_port_, "TLSv1.2")}) {
      absl::StrAppend(&text, "server { listen 127.0.0.1:", port, " ssl http2; ssl_protocols ", version, ";\n",
                      "error_page 405 =200 $uri;\n");  // A stream begins with a POST.
      for (int kilobytes : kHeaderKilobytes) {
        absl::StrAppend(&text, "location /", kilobytes, "/ { alias ./;\n");
        for (int i = 0; i < kilobytes; ++i) absl::StrAppend(&text, "add_header Link ", std::string(1000, 'a'), ";\n");
        text += "}\n";
      }
      text += "}\n";
    }
    return text + "}\n";
  }

  std::string Url(int header_kilobytes, std::size_t size) const {
    return absl::StrCat("https://127.0.0.1:", uses_tls12_ ? tls12_port_ : port_, "/", header_kilobytes, "/", size);
  }

  void AssertAllSizesArrive(bool http2, bool compressed, int header_kilobytes) {
    options_.http2 = http2;
    HttpClient client(options_);
    for (std::size_t size : Sizes()) {
      const HttpCall call{.url = Url(header_kilobytes, size), .decodes = compressed, .truncates = true};
      SCOPED_TRACE(absl::StrCat(call.url, http2 ? " by HTTP/2" : " by HTTP/1.1", compressed ? ", compressed" : ""));
      const Deadline deadline = Deadline::In(20s);
      const auto reply = client.Ask(call, deadline);
      ASSERT_TRUE(reply.ok()) << reply.status();
      ASSERT_FALSE(deadline.Over()) << "only the deadline woke the client";
      ASSERT_TRUE(reply->body == Body(size).substr(0, options_.max_bytes));
      ASSERT_EQ(client.trace().response.version, http2 ? 2 : 1.1);
      ASSERT_EQ(client.header("Content-Encoding").has_value(), compressed);
    }
  }

  void AssertAllFormsArrive(int header_kilobytes = 0) {
    for (bool http2 : {false, true}) {
      for (bool compressed : {false, true}) {
        ASSERT_NO_FATAL_FAILURE(AssertAllSizesArrive(http2, compressed, header_kilobytes));
      }
    }
  }

  static constexpr int kHeaderKilobytes[] = {0, 4, 100};
  const TemporaryDirectory files_;
  const Certificate certificate_{"IP:127.0.0.1"};
  // The ports stay taken until their servers start, so that none is handed out twice.
  Listener reserved_[3] = {Listen("127.0.0.1", 0, 1), Listen("127.0.0.1", 0, 1), Listen("127.0.0.1", 0, 1)};
  const int port_ = reserved_[0].port, tls12_port_ = reserved_[1].port, proxy_port_ = reserved_[2].port;
  std::optional<Process> site_, proxy_;
  HttpOptions options_;
  bool uses_tls12_ = false;
};

TEST_F(BodySizesLab, ArriveOverKeptConnections) { AssertAllFormsArrive(); }

TEST_F(BodySizesLab, ArriveOverNewConnections) {
  options_.closes = true;
  options_.memory = MakeHttpMemory();
  AssertAllFormsArrive();
}

TEST_F(BodySizesLab, ArriveWithTls12) {
  uses_tls12_ = true;
  AssertAllFormsArrive();
}

TEST_F(BodySizesLab, ArriveThroughAProxy) {
  options_.proxy = HttpProxy{{"127.0.0.1", proxy_port_}, "", {}};
  AssertAllFormsArrive();
}

// libcurl's default buffer is too small for these.
TEST_F(BodySizesLab, ArriveAfterLongHeaders) {
  for (int kilobytes : {4, 100}) ASSERT_NO_FATAL_FAILURE(AssertAllFormsArrive(kilobytes));
}

TEST_F(BodySizesLab, ArriveUpToTheLimit) {
  options_.max_bytes = 30'000;
  AssertAllFormsArrive();
}

// The reader sleeps on the descriptor whenever there is no line, as the watch of etcd does.
TEST_F(BodySizesLab, ArriveAsLinesOfAStream) {
  for (std::size_t size = 2; size < kLargestBytes; size += 7001) {
    SCOPED_TRACE(size);
    WriteText(files_ / std::to_string(size), Body(size));
    const Deadline deadline = Deadline::In(20s);
    HttpStream stream(options_);
    ASSERT_EQ(stream.Open(Url(0, size), "{}", deadline), absl::OkStatus());
    auto lines = stream.ReadLines(Deadline(Clock::now()));
    while (lines.ok() && lines->empty()) {
      ASSERT_NE(deadline.Wait(stream.fd(), POLLIN), 0);
      lines = stream.ReadLines(Deadline(Clock::now()));
    }
    ASSERT_TRUE(lines.ok()) << lines.status();
    ASSERT_TRUE(lines->front() + "\n" == Body(size));
  }
}

}  // namespace body_sizes_lab_test
