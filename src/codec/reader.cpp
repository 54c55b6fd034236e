#include "codec/reader.h"

namespace varpulis::codec {

std::vector<InputPlace> EventReader::described(std::vector<InputPlace> begin) const {
  std::vector<InputPlace> described = places();
  for (std::size_t i = 0; i < begin.size(); ++i) {
    described[i].events = begin[i].events;
    described[i].bytes = begin[i].bytes;
  }
  return described;
}

}  // namespace varpulis::codec
