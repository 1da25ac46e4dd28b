#pragma once
#include <string>

#include "common/metric.h"

// The exporter's own metrics, kept in a prometheus-cpp Registry:
// build, HTTP, scrapes, reloads, state directory, process. One per process, thread-safe.
void CountHttpRequest(const std::string& handler, int code);
void ObserveScrape(double seconds);
void NoteReload(bool successful, double unix_seconds);
void NoteStateDirectory(bool writable);

// Adds all of them, with process_* read from /proc now.
void ShowSelf(Samples& out);
// Returns only process_*, in the text format.
std::string ProcessSeries();

// "0.1.0", "abc1234", "0.1.0 (revision abc1234)".
std::string Version();
std::string Revision();
std::string LongVersion();
