#include "common/endpoint/ssl_mode.h"

#include <pwd.h>
#include <unistd.h>

#include <cstdlib>

namespace {

std::string EnvironmentValue(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// Whether a CA is where libpq looks by default.
bool HasCaInHome() {
  std::string home = EnvironmentValue("HOME");
  if (const passwd* user = home.empty() ? getpwuid(geteuid()) : nullptr) home = user->pw_dir;
  return access((home + "/.postgresql/root.crt").c_str(), R_OK) == 0;
}

}  // namespace

std::string SslModeThatVerifies(const std::string& sslmode, const std::string& sslrootcert) {
  const std::string mode = sslmode.empty() ? EnvironmentValue("PGSSLMODE") : sslmode;
  const std::string ca = sslrootcert.empty() ? EnvironmentValue("PGSSLROOTCERT") : sslrootcert;
  const bool has_ca = !ca.empty() || HasCaInHome();
  // Anybody can get a certificate from the system's CAs, so only its name proves something.
  const bool is_public_ca = ca == "system";
  const bool is_weak = mode.empty() || mode == "allow" || mode == "prefer" || mode == "require";
  if (!has_ca || !is_weak) return sslmode;
  return is_public_ca ? "verify-full" : "verify-ca";
}
