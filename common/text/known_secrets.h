#pragma once
#include <cstddef>
#include <string>
#include <string_view>

// A server may repeat a password or token in an error message. So the process notes each secret that it reads or is
// issued, and all words of a server enter through ServerMessage(). These functions are thread-safe.

// Call it at each use of a secret that may be replaced, such as a session's token, because unused ones are forgotten.
void NoteSecret(std::string_view secret);

// Notes the name of a user or database. A password that equals it is not masked, because the mask would reveal that.
void NotePublicName(std::string_view name);

// Replaces the noted secrets by "***", also if they are percent-encoded, escaped, in Base64 or cut short. A secret that
// messages contain by chance, such as "postgres", is left alone. The result is abbreviated to `max_bytes`.
std::string WithoutKnownSecrets(std::string_view text, std::size_t max_bytes);

// Returns an error message of a server or tool without the noted secrets, and without what Redacted() recognises.
// Other text from outside, such as a body, a header or a row, may hold any secret, and must not be repeated at all.
std::string ServerMessage(std::string_view message, std::size_t max_bytes);
