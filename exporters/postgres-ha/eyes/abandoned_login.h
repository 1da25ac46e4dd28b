#pragma once
#include "common/system/descriptor.h"

// The socket of a login that the exporter has given up. A backend that waits for a lock does not notice that its client
// has left, and keeps its connection slot. So the exporter closes only its own half, and sees when the server ends the
// other one.
class AbandonedLogin {
 public:
  // Takes the last descriptor of the socket.
  explicit AbandonedLogin(Descriptor socket);

  // Does not wait.
  bool HasEnded() const;

 private:
  Descriptor socket_;
};
