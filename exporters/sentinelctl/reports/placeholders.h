#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "exporters/sentinelctl/environment.h"

namespace sentinelctl {

struct FilledText {
  std::string text;
  LabelNames labels = {};  // Those that the text shows.
  bool has_value = false;  // Whether the text shows the value.
  bool is_whole = true;    // False if the template continues with another action.
};

// Replaces {{$labels.NAME}} and {{$value}} in a template of Prometheus, and ends at any other action.
FilledText FillPlaceholders(std::string_view form, const Labels& labels, std::optional<double> value);

}  // namespace sentinelctl
