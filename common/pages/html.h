#pragma once
#include <string>
#include <string_view>

// The frame of all pages of an exporter: their style, one small script (page.js), and a policy under which a browser
// runs nothing else and loads only from the exporter, whatever a name from outside contains.

extern const std::string_view kPageScript;  // The text of page.js.

// Escapes a text, so that a browser shows it literally.
std::string EscapeHtml(std::string_view text);

// Returns everything before the body. `more` is added to the head without escaping.
std::string PageHead(std::string_view title, std::string_view more = "");
// Returns the end of the body and of the page.
std::string PageEnd();

// Returns the HTTP headers of a page. Its Content-Security-Policy allows the style and the script by their digests.
const std::string& PageHeaders();
