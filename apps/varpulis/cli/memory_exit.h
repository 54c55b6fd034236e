#pragma once
// Process-wide handlers, so only main() may install them.

namespace varpulis::app {

/// From now on a failed allocation on any thread prints an error and exits. Nothing is unwound, so no partial state is
/// saved. This includes a nothrow `new`, such as the buffer of std::stable_sort.
void exit_when_out_of_memory();

/// Makes OpenSSL call allocation_failed(), instead of rejecting a valid key or signature. Call it before any use of OpenSSL.
void check_openssl_allocations();

}  // namespace varpulis::app
