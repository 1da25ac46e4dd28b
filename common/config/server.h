#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/config/config.h"
#include "common/endpoint/host_port.h"
#include "common/endpoint/http_proxy.h"
#include "common/endpoint/query_timeout.h"
#include "common/endpoint/tls_options.h"

// Reads the keys that describe a server. They are the same in every exporter.

// Reads ca_file, cert_file, key_file, server_name and verify (full, ca, none). A file that cannot be read now causes a
// warning.
TlsOptions ReadTls(Fields fields);
// The same for a protocol other than HTTP, whose `server_name` need not be a host name.
TlsOptions ReadStreamTls(Fields fields);

// Returns `url`, the value of `key`, without blanks around it. It must be a URL that the HTTP client accepts, without
// user and password. Otherwise this reports an error that shows `example`, and returns "".
std::string ReadExactUrl(Fields& fields, std::string_view key, std::string url, const std::string& example);

// Like ReadExactUrl(), for the base URL of an API. The caller appends paths, so it removes trailing slashes and refuses
// a query.
std::string ReadUrl(Fields& fields, std::string_view key, std::string url, const std::string& example);

// Whether the user has named a CA that must vouch for the server.
bool HasOwnCa(const TlsOptions& tls);
bool IsPlainHttp(std::string_view url);

// Reports an error at `key` if plain HTTP defeats the CA in `tls`: none of `urls` uses it, or `password` would bypass
// it.
void RequireHttps(Fields& fields, std::string_view key, const std::vector<std::string>& urls, const TlsOptions& tls,
                  const Secret& password = {});

// Returns `text`, a value of `key`, if it is a host name or an IP address. Otherwise it reports an error and returns
// "".
std::string ReadHost(Fields& fields, std::string_view key, const std::string& text);

// The same for a server's HOST:PORT.
std::optional<HostPort> ReadHostPort(Fields& fields, std::string_view key, const std::string& text);

// Reads `query_timeout`, and returns `otherwise` if it is not given.
QueryTimeout ReadQueryTimeout(Fields& fields, QueryTimeout otherwise = {});

// Reads the map `proxy`, if it is given: url, user, and password or password_file.
std::optional<HttpProxy> ReadProxy(Fields& parent);

// Reads `user`, for a login that needs a password. If an optional password came out empty, there is no login.
std::string ReadUserWithPassword(Fields& fields);
