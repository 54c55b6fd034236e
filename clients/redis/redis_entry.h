#pragma once
#include <string>

#include <hiredis/hiredis.h>

namespace varpulis::clients {

/// The message in an entry of a stream, whose names and values take turns in `fields`. The value alone where `data` is the only name; else a JSON
/// object, in which values that read as a number, true, false, null, a list or an object are these. Numbers that would not keep their digits stay texts.
[[nodiscard]] std::string message_of(const redisReply& fields);

}  // namespace varpulis::clients
