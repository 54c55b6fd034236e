// `windows` has no detector, because other programs read the same files as JSON or XML (input/sigma_input.h).
#include "formats/windows/export_decoder.h"

namespace varpulis::formats {

codec::FormatDescriptor windows_format() {
  return {.name = "windows",
          .summary = "Windows events as XML, or as the JSON of evtx_dump, Winlogbeat or NXLog, with flat fields.",
          .make_parser = &windows::make_export_parser,
          .make_decoder = &windows::make_export_decoder};
}

}  // namespace varpulis::formats
