#pragma once
// The interface of the plugin that parses Protobuf schemas. src/formats/protobuf/types.h describes its result.
#include "client/lookup_abi.h"

// NOLINTBEGIN(readability-identifier-naming)
extern "C" {

struct varpulis_protobuf_host {
  void* to;
  /// Sets the text of an imported file, which stays valid until the next call. False: there is none.
  bool (*read_import)(void* to, varpulis_text name, varpulis_text* text);
  /// Receives the source of each file that is not built in, after those that it imports.
  void (*take_file)(void* to, varpulis_text name, varpulis_text text, const varpulis_text* imports, std::size_t count);
  varpulis_take_text take_result;
};

/// `text` is source, a descriptor set, or a file descriptor in Base64. `message` may be empty. The result is the
/// definition, or the cause if this returns false.
[[gnu::visibility("default")]] bool varpulis_protobuf_1(varpulis_text name, varpulis_text text, varpulis_text message,
                                                        const varpulis_protobuf_host* host);
}
// NOLINTEND(readability-identifier-naming)

namespace varpulis::client {
inline constexpr const char* protobuf_symbol = "varpulis_protobuf_1";
}
