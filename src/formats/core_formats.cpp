#include "formats/core_formats.h"

namespace varpulis::codec {

const FormatRegistry& core_formats() {
  static const FormatRegistry registry(
      {&evt_format(), &json_lines_format(), &json_format(), &nested_json_format(), &csv_format(), &lines_format()});
  return registry;
}

}  // namespace varpulis::codec
