#pragma once
#include <sys/types.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "curl/curl.h"

#include "common/http/client.h"
#include "common/net/ca_store.h"
#include "common/net/certificate.h"

// What HttpClient and HttpStream share: one request after the other, through one curl handle.

struct HttpUrl {
  std::string shown;      // without user, password and query
  std::string authority;  // host and, if it is given, port
  std::string host;       // without brackets: whose addresses are asked
  std::string port;
  std::string url, name;  // for curl: `name` stands in it for the host, and in the certificate
  std::vector<std::string> addresses{};  // of the host, if they are known
  std::vector<std::string> proxy_addresses{};  // likewise
};
// InvalidArgument, without the text, when it is not an http or https URL with an ASCII host name.
absl::StatusOr<HttpUrl> ParseHttpUrl(const std::string& text, const std::string& server_name);

// One request under way.
struct HttpTransfer {
  std::size_t max_bytes = 0;
  std::string url;    // as the caller gave it
  std::string shown;  // "GET http://host/path", the beginning of every error
  Instant begin = Clock::now();
  Deadline connect_by{Instant::max()};
  char detail[CURL_ERROR_SIZE] = "";
  std::string sent, body;  // the request's and the answer's
  std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers{nullptr, curl_slist_free_all};
  std::unique_ptr<curl_slist, void (*)(curl_slist*)> proxy_headers{nullptr, curl_slist_free_all};
  std::vector<std::string> lines;  // of a stream; its last piece is in `body`
  std::size_t header_bytes = 0;
  bool headers_complete = false;
  bool handshake_only = false;
  bool too_long = false;
  bool truncates = false, truncated = false;  // see HttpCall and HttpReply
  bool connected = false;  // known once it is over
  bool on_kept_connection = false;  // libcurl has opened no other for it.
  int socket_error = 0;
  HttpTrace trace{.ended = HttpPhase::kConnect};  // the addresses are known
  Instant phase_began = begin;
};

// Adds to the body; the transfer ends when that becomes longer than max_bytes.
std::size_t TakeHttpBody(char* data, std::size_t, std::size_t size, void* transfer);

struct HttpMemory {
  CURLSH* share = nullptr;  // made by the first client
  ~HttpMemory() { curl_share_cleanup(share); }
};

struct HttpSocket {
  int fd;
  ino_t inode;  // It tells the socket from a later file with the same descriptor.
};

// Returns 0 if the descriptor is closed.
ino_t InodeOf(int fd);

struct HttpHandle {
  CURLM* multi = nullptr;
  CURL* easy = nullptr;
  curl_slist* resolve = nullptr;
  curl_slist* tunnel = nullptr;            // where the proxy connects to; null without a proxy
  bool several_addresses = false;
  bool diverts = false;                    // an address to another one, which `multi` remembers
  std::string addresses;                   // for which it was made
  bool quick_ack = false;
  std::vector<HttpSocket> sockets;         // open; several only while curl tries to connect
  std::shared_ptr<X509_STORE> trusted;     // null: those of OpenSSL
  std::shared_ptr<HttpMemory> memory;
  TlsHandshake handshake;                  // of the connection
  std::string tls_server;                  // under which its certificate is noted; empty: it is not
  bool certificate_noted = false;          // that of `handshake`
  Instant connected_at = Clock::now();
  bool is_stale = false;                   // see MetStaleConnection()
  std::unique_ptr<HttpTransfer> transfer;  // under way, or not answered yet

  ~HttpHandle();
  // A handle for the server of `url`, with the settings of `options`; `reused`, which may be null,
  // if it is for the same addresses: a kept connection must not outlive a change of them. Errors of
  // Resolve(), ResourceExhausted. `options` must outlive the handle.
  static absl::StatusOr<std::unique_ptr<HttpHandle>> For(const HttpUrl& url,
                                                         const HttpOptions& options,
                                                         std::unique_ptr<HttpHandle>& reused,
                                                         const Deadline& deadline);
  void SetUp(const HttpOptions& options, bool is_https);
  // Starts the call, whose URL was parsed to `url`. InvalidArgument when the password cannot be read.
  absl::Status Begin(const HttpCall& call, const HttpUrl& url, const HttpOptions& options,
                     const Deadline& deadline);
  // How the transfer ended; nothing when `deadline` or `enough` came first.
  std::optional<CURLcode> Drive(const Deadline& deadline, const std::function<bool()>& enough = {});
  // What went wrong with the transfer that ended with `code`; OK for one that is complete.
  absl::Status Error(CURLcode code) const;
  // How the transfer went that ended with `code`; nothing before it ended.
  HttpTrace Trace(CURLcode code);
  HttpResponseInfo ResponseInfo() const;
  // libcurl 7.88 to 8.1 closes a socket that never connected without calling CURLOPT_CLOSESOCKETFUNCTION.
  void ForgetClosedSockets();
  bool Connected() const;  // whether the transfer had a connection to the server, or to the proxy
  // Whether the transfer ended with `code` only because the server had given up the kept connection.
  bool MetStaleConnection(CURLcode code) const;
  bool AwaitsTunnel() const;  // whether a proxy is used and has not opened the tunnel
  int reply_code() const;
  int proxy_code() const;  // the proxy's response to CONNECT; 0 if there is none
  std::optional<std::string> Header(const std::string& name) const;  // of the response
  // Forgets the transfer; its connection is closed if it was still under way.
  void End();
};
