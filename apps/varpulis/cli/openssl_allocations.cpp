#include <cstdlib>

#include <openssl/crypto.h>

#include "apps/varpulis/cli/memory_exit.h"
#include "base/out_of_memory.h"

namespace varpulis::app {
namespace {

void free_for_openssl(void* block, const char* /*file*/, int /*line*/) { std::free(block); }

void* reallocate_for_openssl(void* block, std::size_t bytes, const char* /*file*/, int /*line*/) {
  // The callers of scrypt report its failure themselves, so that a sign-in does not end the server.
  constexpr std::size_t scrypt_bytes_min = std::size_t{8} << 20U;
  if (bytes == 0) {
    std::free(block);
    return nullptr;
  }
  void* const resized = std::realloc(block, bytes);
  if (resized == nullptr && bytes < scrypt_bytes_min) allocation_failed();
  return resized;
}

void* allocate_for_openssl(std::size_t bytes, const char* file, int line) {
  return reallocate_for_openssl(nullptr, bytes, file, line);
}

}  // namespace

void check_openssl_allocations() {
  CRYPTO_set_mem_functions(&allocate_for_openssl, &reallocate_for_openssl, &free_for_openssl);
}

}  // namespace varpulis::app
