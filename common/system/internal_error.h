#pragma once
#include <string_view>

#include "absl/status/status.h"

// The suite reports errors as values, so an exception is a bug, such as an index out of range. It must not end the
// monitoring of everything else. So pages use accessors that throw instead of aborting: at(), LastOf(), and value() for
// an optional that the function has not tested. All functions are thread-safe.

// Logs and counts the exception that is being handled, and returns it as an Internal error.
absl::Status NoteInternalError(std::string_view activity);

// Runs `work`, and returns an Internal error if it throws. `activity` is a constant, such as "rendering metrics".
template <class Work>
absl::Status Contain(std::string_view activity, Work&& work) {
  try {
    work();
    return absl::OkStatus();
  } catch (...) {
    return NoteInternalError(activity);
  }
}

// The last element. It throws for an empty list, for which back() would end the process.
template <class List>
auto& LastOf(List& list) {
  return list.at(list.size() - 1);
}

// The number of exceptions since the program started.
long InternalErrorCount();
