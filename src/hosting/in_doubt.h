#pragma once
#include "base/hinted_message.h"
#include "base/result.h"

namespace varpulis::hosting {

inline constexpr std::string_view in_doubt_text = "; the events were not acknowledged but may have been processed";

[[nodiscard]] inline bool is_in_doubt(const Error& error) {
  return error.message().find(in_doubt_text) != std::string::npos;
}

/// The response to a request that failed after its events may have reached the journal. Its code is always
/// `unavailable`, because a 4xx status promises that nothing was processed.
[[nodiscard]] inline Error in_doubt(const Error& cause) {
  if (is_in_doubt(cause)) return {ErrorCode::unavailable, cause.message()};
  return {ErrorCode::unavailable,
          add_to_hint(before_hint(cause.message(), in_doubt_text),
                      "resend the events with their original Idempotency-Key; without one, they may be duplicated")};
}

}  // namespace varpulis::hosting
