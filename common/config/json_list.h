#pragma once
#include <memory>
#include <string>
#include <string_view>

#include "common/config/document.h"

// Reads a list that another program has written as JSON. Fields::FromText() does so if it gets a `list_key` and the
// name of such a file.

// Whether the name ends in .json, in any letter case.
bool IsJsonFile(std::string_view file);

// The list stands under `list_key`, and no variable is expanded. This accepts what Prometheus does in a target file:
// `null` is an empty list, the keys of an item may have any letter case, the last of two equal keys counts, and half of
// a character becomes U+FFFD. An empty text is an error, because the file may still be being written.
std::shared_ptr<ConfigDocument> ParseJsonList(const std::string& file, std::string_view text,
                                              std::string_view list_key);
