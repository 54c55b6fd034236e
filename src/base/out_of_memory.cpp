#include "base/out_of_memory.h"

#include <new>

namespace varpulis {

void allocation_failed() {
  if (const std::new_handler handler = std::get_new_handler()) handler();
  throw std::bad_alloc();
}

}  // namespace varpulis
