#include "common/net/ca_store.h"

#include <stdlib.h>

#include <filesystem>
#include <map>

#include "absl/strings/str_format.h"
#include "openssl/err.h"
#include "openssl/x509v3.h"

#include "common/guarded.h"
#include "common/system/file.h"

namespace {

struct KnownCas {
  std::string stamp;
  std::shared_ptr<X509_STORE> store;
};

// The system's are found by their hash when they are needed.
bool LoadCas(X509_STORE* store, const std::string& file) {
  if (file.empty()) return X509_STORE_set_default_paths(store) == 1;
  if (X509_STORE_load_file(store, file.c_str()) != 1) return false;
  // Who is named in a file is trusted, even if it is not self-signed.
  X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
  // OpenSSL decodes the extensions of a certificate when it is first used, in whichever thread: here
  // nobody else has it yet.
  STACK_OF(X509_OBJECT)* trusted = X509_STORE_get0_objects(store);
  for (int i = 0; i < sk_X509_OBJECT_num(trusted); ++i)
    if (X509* ca = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(trusted, i))) X509_check_purpose(ca, -1, 0);
  return true;
}

}  // namespace

absl::StatusOr<std::shared_ptr<X509_STORE>> CaStore(const std::string& file) {
  static auto* all = new Guarded<std::map<std::string, KnownCas>>();
  const std::string stamp = FileStamp(file);
  auto known = all->With([&](auto& stores) { return stores.contains(file) ? stores.at(file) : KnownCas(); });
  if (known.store != nullptr && known.stamp == stamp) return known.store;
  ERR_clear_error();
  std::shared_ptr<X509_STORE> store(X509_STORE_new(), X509_STORE_free);
  if (store == nullptr) return absl::ResourceExhaustedError("tls: out of memory");
  if (!LoadCas(store.get(), file)) {
    const char* reason = ERR_reason_error_string(ERR_peek_error());
    return absl::InvalidArgumentError(absl::StrFormat("tls: %s contains no usable certificate (%s)", file,
                                                      reason ? reason : "unknown error"));
  }
  all->With([&](auto& stores) {
    if (stores.size() >= kMaxCaFiles) stores.clear();
    stores[file] = {stamp, store};
  });
  return store;
}

bool HasSystemCas() {
  auto place = [](const char* variable, const char* usual) {
    const char* given = getenv(variable);
    return std::filesystem::path(given != nullptr ? given : usual);
  };
  std::error_code unreadable;
  const auto file = place(X509_get_default_cert_file_env(), X509_get_default_cert_file());
  if (std::filesystem::file_size(file, unreadable) > 0 && !unreadable) return true;
  const auto folder = place(X509_get_default_cert_dir_env(), X509_get_default_cert_dir());
  return std::filesystem::directory_iterator(folder, unreadable) != std::filesystem::directory_iterator();
}
