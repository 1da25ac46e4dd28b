#pragma once
#include <string>
#include <string_view>

// Replaces the credentials in `text` by "***". It knows these forms:
//   postgres://app:***@db/shop    redis://***@cache    app:***@db:5432
//   host=db password=***          https://example.org/?token=***    -----BEGIN PRIVATE KEY-----***
std::string Redacted(std::string_view text);

// Like Redacted(), for a single value that an error quotes. It also hides what only might be a secret: a query, the end
// of a line of .pgpass, and what follows "Bearer" or "password:".
std::string RedactedValue(std::string_view value);

// Is for a URL that becomes a name or label. Any parameter may be a token, so it hides all their values, and the login:
//   https://***@example.org/health?sig=***&verbose
std::string RedactedName(std::string_view name);

// Tells apart names that were redacted to the same text: the second ends in "#2". A digest would confirm a guess.
std::string NumberedName(const std::string& name, std::size_t number);

// Returns only the server of a redirect's target, because its path may hold a session or a token, too:
// "https://login.example.org/...".
std::string RedactedLocation(std::string_view url);

// Whether `value` is a URL, connection string or private key with credentials. Redacted() also masks text that only
// resembles them, such as the name "api:v2@prod".
bool HoldsCredentials(std::string_view value);

// Whether a parameter or variable of this name holds a secret, such as sslpassword or API_TOKEN.
bool NamesSecret(std::string_view name);
