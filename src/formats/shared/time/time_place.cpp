#include "formats/shared/time/time_place.h"

namespace varpulis::codec {

TimePlace::TimePlace(std::string text) : text_(std::move(text)) {
  const std::size_t comma = text_.find(',');
  for (std::string part : {text_.substr(0, comma), comma == std::string::npos ? std::string() : text_.substr(comma + 1)}) {
    part.erase(0, part.find_first_not_of(' '));
    part.erase(part.find_last_not_of(' ') + 1);
    if (!part.empty()) parts_.push_back(std::move(part));
  }
}

}  // namespace varpulis::codec
