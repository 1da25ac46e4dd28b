#pragma once
#include "common/http/client.h"
#include "exporters/postgres-ha/config.h"

inline HttpOptions ToHttpOptions(const HttpAccess& access, std::optional<QueryTimeout> timeout) {
  HttpOptions http;
  http.timeout = timeout;
  http.tls = access.tls;
  http.user = access.user;
  http.password = access.password;
  return http;
}
