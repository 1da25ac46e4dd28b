#pragma once

// What other sessions show about a login that gets no response.
enum class LoginStall {
  kUnknown,
  kAtServer,      // The server responds at this address, so the login waits there and holds a connection slot.
  kMayHaveMoved,  // The leader has just changed, so the next login may reach another server.
};
