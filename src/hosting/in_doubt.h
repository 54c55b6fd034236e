#pragma once
#include "base/hinted_message.h"
#include "base/result.h"

namespace varpulis::hosting {

/// The response to a request that failed after its events may have reached the journal. Its code is always
/// `unavailable`, because a 4xx status promises that nothing was processed.
[[nodiscard]] inline Error in_doubt(const Error& cause) {
  return {ErrorCode::unavailable,
          add_to_hint(before_hint(cause.message(), "; the events were not acknowledged but may have been processed"),
                      "resend the events with their original Idempotency-Key; without one, they may be duplicated")};
}

}  // namespace varpulis::hosting
