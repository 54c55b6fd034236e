#include "formats/protobuf/language.h"
#include "formats/testing/check_message.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  varpulis::schema::testing::check_message(varpulis::protobuf::language(),
                                           {reinterpret_cast<const char*>(bytes), size});
  return 0;
}
