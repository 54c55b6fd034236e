#include "os/encoding.h"

#include <cerrno>

#include <iconv.h>

#include "base/out_of_memory.h"

namespace varpulis::os {

Utf8Converter utf8_converter(const std::string& encoding, char replacement) {
  iconv_t opened = ::iconv_open("UTF-8", encoding.c_str());
  if (reinterpret_cast<std::intptr_t>(opened) == -1) {
    if (errno == ENOMEM) allocation_failed();
    return nullptr;
  }
  const std::shared_ptr<std::remove_pointer_t<iconv_t>> converter(opened, &::iconv_close);
  return [converter, replacement](std::string bytes, std::string& text) {
    char* from = bytes.data();
    std::size_t left = bytes.size();
    while (left > 0) {
      char buffer[4096];
      char* to = buffer;
      std::size_t room = sizeof buffer;
      const int error = ::iconv(converter.get(), &from, &left, &to, &room) == SIZE_MAX ? errno : 0;
      text.append(buffer, to);
      if (error == 0 || error == E2BIG) continue;
      if (error == EINVAL) break;  // an incomplete character
      text += replacement;
      ++from;
      --left;
    }
    return bytes.size() - left;
  };
}

}  // namespace varpulis::os
