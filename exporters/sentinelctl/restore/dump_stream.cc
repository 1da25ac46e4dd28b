#include "exporters/sentinelctl/restore/dump_stream.h"

#include <fcntl.h>
#include <unistd.h>

#include <csignal>

#include "common/system/errors.h"
#include "exporters/sentinelctl/restore/workspace.h"

namespace sentinelctl::restore {

absl::StatusOr<DumpStream> DumpStream::Open(const FilteredFile& source) {
  Descriptor input(open(source.path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  if (!input.open()) return FileError("read", source.path);
  DumpStream stream;
  for (const Command& filter : source.filters) {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) return SystemError("pipe", errno);
    Descriptor read_end(ends[0]);
    const Descriptor write_end(ends[1]);
    auto child = Child::Start(filter, {.input = input.fd(), .output = write_end.fd()});
    if (!child.ok()) return child.status();
    stream.filters_.push_back(*std::move(child));
    input = std::move(read_end);
  }
  stream.output_.reset(fdopen(input.Release(), "r"));
  if (!stream.output_) return FileError("read", source.path);
  return stream;
}

absl::Status DumpStream::ReadInto(std::string& text, std::size_t bytes) {
  text.resize(bytes);
  text.resize(std::fread(text.data(), 1, bytes, file()));
  return text.size() == bytes ? absl::OkStatus() : Finish();
}

absl::Status DumpStream::Finish() {
  char discarded[1 << 16];
  while (std::fread(discarded, 1, sizeof discarded, file()) > 0) continue;
  if (std::ferror(file()) != 0) return absl::DataLossError("the file cannot be read to its end");
  // A filter gets SIGPIPE when the next one fails, and that one knows the cause.
  absl::Status broken_pipe;
  for (Child& filter : filters_) {
    const absl::Status finished = filter.Finish();
    if (!finished.ok() && filter.Wait() != 128 + SIGPIPE) return finished;
    broken_pipe.Update(finished);
  }
  return broken_pipe;
}

}  // namespace sentinelctl::restore
