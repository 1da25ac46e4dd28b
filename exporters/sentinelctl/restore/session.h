#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

struct pg_conn;

namespace sentinelctl::restore {

struct SqlError {
  std::string state;               // SQLSTATE
  std::string message;             // followed by the detail, if there is one. It may quote rows, so it is never shown.
  std::optional<long> copy_row{};  // the row of COPY that was rejected, counted from 1
};

// Where a scratch server listens, and the random cluster_name that proves its identity.
struct ServerAddress {
  std::string socket_folder;
  std::string cluster_name;
  std::string user;
};

// A connection to the scratch server. Each call sends exactly one statement: the server rejects a text with several.
class Session {
 public:
  // Yields the next line of COPY data, or nothing after the last one.
  using CopySource = std::function<std::optional<std::string_view>()>;
  using Rows = std::vector<std::vector<std::optional<std::string>>>;

  // `database` is only a name, even if it looks like a connection string. Fails unless the server proves its identity.
  static absl::StatusOr<Session> Open(const ServerAddress& address, const std::string& database);

  std::optional<SqlError> Execute(const std::string& statement);
  std::optional<SqlError> CopyIn(const std::string& statement, const CopySource& source);
  absl::StatusOr<Rows> Query(const std::string& statement);
  // The first column of the first row. Nothing stands for NULL or no row.
  absl::StatusOr<std::optional<std::string>> QueryValue(const std::string& statement);

  std::string database() const;
  bool has_standard_strings() const;
  std::string QuoteLiteral(const std::string& text) const;

 private:
  struct Closer {
    void operator()(pg_conn* connection) const;
  };
  explicit Session(pg_conn* connection) : connection_(connection) {}

  std::unique_ptr<pg_conn, Closer> connection_;
};

// The database that an argument of psql's \connect names, which may be a connection string or a URI. Its host, port and
// all other parts are dropped.
std::optional<std::string> DatabaseNameIn(const std::string& argument);

}  // namespace sentinelctl::restore
