#include "catalog/split_port.h"

#include "catalog/source.h"

namespace varpulis::catalog {

SplitPort& SourcePort::splits() {
  static SplitPort ignored;
  return ignored;
}

}  // namespace varpulis::catalog
